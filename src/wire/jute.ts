/**
 * Decodes Jute, ZooKeeper's format for records: big-endian numbers, strings and buffers with their length, and vectors with their
 * element count, without padding or tags. (Apache: jute.BinaryInputArchive.)
 *
 * Reading never throws. The first failed read stores its reason in `failure`, and all later reads return zero, null or empty
 * values. So a record can be read without a check after each field. `finished` reports the failure at the end.
 */
import { intAt } from "../base/int-bytes.ts"
import type { Zxid } from "../base/zxid.ts"
import { decodeUtf8 } from "./utf8.ts"

/** The first invalid field of a record. */
export type Malformed = {
  readonly _tag: "Malformed"
  /** The position of the field in the reader's bytes. */
  readonly offset: number
  /** The name of the field in zookeeper.jute. */
  readonly field: string
  /** A description of the defect, with the invalid value. */
  readonly what: string
}

/** True for the error of a failed read. */
export const isMalformed = (value: object | null): value is Malformed => value !== null && "_tag" in value && value._tag === "Malformed"

/**
 * The default maximum length of strings and buffers in bytes, and the maximum length of vectors in elements. A string, buffer or vector
 * that exceeds the record is always refused.
 */
export const lengthMaxDefault = 0x7fff_ffff

/** A position in an array of bytes, and the state of reading. A reader can be reused for many records. */
export type Reader = {
  readonly bytes: Uint8Array
  /** See `viewOf`. */
  view: DataView | null
  /** The position of the next field. */
  at: number
  /** The end of the record, which no field can exceed. */
  end: number
  /** The longest accepted string or buffer, in bytes. */
  readonly lengthMax: number
  /** The error of the first failed read. */
  failure: Malformed | null
  /** The number of bytes that the failed read needs beyond the end; 0 if more bytes would not help. */
  missing: number
  /** The low half of the last number that `readHalves` has read, as a signed 32-bit number. */
  low: number
}

/** A reader of `bytes.subarray(from, to)`. Its positions are those in `bytes`. */
export const readerOf = (bytes: Uint8Array, from = 0, to = bytes.length, lengthMax = lengthMaxDefault): Reader => ({
  bytes,
  view: null,
  at: from,
  end: to,
  lengthMax,
  failure: null,
  missing: 0,
  low: 0,
})

/** A view of the reader's bytes, for many numbers. Most readers read few, and creating a view takes longer than that. */
export const viewOf = (reader: Reader): DataView => {
  const { bytes } = reader
  return (reader.view ??= new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength))
}

/** Moves a reader to another range of its bytes, and clears its error. */
export const rewind = (reader: Reader, from: number, to: number): void => {
  reader.at = from
  reader.end = to
  reader.failure = null
  reader.missing = 0
}

/** The number of bytes left in the record. */
export const left = (reader: Reader): number => reader.end - reader.at

/** Fails the read that began at `offset`, unless an earlier one has failed. */
export const fail = (reader: Reader, offset: number, field: string, what: string): void => {
  reader.failure ??= { _tag: "Malformed", offset, field, what }
  // At the end of the record, all later reads fail at their length check.
  reader.at = reader.end
}

/** Fails a read that needs more bytes than are left. */
export const short = (reader: Reader, field: string, needed: number): void => {
  if (reader.failure === null) reader.missing = needed - left(reader)
  fail(reader, reader.at, field, `${needed} bytes are needed, but ${left(reader)} are left`)
}

/** Reads a signed 8-bit number. */
export const readByte = (reader: Reader, field: string): number => {
  const { at } = reader
  if (reader.end - at < 1) {
    short(reader, field, 1)
    return 0
  }
  reader.at = at + 1
  return ((reader.bytes[at] as number) << 24) >> 24
}

/** Reads a boolean; every byte except 0 is true. */
export const readBoolean = (reader: Reader, field: string): boolean => readByte(reader, field) !== 0

/** Reads a signed 32-bit number. */
export const readInt = (reader: Reader, field: string): number => {
  const { at } = reader
  if (reader.end - at < 4) {
    short(reader, field, 4)
    return 0
  }
  reader.at = at + 4
  return intAt(reader.bytes, at)
}

/**
 * Reads a signed 64-bit number without allocation, as two signed 32-bit halves. Returns the high half, and stores the low one in
 * `low`.
 */
export const readHalves = (reader: Reader, field: string): number => {
  const { at } = reader
  if (reader.end - at < 8) {
    short(reader, field, 8)
    reader.low = 0
    return 0
  }
  reader.at = at + 8
  reader.low = intAt(reader.bytes, at + 4)
  return intAt(reader.bytes, at)
}

/** Reads a signed 64-bit number. */
export const readLong = (reader: Reader, field: string): bigint => {
  const high = readHalves(reader, field)
  return (BigInt(high) << 32n) | BigInt(reader.low >>> 0)
}

/** Reads a zxid. */
export const readZxid = (reader: Reader, field: string): Zxid => {
  const epoch = readHalves(reader, field)
  return { epoch, counter: reader.low >>> 0 }
}

/**
 * Reads the length of a string, buffer or vector; -1 means null. `bytesMin` is the smallest size of an element in bytes. A length
 * that cannot fit into the record fails before anything is allocated.
 */
const readLength = (reader: Reader, field: string, bytesMin: number, max: number): number => {
  const { at } = reader
  const length = readInt(reader, field)
  if (length === -1 || (length >= 0 && length <= max && length * bytesMin <= reader.end - reader.at)) return length
  if (reader.failure === null) {
    const possible = length >= 0 && length <= max
    if (possible) reader.missing = length * bytesMin - left(reader)
    const what = possible
      ? `${length * bytesMin} bytes are needed, but ${left(reader)} are left`
      : `the length is ${length}; it must be between -1 and ${max}`
    fail(reader, at, field, what)
  }
  return -1
}

/**
 * Skips a buffer or string, and returns its length, or -1 for null. The content ends at `reader.at`, so callers can use it without a copy.
 */
export const skipBuffer = (reader: Reader, field: string): number => {
  const length = readLength(reader, field, 1, reader.lengthMax)
  if (length > 0) reader.at += length
  return length
}

/** Reads a buffer as a copy. Null and empty buffers are distinct. */
export const readBuffer = (reader: Reader, field: string): Uint8Array | null => {
  const length = skipBuffer(reader, field)
  return length === -1 ? null : reader.bytes.slice(reader.at - length, reader.at)
}

/** Reads a buffer without a copy. */
export const readView = (reader: Reader, field: string): Uint8Array | null => {
  const length = skipBuffer(reader, field)
  return length === -1 ? null : reader.bytes.subarray(reader.at - length, reader.at)
}

/**
 * Reads a string. Null and the empty string are distinct. Invalid UTF-8 fails, because a replacement character would change the text. A
 * character above U+FFFF can be encoded as two surrogates, as Apache's servers write it.
 */
export const readText = (reader: Reader, field: string): string | null => {
  const begin = reader.at
  const length = skipBuffer(reader, field)
  if (length === -1) return null
  const text = textOf(reader.bytes, reader.at - length, reader.at)
  if (typeof text === "string") return text
  fail(reader, begin, field, `the text is not valid UTF-8 at byte ${text.invalidAt}`)
  return null
}

/** Reads a string that must not be null. */
export const readPresentText = (reader: Reader, field: string): string => {
  const begin = reader.at
  const text = readText(reader, field)
  if (text === null && reader.failure === null) fail(reader, begin, field, "the text is null")
  return text ?? ""
}

/** Reads the length of a vector whose elements take at least `bytesMin` bytes; -1 for null. */
export const readCount = (reader: Reader, field: string, bytesMin: number): number => readLength(reader, field, bytesMin, lengthMaxDefault)

/** Reads a vector whose elements take at least `bytesMin` bytes. Null and empty vectors are distinct. */
export const readVector = <A>(reader: Reader, field: string, bytesMin: number, element: (reader: Reader) => A): readonly A[] | null => {
  const count = readCount(reader, field, bytesMin)
  if (count === -1) return null
  const elements: A[] = []
  for (let index = 0; index < count && reader.failure === null; index += 1) elements.push(element(reader))
  return elements
}

/** Returns `value` if all reads succeeded and the record ends here, and the error otherwise. */
export const finished = <A extends object>(reader: Reader, record: string, value: A): A | Malformed => {
  if (reader.failure === null && left(reader) > 0) {
    fail(reader, reader.at, record, `${left(reader)} bytes follow the last field`)
  }
  return reader.failure ?? value
}

/** Reused arrays for the characters of strings up to this length. */
const unitsMax = 256
const unitsByLength = Array.from<number[] | undefined>({ length: unitsMax + 1 })

/** Creates the string with one call. V8 keeps the pieces of a concatenation, which need seven times the memory. */
const asciiOf = (bytes: Uint8Array, from: number, to: number): string => {
  const units = (unitsByLength[to - from] ??= Array.from(bytes.subarray(from, to)))
  for (let at = from; at < to; at += 1) units[at - from] = bytes[at] as number
  return String.fromCharCode.apply(null, units)
}

/** Decodes `bytes.subarray(from, to)` as UTF-8. For invalid UTF-8, returns the offset of the first invalid byte, relative to `from`. */
export const textOf = (bytes: Uint8Array, from: number, to: number): string | { readonly invalidAt: number } => {
  let high = 0
  for (let at = from; at < to; at += 1) high |= bytes[at] as number
  if (high >= 0x80) return decodeUtf8(bytes.subarray(from, to))
  if (to - from <= unitsMax) return asciiOf(bytes, from, to)
  const pieces: string[] = []
  for (let at = from; at < to; at += unitsMax) pieces.push(asciiOf(bytes, at, Math.min(at + unitsMax, to)))
  return pieces.join("")
}
