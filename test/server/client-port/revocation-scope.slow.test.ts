/** The certificates that a revocation list covers (RFC 5280, 5.2.5 and 6.3.3), and damaged lists and answers. */
import { X509Certificate } from "node:crypto"
import { appendFileSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it, type TestContext } from "vitest"
import { nodeSystem } from "../../../src/server/system/system.ts"
import { readList, readStatus, statusRequest } from "../../../src/server/tls/revocation-data.ts"
import { revocationCheck } from "../../../src/server/tls/revocation.ts"
import { newAuthority } from "./authority.ts"

const prepared = (context: TestContext) => {
  const authority = newAuthority(context, "ec")
  const path = (name: string): string => join(authority.folder, name)
  const read = (name: string): string => readFileSync(path(name), "utf8")
  /** Issues a certificate with extensions in the syntax of openssl. */
  const certificateOf = (name: string, extensions = "keyUsage=digitalSignature"): X509Certificate => {
    writeFileSync(path("extensions.cnf"), extensions)
    return new X509Certificate(readFileSync(authority.issueFor(name, "DNS:localhost", "-extfile", "extensions.cnf")))
  }
  const listWith = (extensions: string, ...options: readonly string[]): string => {
    writeFileSync(path("list.cnf"), `${read("ca.cnf")}\n[list]\n${extensions}\n`)
    authority.openssl("ca", "-config", "list.cnf", "-gencrl", "-crlexts", "list", "-out", "list.pem", ...options)
    return read("list.pem")
  }
  const verdict = async (certificate: X509Certificate, ...lists: readonly string[]): Promise<string> => {
    const refusal = await revocationCheck(false, { authorities: [new X509Certificate(read("ca.pem"))], lists }, nodeSystem)(certificate)
    return refusal === undefined ? "good" : refusal.endsWith("is revoked") ? "revoked" : "unknown"
  }
  return { authority, path, read, certificateOf, listWith, verdict }
}

const scope = (fields: string, critical = "critical,"): string => `issuingDistributionPoint=${critical}@scope\n[scope]\n${fields}`
const point = (fields: string): string => `crlDistributionPoints=point\n[point]\n${fields}`
const names = "\n[part]\nCN=part\n[issuer]\nCN=Authority\n[below]\n0.CN=authority\n1.CN=part"
const [one, other] = ["fullname=URI:ldap:one", "fullname=URI:ldap:other"]
const delta = "2.5.29.27=DER:020101"
const usual = "keyUsage=digitalSignature"

/** The extensions of certificates and of the list, and the verdicts about a certificate that is not in the list, and one that is. */
const cases: readonly (readonly [string, string, string, string])[] = [
  ["the same address", point(one), scope(one), "good revoked"],
  ["another address", point(one), scope(other), "unknown unknown"],
  ["another address in an extension that is not critical", point(one), scope(other, ""), "unknown unknown"],
  ["the same directory name", point("fullname=dirName:part"), scope("fullname=dirName:part"), "good revoked"],
  ["another directory name", point("fullname=dirName:below"), scope("fullname=dirName:part"), "unknown unknown"],
  ["a name relative to the issuer", point(one), scope("relativename=part"), "unknown unknown"],
  ["no scope, for a point with a relative name", point("relativename=part"), "authorityKeyIdentifier=keyid", "good revoked"],
  ["the name of the issuer", usual, scope("fullname=dirName:issuer"), "good revoked"],
  ["an address that only names the signer of another list", point(`${one}\nCRLissuer=URI:ldap:other`), scope(other), "unknown unknown"],
  ["only users", usual, scope("onlyuser=TRUE"), "good revoked"],
  ["only authorities", usual, scope("onlyCA=TRUE", ""), "unknown unknown"],
  [
    "only users, for an authority that signs no certificates",
    `basicConstraints=CA:TRUE\n${usual}`,
    scope("onlyuser=TRUE"),
    "unknown unknown",
  ],
  ["only attribute certificates", usual, scope("onlyAA=TRUE"), "unknown unknown"],
  ["entries of other authorities", usual, scope("indirectCRL=TRUE"), "unknown unknown"],
  ["only some reasons", usual, scope("onlysomereasons=keyCompromise"), "unknown revoked"],
  ["a point for only some reasons", point(`${one}\nreasons=keyCompromise`), scope(one), "unknown revoked"],
  ["only changes", usual, delta, "unknown revoked"],
  ["a malformed scope", usual, "2.5.29.28=DER:0500", "unknown unknown"],
  ["an unknown critical extension", usual, "1.2.3.4=critical,DER:0500", "unknown unknown"],
  ["an unknown extension that is not critical", usual, "1.2.3.4=DER:0500", "good revoked"],
  ["a known critical extension", usual, "authorityKeyIdentifier=critical,keyid", "good revoked"],
]

it.for(cases)("a list with %s", async ([, ofCertificates, ofList, expected], context) => {
  const { authority, certificateOf, listWith, verdict } = prepared(context)
  const [alice, eve] = [certificateOf("alice", ofCertificates + names), certificateOf("eve", ofCertificates + names)]
  authority.revoke("eve")
  const list = listWith(ofList + names)
  expect(`${await verdict(alice, list)} ${await verdict(eve, list)}`).toBe(expected)
})

it("lists for different reasons count together, and a list with changes revokes certificates", async (context) => {
  const { authority, certificateOf, listWith, verdict } = prepared(context)
  const [alice, eve] = [certificateOf("alice"), certificateOf("eve")]
  const parts = [
    "keyCompromise,CACompromise,affiliationChanged,superseded",
    "cessationOfOperation,certificateHold,privilegeWithdrawn",
    "AACompromise",
  ].map((reasons) => listWith(scope(`onlysomereasons=${reasons}`)))
  expect([await verdict(alice, ...parts), await verdict(alice, ...parts.slice(0, 2))]).toEqual(["good", "unknown"])
  authority.revoke("eve")
  const all = [...parts, listWith(delta)]
  expect([await verdict(alice, ...all), await verdict(eve, ...all)]).toEqual(["good", "revoked"])
})

it("a list needs the name of the authority, and an authority that may sign lists", async (context) => {
  const { authority, certificateOf, listWith, verdict } = prepared(context)
  const certify = (out: string, ...options: readonly string[]) =>
    authority.openssl("req", "-x509", "-key", "ca.key", "-out", out, ...options)
  const alice = certificateOf("alice")
  certify("renamed.pem", "-subj", "/CN=other")
  const list = listWith("")
  expect([await verdict(alice, list), await verdict(alice, listWith("", "-cert", "renamed.pem"))]).toEqual(["good", "unknown"])
  for (const [usage, expected] of Object.entries({ keyCertSign: "unknown", "keyCertSign,cRLSign": "good" })) {
    certify("ca.pem", "-subj", "/CN=authority", "-addext", `keyUsage=${usage}`)
    expect(await verdict(certificateOf("bob"), list)).toBe(expected)
  }
})

it("a list can have more entries than the decoder accepts at once", async (context) => {
  const { authority, path, certificateOf, listWith, verdict } = prepared(context)
  const [alice, eve] = [certificateOf("alice"), certificateOf("eve")]
  authority.revoke("eve")
  const entry = (_: unknown, at: number) =>
    `R\t301231000000Z\t200101000000Z,keyCompromise\t${(0x100000 + at).toString(16).toUpperCase()}\tunknown\t/CN=x\n`
  appendFileSync(path("index.txt"), Array.from({ length: 50_000 }, entry).join(""))
  const list = listWith("")
  expect([await verdict(alice, list), await verdict(eve, list)]).toEqual(["good", "revoked"])
})

it("only a responder with the authority's permission can answer, and no damage hides a revocation", (context) => {
  const { authority, path, read, certificateOf, listWith } = prepared(context)
  const issuer = new X509Certificate(read("ca.pem"))
  const [eve, alice] = [certificateOf("eve"), certificateOf("alice")]
  certificateOf("responder", "extendedKeyUsage=OCSPSigning")
  authority.revoke("eve")
  writeFileSync(path("request.der"), statusRequest(eve, issuer))
  const answerBy = (signer: string, ...options: readonly string[]): Buffer => {
    const files = ["-index", "index.txt", "-CA", "ca.pem", "-reqin", "request.der", "-respout", "answer.der"]
    authority.openssl("ocsp", ...files, "-rsigner", `${signer}.pem`, "-rkey", `${signer}.key`, ...options)
    return readFileSync(path("answer.der"))
  }
  const status = (bytes: Uint8Array, about = eve) => readStatus(bytes, about, issuer, Date.now())?.isRevoked
  expect([status(answerBy("responder")), status(answerBy("alice")), status(answerBy("ca"), alice)]).toEqual([true, undefined, undefined])

  const damaged = (bytes: Buffer): readonly Uint8Array[] =>
    Array.from(bytes, (byte, at) => [bytes.subarray(0, at), Uint8Array.from(bytes).with(at, byte ^ (1 << (at % 8)))]).flat()
  const answer = answerBy("ca", "-resp_no_certs")
  const list = Buffer.from(listWith("").replaceAll(/-----.*-----/g, ""), "base64")
  const listed = (bytes: Uint8Array) => readList(bytes, issuer)?.revokes(eve.serialNumber.toLowerCase())
  expect([status(answer), listed(list)]).toEqual([true, true])
  expect([...damaged(answer).map((bytes) => status(bytes)), ...damaged(list).map(listed)]).not.toContain(false)
})
