/** Removes old snapshots and logs, also while the server runs. (Apache: PurgeTxnLog.) */
import type { FileHandle } from "node:fs/promises"
import { join } from "node:path"
import type { Files } from "../../platform/files.ts"
import { snapshotsIn } from "../../store/storage/directory.ts"
import type { FileStep } from "../../store/storage/file-step.ts"
import { neededLogs, purge } from "../../store/storage/purge.ts"
import type { System } from "../system/system.ts"
import { diskOver, type Folders } from "./file-steps.ts"
import { readInParts } from "./file-reading.ts"
import { fileWaits, type FileWaits } from "./file-waits.ts"
import { readFolders } from "./folders.ts"

/** A snapshot begins with the text "ZKSN". It ends with the text "/", preceded by the length of this text in 4 bytes. */
const beginning = Buffer.from("ZKSN")
const ending = Buffer.from([0, 0, 0, 1, 0x2f])

/**
 * True if the first and the last bytes of a snapshot are valid. For a compressed snapshot, true if the file is not empty. Only recovery
 * checks the complete file, because that would take too long while the server runs. (Apache: SnapStream.isValidSnapshot.)
 */
const isUsable = async (path: string, files: Files): Promise<boolean> => {
  let file: FileHandle | undefined
  try {
    file = await files.promises.open(path, "r")
    const { size } = await file.stat()
    if (/\.(?:gz|snappy)$/.test(path)) return size > 0
    const bytes = Buffer.alloc(beginning.length + ending.length)
    await file.read(bytes, 0, beginning.length, 0)
    await file.read(bytes, beginning.length, ending.length, Math.max(0, size - ending.length))
    return bytes.equals(Buffer.concat([beginning, ending]))
  } catch {
    // If an unreadable snapshot ended the purge, old files would fill the disk.
    return false
  } finally {
    await file?.close()
  }
}

/** The steps of a purge. */
export const purgeSteps = async (folders: Folders, retained: number, waits: FileWaits, system: System): Promise<readonly FileStep[]> => {
  const { data, log } = await readFolders(folders, system.files, waits)
  const names = { data: data.names, log: log.names }
  const usable = new Set<string>()
  for (const { name } of snapshotsIn(names.data)) {
    const path = join(folders.data, name)
    if (usable.size < retained && (await waits.during("read", path, isUsable(path, system.files)))) usable.add(name)
  }
  const plan = (kept?: ReadonlySet<string>): readonly FileStep[] => purge(names, retained, (name) => usable.has(name), kept)
  return plan(await readInParts(folders, neededLogs(names, plan()), { waits, system }))
}

/**
 * Removes old snapshots and logs. Keeps the newest `retained` snapshots, and all logs that these snapshots need. Returns the names of the
 * removed files. Rejects with the system's error if a file cannot be removed.
 */
export const purgeFolders = async (
  folders: Folders,
  retained: number,
  system: System,
  waits: FileWaits = fileWaits(),
): Promise<readonly string[]> => {
  const steps = await purgeSteps(folders, retained, waits, system)
  const disk = diskOver(folders, system, waits)
  try {
    await disk.run(steps)
  } finally {
    await disk.close()
  }
  return steps.flatMap((step) => (step._tag === "Unlink" ? [step.file.name] : []))
}
