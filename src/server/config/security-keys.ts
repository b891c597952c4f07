/**
 * Reads the keys for TLS and authentication, for clients and between servers. (Apache: X509Util, ProviderRegistry, AuthenticationHelper,
 * QuorumPeerConfig, QuorumX509Util, QuorumAuth.)
 */
import { getHashes } from "node:crypto"
import { shown } from "../../base/printable.ts"
import type { AcceptorExchange } from "../../platform/kerberos/exchange.ts"
import type { PeerKerberosSettings } from "../../platform/kerberos/settings.ts"
import type { ReadFile } from "../../platform/small-files.ts"
import { clientVariables, type Environment, propertiesOf } from "./java-properties.ts"
import type { ReadKey, TlsKey, TlsPrefix } from "./keys.ts"
import { type ClientLogin, loginFile, type Logins, type Properties, readClientLogin, readLogins } from "./login-config.ts"
import { type AuthenticationSettings, defaultServiceSettings, type KeyFile, type TlsSettings } from "./service-settings.ts"
import {
  atLeast,
  boolean,
  fatal,
  flag,
  maxInt,
  type Parsed,
  type SettingsReader,
  settingsReader,
  value,
  warningLine,
  withWarning,
  words,
  wrong,
} from "./settings-reader.ts"

/** The formats of key stores, with their names and file extensions in Java. */
const formats: readonly { readonly format: KeyFile["format"]; readonly names: readonly string[]; readonly ending: string }[] = [
  { format: "PEM", names: ["PEM"], ending: ".pem" },
  { format: "PKCS12", names: ["PKCS12"], ending: ".p12" },
  { format: "JKS", names: ["JKS"], ending: ".jks" },
]

const text = (given: string): Parsed<string> => (given === "" ? wrong("has no value", "write one, or remove the line") : value(given))

/** Reads the settings of the key store or the trust store; null if its file is not set. */
const readKeyFile = (
  { get, refuse, readFile }: SettingsReader,
  store: `${TlsPrefix}keyStore` | `${TlsPrefix}trustStore`,
): KeyFile | null => {
  const location: ReadKey = `${store}.location`
  const passwordPath: ReadKey = `${store}.passwordPath`
  const path = get(location, text, "")
  if (path === "") return null
  const type = get<KeyFile["format"] | null>(
    `${store}.type`,
    (given) => {
      if (given === "") return value(null)
      const found = formats.find(({ names }) => names.includes(given.toUpperCase()))
      return found === undefined
        ? fatal(`${shown(given)} is not a supported type of key store`, "write PEM, PKCS12 or JKS")
        : value(found.format)
    },
    null,
  )
  const format = type ?? formats.find(({ ending }) => path.endsWith(ending))?.format
  if (format === undefined) refuse(location, `the type of ${shown(path)} is unknown`, `add ${store}.type with PEM, PKCS12 or JKS`)
  let password = get(`${store}.password`, value, "")
  // As in ZooKeeper, the password in the file replaces the one in the configuration.
  const passwordFile = get(passwordPath, text, "")
  if (passwordFile !== "") {
    const found = readFile(passwordFile)
    if (typeof found === "string") password = found.replace(/[\r\n]+$/, "")
    else refuse(passwordPath, `${passwordFile}: ${found.wrong}`, "name a password file that this user can read")
  }
  return { path, format: format ?? "PEM", password }
}

/** Reads the settings of a client's key store from the environment; null if no file is set. */
export const clientKeysIn = (environment: Environment, readFile: ReadFile): KeyFile | null =>
  readKeyFile(settingsReader("CLIENT_JVMFLAGS", propertiesOf(environment, clientVariables).given, [], [], readFile), "ssl.keyStore")

const protocolNames = ["TLSv1", "TLSv1.1", "TLSv1.2", "TLSv1.3"]

/** Names that mean all secure versions in Java. */
const allSecure = ["TLS", "SSL", "Default"]

/** Reads TLS versions. SSL versions, such as SSLv3, are not supported. Java accepts their names, but does not use them. */
const protocols = (given: string): Parsed<readonly string[]> => {
  if (given === "") return wrong("has no value", `write some of ${protocolNames.join(", ")}`)
  const names = given.split(",").flatMap((name) => (allSecure.includes(name.trim()) ? ["TLSv1.2", "TLSv1.3"] : [name.trim()]))
  const used = names.filter((name) => protocolNames.includes(name))
  const unknown = names.find((name) => !protocolNames.includes(name))
  if (unknown === undefined) return value(used)
  if (used.length > 0) return withWarning(used, `${shown(unknown)} is not a supported TLS version; using the others`)
  return fatal(`${shown(unknown)} is not a supported TLS version`, `write some of ${protocolNames.join(", ")}`)
}

/**
 * Reads `ssl.quorum.protocol`. TLSv1.3 also allows 1.2, so that servers can change to 1.3 one after the other. `ssl.protocol`, in contrast, allows
 * only the named version. (Apache: SSLContextAndOptions.getEnabledProtocols, ClientX509Util.getEnabledProtocols.)
 */
const protocolsUpTo = (given: string): Parsed<readonly string[]> => {
  const read = protocols(given)
  return read._tag === "Value" && read.value.includes("TLSv1.3") ? { ...read, value: [...new Set(["TLSv1.2", ...read.value])] } : read
}

/** Reads the settings of TLS with clients, or those of TLS with other servers. */
export const readTls = (reading: SettingsReader, defaults: TlsSettings, prefix: TlsPrefix = "ssl."): TlsSettings => {
  const get = <A>(key: TlsKey, read: (text: string) => Parsed<A>, fallback: A): A => reading.get(`${prefix}${key}`, read, fallback)
  return {
    keys: readKeyFile(reading, `${prefix}keyStore`),
    trusted: readKeyFile(reading, `${prefix}trustStore`),
    protocols: get("enabledProtocols", protocols, get("protocol", prefix === "ssl." ? protocols : protocolsUpTo, defaults.protocols)),
    cipherSuites: get("ciphersuites", words, defaults.cipherSuites),
    clientCertificate: get<TlsSettings["clientCertificate"]>(
      "clientAuth",
      (given) => {
        const lower = given.toLowerCase()
        if (lower === "none" || lower === "want" || lower === "need") return value(lower)
        if (lower === "") return value("need")
        return fatal(`${shown(given)} is not a mode for client certificates`, "write none, want or need")
      },
      defaults.clientCertificate,
    ),
    ...readNames(reading, defaults, prefix),
    renews: reading.get(prefix === "ssl." ? "client.certReload" : "sslQuorumReloadCertFiles", flag(false), defaults.renews),
    checksLists: get("crl", flag(false), defaults.checksLists),
    asksStatus: get("ocsp", flag(false), defaults.asksStatus),
    detectionTimeoutMs: get(
      "handshakeDetectionTimeoutMillis",
      (given) => atLeast(given, { what: "milliseconds", from: 1, to: maxInt }),
      defaults.detectionTimeoutMs,
    ),
  }
}

/** Reads which names certificates must have. (Apache: X509Util.isClientHostnameVerificationEnabled.) */
const readNames = (
  { get, isGiven, warn }: SettingsReader,
  defaults: TlsSettings,
  prefix: TlsPrefix,
): Pick<TlsSettings, "clientNames" | "serverNames"> => {
  const isVerified = get(`${prefix}hostnameVerification`, flag(true), true)
  const areClientsVerified = get(`${prefix}clientHostnameVerification`, flag(false), defaults.clientNames !== undefined)
  if (!isVerified) {
    if (areClientsVerified && isGiven(`${prefix}clientHostnameVerification`))
      warn(`${prefix}clientHostnameVerification`, `has no effect, because ${prefix}hostnameVerification is false`)
    return { clientNames: undefined, serverNames: undefined }
  }
  // Lookups for many clients would take long, so they must be enabled.
  const areNamesFound = prefix === "ssl.quorum."
  const names = get(`${prefix}allowReverseDnsLookup`, flag(areNamesFound), areNamesFound) ? "host" : "address"
  return { clientNames: areClientsVerified ? names : undefined, serverNames: names }
}

const providers = ["IP", "Digest", "SASL", "X509", "Ensemble", "Key"].map(
  (name) => `org.apache.zookeeper.server.auth.${name}AuthenticationProvider`,
)
const ensembleProvider = "org.apache.zookeeper.server.auth.EnsembleAuthenticationProvider"
const keyProvider = "org.apache.zookeeper.server.auth.KeyAuthenticationProvider"

/** Reads the name of a hash algorithm and converts it from Java's spelling to Node's. */
const hashOf = (given: string): Parsed<string> => {
  const known = getHashes()
  const same = [given, given.replace("-", ""), given.replace("-", "").replace("/", "-")].find((name) =>
    known.some((one) => one.toLowerCase() === name.toLowerCase()),
  )
  if (given === "") return value("SHA1")
  return same === undefined ? fatal(`${shown(given)} is not a known hash`, "write a hash algorithm such as SHA1 or SHA-256") : value(same)
}

/**
 * Reads the required schemes: before its first request, a client must authenticate with one of them. Empty if clients need not
 * authenticate. `available` contains the schemes with which a client can authenticate. (Apache: AuthenticationHelper, which does not start
 * with a scheme that is not available.)
 */
const requiredSchemes = ({ get, refuse, warn }: SettingsReader, available: readonly string[]): readonly string[] => {
  const schemes = get("enforce.auth.schemes", words, [])
  const enforced = get("enforce.auth.enabled", flag(false), false)
  if (get("sessionRequireClientSASLAuth", flag(false), false)) {
    if (!available.includes("sasl"))
      warn("sessionRequireClientSASLAuth", "no client can authenticate, because java.security.auth.login.config names no users")
    return ["sasl"]
  }
  if (!enforced) return []
  if (schemes.length === 0)
    refuse(
      "enforce.auth.enabled",
      "requires authentication, but enforce.auth.schemes names no scheme",
      "add a line like enforce.auth.schemes=sasl,x509",
    )
  const unavailable = schemes.filter((scheme) => !available.includes(scheme))
  const detail = `clients cannot authenticate with ${unavailable.map(shown).join(", ")}`
  const remedy = `write some of ${available.join(", ")}${available.includes("sasl") ? "" : ", or sasl with users in java.security.auth.login.config"}`
  // Only a warning, even if no scheme is left: the server can still vote and replicate in its ensemble.
  if (unavailable.length > 0) warn("enforce.auth.schemes", `${detail}; ${remedy}`)
  return schemes
}

/** Reads the path of krb5.conf. The library would ignore a missing file, and know no realm. */
const readKerberosConfig = ({ get, refuse, isRefused, readFile }: SettingsReader): string | undefined => {
  const key = "java.security.krb5.conf"
  const file = get<string | undefined>(key, text, undefined)
  const found = file === undefined ? "" : readFile(file)
  if (typeof found !== "string" && !isRefused(key)) refuse(key, `${file}: ${found.wrong}`, "name a file that this user can read")
  return file
}

/** Reads the logins of clients by SASL; null if SASL is not configured. */
const readClientLogins = ({ get, refuse, warn, readFile }: SettingsReader, properties: Properties): Logins | null => {
  const section = get("sasl.serverconfig", text, "Server")
  const superPassword = get<string | null>("SASLAuthenticationProvider.superPassword", text, null)
  const file = loginFile(get("java.security.auth.login.config", text, ""), properties)
  if (file === "") return null
  const found = readFile(file)
  const read =
    typeof found === "string" ? readLogins(found, section, properties, readFile) : wrong(found.wrong, "name a file that this user can read")
  if (read._tag === "Wrong") {
    refuse("java.security.auth.login.config", `${file}: ${read.wrong}`, read.right)
    return null
  }
  if (read.warning !== undefined) warn("java.security.auth.login.config", `${file}: ${read.warning}`)
  // The configured password replaces the super user's password in the file. If the file has no super user, the configured password has no
  // effect.
  if (superPassword === null || read.value?.users.has("super") !== true) return read.value
  return { ...read.value, users: new Map([...read.value.users, ["super", superPassword]]) }
}

/** Reads the authentication settings. */
export const readAuthentication = (
  reading: SettingsReader,
  defaults: AuthenticationSettings,
  properties: Properties,
): AuthenticationSettings => {
  const { get, family, warnings } = reading
  const named = family("authProvider.").map(([, given]) => given)
  for (const given of named.filter((one) => one.value !== "" && !providers.includes(one.value)))
    warnings.push(warningLine(given, `has no effect; ${shown(given.value)} is a Java class, which cannot be loaded here`))
  const optional = (key: ReadKey): string | null => get<string | null>(key, text, null)
  const superUser = optional("superUser")
  const { users: saslUsers = null, keys = null } = readClientLogins(reading, properties) ?? {}
  const naming = {
    rules: get("security.auth_to_local", value, "DEFAULT"),
    removesHost: get("kerberos.removeHostFromPrincipal", flag(false), false),
    removesRealm: get("kerberos.removeRealmFromPrincipal", flag(false), false),
  }
  const isDigestEnabled = get("DigestAuthenticationProvider.enabled", flag(true), defaults.digest.enabled)
  const hasSasl = saslUsers !== null || reading.isRefused("java.security.auth.login.config")
  const keyEnabled = named.some((given) => given.value === keyProvider)
  const available = ["ip", "x509", ...(keyEnabled ? ["key"] : []), ...(isDigestEnabled ? ["digest"] : []), ...(hasSasl ? ["sasl"] : [])]
  return {
    digest: {
      enabled: isDigestEnabled,
      algorithm: get("DigestAuthenticationProvider.digestAlg", hashOf, defaults.digest.algorithm),
      superDigest: get<string | null>(
        "DigestAuthenticationProvider.superDigest",
        (given) =>
          given === "" || /^[^:]+:[^:]+$/.test(given)
            ? value(given === "" ? null : given)
            : withWarning(
                null,
                "is not a digest of a user, so there is no super user; write super:DIGEST, where DIGEST is the digest of super:PASSWORD",
              ),
        null,
      ),
    },
    x509SuperUser: optional("X509AuthenticationProvider.superUser"),
    saslUsers,
    kerberos: keys && { keys, config: readKerberosConfig(reading), ...naming },
    saslSuperUsers: [
      ...(superUser === null ? [] : [superUser]),
      ...family("superUser.").flatMap(([, given]) => (given.value === "" ? [] : [given.value])),
    ],
    anySaslUser: optional("letAnySaslUserDoX"),
    failedSaslAllowed: get("allowSaslFailedClients", flag(false), defaults.failedSaslAllowed),
    requiredSchemes: requiredSchemes(reading, available),
    ensembleNames: named.some((given) => given.value === ensembleProvider) ? get("ensembleAuthName", words, []) : null,
    keyEnabled,
  }
}

/** Settings of TLS between servers. */
export type PeerTlsSettings = {
  /** True if this server connects to others with TLS (`sslQuorum`). */
  readonly isCalling: boolean
  /** True if this server also accepts connections without TLS (`portUnification`). */
  readonly acceptsPlain: boolean
  readonly tls: TlsSettings
}

/** Reads the settings of TLS between servers. Unlike clients, other servers must have a certificate with their name or address. */
export const readPeerTls = (reading: SettingsReader): PeerTlsSettings | null => {
  const isCalling = reading.get("sslQuorum", boolean, false)
  const acceptsPlain = reading.get("portUnification", boolean, false)
  const isUsed = isCalling || acceptsPlain
  const defaults: TlsSettings = { ...defaultServiceSettings(1).tls, clientNames: "host" }
  const tls = readTls(isUsed ? reading : reading.unused(), defaults, "ssl.quorum.")
  if (!isUsed) return null
  if (tls.keys !== null) return { isCalling, acceptsPlain, tls }
  const location = "ssl.quorum.keyStore.location"
  if (!isCalling) reading.warn("portUnification", `has no effect without ${location}`)
  else if (!reading.isRefused(location))
    reading.refuse("sslQuorum", `needs ${location}`, "add this key with the file of the server's key and certificate")
  return null
}

/** Settings of SASL between servers. */
export type PeerLoginSettings = {
  readonly accepted: AcceptedLogins
  /** The password of this server; null if it uses Kerberos, or does not log in (`quorum.auth.learnerRequireSasl=false`). */
  readonly own: ClientLogin | null
  /** Null if neither section has Kerberos. */
  readonly kerberos: PeerKerberosSettings | null
}

/** Reads the settings of SASL between servers; null without SASL. */
export const readPeerLogin = (reading: SettingsReader, properties: Properties): PeerLoginSettings | null => {
  const { get, refuse, warn, readFile } = reading
  const isEnabled = get("quorum.auth.enableSasl", boolean, false)
  const areRequired = get("quorum.auth.serverRequireSasl", boolean, false)
  const isCalling = get("quorum.auth.learnerRequireSasl", boolean, false)
  const sectionName = (given: string) =>
    given === "" ? wrong("has no value", "write the name of a section, or remove the line") : value(given)
  const sections = {
    server: get("quorum.auth.server.saslLoginContext", sectionName, "QuorumServer"),
    learner: get("quorum.auth.learner.saslLoginContext", sectionName, "QuorumLearner"),
  }
  const names = {
    servicePrincipal: get("quorum.auth.kerberos.servicePrincipal", text, "zkquorum/localhost"),
    realm: get<string | undefined>("server.realm", text, undefined),
    canonicalizes: get("kerberos.canonicalizeHostNames", flag(false), false),
  }
  const needed = (key: ReadKey, other: ReadKey): null => {
    refuse(key, `needs ${other}=true`, `add this line, or write ${key}=false`)
    return null
  }
  if (!isEnabled && areRequired) return needed("quorum.auth.serverRequireSasl", "quorum.auth.enableSasl")
  if (!isEnabled && isCalling) return needed("quorum.auth.learnerRequireSasl", "quorum.auth.enableSasl")
  if (areRequired && !isCalling) return needed("quorum.auth.serverRequireSasl", "quorum.auth.learnerRequireSasl")
  if (!isEnabled) return null

  /** Without a requirement, the server starts, as it would without SASL. */
  const fail = (what: string, right: string): null => {
    if (isCalling) refuse("quorum.auth.enableSasl", what, right)
    else warn("quorum.auth.enableSasl", `has no effect; ${what}`)
    return null
  }
  const file = loginFile(get("java.security.auth.login.config", value, ""), properties)
  if (file === "") return fail("java.security.auth.login.config is not set", "add this key with the file of the logins")
  const found = readFile(file)
  if (typeof found !== "string") return fail(`${file}: ${found.wrong}`, "name a file that this user can read")
  const users = readLogins(found, sections.server, properties, readFile)
  const own = readClientLogin(found, sections.learner, properties, readFile)
  for (const read of [users, own]) if (read._tag === "Wrong") return fail(`${file}: ${read.wrong}`, read.right)
  if (users._tag === "Wrong" || own._tag === "Wrong") return null
  for (const [section, read] of [
    [sections.server, users],
    [sections.learner, own],
  ] as const)
    if (read.value === null)
      return fail(`${file}: has no section ${section}`, "add it, with a keytab or with the same password in all servers")
  if (users.value === null || own.value === null) return null
  const { keys } = users.value
  const [password, learner] = "password" in own.value ? [own.value, null] : [null, own.value]
  const logins = { keys, own: isCalling ? learner : null, learnerPrincipal: learner?.principal }
  return {
    accepted: { users: users.value.users, isRequired: areRequired },
    own: isCalling ? password : null,
    kerberos: (keys ?? logins.own) === null ? null : { ...logins, ...names, config: readKerberosConfig(reading) },
  }
}

/** The logins that a server accepts from others. */
export type AcceptedLogins = {
  readonly users: ReadonlyMap<string, string>
  /** Begins a login with Kerberos; undefined without it. */
  readonly kerberos?: (() => AcceptorExchange) | undefined
  /** True if callers must log in (`quorum.auth.serverRequireSasl`). */
  readonly isRequired: boolean
}
