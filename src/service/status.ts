/** A view of all parts of the service, for the commands and metrics of operators. */
import type { Parts } from "./parts.ts"
import type { Mode } from "./role.ts"
import { type ConnectionStats, type Counters, resetConnection, resetCounters } from "./statistics/counters.ts"

/** The status of a running service. Functions that return an array create a new one at each call. */
export type ServiceStatus = {
  /** Undefined while no clients are served. */
  readonly mode: () => Mode | undefined
  readonly counters: Counters
  readonly connections: () => readonly ConnectionStats[]
  /** The number of unanswered requests on all connections. */
  readonly outstanding: () => number
  /**
   * The global sessions that this server expires, by expiry time on a monotonic clock. Empty on a
   * learner, because only the leader expires global sessions.
   */
  readonly sessionBuckets: () => readonly { readonly expiresAtMs: number; readonly sessions: readonly bigint[] }[]
  /** All global sessions with their timeouts, from the tree. */
  readonly sessions: () => ReadonlyMap<bigint, number>
  readonly localSessions: () => number
  readonly localSessionBuckets: ServiceStatus["sessionBuckets"]
  /** The number of learners' syncs that wait for a commit on this leader. */
  readonly pendingSyncs: () => number
  /**
   * `watches` is the number of watches for nodes and their data. `paths` and `connections` are the
   * numbers of their paths and connections. `childWatches` is the number of watches for children.
   * Persistent and recursive watches count in both numbers.
   */
  readonly watches: () => {
    readonly connections: number
    readonly paths: number
    readonly watches: number
    readonly childWatches: number
  }
  /** The watched paths of each session. The iterator produces entries on demand. */
  readonly watchesBySession: () => Iterable<readonly [session: bigint, paths: Iterable<string>]>
  /** The sessions that watch each path. The iterator produces entries on demand. */
  readonly watchesByPath: () => Iterable<readonly [path: string, sessions: readonly bigint[]]>
  /** Resets the counters of the server (srst). */
  readonly resetCounters: () => void
  /** Resets the counters of all connections (crst). */
  readonly resetConnections: () => void
}

/** Creates the status interface. Each call returns current values. */
export const serviceStatusOf = ({
  sizes,
  dependencies,
  role,
  statistics,
  connections,
  registry,
  watching,
  ordering,
  requests,
}: Parts): ServiceStatus => ({
  mode: () => role.mode,
  counters: statistics.counters,
  connections: () => Array.from(connections.all, ({ stats }) => stats),
  outstanding: () => requests.outstanding,
  sessionBuckets: () => registry.tracker().buckets(),
  sessions: () => dependencies.tree().sessions,
  localSessions: () => registry.localTracker().size,
  localSessionBuckets: () => registry.localTracker().buckets(),
  pendingSyncs: () => ordering.learnerSyncs.length,
  watches: () => watching.watches.counts(),
  *watchesBySession() {
    for (const [{ session }, paths] of watching.watches.byWatcher()) yield [session, paths]
  },
  *watchesByPath() {
    for (const [path, watchers] of watching.watches.byPath()) yield [path, watchers.map(({ session }) => session)]
  },
  resetCounters: () => resetCounters(statistics.counters, sizes),
  resetConnections: () => {
    for (const { stats } of connections.all) resetConnection(stats)
  },
})
