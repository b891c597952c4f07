/** Encodes Jute, ZooKeeper's format for records. (Apache: jute.BinaryOutputArchive.) */
import { assert } from "../base/assert.ts"
import type { Zxid } from "../base/zxid.ts"
import { encodeUtf8 } from "./utf8.ts"

/** A buffer that grows as fields are written. A writer can be reused for many records. */
export type Writer = {
  bytes: Uint8Array
  view: DataView
  /** The number of bytes written. */
  at: number
  /** The last result of `writtenView`, unless the buffer has grown since. */
  lastView: Uint8Array | undefined
}

/** Creates a writer with space for this many bytes before it must grow. */
export const writerOf = (bytesExpected = 256): Writer => {
  const bytes = new Uint8Array(Math.max(bytesExpected, 16))
  return { bytes, view: new DataView(bytes.buffer), at: 0, lastView: undefined }
}

/** Discards the content, and keeps the buffer. */
export const clear = (writer: Writer): void => {
  writer.at = 0
}

/** A copy of the written bytes. */
export const written = (writer: Writer): Uint8Array => writer.bytes.slice(0, writer.at)

/** A view of the written bytes, valid until the next write. Successive records often have one length, and then share the view. */
export const writtenView = (writer: Writer): Uint8Array =>
  writer.lastView?.length === writer.at ? writer.lastView : (writer.lastView = writer.bytes.subarray(0, writer.at))

/** Reserves `count` bytes. Returns their position. */
const take = (writer: Writer, count: number): number => {
  const { at } = writer
  const end = at + count
  if (end > writer.bytes.length) {
    const bytes = new Uint8Array(Math.max(end, 2 * writer.bytes.length))
    bytes.set(writer.bytes.subarray(0, at))
    writer.bytes = bytes
    writer.view = new DataView(bytes.buffer)
    writer.lastView = undefined
  }
  writer.at = end
  return at
}

/** Enlarges the buffer, so that `count` more bytes need no further copy. */
export const makeRoom = (writer: Writer, count: number): void => void (writer.at = take(writer, count))

/** Stores a 32-bit number. In a server, V8 does not inline `DataView.setInt32`, and a response needs dozens of calls. */
const putInt = ({ bytes }: Writer, at: number, value: number): void => {
  bytes[at] = value >> 24
  bytes[at + 1] = value >> 16
  bytes[at + 2] = value >> 8
  bytes[at + 3] = value
}

/** Writes a signed 8-bit number. */
export const writeByte = (writer: Writer, value: number): void => {
  const at = take(writer, 1)
  writer.view.setInt8(at, value)
}

/** Writes a boolean as 0 or 1. */
export const writeBoolean = (writer: Writer, value: boolean): void => writeByte(writer, value ? 1 : 0)

/** Writes a signed 32-bit number. */
export const writeInt = (writer: Writer, value: number): void => {
  assert((value | 0) === value, "an int is a signed 32-bit number")
  putInt(writer, take(writer, 4), value)
}

/** Writes a 64-bit number, given as two 32-bit halves, each signed or unsigned. */
export const writeHalves = (writer: Writer, high: number, low: number): void => {
  const at = take(writer, 8)
  putInt(writer, at, high)
  putInt(writer, at + 4, low)
}

/** Writes a signed 64-bit number. */
export const writeLong = (writer: Writer, value: bigint): void => {
  assert(BigInt.asIntN(64, value) === value, "a long is a signed 64-bit number")
  const at = take(writer, 8)
  writer.view.setBigInt64(at, value)
}

/** Writes a zxid. */
export const writeZxid = (writer: Writer, zxid: Zxid): void => writeHalves(writer, zxid.epoch, zxid.counter)

/** Writes `bytes.subarray(from, to)` without its length. */
export const writeBytes = (writer: Writer, bytes: Uint8Array, from = 0, to = bytes.length): void => {
  const at = take(writer, to - from)
  const into = writer.bytes
  // For a few bytes, a loop is faster than creating a view.
  if (to - from > 48) into.set(to - from === bytes.length ? bytes : bytes.subarray(from, to), at)
  else for (let index = from; index < to; index += 1) into[at + index - from] = bytes[index] as number
}

/** Writes a buffer with its length. Null and empty buffers are distinct. */
export const writeBuffer = (writer: Writer, buffer: Uint8Array | null): void => {
  writeInt(writer, buffer === null ? -1 : buffer.length)
  if (buffer !== null) writeBytes(writer, buffer)
}

/** Writes the output of `write` as a buffer with its length. */
export const writeSized = (writer: Writer, write: () => void): void => {
  const at = take(writer, 4)
  write()
  writer.view.setInt32(at, writer.at - at - 4)
}

/** True if each character is encoded as one byte. */
const isAscii = (text: string): boolean => {
  for (let index = 0; index < text.length; index += 1) if (text.charCodeAt(index) >= 0x80) return false
  return true
}

/**
 * Writes a string with its length. Null and the empty string are distinct. A character above U+FFFF becomes one UTF-8 sequence.
 * (Apache writes such a character as two sequences, one for each surrogate, which Apache's own reader cannot combine again.)
 */
export const writeText = (writer: Writer, text: string | null): void => {
  if (text === null) return writeInt(writer, -1)
  if (!isAscii(text)) return writeBuffer(writer, encodeUtf8(text))
  writeInt(writer, text.length)
  const at = take(writer, text.length)
  for (let index = 0; index < text.length; index += 1) writer.bytes[at + index] = text.charCodeAt(index)
}

/** Writes a vector with its length. Null and empty vectors are distinct. */
export const writeVector = <A>(writer: Writer, elements: readonly A[] | null, element: (writer: Writer, one: A) => void): void => {
  writeInt(writer, elements === null ? -1 : elements.length)
  for (const one of elements ?? []) element(writer, one)
}
