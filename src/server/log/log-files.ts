/**
 * Writes log lines to files and to the standard output. Lines wait in memory for a worker thread, so that a hanging volume or a pipe that nobody
 * reads stops no server. Lines that cannot be written are counted, and reported when the output works again.
 */
import type { FileHandle } from "node:fs/promises"
import { dirname } from "node:path"
import { type Files, privateMode } from "../../platform/files.ts"
import type { ServerSizes } from "../system/sizes.ts"
import type { System } from "../system/system.ts"

export type LogWriter = {
  /** Adds text that ends with a line end. Never waits, and never throws. */
  readonly write: (text: string) => void
  /** Resolves when all lines are written or lost, which can take for ever. */
  readonly flush: () => Promise<void>
}

/** The pause before the next attempt to write to a full pipe, in ms. */
const retryMs = 5

/** Writes all bytes, because one system call may write only a part. */
const writeAll = (descriptor: number, bytes: Buffer, { files, clock }: System): Promise<void> =>
  new Promise((resolve, reject) => {
    const from = (at: number): void =>
      files.fs.write(descriptor, bytes, at, bytes.length - at, null, (error, written) => {
        if (error?.code === "EAGAIN") clock.setTimeout(() => from(at), retryMs).unref()
        else if (error !== null) reject(error)
        else if (at + written < bytes.length) from(at + written)
        else resolve()
      })
    from(0)
  })

/** Creates a writer that calls `append` with one batch of lines at a time. `room` is the length up to which lines may share a batch. */
const writerOver = (
  sizes: ServerSizes,
  append: (bytes: Buffer) => Promise<void>,
  room: () => number = () => sizes.logBatchLengthMax,
): LogWriter => {
  /** A report of lost lines counts as these lines. */
  const waiting: { readonly text: string; readonly lines: number }[] = []
  let waitingLength = 0
  let lost = 0
  let reason = ""
  let writing: Promise<void> | undefined

  const lose = (lines: number, why: string): void => {
    lost += lines
    reason = why
  }
  const writeWaiting = async (): Promise<void> => {
    while (waiting.length > 0) {
      let left = Math.min(room(), sizes.logBatchLengthMax)
      const end = waiting.findIndex(({ text }) => (left -= text.length) < 0)
      const batch = waiting.splice(0, end === -1 ? waiting.length : Math.max(1, end))
      const text = batch.map((one) => one.text).join("")
      waitingLength -= text.length
      await append(Buffer.from(text)).catch((error: Error) =>
        lose(
          batch.reduce((sum, { lines }) => sum + lines, 0),
          error.message,
        ),
      )
    }
    writing = undefined
  }
  return {
    write: (line) => {
      if (waitingLength > sizes.waitingLogLengthMax) return lose(1, "the output has taken nothing for too long")
      const text = lost === 0 ? line : `${lost} lines of this log are lost: ${reason}\n${line}`
      waiting.push({ text, lines: lost + 1 })
      waitingLength += text.length
      lost = 0
      writing ??= writeWaiting()
    },
    flush: async () => writing,
  }
}

/** Creates a writer for an open descriptor, such as that of the standard output. */
export const descriptorWriter = (descriptor: number, system: System): LogWriter =>
  writerOver(system.sizes, (bytes) => writeAll(descriptor, bytes, system))

const exists = (path: string, files: Files): Promise<boolean> =>
  files.promises.stat(path).then(
    () => true,
    () => false,
  )

/**
 * Renames the log file to `.1`, `.1` to `.2` and so on. Keeps `kept` renamed files. Has no effect if an operator or another program has
 * deleted or renamed the log file.
 */
const shift = async (path: string, kept: number, files: Files): Promise<void> => {
  if (!(await exists(path, files))) return
  if (kept === 0) return files.promises.rm(path, { force: true })
  for (let number = kept - 1; number >= 1; number -= 1)
    if (await exists(`${path}.${number}`, files)) await files.promises.rename(`${path}.${number}`, `${path}.${number + 1}`)
  await files.promises.rename(path, `${path}.1`)
}

/** Creates a folder and its parents. The option `recursive` never returns if the system refuses, as in /proc. */
const createFolder = async (path: string, files: Files): Promise<void> => {
  if (await exists(path, files)) return
  if (dirname(path) !== path) await createFolder(dirname(path), files)
  // Servers that start together can share this folder.
  await files.promises.mkdir(path).catch((error: NodeJS.ErrnoException) => (error.code === "EEXIST" ? undefined : Promise.reject(error)))
}

/**
 * Opens a log file for appending. The file is rotated before it exceeds `bytesMax`. If the rotation fails, the file continues to grow. (Apache:
 * RollingFileAppender.)
 * @throws system errors of opening
 */
export const openLogFile = async (
  path: string,
  { bytesMax, keptFiles }: { readonly bytesMax: number; readonly keptFiles: number },
  system: System,
): Promise<LogWriter & { readonly close: () => Promise<void> }> => {
  const { files } = system
  const openFile = async (): Promise<FileHandle> => {
    await createFolder(dirname(path), files)
    return files.promises.open(path, "a", privateMode)
  }
  let file = await openFile()
  let { size } = await file.stat()
  let isClosed = false

  const rotate = async (): Promise<void> => {
    // Another program, such as logrotate, may have truncated the file.
    ;({ size } = await file.stat())
    if (size === 0) return
    try {
      await shift(path, keptFiles, files)
      const former = file
      file = await openFile()
      await former.close()
      ;({ size } = await file.stat())
    } catch {
      size = 0
    }
  }
  const writer = writerOver(
    system.sizes,
    async (bytes) => {
      if (size + bytes.length > bytesMax) await rotate()
      await writeAll(file.fd, bytes, system)
      size += bytes.length
    },
    () => bytesMax - size,
  )
  return {
    ...writer,
    write: (text) => (isClosed ? undefined : writer.write(text)),
    close: async () => {
      isClosed = true
      await writer.flush()
      await file.close()
    },
  }
}
