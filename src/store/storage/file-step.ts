/**
 * Disk operations as data. A storage operation is a list of steps that src/server/disk carries out in order. A crash can happen
 * between any two steps, or within one.
 *
 * The order of the steps relies on these assumptions: a sector of 512 bytes is written completely or not at all; a rename is atomic; fdatasync makes the
 * content and the size of a file durable, and the sync of a folder the names in it; and killing the process does not interrupt a write of eight bytes.
 */
import type { Sizes } from "../../base/sizes.ts"

/** The two data folders of a server: version-2 of dataDir and of dataLogDir. They can be the same folder. */
export type Folder = "data" | "log"

/** A file, by folder and name. */
export type FileName = { readonly folder: Folder; readonly name: string }

/** One step. It succeeds or fails as a whole, except that a crash can leave a write incomplete. */
export type FileStep =
  /** Creates an empty file. Removes an existing file of this name first, so that none of its content remains. */
  | { readonly _tag: "Create"; readonly file: FileName }
  /** Writes bytes at an offset, and extends the file if necessary. */
  | { readonly _tag: "WriteAt"; readonly file: FileName; readonly offset: number; readonly bytes: Uint8Array }
  /** Truncates a file to `size` bytes. */
  | { readonly _tag: "Truncate"; readonly file: FileName; readonly size: number }
  /**
   * Flushes a file's content and size to the disk (fdatasync). Its name becomes durable with `SyncDirectory`. Before the flush, the bytes
   * in `unsure` are written again. Their last sync may have failed: Linux then regards them as written, and no later sync writes them.
   */
  | { readonly _tag: "Datasync"; readonly file: FileName; readonly unsure?: { readonly from: number; readonly to: number } }
  /** Renames a file within its folder, atomically, and replaces an existing file of that name. */
  | { readonly _tag: "Rename"; readonly file: FileName; readonly to: string }
  | { readonly _tag: "Unlink"; readonly file: FileName }
  /** Makes the current file names of a folder durable. */
  | { readonly _tag: "SyncDirectory"; readonly folder: Folder }

/** A file in dataDir: a snapshot or an epoch file. */
export const inData = (name: string): FileName => ({ folder: "data", name })

/** A file in dataLogDir: a log. */
export const inLog = (name: string): FileName => ({ folder: "log", name })

/** Constructors of the steps. */
export const create = (file: FileName): FileStep => ({ _tag: "Create", file })
export const writeAt = (file: FileName, offset: number, bytes: Uint8Array): FileStep => ({ _tag: "WriteAt", file, offset, bytes })
export const truncateTo = (file: FileName, size: number): FileStep => ({ _tag: "Truncate", file, size })
export const datasync = (file: FileName): FileStep => ({ _tag: "Datasync", file })
/** Like `datasync`, but first writes the bytes from `from` up to `to` again, because their last sync may have failed. */
export const datasyncAgain = (file: FileName, from: number, to: number): FileStep => ({ _tag: "Datasync", file, unsure: { from, to } })
export const rename = (file: FileName, to: string): FileStep => ({ _tag: "Rename", file, to })
export const unlink = (file: FileName): FileStep => ({ _tag: "Unlink", file })
export const syncDirectory = (folder: Folder): FileStep => ({ _tag: "SyncDirectory", folder })

/**
 * Writes the next part of a large file, and syncs the file regularly. While the disk flushes a whole snapshot at once, clients would wait for
 * the logs of all servers on this disk.
 */
export const writePart = (
  file: FileName,
  offset: number,
  bytes: Uint8Array,
  { syncedPartBytes }: Sizes["storage"],
): readonly FileStep[] => {
  const isDue = Math.floor(offset / syncedPartBytes) < Math.floor((offset + bytes.length) / syncedPartBytes)
  return isDue ? [writeAt(file, offset, bytes), datasync(file)] : [writeAt(file, offset, bytes)]
}

/** Replaces a file atomically, also across a power loss: writes a temporary file, then renames it. */
export const replaceFile = (file: FileName, temporary: string, bytes: Uint8Array): readonly FileStep[] => {
  const written = { ...file, name: temporary }
  return [create(written), writeAt(written, 0, bytes), datasync(written), rename(written, file.name), syncDirectory(file.folder)]
}

/** Replaces empty files in dataDir, whose names are their information, by the one with the name `wanted`, or by none. Does not sync. */
export const renewRecord = (records: readonly string[], wanted: string | undefined): readonly FileStep[] => {
  const removal = records.filter((name) => name !== wanted).map((name) => unlink(inData(name)))
  if (wanted === undefined || records.includes(wanted)) return removal
  return [records[0] === undefined ? create(inData(wanted)) : rename(inData(records[0]), wanted), ...removal.slice(1)]
}

/** Adds the sync of dataDir to steps that change names in it, unless there are none. */
export const durably = (steps: readonly FileStep[]): readonly FileStep[] => (steps.length === 0 ? [] : [...steps, syncDirectory("data")])
