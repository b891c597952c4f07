/** Converts the TLS settings to options of Node.js. Checks keys and certificates, so that the server reports errors when it starts. */
import { constants, type X509Certificate } from "node:crypto"
import { type ConnectionOptions, DEFAULT_CIPHERS, getCiphers, type SecureVersion, type TlsOptions } from "node:tls"
import * as Data from "effect/Data"
import * as Effect from "effect/Effect"
import { readBytesLater } from "../../platform/small-files.ts"
import type { TlsPrefix } from "../config/keys.ts"
import type { KeyFile, TlsSettings } from "../config/service-settings.ts"
import { type Parsed, wrong } from "../config/settings-reader.ts"
import { readSystem, type Services } from "../system/services.ts"
import type { System } from "../system/system.ts"
import { isJavaKeyStore, type KeyStore, locked, readJavaKeyStore, readPem, readPkcs12 } from "./key-store.ts"

/**
 * Returns OpenSSL's name of a cipher suite. `name` may be the standard name, which Java uses, or OpenSSL's. Undefined if OpenSSL does not
 * support the suite.
 */
export const cipherSuite = (name: string): string | undefined => {
  const translated = name
    // Does not match the suites of TLS 1.3, whose names are the same in Java and in OpenSSL.
    .replace(/^TLS_(.*)_WITH_/, (_whole, exchange: string) => (exchange === "RSA" ? "" : `${exchange.replaceAll("_", "-")}-`))
    .replace(/AES_(128|256)_(CBC|GCM|CCM)/, (_whole, bits: string, mode: string) => `AES${bits}${mode === "CBC" ? "" : `-${mode}`}`)
    .replace(/CHACHA20_POLY1305_SHA256$/, "CHACHA20-POLY1305")
    .replaceAll("_", "-")
  const known = getCiphers()
  return [name, translated].find((one) => known.includes(one.toLowerCase()))
}

/** The TLS settings or key files are invalid. */
export class TlsError extends Data.TaggedError("TlsError")<{
  /** The configuration key to correct. For an invalid file, this is the key with the path of the file. */
  readonly key: string
  readonly wrong: string
  readonly right: string
}> {
  override get message(): string {
    return `${this.key}: ${this.wrong}; ${this.right}`
  }
}

/** The maximum size of a key store, in bytes. */
const storeBytesMax = 16 * 1024 * 1024

/** The beginning of the keys that describe a store. */
const storeName = (prefix: TlsPrefix, { side }: KeyFile, kind: "keyStore" | "trustStore"): string => `${prefix}${side ?? ""}${kind}`

/** Reads a key store. As in Java, the types PKCS12 and JKS have the same effect: the content of the file shows its format. */
const read = async ({ format, password }: KeyFile, bytes: Buffer): Promise<Parsed<KeyStore>> => {
  if (format === "PEM") return readPem(bytes, password)
  return isJavaKeyStore(bytes) ? readJavaKeyStore(bytes, password) : readPkcs12(bytes, password)
}

const kinds = { PEM: "PEM", PKCS12: "a PKCS#12 file", JKS: "a Java key store" }

const readStore = (store: string, file: KeyFile, system: System): Effect.Effect<KeyStore, TlsError> =>
  Effect.gen(function* () {
    const bytes = yield* Effect.promise(() => readBytesLater(file.path, system, storeBytesMax))
    const found = !("wrong" in bytes)
      ? yield* Effect.promise(() =>
          read(file, bytes).catch((error: unknown) =>
            wrong(
              `cannot be read as ${kinds[file.format]} (${error instanceof Error ? error.message : String(error)})`,
              `name another file, or set ${store}.type`,
            ),
          ),
        )
      : wrong(bytes.wrong, "name a file that this user can read")
    if (found._tag === "Value") return found.value
    return yield* new TlsError({
      key: found === locked ? `${store}.password` : `${store}.location`,
      wrong: `${file.path}: ${found.wrong}`,
      right: found.right,
    })
  })

/** The reason why a certificate is not valid now; undefined for a valid certificate. */
export const validityProblem = ({ validFrom, validTo }: X509Certificate, nowMs: number): string | undefined =>
  nowMs > Date.parse(validTo) ? `expired on ${validTo}` : nowMs < Date.parse(validFrom) ? `is not valid before ${validFrom}` : undefined

const pemOf = (certificates: readonly X509Certificate[]): string => certificates.map(String).join("")

const readOwnKey = (file: KeyFile, prefix: TlsPrefix, system: System): Effect.Effect<Pick<TlsOptions, "key" | "cert">, TlsError> =>
  Effect.gen(function* () {
    const store = storeName(prefix, file, "keyStore")
    const { keys, trusted } = yield* readStore(store, file, system)
    const refuse = (what: string, right: string): TlsError =>
      new TlsError({ key: `${store}.location`, wrong: `${file.path}: ${what}`, right })
    const [own] = keys
    const [certificate] = own?.chain ?? []
    if (own === undefined || certificate === undefined)
      return yield* refuse(
        trusted.length === 0 ? "it contains no certificate" : "it contains no private key that belongs to a certificate",
        "put the private key and its certificate into one file",
      )
    const why = validityProblem(certificate, system.clock.wallMs())
    if (why !== undefined) return yield* refuse(`the certificate ${why}`, "install a valid one, or correct the clock")
    return { key: own.key.export({ format: "pem", type: "pkcs8" }), cert: pemOf(own.chain) }
  })

/** The options of Node.js, and the revocation lists in the trust store. */
export type ServerTls = TlsOptions & { readonly lists?: readonly string[] }

const readTrusted = (file: KeyFile, prefix: TlsPrefix, system: System): Effect.Effect<Pick<ServerTls, "ca" | "lists">, TlsError> =>
  Effect.gen(function* () {
    const store = storeName(prefix, file, "trustStore")
    const { keys, trusted: entries, lists = [] } = yield* readStore(store, file, system)
    const trusted = [...entries, ...(file.trustsKeys === true ? keys.flatMap(({ chain }) => chain.slice(0, 1)) : [])]
    if (trusted.length > 0) return { ca: trusted.map(String), lists }
    return yield* new TlsError({
      key: `${store}.location`,
      wrong: `${file.path}: it contains no trusted certificate`,
      right: "add the certificates of the authorities that you trust",
    })
  })

/** The TLS versions in ascending order, with the options of OpenSSL that disable them. */
const versions: readonly { readonly name: SecureVersion; readonly disable: number }[] = [
  { name: "TLSv1", disable: constants.SSL_OP_NO_TLSv1 },
  { name: "TLSv1.1", disable: constants.SSL_OP_NO_TLSv1_1 },
  { name: "TLSv1.2", disable: constants.SSL_OP_NO_TLSv1_2 },
  { name: "TLSv1.3", disable: constants.SSL_OP_NO_TLSv1_3 },
]

type Allowed = Pick<TlsOptions, "ciphers" | "minVersion" | "maxVersion"> & { readonly secureOptions: number }

/** The allowed versions and cipher suites. A version without a listed suite is disabled, because OpenSSL would use its default suites for it. */
const readAllowed = (
  { protocols, cipherSuites }: Pick<TlsSettings, "protocols" | "cipherSuites">,
  prefix: TlsPrefix,
): Effect.Effect<Allowed, TlsError> => {
  const refuse = (what: string, right: string) => Effect.fail(new TlsError({ key: `${prefix}ciphersuites`, wrong: what, right }))
  const unknown = cipherSuites.find((name) => cipherSuite(name) === undefined)
  if (unknown !== undefined) return refuse(`this Node.js has no cipher suite ${unknown}`, "remove it, or the whole line")
  // OpenSSL's names begin with TLS_ only for the suites of TLS 1.3.
  const suites = cipherSuites.map((name) => cipherSuite(name)?.toUpperCase() ?? "")
  const hasSuite = (version: string): boolean =>
    suites.length === 0 || suites.some((one) => one.startsWith("TLS_") === (version === "TLSv1.3"))
  const allowed = versions.filter(({ name }) => protocols.includes(name) && hasSuite(name))
  const [lowest, highest] = [allowed[0], allowed.at(-1)]
  if (lowest === undefined || highest === undefined)
    return refuse(`has no suite for ${protocols.join(" or ")}`, `add one, or allow another version with ${prefix}enabledProtocols`)
  const gaps = versions.slice(versions.indexOf(lowest), versions.indexOf(highest)).filter((version) => !allowed.includes(version))
  return Effect.succeed({
    ciphers: suites.length === 0 ? DEFAULT_CIPHERS : suites.join(":"),
    minVersion: lowest.name,
    maxVersion: highest.name,
    // After a renegotiation, a caller could have another certificate than the one that was checked.
    secureOptions: gaps.reduce((all, { disable }) => all | disable, constants.SSL_OP_NO_RENEGOTIATION),
  })
}

/**
 * The trusted certificates if no trust store is set. As in ZooKeeper, clients then cannot use a certificate, while other servers can have one from a
 * public authority. (Apache: X509AuthenticationProvider, X509Util.)
 */
const withoutTrusted = (prefix: TlsPrefix): Pick<TlsOptions, "ca"> => (prefix === "ssl.quorum." ? {} : { ca: [] })

/** Reads the keys, and creates the options of Node.js for the server. */
export const readTls: (settings: TlsSettings, prefix?: TlsPrefix) => Effect.Effect<ServerTls, TlsError, Services> = Effect.fnUntraced(
  function* (settings, prefix = "ssl.") {
    const system = yield* readSystem
    const { keys, trusted, clientCertificate, checksLists, asksStatus } = settings
    if (keys === null)
      return yield* new TlsError({
        key: `${prefix}keyStore.location`,
        wrong: "is not set",
        right: "name the file with the server's key and certificate",
      })
    // Servers check the certificates of those that they call, even if they ask callers for none.
    const checksCertificates = clientCertificate !== "none" || prefix === "ssl.quorum."
    if ((checksLists || asksStatus) && checksCertificates && trusted === null)
      return yield* new TlsError({
        key: `${prefix}${checksLists ? "crl" : "ocsp"}`,
        wrong: `needs ${prefix}trustStore.location`,
        right: "add this key with the file of the trusted certificates",
      })
    const allowed = yield* readAllowed(settings, prefix)
    return {
      ...(yield* readOwnKey(keys, prefix, system)),
      ...(trusted === null ? withoutTrusted(prefix) : yield* readTrusted(trusted, prefix, system)),
      ...allowed,
      // With "want", Node.js also accepts untrusted certificates. secure-arrivals.ts then refuses the client.
      requestCert: clientCertificate !== "none",
      rejectUnauthorized: clientCertificate === "need",
      // A resumed session has only the certificate of the caller, not those of its authorities, which can be revoked as well.
      ...(checksLists || asksStatus ? { secureOptions: allowed.secureOptions | constants.SSL_OP_NO_TICKET } : {}),
      // As in Java, every certificate in the trust store is trusted, even if the certificate of its issuer is missing.
      allowPartialTrustChain: true,
    }
  },
)

/**
 * Reads the keys and trusted certificates of a client. If they are not set, the defaults of Node.js apply: the client sends no certificate,
 * and trusts the public certificate authorities.
 */
export const readClientTls: (settings: TlsSettings) => Effect.Effect<ConnectionOptions, TlsError, Services> = Effect.fnUntraced(
  function* (settings) {
    const system = yield* readSystem
    const { keys, trusted } = settings
    return {
      ...(yield* readAllowed(settings, "ssl.")),
      ...(keys === null ? {} : yield* readOwnKey(keys, "ssl.", system)),
      ...(trusted === null ? {} : { ca: (yield* readTrusted(trusted, "ssl.", system)).ca }),
      allowPartialTrustChain: true,
    }
  },
)
