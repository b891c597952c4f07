/**
 * Makes sure that only one server uses a folder. The owner of the folder locks the file `zoocheck.lock` in it. The file `zoocheck.pid`
 * contains the owner's process id and host name, which messages to users mention.
 */
import { randomUUID } from "node:crypto"
import {
  accessSync,
  closeSync,
  constants,
  type FSWatcher,
  openSync,
  readFileSync,
  rmSync,
  statSync,
  unwatchFile,
  watch,
  watchFile as poll,
  writeFileSync,
} from "node:fs"
import { stat as statOf } from "node:fs/promises"
import { hostname } from "node:os"
import { join, resolve } from "node:path"
import { makeFolder } from "./folders.ts"

// POSIX file locks, which the operating system releases when the process ends, even after kill -9. They also exclude processes in other
// containers and, over NFS, on other hosts. Node.js has no API for these locks, but SQLite uses them. So this module opens an empty file as
// a database of `node:sqlite`, and keeps a transaction open.
//
// A process loses a POSIX lock when it closes any other descriptor of the same file. So this module must never open a file that this
// process may have locked, except through SQLite, which handles this case.

/** The result of an attempt to lock a file. */
type Attempt =
  | { readonly _tag: "Locked"; readonly release: () => void }
  /** This process or another one has already locked the file. */
  | { readonly _tag: "Held" }
  /** The file system has no locks, or this Node.js has no SQLite. */
  | { readonly _tag: "Unsupported"; readonly why: string }

/** The functions of `node:sqlite` that this module uses. */
type DatabaseSync = { readonly exec: (sql: string) => void; readonly close: () => void }
type Sqlite = { readonly DatabaseSync: new (file: string, options: { readonly timeout: number }) => DatabaseSync }

/** Loads SQLite; undefined in Node.js 20, and in builds of Node.js without SQLite. */
const loadSqlite = (): Sqlite | undefined => {
  // Suppresses the warning of Node.js 22 that the module is experimental. No other warning can be lost, because the call is synchronous.
  const emitWarning: unknown = Reflect.get(process, "emitWarning")
  process.emitWarning = () => undefined
  try {
    return process.getBuiltinModule("node:sqlite") as Sqlite | undefined
  } finally {
    Reflect.set(process, "emitWarning", emitWarning)
  }
}

/** Error codes of SQLite. */
const busy = 5
const noDatabase = 26

const codeOf = (error: unknown): number => {
  const { errcode } = error as { readonly errcode?: number }
  if (errcode === undefined) throw error
  // The lowest byte is the error code. The others contain details.
  return errcode & 0xff
}

/** Returns true if the call fails with this system error, and false if it succeeds. Throws every other error. */
const failsWith = (code: string, act: () => void): boolean => {
  try {
    act()
    return false
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === code) return true
    throw error
  }
}

/** Creates the file unless it exists. SQLite could also create the file, but does not report the reason for a failure. */
const create = (file: string): void => {
  failsWith("EEXIST", () => closeSync(openSync(file, "wx")))
}

const isWritable = (file: string): boolean => !failsWith("EACCES", () => accessSync(file, constants.W_OK))

/** The open databases, each of which locks its file. Without a reference, the garbage collector would close them and release the locks. */
const locked = new Set<DatabaseSync>()

/** Tries to lock an existing file. The result is "Unusable" if the file is neither empty nor a database. */
const tryLock = (file: string): Attempt | { readonly _tag: "Unusable" } => {
  const sqlite = loadSqlite()
  if (sqlite === undefined) return { _tag: "Unsupported", why: "this Node.js has no node:sqlite" }
  accessSync(file, constants.R_OK)
  let database: DatabaseSync | undefined
  try {
    // SQLite tries again for 20 ms. Otherwise, two processes that try at the same time could both fail.
    database = new sqlite.DatabaseSync(file, { timeout: 20 })
    // The journal must be in memory, because every other kind of journal is a second file.
    database.exec("PRAGMA journal_mode=MEMORY; BEGIN EXCLUSIVE")
    const owned = database
    locked.add(owned)
    return {
      _tag: "Locked",
      release: () => {
        locked.delete(owned)
        owned.close()
      },
    }
  } catch (error) {
    database?.close()
    const code = codeOf(error)
    if (code === busy) return { _tag: "Held" }
    return code === noDatabase ? { _tag: "Unusable" } : { _tag: "Unsupported", why: (error as Error).message }
  }
}

/** Files for which `isLockable` has returned true. */
const lockable = new Set<string>()

/**
 * True if the file system supports locks. SQLite reports the same error for a locked file as for a file system without locks. So this
 * function tries to lock a new file in the same folder. If no file can be created there, it also returns true.
 */
const isLockable = (file: string): boolean => {
  if (lockable.has(file)) return true
  const probe = `${file}-${randomUUID()}.tmp`
  try {
    create(probe)
  } catch {
    return true
  }
  try {
    const attempt = tryLock(probe)
    if (attempt._tag !== "Locked") return false
    attempt.release()
    lockable.add(file)
    return true
  } finally {
    rmSync(probe, { force: true })
  }
}

/**
 * Tries to lock a file, without waiting for another process. Creates the file if it does not exist. `release` does not remove the file.
 * @throws the system's error if the file cannot be created, read or replaced
 */
export const lockFile = (path: string): Attempt => {
  const file = resolve(path)
  create(file)
  let attempt = tryLock(file)
  // Replaces a file that cannot be locked exclusively: a file whose content is not a database, or a file that this user cannot write, for
  // example because root has restored it from a backup. This is safe: SQLite was able to read the file, so no other process has locked it.
  if (attempt._tag === "Unusable" || (attempt._tag === "Locked" && !isWritable(file))) {
    if (attempt._tag === "Locked") attempt.release()
    rmSync(file, { force: true })
    create(file)
    attempt = tryLock(file)
  }
  if (attempt._tag === "Unusable") return { _tag: "Unsupported", why: `another program writes to ${file}` }
  if (attempt._tag === "Held" && !isLockable(file)) return { _tag: "Unsupported", why: "the file system refuses locks" }
  return attempt
}

// The owner of a folder.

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

const readOwner = (folder: string): Owner | undefined => {
  try {
    const [pid = "", host = ""] = readFileSync(join(folder, ownerName), "utf8").split("\n")
    return /^\d+$/.test(pid) && host !== "" ? { pid: Number(pid), host } : undefined
  } catch {
    return undefined
  }
}

/** Replaces `zoocheck.pid`, or removes it if `text` is undefined. Ignores errors, because the file is only for messages. */
const writeOwner = (folder: string, text: string | undefined): void => {
  const file = join(folder, ownerName)
  try {
    rmSync(file, { force: true })
    if (text !== undefined) writeFileSync(file, text)
  } catch {}
}

const ownText = (): string => `${process.pid}\n${hostname()}\n`

/** Describes the owner of a folder for a message. */
export const ownerText = ({ owner }: Taken): string =>
  owner === undefined ? "another process" : `process ${owner.pid} on host ${owner.host}`

/** The device and inode of a file, which identify it independent of its path; undefined if the file does not exist. */
const identityOf = (file: string): string | undefined => {
  const stat = statSync(file, { bigint: true, throwIfNoEntry: false })
  return stat && `${stat.dev}:${stat.ino}`
}

/** The same without blocking. */
const laterIdentityOf = (file: string): Promise<string | undefined> =>
  statOf(file, { bigint: true }).then(
    ({ dev, ino }) => `${dev}:${ino}`,
    (error: NodeJS.ErrnoException) => (error.code === "ENOENT" || error.code === "ENOTDIR" ? undefined : Promise.reject(error)),
  )

const textOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))

/**
 * Calls `check` when a file may have changed. Also checks the file every second, because there are no events on network file systems, and
 * none if a parent folder is renamed. `again` must be called after the file was replaced.
 */
const watchFile = (file: string, check: () => void): { readonly again: () => void; readonly close: () => void } => {
  let watcher: FSWatcher | undefined
  const begin = (): void => {
    try {
      watcher = watch(file, { persistent: false }, check).on("error", () => undefined)
    } catch {
      watcher = undefined
    }
  }
  begin()
  poll(file, { interval: 1000, persistent: false }, check)
  return {
    again: () => {
      watcher?.close()
      begin()
    },
    close: () => {
      watcher?.close()
      unwatchFile(file, check)
    },
  }
}

/**
 * Watches the lock file of an owned folder. Users tend to remove lock files when a server does not start, and then nothing would prevent a
 * second server. So a removed file is created and locked again at once. `release` unlocks the file.
 */
const watchLock = (folder: string, file: string, release: () => void, { renewed, lost }: OwnerEvents): Owned => {
  const folderIdentity = identityOf(folder)
  let unlock = release
  let identity = identityOf(file)
  /** True after the ownership is lost or released. */
  let isOver = false

  const lose = (why: string): void => {
    isOver = true
    watched.close()
    lost(`${folder}: ${why}`)
  }
  /** Only a removed lock file needs calls that block. The volume has then answered just before. */
  const renew = async (): Promise<void> => {
    const [ofFolder, ofFile] = [await laterIdentityOf(folder), await laterIdentityOf(file)]
    if (isOver) return
    if (ofFolder !== folderIdentity) return lose("the folder was removed or replaced while it was in use")
    if (ofFile === identity) return
    const attempt = lockFile(file)
    if (attempt._tag === "Held") return lose("its lock file was removed, and another process owns the folder now")
    if (attempt._tag === "Unsupported") return lose(`its lock file was removed, and cannot be locked again: ${attempt.why}`)
    unlock()
    unlock = attempt.release
    identity = identityOf(file)
    watched.again()
    writeOwner(folder, ownText())
    renewed(file)
  }
  /** The checks run one after the other, so that a hanging volume keeps only one thread. */
  let checking = Promise.resolve()
  const check = (): void => {
    checking = checking
      .then(() => (isOver ? undefined : renew()))
      .catch((error: unknown) => (isOver ? undefined : lose(`its lock file cannot be checked: ${textOf(error)}`)))
  }
  const watched = watchFile(file, check)
  writeOwner(folder, ownText())
  return {
    _tag: "Owned",
    unprotected: undefined,
    release: () => {
      watched.close()
      // If the folder has another owner, `zoocheck.pid` belongs to that owner and must stay.
      if (!isOver) writeOwner(folder, undefined)
      isOver = true
      unlock()
    },
  }
}

/**
 * Tries to become the owner of a folder, without waiting. Creates the folder if it does not exist.
 * @throws the system's error if the folder cannot be written
 */
export const takeFolder = (folder: string, events: OwnerEvents): Owned | Taken => {
  makeFolder(folder)
  const file = join(folder, lockName)
  const attempt = lockFile(file)
  if (attempt._tag === "Held") return { _tag: "Taken", folder, owner: readOwner(folder) }
  if (attempt._tag === "Locked") return watchLock(folder, file, attempt.release, events)
  return { _tag: "Owned", unprotected: `${folder} cannot be locked: ${attempt.why}`, release: () => undefined }
}

/** Tries to become the owner of all these folders. If one is taken, releases the others. Several paths may mean the same folder. */
export const takeFolders = (folders: readonly string[], events: OwnerEvents): Owned | Taken => {
  const owned = new Map<string, Owned>()
  const release = (): void => {
    for (const one of owned.values()) one.release()
  }
  try {
    for (const folder of folders) {
      makeFolder(folder)
      const identity = identityOf(folder) ?? folder
      if (owned.has(identity)) continue
      const one = takeFolder(folder, events)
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
