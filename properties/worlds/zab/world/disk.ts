/** Executes the tasks of a server's log thread on a simulated disk. (Spec: the tasks of module Synchronization.) */
import type { DiskResult, DiskTask } from "../../../../src/protocol/zookeeper/zab/disk-task.ts"
import { lastZxidOf, upTo } from "../../../../src/protocol/zookeeper/zab/state.ts"
import { type Disk, historyOf, type Server, type Stage, windowOf } from "./world.ts"

/** The disk and the tree after a task, and the input that reports the result to the server. */
export type Finished = Pick<Server, "disk" | "tree"> & { readonly result: DiskResult }

/** Executes any task except `Append`. The result is durable when the task ends. The log must be flushed before the task begins. */
export const finished = (
  stage: Stage,
  { disk: was, tree }: Pick<Server, "disk" | "tree">,
  task: Exclude<DiskTask, { _tag: "Append" }>,
): Finished => {
  switch (task._tag) {
    case "WriteAcceptedEpoch":
      return { disk: { ...was, accepted: task.epoch }, tree, result: { _tag: "AcceptedEpochWritten", epoch: task.epoch } }
    case "WriteCurrentEpoch":
      return { disk: { ...was, current: task.epoch }, tree, result: { _tag: "CurrentEpochWritten", epoch: task.epoch } }
    case "Truncate": {
      const log = upTo(was.log, task.zxid)
      const disk: Disk = { ...was, log, flushed: log.length }
      const left = historyOf(disk)
      return { disk, tree: left, result: { _tag: "Truncated", lastZxid: lastZxidOf(left), window: windowOf(stage, disk) } }
    }
    case "InstallSnapshot": {
      const snap = task.content as Disk["snap"]
      const log = stage.rules.disk.logBesideSnapshot(was.log, task.zxid)
      return { disk: { ...was, snap, log, flushed: log.length }, tree: snap, result: { _tag: "SnapshotInstalled", zxid: task.zxid } }
    }
  }
}
