/**
 * Reads logs for the tools, also damaged ones. Servers read logs with `scanEntries`, which ends at the first invalid entry. (Apache:
 * FileHeader, TxnLogToolkit.dump.)
 */
import { basename, dirname } from "node:path"
import { readInParts } from "../../server/disk/file-reading.ts"
import { nodeSystem } from "../../server/system/system.ts"
import { adler32 } from "../../store/storage/adler32.ts"
import { fileInput, type FileReading, type FileRequest, Unreadable } from "../../store/storage/directory.ts"
import { inLog } from "../../store/storage/file-step.ts"
import { endMark, entryHeadBytes, headerBytes, logMagic } from "../../store/storage/log-entry.ts"
import { txnBytesMax } from "../../store/storage/log-scan.ts"
import { isZero } from "../../store/storage/torn-tail.ts"
import type { Input, Reading } from "../../wire/input.ts"
import type { Console } from "./console.ts"
import { invalidInvocation, ToolFailure, unexpectedError } from "./tool.ts"

/** Opens a log, prints its header, and then calls `read`, which reads the entries in parts. */
export const readLogFile = async <A>(path: string, { out }: Console, read: (input: Input<FileRequest>) => FileReading<A>): Promise<A> => {
  const folder = dirname(path)
  const name = basename(path)
  const reading = function* (): FileReading<A> {
    const input = fileInput(inLog(name))
    yield* input.load(0, headerBytes)
    if (input.bytes.length < headerBytes) throw new ToolFailure(unexpectedError, `${path}: the file ends within its header`)
    const { view } = input
    if (view.getUint32(0) !== logMagic)
      throw new ToolFailure(invalidInvocation, `${path} is not a transaction log: it does not begin with "ZKLG"`)
    out(`ZooKeeper Transactional Log File with dbid ${view.getBigInt64(8)} txnlog format version ${view.getInt32(4)}\n`)
    return yield* read(input)
  }
  try {
    return await readInParts({ data: folder, log: folder }, reading(), { system: nodeSystem })
  } catch (error) {
    throw error instanceof Unreadable ? new ToolFailure(unexpectedError, `${path}: ${error.message}`) : error
  }
}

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

/**
 * Visits the entries after the header, and continues after an entry with a wrong checksum. The header must be in memory. The visitor
 * returns false to end the reading.
 */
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
