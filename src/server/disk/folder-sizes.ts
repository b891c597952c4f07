/** Measures the data folders of a running server for reports such as `dirs`. */
import { join } from "node:path"
import type { Zxid } from "../../base/zxid.ts"
import type { Files } from "../../platform/files.ts"
import { snapshotsIn } from "../../store/storage/directory.ts"
import type { Folders } from "./file-steps.ts"
import type { FileWaits } from "./file-waits.ts"

export type FolderSizes = {
  /** The total sizes of the files in the two folders, in bytes, including preallocated space. */
  readonly data: number
  readonly log: number
  readonly newestSnapshot: { readonly zxid: Zxid; readonly writtenAtMs: number } | undefined
}

export type FolderMeter = {
  /** Measures the folders again. Resolves early if the disk stalls, and returns undefined if it stalls already. */
  readonly measure: () => Promise<void> | undefined
  /** The result of the last complete measurement. */
  readonly sizes: () => FolderSizes
}

/** Creates the meter. Reports at the same time share one measurement, so that they occupy only one thread. */
export const folderMeter = (folders: Folders, waits: FileWaits, { promises }: Files): FolderMeter => {
  let sizes: FolderSizes = { data: 0, log: 0, newestSnapshot: undefined }
  let measuring: Promise<void> | undefined

  /** The files of a folder by name. A folder that cannot be read counts as empty, and a file can be removed in the meantime. */
  const filesIn = async (folder: string) => {
    const files = new Map<string, { readonly size: number; readonly mtimeMs: number }>()
    for (const name of await waits.during("listing", folder, promises.readdir(folder)).catch(() => [])) {
      const path = join(folder, name)
      const found = await waits.during("stat", path, promises.stat(path)).catch(() => undefined)
      if (found !== undefined) files.set(name, found)
    }
    return { files, bytes: [...files.values()].reduce((sum, { size }) => sum + size, 0) }
  }
  const measure = async (): Promise<void> => {
    const data = await filesIn(folders.data)
    const log = folders.log === folders.data ? data : await filesIn(folders.log)
    const [newest] = snapshotsIn([...data.files.keys()])
    const newestSnapshot = newest && { zxid: newest.zxid, writtenAtMs: data.files.get(newest.name)?.mtimeMs ?? 0 }
    sizes = { data: data.bytes, log: log.bytes, newestSnapshot }
    measuring = undefined
  }
  return {
    measure: () => (waits.stall() === undefined ? waits.unlessStalled((measuring ??= measure())) : undefined),
    sizes: () => sizes,
  }
}
