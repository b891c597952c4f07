/**
 * The history of a server: its tree, its epochs and its newest snapshot. A truncation, or a snapshot of the leader, changes the tree and the
 * files together. The functions that return a promise must run one at a time; task-queue.ts ensures that.
 */
import { assert } from "../../base/assert.ts"
import * as Zxid from "../../base/zxid.ts"
import type { RepairResult, RepairTask } from "../../protocol/server/state.ts"
import type { DiskResult, DiskTask } from "../../protocol/zookeeper/zab/disk-task.ts"
import { emptySnapshot } from "../../protocol/zookeeper/zab/learner.ts"
import type { Txn } from "../../protocol/zookeeper/zab/packet.ts"
import { snapshotsIn } from "../../store/storage/directory.ts"
import { recordEpochs } from "../../store/storage/epoch-record.ts"
import type { FileStep } from "../../store/storage/file-step.ts"
import { removeEpochs } from "../../store/storage/loss.ts"
import { type EpochFile, writeEpoch } from "../../store/storage/number-file.ts"
import type { Recovered as Found } from "../../store/storage/recovery.ts"
import { applyChecked, type ReplayedTree, treeReplica } from "../../store/storage/replica.ts"
import { install } from "../../store/storage/snapshot-writing.ts"
import { planTruncation, type Truncation } from "../../store/storage/truncation.ts"
import { emptyApplied, lastZxid } from "../../store/tree/apply.ts"
import { hasAlwaysBeenEmpty } from "../../store/tree/reading.ts"
import type { FileWaits } from "./file-waits.ts"
import type { receiverOf } from "./received.ts"
import { type Change, keeperOf } from "./setting-aside.ts"
import { freeTree } from "./tree-memory.ts"
import type { Database, DatabaseOptions } from "./database.ts"
import type { PriorityWrites } from "./priority-writes.ts"
import { FilesRefused, type RecoveredFiles } from "./recovered-files.ts"
import type { Snapshots } from "./snapshots.ts"
import { bytesOf, type TransactionLog } from "./transaction-log.ts"

export type History = Pick<Database, "state" | "hasAlwaysBeenEmpty" | "deliver" | "established" | "wasCommitted"> & {
  /** The zxid of the last snapshot that the server has loaded or written. */
  readonly lastSnapshot: () => Zxid.Zxid | undefined
  /** Must be called when a periodic snapshot is complete. */
  readonly snapshotTaken: (label: Zxid.Zxid) => void
  readonly execute: (task: DiskTask) => Promise<DiskResult>
  readonly executeRepair: (task: Exclude<RepairTask, { readonly _tag: "SaveTree" }>) => Promise<RepairResult>
  /** Demands that the tree is set aside before the leader's history replaces it. */
  readonly saveTree: (task: Extract<RepairTask, { readonly _tag: "SaveTree" }>) => void
  /** Plans the removal of all transactions after `zxid`. */
  readonly truncationPlan: (zxid: Zxid.Zxid) => Promise<Truncation>
  /** Must be called before any other task than a truncation changes the files. */
  readonly forgetPlan: () => void
  /** Makes the files those of a new server, unless they have ever had a node. */
  readonly clearIfEmpty: () => Promise<void>
}

type HistoryOptions = Pick<DatabaseOptions, "system" | "folders" | "setAside" | "dropTail" | "replacing"> & {
  readonly waits: FileWaits
  readonly files: RecoveredFiles
  readonly writes: PriorityWrites
  readonly log: TransactionLog
  readonly snapshots: Snapshots
  readonly receiver: ReturnType<typeof receiverOf>
}

const removesSnapshot = (step: FileStep): boolean => step._tag === "Unlink" && snapshotsIn([step.file.name]).length > 0

/** Creates the history that the recovery has found. */
export const historyOf = (
  { files: recovered, writes, log, snapshots, receiver, ...options }: HistoryOptions,
  first: Pick<Found<ReplayedTree>, "state" | "epochs" | "snapshot" | "last">,
): History => {
  const { system } = options
  const { disk, names, readFiles, refusedFor, read, rebuild, repair } = recovered
  const { write, record } = writes
  const sizes = system.sizes.store
  const replica = treeReplica({ sizes })
  const applied = emptyApplied()
  const keeper = keeperOf({ ...options, disk, names }, repair.found === undefined ? Zxid.zero : first.last)
  let { state, epochs, snapshot: lastSnapshot } = first

  /** Must be called before the history is truncated after `zxid`, or replaced by a tree. */
  const keepFiles = (zxid: Zxid.Zxid, change: Change): Promise<void> =>
    keeper.keep({ tree: state.tree, last: log.writer().last, snapshot: lastSnapshot, epoch: epochs.accepted }, zxid, change)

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
    else await log.endBeforeTruncation()
    await keepFiles(zxid, plan)
    await disk.run(plan.steps)
    if (window === undefined) dropTree()
    const left = window === undefined ? await rebuild(epochs, zxid) : { state, snapshot: lastSnapshot, last: zxid, window }
    state = left.state
    lastSnapshot = left.snapshot
    log.continueAfter(left.last)
    snapshots.logsChanged((logs) => logs.filter((one) => Zxid.compare(one, zxid) <= 0))
    return { _tag: "Truncated", lastZxid: left.last, window: left.window }
  }

  const installSnapshot = async (zxid: Zxid.Zxid, content: unknown, later: readonly Txn[] = []): Promise<DiskResult> => {
    options.replacing?.()
    await repair.begin()
    await snapshots.abandon()
    const own = { tree: state.tree, summarize: keeper.summarize, keepFiles, dropTree, names, read }
    const received = await receiver.install(own, zxid, content === emptySnapshot ? replica.empty() : content, later)
    freeTree(state.tree, system)
    state = received
    log.continueAfter(zxid)
    lastSnapshot = zxid
    snapshots.logsChanged(() => [])
    return { _tag: "SnapshotInstalled", zxid }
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
        return log.append([task.txn])
      case "Truncate":
        return truncate(task.zxid)
      case "InstallSnapshot":
        return installSnapshot(task.zxid, task.content, task.later)
    }
  }

  return {
    state: () => state,
    hasAlwaysBeenEmpty: () => state !== placeholder && hasAlwaysBeenEmpty(state.tree),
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
    wasCommitted: keeper.committed,
    lastSnapshot: () => lastSnapshot,
    snapshotTaken: (label) => {
      lastSnapshot = label
    },
    execute,
    executeRepair: (task) => writes.executeRepair(task, epochs),
    saveTree: ({ why }) => keeper.demand(why, epochs.accepted),
    truncationPlan,
    forgetPlan: () => {
      lastPlan = undefined
    },
    clearIfEmpty: async () => {
      await repair.begin()
      await snapshots.abandon()
      // The log can contain transactions that the tree lacks.
      if (!hasAlwaysBeenEmpty((await read()).state.tree)) return
      await disk.run(install(await names(), Zxid.zero, replica.save(replica.empty()).body, sizes.storage))
      await disk.run(removeEpochs(await names(), false))
    },
  }
}
