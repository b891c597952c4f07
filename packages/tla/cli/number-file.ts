/** Files of 32-bit integers. */
import { readSync, writeSync } from "node:fs"
import { DiskError, type Disk } from "../src/store/row-store.ts"
import { reasonOf } from "./output/files.ts"

const bytesOf = ({ buffer, byteOffset, byteLength }: Int32Array): Uint8Array => new Uint8Array(buffer, byteOffset, byteLength)

/** Runs an operation of a file, and names the reason if it fails. */
export const onDisk = <T>(what: string, run: () => T): T => {
  try {
    return run()
  } catch (error) {
    throw new DiskError(`${what}: ${reasonOf(error)}`)
  }
}

/** A disk that consists of one file. New numbers follow the first `length` ones, and replace all others. */
export type NumberFile = Disk & { length: number }

/** The file that `open` opens at its first use. */
export const numberFile = (open: () => number, length = 0): NumberFile => {
  let file: number | null = null
  const opened = (): number => (file ??= open())
  const result: NumberFile = {
    length,
    write: (numbers) =>
      onDisk("cannot store more states", () => {
        const bytes = bytesOf(numbers)
        const start = result.length
        for (let written = 0; written < bytes.length;)
          written += writeSync(opened(), bytes, written, bytes.length - written, start * 4 + written)
        result.length += numbers.length
        return start
      }),
    read: (position, into) =>
      onDisk("cannot read the stored states", () => {
        const bytes = bytesOf(into)
        for (let done = 0; done < bytes.length;) {
          const count = readSync(opened(), bytes, done, bytes.length - done, position * 4 + done)
          if (count === 0) throw new Error("the file is too short")
          done += count
        }
      }),
  }
  return result
}
