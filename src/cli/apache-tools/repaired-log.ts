/** Writes the repaired copy of a log. For an undamaged log, this copy is identical to the copy that Apache's tool writes. */
import { durableMark, durableMarkAt, headerBytes, readMark, writeEntry } from "../../storage/log-entry.ts"
import { defaultPreallocBytes, paddedSize } from "../../storage/log-writer.ts"
import type { LogRecord } from "./log-records.ts"
import { newFile } from "./new-file.ts"

export type RepairedLog = {
  /** Adds an entry. With `isFixed`, replaces its checksum by the correct one. */
  readonly add: (record: LogRecord, isFixed: boolean) => void
  /** Completes the file. `end` is the offset after the last entry. */
  readonly finish: (end: number) => void
  /** Removes the file unless it is complete. */
  readonly close: () => void
}

/** Creates a file with this header. */
export const repairedLog = (path: string, header: Uint8Array): RepairedLog => {
  const file = newFile(path)
  file.write(header)
  let size = headerBytes
  return {
    add: ({ entry, txn }, isFixed) => {
      size = paddedSize(file.length(), size, defaultPreallocBytes)
      const written = isFixed ? new Uint8Array(entry.length) : entry
      if (isFixed) writeEntry(written, 0, txn)
      file.write(written)
    },
    finish: (end) => {
      // The durable mark in the header is the offset up to which the log was flushed. A server refuses a log if its last valid entry ends
      // before this offset and only zeros follow. So the mark in the copy is at most `end`.
      const { durable } = readMark(new DataView(header.buffer, header.byteOffset))
      file.overwrite(durableMark(Math.min(durable, end)), durableMarkAt)
      file.finish(size)
    },
    close: file.close,
  }
}
