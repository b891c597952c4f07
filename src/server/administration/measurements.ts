/** Collects the current values of all metrics: from the service for clients, the tree, and the registry in metrics.ts. */
import { isUnderRepair } from "../../protocol/extensions/repair/state.ts"
import { type Latency, noLatency, readableSizes } from "../../service/statistics/counters.ts"
import { countedBytes, usedPercent } from "../../store/tree/pool.ts"
import { quotaTotals } from "../../store/tree/quota.ts"
import { countsOf } from "../../store/tree/reading.ts"
import { type Counters as PortCounters, newCounters } from "../client-port/connections.ts"
import {
  type CounterName,
  counterNames,
  type GaugeName,
  gauges,
  isDistribution,
  type KeyedGaugeName,
  mean,
  quantiles,
  type SummaryName,
  summaryNames,
  type TrafficName,
} from "../log/metrics.ts"
import type { MayRead } from "./callers.ts"
import { fileDescriptors } from "./environment.ts"
import { earlyCommitObstacle } from "../extensions/early-commit/status.ts"
import { failureTolerance } from "../extensions/ok-to-stop/failure-tolerance.ts"
import { type Decimal, decimal } from "./json.ts"
import { learnersOf, type ServerStatus } from "./server-status.ts"
import { versionText } from "./version.ts"

/** All metrics, in ZooKeeper's order. */
type Measurements = {
  readonly gauges: readonly (readonly [name: GaugeName, value: number | Decimal])[]
  /** The values of each metric by key, such as a child of the root. */
  readonly keyedGauges: readonly (readonly [name: KeyedGaugeName, values: ReadonlyMap<string, number>])[]
  readonly counters: readonly (readonly [name: CounterName, value: number])[]
  /** The number of closed client connections, by reason. */
  readonly closed: ReadonlyMap<string, number>
  /** The number of requests that exceeded a quota, by child of the root. */
  readonly quotaErrors: ReadonlyMap<string, number>
  readonly summaries: readonly (readonly [name: SummaryName, summary: Latency])[]
  /** The summaries of each metric by child of the root. */
  readonly traffic: readonly (readonly [name: TrafficName, summaries: ReadonlyMap<string, { readonly sizes: Latency }>])[]
}

type GaugeValues = { readonly [Name in GaugeName]?: number | Decimal | undefined }

const leaderGauges = ({ ensemble, service, stats, config }: ServerStatus): GaugeValues => {
  if (ensemble === null || config.own === null || service.mode() === "read-only") return {}
  const { settings } = ensemble.state().zab
  const quorum = { quorum_size: settings.ensemble.voters.length }
  if (service.mode() !== "leader") return quorum
  const learners = learnersOf(ensemble)
  const synced = learners.filter(({ isSynced }) => isSynced)
  const followers = synced.filter(({ role }) => role === "participant")
  // The leader's own ensemble also has the servers that are no members, each in the role in which it has connected.
  const voters = new Set(config.settings.servers.flatMap(({ id, role }) => (role === "participant" ? id : [])))
  const { lastProposalBytes, minProposalBytes, maxProposalBytes } = service.counters
  const now = stats.clocks.elapsedMs()
  return {
    ...quorum,
    failure_tolerance: failureTolerance(ensemble.state(), ensemble.differs),
    learners: learners.length,
    synced_followers: followers.length,
    synced_non_voting_followers: followers.filter(({ id }) => !voters.has(id)).length,
    synced_observers: synced.filter(({ role }) => role === "observer").length,
    pending_syncs: service.pendingSyncs(),
    leader_uptime: Math.round(now - (stats.leadsSinceMs ?? now)),
    last_proposal_size: lastProposalBytes,
    min_proposal_size: minProposalBytes,
    max_proposal_size: maxProposalBytes,
  }
}

const descriptorGauges = ({ system }: ServerStatus): GaugeValues => {
  const descriptors = fileDescriptors(system.files)
  return descriptors === undefined ? {} : { open_file_descriptor_count: descriptors.open, max_file_descriptor_count: descriptors.max }
}

const gaugeValues = (status: ServerStatus): GaugeValues => {
  const { service, replica, stats } = status
  const { counters } = service
  const { znodes, ephemerals, dataBytes } = countsOf(replica().tree)
  const { watches, childWatches } = service.watches()
  return {
    ...leaderGauges(status),
    ...descriptorGauges(status),
    avg_latency: decimal(mean(counters.latency)),
    min_latency: counters.latency.min,
    max_latency: counters.latency.max,
    packets_received: counters.received,
    packets_sent: counters.sent,
    num_alive_connections: service.connections().length,
    outstanding_requests: service.outstanding(),
    uptime: Math.round(stats.clocks.elapsedMs() - stats.startedAtMs),
    znode_count: znodes,
    watch_count: watches + childWatches,
    ephemerals_count: ephemerals,
    approximate_data_size: dataBytes,
    global_sessions: service.sessions().size,
    public_password_sessions: status.replica().tree.sessionKey?.exempt?.size ?? service.sessions().size,
    disk_wait_ms: status.disk.longestMs(),
    under_repair: Number(isUnderRepair(status.ensemble?.state().repair)),
    wrong_digest: Number(stats.wrongDigestSince !== undefined),
    data_dir_free_bytes: status.disk.freeBytes("data"),
    log_dir_free_bytes: status.disk.freeBytes("log"),
    memory_counted_bytes: Math.round(countedBytes(status.pool)),
    memory_budget_bytes: status.pool.bytesMax,
    memory_used_percent: usedPercent(status.pool),
    local_sessions: service.localSessions(),
    auth_failed_count: counters.authFailed,
    last_client_response_size: counters.lastResponseBytes,
    min_client_response_size: counters.minResponseBytes,
    max_client_response_size: counters.maxResponseBytes,
  }
}

const quotaValues = ({ replica }: ServerStatus, mayRead: MayRead): Measurements["keyedGauges"] => {
  const totals = mayRead("/") ? [...quotaTotals(replica().tree, mayRead)] : []
  const byName = (valueOf: (total: (typeof totals)[number][1]) => number) => new Map(totals.map(([name, total]) => [name, valueOf(total)]))
  return [
    ["quota_count_limit_per_namespace", byName(({ countLimit }) => countLimit)],
    ["quota_bytes_limit_per_namespace", byName(({ bytesLimit }) => bytesLimit)],
    ["quota_count_usage_per_namespace", byName(({ countUsage }) => countUsage)],
    ["quota_bytes_usage_per_namespace", byName(({ bytesUsage }) => bytesUsage)],
  ]
}

/** The state of early commits, which only a leader has. */
const earlyCommitValues = ({ ensemble, service, config }: ServerStatus): { gauges: GaugeValues; reasons: ReadonlyMap<string, number> } => {
  if (ensemble === null || service.mode() !== "leader") return { gauges: {}, reasons: new Map() }
  const obstacle = earlyCommitObstacle(config.settings.service, ensemble.state(), ensemble.earlyCommits().timing)
  return {
    gauges: { early_commit_active: Number(obstacle === undefined), early_commit_blocking_server: obstacle?.server },
    reasons: new Map(obstacle && [[obstacle.reason.replaceAll(" ", "_"), 1]]),
  }
}

type Closed = PortCounters["closed"]

/** The counters that are not in the registry. */
const counterValues = (
  { service: { counters }, replica, ensemble }: ServerStatus,
  closed: Closed,
): { readonly [Name in CounterName]?: number } => ({
  large_requests_rejected: closed.frame_length,
  connection_rejected: closed.too_many + closed.too_many_from_address + (counters.closed.get("connection_throttled") ?? 0),
  cnxn_closed_without_zk_server_running: closed.not_serving,
  unsuccessful_handshake: closed.tls_handshake + closed.certificate + closed.certificate_name,
  unrecoverable_error_count: 0,
  sessionless_connections_expired: closed.no_session_in_time,
  connection_drop_count: counters.closed.get("client_left") ?? 0,
  digest_mismatches_count: replica().differing.count,
  bytes_received_count: counters.bytesReceived,
  connection_request_count: counters.connectRequests,
  connection_revalidate_count: counters.resumeRequests,
  revalidate_count: counters.revalidations,
  response_bytes: counters.bytesSent,
  stale_sessions_expired: counters.sessionsExpired,
  early_commit_delayed_read_count: ensemble?.earlyCommits().delayedReads ?? 0,
  early_commit_read_timeout_count: ensemble?.earlyCommits().timeouts ?? 0,
})

const gaugeNames = Object.keys(gauges) as readonly GaugeName[]

/**
 * Reads all metrics. As in ZooKeeper, only gauges depend on the role: monitors ask every server for the same counters and summaries. The
 * metrics by child of the root show only what the caller could read as a client.
 */
export const measurementsOf = (status: ServerStatus, mayRead: MayRead): Measurements => {
  const { service, clientPort, stats } = status
  const { closed, handshakes } = clientPort() ?? newCounters()
  const early = earlyCommitValues(status)
  const values = { ...gaugeValues(status), ...early.gauges, outstanding_tls_handshake: handshakes }
  const counted = counterValues(status, closed)
  const { readLatency, updateLatency, readTraffic, writeTraffic } = service.counters
  const measured = new Map<SummaryName, Latency>([
    ...stats.metrics.summaries,
    ["readlatency", readLatency],
    ["updatelatency", updateLatency],
  ])
  const shown = <A>(byName: ReadonlyMap<string, A>): ReadonlyMap<string, A> =>
    new Map(mayRead("/") ? [...byName].filter(([name]) => mayRead(`/${name}`)) : [])
  const traffic = ({ byName }: typeof readTraffic) =>
    new Map(Array.from(shown(byName), ([name, child]) => [name, { sizes: readableSizes(child, mayRead) }]))
  return {
    gauges: gaugeNames.flatMap((name) => (values[name] === undefined ? [] : [[name, values[name]] as const])),
    keyedGauges: [...quotaValues(status, mayRead), ["early_commit_blocked", early.reasons]],
    quotaErrors: shown(service.counters.quotaErrors),
    counters: counterNames.map((name) => [name, counted[name] ?? stats.metrics.counters.get(name)?.value ?? 0]),
    closed: new Map([...service.counters.closed, ...Object.entries(closed).filter(([, count]) => count > 0)]),
    summaries: summaryNames.map((name) => [name, measured.get(name) ?? noLatency()]),
    traffic: [
      ["read_per_namespace", traffic(readTraffic)],
      ["write_per_namespace", traffic(writeTraffic)],
    ],
  }
}

type Entry = readonly [name: string, value: string | number | Decimal]

const roles = { LEADING: "leading", FOLLOWING: "following", OBSERVING: "observing", LOOKING: "looking" } as const
const phases = { NONE: "election", DISCOVERY: "discovery", SYNCHRONIZATION: "synchronization", BROADCAST: "broadcast" } as const

/** ZooKeeper's name for the current phase of the protocol on this server (QuorumPeer.ZabState). */
export const phaseOf = (ensemble: NonNullable<ServerStatus["ensemble"]>): string => phases[ensemble.state().zab.phase]

/** Characters that a monitor could take for the end of a name or for a label, and an underscore that looks like the beginning of an escape. */
const unsafeInName = /[^\p{L}\p{M}\p{N}_.:@-]|_(?=x[\da-f]{4})/gu

/**
 * The name of the value of a metric for one key, such as a child of the root. Clients choose these keys, and a node `/latency 0 ` must not
 * give a line `zk_avg_latency 0`. So a blank becomes `_x0020_`. Different keys keep different names.
 */
const keyed = (key: string, name: string): string =>
  `${key.replaceAll(unsafeInName, (found) => `_x${found.charCodeAt(0).toString(16).padStart(4, "0")}_`)}_${name}`

const basicEntries = (name: string, summary: Latency): readonly Entry[] => [
  [`avg_${name}`, decimal(mean(summary))],
  [`min_${name}`, summary.min],
  [`max_${name}`, summary.max],
  [`cnt_${name}`, summary.count],
  [`sum_${name}`, summary.total],
]

const summaryEntries = ([name, summary]: readonly [SummaryName, Latency]): readonly Entry[] => {
  const entries = basicEntries(name, summary)
  if (!isDistribution(name)) return entries
  const [p50 = 0, p95 = 0, p99 = 0, p999 = 0] = quantiles(summary, [0.5, 0.95, 0.99, 0.999])
  return [...entries, [`p50_${name}`, p50], [`p95_${name}`, p95], [`p99_${name}`, p99], [`p999_${name}`, p999]]
}

/**
 * All metrics in ZooKeeper's order, for the four-letter word `mntr` and the command `monitor`. Each value of a summary has a name of its own,
 * such as `p99_readlatency`. (Apache: DefaultMetricsProvider, MonitorCommand.)
 */
export const monitorEntries = (status: ServerStatus, mayRead: MayRead): readonly Entry[] => {
  const { ensemble, service } = status
  const mode = service.mode() ?? "none"
  const isMember = ensemble !== null && mode !== "read-only"
  const { gauges: current, keyedGauges, counters, closed, quotaErrors, summaries, traffic } = measurementsOf(status, mayRead)
  const entriesOf = (name: string, values: ReadonlyMap<string, number>): readonly Entry[] =>
    Array.from(values, ([key, value]): Entry => [keyed(key, name), value])
  return [
    ["version", versionText],
    ["server_state", mode],
    ...(isMember ? [["peer_state", `${roles[ensemble.state().election.state]} - ${phaseOf(ensemble)}`] as const] : []),
    ...current,
    ...keyedGauges.flatMap(([name, values]) => entriesOf(name, values)),
    ...counters,
    ...entriesOf("connection_closed_count", closed),
    ...entriesOf("quota_exceeded_error_per_namespace", quotaErrors),
    ...summaries.flatMap(summaryEntries),
    ...traffic.flatMap(([name, children]) => Array.from(children, ([key, { sizes }]) => basicEntries(keyed(key, name), sizes)).flat()),
  ]
}
