/** Writes the file of a periodic snapshot in parts, while the tree changes. snapshots.ts decides when. */
import * as Zxid from "../../base/zxid.ts"
import { snapshotName, temporaryName } from "../../store/storage/directory.ts"
import { inData, unlink } from "../../store/storage/file-step.ts"
import { beginSnapshot, continueSnapshot, endSnapshot } from "../../store/storage/snapshot-writing.ts"
import { digestOf, lastZxid } from "../../store/tree/apply.ts"
import { beginSnapshot as beginTree, CopiesOverflow, freeze } from "../../store/tree/snapshot.ts"
import type { Tree } from "../../store/tree/tree.ts"
import { digestVersion } from "../../store/tree/txn.ts"
import { diskOver, isFull } from "./file-steps.ts"
import type { SnapshotsOptions } from "./snapshots.ts"

/** The lack of space that has ended a snapshot. */
export type Shortage = {
  /** The error if the disk or the memory has no space for this snapshot. */
  full: string | undefined
  lacksMemory?: boolean
}

export type SnapshotFileWriter = {
  /**
   * Writes a snapshot. Returns its zxid, or undefined if there is none. On a full disk, the server continues without it: the log still
   * contains all transactions, and the removal of the incomplete file leaves space for more. `shortage` then gets the error.
   */
  readonly write: (shortage: Shortage, endsLog: boolean, isAbandoned: () => boolean) => Promise<Zxid.Zxid | undefined>
  /** Must be called when transactions have become durable, and when the snapshot was abandoned. */
  readonly wake: () => void
  readonly close: () => Promise<void>
}

type WriterOptions = Pick<SnapshotsOptions, "system" | "folders" | "waits" | "freeSpace" | "partBytes" | "tree" | "roll" | "log">

/** Creates a writer for one snapshot at a time. */
export const snapshotFileWriterOf = ({
  system,
  folders,
  waits,
  freeSpace,
  partBytes,
  tree,
  roll,
  log,
}: WriterOptions): SnapshotFileWriter => {
  const disk = diskOver(folders, system, waits, false, freeSpace)
  let wake = (): void => undefined

  /** Waits until `condition` returns true. Checks the condition again after each `wake`. Returns false if the snapshot was abandoned. */
  const until = async (condition: () => boolean, isAbandoned: () => boolean): Promise<boolean> => {
    while (!isAbandoned() && !condition())
      await new Promise<void>((resolve) => {
        wake = resolve
      })
    return !isAbandoned()
  }

  const remove = (label: Zxid.Zxid): Promise<void> => disk.run([unlink(inData(temporaryName(snapshotName(label))))])

  /** Writes a snapshot of a tree. Returns its zxid, or undefined if it was abandoned. */
  const writeTree = async (
    source: Tree,
    label: Zxid.Zxid,
    chunks: Iterator<Uint8Array>,
    isAbandoned: () => boolean,
  ): Promise<Zxid.Zxid | undefined> => {
    const begun = beginSnapshot(label)
    let { writer } = begun
    await disk.run(begun.steps)
    for (let part = isAbandoned() ? undefined : chunks.next(); part?.done === false; part = isAbandoned() ? undefined : chunks.next()) {
      const plan = continueSnapshot(writer, part.value, system.sizes.store.storage)
      await disk.run(plan.steps)
      writer = plan.writer
    }
    // The snapshot may contain effects of all transactions up to `through`, the last one that was applied. If a crash removed some of these
    // transactions from the log, the snapshot would be wrong. So the snapshot is completed only when all of them are durable.
    const through = lastZxid(source)
    const digest = { zxid: through, version: digestVersion, value: digestOf(source) }
    if (await until(() => Zxid.compare(log().flushed, through) >= 0, isAbandoned)) {
      await disk.run(endSnapshot(writer, through, digest, log()))
      return label
    }
    await remove(label)
    return undefined
  }

  const write = async (shortage: Shortage, endsLog: boolean, isAbandoned: () => boolean): Promise<Zxid.Zxid | undefined> => {
    let isRolled = false
    roll(() => {
      isRolled = true
      wake()
    }, endsLog)
    if (!(await until(() => isRolled, isAbandoned))) return undefined
    const source = tree()
    let label = lastZxid(source)
    try {
      if (!source.hasUnlistedDeletions) {
        const written = await writeTree(
          source,
          label,
          beginTree(source, partBytes).chunks,
          () => isAbandoned() || source.hasUnlistedDeletions,
        )
        if (written !== undefined || isAbandoned()) return written
      }
      // A replay cannot find unlisted nodes that the snapshot already lacks (ZOOKEEPER-3145). So this snapshot shows a single moment.
      const frozen = freeze(source, partBytes)
      label = frozen.zxid
      return await writeTree(source, label, frozen, isAbandoned).finally(frozen.return)
    } catch (error) {
      shortage.lacksMemory = error instanceof CopiesOverflow
      if (!(error instanceof CopiesOverflow || isFull(error))) throw error
      // If the file could not even be created, there is nothing to remove.
      if ((error as NodeJS.ErrnoException).syscall !== "open")
        await remove(label).catch(() => {
          throw error
        })
      shortage.full ??= error.message
      return undefined
    }
  }

  return { write, wake: () => wake(), close: () => disk.close() }
}
