/**
 * The names and descriptions of all metrics, and the registry of those that the disk and the protocol measure. Names, meanings and order are
 * those of ZooKeeper's mntr. (Apache: ServerMetrics, ZooKeeperServer.registerMetrics, LeaderZooKeeperServer.registerMetrics.)
 */
import { countLatency, type Latency, noLatency } from "../../service/statistics/counters.ts"
import type { ServerSizes } from "../system/sizes.ts"

/** Metrics whose values are computed each time the metrics are read. */
export const gauges = {
  ephemerals_count: "Ephemeral nodes.",
  num_alive_connections: "Connections of clients.",
  avg_latency: "Mean time from a request to its answer, in ms, since the server's start or the last srst command.",
  min_proposal_size: "The smallest proposal of this leader, in bytes; -1 before the first one.",
  outstanding_requests: "Requests without an answer.",
  znode_count: "Nodes; the root counts twice, as in ZooKeeper.",
  global_sessions: "Sessions of the ensemble.",
  last_client_response_size: "The latest answer or event, in bytes; -1 before the first one.",
  packets_sent: "Answers and events to clients since the server's start or the last srst command.",
  packets_received: "Requests of clients since the server's start or the last srst command.",
  max_proposal_size: "The largest proposal of this leader, in bytes; -1 before the first one.",
  max_client_response_size: "The largest answer or event, in bytes; -1 before the first one.",
  synced_followers: "Servers that follow this leader and are synchronized, with or without a vote.",
  watch_count: "Watches of the clients that are connected to this server.",
  synced_non_voting_followers: "Synchronized followers that do not vote, such as a new server before its reconfiguration.",
  synced_observers: "Observers that follow this leader and are synchronized.",
  auth_failed_count: "Failed authentications of clients.",
  min_latency: "The shortest time from a request to its answer, in ms.",
  max_file_descriptor_count: "The maximum number of files and connections that this process can have open.",
  approximate_data_size: "The size of all paths and data, in bytes.",
  open_file_descriptor_count: "Files and connections that this process has open.",
  last_proposal_size: "The latest proposal of this leader, in bytes; -1 before the first one.",
  pending_syncs: "Sync requests of learners that this leader has not answered yet, because earlier transactions are not committed.",
  leader_uptime: "Time for which this server has led, in ms.",
  local_sessions: "Sessions that only this server knows.",
  uptime: "Time for which this server has run, in ms.",
  max_latency: "The longest time from a request to its answer, in ms.",
  outstanding_tls_handshake: "Connections of clients whose TLS handshake is incomplete.",
  learners: "Servers that are connected to this leader.",
  min_client_response_size: "The smallest answer or event, in bytes; -1 before the first one.",
  quorum_size: "Servers that vote.",
  disk_wait_ms:
    "Time for which the oldest unfinished file operation is overdue, in ms, in steps of a second. ZooKeeper has no such metric.",
  data_dir_free_bytes: "Free space in the file system of dataDir, in bytes. ZooKeeper has no such metric.",
  log_dir_free_bytes: "Free space in the file system of dataLogDir, in bytes. ZooKeeper has no such metric.",
  memory_used_percent: "The share of the memory pool in use. Growth is refused at 100. ZooKeeper has no such metric.",
  memory_counted_bytes: "Memory of the tree, of clients and of queues, in bytes. ZooKeeper has no such metric.",
  memory_budget_bytes: "The budget for the counted memory, in bytes. ZooKeeper has no such metric.",
  failure_tolerance: "Further voters that may fail before the ensemble of this leader loses its quorum. ZooKeeper has no such metric.",
  early_commit_active: "1 while this leader lets its followers commit early; otherwise 0. ZooKeeper has no such metric.",
  early_commit_blocking_server: "The ID of a learner that prevents early commits. ZooKeeper has no such metric.",
  public_password_sessions: "Sessions of the ensemble whose password follows from their ID. ZooKeeper has no such metric.",
  under_repair: "1 while this server may have lost files, and counts for no quorum; otherwise 0. ZooKeeper has no such metric.",
  wrong_digest: "1 while this server reports a wrong digest; otherwise 0. ZooKeeper has no such metric.",
} as const

/** Metrics like `gauges`, with a value for each child of the root that has a quota, or below which there are quotas. */
const quotaGauges = {
  quota_count_limit_per_namespace: "The limit for the number of nodes, by child of the root. The value is -1 without a limit.",
  quota_bytes_limit_per_namespace: "The limit for the bytes of data, by child of the root. The value is -1 without a limit.",
  quota_count_usage_per_namespace: "The number of nodes with a quota, by child of the root.",
  quota_bytes_usage_per_namespace: "The bytes of data with a quota, by child of the root.",
} as const

/** Metrics that only increase, except that the command `srst` resets some of them to 0. */
const counters = {
  proposal_count: "Transactions that this leader has proposed.",
  large_requests_rejected: "Connections closed because the length of a request was negative or above jute.maxbuffer.",
  connection_rejected: "New connections closed because there were too many, or by the connection throttle.",
  cnxn_closed_without_zk_server_running: "Connections closed because the server did not serve clients.",
  sessionless_connections_expired: "Connections closed because they did not create a session in time.",
  looking_count: "Elections in which this server has taken part.",
  connection_drop_count: "Connections that ended before their session was closed.",
  learner_proposal_received_count: "Proposals received from the leader.",
  digest_mismatches_count: "Transactions after which the tree's digest differed from the leader's.",
  bytes_received_count: "Bytes of requests.",
  learner_commit_received_count: "Commits received from the leader.",
  connection_request_count: "Requests to create or resume a session.",
  response_bytes: "Bytes of answers and events.",
  diff_count: "Learners that this leader has synchronized with transactions.",
  connection_revalidate_count: "Requests to resume a session.",
  snap_count: "Learners that this leader has synchronized with a snapshot.",
  unrecoverable_error_count: "Fatal errors. The value is always 0, because such an error ends the process.",
  unsuccessful_handshake: "Connections closed because the TLS handshake has failed, or because the certificate was refused.",
  commit_count: "Transactions that were committed while this server led.",
  stale_sessions_expired: "Sessions that this server has expired.",
  revalidate_count: "Questions of learners to this leader about sessions that clients resume.",
  early_commit_count: "Transactions that this follower has applied before their COMMIT. ZooKeeper has no such metric.",
  early_commit_delayed_read_count:
    "Reads that have waited for a write that another server may have answered. ZooKeeper has no such metric.",
  early_commit_read_timeout_count: "Times that such a write was overdue, and reads were answered without it. ZooKeeper has no such metric.",
  scrub_pass_count: "Completed checks of the newest snapshot and the logs after it. ZooKeeper has no such metric.",
  scrub_damaged_files_count: "Damaged, unreadable or missing files that these checks have found. ZooKeeper has no such metric.",
} as const

/** Metrics like `gauges`, with a value for each key. */
const keyedGauges = {
  early_commit_blocked: "1 for the reason why this leader lets no follower commit early. ZooKeeper has no such metric.",
} as const

/** Metrics like `counters`, with a value for each key. */
const keyedCounters = {
  connection_closed_count: "Connections of clients that were closed, by reason. ZooKeeper has no such metric.",
  quota_exceeded_error_per_namespace: "Requests that this leader refused because of a quota, by child of the root.",
} as const

/** Metrics with minimum, maximum, mean and median of many measurements. */
const summaries = {
  leader_unavailable_time: "Times without an established leader before this server became the leader, in ms.",
  follower_sync_time: "Times for synchronizing this follower with its leader, in ms.",
  fsynctime: "Times for flushing the log, in ms.",
  snapshottime: "Times for writing a snapshot, in ms.",
  unavailable_time: "Times without an established leader, in ms.",
  pending_session_queue_size: "Sessions that wait in ZooKeeper's commit processor. Nothing is measured; see outstanding_requests.",
  dbinittime: "Time for recovering snapshot and log at the start, in ms.",
  election_time: "Durations of elections, in ms.",
  sync_processor_batch_size: "Transactions per flush of the log.",
  observer_sync_time: "Times for synchronizing this observer with its leader, in ms.",
} as const

/** Metrics like `summaries`, but also with high quantiles such as the 99th percentile. */
const distributions = {
  updatelatency: "Time from a write request to its answer, in ms.",
  readlatency: "Time from a read request to its answer, in ms.",
  quorum_ack_latency: "Time from a proposal of this leader to its commit, in ms.",
  propagation_latency: "Time from the creation of a transaction on the leader until it was applied here, in ms.",
} as const

/** Metrics like `summaries`, with values for each child of the root. */
const trafficSummaries = {
  read_per_namespace: "The sizes of answers about nodes, in bytes, by child of the root.",
  write_per_namespace: "The sizes of changes, in bytes, by child of the root.",
} as const

/** The descriptions of all metrics, by name. */
export const descriptions = {
  ...gauges,
  ...quotaGauges,
  ...keyedGauges,
  ...counters,
  ...keyedCounters,
  ...summaries,
  ...distributions,
  ...trafficSummaries,
}

export type TrafficName = keyof typeof trafficSummaries
export type GaugeName = keyof typeof gauges
export type KeyedGaugeName = keyof typeof quotaGauges | keyof typeof keyedGauges
export type CounterName = keyof typeof counters
export type SummaryName = keyof typeof summaries | keyof typeof distributions

type Counter = { value: number }

/**
 * The statistics of one metric: the number, minimum, maximum and total of all its measurements. Also contains the latest measurements, for
 * quantiles.
 */
type Summary = Latency

/** The registry of one server. */
export type Metrics = {
  /** Returns the counter with this name. Registers the counter if necessary. */
  readonly counter: (name: CounterName) => Counter
  /** Returns the summary with this name. Registers the summary if necessary. */
  readonly summary: (name: SummaryName) => Summary
  /** The registered metrics. */
  readonly counters: ReadonlyMap<CounterName, Counter>
  readonly summaries: ReadonlyMap<SummaryName, Summary>
}

/** Records a measurement. */
export const measure: (summary: Summary, value: number) => void = countLatency

/** Creates an empty registry. */
export const newMetrics = (sizes: ServerSizes): Metrics => {
  const counted = new Map<CounterName, Counter>()
  const measured = new Map<SummaryName, Summary>()
  const getOrCreate = <Name, A>(all: Map<Name, A>, name: Name, create: () => A): A => {
    const metric = all.get(name) ?? create()
    all.set(name, metric)
    return metric
  }
  return {
    counter: (name) => getOrCreate(counted, name, () => ({ value: 0 })),
    summary: (name) => getOrCreate(measured, name, () => noLatency(sizes.measurementsMax)),
    counters: counted,
    summaries: measured,
  }
}

/**
 * Returns the quantiles of the latest measurements; each is 0 if there are no measurements. `shares` selects the quantiles: 0.99 is the
 * 99th percentile. (Apache: AvgMinMaxPercentileCounter, which uses a sample of all measurements.)
 */
export const quantiles = ({ recent, count }: Summary, shares: readonly number[]): readonly number[] => {
  const sorted = recent?.slice(0, Math.min(count, recent.length)).sort() ?? new Float64Array(0)
  return shares.map((share) => sorted[Math.max(Math.ceil(share * sorted.length) - 1, 0)] ?? 0)
}

/** The mean of all measurements; 0 if there are none. */
export const mean = ({ total, count }: Summary): number => (count === 0 ? 0 : total / count)

/** The names of all counters and summaries, in the order of mntr. */
export const counterNames = Object.keys(counters) as readonly CounterName[]
export const summaryNames = Object.keys({ ...summaries, ...distributions }) as readonly SummaryName[]

/** True if mntr also shows quantiles of this summary, such as the 99th percentile. */
export const isDistribution = (name: SummaryName): boolean => name in distributions
