/** Reads configuration files, and converts system errors to readable reasons. */
import { type Files, nodeFiles } from "./files.ts"

/** The maximum size of a configuration file, in bytes. A larger file must be something else, such as a log or a device. */
const textBytesMax = 1_048_576

const reasons: Readonly<Record<string, string>> = {
  ENOENT: "there is no such file",
  ENOTDIR: "there is no such file",
  EACCES: "cannot be read by this user",
  EISDIR: "is a folder",
}

/** The reason why a file cannot be read. */
type Unreadable = { readonly wrong: string; readonly isAbsent: boolean }

const unreadable = (error: unknown): Unreadable => {
  const { code = "", message } = error as NodeJS.ErrnoException
  return { wrong: reasons[code] ?? `cannot be read (${message})`, isAbsent: code === "ENOENT" || code === "ENOTDIR" }
}

const tooLong = (bytesMax: number): Unreadable => ({ wrong: `is longer than ${bytesMax} bytes`, isAbsent: false })

/** The usual size of the pieces in which a file is read. */
export const filePieceBytes = 65_536

/** The part of a server's system that reads files. */
type FileAccess = { readonly files: Files; readonly sizes: { readonly filePieceBytes: number } }

/** The files of Node.js. */
export const nodeAccess: FileAccess = { files: nodeFiles, sizes: { filePieceBytes } }

/** Reads a file up to a size limit, or returns the reason why it cannot be read. A running server must use `readBytesLater`. */
export const readBytes = (path: string, { files, sizes }: FileAccess, bytesMax = textBytesMax): Buffer<ArrayBuffer> | Unreadable => {
  try {
    const file = files.fs.openSync(path, "r")
    try {
      const pieces: Buffer[] = []
      for (let length = 0; length <= bytesMax;) {
        const piece = Buffer.allocUnsafe(sizes.filePieceBytes)
        const read = files.fs.readSync(file, piece)
        if (read === 0) return Buffer.concat(pieces)
        pieces.push(piece.subarray(0, read))
        length += read
      }
      return tooLong(bytesMax)
    } finally {
      files.fs.closeSync(file)
    }
  } catch (error) {
    return unreadable(error)
  }
}

/** Like `readBytes`, but does not block the main thread if the volume hangs. */
export const readBytesLater = async (
  path: string,
  { files, sizes }: FileAccess,
  bytesMax = textBytesMax,
): Promise<Buffer<ArrayBuffer> | Unreadable> => {
  try {
    const file = await files.promises.open(path, "r")
    try {
      const pieces: Buffer[] = []
      for (let length = 0; length <= bytesMax;) {
        const piece = Buffer.allocUnsafe(sizes.filePieceBytes)
        const { bytesRead } = await file.read(piece, 0, sizes.filePieceBytes, null)
        if (bytesRead === 0) return Buffer.concat(pieces)
        pieces.push(piece.subarray(0, bytesRead))
        length += bytesRead
      }
      return tooLong(bytesMax)
    } finally {
      await file.close()
    }
  } catch (error) {
    return unreadable(error)
  }
}

/** The byte-order marks of Unicode encodings. */
const marks: readonly { readonly bytes: readonly number[]; readonly encoding: string }[] = [
  { bytes: [0xef, 0xbb, 0xbf], encoding: "utf-8" },
  { bytes: [0xff, 0xfe], encoding: "utf-16le" },
  { bytes: [0xfe, 0xff], encoding: "utf-16be" },
]

const markOf = (bytes: Buffer): string | undefined =>
  marks.find(({ bytes: mark }) => mark.every((byte, index) => bytes[index] === byte))?.encoding

/** True if the text begins with a byte-order mark. */
export const isMarked = (bytes: Buffer): boolean => markOf(bytes) !== undefined

/** Decodes a text according to its byte-order mark. Without one, tries UTF-8, and then ISO-8859-1, which ZooKeeper always uses. */
export const textOf = (bytes: Buffer): string => {
  const marked = markOf(bytes)
  if (marked !== undefined) return new TextDecoder(marked).decode(bytes)
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(bytes)
  } catch {
    return bytes.toString("latin1")
  }
}

/** Returns the text of a file, or the reason why it cannot be read. */
export type ReadFile = (path: string) => string | { readonly wrong: string }

/** Creates the function that reads the files whose paths are in the configuration. */
export const textReaderOf =
  (access: FileAccess): ReadFile =>
  (path) => {
    const found = readBytes(path, access)
    return "wrong" in found ? found : textOf(found)
  }

/** Reads a text file with Node.js. */
export const readNamed: ReadFile = textReaderOf(nodeAccess)
