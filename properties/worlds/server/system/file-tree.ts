/**
 * The files of all simulated machines in one tree. Its functions throw the same errors as an operating system. Each machine has a folder
 * with its address as the name.
 */
import { normalize } from "node:path"
import { getSystemErrorMap } from "node:util"
import type { Random } from "../../../../src/base/random.ts"
import {
  beginSync,
  bytesOf,
  changeNames,
  type File,
  type Folder,
  losePower,
  newFile,
  newFolder,
  type Node,
  syncAll,
  truncate,
  write,
} from "./disk.ts"

/** The messages of Node.js by error code. */
const texts = new Map(getSystemErrorMap().values())

/**
 * Creates an error without a stack, because servers handle many such errors, and collecting a stack takes longer than the simulated call.
 */
const errorOf = (message: string): Error => {
  const { stackTraceLimit } = Error
  Error.stackTraceLimit = 0
  const error = new Error(message)
  Error.stackTraceLimit = stackTraceLimit
  return error
}

/** An error as Node.js reports it. */
export const systemError = (code: string, syscall: string, path?: string): NodeJS.ErrnoException =>
  Object.assign(errorOf(`${code}: ${texts.get(code) ?? "unknown error"}, ${syscall}${path === undefined ? "" : ` '${path}'`}`), {
    code,
    syscall,
    ...(path === undefined ? {} : { path }),
  })

/** A fault of a machine's disk. */
export type DiskFault = {
  readonly code: "EIO" | "ENOSPC"
  /** The files that it concerns. */
  readonly concerns: RegExp
  /** The system calls that it concerns. */
  readonly calls: RegExp
  /** The number of affected calls that still succeed before the first error. */
  callsLeft: number
  /** False if only one call fails. */
  readonly isLasting: boolean
}

/** The state of a machine's disk, apart from its files. */
export type DiskState = {
  fault: DiskFault | undefined
  /** The limit for the size of a file, as on a full disk. */
  fileBytesMax: number
  /** The size of each volume (disk-sizes.ts); undefined for no limit. */
  volumeBytes?: number
  /** The rate of writing; undefined for no limit. */
  bytesPerMs?: number
  /** The simulated time at which the disk has written all bytes so far. */
  busyUntilMs?: number
  /** True if the disk reports little free space. Writes still succeed. */
  isNearlyFull?: boolean
  /** True if the disk reports a sync without doing it. */
  skipsSyncs: boolean
  /** The longest additional time of a call, in ms. */
  delayMs: number
  /** The calls and files that hang, and the simulated time at which they return. */
  hangs: readonly { readonly calls: RegExp; readonly concerns: RegExp; readonly untilMs: number }[]
  /** Called with the path of each file that a process closes. */
  closed?: ((path: string) => void) | undefined
  /** Called at the beginning of each call, and with "synced" at the end of a sync. */
  called?: (call: string, path: string) => void
}

export type FileTree = ReturnType<typeof fileTree>

/** Creates a tree without files. */
export const fileTree = () => {
  const root = newFolder()
  const disks = new Map<string, DiskState>()
  const split = new Map<string, readonly string[]>()
  const partsOf = (path: string): readonly string[] => {
    const parts =
      split.get(path) ??
      normalize(path)
        .split("/")
        .filter((part) => part !== "")
    split.set(path, parts)
    return parts
  }

  /** Follows the first `depth` parts of a path. */
  const follow = (parts: readonly string[], depth: number): Node | undefined => {
    let node: Node | undefined = root
    for (let index = 0; index < depth; index += 1) node = node?._tag === "Folder" ? node.written.get(parts[index] ?? "") : undefined
    return node
  }
  const find = (path: string): Node | undefined => {
    const parts = partsOf(path)
    return follow(parts, parts.length)
  }
  const folderOr = (node: Node | undefined, path: string, call: string): Folder => {
    if (node === undefined) throw systemError("ENOENT", call, path)
    if (node._tag === "File") throw systemError("ENOTDIR", call, path)
    return node
  }
  const folderAt = (path: string, call: string): Folder => folderOr(find(path), path, call)
  /** The folder of a path, and the last part of the path. */
  const placeOf = (path: string, call: string): { readonly folder: Folder; readonly name: string } => {
    const parts = partsOf(path)
    return { folder: folderOr(follow(parts, parts.length - 1), path, call), name: parts.at(-1) ?? "" }
  }
  /** @throws an error with a code such as ENOENT */
  const fileAt = (path: string, call: string): File => {
    const node = find(path)
    if (node === undefined) throw systemError("ENOENT", call, path)
    if (node._tag === "Folder") throw systemError("EISDIR", call, path)
    return node
  }
  return {
    find,
    /** The node that remains at a path if a power loss removes all changes. */
    findDurable: (path: string): Node | undefined => {
      // The folder of a machine is always there.
      const [host = "", ...parts] = partsOf(path)
      let node = root.written.get(host)
      for (const part of parts) node = node?._tag === "Folder" ? node.durable.get(part) : undefined
      return node
    },
    folderAt,
    fileAt,
    /** Reads a file as an operator does, without a system call of a process. */
    text: (path: string): string => Buffer.from(bytesOf(fileAt(path, "open"))).toString(),
    /** Gives a file new content at once, which a power loss cannot undo. Unless `isInPlace` is true, the path then leads to another file. */
    replace: (path: string, content: string | Uint8Array, atMs: number, isInPlace = false): void => {
      const { folder, name } = placeOf(path, "open")
      const former = folder.written.get(name)
      const file = isInPlace && former?._tag === "File" ? former : newFile(0o644, atMs)
      truncate(file, 0, atMs)
      write(file, 0, Buffer.from(content), atMs)
      changeNames(folder, [[name, file]])
      for (const node of [file, folder]) beginSync(node)()
    },
    create: (path: string, mode: number, atMs: number): File => {
      const { folder, name } = placeOf(path, "open")
      const file = newFile(mode, atMs)
      changeNames(folder, [[name, file]])
      return file
    },
    makeFolder: (path: string): void => {
      const { folder, name } = placeOf(path, "mkdir")
      if (folder.written.has(name)) throw systemError("EEXIST", "mkdir", path)
      changeNames(folder, [[name, newFolder()]])
    },
    remove: (path: string, call: string): void => {
      const { folder, name } = placeOf(path, call)
      const node = folder.written.get(name)
      if (node === undefined) throw systemError("ENOENT", call, path)
      if (node._tag === "Folder" && node.written.size > 0) throw systemError("ENOTEMPTY", call, path)
      changeNames(folder, [[name, undefined]])
    },
    link: (from: string, to: string): void => {
      const source = placeOf(from, "link")
      const node = source.folder.written.get(source.name)
      if (node === undefined) throw systemError("ENOENT", "link", from)
      const { folder, name } = placeOf(to, "link")
      if (folder.written.has(name)) throw systemError("EEXIST", "link", to)
      changeNames(folder, [[name, node]])
    },
    rename: (from: string, to: string): void => {
      const source = placeOf(from, "rename")
      const node = source.folder.written.get(source.name)
      if (node === undefined) throw systemError("ENOENT", "rename", from)
      const target = placeOf(to, "rename")
      // Servers rename only within a folder, so both names can change together.
      if (source.folder !== target.folder) throw new Error(`a rename between folders is not simulated: ${from} to ${to}`)
      changeNames(source.folder, [
        [source.name, undefined],
        [target.name, node],
      ])
    },
    diskOf: (host: string): DiskState => {
      const known = disks.get(host)
      if (known !== undefined) return known
      const disk: DiskState = { fault: undefined, fileBytesMax: Number.POSITIVE_INFINITY, skipsSyncs: false, delayMs: 0, hangs: [] }
      disks.set(host, disk)
      return disk
    },
    /** Makes everything on a machine durable. */
    syncAll: (host: string): void => syncAll(folderAt(`/${host}`, "open")),
    /** Simulates a power loss of a machine: removes a random part of the changes that were not synced. Returns the number of lost changes. */
    losePower: (host: string, random: Random): number => losePower(folderAt(`/${host}`, "open"), random),
  }
}
