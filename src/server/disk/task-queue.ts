/**
 * Executes the disk tasks of a server one at a time, in order. All transactions that wait to be logged are written and synced together. After
 * a failure, no further task runs. (Apache: SyncRequestProcessor.)
 */
import * as Zxid from "../../base/zxid.ts"
import { batchEnds } from "../../platform/batching.ts"
import type { RepairTask } from "../../protocol/server/state.ts"
import type { DiskTask } from "../../protocol/zookeeper/zab/disk-task.ts"
import type { Txn } from "../../protocol/zookeeper/zab/packet.ts"
import type { Truncation } from "../../store/storage/truncation.ts"
import { failureText } from "./disk-space.ts"
import { SnapshotRefused } from "./received.ts"
import type { Database, DatabaseOptions } from "./database.ts"
import type { History } from "./history.ts"
import type { RecoveredFiles } from "./recovered-files.ts"
import { bytesOf, type TransactionLog } from "./transaction-log.ts"

export type TaskQueue = Pick<Database, "submit" | "truncationProblem"> & {
  /** False after `close`, and after a failure. */
  readonly isRunning: () => boolean
  /** Waits for the tasks in the queue, ends the log file if `endsLog` is true, and then calls `rolled`. */
  readonly roll: (rolled: () => void, endsLog: boolean) => void
  /** Adds work to the queue. If the work fails, the queue fails. */
  readonly enqueue: (work: () => Promise<void>) => void
  /** Adds work to the queue, and returns its result. If the work fails, the queue continues. */
  readonly exclusively: <A>(work: () => Promise<A>) => Promise<A>
  /** Stops the queue, and reports the first error. */
  readonly fail: (error: unknown) => void
  /** Accepts no more tasks. Returns the promise for those that are not complete yet. */
  readonly close: () => Promise<void> | undefined
}

type TaskQueueOptions = Pick<DatabaseOptions, "system" | "done" | "repaired" | "failed" | "snapshotRefused"> & {
  readonly repair: RecoveredFiles["repair"]
  readonly log: TransactionLog
  readonly history: History
}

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

/** Creates an empty queue. */
export const taskQueueOf = ({ system, repair, log, history, done, failed, ...options }: TaskQueueOptions): TaskQueue => {
  const tasks: Task[] = []
  let processing: Promise<void> | undefined
  let closed = false
  let hasFailed = false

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
          task.planned(await history.truncationPlan(task.zxid))
          continue
        }
        if (task?._tag === "SaveTree") {
          history.saveTree(task)
          continue
        }
        if (task?._tag !== "Truncate") history.forgetPlan()
        if (task?._tag === "Roll") {
          await repair.begin()
          if (task.endsLog) await log.roll()
          task.rolled()
          continue
        }
        if (task?._tag === "Exclusive") {
          await task.work()
          continue
        }
        if (task?._tag === "ClearLoss" || task?._tag === "StoreIdentity") {
          const result = await history.executeRepair(task)
          if (!closed) options.repaired?.(result)
          continue
        }
        const finished = task === undefined ? await log.append(txns) : await history.execute(task)
        if (!closed) done(finished)
      }
    } catch (error) {
      fail(error)
    } finally {
      processing = undefined
    }
  }

  const atEndOfBatch = batchEnds(system.clock, system.sizes.singleBatchesMin, () => tasks.length)
  const push = (task: Task): void => {
    tasks.push(task)
    processing ??= new Promise<void>(atEndOfBatch).then(processQueue)
  }

  const enqueue = (work: () => Promise<void>): void => {
    if (!closed) push({ _tag: "Exclusive", work })
  }
  const isRunning = (): boolean => !closed && !hasFailed

  return {
    isRunning,
    submit: (task) => {
      if (!isRunning()) return
      if (task._tag === "Append") log.queued(task.txn)
      push(task)
    },
    truncationProblem: (zxid) =>
      new Promise((resolve) => {
        const planned = (plan: Truncation): void => resolve(plan._tag === "Unreachable" ? plan.what : undefined)
        if (isRunning()) push({ _tag: "PlanTruncation", zxid, planned })
      }),
    roll: (rolled, endsLog) => push({ _tag: "Roll", rolled, endsLog }),
    enqueue,
    exclusively: (work) => new Promise((resolve, reject) => enqueue(() => work().then(resolve, reject))),
    fail,
    close: () => {
      closed = true
      return processing
    },
  }
}
