/** Translates the variables of Confluent's and Bitnami's images into those of the official image, and into settings of zoo.cfg. */
import type { ReadFile } from "../../platform/small-files.ts"
import type { Environment } from "../../server/config/java-properties.ts"
import { knownKeys, type ReadKey } from "../../server/config/keys.ts"

export type Translation = {
  /** Variables for the entrypoint and the server. */
  readonly variables: ReadonlyMap<string, string>
  /** Further settings of zoo.cfg, by key. */
  readonly settings: ReadonlyMap<string, string>
  /** The sections of a JAAS file. */
  readonly logins: readonly string[]
  /** The names of the translated variables. */
  readonly used: readonly string[]
  readonly warnings: readonly string[]
  /** The reasons why the server must not start. */
  readonly problems: readonly string[]
}

/** The keys for which the official image has a variable. */
const officialByKey: Readonly<Record<string, string>> = {
  tickTime: "ZOO_TICK_TIME",
  initLimit: "ZOO_INIT_LIMIT",
  syncLimit: "ZOO_SYNC_LIMIT",
  "autopurge.snapRetainCount": "ZOO_AUTOPURGE_SNAPRETAINCOUNT",
  "autopurge.purgeInterval": "ZOO_AUTOPURGE_PURGEINTERVAL",
  maxClientCnxns: "ZOO_MAX_CLIENT_CNXNS",
  standaloneEnabled: "ZOO_STANDALONE_ENABLED",
  "admin.enableServer": "ZOO_ADMINSERVER_ENABLED",
  "4lw.commands.whitelist": "ZOO_4LW_COMMANDS_WHITELIST",
}

/** The variables that the entrypoint, the scripts or the server read themselves. */
const handled = new Set([
  ...Object.values(officialByKey),
  ..."CONF_DIR DATA_DIR DATA_LOG_DIR LOG_DIR LOG_FILE LOG4J_PROP CFG_EXTRA SERVERS MY_ID PORT NOEXEC DATADIR_AUTOCREATE_DISABLE"
    .split(" ")
    .map((name) => `ZOO_${name}`),
])

const isOfImages = (name: string): boolean => /^(?:ZOO(?:KEEPER)?_|ALLOW_ANONYMOUS_LOGIN$|KAFKA_OPTS$|EXTRA_ARGS$)/.test(name)

/** True for the variables that Kubernetes and Docker's links set for services, such as ZOOKEEPER_CLIENT_PORT for `zookeeper-client`. */
const isOfService = (name: string, value: string): boolean =>
  /_SERVICE_(?:HOST|PORT)|_PORT_\d+_(?:TCP|UDP)|_ENV_/.test(name) || /^(?:tcp|udp):\/\//.test(value)

/** True if the name suggests that the variable decides about members, ports or logins. */
const isDecisive = (name: string): boolean =>
  /_(?:SERVERS|SERVER_\d+|PEERS?|MEMBERS?|QUORUM|ENSEMBLE|DYNAMIC|ID|PORT|AUTH\w*|SASL|JAAS|KERBEROS|SSL|TLS|ACL|PASSWORDS?)(?:_|$)/.test(
    name,
  )

const isOff = (value: string): boolean => /^(?:no|false|0)$/i.test(value)

/** Reads variables, remembers the ones that were read, and collects the results. */
const translator = (environment: Environment, readFile: ReadFile) => {
  const given = new Map(
    Object.entries(environment)
      .map(([name, value = ""]) => [name, value.replace(/^(["'])(.*)\1$/s, "$2")] as const)
      .filter(([name, value]) => value !== "" && isOfImages(name) && !isOfService(name, value)),
  )
  const result = {
    variables: new Map<string, string>(),
    settings: new Map<string, string>(),
    logins: [] as string[],
    used: [] as string[],
    warnings: [] as string[],
    problems: [] as string[],
  }
  const unread = new Set([...given.keys()].filter((name) => !handled.has(name)))
  const refuse = (name: string, text: string): undefined => void result.problems.push(`${name}: ${text}`)
  /** The value of a variable. As in Bitnami's image, NAME_FILE can name a file with the value. */
  const take = (name: string): string | undefined => {
    const file = given.get(`${name}_FILE`)
    for (const one of [name, `${name}_FILE`]) if (unread.delete(one)) result.used.push(one)
    if (file === undefined) return given.get(name)
    const found = readFile(file)
    if (typeof found === "string") return found.replace(/[\r\n]+$/, "")
    return refuse(`${name}_FILE`, `${file}: ${found.wrong}; name a file that this user can read`)
  }
  const flag = (name: string): boolean | undefined => {
    const value = take(name)
    if (value === undefined) return undefined
    if (isOff(value) || /^(?:yes|true|1)$/i.test(value)) return !isOff(value)
    return refuse(name, "is neither yes nor no; write one of them")
  }
  const set = (key: string, value: string | boolean | undefined): void => {
    const official = officialByKey[key]
    if (value === undefined) return
    if (official === undefined) result.settings.set(key, String(value))
    else result.variables.set(official, String(value))
  }
  /** Sets a variable of the official image, which must not have another value. */
  const replace = (official: string, name: string, value: string | undefined): void => {
    const other = result.variables.get(official) ?? (name === official ? undefined : given.get(official))
    if (value === undefined) return
    if (other !== undefined && other !== value) refuse(name, `contradicts ${official} or its equivalent; remove one of them`)
    result.variables.set(official, value)
  }
  /** The port for clients without TLS, as far as it is known. */
  const port = (): string => result.settings.get("clientPort") ?? given.get("ZOO_PORT") ?? "2181"
  return { result, given, unread, refuse, take, flag, set, replace, port }
}

type Translator = ReturnType<typeof translator>

const letters = (name: string): string => name.replaceAll(/[^a-z0-9]/gi, "").toLowerCase()

/** Confluent's image has no variables for these keys. They would separate a server from its data, or mean something else. */
const notByVariable = ["dataDir", "dataLogDir", "dynamicConfigFile", "version"]

const keysByLetters = new Map<string, string>([
  ...knownKeys.filter((key) => !notByVariable.includes(key)).map((key) => [letters(key), key] as const),
  // Confluent's spelling.
  ["sslocps", "ssl.ocsp"],
  ["sslquorumocps", "ssl.quorum.ocsp"],
  ["log4jrootloglevel", "console.threshold"],
])

/** Translates the variables of Confluent's image. ZOOKEEPER_SSL_KEYSTORE_LOCATION, for example, stands for the key ssl.keyStore.location. */
const translateConfluent = ({ result, given, unread, take, set, replace }: Translator, environment: Environment): void => {
  const numbered = (name: string, key: string) =>
    take(name)
      ?.split(";")
      .map((item) => item.trim())
      .filter((item) => item !== "")
      .map((item, at) => [`${key}.${at + 1}`, item] as const)
  const servers = numbered("ZOOKEEPER_SERVERS", "server")?.map((line) => line.join("="))
  replace("ZOO_SERVERS", "ZOOKEEPER_SERVERS", servers?.join(" "))
  replace("ZOO_MY_ID", "ZOOKEEPER_SERVER_ID", take("ZOOKEEPER_SERVER_ID"))
  for (const kind of ["group", "weight"])
    for (const [key, value] of numbered(`ZOOKEEPER_${kind.toUpperCase()}S`, kind) ?? []) set(key, value)
  for (const name of unread) {
    const [, rest = ""] = /^ZOOKEEPER_(.*)/.exec(name) ?? []
    const [, provider] = /^AUTH_PROVIDER_(\w+)$/.exec(rest) ?? []
    const key = provider === undefined ? keysByLetters.get(letters(rest)) : `authProvider.${provider.toLowerCase()}`
    if (key !== undefined) set(key, take(name))
  }
  const flags = ["KAFKA_OPTS", "EXTRA_ARGS"].flatMap((name) => (unread.delete(name) ? [given.get(name)] : []))
  if (flags.length > 0) result.variables.set("SERVER_JVMFLAGS", [...flags, environment["SERVER_JVMFLAGS"] ?? ""].join(" ").trim())
}

const bitnamiValues: Readonly<Record<string, ReadKey>> = {
  ZOO_ADMIN_SERVER_ADDRESS: "admin.serverAddress",
  ZOO_ADMIN_SERVER_PORT_NUMBER: "admin.serverPort",
  ZOO_AUTOPURGE_INTERVAL: "autopurge.purgeInterval",
  ZOO_AUTOPURGE_RETAIN_COUNT: "autopurge.snapRetainCount",
  ZOO_LOG_LEVEL: "console.threshold",
  ZOO_MAX_CNXNS: "maxCnxns",
  ZOO_MAX_SESSION_TIMEOUT: "maxSessionTimeout",
  ZOO_PEER_TYPE: "peerType",
  ZOO_PORT_NUMBER: "clientPort",
  ZOO_PRE_ALLOC_SIZE: "preAllocSize",
  ZOO_SNAPCOUNT: "snapCount",
}

const bitnamiFlags: Readonly<Record<string, ReadKey>> = {
  ZOO_ENABLE_ADMIN_SERVER: "admin.enableServer",
  ZOO_LISTEN_ALLIPS_ENABLED: "quorumListenOnAllIPs",
  ZOO_RECONFIG_ENABLED: "reconfigEnabled",
}

const listOf = (text: string | undefined): readonly string[] => text?.split(/[;,\s]+/).filter((item) => item !== "") ?? []

const translateBitnamiTls = ({ take, flag, set, port }: Translator, side: "CLIENT" | "QUORUM"): void => {
  const prefix = side === "CLIENT" ? "ssl." : "ssl.quorum."
  const settings = new Map([[`${prefix}clientAuth`, take(side === "CLIENT" ? "ZOO_TLS_CLIENT_AUTH" : "ZOO_TLS_QUORUM_CLIENT_AUTH")]])
  for (const store of ["keyStore", "trustStore"])
    for (const [part, key] of Object.entries({ FILE: "location", PASSWORD: "password", TYPE: "type" }))
      settings.set(`${prefix}${store}.${key}`, take(`ZOO_TLS_${side}_${store.toUpperCase()}_${part}`))
  // The port without TLS stays open, as in Bitnami's image.
  if (side === "CLIENT") settings.set("secureClientPort", take("ZOO_TLS_PORT_NUMBER") ?? "3181").set("clientPort", port())
  else settings.set("sslQuorum", "true")
  if (flag(`ZOO_TLS_${side}_ENABLE`) === true) for (const [key, value] of settings) set(key, value)
}

/** A section of a JAAS file. */
const section = (name: string, options: readonly (readonly [string, string])[]): string => {
  const quoted = (text: string): string => `"${text.replaceAll(/["\\]/g, "\\$&").replaceAll("\n", "\\n").replaceAll("\r", "\\r")}"`
  const written = options.map(([key, value]) => `\n    ${quoted(key)}=${quoted(value)}`).join("")
  return `${name} {\n  org.apache.zookeeper.server.auth.DigestLoginModule required${written};\n};\n`
}

const translateBitnamiLogins = ({ result, refuse, take, flag, set }: Translator): void => {
  /** Adds the sections for the users that can log in, and for the own login. Returns true if they are enabled. */
  const add = (enable: string, [users, own]: readonly [string, string], [usersSection, ownSection]: readonly [string, string]): boolean => {
    const [names, passwords] = [listOf(take(`${users}_USERS`)), listOf(take(`${users}_PASSWORDS`))]
    const [username, password] = [take(`${own}_USER`), take(`${own}_PASSWORD`)]
    const isEnabled = flag(enable)
    if (isEnabled === undefined && names.length > 0) refuse(`${users}_USERS`, `needs ${enable}; set it to yes, or to no for no logins`)
    if (isEnabled !== true) return false
    if (names.length === 0 || names.length !== passwords.length)
      refuse(enable, `needs as many ${users}_PASSWORDS as ${users}_USERS; list at least one of each, separated by commas`)
    const options = names.map((name, at) => [`user_${name}`, passwords[at] ?? ""] as const)
    result.logins.push(section(usersSection, options))
    if (username !== undefined && password !== undefined) result.logins.push(section(ownSection, Object.entries({ username, password })))
    else if (ownSection !== "Client") refuse(enable, `needs ${own}_USER and ${own}_PASSWORD; set both`)
    return true
  }
  const allowsAnonymous = flag("ALLOW_ANONYMOUS_LOGIN")
  if (add("ZOO_ENABLE_AUTH", ["ZOO_SERVER", "ZOO_CLIENT"], ["Server", "Client"])) {
    // Bitnami's image protects the root node with an access control list instead. Without either, everybody could write.
    set("sessionRequireClientSASLAuth", true)
    if (allowsAnonymous === true)
      result.warnings.push(
        "ALLOW_ANONYMOUS_LOGIN: has no effect with ZOO_ENABLE_AUTH; protect the root node, and then set ZOO_CFG_sessionRequireClientSASLAuth=false",
      )
  } else if (allowsAnonymous === false) refuse("ALLOW_ANONYMOUS_LOGIN", "is no, but no client can log in; set ZOO_ENABLE_AUTH=yes")
  if (add("ZOO_ENABLE_QUORUM_AUTH", ["ZOO_QUORUM_SERVER", "ZOO_QUORUM_LEARNER"], ["QuorumServer", "QuorumLearner"]))
    for (const key of ["enableSasl", "learnerRequireSasl", "serverRequireSasl"]) set(`quorum.auth.${key}`, true)
}

const translateBitnami = (reading: Translator): void => {
  const { unread, take, flag, set, replace, port } = reading
  for (const [name, key] of Object.entries(bitnamiValues)) set(key, take(name))
  for (const [name, key] of Object.entries(bitnamiFlags)) set(key, flag(name))
  replace("ZOO_MY_ID", "ZOO_SERVER_ID", take("ZOO_SERVER_ID"))
  const servers = take("ZOO_SERVERS")
  // An entry is HOST:PORT:PORT, with a role or `::ID` after it.
  const lines = listOf(servers).map((entry, at) => {
    const [, address = entry, id = at + 1] = /^(.*)::(\d+)$/.exec(entry) ?? []
    return `server.${id}=${address};${port()}`
  })
  if (servers !== undefined) replace("ZOO_SERVERS", "ZOO_SERVERS", servers.includes("=") ? servers : lines.join(" "))
  const metricsPort = take("ZOO_PROMETHEUS_METRICS_PORT_NUMBER")
  if (flag("ZOO_ENABLE_PROMETHEUS_METRICS") === true) {
    set("metricsProvider.className", "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider")
    set("metricsProvider.httpPort", metricsPort)
  }
  for (const side of ["CLIENT", "QUORUM"] as const) translateBitnamiTls(reading, side)
  translateBitnamiLogins(reading)
  for (const name of unread) {
    const [, key] = /^ZOO_CFG_(.+?)(?:_FILE)?$/.exec(name) ?? []
    if (key !== undefined) set(key.replaceAll("_", "."), take(`ZOO_CFG_${key}`))
  }
}

/** Translates the variables. `readFile` reads the files that they name. */
export const translate = (environment: Environment, readFile: ReadFile): Translation => {
  const reading = translator(environment, readFile)
  const { result, given, unread, refuse, set, port } = reading
  translateConfluent(reading, environment)
  translateBitnami(reading)
  const { variables, settings, warnings } = result
  if (settings.has("clientPortAddress")) set("clientPort", port())
  // The default line of the entrypoint would open its own port for clients.
  if (!variables.has("ZOO_SERVERS") && (settings.has("clientPort") || settings.has("secureClientPort")))
    variables.set("ZOO_SERVERS", "server.1=localhost:2888:3888")
  for (const name of unread) {
    const value = given.get(name) ?? ""
    // ZOOKEEPER_SASL_ENABLED only concerns the checks of Confluent's image.
    const isHarmless = isOff(value) || (name.endsWith("_PORT") && value === port()) || name === "ZOOKEEPER_SASL_ENABLED"
    if (isDecisive(name) && !isHarmless)
      refuse(name, "is not supported, and can decide about members, ports or logins; remove it, or set a key of zoo.cfg with ZOO_CFG_EXTRA")
    else warnings.push(`${name}: has no effect`)
  }
  return result
}
