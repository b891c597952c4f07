/**
 * The values that simulated runs draw for the settings in zoo.cfg. A test compares them with the settings that the server reads, so a new
 * setting needs some values, or a reason to leave it out.
 */
import type { Random } from "../../../src/base/random.ts"
import type { ReadKey } from "../../../src/server/config/keys.ts"
import { pick } from "../../engine/ensembles.ts"

type Value = string | number | boolean

/** The values of settings, by key. */
export type Choices = { readonly [key in ReadKey]?: readonly Value[] }

/** The settings of all runs. Small limits make rare things frequent, such as snapshots, new log files and clients that must wait. */
export const usualChoices: Choices = {
  preAllocSize: [0, 1, 16],
  snapCount: [2, 20, 50, 200],
  globalOutstandingLimit: [1, 1000, 1000],
  txnLogSizeLimitInKb: [0, 0, 1],
}

/** The settings that runs do not draw, by the reason. */
export const leftOut: Readonly<Record<string, RegExp>> = {
  "a field of the scenario": /^earlyCommit$/,
  "it only prepares a return to other versions, which no simulated server runs": /^secretSessionPasswords$/,
  "the campaign decides it": /^(?:tickTime|localSessions\w+|.*\.superDigest)$/,
  "the simulation writes the members into zoo.cfg itself, and knows the addresses of their ports":
    /^(?:dynamicConfigFile|version|clientPort|clientPortAddress)$/,
  "the simulation decides the folders, which do not exist before the first start":
    /^(?:dataDir|dataLogDir|datadir\.autocreate|db\.autocreate)$/,
  "reports show the log on the standard output, at the level INFO": /^(?:console\.|(?:audit)?log\.threshold)/,
  "the simulation adds it to `audit.enable`": /^(?:root\.logger|log\.(?:dir|file)|auditlog\.file)$/,
  "the condition `credentials` decides the TLS of clients": /^(?:secureClientPort|client\.|X509|ssl\.(?!quorum))/,
  "the condition `tls` decides it": /^(?:sslQuorum|portUnification|ssl\.quorum\.)/,
  "all servers have the same logins, or none": /^quorum\.auth\.(?:server|learner)/,
  "the condition `credentials` decides the SASL of clients": /^(?!quorum).*sasl|^superUser$|^java\.security/i,
  "the condition `kerberos` decides it": /kerberos\.|^security\.auth_to_local$|^server\.realm$/,
  "it has the same effect as ssl.crl and ssl.ocsp": /^(?:com\.sun\.net\.ssl\.checkRevocation|ocsp\.enable)$/,
  "it has the same effect as enforce.auth.schemes": /^requireClientAuthScheme$/,
  "it only decides if a server starts": /^fips-mode$/,
  "the clients of a run connect again too often": /^connection_throttle_/,
  "the condition `administration` decides it": /^(?:admin|metricsProvider)\./,
  "the condition `overload` draws the memory of the machines instead": /^memoryLimitMb$/,
  "the condition `scrubbing` decides it": /^scrub\./,
  "it has the same effect as globalOutstandingLimit": /^request_throttle_max_requests$/,
  "the clients of a run send no multiRead": /^multiRead\./,
  "the condition `removals` decides it": /^closeSessionTxn\./,
  "without the repair, a server with damaged files needs an operator": /^autoRepair$/,
}

const flag = [true, false] as const

/** The settings of the condition `settings`, for servers with this tickTime. */
export const furtherChoices = (tickTimeMs: number): Choices => ({
  initLimit: [5, 10, 20],
  syncLimit: [3, 5],
  electionAlg: [3],
  // The role in the `server.N` line counts.
  peerType: ["participant", "observer"],
  standaloneEnabled: flag,
  reconfigEnabled: flag,
  quorumListenOnAllIPs: flag,
  electionPortBindRetry: [0, 1, 3],
  cnxTimeout: [500, 5000],
  quorumCnxnTimeoutMs: [-1, 500],
  tcpKeepAlive: flag,
  keepConnections: [true, true, false],
  "fastleader.minNotificationInterval": [50, 200, 1000],
  "fastleader.maxNotificationInterval": [1000, 60_000],
  "observer.election.DelayMs": [0, 200, 1000],
  "snapshot.trust.empty": flag,
  snapSizeLimitInKb: [0, 4, 4_194_304],
  // The first purge is at the start of a server. It removes transactions that the checks need, so most runs have none.
  "autopurge.purgeInterval": [0, 0, 0, 1],
  "autopurge.snapRetainCount": [3, 4],
  clientPortListenBacklog: [-1, 100],
  clientTcpKeepAlive: flag,
  // The limits of connections must leave enough connections for the clients of the run.
  maxClientCnxns: [0, 20, 30],
  maxCnxns: [0, 0, 50],
  "nio.sessionlessCnxnTimeout": [2000, 10_000],
  "jute.maxbuffer": [32_768, 100_000],
  minSessionTimeout: [-1, tickTimeMs, 5 * tickTimeMs],
  maxSessionTimeout: [-1, 8 * tickTimeMs, 15 * tickTimeMs],
  "readonlymode.enabled": [true, true, false],
  leaderServes: ["yes", "yes", "no"],
  skipACL: ["yes", "no"],
  enforceQuota: flag,
  extendedTypesEnabled: flag,
  "znode.container.checkIntervalMs": [tickTimeMs, 5 * tickTimeMs],
  "znode.container.maxPerMinute": [10_000, 100_000],
  "znode.container.maxNeverUsedIntervalMs": [0, tickTimeMs],
  "DigestAuthenticationProvider.enabled": flag,
  "DigestAuthenticationProvider.digestAlg": ["SHA1", "SHA-256"],
  // Every client has its address as an identity.
  "enforce.auth.enabled": flag,
  "enforce.auth.schemes": ["ip", "digest,ip"],
  ensembleAuthName: ["main"],
  "4lw.commands.whitelist": ["srvr,mntr", "*"],
  // New settings come last, so that the seeds of stored runs still give the others the same values.
  emulate353TTLNodes: flag,
  "quorum.auth.enableSasl": [true, false, false],
  "audit.enable": flag,
  "log.maxfilesize": ["1KB", "20KB"],
  "log.maxbackupindex": [0, 2],
})

/** The drawn settings of a run, by key. */
export type Drawn = { readonly [key in ReadKey]?: Value }

/** Draws a value for each setting. */
export const drawSettings = (random: Random, choices: Choices): Drawn =>
  Object.fromEntries(Object.entries(choices).map(([key, values]) => [key, pick(random, values)]))

/** The line with which servers log in to each other. The simulation adds the others, and the file with the logins. */
export const loginLine = "quorum.auth.enableSasl=true"

/** The line with which servers write their logs to files, too. */
export const logFileLine = "audit.enable=true"

/** The further lines for log files in this folder. */
export const logFileLines = (folder: string): readonly string[] => [
  "root.logger=INFO,CONSOLE,ROLLINGFILE",
  `log.dir=${folder}`,
  "log.file=server.log",
]

/** The time limits of servers unless a run draws others. */
export const usualLimits = ["initLimit=10", "syncLimit=5"]

/** The time limits between servers, in ms. */
export type TimeLimits = { readonly tickMs: number; readonly initLimitMs: number; readonly syncLimitMs: number }

/** The time limits that result from these lines of zoo.cfg. */
export const timeLimitsOf = (lines: readonly string[], tickMs: number): TimeLimits => {
  const msOf = (key: string): number =>
    Number([...usualLimits, ...lines].findLast((line) => line.startsWith(`${key}=`))?.split("=")[1]) * tickMs
  return { tickMs, initLimitMs: msOf("initLimit"), syncLimitMs: msOf("syncLimit") }
}

/** The lines of zoo.cfg. */
export const linesOf = (settings: Drawn): readonly string[] => Object.entries(settings).map(([key, value]) => `${key}=${value}`)

/** The module of all sections in the file with the logins. */
export const loginModule = "org.apache.zookeeper.server.auth.DigestLoginModule required"

/** The logins of all servers. */
export const logins = `QuorumServer { ${loginModule} user_zoo="secret"; };\nQuorumLearner { ${loginModule} username="zoo" password="secret"; };\n`

/** The lines that require logins from the file at this path. */
export const loginLines = (path: string): readonly string[] => [
  "quorum.auth.serverRequireSasl=true",
  "quorum.auth.learnerRequireSasl=true",
  `java.security.auth.login.config=${path}`,
]
