/**
 * The data folders of a server as values: the names of the files in version-2, and their content. The server creates these values from the
 * disk. (Apache: persistence.Util, FileSnap, FileTxnLog.)
 */
import * as Zxid from "../../base/zxid.ts"
import { type Input, inputFrom, type Reading } from "../../wire/input.ts"
import type { FileName, Folder } from "./file-step.ts"

/** The compression of a snapshot, from its file name. */
export type Compression = "none" | "gz" | "snappy"

/** A snapshot. It contains every transaction up to `zxid`, and possibly later ones. */
export type SnapshotName = { readonly name: string; readonly zxid: Zxid.Zxid; readonly compression: Compression }

/** A transaction log. `zxid` is the zxid in its name, which is that of its first transaction unless the file was renamed. */
export type LogName = { readonly name: string; readonly zxid: Zxid.Zxid }

/** A zxid as file names show it: lower-case hexadecimal digits without padding. */
export const digitsOf = (zxid: Zxid.Zxid): string => Zxid.format(zxid).slice(2)

/** The name of a log whose first transaction is `zxid`. */
export const logName = (zxid: Zxid.Zxid): string => `log.${digitsOf(zxid)}`

/** The name of a snapshot. `zxid` is the last transaction that was applied when the snapshot began. */
export const snapshotName = (zxid: Zxid.Zxid): string => `snapshot.${digitsOf(zxid)}`

/** The suffix of a file that is being written, or whose writing was interrupted by a crash. */
const temporaryEnding = ".tmp"

/**
 * The name under which a file is written before it is renamed. The temporary name of a snapshot has no dot before the zxid, because
 * ZooKeeper regards every file whose name begins with `snapshot.` as a snapshot.
 */
export const temporaryName = (name: string): string => `${name.replace(/^snapshot\./, "snapshot-")}${temporaryEnding}`

/**
 * True for a temporary file, which can be incomplete. Of all temporary files, recovery reads only the epoch files, to complete their
 * creation if a crash interrupted it. A file that a repair has moved aside is no longer temporary.
 */
export const isTemporary = (name: string): boolean => name.endsWith(temporaryEnding) && !name.startsWith("damaged-")

/** The name for a snapshot that recovery must not use. Apache ZooKeeper would read every file whose name begins with `snapshot.`. */
export const unusedName = ({ name }: { readonly name: string }): string => `unused-${name}`

/** The name of the marker file that exists while a received snapshot replaces all other snapshots and logs. */
export const replacementMarkerName = (zxid: Zxid.Zxid): string => `replacing-${digitsOf(zxid)}`

/** The zxids in all names that consist of this prefix and `digitsOf` a zxid. */
export const zxidsIn = (names: readonly string[], prefix: string): readonly Zxid.Zxid[] =>
  names.flatMap((name) => {
    const digits = name.startsWith(prefix) ? name.slice(prefix.length) : ""
    return (/^(?:0|[1-9a-f][0-9a-f]{0,15})$/.test(digits) ? Zxid.parse(`0x${digits}`) : undefined) ?? []
  })

/** The zxids of received snapshots whose installation was not finished. */
export const unfinishedReplacements = (names: readonly string[]): readonly Zxid.Zxid[] => zxidsIn(names, "replacing-")

const snapshotPattern = /^snapshot\.([0-9a-fA-F]{1,16})(?:\.(gz|snappy))?$/
const logPattern = /^log\.([0-9a-fA-F]{1,16})$/

/** The snapshots among file names, the newest first. Ignores all other names. */
export const snapshotsIn = (names: readonly string[]): readonly SnapshotName[] =>
  names
    .flatMap((name): readonly SnapshotName[] => {
      const [, digits, compression] = snapshotPattern.exec(name) ?? []
      const zxid = digits === undefined ? undefined : Zxid.parse(`0x${digits}`)
      return zxid === undefined ? [] : [{ name, zxid, compression: (compression as Compression | undefined) ?? "none" }]
    })
    .sort((a, b) => Zxid.compare(b.zxid, a.zxid))

/** The logs among file names, the oldest first. Ignores all other names. */
export const logsIn = (names: readonly string[]): readonly LogName[] =>
  names
    .flatMap((name): readonly LogName[] => {
      const [, digits] = logPattern.exec(name) ?? []
      const zxid = digits === undefined ? undefined : Zxid.parse(`0x${digits}`)
      return zxid === undefined ? [] : [{ name, zxid }]
    })
    .sort((a, b) => Zxid.compare(a.zxid, b.zxid))

/**
 * The logs that can contain transactions after `zxid`, the oldest first: every log that begins after `zxid`, and the last log that begins
 * at or before `zxid`.
 */
export const logsAfter = (zxid: Zxid.Zxid, logs: readonly LogName[]): readonly LogName[] => {
  const before = logs.findLastIndex((one) => Zxid.compare(one.zxid, zxid) <= 0)
  return logs.slice(Math.max(before, 0))
}

/** The bytes of a file, or the reason why the disk could not read them. */
type Content = Uint8Array | { readonly unreadable: string }

/** One folder. */
export type Directory = {
  readonly names: readonly string[]
  /** Reads one of the files. Called only when the content of a file is needed, possibly several times for the same file. */
  readonly read: (name: string) => Content
}

/** The folders version-2 of dataDir and of dataLogDir. Both are the same value if dataLogDir is not set. */
export type Directories = Readonly<Record<Folder, Directory>>

/** The file names in both folders, without the function that reads the files. Both are the same value if dataLogDir is not set. */
export type FileNames = Readonly<Record<Folder, Pick<Directory, "names">>>

/** The folders of a server without a separate dataLogDir. */
export const oneDirectory = (directory: Directory): Directories => ({ data: directory, log: directory })

/** A folder whose files are in memory. */
export const directoryOf = (files: ReadonlyMap<string, Uint8Array>): Directory => ({
  names: [...files.keys()],
  read: (name) => files.get(name) ?? { unreadable: "there is no such file" },
})

/** A defect that prevents the use of a server's files. */
export type Refusal = {
  readonly _tag: "Refused"
  readonly file: FileName
  /** The position of the defect in the file, in bytes; undefined if the defect concerns the whole file. */
  readonly offset: number | undefined
  /** The number of the log entry, beginning with 1. */
  readonly record: number | undefined
  /** The defect, as a clause. */
  readonly what: string
  /** The advice for the operator, as a clause. */
  readonly remedy: string
  /** True if the files can be intact, and an operator has to correct their setup. Data from other servers would not help. */
  readonly isMistake?: true
}

/** Formats the file, the position and the defect of a refusal as a clause. */
export const defectText = ({ file, offset, record, what }: Refusal): string => {
  const position = [offset === undefined ? [] : [`offset ${offset}`], record === undefined ? [] : [`record ${record}`]].flat()
  return `${file.name}${position.length === 0 ? "" : `, ${position.join(", ")}`}: ${what}`
}

/** Formats a refusal in one line. */
export const refusalText = (refusal: Refusal): string => `${defectText(refusal)}; ${refusal.remedy}`

/** The remedy for damaged files. */
export const restoreAdvice = "restore a backup, or let the other servers of an ensemble repair this one: start it with autoRepair=true"

/**
 * Requests the bytes of a file from an offset on. Each file is read from beginning to end. With `isGzip`, the bytes and the offset are
 * those of the decompressed content.
 */
export type FileRequest = { readonly file: FileName; readonly offset: number; readonly isGzip: boolean }

/** A generator that reads files: it yields requests and receives bytes. */
export type FileReading<A> = Reading<A, FileRequest>

/**
 * The error for an unreadable file, with the reason as message. The code that answers the requests throws it into the reading generator.
 */
export class Unreadable extends Error {}

/** The error for a compressed file that ends too early, as after a crash while it was written. */
export class Incomplete extends Unreadable {}

/** The error for a file that this process may not read, or for which the process lacks resources. The file can be intact. */
export class Inaccessible extends Unreadable {}

/** The error for a file that cannot be read; `why` is the system's error code. */
export const unreadable = (why: string): Unreadable =>
  new (["EACCES", "EPERM", "EMFILE", "ENFILE", "ENOMEM"].includes(why) ? Inaccessible : Unreadable)(`the file cannot be read (${why})`)

/** The error for a .gz file with invalid content. */
export const notGzip = (): Unreadable => new Unreadable("the file is not valid gzip")

/** An input that reads a file. */
export const fileInput = (file: FileName): Input<FileRequest> => inputFrom((offset) => ({ file, offset, isGzip: false }))

/**
 * Decompresses gzip; returns undefined for invalid input. The caller provides this function, because src/store uses no modules of
 * Node.js.
 */
export type Gunzip = (bytes: Uint8Array) => Uint8Array | undefined

/** Runs a reading generator with files in memory. */
export const readFiles = <A>(directories: Directories, reading: FileReading<A>, gunzip: Gunzip = () => undefined): A => {
  let unpacked: { readonly name: string; readonly bytes: Uint8Array } | undefined
  const contentOf = ({ file: { folder, name }, isGzip }: FileRequest): Uint8Array | Unreadable => {
    if (isGzip && unpacked?.name === name) return unpacked.bytes
    const content = directories[folder].read(name)
    if (!(content instanceof Uint8Array)) return unreadable(content.unreadable)
    if (!isGzip) return content
    const bytes = gunzip(content)
    if (bytes === undefined) return notGzip()
    unpacked = { name, bytes }
    return bytes
  }
  let step = reading.next()
  while (step.done !== true) {
    const content = contentOf(step.value)
    step = content instanceof Unreadable ? reading.throw(content) : reading.next(content.subarray(step.value.offset))
  }
  return step.value
}
