/**
 * Writes repaired or shortened copies of logs. For an undamaged log, the repaired copy is identical to the one that Apache's tool writes.
 * (Apache: TxnLogToolkit, LogChopper.)
 */
import { closeSync, fsyncSync, ftruncateSync, openSync, renameSync, rmSync, writeSync } from "node:fs"
import { basename, dirname, join } from "node:path"
import { privateMode } from "../../platform/files.ts"
import * as Zxid from "../../base/zxid.ts"
import { type FileReading, type FileRequest } from "../../store/storage/directory.ts"
import { durableMark, durableMarkAt, headerBytes, readMark, writeEntry, zxidOf } from "../../store/storage/log-entry.ts"
import { defaultPreallocBytes, paddedSize } from "../../store/storage/log-writer.ts"
import type { Input } from "../../wire/input.ts"
import type { Console } from "./console.ts"
import { type LogRecord, readLogFile, readRecords, type RecordsEnd } from "./log-files.ts"
import { ToolFailure, unexpectedError } from "./tool.ts"

type NewFile = {
  /** The number of bytes that were written. */
  readonly length: () => number
  readonly write: (bytes: Uint8Array) => void
  /** Writes bytes over earlier ones. */
  readonly overwrite: (bytes: Uint8Array, offset: number) => void
  /** Extends the file with zeros to this size, and renames it to its final name. */
  readonly finish: (size?: number) => void
  /** Removes the file unless it is finished. */
  readonly close: () => void
}

/** The size of the buffer that collects short writes, in bytes. */
const partBytes = 1024 * 1024

/** Creates a file. @throws the system's error */
const newFile = (path: string): NewFile => {
  // The name does not begin with `log.`, because servers would treat the file as a log. The name ends with `.tmp`, so if a crash leaves the
  // file in dataDir, a zoocheck server removes it at its next start.
  const temporary = join(dirname(path), `.${basename(path)}.tmp`)
  const file = openSync(temporary, "w", privateMode)
  let [isOpen, isFinished] = [true, false]
  let written = 0
  const part = new Uint8Array(partBytes)
  let used = 0

  const writeAll = (bytes: Uint8Array, offset: number): void => {
    for (let at = 0; at < bytes.length;) at += writeSync(file, bytes, at, bytes.length - at, offset + at)
  }
  const flush = (): void => {
    writeAll(part.subarray(0, used), written)
    written += used
    used = 0
  }
  const close = (): void => {
    if (!isOpen) return
    isOpen = false
    closeSync(file)
  }
  return {
    length: () => written + used,
    write: (bytes) => {
      if (used + bytes.length > partBytes) flush()
      if (bytes.length > partBytes) {
        writeAll(bytes, written)
        written += bytes.length
      } else {
        part.set(bytes, used)
        used += bytes.length
      }
    },
    overwrite: (bytes, offset) => {
      flush()
      writeAll(bytes, offset)
    },
    finish: (size = 0) => {
      flush()
      if (size > written) ftruncateSync(file, size)
      fsyncSync(file)
      close()
      renameSync(temporary, path)
      isFinished = true
    },
    close: () => {
      if (isFinished) return
      close()
      rmSync(temporary, { force: true })
    },
  }
}

type RepairedLog = {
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

/** Parses a number like `Long.decode`: decimal, hexadecimal with 0x or #, or octal with 0. */
const decodedZxid = (text: string): bigint | undefined => {
  const [, hexadecimal, octal, decimal] = /^\+?(?:(?:0x|#)([0-9a-f]+)|0([0-7]+)|(0|[1-9]\d*))$/i.exec(text) ?? []
  const digits = hexadecimal === undefined ? (octal === undefined ? decimal : `0o${octal}`) : `0x${hexadecimal}`
  const number = digits === undefined ? undefined : BigInt(digits)
  return number === undefined || number >= 2n ** 63n ? undefined : number
}

/** A zxid in hexadecimal, without 0x. */
const digitsOf = (zxid: Zxid.Zxid): string => Zxid.format(zxid).slice(2)

/** The message about missing transactions between two entries; undefined if there are none. */
const gapBetween = (before: Zxid.Zxid, after: Zxid.Zxid): string | undefined => {
  const isInEpoch = before.epoch === after.epoch
  if (after.counter === (isInEpoch ? before.counter + 1 : 1)) return undefined
  return `There is ${isInEpoch ? "intra" : "inter"}-epoch gap between ${digitsOf(before)} and ${digitsOf(after)}\n`
}

/** The defect after the copied entries; undefined if there is none. */
const defectAt = (why: RecordsEnd["why"], isExceeded: boolean): string | undefined => {
  if (why === "length") return "an entry has an impossible length"
  return why === "end" || isExceeded ? undefined : "Last transaction was partial."
}

/** Copies the entries up to a zxid. Creates the new file only if the log contains a transaction with this zxid. */
function* chop(path: string, input: Input<FileRequest>, { out, err }: Console, last: Zxid.Zxid): FileReading<void> {
  const target = `${path}.chopped${(BigInt(last.epoch) << 32n) | BigInt(last.counter)}`
  const file = newFile(target)
  const fail = (reason: string): void => out(`Got exception: ${reason}\n`)
  let before: Zxid.Zxid | undefined
  let count = 0
  let hasLast = false
  let isExceeded = false
  let wrongSum: string | undefined
  try {
    file.write(input.bytes.slice(0, headerBytes))
    const { why } = yield* readRecords(input, ({ txn, entry, stored, actual, hasEnd }) => {
      if (stored !== actual) wrongSum = `CRC doesn't match ${stored} vs ${actual}`
      if (wrongSum !== undefined || !hasEnd) return false
      const zxid = zxidOf(txn)
      out((before && gapBetween(before, zxid)) ?? "")
      isExceeded = Zxid.compare(zxid, last) > 0
      if (isExceeded) return false
      hasLast ||= Zxid.equal(zxid, last)
      file.write(entry)
      before = zxid
      count += 1
      return true
    })
    const defect = wrongSum ?? defectAt(why, isExceeded)
    if (defect !== undefined) {
      fail(defect)
      if (!hasLast) return
      file.finish()
      return err(`${path}: damage follows the transaction ${Zxid.format(last)}; ${target} is complete\n`)
    }
    if (isExceeded)
      out(hasLast ? `Chopping at ${digitsOf(last)} new log has ${count} records\n` : `This log does not contain zxid ${digitsOf(last)}\n`)
    else out(`EOF reached after ${count} txns.\n`)
    // If the log ends with the requested zxid, nothing is cut off, but the new file is created anyway, with the whole log.
    if (hasLast) file.finish()
    if (!hasLast || !isExceeded) fail(`Failed to chop ${basename(path)}`)
  } finally {
    file.close()
  }
}

/**
 * Writes the transactions of a log up to a zxid into a new file. Like Apache's tool, returns 0 even if the log does not contain the zxid.
 */
export const chopLog = async (path: string, zxid: string, console: Console): Promise<number> => {
  const number = decodedZxid(zxid)
  if (number === undefined) throw new ToolFailure(unexpectedError, `-z ${zxid}: a zxid is a number like 4294967301 or 0x100000005`)
  const last = { epoch: Number(number >> 32n), counter: Number(number & 0xffff_ffffn) }
  await readLogFile(path, console, (input) => chop(path, input, console, last))
  return 0
}
