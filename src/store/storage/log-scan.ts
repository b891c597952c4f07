/**
 * Reads the entries of a log, and reports the position and the reason of their end. (Apache: FileTxnLog.FileTxnIterator.) Accepts any
 * bytes: the first invalid entry ends the log, and the result describes its defect.
 */
import { type Input, readBytes, type Reading } from "../../wire/input.ts"
import { adler32 } from "./adler32.ts"
import {
  endMark,
  entryHeadBytes,
  headerBytes,
  logMagic,
  type LogMark,
  noMark,
  readMark,
  txnHeaderBytes,
  zxidHighAt,
  zxidLowAt,
} from "./log-entry.ts"
import { isTorn, lastUsed } from "./torn-tail.ts"

/**
 * The first invalid part of a log, and its description as a clause. `magic` and `header` are parts of the file header. `length`, `checksum`
 * and `end mark` are parts of an entry. `rest` means that the entry is incomplete, because the file ends or only zeros follow.
 */
type Defect = {
  readonly part: "magic" | "header" | "length" | "checksum" | "end mark" | "rest"
  readonly what: string
  /** The length of the transaction as the entry states it. */
  readonly length?: number
}

/** The end of a log's valid entries. */
export type LogEnd = {
  /** The offset after the last valid entry. */
  readonly offset: number
  /** The number of valid entries. */
  readonly records: number
  readonly mark: LogMark
  readonly why:
    /** The file ends after the last entry. */
    | { readonly _tag: "End" }
    /** Only preallocated zeros follow. */
    | { readonly _tag: "Padding" }
    /** An incomplete write follows, interrupted by a crash. It was never flushed, so it was never acknowledged. */
    | ({ readonly _tag: "Torn" } & Defect)
    /** Damage follows that a crash cannot cause. */
    | ({ readonly _tag: "Damaged" } & Defect)
    /** The visitor ended the scan. */
    | { readonly _tag: "Stopped" }
}

/**
 * Called for each entry with the two halves of its zxid, and the range of its transaction in `bytes`. These bytes do not change
 * later. Returns false to end the scan.
 */
export type Visit = (high: number, low: number, from: number, to: number, bytes: Uint8Array) => boolean

/** The longest transaction that is read, so that a wrong length cannot exhaust the memory. */
export const txnBytesMax = 512 * 1024 * 1024

/** The maximum number of bytes after the last entry that are kept in memory to find out why the entries end. A flush never writes more. */
const tailBytesMax = 2 * txnBytesMax

/**
 * Returns the defect of the entry at the beginning of `bytes`, or undefined for a valid entry. `left` is the number of bytes to
 * the end of the file.
 */
const defect = (bytes: Uint8Array, view: DataView, left: number): Defect | undefined => {
  if (left < entryHeadBytes) return { part: "rest", what: "the file ends within the header of an entry" }
  const length = view.getInt32(8)
  if (length === 0) return { part: "rest", what: "an entry has the length 0", length }
  const said = `an entry says that its transaction has ${length} bytes`
  if (length < txnHeaderBytes) return { part: "length", what: `${said}; the minimum is ${txnHeaderBytes}`, length }
  const end = entryHeadBytes + length
  if (end >= left) return { part: "rest", what: `${said}, but the file ends ${end + 1 - left} bytes too soon`, length }
  if (length > txnBytesMax) return { part: "length", what: `${said}; the maximum is ${txnBytesMax}`, length }
  if (bytes[end] !== endMark)
    return { part: "end mark", what: `an entry ends with 0x${(bytes[end] ?? 0).toString(16).padStart(2, "0")} instead of "B"` }
  if (view.getUint32(0) !== 0 || view.getUint32(4) !== adler32(bytes, entryHeadBytes, end))
    return { part: "checksum", what: "the checksum of an entry does not match its bytes" }
  return undefined
}

/** The result for a file whose header is incomplete or does not begin with the magic number. `bytes` are the first bytes of the file. */
const withoutHeader = (bytes: Uint8Array, view: DataView): LogEnd => {
  const none = { offset: 0, records: 0, mark: noMark } as const
  const start = bytes.subarray(0, 8)
  const expectedStart = [0x5a, 0x4b, 0x4c, 0x47, 0, 0, 0, 2]
  const isBeginning = start.subarray(0, lastUsed(bytes) + 1).every((byte, index) => byte === expectedStart[index])
  if (bytes.length === 0) return { ...none, why: { _tag: "Torn", part: "header", what: "the file is empty" } }
  // The header is flushed before any entry is written, so a file without a complete header has lost no entries.
  if (bytes.length <= headerBytes && isBeginning)
    return { ...none, why: { _tag: "Torn", part: "header", what: "the file ends within its header" } }
  const hasMagic = bytes.length >= 4 && view.getUint32(0) === 0x5a4b4c47
  const hex = (part: ArrayLike<number>): string => `0x${Array.from(part, (byte) => byte.toString(16).padStart(2, "0")).join("")}`
  const found = bytes.length < 4 ? "too few bytes" : hex(start.subarray(0, hasMagic ? 8 : 4))
  const expected = hasMagic ? `${hex(expectedStart)} ("ZKLG" and version 2)` : '0x5a4b4c47 ("ZKLG")'
  const what = `the file begins with ${found} instead of ${expected}`
  return { ...none, why: { _tag: "Damaged", part: "magic", what } }
}

/**
 * The progress of a scan: the position in the loaded bytes, the number of entries before it, and the two halves of the last entry's zxid.
 * `isStopped` is true if the visitor has ended the scan.
 */
export type Progress = { at: number; records: number; high: number; low: number; isStopped: boolean }

/**
 * Visits the entries in memory. Returns 0 if the scan has ended. Otherwise returns the number of bytes from `progress.at` on that must be
 * in memory before the scan can continue.
 */
export const visitEntries = ({ bytes, view }: Input<unknown>, progress: Progress, visit: Visit): number => {
  let { at } = progress
  while (at + entryHeadBytes <= bytes.length) {
    const length = view.getInt32(at + 8)
    if (length < txnHeaderBytes || length > txnBytesMax) return 0
    const from = at + entryHeadBytes
    const to = from + length
    if (to >= bytes.length) return to + 1 - at
    if (bytes[to] !== endMark || view.getUint32(at) !== 0 || view.getUint32(at + 4) !== adler32(bytes, from, to)) return 0
    at = to + 1
    progress.at = at
    progress.records += 1
    progress.high = zxidHighAt(view, from)
    progress.low = zxidLowAt(view, from)
    if (!visit(progress.high, progress.low, from, to, bytes)) {
      progress.isStopped = true
      return 0
    }
  }
  return entryHeadBytes
}

/** The end of a file, after its last valid entry. */
type Tail = {
  /** The bytes without most of the zeros at the end of the file. */
  readonly bytes: Uint8Array
  /** The number of bytes, including all zeros. */
  readonly left: number
}

/** Reads the rest of a file after position `at`. Most of it is preallocated zeros, which are not kept. */
function* tailAfter<R>(input: Input<R>, at: number): Reading<Tail, R> {
  const parts: { readonly from: number; readonly bytes: Uint8Array }[] = []
  let part = input.bytes.subarray(at)
  let left = 0
  let end = 0
  while (part.length > 0 && end < tailBytesMax) {
    const used = lastUsed(part) + 1
    if (used > 0) {
      parts.push({ from: left, bytes: part.subarray(0, used) })
      end = left + used
    }
    left += part.length
    yield* input.load(input.bytes.length, 1)
    part = input.bytes
  }
  // Includes enough zeros to read the header of an incomplete entry.
  const bytes = new Uint8Array(Math.min(left, end + entryHeadBytes))
  for (const { from, bytes: some } of parts) bytes.set(some, from)
  return { bytes, left }
}

/** Classifies the bytes after the last valid entry. */
const whyEnded = ({ bytes, left }: Tail, offset: number, durable: number, last: LastZxid): LogEnd["why"] => {
  const flushed = `, though the file was flushed up to offset ${durable}`
  // A file that ends directly after a valid entry is not damaged, even if the durable mark is beyond the end of the file: a truncation
  // shortens the file, but does not change the
  // mark.
  if (left === 0) return { _tag: "End" }
  if (lastUsed(bytes) === -1)
    return offset < durable ? { _tag: "Damaged", part: "rest", what: `only zeros follow${flushed}` } : { _tag: "Padding" }
  const view = new DataView(bytes.buffer)
  const found: Defect = defect(bytes, view, left) ?? { part: "rest", what: "an entry is invalid" }
  if (offset < durable) return { _tag: "Damaged", ...found, what: `${found.what}${flushed}` }
  const length = left < entryHeadBytes ? 0 : view.getInt32(8)
  const declared = entryHeadBytes + Math.max(length, 0) + 1
  return isTorn(bytes, offset, declared, last) ? { _tag: "Torn", ...found } : { _tag: "Damaged", ...found }
}

/** The zxid of the last valid entry, as two halves; undefined if there is none. */
type LastZxid = { readonly high: number; readonly low: number } | undefined

/**
 * Visits the entries of a log file in order. Without `readsPadding`, zeros after the durable mark end the scan, because reading 64 MiB
 * of them takes a tenth of a second or more. Damage behind them is then not found.
 */
export function* scanEntries<R>(input: Input<R>, visit: Visit, { readsPadding = true } = {}): Reading<LogEnd, R> {
  yield* input.load(0, headerBytes + 1)
  if (input.bytes.length < headerBytes || input.view.getUint32(0) !== logMagic) return withoutHeader(input.bytes, input.view)
  const mark = readMark(input.view)
  const progress: Progress = { at: headerBytes, records: 0, high: 0, low: 0, isStopped: false }
  for (let needed = visitEntries(input, progress, visit); needed > 0 && !input.isLast; needed = visitEntries(input, progress, visit)) {
    yield* input.load(progress.at, needed)
    progress.at = 0
  }
  const { at, records, high, low } = progress
  const offset = input.offset + at
  if (progress.isStopped) return { offset, records, mark, why: { _tag: "Stopped" } }
  const isPadding = mark.durable > 0 && offset >= mark.durable && lastUsed(input.bytes.subarray(at, at + entryHeadBytes)) === -1
  if (!readsPadding && isPadding) return { offset, records, mark, why: { _tag: "Padding" } }
  const tail = yield* tailAfter(input, at)
  return { offset, records, mark, why: whyEnded(tail, offset, mark.durable, records === 0 ? undefined : { high, low }) }
}

/** Visits the entries of a log in memory. */
export const scanLog = (bytes: Uint8Array, visit: Visit): LogEnd => readBytes(bytes, (input) => scanEntries(input, visit))
