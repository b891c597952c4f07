/**
 * The tree of one server in memory, and its files on disk. Recovers the tree at the start, applies transactions to it, and executes disk
 * tasks in order. All transactions that wait to be logged are written and synced together. (Apache: ZKDatabase, SyncRequestProcessor.)
 */
import { crc32 } from "node:zlib"
import { assert } from "../../base/assert.ts"
import * as Zxid from "../../base/zxid.ts"
import { diffBytesMax } from "../../protocol/flow/catching-up.ts"
import { batchEnds } from "../../platform/batching.ts"
import type { FoundIdentity } from "../../protocol/extensions/identity/state.ts"
import type { Recovered, RepairResult, RepairTask } from "../../protocol/server/state.ts"
import type { DiskResult, DiskTask } from "../../protocol/zookeeper/zab/disk-task.ts"
import { emptySnapshot } from "../../protocol/zookeeper/zab/learner.ts"
import type { Txn } from "../../protocol/zookeeper/zab/packet.ts"
import {
  type FileNames,
  type FileReading,
  logsIn,
  type Refusal,
  snapshotName,
  snapshotsIn,
  Unreadable,
} from "../../store/storage/directory.ts"
import { recordEpochs } from "../../store/storage/epoch-record.ts"
import { type FileStep, inLog, truncateTo } from "../../store/storage/file-step.ts"
import { identityIn, recordIdentity } from "../../store/storage/identity-record.ts"
import { forgetLogs, recordLog } from "../../store/storage/log-record.ts"
import { appendAll, defaultLogSettings, flush, type LogSettings, type LogWriter, logWriter, roll } from "../../store/storage/log-writer.ts"
import { removeEpochs } from "../../store/storage/loss.ts"
import { type EpochFile, writeEpoch } from "../../store/storage/number-file.ts"
import { type Recovered as Found, recovery } from "../../store/storage/recovery.ts"
import { type Epochs, recoveryRulesOf } from "../../store/storage/recovery-rules.ts"
import type { Note } from "../../store/storage/replay.ts"
import { applyChecked, type ReplayedTree, treeReplica } from "../../store/storage/replica.ts"
import { install } from "../../store/storage/snapshot-writing.ts"
import { planTruncation, type Truncation } from "../../store/storage/truncation.ts"
import { lastTxnUpTo, type LoggedTxn, missingTxns } from "../../store/storage/window.ts"
import { type Applied, emptyApplied, lastZxid } from "../../store/tree/apply.ts"
import { useNativeCrc } from "../../store/tree/crc32.ts"
import { nodeBytesOf } from "../../store/tree/limits.ts"
import { hasAlwaysBeenEmpty } from "../../store/tree/reading.ts"
import { freeze, type FrozenSnapshot } from "../../store/tree/snapshot.ts"
import type { System } from "../system/system.ts"
import { failureText } from "./disk-space.ts"
import { readInParts } from "./file-reading.ts"
import { diskOver, type Folders, isFull } from "./file-steps.ts"
import { fileWaits, type FileWaits } from "./file-waits.ts"
import { makeFolder, readFolders } from "./folders.ts"
import { purgeFolders } from "./purging.ts"
import { receiverOf, type Reception, SnapshotRefused } from "./received.ts"
import { type BackupMembers, settleMembers } from "./restoring.ts"
import { certainDefect, defectIn, mayBeRestored, repairOf, usableData } from "./repair.ts"
import type { ScrubbedFiles } from "./scrubbing.ts"
import { type Change, keeperOf, type SetAside, spaceFreerOf } from "./setting-aside.ts"
import { type SnapshotInterval, snapshotsOf } from "./snapshots.ts"
import { freeTree, isLarge, recoveringReplica } from "./tree-memory.ts"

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
   * ends with the bytes of `ending`.
   */
  readonly snapshot: (ending?: Uint8Array) => FrozenSnapshot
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

/** The files are damaged or inconsistent, and the server must not use them. The message is one line. */
export class FilesRefused extends Error {}

/** The bytes of a transaction. Zab does not know their type, because it never reads them. */
const bytesOf = (txn: Txn): Uint8Array => txn.payload as Uint8Array

const noteText = ({ file, offset, what }: Note): string => `${file}${offset === undefined ? "" : `, offset ${offset}`}: ${what}`

const asTxn = ({ zxid, bytes }: LoggedTxn): Txn => ({ zxid, payload: bytes })

/**
 * Ends the open log before a truncation that no recovery follows: marks its entries as durable, and removes the preallocated space, which
 * clients would wait for while the tail is copied.
 */
const endOfLog = (writer: LogWriter): readonly FileStep[] =>
  writer.open === undefined ? [] : [truncateTo(inLog(writer.open.name), writer.open.end), ...roll(writer).steps]

const removesSnapshot = (step: FileStep): boolean => step._tag === "Unlink" && snapshotsIn([step.file.name]).length > 0

const windowOf = ({ recent }: Found<ReplayedTree>): readonly Txn[] => recent.map(asTxn)

/** Tasks that do not come from Zab. */
type InternalTask =
  | { readonly _tag: "Roll"; readonly rolled: () => void; readonly endsLog: boolean }
  | { readonly _tag: "Exclusive"; readonly work: () => Promise<void> }
  | { readonly _tag: "PlanTruncation"; readonly zxid: Zxid.Zxid; readonly planned: (plan: Truncation) => void }

type Task = DiskTask | RepairTask | InternalTask

/** Removes consecutive transactions from the front of the queue, so that they can be logged together. */
const takeTransactions = (tasks: Task[], flushBytesMax: number): readonly Txn[] => {
  const txns: Txn[] = []
  let bytes = 0
  for (let task = tasks[0]; task?._tag === "Append" && bytes < flushBytesMax; task = tasks[txns.length]) {
    txns.push(task.txn)
    bytes += bytesOf(task.txn).length
  }
  tasks.splice(0, txns.length)
  return txns
}

/** Autopurge can remove a log that is being read, and the system can refuse to list the folder. A learner then gets a snapshot. */
const ignoreUnreadable = (error: unknown): undefined => {
  if (error instanceof Unreadable || (error as NodeJS.ErrnoException).code !== undefined) return undefined
  throw error
}

type RecoveryOptions = Pick<
  DatabaseOptions,
  "windowSize" | "alone" | "repairs" | "trustsEmpty" | "freed" | "folderUnsynced" | "backupMembers" | "setAside"
>

/** Recovers the files at the start. Returns the result, and functions that read and change the files later. */
const recoverFolders = async (
  folders: Folders,
  waits: FileWaits,
  system: System,
  { windowSize, alone = false, repairs = false, trustsEmpty = false, freed, folderUnsynced, backupMembers, ...restoring }: RecoveryOptions,
) => {
  const sizes = system.sizes.store
  const names = (): Promise<FileNames> => readFolders(folders, system.files, waits)
  const freeSpace = spaceFreerOf({ system, folders, waits, names }, freed)
  const disk = diskOver(folders, system, waits, alone, freeSpace, folderUnsynced)
  /** Runs a function of src/store/storage on the files that exist now. */
  const readFiles = async <A>(reading: (names: FileNames) => FileReading<A>): Promise<A> =>
    readInParts(folders, reading(await names()), { waits, system })

  const refusedFor = (refusal: Refusal): FilesRefused => new FilesRefused(`${defectIn(folders, refusal)}; ${refusal.remedy}`)
  const rules = recoveryRulesOf({ trustsEmpty, firstCounter: sizes.protocol.firstCounter })
  const recover = (): Promise<Found<ReplayedTree> | Refusal> =>
    readFiles((files) =>
      recovery(files, recoveringReplica(system), { rules, alone, window: windowSize, windowBytesMax: sizes.protocol.windowBytesMax }),
    )
  const read = async (): Promise<Found<ReplayedTree>> => {
    const found = await recover()
    if (found._tag === "Refused") throw refusedFor(found)
    return found
  }

  for (const folder of [folders.data, folders.log]) makeFolder(folder, system.files)
  let onDisk = await recover()
  const defect = certainDefect(onDisk)
  if (defect !== undefined && (alone || !repairs || defect.isMistake === true)) throw refusedFor(defect)
  const keeping = { ...restoring, system, folders, waits, disk, names }
  const members = onDisk._tag === "Refused" ? undefined : backupMembers && (await settleMembers(keeping, backupMembers, onDisk))
  if (members?.drops === true) onDisk = await read()
  // A refused recovery can leave a whole tree behind, and the leader's arrives soon.
  if (onDisk._tag === "Refused") system.machine.collectGarbage()
  const repair = repairOf({ folders, disk, names, read }, onDisk)
  const first = usableData(onDisk, sizes)
  const present = (await names()).data.names
  const stored = identityIn(present, first.loss)
  // Outdated records are removed first, because they would count again beside new epoch files.
  await disk.run(recordIdentity(present, stored))
  await disk.run(first.steps)
  const usable = repair.hasDamagedFiles() ? undefined : await names()
  const recovered: Recovered = {
    acceptedEpoch: first.epochs.accepted,
    currentEpoch: first.epochs.current,
    lastZxid: first.last,
    // The log cannot be truncated to a zxid before the oldest snapshot. For a later zxid, `planTruncation` decides if that is possible.
    base: snapshotsIn(usable?.data.names ?? []).at(-1)?.zxid ?? Zxid.zero,
    window: windowOf(first),
    loss: repair.found?.loss,
  }
  const identity = { ...stored, mayBeRestored: mayBeRestored(onDisk) }
  const logs = logsIn(usable?.log.names ?? []).map(({ zxid }) => zxid)

  /** Reads the tree again after a truncation. */
  const rebuild = async (epochs: Epochs, zxid: Zxid.Zxid) => {
    const left = await read()
    // If an epoch file is damaged, recovery can continue with an older epoch. That would be unsafe here, because this server has already
    // sent the newer epoch to other servers.
    if (!repair.isNeeded() && (left.epochs.accepted !== epochs.accepted || left.epochs.current !== epochs.current))
      throw new FilesRefused(`${folders.data}: the files acceptedEpoch and currentEpoch do not contain the last written epochs`)
    // A file can be damaged after the plan. The leader's next transactions would then follow a gap, or a removed transaction.
    if (Zxid.compare(left.reach, zxid) > 0 || (!Zxid.isMarker(zxid) && Zxid.compare(left.last, zxid) < 0))
      throw new FilesRefused(`${folders.log}: the history does not end at ${Zxid.format(zxid)} after its truncation; check the disk`)
    await disk.run(left.steps)
    return { ...left, window: windowOf(left) }
  }

  const readAfter = async (learner: Zxid.Zxid, bytesMax: number): Promise<readonly Txn[] | undefined> => {
    if (waits.stall() !== undefined || repair.hasDamagedFiles()) return undefined
    const reading = readFiles((files) => missingTxns(files, learner, bytesMax, sizes.protocol.firstCounter, system.sizes.missingTxnsMax))
    return (await waits.unlessStalled(reading).catch(ignoreUnreadable))?.map(asTxn)
  }
  return {
    disk,
    freeSpace,
    names,
    readFiles,
    refusedFor,
    rebuild,
    readAfter,
    read,
    repair,
    first,
    recovered,
    identity,
    logs,
    members,
  }
}

type OpenFolders = Pick<Awaited<ReturnType<typeof recoverFolders>>, "disk" | "names" | "repair" | "freeSpace">

/** Creates the writes that have priority on a full disk. `makeSpace` abandons a snapshot in progress. */
const writingOf = ({ disk, names, repair, ...found }: OpenFolders, makeSpace: (why: string) => Promise<void>) => {
  /**
   * Runs an operation that writes to a log or an epoch file. If the disk is full, a snapshot in progress has probably taken the last space.
   * Then removes the files that are only a precaution, abandons the snapshot, and runs the whole operation again. This also
   * writes the bytes again whose sync has failed.
   */
  const withSpace = async (operation: () => Promise<void>): Promise<void> => {
    try {
      await operation()
    } catch (error) {
      if (!isFull(error)) throw error
      await found.freeSpace()
      await makeSpace(error.message)
      await operation()
    }
  }

  const write = (steps: readonly FileStep[]): Promise<void> => withSpace(() => disk.run(steps))

  /** Changes a record. The steps depend on the present files in dataDir, so each attempt plans them again. */
  const record = (stepsFor: (present: readonly string[]) => readonly FileStep[]): Promise<void> =>
    withSpace(async () => disk.run(stepsFor((await names()).data.names)))

  const executeRepair = async (task: Exclude<RepairTask, { readonly _tag: "SaveTree" }>, epochs: Epochs): Promise<RepairResult> => {
    if (task._tag === "StoreIdentity") {
      await record((present) => recordIdentity(present, task))
      return { _tag: "IdentityStored", id: task.id }
    }
    await withSpace(() => repair.finish(epochs))
    return { _tag: "LossCleared" }
  }

  return { withSpace, write, record, executeRepair }
}

/**
 * Opens the files of a server. Completes file operations that a crash has interrupted.
 * @throws FilesRefused if the files cannot be used or repaired, or the system's error if they cannot be read or written
 */
export const openDatabase = async ({
  system,
  folders,
  logSettings = defaultLogSettings,
  logSizeLimitBytes = 0,
  waits = fileWaits(),
  done,
  failed,
  ...options
}: DatabaseOptions): Promise<Database> => {
  useNativeCrc(crc32)
  const { clock } = system
  const sizes = system.sizes.store
  const replica = treeReplica({ sizes })
  const applied = emptyApplied()
  const { disk, names, readFiles, refusedFor, read, repair, first, ...found } = await recoverFolders(folders, waits, system, options)
  let { state, epochs } = first
  let writer = logWriter(first.last, logSettings, sizes)
  let lastSnapshot = first.snapshot
  /** False if the next log is no reason for a snapshot: an operator who limits their size expects many, and scrubbing writes its own. */
  let countsNextLog = true

  const tasks: Task[] = []
  let waitingBytes = 0
  let processing: Promise<void> | undefined
  let closed = false
  let hasFailed = false

  const { withSpace, write, record, executeRepair } = writingOf({ ...found, disk, names, repair }, (why) => snapshots.makeSpace(why))

  const keeper = keeperOf({ ...options, system, folders, waits, disk, names }, repair.found === undefined ? Zxid.zero : first.last)

  /** Must be called before the history is truncated after `zxid`, or replaced by a tree. */
  const keepFiles = (zxid: Zxid.Zxid, change: Change): Promise<void> =>
    keeper.keep({ tree: state.tree, last: writer.last, snapshot: lastSnapshot, epoch: epochs.accepted }, zxid, change)

  /** Appends transactions to the log, and makes them durable with one `fdatasync`. */
  const log = async (txns: readonly Txn[]): Promise<DiskResult> => {
    if (repair.isUntouched()) await repair.begin()
    const plan = flush(appendAll(writer, txns.map(bytesOf)))
    const bytes = txns.reduce((sum, txn) => sum + bytesOf(txn).length, 0)
    const begunAtMs = clock.now()
    await withSpace(() => disk.flush(plan.steps))
    if (writer.open === undefined) await record((present) => recordLog(present, txns[0]?.zxid))
    options.flushed?.(clock.now() - begunAtMs, txns.length)
    if (writer.open === undefined && countsNextLog) snapshots.logsChanged((logs) => [...logs, ...txns.slice(0, 1).map(({ zxid }) => zxid)])
    writer = plan.writer
    waitingBytes -= bytes
    snapshots.flushed()
    countsNextLog = logSizeLimitBytes <= 0 || (writer.open?.end ?? 0) <= logSizeLimitBytes
    if (!countsNextLog) await rollLog()
    return { _tag: "Logged", zxids: txns.map(({ zxid }) => zxid) }
  }

  /** The last truncation plan. It is reused until another task changes the files, because planning takes time: it reads the log. */
  let lastPlan: { readonly zxid: Zxid.Zxid; readonly plan: Truncation } | undefined

  const truncationPlan = async (zxid: Zxid.Zxid): Promise<Truncation> => {
    if (repair.hasDamagedFiles()) return { _tag: "Unreachable", what: "the files are damaged" }
    await snapshots.abandon()
    if (lastPlan === undefined || !Zxid.equal(lastPlan.zxid, zxid))
      lastPlan = { zxid, plan: await readFiles((files) => planTruncation(files, zxid)) }
    return lastPlan.plan
  }

  /** The empty tree that stands for a freed one with data. */
  let placeholder: ReplayedTree | undefined

  /** Frees the tree before the next one is read. The server neither serves clients nor ends its role before the task is done. */
  const dropTree = (): void => {
    const { tree } = state
    state = replica.empty()
    placeholder = hasAlwaysBeenEmpty(tree) ? undefined : state
    freeTree(tree, system)
  }

  const truncate = async (zxid: Zxid.Zxid): Promise<DiskResult> => {
    // The beginning of a repair changes files.
    if (repair.isUntouched()) lastPlan = undefined
    await repair.begin()
    const plan = await truncationPlan(zxid)
    lastPlan = undefined
    if (plan._tag === "Refused") throw refusedFor(plan)
    if (plan._tag === "Unreachable")
      throw new FilesRefused(`cannot remove the transactions after ${Zxid.format(zxid)}, which the leader does not have: ${plan.what}`)
    const window = plan.steps.some(removesSnapshot) || keeper.isDemanded(epochs.accepted) ? undefined : options.dropTail?.(zxid)
    if (window === undefined) options.replacing?.()
    else await write(endOfLog(writer))
    await keepFiles(zxid, plan)
    await disk.run(plan.steps)
    if (window === undefined) dropTree()
    const left = window === undefined ? await found.rebuild(epochs, zxid) : { state, snapshot: lastSnapshot, last: zxid, window }
    state = left.state
    lastSnapshot = left.snapshot
    writer = logWriter(left.last, logSettings, sizes)
    snapshots.logsChanged((logs) => logs.filter((one) => Zxid.compare(one, zxid) <= 0))
    return { _tag: "Truncated", lastZxid: left.last, window: left.window }
  }

  const receiver = receiverOf({ system, folders, waits, disk, enqueue: (work) => (closed ? undefined : push({ _tag: "Exclusive", work })) })

  const installSnapshot = async (zxid: Zxid.Zxid, content: unknown, later: readonly Txn[] = []): Promise<DiskResult> => {
    options.replacing?.()
    await repair.begin()
    await snapshots.abandon()
    const own = { tree: state.tree, summarize: keeper.summarize, keepFiles, dropTree, names, read }
    const received = await receiver.install(own, zxid, content === emptySnapshot ? replica.empty() : content, later)
    freeTree(state.tree, system)
    state = received
    writer = logWriter(zxid, logSettings, sizes)
    lastSnapshot = zxid
    snapshots.logsChanged(() => [])
    return { _tag: "SnapshotInstalled", zxid }
  }

  const rollLog = async (): Promise<void> => {
    const plan = roll(writer)
    await write(plan.steps)
    writer = plan.writer
  }

  const storeEpoch = async (file: EpochFile, epoch: number): Promise<void> => {
    epochs = file === "acceptedEpoch" ? { ...epochs, accepted: epoch } : { ...epochs, current: epoch }
    if (repair.isNeeded()) return
    await write(writeEpoch(file, epoch))
    await record((present) => recordEpochs(present, epochs))
  }

  const execute = async (task: DiskTask): Promise<DiskResult> => {
    switch (task._tag) {
      case "WriteAcceptedEpoch":
        await storeEpoch("acceptedEpoch", task.epoch)
        return { _tag: "AcceptedEpochWritten", epoch: task.epoch }
      case "WriteCurrentEpoch":
        await storeEpoch("currentEpoch", task.epoch)
        return { _tag: "CurrentEpochWritten", epoch: task.epoch }
      case "Append":
        return log([task.txn])
      case "Truncate":
        return truncate(task.zxid)
      case "InstallSnapshot":
        return installSnapshot(task.zxid, task.content, task.later)
    }
  }

  const fail = (error: unknown): void => {
    const isFirst = !hasFailed
    hasFailed = true
    if (isFirst && error instanceof SnapshotRefused) (options.snapshotRefused ?? failed)(error.message)
    else if (isFirst) failed(failureText(error))
  }

  const hasWork = (): boolean => tasks.length > 0 && !hasFailed

  const processQueue = async (): Promise<void> => {
    try {
      while (hasWork()) {
        const txns = takeTransactions(tasks, system.sizes.flushBytesMax)
        const task = txns.length > 0 ? undefined : tasks.shift()
        if (task?._tag === "PlanTruncation") {
          task.planned(await truncationPlan(task.zxid))
          continue
        }
        if (task?._tag === "SaveTree") {
          keeper.demand(task.why, epochs.accepted)
          continue
        }
        if (task?._tag !== "Truncate") lastPlan = undefined
        if (task?._tag === "Roll") {
          await repair.begin()
          if (task.endsLog) await rollLog()
          task.rolled()
          continue
        }
        if (task?._tag === "Exclusive") {
          await task.work()
          continue
        }
        if (task?._tag === "ClearLoss" || task?._tag === "StoreIdentity") {
          const result = await executeRepair(task, epochs)
          if (!closed) options.repaired?.(result)
          continue
        }
        const finished = task === undefined ? await log(txns) : await execute(task)
        if (!closed) done(finished)
      }
    } catch (error) {
      fail(error)
    } finally {
      processing = undefined
    }
  }

  const atEndOfBatch = batchEnds(clock, system.sizes.singleBatchesMin, () => tasks.length)
  const push = (task: Task): void => {
    tasks.push(task)
    processing ??= new Promise<void>(atEndOfBatch).then(processQueue)
  }

  const exclusively = <A>(work: () => Promise<A>): Promise<A> =>
    new Promise((resolve, reject) => {
      if (!closed) push({ _tag: "Exclusive", work: () => work().then(resolve, reject) })
    })

  const snapshots = snapshotsOf({
    system,
    folders,
    waits,
    freeSpace: found.freeSpace,
    interval: options.snapshotInterval ?? (() => ({ txns: Infinity, bytes: Infinity })),
    partBytes: options.snapshotPartBytes ?? sizes.storage.snapshotPartBytes,
    tree: () => state.tree,
    roll: (rolled, endsLog) => push({ _tag: "Roll", rolled, endsLog }),
    log: () => writer,
    newest: () => lastSnapshot,
    taken: (label, tookMs) => {
      lastSnapshot = label
      options.snapshotTaken?.(snapshotName(label), tookMs)
    },
    omitted: (why, lacksMemory) => options.snapshotOmitted?.(why, lacksMemory),
    failed: (error) => fail(error),
  })
  snapshots.logsChanged(() => found.logs)

  return {
    recovered: found.recovered,
    identity: found.identity,
    loss: repair.found?.why,
    notes: [...first.notes.map(noteText), ...repair.warnings].concat(found.members?.text ?? []),
    hasDroppedMembers: found.members?.drops === true,
    refusal: repair.hasDamagedFiles() ? repair.warnings[0] : undefined,
    state: () => state,
    hasAlwaysBeenEmpty: () => state !== placeholder && hasAlwaysBeenEmpty(state.tree),
    receive: (label, endingBytes) => {
      if (!isLarge(state.tree, system) || repair.hasDamagedFiles()) return undefined
      // The disk may lack the space for two snapshots.
      void snapshots.abandon()
      return receiver.begin(label, endingBytes)
    },
    deliver: (txn, isCommitted) => {
      const bytes = bytesOf(txn)
      const wrong = applyChecked(state, applied, bytes, 0, bytes.length)
      if (wrong !== undefined) assert(false, `a delivered transaction must be applicable: ${wrong}`)
      if (isCommitted) keeper.committed(txn.zxid)
      snapshots.applied(isCommitted, bytes.length)
      return applied
    },
    established: () => {
      keeper.committed(lastZxid(state.tree))
      snapshots.committed()
    },
    submit: (task) => {
      if (closed || hasFailed) return
      if (task._tag === "Append") waitingBytes += bytesOf(task.txn).length
      push(task)
    },
    purge: (retained) =>
      closed || hasFailed || repair.hasDamagedFiles()
        ? Promise.resolve([])
        : exclusively(() => purgeFolders(folders, retained, system, waits)),
    scrubbed: {
      system,
      folders,
      waits,
      tree: () => state.tree,
      flushed: () => writer.flushed,
      snapshot: () => lastSnapshot,
      exclusively,
      // After a failed sync, the log must not be used any more.
      roll: () => {
        countsNextLog &&= writer.open === undefined
        return rollLog().catch((error: unknown) => {
          fail(error)
          throw error
        })
      },
      writeSnapshot: snapshots.beginNow,
      forgetLogs: (last) => record((present) => forgetLogs(present, last)),
    },
    waits,
    waitingBytes: () => waitingBytes,
    takeSnapshot: () => {
      if (!repair.isUntouched()) void snapshots.beginNow()
    },
    snapshot: (ending) => freeze(state.tree, sizes.storage.snapshotPartBytes, ending),
    truncationProblem: (zxid) =>
      new Promise((resolve) => {
        const planned = (plan: Truncation): void => resolve(plan._tag === "Unreachable" ? plan.what : undefined)
        if (!closed && !hasFailed) push({ _tag: "PlanTruncation", zxid, planned })
      }),
    lastTxnUpTo: (zxid) => readFiles((files) => lastTxnUpTo(files, zxid)).catch(ignoreUnreadable),
    missingTxns: (learner, wantsTxns = false) =>
      found.readAfter(learner, diffBytesMax(nodeBytesOf(state.tree), system.sizes.missingBytesMax, wantsTxns)),
    clearIfEmpty: () =>
      exclusively(async () => {
        await repair.begin()
        await snapshots.abandon()
        // The log can contain transactions that the tree lacks.
        if (!hasAlwaysBeenEmpty((await read()).state.tree)) return
        await disk.run(install(await names(), Zxid.zero, replica.save(replica.empty()).body, sizes.storage))
        await disk.run(removeEpochs(await names(), false))
      }).catch(fail),
    close: async () => {
      closed = true
      await processing
      await snapshots.close()
      // Otherwise the next start removes them.
      await receiver.removeFiles().catch(() => undefined)
      await disk.close()
    },
  }
}
