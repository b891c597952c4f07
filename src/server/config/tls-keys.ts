/** Reads the keys for TLS on all ports. (Apache: X509Util, QuorumX509Util, JettyAdminServer, PrometheusMetricsProvider.) */
import { shown } from "../../base/printable.ts"
import type { ReadFile } from "../../platform/small-files.ts"
import { clientVariables, type Environment, propertiesOf } from "./java-properties.ts"
import { requireSwitch } from "./key-checks.ts"
import type { ReadKey, TlsPrefix } from "./keys.ts"
import { type ClientPortSettings, defaultServiceSettings, type HttpSettings, type KeyFile, type TlsSettings } from "./service-settings.ts"
import {
  atLeast,
  boolean,
  fatal,
  flag,
  isOn,
  maxInt,
  nonEmpty,
  type Parsed,
  protection,
  type SettingsReader,
  settingsReader,
  value,
  withWarning,
  words,
  wrong,
} from "./settings-reader.ts"

/** The prefixes that have all keys for TLS. The port for metrics has only a few. */
type FullPrefix = "ssl." | "ssl.quorum."

type Store = `${TlsPrefix}${"keyStore" | "trustStore"}` | `${FullPrefix}${"client.keyStore" | "server.trustStore"}`

type Stores = Pick<TlsSettings, "keys" | "trusted">

const defaults = defaultServiceSettings(1).tls

/** The formats of key stores, with their names and file extensions in Java. */
const formats: readonly { readonly format: KeyFile["format"]; readonly names: readonly string[]; readonly ending: string }[] = [
  { format: "PEM", names: ["PEM"], ending: ".pem" },
  { format: "PKCS12", names: ["PKCS12"], ending: ".p12" },
  { format: "JKS", names: ["JKS"], ending: ".jks" },
]

/** Reads the settings of the key store or the trust store; null if its file is not set. */
const readKeyFile = ({ get, refuse, readFile }: SettingsReader, store: Store): KeyFile | null => {
  const location: ReadKey = `${store}.location`
  const passwordPath: ReadKey = `${store}.passwordPath`
  const path = get(location, nonEmpty, "")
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
  const passwordFile = get(passwordPath, nonEmpty, "")
  if (passwordFile !== "") {
    const found = readFile(passwordFile)
    if (typeof found === "string") password = found.replace(/[\r\n]+$/, "")
    else refuse(passwordPath, `${passwordFile}: ${found.wrong}`, "name a password file that this user can read")
  }
  return { path, format: format ?? "PEM", password }
}

/** The stores for connections that this process opens. */
const outgoingStores = (reading: SettingsReader, prefix: FullPrefix): Stores => {
  const own = readKeyFile(reading, `${prefix}client.keyStore`)
  return {
    keys: own === null ? readKeyFile(reading, `${prefix}keyStore`) : { ...own, side: "client." },
    trusted: readKeyFile(reading, `${prefix}trustStore`),
  }
}

/** The stores for connections that this process accepts. */
const incomingStores = (reading: SettingsReader, prefix: FullPrefix): Stores => {
  const own = readKeyFile(reading, `${prefix}server.trustStore`)
  // Without its location, a store that trusts more authorities would take the place of either one.
  for (const store of own === null ? ([`${prefix}server.trustStore`, `${prefix}trustStore`] as const) : []) {
    const [, part] = reading.family(`${store}.`).find(([rest, given]) => rest.startsWith("password") && given.value !== "") ?? []
    if (part !== undefined && !reading.isGiven(`${store}.location`))
      reading.refuse(part, `needs ${store}.location`, "add it, or remove this key")
  }
  return {
    keys: readKeyFile(reading, `${prefix}keyStore`),
    trusted: own === null ? readKeyFile(reading, `${prefix}trustStore`) : { ...own, side: "server." },
  }
}

/** Refuses `key`, which enables TLS, if the store that it needs is not set. */
const requireStore = ({ refuse, isRefused }: SettingsReader, key: ReadKey, store: Store, file: KeyFile | null): void => {
  const content = store.endsWith("keyStore") ? "the server's key and certificate" : "the trusted certificates"
  if (file === null && !isRefused(`${store}.location`)) refuse(key, `needs ${store}.location`, `add this key with the file of ${content}`)
}

/** Reads the settings of a client's key store from the environment; null if no file is set. */
export const clientKeysIn = (environment: Environment, readFile: ReadFile): KeyFile | null =>
  outgoingStores(settingsReader("CLIENT_JVMFLAGS", propertiesOf(environment, clientVariables).given, [], [], readFile), "ssl.").keys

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

const clientAuth = (given: string): Parsed<TlsSettings["clientCertificate"]> => {
  const lower = given.toLowerCase()
  if (lower === "none" || lower === "want" || lower === "need") return value(lower)
  return lower === "" ? value("need") : fatal(`${shown(given)} is not a mode for client certificates`, "write none, want or need")
}

const isEnabled = ({ get }: SettingsReader, key: ReadKey, byDefault = false): boolean => get(key, protection(byDefault), byDefault)

/** Reads Java's properties for revocation, which apply to all ports that do not have keys of their own. */
const javaRevocation = (reading: SettingsReader): Pick<TlsSettings, "checksLists" | "asksStatus"> => ({
  checksLists: isEnabled(reading, "com.sun.net.ssl.checkRevocation"),
  asksStatus: isEnabled(reading, "ocsp.enable"),
})

/** Reads the settings that are the same for both directions. */
const readTls = (reading: SettingsReader, prefix: FullPrefix, stores: Stores): TlsSettings => {
  const { get, isGiven } = reading
  const isForPeers = prefix === "ssl.quorum."
  const names = get(`${prefix}allowReverseDnsLookup`, flag(false), false) ? "host" : "address"
  const areNamesVerified = isEnabled(reading, `${prefix}hostnameVerification`, true)
  const java = javaRevocation(reading)
  const checksLists = isEnabled(reading, `${prefix}crl`, java.checksLists)
  return {
    ...stores,
    protocols: get(
      `${prefix}enabledProtocols`,
      protocols,
      get(`${prefix}protocol`, isForPeers ? protocolsUpTo : protocols, defaults.protocols),
    ),
    cipherSuites: get(`${prefix}ciphersuites`, words, defaults.cipherSuites),
    clientCertificate: get(`${prefix}clientAuth`, clientAuth, defaults.clientCertificate),
    clientNames: isEnabled(reading, `${prefix}clientHostnameVerification`, isForPeers) && areNamesVerified ? names : undefined,
    serverNames: areNamesVerified ? names : undefined,
    renews: isEnabled(reading, isForPeers ? "sslQuorumReloadCertFiles" : "client.certReload"),
    checksLists,
    asksStatus: isEnabled(reading, `${prefix}ocsp`, java.asksStatus && (checksLists || !isGiven(`${prefix}crl`))),
    detectionTimeoutMs: get(
      `${prefix}handshakeDetectionTimeoutMillis`,
      (given) => atLeast(given, { what: "milliseconds", from: 1, to: maxInt }),
      defaults.detectionTimeoutMs,
    ),
  }
}

/** Refuses checks of the callers' certificates that another key disables. */
const checkCallers = (reading: SettingsReader, prefix: FullPrefix, { clientCertificate, serverNames }: TlsSettings): void => {
  const contradict = (key: ReadKey, other: string): void => {
    if (isEnabled(reading, key)) reading.refuse(key, `has no effect with ${prefix}${other}`, "remove one of the two keys")
  }
  if (serverNames === undefined) contradict(`${prefix}clientHostnameVerification`, "hostnameVerification=false")
  if (clientCertificate !== "none") return
  contradict(`${prefix}clientHostnameVerification`, "clientAuth=none")
  // Between servers, these checks also apply to outgoing connections.
  if (prefix === "ssl.") for (const key of ["ssl.crl", "ssl.ocsp"] as const) contradict(key, "clientAuth=none")
}

/** Reads the settings of a client, such as the shell. */
export const readTlsOfClient = (reading: SettingsReader): TlsSettings => readTls(reading, "ssl.", outgoingStores(reading, "ssl."))

/** Reads the settings of TLS on the client ports. */
export const readClientPortTls = (reading: SettingsReader, { secure, tlsOnPlainPort }: ClientPortSettings): TlsSettings => {
  if (secure === null && !tlsOnPlainPort) {
    // JVMFLAGS also applies to clients, whose keys have the same names.
    const areForClients = reading.family("client.secure").some(([, given]) => given.line === null && isOn(given))
    // From ZooKeeper 3.10 on, a `reconfig` can add a TLS port, so all members may have the stores in advance.
    if (!areForClients && !isEnabled(reading.unused(), "reconfigEnabled"))
      requireSwitch(reading, "ssl.", ["secureClientPort", "client.portUnification"], "add this key, with 0 if clients use no TLS")
    return defaults
  }
  const tls = readTls(reading, "ssl.", incomingStores(reading, "ssl."))
  const key = secure === null ? "client.portUnification" : "secureClientPort"
  requireStore(reading, key, "ssl.keyStore", tls.keys)
  checkCallers(reading, "ssl.", tls)
  if (tls.trusted === null && tls.clientCertificate !== "none")
    reading.warn(
      key,
      "no client certificate is accepted, because ssl.trustStore.location is not set; name the file with the trusted authorities",
    )
  return tls
}

/** Settings of TLS between servers. */
export type PeerTlsSettings = {
  /** True if this server connects to others with TLS (`sslQuorum`). */
  readonly isCalling: boolean
  /** True if this server also accepts connections without TLS (`portUnification`). */
  readonly acceptsPlain: boolean
  readonly tls: TlsSettings
  /** The stores for connections that this server opens; missing if they are those in `tls`. */
  readonly outgoing?: Stores
}

/** Reads the settings of TLS between servers; null without it. */
export const readPeerTls = (reading: SettingsReader): PeerTlsSettings | null => {
  const isCalling = reading.get("sslQuorum", boolean, false)
  const acceptsPlain = reading.get("portUnification", boolean, false)
  if (!isCalling && !acceptsPlain) {
    const isForAdminServer = isEnabled(reading.unused(), "admin.forceHttps") || isEnabled(reading.unused(), "admin.portUnification")
    if (!isForAdminServer)
      requireSwitch(reading, "ssl.quorum.", ["sslQuorum"], "add sslQuorum=true, or sslQuorum=false if servers use no TLS")
    return null
  }
  const tls = readTls(reading, "ssl.quorum.", incomingStores(reading, "ssl.quorum."))
  requireStore(reading, isCalling ? "sslQuorum" : "portUnification", "ssl.quorum.keyStore", tls.keys)
  checkCallers(reading, "ssl.quorum.", tls)
  const outgoing = outgoingStores(reading, "ssl.quorum.")
  return { isCalling, acceptsPlain, tls, ...((outgoing.keys?.side ?? tls.trusted?.side) && { outgoing }) }
}

/** The settings for an HTTP port. Apache's Jetty accepts the key store as a trust store, unlike the other ports. */
const forHttp = (tls: TlsSettings, clientCertificate: TlsSettings["clientCertificate"]): TlsSettings => ({
  ...tls,
  trusted: tls.trusted && { ...tls.trusted, trustsKeys: true },
  clientCertificate,
  clientNames: undefined,
})

/** Reads the settings for TLS of the AdminServer, which uses the keys and certificates for other servers. */
export const readAdminTls = (reading: SettingsReader): HttpSettings["secure"] => {
  const isRequired = isEnabled(reading, "admin.forceHttps")
  const isAccepted = isEnabled(reading, "admin.portUnification")
  const needsCertificate = isEnabled(reading, "admin.needClientAuth")
  if (needsCertificate && !isRequired)
    reading.refuse("admin.needClientAuth", "has no effect on callers without HTTPS", "add admin.forceHttps=true")
  if (!isRequired && !isAccepted) return null
  const tls = readTls(reading, "ssl.quorum.", incomingStores(reading, "ssl.quorum."))
  requireStore(reading, isRequired ? "admin.forceHttps" : "admin.portUnification", "ssl.quorum.keyStore", tls.keys)
  if (needsCertificate) requireStore(reading, "admin.needClientAuth", "ssl.quorum.trustStore", tls.trusted)
  return { tls: forHttp(tls, needsCertificate ? "need" : "none"), acceptsPlain: !isRequired }
}

/** Reads the settings for TLS of the port for metrics. */
export const readMetricsTls = (reading: SettingsReader): TlsSettings => {
  const keys = readKeyFile(reading, "metricsProvider.ssl.keyStore")
  const trusted = readKeyFile(reading, "metricsProvider.ssl.trustStore")
  const isNeeded = isEnabled(reading, "metricsProvider.ssl.need.client.auth", true)
  const isWanted = isEnabled(reading, "metricsProvider.ssl.want.client.auth", true) && trusted !== null
  requireStore(reading, "metricsProvider.httpsPort", "metricsProvider.ssl.keyStore", keys)
  if (isNeeded && keys !== null) requireStore(reading, "metricsProvider.ssl.need.client.auth", "metricsProvider.ssl.trustStore", trusted)
  const tls = {
    ...defaults,
    ...javaRevocation(reading),
    keys,
    trusted,
    protocols: reading.get("metricsProvider.ssl.enabledProtocols", protocols, defaults.protocols),
    cipherSuites: reading.get("metricsProvider.ssl.ciphersuites", words, defaults.cipherSuites),
    renews: true,
  }
  return forHttp(tls, isNeeded ? "need" : isWanted ? "want" : "none")
}
