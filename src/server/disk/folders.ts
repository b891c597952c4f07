/** Creates and syncs folders, and finds and lists the data folders of a server. */
import { closeSync, type Dirent, fsync, fsyncSync, mkdirSync, openSync, readdirSync, statSync } from "node:fs"
import { open, readdir } from "node:fs/promises"
import { dirname, join } from "node:path"
import type { FileNames } from "../../store/storage/directory.ts"
import type { Folders } from "./file-steps.ts"
import { fileWaits, type FileWaits } from "./file-waits.ts"

// Creates folders. Used instead of `mkdirSync` with the option `recursive`, which never returns if the system refuses to create a folder,
// as in /proc.

const isFolder = (path: string): boolean => {
  try {
    return statSync(path).isDirectory()
  } catch {
    return false
  }
}

/** Syncs a folder, so that the names in it survive a power loss. Ignores errors, because some file systems do not support this. */
const trySyncFolder = (path: string): void => {
  try {
    const folder = openSync(path, "r")
    try {
      fsyncSync(folder)
    } finally {
      closeSync(folder)
    }
  } catch {}
}

/**
 * Creates a folder and its parents unless they exist. Syncs the parent of each new folder. Otherwise, the folder could disappear in a power
 * loss, with all synced files in it.
 * @throws the system's error
 */
export const makeFolder = (path: string): void => {
  if (isFolder(path)) return
  const parent = dirname(path)
  if (parent !== path) makeFolder(parent)
  try {
    mkdirSync(path)
  } catch (error) {
    // Another process may have created it in the meantime.
    if (!isFolder(path)) throw error
  }
  trySyncFolder(parent)
}

/** Syncs a folder. Uses the callback API, because a `FileHandle` has no `sync` under Yarn's Plug'n'Play. */
export const syncFolder = async (path: string): Promise<void> => {
  const folder = await open(path, "r")
  try {
    await new Promise<void>((resolve, reject) => fsync(folder.fd, (error) => (error === null ? resolve() : reject(error))))
  } finally {
    await folder.close()
  }
}

// The data folders.

/** The paths of `version-2` in dataDir and in dataLogDir, which may be the same folder. */
export const foldersOf = (dataDir: string, dataLogDir: string): Folders => ({
  data: join(dataDir, "version-2"),
  log: join(dataLogDir, "version-2"),
})

const filesAmong = (entries: readonly Dirent[]): FileNames["data"] => ({
  names: entries.filter((entry) => !entry.isDirectory()).map(({ name }) => name),
})

/** Lists the files in a folder. @throws the system's error */
export const namesIn = (path: string): FileNames["data"] => filesAmong(readdirSync(path, { withFileTypes: true }))

/** Lists the files in the folders without blocking. Rejects with the system's error. */
export const readFolders = async (folders: Folders, waits: FileWaits = fileWaits()): Promise<FileNames> => {
  const list = async (path: string): Promise<FileNames["data"]> =>
    filesAmong(await waits.during("listing", path, readdir(path, { withFileTypes: true })))
  const data = await list(folders.data)
  return { data, log: folders.log === folders.data ? data : await list(folders.log) }
}
