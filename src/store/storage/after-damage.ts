/**
 * Finds the valid transactions after damage in a log. A server never uses them, because transactions before them are lost. An audit reports
 * their number to the operator.
 */
import type { Zxid } from "../../base/zxid.ts"
import { type Input, type Reading } from "../../wire/input.ts"
import { adler32 } from "./adler32.ts"
import { endMark, entryHeadBytes, txnHeaderBytes } from "./log-entry.ts"
import { type Progress, type Visit, visitEntries } from "./log-scan.ts"

/**
 * Valid entries that follow each other directly. `begin` is the offset of the first one, `end` the offset after the last one, and `last` the
 * zxid of the last one. `isAtEnd` is true if only zeros follow, so that the log had no later transactions.
 */
export type Run = {
  readonly begin: number
  readonly end: number
  readonly records: number
  readonly last: Zxid
  readonly isAtEnd: boolean
}

/** The longest transaction that the search recognizes, so that damaged lengths cannot make it read the rest of the file into memory. */
const foundBytesMax = 32 * 1024 * 1024

/**
 * Limits the total length of the entries that the search checks. The limit is this many times the sum of `foundBytesMax` and the number of
 * searched bytes. Without this limit, the search would take hours in a hostile file with many bytes that look like entries.
 */
const resumePassesMax = 8

/** The end of the entry that may begin at `at`, or 0 if no entry can begin there. The entry may extend beyond the loaded bytes. */
const candidateEnd = ({ bytes, view }: Input<unknown>, at: number): number => {
  if (view.getUint32(at) !== 0) return 0
  const length = view.getInt32(at + 8)
  if (length < txnHeaderBytes || length > foundBytesMax) return 0
  const end = at + entryHeadBytes + length
  return end < bytes.length && bytes[end] !== endMark ? 0 : end + 1
}

/** Visits all valid entries after the offset `from`, which is in damaged bytes. The input must not have been read before. */
export function* entriesAfter<R>(input: Input<R>, from: number, visit: Visit): Reading<readonly Run[], R> {
  yield* input.load(0, entryHeadBytes)
  while (!input.isLast && input.offset + input.bytes.length <= from) yield* input.load(input.bytes.length, entryHeadBytes)
  const runs: Omit<Run, "isAtEnd">[] = []
  /** True if other bytes than zeros follow the last run. */
  let hasRest = false
  const found = (): readonly Run[] => runs.map((run, index) => ({ ...run, isAtEnd: index === runs.length - 1 && !hasRest }))
  let at = Math.max(0, from - input.offset)
  /** The total length of the entries that were loaded or checked, in bytes. */
  let checked = 0
  while (true) {
    if (at + entryHeadBytes > input.bytes.length) {
      if (input.isLast) {
        hasRest ||= input.bytes.subarray(at).some((byte) => byte !== 0)
        return found()
      }
      yield* input.load(Math.min(at, input.bytes.length), entryHeadBytes + 1)
      at = 0
      continue
    }
    const end = candidateEnd(input, at)
    const isIncomplete = end > input.bytes.length
    const checkedMax = resumePassesMax * (foundBytesMax + input.offset + at - from)
    if (end === 0 || (isIncomplete && input.isLast) || checked + end - at > checkedMax) {
      hasRest ||= input.bytes[at] !== 0
      at += 1
      continue
    }
    checked += end - at
    if (isIncomplete) {
      yield* input.load(at, end - at)
      at = 0
      continue
    }
    if (input.view.getUint32(at + 4) !== adler32(input.bytes, at + entryHeadBytes, end - 1)) {
      hasRest ||= input.bytes[at] !== 0
      at += 1
      continue
    }
    const begin = input.offset + at
    const progress: Progress = { at, records: 0, high: 0, low: 0, isStopped: false }
    for (let needed = visitEntries(input, progress, visit); needed > 0 && !input.isLast; needed = visitEntries(input, progress, visit)) {
      yield* input.load(progress.at, needed)
      progress.at = 0
    }
    at = progress.at
    runs.push({ begin, end: input.offset + at, records: progress.records, last: { epoch: progress.high, counter: progress.low } })
    hasRest = progress.isStopped
    if (progress.isStopped) return found()
  }
}
