/** The statistics that a server collects while it runs: metrics, digests of its tree, and start times. (Apache: ServerStats.) */
import type { Zxid } from "../../base/zxid.ts"
import { type Applied, digestOf, lastZxid } from "../../store/tree/apply.ts"
import type { Tree } from "../../store/tree/tree.ts"
import { measure, type Metrics, newMetrics } from "../log/metrics.ts"
import type { ServerSizes } from "../system/sizes.ts"

/** The digest of the tree after the transaction with this zxid. */
export type Digest = { readonly zxid: Zxid; readonly value: bigint }

/**
 * The clocks of a server. `wallMs` returns milliseconds since 1970. `elapsedMs` returns the time of a monotonic clock in milliseconds. The
 * service for clients must use the same monotonic clock, because `dump` converts the expiry times of its sessions to wall-clock time.
 */
export type Clocks = { readonly wallMs: () => number; readonly elapsedMs: () => number }

export type ServerStats = {
  readonly clocks: Clocks
  readonly metrics: Metrics
  /** The start time of the server, on the monotonic clock. */
  readonly startedAtMs: number
  /** The time at which this server became the leader of an established epoch, on the monotonic clock; undefined if it does not lead. */
  leadsSinceMs: number | undefined
  /** The transaction since which the server reports a wrong digest; see wrong-digest.ts. */
  wrongDigestSince: Zxid | undefined
  /** ZooKeeper's mask for message tracing. Clients can set and read it, but it has no effect. */
  traceMask: bigint
  /** The latest digests, oldest first. */
  readonly digests: readonly Digest[]
  /** The number of log flushes that took longer than a second, which means that the disk is slow. (fsync.warningthresholdms) */
  slowFlushes: number
  /** Must be called immediately after each transaction is applied to the tree. */
  readonly applied: (tree: Tree, applied: Applied) => void
  /** Records the duration of the recovery at the server's start. */
  readonly opened: (tookMs: number) => void
  /** Records the duration of a log flush, and its number of transactions. */
  readonly flushed: (tookMs: number, transactions: number) => void
  /** Records the duration of a snapshot. */
  readonly snapshotTaken: (tookMs: number) => void
}

/**
 * A digest is recorded when the counter of a zxid is a multiple of this number, so that all servers record digests after the same
 * transactions. (Apache: DataTree.)
 */
const digestInterval = 128

const slowFlushMs = 1000

/** ZooKeeper's default, the initial value of `ZooTrace.traceMask`. */
const defaultTraceMask = 306n

/** Creates the statistics of a server that starts now. */
export const serverStats = (clocks: Clocks, sizes: ServerSizes): ServerStats => {
  const metrics = newMetrics(sizes)
  const propagation = metrics.summary("propagation_latency")
  const flushes = metrics.summary("fsynctime")
  const batches = metrics.summary("sync_processor_batch_size")
  // Panels and alerts need this metric before the first snapshot.
  const snapshots = metrics.summary("snapshottime")
  const digests: Digest[] = []
  const stats: ServerStats = {
    clocks,
    metrics,
    startedAtMs: clocks.elapsedMs(),
    leadsSinceMs: undefined,
    wrongDigestSince: undefined,
    traceMask: defaultTraceMask,
    digests,
    slowFlushes: 0,
    applied: (tree, { txn: { timeHigh, timeLow } }) => {
      const tookMs = clocks.wallMs() - (timeHigh * 2 ** 32 + (timeLow >>> 0))
      // Negative if the leader's clock is ahead of this server's clock.
      if (tookMs >= 0) measure(propagation, tookMs)
      // A snapshot that was written while transactions were applied can contain only some of their changes. Until all these transactions
      // are applied again, `awaited` is not null, and the digest can be wrong.
      if ((tree.zxidLow & (digestInterval - 1)) !== 0 || tree.awaited !== null) return
      digests.push({ zxid: lastZxid(tree), value: digestOf(tree) })
      if (digests.length > sizes.digestsMax) digests.shift()
    },
    opened: (tookMs) => measure(metrics.summary("dbinittime"), Math.round(tookMs)),
    flushed: (tookMs, transactions) => {
      measure(flushes, Math.round(tookMs))
      measure(batches, transactions)
      if (tookMs > slowFlushMs) stats.slowFlushes += 1
    },
    snapshotTaken: (tookMs) => measure(snapshots, Math.round(tookMs)),
  }
  return stats
}
