import { X509Certificate } from "node:crypto"
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { getCiphers } from "node:tls"
import { fileURLToPath } from "node:url"
import * as Effect from "effect/Effect"
import { afterAll, describe, expect, it } from "vitest"
import { cipherSuite, readTls } from "../../../src/server/tls/security.ts"
import { defaultServiceSettings, type KeyFile, type TlsSettings } from "../../../src/server/config/service-settings.ts"
import { nodeLayer } from "../../../src/server/system/services.ts"

const fixture = (name: string): string => fileURLToPath(new URL(`fixtures/${name}`, import.meta.url))
const formats: Readonly<Record<string, KeyFile["format"]>> = { pem: "PEM", p12: "PKCS12", jks: "JKS" }
const file = (name: string, password = "changeit"): KeyFile => ({
  path: fixture(name),
  format: formats[name.slice(-3)] ?? "PEM",
  password,
})

const read = (settings: Partial<TlsSettings>) =>
  Effect.runPromise(readTls({ ...defaultServiceSettings(2000).tls, keys: file("server.pem"), ...settings }).pipe(Effect.provide(nodeLayer)))
const errorOf = (settings: Partial<TlsSettings>): Promise<string> =>
  read(settings).then(
    () => "none",
    (error: Error) => error.message,
  )

const folder = mkdtempSync(join(tmpdir(), "zoocheck-tls-"))
afterAll(() => rmSync(folder, { recursive: true }))
const written = (name: string, bytes: Uint8Array | string): KeyFile => {
  writeFileSync(join(folder, name), bytes)
  return { ...file(name), path: join(folder, name) }
}

const subjects = (certificates: unknown): readonly string[] =>
  [certificates]
    .flat()
    .flatMap((text) => String(text).match(/-----BEGIN[\s\S]+?-----END CERTIFICATE-----/g) ?? [])
    .map((text) => new X509Certificate(text).subject.replaceAll("\n", ","))

describe("ssl.keyStore.location", () => {
  it("is read in every format, even if a PKCS#12 file is declared as JKS or the reverse", async () => {
    const [first, ...others] = await Promise.all([
      read({ keys: file("server.pem") }),
      read({ keys: file("server-locked.pem") }),
      read({ keys: { ...file("server.p12"), format: "JKS" } }),
      read({ keys: { ...file("server.jks"), format: "PKCS12" } }),
    ])
    expect(subjects(first?.cert)).toEqual(["O=zoocheck,CN=localhost"])
    for (const other of others) expect([other.key, other.cert]).toEqual([first?.key, first?.cert])
  })

  it("can contain an elliptic-curve key and the certificates of its authorities", async () => {
    const chain = ["C=DE,O=Example\\, Inc.,CN=alice", "CN=authority"]
    for (const name of ["alice.pem", "alice-legacy.p12"]) expect(subjects((await read({ keys: file(name) })).cert)).toEqual(chain)
  })

  it("is rejected with the reason and a remedy", async () => {
    for (const name of ["server-locked.pem", "server.p12", "server.jks"])
      expect(await errorOf({ keys: file(name, "wrong") })).toBe(
        `ssl.keyStore.password: ${fixture(name)}: this password does not open the file; set the password with which the file was created`,
      )
    expect(await errorOf({ keys: file("none.pem") })).toBe(
      `ssl.keyStore.location: ${fixture("none.pem")}: there is no such file; name a file that this user can read`,
    )
    expect(await errorOf({ keys: file("expired.pem") })).toMatch(/the certificate expired on Dec 31 00:00:00 2020 GMT; install/)
    expect(await errorOf({ keys: file("authority.pem") })).toMatch(/it contains no private key that belongs to a certificate; put/)
    expect(await errorOf({ keys: written("empty.pem", "") })).toMatch(/it contains no certificate; put/)
    expect(await errorOf({ keys: null })).toMatch(/^ssl.keyStore.location: is not set;/)
  })

  it("is rejected if the file is truncated or has another content", async () => {
    for (const name of ["server.p12", "server.jks"]) {
      const bytes = readFileSync(fixture(name))
      for (const length of [0, 3, 19, 25, 500, bytes.length - 1])
        expect(await errorOf({ keys: written(name, bytes.subarray(0, length)) })).toMatch(/^ssl.keyStore.(location|password): /)
    }
    expect(await errorOf({ keys: written("text.p12", "no key store") })).toMatch(/cannot be read as a PKCS#12 file/)
    expect(await errorOf({ keys: written("odd.pem", "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----") })).toMatch(
      /cannot be read as PEM/,
    )
  })
})

describe("ssl.trustStore.location", () => {
  it("is read in every format", async () => {
    for (const name of ["authority.pem", "trust.p12", "trust.jks"])
      expect(subjects((await read({ trusted: file(name) })).ca)).toEqual(["CN=authority"])
  })

  it("can be the key store, if keytool has added the authority as a trusted entry", async () => {
    const both = await read({ keys: file("alice-and-trust.p12"), trusted: file("alice-and-trust.p12") })
    expect([subjects(both.cert), subjects(both.ca)]).toEqual([["C=DE,O=Example\\, Inc.,CN=alice", "CN=authority"], ["CN=authority"]])
  })

  it("is rejected with the key that causes the error", async () => {
    expect(await errorOf({ trusted: file("trust.jks", "wrong") })).toMatch(/^ssl.trustStore.password: /)
    // Java does not trust certificates that are stored with their private key.
    for (const nobody of [written("nobody.pem", ""), file("server.jks"), file("alice.p12"), file("two-keys.p12")])
      expect(await errorOf({ trusted: nobody })).toMatch(/^ssl.trustStore.location: .*it contains no trusted certificate; add/)
  })
})

describe("the TLS options", () => {
  it("limit the version to the range of the allowed ones", async () => {
    expect(await read({ protocols: ["TLSv1.3", "TLSv1.2"] })).toMatchObject({ minVersion: "TLSv1.2", maxVersion: "TLSv1.3" })
  })

  it("are rejected if no allowed version has an allowed cipher suite", async () => {
    expect(await errorOf({ protocols: ["TLSv1.3"], cipherSuites: ["TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"] })).toBe(
      "ssl.ciphersuites: has no suite for TLSv1.3; add one, or allow another version with ssl.enabledProtocols",
    )
  })

  it("accept cipher suites by Java's and OpenSSL's names", async () => {
    const suites = {
      TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256: "ECDHE-RSA-AES128-GCM-SHA256",
      TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384: "ECDHE-ECDSA-AES256-SHA384",
      TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA: "ECDHE-RSA-AES128-SHA",
      // The system's configuration of OpenSSL can exclude suites of this kind.
      TLS_DHE_RSA_WITH_AES_256_GCM_SHA384: getCiphers().includes("dhe-rsa-aes256-gcm-sha384") ? "DHE-RSA-AES256-GCM-SHA384" : undefined,
      TLS_RSA_WITH_AES_128_CBC_SHA256: "AES128-SHA256",
      TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256: "ECDHE-RSA-CHACHA20-POLY1305",
      TLS_AES_128_GCM_SHA256: "TLS_AES_128_GCM_SHA256",
      "ECDHE-RSA-AES128-GCM-SHA256": "ECDHE-RSA-AES128-GCM-SHA256",
      TLS_RSA_WITH_RC4_128_MD5: undefined,
    }
    for (const [name, expected] of Object.entries(suites)) expect(cipherSuite(name)).toBe(expected)
    expect((await read({ cipherSuites: ["TLS_AES_128_GCM_SHA256", "ECDHE-RSA-AES128-GCM-SHA256"] })).ciphers).toBe(
      "TLS_AES_128_GCM_SHA256:ECDHE-RSA-AES128-GCM-SHA256",
    )
    expect(await errorOf({ cipherSuites: ["TLS_NO_SUCH_SUITE"] })).toMatch(
      /^ssl.ciphersuites: this Node.js has no cipher suite TLS_NO_SUCH_SUITE;/,
    )
  })
})
