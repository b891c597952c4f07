/** Creates and syncs folders, and finds and lists the data folders of a server. */
import type { Dirent } from "node:fs"
import { dirname, join } from "node:path"
import type { Files } from "../../platform/files.ts"
import type { FileNames } from "../../store/storage/directory.ts"
import type { Folders } from "./file-steps.ts"
import { fileWaits, type FileWaits } from "./file-waits.ts"

const isFolder = (path: string, files: Files): boolean => {
  try {
    return files.fs.statSync(path).isDirectory()
  } catch {
    return false
  }
}

/** Syncs a folder, so that the names in it survive a power loss. Ignores errors, because some file systems do not support this. */
const trySyncFolder = (path: string, files: Files): void => {
  try {
    const folder = files.fs.openSync(path, "r")
    try {
      files.fs.fsyncSync(folder)
    } finally {
      files.fs.closeSync(folder)
    }
  } catch {}
}

/**
 * Creates a folder and its parents unless they exist. Syncs the parent of each new folder. Otherwise, the folder could disappear in a power
 * loss, with all synced files in it. The option `recursive` of `mkdirSync` would never return if the system refuses a folder, as in /proc.
 * @throws the system's error
 */
export const makeFolder = (path: string, files: Files): void => {
  if (isFolder(path, files)) return
  const parent = dirname(path)
  if (parent !== path) makeFolder(parent, files)
  try {
    files.fs.mkdirSync(path)
  } catch (error) {
    // Another process may have created it in the meantime.
    if (!isFolder(path, files)) throw error
  }
  trySyncFolder(parent, files)
}

/**
 * Syncs a folder, or calls `unsupported` if its file system cannot, like the shared folders of some virtual machines. Uses the callback API,
 * because a `FileHandle` has no `sync` under Yarn's Plug'n'Play.
 */
export const syncFolder = async (path: string, files: Files, unsupported?: (path: string) => void): Promise<void> => {
  const folder = await files.promises.open(path, "r")
  try {
    await new Promise<void>((resolve, reject) => files.fs.fsync(folder.fd, (error) => (error === null ? resolve() : reject(error))))
  } catch (error) {
    if (!["EINVAL", "ENOTSUP"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error
    unsupported?.(path)
  } finally {
    await folder.close()
  }
}

/** The paths of `version-2` in dataDir and in dataLogDir, which may be the same folder. */
export const foldersOf = (dataDir: string, dataLogDir: string): Folders => ({
  data: join(dataDir, "version-2"),
  log: join(dataLogDir, "version-2"),
})

const filesAmong = (entries: readonly Dirent[]): FileNames["data"] => ({
  names: entries.filter((entry) => !entry.isDirectory()).map(({ name }) => name),
})

/** Lists the files in a folder. @throws the system's error */
export const namesIn = (path: string, files: Files): FileNames["data"] => filesAmong(files.fs.readdirSync(path, { withFileTypes: true }))

/** Lists the files in the folders without blocking. Rejects with the system's error. */
export const readFolders = async (folders: Folders, files: Files, waits: FileWaits = fileWaits()): Promise<FileNames> => {
  const list = async (path: string): Promise<FileNames["data"]> =>
    filesAmong(await waits.during("listing", path, files.promises.readdir(path, { withFileTypes: true })))
  const data = await list(folders.data)
  return { data, log: folders.log === folders.data ? data : await list(folders.log) }
}
