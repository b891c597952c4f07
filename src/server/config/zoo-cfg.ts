/** Parses zoo.cfg. Reports all its problems at once. */
import { shown } from "../../base/printable.ts"
import type { ReadFile } from "../../platform/small-files.ts"
import { isMembershipKey, lengthProblem, type Membership, membersIn, readMembership } from "./membership.ts"
import { checkJavaSecurity, securityPropertiesOf } from "./java-security.ts"
import { checkKnownKeys, checkOtherProperties, checkOverrides, checkUnknownKeys } from "./key-checks.ts"
import { keyOfProperty, type ReadKey } from "./keys.ts"
import { type LogSettings, readLogSettings } from "./log-keys.ts"
import type { Properties } from "./login-config.ts"
import { type PeerLoginSettings, readPeerLogin } from "./login-keys.ts"
import {
  atLeast,
  boolean,
  clamped,
  flag,
  integer,
  maxInt,
  mebibytes,
  nonNegative,
  type Parsed,
  type Problem,
  type Range,
  type Setting,
  type SettingsReader,
  settingsReader,
  value,
  warningLine,
  wrong,
} from "./settings-reader.ts"
import { type Entry, parseProperties } from "./properties.ts"
import { readServiceSettings } from "./service-keys.ts"
import type { ServiceSettings } from "./service-settings.ts"
import { type PeerTlsSettings, readPeerTls } from "./tls-keys.ts"

/** Settings that apply with and without an ensemble. */
export type ServerSettings = {
  readonly tickTimeMs: number
  readonly dataDir: string
  /** The folder of the transaction log. The default is `dataDir`. */
  readonly dataLogDir: string
  /** The maximum number of transactions between two snapshots. The actual number is random, and at least half of the maximum. */
  readonly snapCount: number
  /** The maximum number of logged bytes between two snapshots; 0 for no limit. The actual number is random in the same way. */
  readonly snapSizeLimitBytes: number
  /** The size at which a new log file begins even without a snapshot; 0 for no limit. */
  readonly logSizeLimitBytes: number
  /** The number of bytes by which a log file is extended before they are needed. (The key preAllocSize is in KiB.) */
  readonly preallocBytes: number
  /** The memory of the whole process; null for all memory of the machine or container. */
  readonly memoryLimitBytes: number | null
  /** True if a client port in the server's line stays closed, because the server has a TLS port and `clientPort=0`. */
  readonly keepsTlsOnly: boolean
  /** True if missing data folders are created. */
  readonly createsFolders: boolean
  /** True if a server without a database starts with an empty one. */
  readonly createsDatabase: boolean
  /** True if a log without a snapshot may begin with the first transaction of any epoch. */
  readonly trustsEmpty: boolean
  /** The time between two checks of the files; 0 for never. */
  readonly scrubIntervalMs: number
  /** True if a member with damaged or missing files starts, and gets the data from the other servers. */
  readonly autoRepair: boolean
  /** True if clients may change the members while the ensemble runs. */
  readonly reconfigEnabled: boolean
  readonly log: LogSettings
  readonly service: ServiceSettings
}

/** Settings of an ensemble member. Limits that ZooKeeper counts in ticks stay in ticks. */
export type QuorumSettings = {
  readonly initLimitTicks: number
  readonly syncLimitTicks: number
  /** The value of peerType; null if it is not set. The role in the server's own `server.N` line takes precedence. */
  readonly peerType: "participant" | "observer" | null
  /** The number of attempts to listen on the ports for other servers, one second apart; 0 for no limit. */
  readonly electionPortBindRetryCount: number
  readonly quorumListenOnAllIPs: boolean
  /** The time limit for connecting to an election port. */
  readonly cnxTimeoutMs: number
  /** The time limit for the handshake on the election port. */
  readonly handshakeTimeoutMs: number
  readonly tcpKeepAlive: boolean
  /** TLS between servers; null if neither `sslQuorum` nor `portUnification` is set. */
  readonly peerTls: PeerTlsSettings | null
  /** SASL between servers; null without it. */
  readonly peerLogin: PeerLoginSettings | null
  /** The first interval between repeated election notifications. Each interval is twice as long as the one before. */
  readonly minNotificationIntervalMs: number
  /** The longest interval between repeated notifications. */
  readonly maxNotificationIntervalMs: number
  /** The maximum of the random delay before an observer looks for a new leader. */
  readonly observerElectionDelayMs: number
  /** True if a server without other participants runs in standalone mode. An ensemble then has at least two participants. */
  readonly standaloneEnabled: boolean
}

/** The settings in a configuration. */
export type ZooCfg = Membership &
  ServerSettings &
  QuorumSettings & {
    /**
     * True if the server runs in standalone mode, because the configuration lists at most one server. The quorum settings then have no
     * effect.
     */
    readonly standalone: boolean
  }

export type ZooCfgResult = {
  /** Undefined if there are problems. */
  readonly config: ZooCfg | undefined
  /** The settings without mistakes, with the defaults for all others. */
  readonly found: ServerSettings & Pick<Membership, "servers">
  readonly problems: readonly Problem[]
  readonly warnings: readonly string[]
}

export type ParseOptions = {
  /** The settings from the environment, by configuration key. */
  readonly properties?: ReadonlyMap<string, Setting>
  /** The Java properties in the environment that set no key, by name. */
  readonly otherProperties?: ReadonlyMap<string, Setting>
  /** The settings in the environment that a later flag replaces, with their keys. */
  readonly overriddenProperties?: readonly (readonly [string, Setting])[]
  /** Reads other files whose paths are in the configuration. */
  readonly readFile?: ReadFile
  /** All Java properties in the environment, by name. */
  readonly systemProperties?: ReadonlyMap<string, string>
}

const noFile: ReadFile = () => ({ wrong: "there is no such file" })

/** The maximum of preAllocSize, in KiB. It is 1 GiB. */
const preAllocSizeMax = 1_048_576
const milliseconds = { what: "milliseconds", from: 1, to: maxInt }
const ticks = { what: "ticks", from: 1, to: maxInt }

const int = (range: Range) => (given: string) => integer(given, range)
const sizeLimit = (given: string) => nonNegative(given, { what: "KiB", to: maxInt })
const property = (range: Range) => (given: string) => clamped(given, range)
const time = (given: string): Parsed<number> => atLeast(given, milliseconds)
const path = (text: string): Parsed<string> => (text === "" ? wrong("has no value", "write the path of a folder") : value(text))

/** Returns the last entry for each key. As in ZooKeeper, it takes effect. Warns about earlier entries with other values. */
const lastOf = (file: string, entries: readonly Entry[], warnings: string[]): Map<string, Setting & { readonly line: number }> => {
  const found = new Map<string, Setting & { readonly line: number }>()
  for (const entry of entries) {
    const earlier = found.get(entry.key)
    if (earlier !== undefined && earlier.value !== entry.value)
      warnings.push(warningLine(earlier, `is set again in line ${entry.line}, which takes effect`))
    found.set(entry.key, { file, ...entry })
  }
  return found
}

/** True if the server has a client port with TLS, and none without. */
export const isTlsOnly = ({ clientPort }: ServiceSettings): boolean => clientPort.plain === null && clientPort.secure !== null

/** Parses the text of a configuration. `file` is the path for messages. */
export const parseZooCfg = (
  file: string,
  text: string,
  {
    properties = new Map(),
    otherProperties = new Map(),
    overriddenProperties = [],
    readFile = noFile,
    systemProperties,
  }: ParseOptions = {},
): ZooCfgResult => {
  const { entries, bad } = parseProperties(text)
  const problems: Problem[] = bad.map((line) => ({ file, ...line }))
  const warnings: string[] = []
  const found = lastOf(file, entries, warnings)
  const inFile = [...found.values()].filter(({ key }) => isMembershipKey(key))
  for (const { key } of inFile) found.delete(key)
  // As in ZooKeeper, settings in the file take precedence over the environment.
  const settings = new Map<string, Setting>([...properties, ...found])
  const security = securityPropertiesOf(settings.get("java.security.properties"), readFile)
  const ocsp = settings.get("ocsp.enable") ?? security.get("ocsp.enable")
  if (ocsp !== undefined) settings.set("ocsp.enable", ocsp)
  const reading = settingsReader(file, settings, problems, warnings, readFile)
  checkOtherProperties(otherProperties, settings, reading, warnings)
  const lines = entries.map((entry) => [entry.key, { file, ...entry }] as const)
  checkOverrides([...overriddenProperties, ...properties, ...lines], settings, reading)
  checkKnownKeys(settings, reading, warnings)
  const typos = checkUnknownKeys(settings, reading, warnings)
  const requireKey = (key: ReadKey, example: string): void => {
    if (reading.isGiven(key) || bad.some((line) => line.key === key)) return
    const typo = typos.get(key)
    const right = typo === undefined ? `add a line like ${key}=${example}` : `write ${key} instead of ${typo.key} in line ${typo.line}`
    reading.refuse(key, "is not set", right)
  }

  const propertyOf: Properties = (name) => settings.get(keyOfProperty(name) ?? "")?.value ?? systemProperties?.get(name)
  const read = readServerSettings(reading, requireKey, propertyOf)
  const keepsTlsOnly = isTlsOnly(read.service) && reading.isGiven("clientPort")
  const common = { ...read, keepsTlsOnly }
  const standaloneEnabled = reading.get("standaloneEnabled", boolean, true)
  const dynamicFile = reading.get(
    "dynamicConfigFile",
    (given) => (given === "" ? wrong("has no value", "write the path of a file") : value(given)),
    "",
  )
  // This key is allowed, because users copy the content of /zookeeper/config into zoo.cfg, and this content includes the version.
  const version = reading.get(
    "version",
    (given) =>
      /^[0-9a-f]{1,16}$/i.test(given) ? value(BigInt(`0x${given}`)) : wrong(`${shown(given)} is not a version`, "remove the line"),
    0n,
  )
  const listed = dynamicFile === "" ? { file, version, entries: inFile } : membersIn(dynamicFile, readFile, problems)
  if (dynamicFile !== "")
    for (const { line, key } of inFile)
      problems.push({
        file,
        line,
        key,
        wrong: "conflicts with dynamicConfigFile, whose file lists the members",
        right: `move the line into ${dynamicFile}`,
      })
  const { membership, problems: inMembership, warnings: aboutMembership } = readMembership(listed)
  problems.push(...inMembership)
  warnings.push(...aboutMembership)
  const kind = membership === undefined ? undefined : kindOf(membership, standaloneEnabled)
  const standalone = kind?._tag === "Standalone"
  // A standalone server does not use the quorum settings, so mistakes in them are only warnings.
  const quorum = readQuorumSettings(standalone ? reading.unused() : reading, common.tickTimeMs, propertyOf)
  checkJavaSecurity(reading, new Map([...security, ...otherProperties]), common.service, standalone ? null : quorum.peerTls)

  if (dynamicFile !== "" && membership?.servers.length === 0 && !problems.some((problem) => problem.file === dynamicFile)) {
    const { plain, secure } = common.service.clientPort
    const what = "lists no server, but dynamicConfigFile names it"
    const right = "copy the file from another server, or write a line like server.1=zoo1.example.org:2888:3888;2181 for each server"
    // ZooKeeper starts in this case, too.
    if (standalone && (plain ?? secure) !== null) warnings.push(`${dynamicFile}: ${what}, so this server runs standalone; ${right}`)
    else problems.push({ file: dynamicFile, line: null, key: null, wrong: what, right })
  } else if (membership !== undefined && kind?._tag === "Refused") {
    const [first] = membership.servers
    const source =
      first === undefined ? { file, line: null, key: "server.N" } : { file: listed.file, line: first.line, key: `server.${first.id}` }
    problems.push({ ...source, wrong: kind.wrong, right: kind.right })
  }
  if (membership !== undefined && kind?._tag === "Ensemble") {
    requireKey("initLimit", "10")
    requireKey("syncLimit", "5")
    if (kind.warning !== null) warnings.push(`${listed.file}: ${kind.warning}`)
    const tooLong = lengthProblem(membership)
    if (tooLong !== undefined)
      problems.push({ file: listed.file, line: null, key: "server.N", wrong: tooLong, right: "list fewer servers" })
  }

  problems.sort((a, b) => (a.line ?? Number.POSITIVE_INFINITY) - (b.line ?? Number.POSITIVE_INFINITY))
  const config =
    membership === undefined || problems.length > 0 ? undefined : { ...membership, ...common, ...quorum, standaloneEnabled, standalone }
  return { config, found: { ...common, servers: membership?.servers ?? [] }, problems, warnings }
}

const readServerSettings = (
  { get, isGiven, warn, ...reading }: SettingsReader,
  requireKey: (key: ReadKey, example: string) => void,
  systemProperties: Properties,
): Omit<ServerSettings, "keepsTlsOnly"> => {
  requireKey("dataDir", "/var/lib/zookeeper")
  const tickTimeMs = get("tickTime", int(milliseconds), 3000)
  const dataDir = get("dataDir", path, "")
  const dataLogDir = get("dataLogDir", path, dataDir)
  for (const [key, folder] of [
    ["dataDir", dataDir],
    ["dataLogDir", dataLogDir],
  ] as const)
    if (isGiven(key) && /^[^/.]/.test(folder)) warn(key, `${folder} is relative to the working folder; write ./${folder} if that is meant`)
  return {
    tickTimeMs,
    dataDir,
    dataLogDir,
    snapCount: get("snapCount", property({ what: "the number of transactions", from: 2, to: maxInt }), 100_000),
    snapSizeLimitBytes: get("snapSizeLimitInKb", sizeLimit, 4_194_304) * 1024,
    logSizeLimitBytes: get("txnLogSizeLimitInKb", sizeLimit, 0) * 1024,
    preallocBytes: get("preAllocSize", property({ what: "KiB", from: 0, to: preAllocSizeMax }), 65_536) * 1024,
    scrubIntervalMs: get("scrub.intervalMs", int({ what: "milliseconds, or 0 for never,", from: 0, to: maxInt }), 86_400_000),
    memoryLimitBytes: get("memoryLimitMb", (given) => mebibytes(given, { from: 228, to: 2 ** 24 }), 0) * 2 ** 20 || null,
    createsFolders: get("datadir.autocreate", flag(true), true),
    createsDatabase: get("db.autocreate", flag(true), true),
    trustsEmpty: get("snapshot.trust.empty", flag(false), false),
    autoRepair: get("autoRepair", boolean, true),
    reconfigEnabled: get("reconfigEnabled", boolean, false),
    log: readLogSettings({ get, isGiven, warn, ...reading }),
    service: readServiceSettings({ get, isGiven, warn, ...reading }, tickTimeMs, systemProperties),
  }
}

const readQuorumSettings = (
  reading: SettingsReader,
  tickTimeMs: number,
  systemProperties: Properties,
): Omit<QuorumSettings, "standaloneEnabled"> => {
  const { get, refuse, warn } = reading
  const initLimitTicks = get("initLimit", int(ticks), 1)
  const syncLimitTicks = get("syncLimit", int(ticks), 1)
  for (const [key, limit] of [
    ["initLimit", initLimitTicks],
    ["syncLimit", syncLimitTicks],
  ] as const)
    if (limit * tickTimeMs > maxInt) refuse(key, `${limit} ticks of ${tickTimeMs} ms are longer than ${maxInt} ms`, "write fewer ticks")

  get(
    "electionAlg",
    (given) => (Number(given) === 3 ? value(3) : wrong(`${shown(given)} is no longer supported`, "write 3, or remove the line")),
    3,
  )
  const minNotificationIntervalMs = get("fastleader.minNotificationInterval", time, 200)
  const maxNotificationIntervalMs = get("fastleader.maxNotificationInterval", time, 60_000)
  if (minNotificationIntervalMs > maxNotificationIntervalMs) {
    const what = `${maxNotificationIntervalMs} ms is less than fastleader.minNotificationInterval; using ${minNotificationIntervalMs} ms`
    warn("fastleader.maxNotificationInterval", what)
  }
  const handshakeTimeoutMs = get("quorumCnxnTimeoutMs", (given) => nonNegative(given, { what: "milliseconds", to: maxInt }), 0)
  return {
    initLimitTicks,
    syncLimitTicks,
    peerType: get<QuorumSettings["peerType"]>(
      "peerType",
      (given) => {
        const lower = given.toLowerCase()
        if (lower === "participant" || lower === "observer") return value(lower)
        return wrong(`${shown(given)} is not a role`, "write participant or observer")
      },
      null,
    ),
    electionPortBindRetryCount: get(
      "electionPortBindRetry",
      (given) => atLeast(given, { what: "the number of attempts", from: 0, to: maxInt }),
      3,
    ),
    quorumListenOnAllIPs: get("quorumListenOnAllIPs", boolean, false),
    cnxTimeoutMs: get("cnxTimeout", time, 5000),
    handshakeTimeoutMs: handshakeTimeoutMs > 0 ? handshakeTimeoutMs : tickTimeMs * syncLimitTicks,
    tcpKeepAlive: get("tcpKeepAlive", flag(false), false),
    peerTls: readPeerTls(reading),
    peerLogin: readPeerLogin(reading, systemProperties),
    minNotificationIntervalMs,
    maxNotificationIntervalMs: Math.max(minNotificationIntervalMs, maxNotificationIntervalMs),
    observerElectionDelayMs: get("observer.election.DelayMs", (given) => nonNegative(given, { what: "milliseconds", to: maxInt }), 200),
  }
}

/** The mode in which a server runs. It follows from the members in the configuration. */
type Kind =
  | { readonly _tag: "Standalone" }
  /** `warning` is ZooKeeper's advice about the number of participants; null if the number is good. */
  | { readonly _tag: "Ensemble"; readonly warning: string | null }
  | { readonly _tag: "Refused"; readonly wrong: string; readonly right: string }

export const kindOf = ({ ensemble, servers }: Membership, standaloneEnabled: boolean): Kind => {
  const participants = ensemble.voters.length
  const ensembleOf = (warning: string | null): Kind => ({ _tag: "Ensemble", warning })
  if (participants === 0) {
    if (servers.length > 0)
      return { _tag: "Refused", wrong: "every server is an observer", right: "make at least one server a participant" }
    if (standaloneEnabled) return { _tag: "Standalone" }
    const right = "add a line like server.1=zoo1.example.org:2888:3888 for each server, or remove standaloneEnabled"
    return { _tag: "Refused", wrong: "is not set, and standaloneEnabled is false", right }
  }
  if (participants === 1 && standaloneEnabled) {
    if (servers.length === 1) return { _tag: "Standalone" }
    const right = "add participants, or write standaloneEnabled=false"
    return { _tag: "Refused", wrong: "an ensemble with observers needs at least two participants", right }
  }
  if (participants <= 2) {
    const few = participants === 1 ? "1 participant tolerates" : "2 participants tolerate"
    return ensembleOf(`${few} no failed server; use at least 3 to tolerate one`)
  }
  if (participants % 2 === 1) return ensembleOf(null)
  return ensembleOf(`${participants} participants tolerate no more failures than ${participants - 1}; an odd number is better`)
}
