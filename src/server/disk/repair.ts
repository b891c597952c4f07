/**
 * The files of a member that may have lost data or promises. Until the task ClearLoss, such a server keeps its epochs only in memory, so each
 * restart finds the loss again. Damaged files stay untouched until this task, or until the first task that changes data.
 */
import { basename, dirname } from "node:path"
import { type Sizes, usualSizes } from "../../base/sizes.ts"
import * as Zxid from "../../base/zxid.ts"
import type { Loss } from "../../protocol/extensions/repair/state.ts"
import { defectText, type FileNames, type Refusal, restoreAdvice } from "../../store/storage/directory.ts"
import { recordEpochs } from "../../store/storage/epoch-record.ts"
import { recordLog } from "../../store/storage/log-record.ts"
import { moveAside, removeEpochs } from "../../store/storage/loss.ts"
import { createEpochFiles } from "../../store/storage/number-file.ts"
import type { Epochs } from "../../store/storage/recovery-rules.ts"
import type { Recovered } from "../../store/storage/recovery.ts"
import { type ReplayedTree, treeReplica } from "../../store/storage/replica.ts"
import type { Disk, Folders } from "./file-steps.ts"

/** The result of a recovery. */
type Found = Recovered<ReplayedTree> | Refusal

/** Access to the files of a server. */
type Files = {
  readonly folders: Folders
  readonly disk: Disk
  readonly names: () => Promise<FileNames>
  /** Recovers the present files. Rejects if they are refused. */
  readonly read: () => Promise<Recovered<ReplayedTree>>
}

export type Repair = {
  /** The loss at the start, with its reason as a clause. */
  readonly found: { readonly loss: Loss; readonly why: string } | undefined
  /** A line for the log if the loss is certain. */
  readonly warnings: readonly string[]
  /** True while the server has a loss. */
  readonly isNeeded: () => boolean
  /** True while the server has a loss, and has not changed its data since the start. */
  readonly isUntouched: () => boolean
  /** True while the files are damaged, and do not belong to the tree in memory. */
  readonly hasDamagedFiles: () => boolean
  /**
   * Must be called before the data changes. Removes the epoch files, which would make the changed data look intact. Moves damaged files
   * aside, and creates those of an empty server.
   */
  readonly begin: () => Promise<void>
  /** Makes the files those of an intact server with these epochs. */
  readonly finish: (epochs: Epochs) => Promise<void>
}

/** The defect of a refusal, with the path of its file. */
export const defectIn = (folders: Folders, refusal: Refusal): string => {
  const folder = folders[refusal.file.folder]
  // A refusal can also concern the folder itself.
  return `${refusal.file.name === basename(folder) ? dirname(folder) : folder}/${defectText(refusal)}`
}

/** The defect that makes a loss certain; undefined if there is none. */
export const certainDefect = (found: Found): Refusal | undefined => (found._tag === "Refused" ? found : found.loss?.missing)

/** The data with which a server starts: an empty tree if its files are damaged. */
export const usableData = (found: Found, sizes: Sizes): Recovered<ReplayedTree> =>
  found._tag === "Recovered"
    ? found
    : {
        _tag: "Recovered",
        state: treeReplica({ sizes }).empty(),
        last: Zxid.zero,
        reach: Zxid.zero,
        snapshot: undefined,
        recent: [],
        epochs: { accepted: 0, current: 0 },
        newestLog: undefined,
        loss: undefined,
        notes: [],
        steps: [],
      }

/**
 * True if a restored backup explains the loss. A script that replaces only ZooKeeper's files leaves the record of a later log behind. But if
 * no log is left beside valid epoch files, the volume of the logs is probably not mounted.
 */
export const mayBeRestored = (found: Found): boolean =>
  found._tag === "Recovered" &&
  found.loss !== undefined &&
  (found.loss.missing === undefined || found.newestLog !== undefined || found.loss.epochDefect !== undefined || !found.loss.hasEpochFiles)

/** The verdict on the files of a member; undefined if they are intact. */
export const lossOf = (found: Found): Loss | undefined =>
  certainDefect(found) === undefined ? usableData(found, usualSizes).loss && "possible" : "certain"

const lossIn = (folders: Folders, found: Found): Repair["found"] => {
  const [loss, defect] = [lossOf(found), certainDefect(found)]
  if (loss === undefined) return undefined
  if (defect !== undefined) return { loss, why: defectIn(folders, defect) }
  const { last, loss: signs } = usableData(found, usualSizes)
  const usual = Zxid.equal(last, Zxid.zero) ? "there is no data" : "no epoch file shows that an ensemble has written this data"
  return { loss, why: `${folders.data}: ${signs?.epochDefect ?? signs?.lostEnd ?? usual}` }
}

const warningFor = (folders: Folders, defect: Refusal, isDamaged: boolean): string => {
  const kept = isDamaged ? ", and then keeps its present files as damaged-N-*" : ""
  const otherwise = defect.remedy.includes(restoreAdvice) ? "" : `; alternatively, stop it and ${defect.remedy}`
  return `${defectIn(folders, defect)}; this server counts for no quorum until a leader has sent it the data${kept}${otherwise}`
}

/** Creates the repair for the result of the recovery at the start. For an intact server, it does nothing. */
export const repairOf = ({ folders, disk, names, read }: Files, atStart: Found): Repair => {
  const found = lossIn(folders, atStart)
  const defect = certainDefect(atStart)
  const isDamaged = atStart._tag === "Refused"
  // The functions below must not refer to `atStart`, which would keep its tree in memory.
  const newestLog = isDamaged ? undefined : atStart.newestLog
  const hasBadEpochs = !isDamaged && atStart.loss?.epochDefect !== undefined
  let stage: "untouched" | "begun" | "intact" = found === undefined ? "intact" : "untouched"

  const begin = async (): Promise<void> => {
    if (stage !== "untouched") return
    if (isDamaged) {
      await disk.run(moveAside(await names()))
      await disk.run((await read()).steps)
    }
    const files = await names()
    await disk.run([...removeEpochs(files, hasBadEpochs), ...recordLog(files.data.names, newestLog)])
    stage = "begun"
  }

  return {
    found,
    warnings: defect === undefined ? [] : [warningFor(folders, defect, isDamaged)],
    isNeeded: () => stage !== "intact",
    isUntouched: () => stage === "untouched",
    hasDamagedFiles: () => stage === "untouched" && isDamaged,
    begin,
    finish: async ({ accepted, current }) => {
      // The start has already written the epoch files of a new server.
      const isNew = stage === "untouched" && defect === undefined && !hasBadEpochs && accepted === 0
      if (stage !== "intact" && !isNew) {
        await begin()
        await disk.run([...createEpochFiles(current, accepted), ...recordEpochs([], { accepted, current })])
      }
      stage = "intact"
    },
  }
}
