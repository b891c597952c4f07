/**
 * The tree of one server in memory, and its files on disk. Recovers the tree at the start, applies transactions to it, and executes disk
 * tasks in order. This file connects the parts. (Apache: ZKDatabase.)
 *
 *     task-queue.ts ──► history.ts ──► transaction-log.ts ──► priority-writes.ts ──► recovered-files.ts
 *                           └────────► snapshots.ts, received.ts, setting-aside.ts
 */
import { crc32 } from "node:zlib"
import * as Zxid from "../../base/zxid.ts"
import { diffBytesMax } from "../../protocol/flow/catching-up.ts"
import type { FoundIdentity } from "../../protocol/extensions/identity/state.ts"
import type { Recovered, RepairResult, RepairTask } from "../../protocol/server/state.ts"
import type { DiskResult, DiskTask } from "../../protocol/zookeeper/zab/disk-task.ts"
import type { Txn } from "../../protocol/zookeeper/zab/packet.ts"
import { snapshotName } from "../../store/storage/directory.ts"
import { forgetLogs } from "../../store/storage/log-record.ts"
import type { LogSettings } from "../../store/storage/log-writer.ts"
import type { Note } from "../../store/storage/replay.ts"
import type { ReplayedTree } from "../../store/storage/replica.ts"
import { lastTxnUpTo, type LoggedTxn } from "../../store/storage/window.ts"
import type { Applied } from "../../store/tree/apply.ts"
import { useNativeCrc } from "../../store/tree/crc32.ts"
import { nodeBytesOf } from "../../store/tree/limits.ts"
import { freeze, type FrozenSnapshot } from "../../store/tree/snapshot.ts"
import type { Tree } from "../../store/tree/tree.ts"
import type { System } from "../system/system.ts"
import type { Folders } from "./file-steps.ts"
import { fileWaits, type FileWaits } from "./file-waits.ts"
import { historyOf } from "./history.ts"
import { priorityWritesOf } from "./priority-writes.ts"
import { purgeFolders } from "./purging.ts"
import { receiverOf, type Reception } from "./received.ts"
import { ignoreUnreadable, recoverFolders } from "./recovered-files.ts"
import type { BackupMembers } from "./restoring.ts"
import type { ScrubbedFiles } from "./scrubbing.ts"
import type { SetAside } from "./setting-aside.ts"
import { type SnapshotInterval, type Snapshots, snapshotsOf } from "./snapshots.ts"
import { taskQueueOf } from "./task-queue.ts"
import { transactionLogOf } from "./transaction-log.ts"
import { isLarge } from "./tree-memory.ts"

export type DatabaseOptions = {
  readonly system: System
  readonly folders: Folders
  /** The number of recent transactions that stay in memory, so that a leader can send them to learners. */
  readonly windowSize: number
  readonly logSettings?: LogSettings
  /** True for a standalone server. */
  readonly alone?: boolean
  /** True if other servers can replace damaged files and missing logs. Otherwise, such files are refused. */
  readonly repairs?: boolean
  /** If true, a log without a snapshot may begin with the first transaction of any epoch (`snapshot.trust.empty`). */
  readonly trustsEmpty?: boolean
  /**
   * Returns the number of transactions and the number of logged bytes until the next periodic snapshot, which starts when one of them is
   * reached. Called once for each snapshot. Without this function, there are no periodic snapshots.
   */
  readonly snapshotInterval?: () => SnapshotInterval
  /** The approximate size of the parts of a periodic snapshot. The server applies transactions between two parts. */
  readonly snapshotPartBytes?: number
  /** The size at which a new log file begins, in bytes; 0 for no limit. */
  readonly logSizeLimitBytes?: number
  /** Called after each periodic snapshot. */
  readonly snapshotTaken?: (name: string, tookMs: number) => void
  /** Called with the reason if there is no space for a periodic snapshot. The server continues without it. */
  readonly snapshotOmitted?: (why: string, lacksMemory: boolean) => void
  /** Called after transactions were written and synced, with their number. */
  readonly flushed?: (tookMs: number, transactions: number) => void
  /** Finds the members of a backup in the recovered tree. They are then removed from the data. */
  readonly backupMembers?: BackupMembers
  /** Called when files were set aside, before the leader's history replaces them. */
  readonly setAside?: (kept: SetAside) => void
  /** Called when files that were only kept as a precaution were removed from a full disk. */
  readonly freed?: (paths: readonly string[]) => void
  /** Called each time a file system cannot sync a folder. */
  readonly folderUnsynced?: (path: string) => void
  /** Records all file operations while they run. */
  readonly waits?: FileWaits
  /**
   * Asks the server to drop the transactions after `zxid` that it has not applied yet. If the tree then ends with `zxid`, returns the last
   * transactions up to it. The truncation then keeps the tree.
   */
  readonly dropTail?: (zxid: Zxid.Zxid) => readonly Txn[] | undefined
  /** Called before the tree is rebuilt or replaced. The server must apply all logged transactions now. */
  readonly replacing?: () => void
  /** Called when a task is complete. */
  readonly done: (done: DiskResult) => void
  /** Called when a task of a repair is complete. */
  readonly repaired?: (result: RepairResult) => void
  /** Called once, when a disk operation fails. The database executes no tasks after that. */
  readonly failed: (why: string) => void
  /** Called instead of `failed` if a received snapshot turns out to be invalid after the tree was freed. The files must be opened again. */
  readonly snapshotRefused?: (why: string) => void
}

export type Database = {
  /** The epochs and transactions that were on the disk at the start. */
  readonly recovered: Recovered
  /** The facts about the server's ensemble that were on the disk at the start. */
  readonly identity: Omit<FoundIdentity, "newId">
  /** The reason for `recovered.loss`, as a clause. */
  readonly loss: string | undefined
  /** A line for each file, or part of a file, that recovery has ignored or corrected. */
  readonly notes: readonly string[]
  /** The note about damaged files, if the server has started without them. */
  readonly refusal: string | undefined
  /** True if the members of a backup were removed from the data at the start. */
  readonly hasDroppedMembers: boolean
  /** The current tree. It is an empty one while a task Truncate or InstallSnapshot reads the next. */
  readonly state: () => ReplayedTree
  /** True if no client has ever changed the server's data. It is also right while the next tree is read. */
  readonly hasAlwaysBeenEmpty: () => boolean
  /**
   * Begins to store the leader's snapshot, which is followed by `endingBytes` other bytes. Returns undefined if the current tree is so small
   * that the caller can build the leader's beside it.
   */
  readonly receive: (label: Zxid.Zxid, endingBytes: number) => Reception | undefined
  /**
   * Applies a transaction to the tree, and returns its effects, which are valid until the next call. Abandons a snapshot in progress if it
   * is uncertain whether the transaction is committed.
   */
  readonly deliver: (txn: Txn, isCommitted: boolean) => Applied
  /** Must be called when the server begins to lead or follow in an established epoch, or to run standalone. All transactions in the tree are then committed. */
  readonly established: () => void
  /** Notes the last commit that an earlier process has recorded. */
  readonly wasCommitted: (zxid: Zxid.Zxid) => void
  /** Adds a task to the queue. */
  readonly submit: (task: DiskTask | RepairTask) => void
  /**
   * Waits for the tasks in the queue, and then removes old snapshots and logs. Keeps the newest `retained` snapshots, and all logs that
   * these snapshots need. Returns the names of the removed files. Rejects if a file cannot be removed. The server can continue in this
   * case.
   */
  readonly purge: (retained: number) => Promise<readonly string[]>
  readonly waits: FileWaits
  readonly scrubbed: ScrubbedFiles
  /** The bytes of transactions that wait to be logged. */
  readonly waitingBytes: () => number
  /**
   * Begins a snapshot of the current tree. The caller reads it in parts, while the server continues to apply transactions. The last part
   * ends with the bytes of `ending`. Without `hasKey`, it withholds the key of the session passwords.
   */
  readonly snapshot: (ending?: Uint8Array, hasKey?: boolean) => FrozenSnapshot
  /** Begins a periodic snapshot now, unless one is being written, or a repair has not begun yet. All transactions in the tree must be committed. */
  readonly takeSnapshot: () => void
  /**
   * Waits for the tasks in the queue. Then returns the reason why the log cannot be truncated after this zxid, or undefined if that is
   * possible. Also returns undefined if the log cannot be read, because the truncation itself reports that.
   */
  readonly truncationProblem: (zxid: Zxid.Zxid) => Promise<string | undefined>
  /** Reads the newest logged transaction that is not after this zxid. Returns undefined if there is none, or if the log cannot be read. */
  readonly lastTxnUpTo: (zxid: Zxid.Zxid) => Promise<LoggedTxn | undefined>
  /**
   * Reads from the log the transactions that a learner lacks. Meanwhile, the server continues to write to the log. Returns undefined if the
   * log does not contain all of them, if sending a snapshot is faster, or if the disk stalls: a snapshot comes from memory. For a learner
   * that `wantsTxns`, a small tree is no reason for a snapshot.
   */
  readonly missingTxns: (learner: Zxid.Zxid, wantsTxns?: boolean) => Promise<readonly Txn[] | undefined>
  /** Waits for the tasks in the queue. Then makes the files those of a new server, unless they have ever had a node. No task may follow. */
  readonly clearIfEmpty: () => Promise<void>
  /** Completes the tasks in the queue, abandons a snapshot in progress, and closes the files. Accepts no more tasks. */
  readonly close: () => Promise<void>
}

const noteText = ({ file, offset, what }: Note): string => `${file}${offset === undefined ? "" : `, offset ${offset}`}: ${what}`

/**
 * Opens the files of a server. Completes file operations that a crash has interrupted.
 * @throws FilesRefused if the files cannot be used or repaired, or the system's error if they cannot be read or written
 */
export const openDatabase = async ({ waits = fileWaits(), ...options }: DatabaseOptions): Promise<Database> => {
  useNativeCrc(crc32)
  const { system, folders } = options
  const { snapshotPartBytes } = system.sizes.store.storage
  const { first, ...files } = await recoverFolders(folders, waits, system, options)
  const { disk, repair } = files
  const tree = (): Tree => history.state().tree

  const snapshots: Snapshots = snapshotsOf({
    system,
    folders,
    waits,
    freeSpace: files.freeSpace,
    interval: options.snapshotInterval ?? (() => ({ txns: Infinity, bytes: Infinity })),
    partBytes: options.snapshotPartBytes ?? snapshotPartBytes,
    tree,
    roll: (rolled, endsLog) => queue.roll(rolled, endsLog),
    log: () => log.writer(),
    newest: () => history.lastSnapshot(),
    taken: (label, tookMs) => {
      history.snapshotTaken(label)
      options.snapshotTaken?.(snapshotName(label), tookMs)
    },
    omitted: (why, lacksMemory) => options.snapshotOmitted?.(why, lacksMemory),
    failed: (error) => queue.fail(error),
  })
  const receiver = receiverOf({ system, folders, waits, disk, enqueue: (work): void => queue.enqueue(work) })
  const writes = priorityWritesOf(files, snapshots.makeSpace)
  const log = transactionLogOf({ ...options, files, writes, snapshots }, first.last)
  const history = historyOf({ ...options, waits, files, writes, log, snapshots, receiver }, first)
  const queue = taskQueueOf({ ...options, repair, log, history })
  snapshots.logsChanged(() => files.logs)

  return {
    recovered: files.recovered,
    identity: files.identity,
    loss: repair.found?.why,
    notes: [...first.notes.map(noteText), ...repair.warnings].concat(files.members?.text ?? []),
    hasDroppedMembers: files.members?.drops === true,
    refusal: repair.hasDamagedFiles() ? repair.warnings[0] : undefined,
    state: history.state,
    hasAlwaysBeenEmpty: history.hasAlwaysBeenEmpty,
    receive: (label, endingBytes) => {
      if (!isLarge(tree(), system) || repair.hasDamagedFiles()) return undefined
      // The disk may lack the space for two snapshots.
      void snapshots.abandon()
      return receiver.begin(label, endingBytes)
    },
    deliver: history.deliver,
    established: history.established,
    wasCommitted: history.wasCommitted,
    submit: queue.submit,
    purge: (retained) =>
      !queue.isRunning() || repair.hasDamagedFiles()
        ? Promise.resolve([])
        : queue.exclusively(() => purgeFolders(folders, retained, system, waits)),
    scrubbed: {
      system,
      folders,
      waits,
      tree,
      flushed: () => log.writer().flushed,
      snapshot: history.lastSnapshot,
      exclusively: queue.exclusively,
      // After a failed sync, the log must not be used any more.
      roll: () =>
        log.rollUncounted().catch((error: unknown) => {
          queue.fail(error)
          throw error
        }),
      writeSnapshot: snapshots.beginNow,
      forgetLogs: (last) => writes.record((present) => forgetLogs(present, last)),
    },
    waits,
    waitingBytes: log.waitingBytes,
    takeSnapshot: () => {
      if (!repair.isUntouched()) void snapshots.beginNow()
    },
    snapshot: (ending, hasKey) => freeze(tree(), snapshotPartBytes, ending, hasKey),
    truncationProblem: queue.truncationProblem,
    lastTxnUpTo: (zxid) => files.readFiles((names) => lastTxnUpTo(names, zxid)).catch(ignoreUnreadable),
    missingTxns: (learner, wantsTxns = false) =>
      files.readAfter(learner, diffBytesMax(nodeBytesOf(tree()), system.sizes.missingBytesMax, wantsTxns)),
    clearIfEmpty: () => queue.exclusively(history.clearIfEmpty).catch(queue.fail),
    close: async () => {
      await queue.close()
      await snapshots.close()
      // Otherwise the next start removes them.
      await receiver.removeFiles().catch(() => undefined)
      await disk.close()
    },
  }
}
