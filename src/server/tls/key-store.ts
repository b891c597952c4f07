/** Reads keys and certificates from key stores in the formats PEM, PKCS#12 and JKS. */
import { createHash, createPrivateKey, type KeyObject, X509Certificate } from "node:crypto"
import * as Jute from "../../wire/jute.ts"
import { elementsIn } from "../../platform/der.ts"
import { type Parsed, value, wrong } from "../config/settings-reader.ts"

/** A private key with its certificate chain. */
type OwnKey = { readonly key: KeyObject; readonly chain: readonly X509Certificate[] }

export type KeyStore = {
  readonly keys: readonly OwnKey[]
  /** The trusted certificates: in a PEM file all certificates, in other files the trusted entries. */
  readonly trusted: readonly X509Certificate[]
  /** Revocation lists, in PEM. Only PEM files can contain them. */
  readonly lists?: readonly string[]
}

/** The error for a file that cannot be decrypted. The file may also be damaged, which usually looks the same as a wrong password. */
export const locked = wrong("this password does not open the file", "set the password with which the file was created")

const isAmong = (all: readonly X509Certificate[], { raw }: X509Certificate): boolean => all.some((one) => one.raw.equals(raw))

/** Finds the certificate chain of each private key. All other certificates are trusted, and those in `marked`. */
const storeOf = (keys: readonly KeyObject[], certificates: readonly X509Certificate[], marked: readonly X509Certificate[]): KeyStore => {
  const own = keys.flatMap((key) => {
    const first = certificates.find((certificate) => certificate.checkPrivateKey(key))
    if (first === undefined) return []
    const chain = [first]
    for (let last: X509Certificate | undefined = first; last !== undefined;) {
      const issued: X509Certificate = last
      last = certificates.find((certificate) => !isAmong(chain, certificate) && issued.checkIssued(certificate))
      if (last !== undefined) chain.push(last)
    }
    return [{ key, chain }]
  })
  const taken = own.flatMap(({ chain }) => chain)
  return { keys: own, trusted: certificates.filter((one) => marked.includes(one) || !isAmong(taken, one)) }
}

const pemPart = /-----BEGIN ([A-Z0-9 ]+)-----[\s\S]+?-----END \1-----/g

/**
 * Reads a PEM file, which may contain several keys and certificates. `password` decrypts its private key, if that is encrypted. (Apache:
 * common.PEMFileLoader, util.PemReader.)
 */
export const readPem = (bytes: Uint8Array, password: string): Parsed<KeyStore> => {
  const parts = [...Buffer.from(bytes).toString("latin1").matchAll(pemPart)].map(([text, kind = ""]) => ({ text, kind }))
  const certificates = parts.filter(({ kind }) => kind.endsWith("CERTIFICATE")).map(({ text }) => new X509Certificate(text))
  try {
    const keys = parts
      .filter(({ kind }) => kind.endsWith("PRIVATE KEY"))
      .map(({ text }) => createPrivateKey({ key: text, passphrase: password }))
    // A PEM file does not say which certificates are trusted. So the server trusts all certificates in the file, including those that
    // belong to the key.
    const lists = parts.filter(({ kind }) => kind === "X509 CRL").map(({ text }) => text)
    return value({ ...storeOf(keys, certificates, certificates), lists })
  } catch (error) {
    if (parts.some(({ text }) => text.includes("ENCRYPTED"))) return locked
    return wrong(`its key cannot be read (${(error as Error).message})`, "use a private key in the PEM format of openssl")
  }
}

/** Loads node-forge, which is slow to load, and which few servers need. */
export const loadPkcs12 = async () => (await import("node-forge")).default

/** The attribute with which keytool marks a trusted entry. */
const trustedUsage = "2.16.840.1.113894.746875.1.1"

/** Reads a PKCS#12 file, the default format of keytool. Uses node-forge, because Node.js cannot read certificates from this format. */
export const readPkcs12 = async (bytes: Uint8Array, password: string): Promise<Parsed<KeyStore>> => {
  const { asn1, pki, pkcs12 } = await loadPkcs12()
  // node-forge drops the attributes that have no name.
  pki.oids[trustedUsage] = trustedUsage
  const whole = asn1.fromDer(Buffer.from(bytes).toString("latin1"))
  let store
  try {
    store = pkcs12.pkcs12FromAsn1(whole, password)
  } catch (error) {
    if (/password/i.test((error as Error).message)) return locked
    throw error
  }
  const bags = store.safeContents.flatMap(({ safeBags }) => safeBags)
  // node-forge parses only RSA keys and their certificates. It returns all others as ASN.1, which Node.js can parse.
  const der = (given: Parameters<typeof asn1.toDer>[0]): Buffer => Buffer.from(asn1.toDer(given).getBytes(), "latin1")
  const keys = bags
    .filter(({ type }) => type === pki.oids["pkcs8ShroudedKeyBag"] || type === pki.oids["keyBag"])
    .map(({ key, asn1: other }) =>
      createPrivateKey({ key: der(key ? pki.wrapRsaPrivateKey(pki.privateKeyToAsn1(key)) : other), format: "der", type: "pkcs8" }),
    )
  const certificateBags = bags.filter(({ type }) => type === pki.oids["certBag"])
  const certificates = certificateBags.map(({ cert, asn1: other }) => new X509Certificate(der(cert ? pki.certificateToAsn1(cert) : other)))
  const marked = certificates.filter((_, index) => trustedUsage in (certificateBags[index]?.attributes ?? {}))
  return value(storeOf(keys, certificates, marked))
}

const magic = 0xfeedfeed
const hashBytes = 20

/** True if the content of a file has the format JKS. (Java: sun.security.provider.JavaKeyStore, KeyProtector.) */
export const isJavaKeyStore = (bytes: Uint8Array): boolean =>
  bytes.length > 4 && new DataView(bytes.buffer, bytes.byteOffset).getUint32(0) === magic

const sha1 = (...parts: readonly Uint8Array[]): Buffer => {
  const hash = createHash("sha1")
  for (const part of parts) hash.update(part)
  return hash.digest()
}

/** Skips a string with a 2-byte length. */
const skipText = (reader: Jute.Reader, field: string): void => {
  const length = ((Jute.readByte(reader, field) & 0xff) << 8) | (Jute.readByte(reader, field) & 0xff)
  if (length > Jute.left(reader)) Jute.fail(reader, reader.at, field, "it is truncated")
  else reader.at += length
}

const readCertificate = (reader: Jute.Reader, version: number): X509Certificate => {
  if (version === 2) skipText(reader, "type")
  return new X509Certificate(Jute.readBuffer(reader, "certificate") ?? new Uint8Array(0))
}

/**
 * Decrypts a private key; undefined if the password is wrong. `protectedKey` contains a salt, the key XORed with hashes of password and
 * salt, and a checksum.
 */
const decryptKey = (protectedKey: Uint8Array, password: Uint8Array): KeyObject | undefined => {
  const [info] = elementsIn(protectedKey) ?? []
  const [, contents] = info === undefined ? [] : (elementsIn(protectedKey, info.begin, info.end) ?? [])
  if (contents === undefined) return undefined
  const bytes = protectedKey.subarray(contents.begin, contents.end)
  const key = bytes.slice(hashBytes, -hashBytes)
  let mask: Uint8Array = bytes.subarray(0, hashBytes)
  for (let at = 0; at < key.length; at += 1) {
    if (at % hashBytes === 0) mask = sha1(password, mask)
    key[at] = (key[at] ?? 0) ^ (mask[at % hashBytes] ?? 0)
  }
  if (!sha1(password, key).equals(bytes.subarray(-hashBytes))) return undefined
  return createPrivateKey({ key: Buffer.from(key), format: "der", type: "pkcs8" })
}

/**
 * Reads a key store. Its keys must have the same password as the file. The last 20 bytes of the file are a SHA-1 hash. Its input is the
 * password, the fixed text "Mighty Aphrodite", and the rest of the file.
 */
export const readJavaKeyStore = (bytes: Uint8Array, password: string): Parsed<KeyStore> => {
  const secret = Buffer.from(password, "utf16le").swap16()
  const end = bytes.length - hashBytes
  const reader = Jute.readerOf(bytes, 4, Math.max(end, 4))
  if (!sha1(secret, Buffer.from("Mighty Aphrodite"), bytes.subarray(0, Math.max(end, 0))).equals(bytes.subarray(end))) return locked
  const version = Jute.readInt(reader, "version")
  const count = Jute.readInt(reader, "count")
  const keys: OwnKey[] = []
  const trusted: X509Certificate[] = []
  for (let entry = 0; entry < count && reader.failure === null; entry += 1) {
    const isKey = Jute.readInt(reader, "tag") === 1
    skipText(reader, "alias")
    Jute.readLong(reader, "date")
    if (!isKey) {
      trusted.push(readCertificate(reader, version))
      continue
    }
    const key = decryptKey(Jute.readBuffer(reader, "key") ?? new Uint8Array(0), secret)
    if (key === undefined) return wrong("a key has a different password than the file", "set the same password for both")
    const chain = Array.from({ length: Jute.readInt(reader, "chain") }, () => readCertificate(reader, version))
    keys.push({ key, chain })
  }
  return value({ keys, trusted })
}
