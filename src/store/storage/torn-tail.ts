/**
 * Distinguishes an interrupted write from damage. Both leave an invalid entry; the difference is in the missing bytes.
 *
 * A log is written over preallocated zeros, one write for each batch, and each batch is flushed before the next one is written. A killed
 * process leaves the beginning of a write, followed by zeros. A power loss leaves some sectors of it, and zeros in the others. So a crash
 * explains an invalid entry only if zeros replace some of its bytes: either all bytes from some position to the end of the file, or all
 * bytes that lie in one sector.
 */
import { adler32 } from "./adler32.ts"
import { endMark, entryHeadBytes, txnHeaderBytes, zxidHighAt, zxidLowAt } from "./log-entry.ts"

/** The smallest unit in which a disk writes, in bytes. Larger sectors and pages are multiples of it. */
export const sectorBytes = 512

const wordBytes = 4

/**
 * True if all bytes of a range are zero; bytes beyond the end of the file count as zero. Compares four bytes at a time, because the server
 * checks the whole preallocated part of a log when it starts.
 */
export const isZero = (bytes: Uint8Array, from: number, to: number): boolean => {
  const end = Math.min(to, bytes.length)
  let at = from
  for (; at < end && (bytes.byteOffset + at) % wordBytes !== 0; at++) if (bytes[at] !== 0) return false
  const count = Math.max(0, Math.floor((end - at) / wordBytes))
  if (count > 0) {
    const words = new Int32Array(bytes.buffer, bytes.byteOffset + at, count)
    for (let word = 0; word < count; word++) if (words[word] !== 0) return false
  }
  for (at += count * wordBytes; at < end; at++) if (bytes[at] !== 0) return false
  return true
}

/** The number of bytes that `lastUsed` compares at once. */
const stepBytes = 4096

/** The position of the last byte that is not zero; -1 if there is none. */
export const lastUsed = (bytes: Uint8Array): number => {
  let end = bytes.length
  while (end > stepBytes && isZero(bytes, end - stepBytes, end)) end -= stepBytes
  let at = end - 1
  while (at >= 0 && bytes[at] === 0) at--
  return at
}

/** The number of zeros at the beginning of every entry: a 32-bit checksum is written as a 64-bit number. */
const zerosAhead = 4

/**
 * True if a sector contains only zeros instead of its part of the entry. The entry ends before `end`. A sector with only the first four
 * bytes of an entry does not count, because they are always zero. `offset` is the position of `bytes` in the file, which determines the
 * sector boundaries. Checks only sectors that contain a byte between the positions `first` and `last`.
 */
const hasLostSector = (bytes: Uint8Array, offset: number, end: number, first = 0, last = end): boolean => {
  for (let from = 0; from < Math.min(end, last);) {
    const to = from + sectorBytes - ((offset + from) % sectorBytes)
    if (to > Math.max(zerosAhead, first) && isZero(bytes, from, to)) return true
    from = to
  }
  return false
}

/** Offset of the length in an entry. */
const lengthAt = 8

/** The high and the low half of a zxid. */
type Halves = { readonly high: number; readonly low: number }

/**
 * Limits the work of a search for entries: the total length of the entries whose checksum is computed can be at most this many times the
 * number of searched bytes. Without this limit, the search would take too long in a hostile file with many bytes that look like entries.
 */
const passesMax = 8

/** True if a valid entry with a later transaction follows, or if the search reaches its limit. */
const hasLaterEntry = (bytes: Uint8Array, view: DataView, used: number, last: Halves | undefined): boolean => {
  let budget = passesMax * bytes.length
  for (let later = 1; later + entryHeadBytes + txnHeaderBytes < used; later++) {
    const length = view.getInt32(later + 8)
    const from = later + entryHeadBytes
    const end = from + length
    if (view.getUint32(later) !== 0 || length < txnHeaderBytes || end >= used || bytes[end] !== endMark) continue
    const high = zxidHighAt(view, from)
    if (last !== undefined && (high < last.high || (high === last.high && zxidLowAt(view, from) <= last.low))) continue
    budget -= length
    if (budget < 0 || view.getUint32(later + 4) === adler32(bytes, from, end)) return true
  }
  return false
}

/**
 * True if a crash explains the invalid entry at the beginning of `bytes`. `offset` is the position of `bytes` in the file. `bytes` can lack
 * the zeros at the end of the file. `declared` is the end of the entry according to its length field. If the length is not positive,
 * `declared` is the end of an entry without a transaction. `last` is the zxid of the entry before the invalid one.
 */
export const isTorn = (bytes: Uint8Array, offset: number, declared: number, last: Halves | undefined): boolean => {
  const used = lastUsed(bytes) + 1
  // If the length is not positive, the entry can extend to the last byte that is not zero. If bytes other than zeros follow the length, a
  // crash explains the missing length only if a sector with a part of the length was not written.
  const hasNoLength = declared <= entryHeadBytes + 1
  if (hasNoLength ? hasLostSector(bytes, offset, used, lengthAt, entryHeadBytes) : hasLostSector(bytes, offset, Math.min(declared, used)))
    return true
  if (declared <= used) return false
  // The entry extends into the final zeros. Either it is incomplete, or only its length is wrong. In the second case, this entry
  // or a later one is complete.
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  const mayBeWhole = used - 1 - entryHeadBytes >= txnHeaderBytes && bytes[used - 1] === endMark
  if (mayBeWhole && view.getUint32(0) === 0 && view.getUint32(4) === adler32(bytes, entryHeadBytes, used - 1)) return false
  return !hasLaterEntry(bytes, view, used, last)
}
