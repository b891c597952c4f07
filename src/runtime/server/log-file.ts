/** A log file that is rotated by size. (Apache: RollingFileAppender.) */
import { closeSync, existsSync, fstatSync, openSync, renameSync, rmSync, writeSync } from "node:fs"
import { dirname } from "node:path"
import { makeFolder } from "../disk/folders.ts"

/** Writes the complete text, because one system call may write only a part. @throws system errors */
export const writeAll = (file: number, text: string): number => {
  const bytes = Buffer.from(text)
  for (let written = 0; written < bytes.length;) written += writeSync(file, bytes, written)
  return bytes.length
}

/**
 * Renames the log file to `.1`, `.1` to `.2` and so on. Keeps `kept` renamed files. Has no effect if an operator or another program has
 * deleted or renamed the log file.
 */
const shift = (path: string, kept: number): void => {
  if (!existsSync(path)) return
  if (kept === 0) return rmSync(path, { force: true })
  for (let number = kept - 1; number >= 1; number -= 1)
    if (existsSync(`${path}.${number}`)) renameSync(`${path}.${number}`, `${path}.${number + 1}`)
  renameSync(path, `${path}.1`)
}

/**
 * Opens a log file for appending. The file is rotated before it exceeds `bytesMax`. If the rotation fails, the file continues to grow.
 * @throws system errors of opening. `write` throws system errors of writing
 */
export const openLogFile = (path: string, { bytesMax, keptFiles }: { readonly bytesMax: number; readonly keptFiles: number }) => {
  makeFolder(dirname(path))
  let file = openSync(path, "a")
  let size = fstatSync(file).size
  const rotate = (): void => {
    // Another program, such as logrotate, may have truncated the file.
    size = fstatSync(file).size
    if (size === 0) return
    try {
      shift(path, keptFiles)
      makeFolder(dirname(path))
      const next = openSync(path, "a")
      closeSync(file)
      file = next
      size = fstatSync(file).size
    } catch {
      size = 0
    }
  }
  return {
    write: (text: string): void => {
      if (size + text.length > bytesMax) rotate()
      size += writeAll(file, text)
    },
    close: (): void => closeSync(file),
  }
}
