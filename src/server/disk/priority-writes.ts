/** Writes to logs, epoch files and records. On a full disk, these have priority over snapshots and over files that were set aside. */
import type { RepairResult, RepairTask } from "../../protocol/server/state.ts"
import type { FileStep } from "../../store/storage/file-step.ts"
import { recordIdentity } from "../../store/storage/identity-record.ts"
import type { Epochs } from "../../store/storage/recovery-rules.ts"
import { isFull } from "./file-steps.ts"
import type { RecoveredFiles } from "./recovered-files.ts"

/** Creates the functions that write. `makeSpace` abandons a snapshot in progress. */
export const priorityWritesOf = ({ disk, names, repair, freeSpace }: RecoveredFiles, makeSpace: (why: string) => Promise<void>) => {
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
      await freeSpace()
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

export type PriorityWrites = ReturnType<typeof priorityWritesOf>
