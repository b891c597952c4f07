/** Chooses between DIFF and SNAP for a learner that lacks more than the leader's recent commits. */
import type { Txn } from "../zookeeper/zab/packet.ts"
import { above, lastZxidOf } from "../zookeeper/zab/state.ts"

/** A DIFF may have this share of the tree's size. (Apache's default for zookeeper.snapshotSizeFactor.) */
const snapshotSizeFactor = 0.33

/**
 * The share of `missingBytesMax` that is sent to keep a learner's clients connected. It covers some
 * seconds of a busy ensemble.
 */
const wantedShare = 1 / 8

/** The most bytes of transactions that a learner gets from the log. If it lacks more, it gets a snapshot. */
export const diffBytesMax = (treeBytes: number, missingBytesMax: number, wantsTxns: boolean): number =>
  Math.min(Math.max(treeBytes * snapshotSizeFactor, wantsTxns ? missingBytesMax * wantedShare : 0), missingBytesMax)

/** Adds the later ones of `recent` to transactions from the log, if both overlap. */
export const continued = (logged: readonly Txn[], recent: readonly Txn[]): readonly Txn[] => {
  const later = above(recent, lastZxidOf(logged))
  return later.length < recent.length ? [...logged, ...later] : logged
}
