/**
 * POSIX file locks, which the operating system releases when the process ends, even after kill -9. They also exclude processes in other
 * containers and, over NFS, on other hosts. Node.js has no API for these locks, but SQLite uses them. So this module opens an empty file as
 * a database of `node:sqlite`, and keeps a transaction open.
 *
 * A process loses a POSIX lock when it closes any other descriptor of the same file. So this module must never open a file that this
 * process may have locked, except through SQLite, which handles this case.
 */
import { constants } from "node:fs"
import { resolve } from "node:path"
import { type Files, privateMode, type SqliteDatabase } from "../../platform/files.ts"
import type { System } from "../system/system.ts"

/** The result of an attempt to lock a file. */
type Attempt =
  | { readonly _tag: "Locked"; readonly release: () => void }
  /** This process or another one has already locked the file. */
  | { readonly _tag: "Held" }
  /** The file system has no locks, or this Node.js has no SQLite. */
  | { readonly _tag: "Unsupported"; readonly why: string }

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
const create = (file: string, files: Files): void => {
  // Every user who can read the file can block its owner with a read lock.
  failsWith("EEXIST", () => files.fs.closeSync(files.fs.openSync(file, "wx", privateMode)))
}

const isWritable = (file: string, files: Files): boolean => !failsWith("EACCES", () => files.fs.accessSync(file, constants.W_OK))

/** The open databases, each of which locks its file. Without a reference, the garbage collector would close them and release the locks. */
const locked = new Set<SqliteDatabase>()

/** Tries to lock an existing file. The result is "Unusable" if the file is neither empty nor a database. */
const tryLock = (file: string, files: Files): Attempt | { readonly _tag: "Unusable" } => {
  const sqlite = files.loadSqlite()
  if (sqlite === undefined) return { _tag: "Unsupported", why: "this Node.js has no node:sqlite" }
  files.fs.accessSync(file, constants.R_OK)
  let database: SqliteDatabase | undefined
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

/** The paths for which `isLockable` has returned true, by file system. */
const lockable = new WeakMap<Files, Set<string>>()

/**
 * True if the file system supports locks. SQLite reports the same error for a locked file as for a file system without locks. So this
 * function tries to lock a new file in the same folder. If no file can be created there, it also returns true.
 */
const isLockable = (file: string, { files, randomness }: System): boolean => {
  const known = lockable.get(files) ?? new Set<string>()
  if (known.has(file)) return true
  const probe = `${file}-${randomness.uuid()}.tmp`
  try {
    create(probe, files)
  } catch {
    return true
  }
  try {
    const attempt = tryLock(probe, files)
    if (attempt._tag !== "Locked") return false
    attempt.release()
    lockable.set(files, known.add(file))
    return true
  } finally {
    files.fs.rmSync(probe, { force: true })
  }
}

/**
 * Tries to lock a file, without waiting for another process. Creates the file if it does not exist. `release` does not remove the file.
 * @throws the system's error if the file cannot be created, read or replaced
 */
export const lockFile = (path: string, system: System): Attempt => {
  const { files } = system
  const file = resolve(path)
  create(file, files)
  let attempt = tryLock(file, files)
  // Replaces a file that cannot be locked exclusively: a file whose content is not a database, or a file that this user cannot write, for
  // example because root has restored it from a backup. This is safe: SQLite was able to read the file, so no other process has locked it.
  if (attempt._tag === "Unusable" || (attempt._tag === "Locked" && !isWritable(file, files))) {
    if (attempt._tag === "Locked") attempt.release()
    files.fs.rmSync(file, { force: true })
    create(file, files)
    attempt = tryLock(file, files)
  }
  if (attempt._tag === "Unusable") return { _tag: "Unsupported", why: `another program writes to ${file}` }
  if (attempt._tag === "Held" && !isLockable(file, system)) return { _tag: "Unsupported", why: "the file system refuses locks" }
  return attempt
}
