/** The file system of a server, and that of Node.js. */
import fs from "node:fs"
import { type FlushThread, startFlushThread } from "./flush-thread.ts"

/** The part of `node:sqlite` with which a server locks files. */
export type Sqlite = { readonly DatabaseSync: new (file: string, options: { readonly timeout: number }) => SqliteDatabase }
export type SqliteDatabase = { readonly exec: (sql: string) => void; readonly close: () => void }

export type Files = {
  /** The functions of `node:fs`. Those that end in `Sync` block the process, so a member calls them only while it starts or stops. */
  readonly fs: Pick<
    typeof fs,
    | "accessSync"
    | "closeSync"
    | "createReadStream"
    | "existsSync"
    | "fdatasync"
    | "fstatSync"
    | "fsync"
    | "fsyncSync"
    | "ftruncateSync"
    | "mkdirSync"
    | "openSync"
    | "readdirSync"
    | "readFileSync"
    | "readSync"
    | "rmSync"
    | "statSync"
    | "unwatchFile"
    | "watch"
    | "watchFile"
    | "write"
    | "writeFileSync"
    | "writeSync"
  >
  /** The functions of `node:fs/promises`. */
  readonly promises: Pick<
    typeof fs.promises,
    | "chmod"
    | "copyFile"
    | "link"
    | "mkdir"
    | "open"
    | "readdir"
    | "readFile"
    | "realpath"
    | "rename"
    | "rm"
    | "stat"
    | "statfs"
    | "truncate"
    | "unlink"
    | "writeFile"
  >
  readonly startFlushThread: (mayPoll: boolean) => FlushThread
  /** Returns undefined in Node.js 20, and in builds of Node.js without SQLite. */
  readonly loadSqlite: () => Sqlite | undefined
}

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

/**
 * The mode of new files that show nodes or sessions, before the umask applies. Other users of the machine must not read around the ACLs. The group
 * keeps its rights, because Kubernetes shares a volume by its `fsGroup`.
 */
export const privateMode = 0o660

export const nodeFiles: Files = { fs, promises: fs.promises, startFlushThread, loadSqlite }

/**
 * The unit of the counts in an answer of `statfs`, in bytes. `bsize` is only the best size of a transfer, and 256 times larger on the volumes of
 * Docker Desktop. Older versions of Node.js tell nothing else.
 */
export const blockBytesOf = ({ bsize, frsize = 0 }: { readonly bsize: number; readonly frsize?: number }): number =>
  frsize > 0 ? frsize : bsize

/** True if this process may create files in the folder. */
export const isWritable = (folder: string, files: Files): boolean => {
  try {
    files.fs.accessSync(folder, fs.constants.W_OK)
    return true
  } catch {
    return false
  }
}
