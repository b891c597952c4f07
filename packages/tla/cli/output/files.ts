/** Writes result files. */
import { accessSync, closeSync, constants, openSync, writeFileSync, writeSync } from "node:fs"
import { dirname } from "node:path"

/** A file that cannot be written. */
export class OutputError extends Error {
  override readonly name = "OutputError"
}

const reasons: Readonly<Record<string, string>> = {
  ENOENT: "its folder does not exist",
  ENOSPC: "the disk is full",
  EACCES: "permission denied",
  EROFS: "the disk is read-only",
  EISDIR: "it is a folder",
  EDQUOT: "the quota of the disk is used up",
}

/** The reason of an error of the file system. */
export const reasonOf = (error: unknown): string => {
  const code = error instanceof Error && "code" in error ? String(error.code) : ""
  return reasons[code] ?? (error instanceof Error ? error.message : String(error))
}

const attempt = <T>(path: string, run: () => T): T => {
  try {
    return run()
  } catch (error) {
    throw new OutputError(`cannot write ${path}: ${reasonOf(error)}`)
  }
}

/** Fails if the folder of a file does not exist or cannot be written, so that a long search does not end without its file. */
export const checkFolder = (path: string): void => attempt(path, () => accessSync(dirname(path), constants.W_OK))

/** Writes a complete file. */
export const writeWhole = (path: string, content: string | Uint8Array): void => attempt(path, () => writeFileSync(path, content))

/** A file that is written in parts. */
export type PartialFile = { readonly write: (text: string) => void; readonly end: () => void }

/** The size of the pieces in which a file is written, in characters. */
const pieceLength = 1 << 16

/** Opens a file, and empties it. */
export const openFile = (path: string): PartialFile => {
  const descriptor = attempt(path, () => openSync(path, "w"))
  let pending = ""
  const flush = (): void => {
    const bytes = Buffer.from(pending)
    pending = ""
    for (let done = 0; done < bytes.length;) done += attempt(path, () => writeSync(descriptor, bytes, done))
  }
  return {
    write: (text) => {
      pending += text
      if (pending.length >= pieceLength) flush()
    },
    end: () => {
      flush()
      closeSync(descriptor)
    },
  }
}
