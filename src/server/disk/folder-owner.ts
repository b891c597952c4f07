/**
 * Makes sure that only one server uses a folder. The owner of the folder locks the file `zoocheck.lock` in it. The file `zoocheck.pid`
 * contains the owner's process id and host name, which messages to users mention.
 */
import type { FSWatcher } from "node:fs"
import { join } from "node:path"
import type { Files } from "../../platform/files.ts"
import type { System } from "../system/system.ts"
import { lockFile } from "./file-locks.ts"
import { makeFolder } from "./folders.ts"

const lockName = "zoocheck.lock"
const ownerName = "zoocheck.pid"

/** The files that the owner creates in a folder. */
export const ownershipFiles: readonly string[] = [lockName, ownerName]

/** The process that owns a folder, according to `zoocheck.pid`. */
type Owner = { readonly pid: number; readonly host: string }

/** The ownership of one or several folders. It ends when `release` is called. */
export type Owned = {
  readonly _tag: "Owned"
  readonly release: () => void
  /** The reason why locks are not available; undefined if all folders are locked. Without a lock, a second server is not noticed. */
  readonly unprotected: string | undefined
}

/** A folder that another server owns. */
export type Taken = { readonly _tag: "Taken"; readonly folder: string; readonly owner: Owner | undefined }

export type OwnerEvents = {
  /** Called after the lock file was removed, and this process has created and locked it again. */
  readonly renewed: (file: string) => void
  /**
   * Called when it is no longer certain that this process owns the folder, for example because the folder was removed or another process
   * has locked it. The server must end.
   */
  readonly lost: (why: string) => void
}

const readOwner = (folder: string, files: Files): Owner | undefined => {
  try {
    const [pid = "", host = ""] = files.fs.readFileSync(join(folder, ownerName), "utf8").split("\n")
    return /^\d+$/.test(pid) && host !== "" ? { pid: Number(pid), host } : undefined
  } catch {
    return undefined
  }
}

/** Replaces `zoocheck.pid`, or removes it if `text` is undefined. Ignores errors, because the file is only for messages. */
const writeOwner = (folder: string, text: string | undefined, files: Files): void => {
  const file = join(folder, ownerName)
  try {
    files.fs.rmSync(file, { force: true })
    if (text !== undefined) files.fs.writeFileSync(file, text)
  } catch {}
}

const ownText = ({ machine }: System): string => `${process.pid}\n${machine.hostName()}\n`

/** Describes the owner of a folder for a message. */
export const ownerText = ({ owner }: Taken): string =>
  owner === undefined ? "another process" : `process ${owner.pid} on host ${owner.host}`

/** The device and inode of a file, which identify it independent of its path; undefined if the file does not exist. */
const identityOf = (file: string, files: Files): string | undefined => {
  const stat = files.fs.statSync(file, { bigint: true, throwIfNoEntry: false })
  return stat && `${stat.dev}:${stat.ino}`
}

/** The same without blocking. */
const laterIdentityOf = (file: string, files: Files): Promise<string | undefined> =>
  files.promises.stat(file, { bigint: true }).then(
    ({ dev, ino }) => `${dev}:${ino}`,
    (error: NodeJS.ErrnoException) => (error.code === "ENOENT" || error.code === "ENOTDIR" ? undefined : Promise.reject(error)),
  )

const textOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))

/**
 * Calls `check` when a file may have changed. Also checks the file every second, because there are no events on network file systems, and
 * none if a parent folder is renamed. `again` must be called after the file was replaced.
 */
const watchFile = (file: string, check: () => void, files: Files): { readonly again: () => void; readonly close: () => void } => {
  let watcher: FSWatcher | undefined
  const begin = (): void => {
    try {
      watcher = files.fs.watch(file, { persistent: false }, check).on("error", () => undefined)
    } catch {
      watcher = undefined
    }
  }
  begin()
  files.fs.watchFile(file, { interval: 1000, persistent: false }, check)
  return {
    again: () => {
      watcher?.close()
      begin()
    },
    close: () => {
      watcher?.close()
      files.fs.unwatchFile(file, check)
    },
  }
}

/**
 * Watches the lock file of an owned folder. Users tend to remove lock files when a server does not start, and then nothing would prevent a
 * second server. So a removed file is created and locked again at once. `release` unlocks the file.
 */
const watchLock = (folder: string, file: string, release: () => void, { renewed, lost }: OwnerEvents, system: System): Owned => {
  const { files } = system
  const folderIdentity = identityOf(folder, files)
  let unlock = release
  let identity = identityOf(file, files)
  /** True after the ownership is lost or released. */
  let isOver = false

  const lose = (why: string): void => {
    isOver = true
    watched.close()
    lost(`${folder}: ${why}`)
  }
  /** Only a removed lock file needs calls that block. The volume has then answered just before. */
  const renew = async (): Promise<void> => {
    const [ofFolder, ofFile] = [await laterIdentityOf(folder, files), await laterIdentityOf(file, files)]
    if (isOver) return
    if (ofFolder !== folderIdentity) return lose("the folder was removed or replaced while it was in use")
    if (ofFile === identity) return
    const attempt = lockFile(file, system)
    if (attempt._tag === "Held") return lose("its lock file was removed, and another process owns the folder now")
    if (attempt._tag === "Unsupported") return lose(`its lock file was removed, and cannot be locked again: ${attempt.why}`)
    unlock()
    unlock = attempt.release
    identity = identityOf(file, files)
    watched.again()
    writeOwner(folder, ownText(system), files)
    renewed(file)
  }
  /** The checks run one after the other, so that a hanging volume keeps only one thread. */
  let checking = Promise.resolve()
  const check = (): void => {
    checking = checking
      .then(() => (isOver ? undefined : renew()))
      .catch((error: unknown) => (isOver ? undefined : lose(`its lock file cannot be checked: ${textOf(error)}`)))
  }
  const watched = watchFile(file, check, files)
  writeOwner(folder, ownText(system), files)
  return {
    _tag: "Owned",
    unprotected: undefined,
    release: () => {
      watched.close()
      // If the folder has another owner, `zoocheck.pid` belongs to that owner and must stay.
      if (!isOver) writeOwner(folder, undefined, files)
      isOver = true
      unlock()
    },
  }
}

/**
 * Tries to become the owner of a folder, without waiting. Creates the folder if it does not exist.
 * @throws the system's error if the folder cannot be written
 */
export const takeFolder = (folder: string, events: OwnerEvents, system: System): Owned | Taken => {
  const { files } = system
  makeFolder(folder, files)
  const file = join(folder, lockName)
  const attempt = lockFile(file, system)
  if (attempt._tag === "Held") return { _tag: "Taken", folder, owner: readOwner(folder, files) }
  if (attempt._tag === "Locked") return watchLock(folder, file, attempt.release, events, system)
  return { _tag: "Owned", unprotected: `${folder} cannot be locked: ${attempt.why}`, release: () => undefined }
}

/** Tries to become the owner of all these folders. If one is taken, releases the others. Several paths may mean the same folder. */
export const takeFolders = (folders: readonly string[], events: OwnerEvents, system: System): Owned | Taken => {
  const { files } = system
  const owned = new Map<string, Owned>()
  const release = (): void => {
    for (const one of owned.values()) one.release()
  }
  try {
    for (const folder of folders) {
      makeFolder(folder, files)
      const identity = identityOf(folder, files) ?? folder
      if (owned.has(identity)) continue
      const one = takeFolder(folder, events, system)
      if (one._tag === "Taken") {
        release()
        return one
      }
      owned.set(identity, one)
    }
  } catch (error) {
    release()
    throw error
  }
  const unprotected = [...owned.values()].flatMap((one) => one.unprotected ?? [])
  return { _tag: "Owned", release, unprotected: unprotected.length === 0 ? undefined : unprotected.join("; ") }
}
