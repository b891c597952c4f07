/**
 * Writes periodic snapshots of the tree, one at a time. Meanwhile, the server continues to log and apply transactions. Also writes
 * one on request, when restarts have added logs. (Apache: SyncRequestProcessor, which starts the snapshots, and ZooKeeperServer.takeSnapshot.)
 */
import * as Zxid from "../../base/zxid.ts"
import { entryFrameBytes } from "../../store/storage/log-entry.ts"
import type { LogWriter } from "../../store/storage/log-writer.ts"
import { neededInSnapshot } from "../../store/storage/purge.ts"
import { lastZxid } from "../../store/tree/apply.ts"
import type { Tree } from "../../store/tree/tree.ts"
import type { System } from "../system/system.ts"
import type { Folders, FreeSpace } from "./file-steps.ts"
import type { FileWaits } from "./file-waits.ts"
import { type Shortage, snapshotFileWriterOf } from "./snapshot-file.ts"

/** The distance to the next snapshot, which starts after this number of transactions or after this number of logged bytes. */
export type SnapshotInterval = { readonly txns: number; readonly bytes: number }

export type SnapshotsOptions = {
  readonly system: System
  readonly folders: Folders
  readonly waits: FileWaits
  readonly freeSpace: FreeSpace
  /** Returns the distance to the next snapshot. Called once for each snapshot. */
  readonly interval: () => SnapshotInterval
  /** The approximate size of the parts in which a snapshot is written, in bytes. */
  readonly partBytes: number
  readonly tree: () => Tree
  /** Waits for the disk tasks in the queue, ends the log file if `endsLog` is true, and then calls `rolled`. */
  readonly roll: (rolled: () => void, endsLog: boolean) => void
  /** The state of the log, which contains the last durable zxid. */
  readonly log: () => LogWriter
  /** The zxid of the last snapshot that the server has loaded or written. */
  readonly newest: () => Zxid.Zxid | undefined
  /** Called when a snapshot is complete. */
  readonly taken: (label: Zxid.Zxid, tookMs: number) => void
  /** Called with the error when disk or memory has no space for a snapshot. The next snapshot is written after the usual interval. */
  readonly omitted: (why: string, lacksMemory: boolean) => void
  /** Called when a disk operation fails for another reason. */
  readonly failed: (error: unknown) => void
}

export type Snapshots = {
  /**
   * Must be called for each transaction that was applied to the tree. Abandons the current snapshot if it is uncertain whether the
   * transaction is committed, because a snapshot must contain only committed transactions.
   */
  readonly applied: (isCommitted: boolean, bytes: number) => void
  /**
   * Begins a snapshot now, unless one is being written. Resolves with the zxid of the complete snapshot, or with undefined if there is none.
   * All transactions in the tree must be committed.
   */
  readonly beginNow: () => Promise<Zxid.Zxid | undefined>
  /** Must be called when all transactions in the tree turn out to be committed. */
  readonly committed: () => void
  /**
   * Must be called when logs were added or removed. `change` updates the list of their first zxids. If a start would need too many logs,
   * requests a snapshot, which begins as soon as the tree is committed.
   */
  readonly logsChanged: (change: (logs: readonly Zxid.Zxid[]) => readonly Zxid.Zxid[]) => void
  /** Must be called when logged transactions have become durable. A snapshot may wait for them. */
  readonly flushed: () => void
  /** Abandons the current snapshot and removes its file. */
  readonly abandon: () => Promise<void>
  /**
   * Abandons the current snapshot, because the disk has no space left for other files. `why` is the system's error, with which the snapshot
   * is then reported as omitted.
   */
  readonly makeSpace: (why: string) => Promise<void>
  /** Abandons the current snapshot and prevents new ones. */
  readonly close: () => Promise<void>
}

/** A snapshot that is being written. */
type Current = Shortage & { abandoned: boolean }

/** Creates the schedule of periodic snapshots. (Spec: TakeSnapshot in module Recovery.) */
export const snapshotsOf = (options: SnapshotsOptions): Snapshots => {
  const { system, interval, tree, newest, taken, omitted, failed } = options
  const writer = snapshotFileWriterOf(options)
  let { txns: txnsLeft, bytes: bytesLeft } = interval()
  let closed = false
  let current: (Current & { readonly ended: Promise<Zxid.Zxid | undefined> }) | undefined
  let logs: readonly Zxid.Zxid[] = []
  /** The transaction that a requested snapshot must contain. */
  let requested: Zxid.Zxid | undefined
  /** True while the tree is known to contain only committed transactions. */
  let isTreeCommitted = false
  /** True if the last snapshot has failed. Requests then wait for a periodic one, so that a full disk causes no endless attempts. */
  let isFailing = false

  /** A requested snapshot begins no log, because each attempt that is abandoned would add one. */
  const begin = ({ isRequested = false } = {}): void => {
    if (!isRequested) ({ txns: txnsLeft, bytes: bytesLeft } = interval())
    const one: Current = { abandoned: false, full: undefined }
    const begunAtMs = system.clock.now()
    const ended = writer
      .write(one, !isRequested, () => one.abandoned || closed)
      .then((label) => {
        isFailing = label === undefined && (isFailing || one.full !== undefined)
        if (label !== undefined && requested !== undefined && Zxid.compare(label, requested) >= 0) requested = undefined
        if (label !== undefined) taken(label, system.clock.now() - begunAtMs)
        else if (one.full !== undefined) omitted(one.full, one.lacksMemory === true)
        return label
      })
      .catch((error: unknown) => {
        isFailing = true
        failed(error)
        return undefined
      })
      .finally(() => {
        current = undefined
        beginRequested()
      })
    current = Object.assign(one, { ended })
  }

  const beginRequested = (): void => {
    if (requested === undefined || !isTreeCommitted || isFailing || current !== undefined || closed) return
    if (Zxid.compare(lastZxid(tree()), requested) >= 0) begin({ isRequested: true })
  }

  const abandon = async (): Promise<void> => {
    isTreeCommitted = false
    if (current === undefined) return
    current.abandoned = true
    writer.wake()
    await current.ended
  }

  return {
    applied: (isCommitted, bytes) => {
      txnsLeft -= 1
      bytesLeft -= bytes + entryFrameBytes
      isTreeCommitted = isCommitted
      if (!isCommitted) void abandon()
      else if ((txnsLeft <= 0 || bytesLeft <= 0) && current === undefined && !closed) begin()
      else beginRequested()
    },
    committed: () => {
      isTreeCommitted = true
      beginRequested()
    },
    logsChanged: (change) => {
      logs = change(logs)
      requested = neededInSnapshot(logs, newest())
      beginRequested()
    },
    beginNow: async () => {
      if (current === undefined && !closed) begin()
      return current?.ended
    },
    flushed: writer.wake,
    abandon,
    makeSpace: async (why) => {
      if (current !== undefined) current.full ??= why
      await abandon()
    },
    close: async () => {
      closed = true
      await abandon()
      await writer.close()
    },
  }
}
