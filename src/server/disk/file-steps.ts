/**
 * Executes the file operations that src/store/storage plans as lists of steps. The last written file stays open, because the next step usually
 * writes to the same file. Worker threads make all system calls, so that a server continues while its disk hangs.
 */
import type { FileHandle } from "node:fs/promises"
import { constants } from "node:os"
import { join, sep } from "node:path"
import { type Files, privateMode } from "../../platform/files.ts"
import type { FlushThread, Write } from "../../platform/flush-thread.ts"
import type { FileName, FileStep, Folder } from "../../store/storage/file-step.ts"
import { sectorBytes } from "../../store/storage/torn-tail.ts"
import type { System } from "../system/system.ts"
import { fileWaits, type FileWaits } from "./file-waits.ts"
import { syncFolder } from "./folders.ts"

/** The paths of the folder for snapshots (`data`) and of the folder for logs (`log`). */
export type Folders = Readonly<Record<Folder, string>>

export type Disk = {
  /** Executes the steps in order. If one fails, rejects with the system's error, and does not execute the later ones. */
  readonly run: (steps: Iterable<FileStep>) => Promise<void>
  /** Does the same as `run`, but sooner if the steps write to the open file and then sync it. */
  readonly flush: (steps: readonly FileStep[]) => Promise<void>
  /** Removes a file if it exists. */
  readonly remove: (file: FileName) => Promise<void>
  readonly close: () => Promise<void>
}

/** Called when the disk has no space for this file. Resolves with true if another attempt may succeed. */
export type FreeSpace = (file?: FileName) => Promise<boolean>

/** The code of a system error. Node.js knows an exceeded quota (EDQUOT) only by its number. */
export const errorCodeOf = (error: unknown): string | undefined => {
  const { code, errno } = error as NodeJS.ErrnoException
  return errno === -constants.errno.EDQUOT ? "EDQUOT" : code
}

/** True if the disk, or the quota of this user, has no space left. */
export const isFull = (error: unknown): error is Error => ["ENOSPC", "EDQUOT"].includes(errorCodeOf(error) ?? "")

const isMissingFile = (error: unknown): boolean => (error as NodeJS.ErrnoException).code === "ENOENT"

/** Writes bytes at an offset, and returns their number. Uses the callback API, like `datasync`. */
const writeAt = (files: Files, { fd }: FileHandle, bytes: Uint8Array, from: number, length: number, offset: number): Promise<number> =>
  new Promise((resolve, reject) =>
    files.fs.write(fd, bytes, from, length, offset, (error, count) => (error === null ? resolve(count) : reject(error))),
  )

/** Syncs a file. Uses the callback API, because the promise of `FileHandle.datasync` resolves 10 µs later, which adds to each write. */
const datasync = (files: Files, { fd }: FileHandle): Promise<void> =>
  new Promise((resolve, reject) => files.fs.fdatasync(fd, (error) => (error === null ? resolve() : reject(error))))

/**
 * Writes all bytes, because one system call may write only a part. If that part ends within a sector, the rest of the sector is synced before
 * later sectors are written. Otherwise, a power loss could take only the end of this sector, and the next start would report damage: see
 * `isTorn`. The first `done` bytes are written already.
 */
const writeAll = async (files: Files, handle: FileHandle, bytes: Uint8Array, offset: number, done = 0): Promise<void> => {
  let written = done
  while (written < bytes.length) {
    const filled = written === 0 ? 0 : (offset + written) % sectorBytes
    const left = Math.min(bytes.length - written, filled === 0 ? Number.POSITIVE_INFINITY : sectorBytes - filled)
    written += await writeAt(files, handle, bytes, written, left, offset + written)
    if (filled !== 0 && written < bytes.length) await datasync(files, handle)
  }
}

/** Reads the bytes from `from` up to `to`, and writes the same bytes again, because their last sync may have failed. */
const writeAgain = async (
  { files, sizes }: System,
  handle: FileHandle,
  { from, to }: { readonly from: number; readonly to: number },
): Promise<void> => {
  const part = new Uint8Array(Math.min(sizes.rewrittenBytes, to - from))
  for (let at = from; at < to;) {
    const { bytesRead } = await handle.read(part, 0, Math.min(part.length, to - at), at)
    if (bytesRead === 0) return
    await writeAll(files, handle, part.subarray(0, bytesRead), at)
    at += bytesRead
  }
}

/** Completes a flush of which the flush thread has written only this many bytes. */
const completeFlush = async (files: Files, handle: FileHandle, writes: readonly Write[], written: number): Promise<void> => {
  let done = written
  for (const { bytes, offset } of writes) {
    await writeAll(files, handle, bytes, offset, Math.min(done, bytes.length))
    done = Math.max(0, done - bytes.length)
  }
  await datasync(files, handle)
}

/** A thread costs memory, and time for its start. So only a log gets one, after this many flushes. */
const flushesBeforeThread = 50

/** The names of the steps for operators. */
const operations: Readonly<Record<FileStep["_tag"], string>> = {
  Create: "creation",
  WriteAt: "write",
  Truncate: "truncation",
  Datasync: "fdatasync",
  Rename: "renaming",
  Unlink: "removal",
  SyncDirectory: "fsync",
}

/**
 * Creates an executor for these folders. `waits` records each step while it runs. Only a server that `isAlone` polls for the end of a flush: members
 * that share a machine would take the processors from each other. (Spec: Proceed in module Recovery.)
 */
export const diskOver = (
  folders: Folders,
  system: System,
  waits: FileWaits = fileWaits(),
  isAlone = false,
  freeSpace?: FreeSpace,
  folderUnsynced?: (path: string) => void,
): Disk => {
  const { files } = system
  /** The bytes that the next sync has to write. */
  let unsyncedBytes = 0
  let opened: { readonly file: FileName; readonly handle: FileHandle } | undefined
  let flushes = 0
  let thread: FlushThread | undefined
  const pathOf = ({ folder, name }: FileName): string => join(folders[folder], name)
  /** Every flush needs the path for messages, and `join` is slow. */
  const shownPathOf = ({ folder, name }: FileName): string => `${folders[folder]}${sep}${name}`
  /** The handle of the file if it is open. Both folders can be the same. */
  const openHandleOf = ({ folder, name }: FileName): FileHandle | undefined =>
    opened?.file.name === name && folders[opened.file.folder] === folders[folder] ? opened.handle : undefined

  const close = async (): Promise<void> => {
    const { handle } = opened ?? {}
    opened = undefined
    await handle?.close()
  }
  const openAs = async (file: FileName, flags: "r+" | "wx+"): Promise<FileHandle> => {
    await close()
    opened = { file, handle: await files.promises.open(pathOf(file), flags, privateMode) }
    return opened.handle
  }
  const closeIfOpen = async (file: FileName): Promise<void> => {
    if (openHandleOf(file) !== undefined) await close()
  }

  const remove = async (file: FileName): Promise<void> => {
    await closeIfOpen(file)
    await files.promises.unlink(pathOf(file)).catch((error: unknown) => {
      if (!isMissingFile(error)) throw error
    })
  }

  const execute = async (step: FileStep): Promise<void> => {
    switch (step._tag) {
      case "Create":
        await remove(step.file)
        return void (await openAs(step.file, "wx+"))
      case "WriteAt":
        return writeAll(files, openHandleOf(step.file) ?? (await openAs(step.file, "r+")), step.bytes, step.offset)
      case "Truncate":
        return files.promises.truncate(pathOf(step.file), step.size)
      case "Datasync": {
        const handle = openHandleOf(step.file) ?? (await openAs(step.file, "r+"))
        if (step.unsure !== undefined) await writeAgain(system, handle, step.unsure)
        return datasync(files, handle)
      }
      case "Rename":
        await closeIfOpen(step.file)
        return files.promises.rename(pathOf(step.file), pathOf({ ...step.file, name: step.to }))
      case "Unlink":
        await closeIfOpen(step.file)
        return files.promises.unlink(pathOf(step.file))
      case "SyncDirectory":
        return syncFolder(folders[step.folder], files, folderUnsynced)
    }
  }

  const run = async (steps: Iterable<FileStep>): Promise<void> => {
    for (const step of steps) {
      const path = step._tag === "SyncDirectory" ? folders[step.folder] : shownPathOf(step.file)
      if (step._tag === "WriteAt") unsyncedBytes += step.bytes.length
      try {
        await waits.during(operations[step._tag], path, execute(step), unsyncedBytes)
      } catch (error) {
        if (step._tag === "SyncDirectory" || !isFull(error) || (await freeSpace?.(step.file)) !== true) throw error
        // A failed sync can lose the writes of earlier steps, which only the caller can repeat.
        if ((error as NodeJS.ErrnoException).syscall === "fdatasync") throw error
        await waits.during(operations[step._tag], path, execute(step), unsyncedBytes)
      }
      if (step._tag === "Datasync" || step._tag === "Create") unsyncedBytes = 0
    }
  }

  const flush = async (steps: readonly FileStep[]): Promise<void> => {
    flushes += 1
    if (flushes === flushesBeforeThread) thread = files.startFlushThread(isAlone)
    const last = steps.at(-1)
    if (thread === undefined || last?._tag !== "Datasync" || last.unsure !== undefined) return run(steps)
    const handle = openHandleOf(last.file)
    const writes = steps.filter((step) => step._tag === "WriteAt").filter(({ file }) => openHandleOf(file) === handle)
    const flushed = handle === undefined || writes.length < steps.length - 1 ? undefined : thread.flush(handle.fd, writes)
    if (handle === undefined || flushed === undefined) return run(steps)
    const total = writes.reduce((sum, { bytes }) => sum + bytes.length, 0)
    const completed = flushed.then((written) => (written < total ? completeFlush(files, handle, writes, written) : undefined))
    await waits.during("write or fdatasync", shownPathOf(last.file), completed, total)
  }

  return {
    run,
    flush,
    remove: (file) => waits.during(operations.Unlink, shownPathOf(file), remove(file)),
    close: async () => {
      await thread?.close()
      await close()
    },
  }
}
