/**
 * Reads the entries of a log, and continues after an entry with a wrong checksum. (Apache: TxnLogToolkit.dump.) Servers read logs with
 * `scanEntries`, which ends at the first invalid entry.
 */
import { adler32 } from "../../storage/adler32.ts"
import { endMark, entryHeadBytes, headerBytes } from "../../storage/log-entry.ts"
import { isZero, txnBytesMax } from "../../storage/log-scan.ts"
import type { Input, Reading } from "../../wire/input.ts"

/** An entry whose length is plausible. */
export type LogRecord = {
  /** The offset of the entry in the file. */
  readonly offset: number
  /** All bytes of the entry. */
  readonly entry: Uint8Array
  readonly txn: Uint8Array
  /** The checksum in the file (`stored`), and the checksum of `txn` (`actual`). */
  readonly stored: bigint
  readonly actual: bigint
  /** True if the entry ends with "B". */
  readonly hasEnd: boolean
}

export type RecordsEnd = {
  /** The offset after the last complete entry. */
  readonly offset: number
  readonly why:
    /** The file ends, possibly within an entry, or an entry has the length 0, as in the preallocated part of a log. */
    | "end"
    /** The entry at `offset` does not end with "B". */
    | "partial"
    /** The length of an entry is impossible. */
    | "length"
    /** The visitor ended the reading. */
    | "stopped"
  /** The bytes after `offset`: none, only zeros, or also others. Always `none` if the visitor ended the reading. */
  readonly rest: "none" | "zeros" | "others"
}

/** The longest transaction that Apache's tools read by default. (Apache: BinaryInputArchive.checkLength.) */
const apacheBytesMax = 2 * 0xf_ffff

/** Describes the bytes from `at` to the end of the file. `at` is a position in the loaded bytes. */
function* restAfter<R>(input: Input<R>, at: number): Reading<RecordsEnd["rest"], R> {
  let rest: RecordsEnd["rest"] = "none"
  for (let from = at; ; from = 0) {
    if (from < input.bytes.length) rest = "zeros"
    if (!isZero(input.bytes, from, input.bytes.length)) return "others"
    if (input.isLast) return rest
    yield* input.load(input.bytes.length, 1)
  }
}

/** Visits the entries after the header. The header must be in memory. The visitor returns false to end the reading. */
export function* readRecords<R>(input: Input<R>, visit: (record: LogRecord) => boolean): Reading<RecordsEnd, R> {
  let at = headerBytes
  const end = function* (why: RecordsEnd["why"]): Reading<RecordsEnd, R> {
    return { offset: input.offset + at, why, rest: yield* restAfter(input, at) }
  }
  while (true) {
    if (at + entryHeadBytes > input.bytes.length) {
      yield* input.load(at, entryHeadBytes)
      at = 0
      if (input.bytes.length < entryHeadBytes) return yield* end("end")
    }
    const length = input.view.getInt32(at + 8)
    if (length === 0) return yield* end("end")
    if (length < 0 || length > txnBytesMax) return yield* end("length")
    const entryBytes = entryHeadBytes + length + 1
    if (at + entryBytes > input.bytes.length) {
      yield* input.load(at, entryBytes)
      at = 0
    }
    const { bytes, view } = input
    const from = at + entryHeadBytes
    const to = from + length
    if (to > bytes.length) return yield* end(length > apacheBytesMax ? "length" : "end")
    const hasEnd = bytes[to] === endMark
    const isContinued = visit({
      offset: input.offset + at,
      entry: bytes.subarray(at, to + 1),
      txn: bytes.subarray(from, to),
      stored: view.getBigInt64(at),
      actual: BigInt(adler32(bytes, from, to)),
      hasEnd,
    })
    if (!isContinued) return { offset: input.offset + to + 1, why: "stopped", rest: "none" }
    if (!hasEnd) return yield* end("partial")
    at = to + 1
  }
}
