/** Reads the keys for clients and administration. (Apache: QuorumPeerConfig, and other classes that read Java properties.) */
import { shown } from "../../base/printable.ts"
import type { ThrottleSettings } from "../../service/throttle.ts"
import type { PurgeSettings } from "../disk/autopurge.ts"
import type { ReadKey } from "./keys.ts"
import type { Properties } from "./login-config.ts"
import { readAuthentication } from "./login-keys.ts"
import { readPrometheus } from "./metrics-keys.ts"
import type { Address } from "./server-line.ts"
import {
  type AdministrationSettings,
  type ClientPortSettings,
  type ContainerSettings,
  defaultServiceSettings,
  type RequestSettings,
  type ServiceSettings,
  type SessionSettings,
} from "./service-settings.ts"
import {
  atLeast,
  boolean,
  clamped,
  flag,
  integer,
  listeningHost,
  maxInt,
  nonNegative,
  type Parsed,
  protection,
  type Range,
  type SettingsReader,
  value,
  withWarning,
  wordOr,
  words,
  wrong,
} from "./settings-reader.ts"
import { readAdminTls, readClientPortTls } from "./tls-keys.ts"

const share = (text: string): Parsed<number> =>
  /^\d*\.?\d+$/.test(text) && Number(text) <= 1
    ? value(Number(text))
    : wrong(`${shown(text)} is not a share`, "write a number from 0 to 1, such as 0.02")

/** Reads the keys that limit the rate of new connections. (Apache: BlueThrottle.) */
const readThrottle = ({ get }: SettingsReader, defaults: ThrottleSettings): ThrottleSettings => {
  const number = (key: ReadKey, what: string, from: number, fallback: number): number =>
    get(key, (text) => clamped(text, { what, from, to: maxInt }), fallback)
  const tokens = number("connection_throttle_tokens", "the number of connections, or 0 for no limit,", 0, defaults.tokens)
  const fillCount = number("connection_throttle_fill_count", "the number of connections", 1, defaults.fillCount)
  const isWeighted = get("connection_throttle_weight_enabled", flag(false), false)
  const local = number("connection_throttle_local_session_weight", "the number of tokens", 1, 1)
  const global = Math.max(local, number("connection_throttle_global_session_weight", "the number of tokens", 1, 3))
  const renewed = Math.max(local, number("connection_throttle_renew_session_weight", "the number of tokens", 1, 2))
  // The numbers of connections in the configuration are those of global sessions.
  const unit = isWeighted ? global : 1
  return {
    tokens: tokens * unit,
    fillCount: fillCount * unit,
    fillMs: number("connection_throttle_fill_time", "milliseconds", 1, defaults.fillMs),
    freezeMs: number("connection_throttle_freeze_time", "milliseconds, or -1 for no random refusals,", -1, defaults.freezeMs),
    dropIncrease: get("connection_throttle_drop_increase", share, defaults.dropIncrease),
    dropDecrease: get("connection_throttle_drop_decrease", share, defaults.dropDecrease),
    decreaseRatio: get("connection_throttle_decrease_ratio", share, defaults.decreaseRatio),
    weights: isWeighted ? { global, local, renewed } : defaults.weights,
  }
}

const int = (range: Range) => (given: string) => integer(given, range)
const property = (range: Range) => (given: string) => clamped(given, range)
const time = (given: string): Parsed<number> => atLeast(given, { what: "milliseconds", from: 1, to: maxInt })
/** Parses a Java int. Negative values become 0, which means "no limit" or "never". */
const count = (what: string) => (given: string) => {
  const read = integer(given, { what, from: -maxInt - 1, to: maxInt })
  return read._tag === "Value" ? value(Math.max(read.value, 0)) : read
}

/** Reads the address of a client port. Returns null if the port is not set, or is 0. */
const addressOf = (
  { get, isGiven, isRefused, refuse }: SettingsReader,
  portKey: "clientPort" | "secureClientPort",
  hostKey: "clientPortAddress" | "secureClientPortAddress",
): Address | null => {
  const listening = get(portKey, int({ what: "a TCP port, or 0 for none,", from: 0, to: 65535 }), 0)
  const named = get(hostKey, listeningHost, "0.0.0.0")
  if (listening !== 0) return { host: named, port: listening }
  if (isGiven(hostKey) && !isRefused(portKey)) refuse(hostKey, `is set without ${portKey}`, `add ${portKey}, or remove the line`)
  return null
}

const readClientPort = (reading: SettingsReader, defaults: ClientPortSettings): ClientPortSettings => {
  const { get } = reading
  const backlog = get(
    "clientPortListenBacklog",
    int({ what: "the number of connections, or -1 for the default,", from: -maxInt - 1, to: maxInt }),
    defaults.listenBacklog,
  )
  return {
    plain: addressOf(reading, "clientPort", "clientPortAddress"),
    tlsOnPlainPort: get("client.portUnification", protection(false), defaults.tlsOnPlainPort),
    secure: addressOf(reading, "secureClientPort", "secureClientPortAddress"),
    listenBacklog: backlog > 0 ? backlog : defaults.listenBacklog,
    keepAlive: get("clientTcpKeepAlive", flag(false), defaults.keepAlive),
    connectionsPerAddressMax: get(
      "maxClientCnxns",
      count("the number of connections, or 0 for no limit,"),
      defaults.connectionsPerAddressMax,
    ),
    connectionsMax: get(
      "maxCnxns",
      (given) => nonNegative(given, { what: "the number of connections", to: maxInt }),
      defaults.connectionsMax,
    ),
    sessionlessTimeoutMs: get("nio.sessionlessCnxnTimeout", time, defaults.sessionlessTimeoutMs),
    frameBytesMax: get("jute.maxbuffer", property({ what: "bytes", from: 1024, to: 2 ** 30 }), defaults.frameBytesMax),
  }
}

const readSessions = (reading: SettingsReader, defaults: SessionSettings): SessionSettings => {
  const { get, isGiven, refuse } = reading
  const timeout = int({ what: "milliseconds, or -1 for the default,", from: -maxInt - 1, to: maxInt })
  const given = (key: "minSessionTimeout" | "maxSessionTimeout", fallback: number): number => {
    const read = get(key, timeout, -1)
    return read === -1 ? fallback : Math.max(read, 0)
  }
  const minTimeoutMs = given("minSessionTimeout", defaults.minTimeoutMs)
  const maxTimeoutMs = given("maxSessionTimeout", defaults.maxTimeoutMs)
  if (minTimeoutMs > maxTimeoutMs)
    refuse(
      isGiven("minSessionTimeout") ? "minSessionTimeout" : "maxSessionTimeout",
      `the minimum timeout, ${minTimeoutMs} ms, is above the maximum, ${maxTimeoutMs} ms`,
      "raise maxSessionTimeout (default: 20 ticks) or lower minSessionTimeout (default: 2 ticks)",
    )
  return {
    throttle: readThrottle(reading, defaults.throttle),
    minTimeoutMs,
    maxTimeoutMs,
    localEnabled: get("localSessionsEnabled", boolean, defaults.localEnabled),
    localUpgrading: get("localSessionsUpgradingEnabled", boolean, defaults.localUpgrading),
    readOnlyEnabled: get("readonlymode.enabled", flag(false), defaults.readOnlyEnabled),
    leaderServes: !get("leaderServes", wordOr("no", "yes"), !defaults.leaderServes),
    keepConnections: get("keepConnections", boolean, defaults.keepConnections),
    earlyCommit: get("earlyCommit", boolean, defaults.earlyCommit),
    secretPasswords: get("secretSessionPasswords", boolean, defaults.secretPasswords),
  }
}

/** Parses a limit in a Java long, which 0 and negative values disable. */
const limit = (what: string) => (given: string) =>
  /^[+-]?\d+$/.test(given)
    ? value(Math.max(Number(given), 0))
    : property({ what: `${what}, or 0 for no limit,`, from: 0, to: maxInt })(given)

const readRequests = ({ get }: SettingsReader, defaults: RequestSettings): RequestSettings => ({
  outstandingMax: Math.min(
    get("globalOutstandingLimit", property({ what: "the number of requests", from: 1, to: maxInt }), defaults.outstandingMax),
    get("request_throttle_max_requests", property({ what: "the number of requests, or 0 for no limit,", from: 0, to: maxInt }), 0) ||
      maxInt,
  ),
  multiRead: {
    operationsMax: get("multiRead.maxOps", limit("the number of operations"), defaults.multiRead.operationsMax),
    bytesMax: get("multiRead.maxResponseBytes", limit("bytes"), defaults.multiRead.bytesMax),
  },
  aclSkipped: get("skipACL", wordOr("yes", "no"), defaults.aclSkipped),
  quotaEnforced: get("enforceQuota", flag(false), defaults.quotaEnforced),
  closeSessionTxnEnabled: get("closeSessionTxn.enabled", flag(true), defaults.closeSessionTxnEnabled),
  ttlEnabled: get("extendedTypesEnabled", flag(false), defaults.ttlEnabled),
  ttlOf353Enabled: get("emulate353TTLNodes", flag(false), defaults.ttlOf353Enabled),
})

const readContainers = ({ get }: SettingsReader, defaults: ContainerSettings): ContainerSettings => ({
  checkIntervalMs: get("znode.container.checkIntervalMs", time, defaults.checkIntervalMs),
  perMinuteMax: get(
    "znode.container.maxPerMinute",
    (given) => atLeast(given, { what: "the number of nodes", from: 1, to: maxInt }),
    defaults.perMinuteMax,
  ),
  neverUsedMs: get(
    "znode.container.maxNeverUsedIntervalMs",
    (given) => nonNegative(given, { what: "milliseconds", to: maxInt }),
    defaults.neverUsedMs,
  ),
})

const readAdministration = (reading: SettingsReader): AdministrationSettings => {
  const { get } = reading
  const fourLetterWords = get<AdministrationSettings["fourLetterWords"]>(
    "4lw.commands.whitelist",
    (text) => {
      const read = words(text)
      if (read._tag === "Wrong") return read
      // ZooKeeper always answers srvr, because zkServer.sh uses it.
      return value(read.value.includes("*") ? "all" : new Set([...read.value, "srvr"]))
    },
    new Set(["srvr"]),
  )
  // ZooKeeper 3.9 opens the port without this key, and 3.10 does not. On 127.0.0.1, probes work and no other machine gains access.
  const isEnabled = get<boolean | undefined>("admin.enableServer", flag(true), undefined)
  const http = {
    host: get<string | null>("admin.serverAddress", listeningHost, isEnabled === true ? null : "127.0.0.1"),
    port: get("admin.serverPort", property({ what: "a TCP port, or 0 for any free port,", from: 0, to: 65535 }), 8080),
    path: get(
      "admin.commandURL",
      (text) =>
        text === "" || text.startsWith("/")
          ? value(text)
          : withWarning(`/${text}`, `${shown(text)} is not an absolute path; using /${text}`),
      "/commands",
    ),
    idleTimeoutMs: get("admin.idleTimeout", time, 30_000),
    backups: {
      snapshot: get("admin.snapshot.enabled", flag(true), true),
      restore: get("admin.restore.enabled", flag(true), true),
      intervalMs: get("admin.rateLimiterIntervalInMS", (given) => nonNegative(given, { what: "milliseconds", to: maxInt }), 300_000),
    },
  }
  return {
    fourLetterWords,
    http: isEnabled === false ? null : { ...http, secure: readAdminTls(reading) },
    prometheus: readPrometheus(reading),
  }
}

const hourMs = 3_600_000

const readPurge = ({ get, warn }: SettingsReader, { retained: retainedMin }: PurgeSettings): PurgeSettings => {
  const retained = get("autopurge.snapRetainCount", int({ what: "the number of snapshots", from: -maxInt - 1, to: maxInt }), retainedMin)
  if (retained < retainedMin) warn("autopurge.snapRetainCount", `${retained} is below the minimum; keeping ${retainedMin} snapshots`)
  return {
    retained: Math.max(retained, retainedMin),
    intervalMs: get("autopurge.purgeInterval", count("hours, or 0 for never,"), 0) * hourMs,
  }
}

/** Reads all settings for clients and administration. */
export const readServiceSettings = (reading: SettingsReader, tickTimeMs: number, properties: Properties): ServiceSettings => {
  const defaults = defaultServiceSettings(tickTimeMs)
  const clientPort = readClientPort(reading, defaults.clientPort)
  return {
    clientPort,
    tls: readClientPortTls(reading, clientPort),
    authentication: readAuthentication(reading, defaults.authentication, properties),
    sessions: readSessions(reading, defaults.sessions),
    requests: readRequests(reading, defaults.requests),
    containers: readContainers(reading, defaults.containers),
    administration: readAdministration(reading),
    purge: readPurge(reading, defaults.purge),
  }
}
