/** Reads the keys for logins, of clients and between servers. (Apache: ProviderRegistry, AuthenticationHelper, QuorumPeerConfig, QuorumAuth.) */
import { getHashes } from "node:crypto"
import { shown } from "../../base/printable.ts"
import type { AcceptorExchange } from "../../platform/kerberos/exchange.ts"
import type { PeerKerberosSettings } from "../../platform/kerberos/settings.ts"
import { requireSwitch } from "./key-checks.ts"
import type { ReadKey } from "./keys.ts"
import { type ClientLogin, loginFile, type Logins, type Properties, readClientLogin, readLogins } from "./login-config.ts"
import type { AuthenticationSettings } from "./service-settings.ts"
import {
  boolean,
  fatal,
  flag,
  nonEmpty,
  type Parsed,
  protection,
  type SettingsReader,
  value,
  withWarning,
  words,
  wrong,
} from "./settings-reader.ts"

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

const schemeNames = ["ip", "x509", "key", "digest", "sasl"]

/** The keys that require a login, with their schemes. The first one takes effect. */
const requirementsOf = ({ get, isGiven, refuse, warn }: SettingsReader): readonly (readonly [ReadKey, readonly string[]])[] => {
  const needsSasl = get("sessionRequireClientSASLAuth", protection(false), false)
  const isEnforced = get("enforce.auth.enabled", protection(false), false)
  const schemes = get("enforce.auth.schemes", words, [])
  // Many guides recommend this key, so users rely on it.
  const named = get("requireClientAuthScheme", words, [])
  if (!needsSasl && !isEnforced && named.length > 0)
    warn("requireClientAuthScheme", "refuses clients without a login, although ZooKeeper ignores it; remove it to admit them")
  if (isEnforced && !needsSasl && schemes.length === 0)
    refuse(
      "enforce.auth.enabled",
      "requires authentication, but enforce.auth.schemes names no scheme",
      "add a line like enforce.auth.schemes=sasl,x509",
    )
  const isForgotten = schemes.length > 0 && !isGiven("enforce.auth.enabled")
  if (isForgotten && !needsSasl && named.length === 0)
    refuse("enforce.auth.schemes", "has no effect without enforce.auth.enabled", "add enforce.auth.enabled=true")
  const all = [
    ["sessionRequireClientSASLAuth", needsSasl ? ["sasl"] : []],
    ["requireClientAuthScheme", named],
    ["enforce.auth.schemes", isEnforced || isForgotten ? schemes : []],
  ] as const
  return all.filter(([, required]) => required.length > 0)
}

/**
 * Reads the required schemes: before its first request, a client must authenticate with one of them. Empty if clients need not
 * authenticate. `available` contains the schemes with which a client can authenticate. (Apache: AuthenticationHelper.)
 */
const requiredSchemes = (reading: SettingsReader, available: readonly string[]): readonly string[] => {
  const [first, ...others] = requirementsOf(reading)
  if (first === undefined) return []
  const [key, schemes] = first
  for (const [other, allowed] of others)
    if (schemes.some((scheme) => !allowed.includes(scheme)))
      reading.refuse(other, `has no effect, because ${key} admits clients with ${schemes.join(" or ")}`, "remove one of the two keys")
  const unknown = schemes.find((scheme) => !schemeNames.includes(scheme))
  const unavailable = schemes.filter((scheme) => !available.includes(scheme))
  if (unknown !== undefined) reading.refuse(key, `${shown(unknown)} is not a scheme`, `write some of ${schemeNames.join(", ")}`)
  // Only a warning, even if no scheme is left: nobody gets in, and the server can still vote and replicate in its ensemble.
  else if (unavailable.length > 0) {
    const reason = unavailable.includes("sasl") ? "java.security.auth.login.config names no users" : "its provider is not enabled"
    reading.warn(key, `no client can authenticate with ${unavailable.join(" or ")}, because ${reason}`)
  }
  return schemes
}

/** Refuses passwords for SASL if `fips-mode` forbids their mechanism. (Apache: SecurityUtils.) */
const checkFips = ({ get, refuse }: SettingsReader, hasPasswords: boolean): void => {
  if (get("fips-mode", protection(false), false) && hasPasswords)
    refuse("fips-mode", "forbids DIGEST-MD5, but the JAAS file has passwords for it", "use Kerberos instead, or write fips-mode=false")
}

/** Reads the path of krb5.conf. The library would ignore a missing file, and know no realm. */
const readKerberosConfig = ({ get, family, refuse, readFile }: SettingsReader): string | undefined => {
  // The default realm decides which principals get short names.
  for (const [rest, given] of family("java.security.krb5."))
    if ((rest === "realm" || rest === "kdc") && given.value !== "") refuse(given, "is not supported", "remove it, and set it in krb5.conf")
  const key = "java.security.krb5.conf"
  const file = get<string | undefined>(key, nonEmpty, undefined)
  const found = file === undefined ? "" : readFile(file)
  if (typeof found !== "string") refuse(key, `${file}: ${found.wrong}`, "name a file that this user can read")
  return file
}

/** Reads the logins of clients by SASL; null if SASL is not configured. */
const readClientLogins = ({ get, refuse, warn, readFile }: SettingsReader, properties: Properties): Logins | null => {
  const section = get("sasl.serverconfig", nonEmpty, "Server")
  const superPassword = get<string | null>("SASLAuthenticationProvider.superPassword", nonEmpty, null)
  const file = loginFile(get("java.security.auth.login.config", nonEmpty, ""), properties)
  if (file === "" && section !== "Server")
    refuse("sasl.serverconfig", "has no effect without a JAAS file", "add java.security.auth.login.config, or remove this key")
  if (file === "") return null
  const found = readFile(file)
  const read =
    typeof found === "string" ? readLogins(found, section, properties, readFile) : wrong(found.wrong, "name a file that this user can read")
  if (read._tag === "Wrong") {
    refuse("java.security.auth.login.config", `${file}: ${read.wrong}`, read.right)
    return null
  }
  if (read.value === null && section !== "Server")
    refuse("sasl.serverconfig", `${file} has no section ${section}`, "add that section, or name another one")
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
  const { get, family, refuse } = reading
  const named = family("authProvider.").map(([, given]) => given)
  for (const given of named.filter((one) => one.value !== "" && !providers.includes(one.value)))
    refuse(given, `${shown(given.value)} is a Java class, which cannot be loaded here`, "name one of ZooKeeper's providers, or remove it")
  const optional = (key: ReadKey): string | null => get<string | null>(key, nonEmpty, null)
  const superUser = optional("superUser")
  const { users: saslUsers = null, keys = null } = readClientLogins(reading, properties) ?? {}
  checkFips(reading, (saslUsers?.size ?? 0) > 0)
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
  const { get, refuse, readFile } = reading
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
    servicePrincipal: get("quorum.auth.kerberos.servicePrincipal", nonEmpty, "zkquorum/localhost"),
    realm: get<string | undefined>("server.realm", nonEmpty, undefined),
    canonicalizes: get("kerberos.canonicalizeHostNames", flag(false), false),
  }
  const needed = (key: ReadKey, other: ReadKey): null => {
    refuse(key, `needs ${other}=true`, `add this line, or write ${key}=false`)
    return null
  }
  if (!isEnabled && areRequired) return needed("quorum.auth.serverRequireSasl", "quorum.auth.enableSasl")
  if (!isEnabled && isCalling) return needed("quorum.auth.learnerRequireSasl", "quorum.auth.enableSasl")
  if (areRequired && !isCalling) return needed("quorum.auth.serverRequireSasl", "quorum.auth.learnerRequireSasl")
  const enable = "add quorum.auth.enableSasl=true, or quorum.auth.enableSasl=false if servers do not log in"
  requireSwitch(reading, "quorum.auth.", ["quorum.auth.enableSasl"], enable)
  if (!isEnabled) return null

  const fail = (what: string, right: string): null => {
    refuse("quorum.auth.enableSasl", what, right)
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
  checkFips(reading, users.value.users.size > 0 || password !== null)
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
