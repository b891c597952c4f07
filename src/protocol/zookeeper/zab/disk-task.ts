/**
 * Disk tasks of a server. They run one after the other, in the order in which Zab requests them.
 * Each task is durable before the next begins, except that consecutive appends share one flush.
 * (Spec: the tasks of module SyncState. Apache: SyncRequestProcessor and the writes of Learner and
 * Leader.)
 */
import type * as Zxid from "../../../base/zxid.ts"
import type { Txn } from "./packet.ts"

/** One task. */
export type DiskTask =
  /** Writes the file acceptedEpoch. */
  | { readonly _tag: "WriteAcceptedEpoch"; readonly epoch: number }
  /** Writes the file currentEpoch. */
  | { readonly _tag: "WriteCurrentEpoch"; readonly epoch: number }
  /** Appends one transaction to the log. */
  | { readonly _tag: "Append"; readonly txn: Txn }
  /** Removes everything after `zxid` from the log, and rebuilds the tree from the rest. */
  | { readonly _tag: "Truncate"; readonly zxid: Zxid.Zxid }
  /**
   * Replaces snapshots, log and tree with the leader's snapshot, after the transactions in `later`
   * are applied to it.
   */
  | {
      readonly _tag: "InstallSnapshot"
      readonly zxid: Zxid.Zxid
      readonly content: unknown
      readonly later?: readonly Txn[]
    }

/** The completion of a task, as an input of the server. */
export type DiskResult =
  | { readonly _tag: "AcceptedEpochWritten"; readonly epoch: number }
  | { readonly _tag: "CurrentEpochWritten"; readonly epoch: number }
  /** One flush made these transactions durable. They are the oldest unfinished appends. */
  | { readonly _tag: "Logged"; readonly zxids: readonly Zxid.Zxid[] }
  /**
   * `lastZxid` is now the last transaction of the log and of the tree. `window` contains the last
   * transactions of the log.
   */
  | { readonly _tag: "Truncated"; readonly lastZxid: Zxid.Zxid; readonly window: readonly Txn[] }
  | { readonly _tag: "SnapshotInstalled"; readonly zxid: Zxid.Zxid }
