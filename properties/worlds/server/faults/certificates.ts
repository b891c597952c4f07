/**
 * Creates the keys, certificates and revocation lists of simulated machines. The keys are fixed, and Ed25519 signs without random numbers,
 * so a repeated run is the same. (RFC 5280, RFC 8410.)
 */
import { createHash, createPrivateKey, createPublicKey, type KeyObject, sign } from "node:crypto"

/** One of the two certificate authorities. */
export type Authority = 0 | 1

/** An element in the encoding DER. */
const element = (tag: number, ...parts: readonly Uint8Array[]): Buffer => {
  const content = Buffer.concat(parts)
  const { length } = content
  const size = length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff]
  return Buffer.concat([Uint8Array.of(tag, ...size), content])
}

const sequence = (...parts: readonly Uint8Array[]): Buffer => element(0x30, ...parts)
const integer = (value: number): Buffer => element(0x02, Uint8Array.of(value))
const identifier = (hex: string): Buffer => element(0x06, Buffer.from(hex, "hex"))
const octets = (bytes: Uint8Array): Buffer => element(0x04, bytes)
const nameOf = (commonName: string): Buffer =>
  sequence(element(0x31, sequence(identifier("550403"), element(0x0c, Buffer.from(commonName)))))

const ed25519 = sequence(identifier("2b6570"))
const validFrom = element(0x17, Buffer.from("200101000000Z"))
const validUntil = element(0x18, Buffer.from("21000101000000Z"))
const extensions = { basicConstraints: "551d13", subjectAltName: "551d11", subjectKey: "551d0e", authorityKey: "551d23" }

const pem = (kind: string, bytes: Buffer): string => `-----BEGIN ${kind}-----\n${bytes.toString("base64")}\n-----END ${kind}-----\n`

/** Calls `make` only once for each name, because signatures take longer than most events of a run. */
const made = new Map<string, string>()
const once = (name: string, make: () => string): string => made.get(name) ?? (made.set(name, make()).get(name) as string)

const privateBytesOf = (owner: string): Buffer => sequence(integer(0), ed25519, octets(octets(createHash("sha256").update(owner).digest())))
const keyOf = (owner: string): KeyObject => createPrivateKey({ key: privateBytesOf(owner), format: "der", type: "pkcs8" })
const publicBytesOf = (owner: string): Buffer => createPublicKey(keyOf(owner)).export({ format: "der", type: "spki" })
const keyIdOf = (owner: string): Buffer => createHash("sha1").update(publicBytesOf(owner)).digest()

const names = ["CA", "CB"] as const

const signed = (kind: string, authority: Authority, content: Buffer): string =>
  pem(kind, sequence(content, ed25519, element(0x03, Uint8Array.of(0), sign(null, content, keyOf(names[authority])))))

const certificateOf = (authority: Authority, serial: number, subject: string, owner: string, further: readonly Buffer[]): string =>
  signed(
    "CERTIFICATE",
    authority,
    sequence(
      element(0xa0, integer(2)),
      integer(serial),
      ed25519,
      nameOf(names[authority]),
      sequence(validFrom, validUntil),
      nameOf(subject),
      publicBytesOf(owner),
      element(0xa3, sequence(...further, sequence(identifier(extensions.subjectKey), octets(octets(keyIdOf(owner)))))),
    ),
  )

const isTrue = element(0x01, Uint8Array.of(0xff))

/** The certificate of an authority, for trust stores. */
export const authorityCertificate = (authority: Authority): string =>
  once(names[authority], () => {
    const constraints = sequence(identifier(extensions.basicConstraints), isTrue, octets(sequence(isTrue)))
    return certificateOf(authority, 1, names[authority], names[authority], [constraints])
  })

const lastPartOf = (address: string): number => Number(address.split(".").at(-1))

/** The serial numbers of machines follow that of the authority. */
const serialOf = (address: string): number => lastPartOf(address) + 1

/** The private key of a machine, and its certificate for this IP address. The last part of the address must be unique, and below 127. */
export const keyStoreOf = (address: string, authority: Authority): string =>
  once(`${address} ${authority}`, () => {
    const owner = `${address} ${authority}`
    const further = [
      sequence(identifier(extensions.subjectAltName), octets(sequence(element(0x87, Uint8Array.from(address.split("."), Number))))),
      sequence(identifier(extensions.authorityKey), octets(sequence(element(0x80, keyIdOf(names[authority]))))),
    ]
    return (
      pem("PRIVATE KEY", privateBytesOf(owner)) + certificateOf(authority, serialOf(address), `s${lastPartOf(address)}`, owner, further)
    )
  })

/** The list in which an authority revokes the certificates of the machines with these addresses. */
export const revocationList = (authority: Authority, revoked: readonly string[]): string =>
  once(`list ${authority} ${revoked.join()}`, () => {
    const entries = revoked.map((address) => sequence(integer(serialOf(address)), validFrom))
    const listed = entries.length === 0 ? [] : [sequence(...entries)]
    return signed("X509 CRL", authority, sequence(integer(1), ed25519, nameOf(names[authority]), validFrom, validUntil, ...listed))
  })
