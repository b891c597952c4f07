/**
 * Decompresses snapshots in the snappy format of the xerial library, which Java programs use. (Apache: SnapStream. Format: google/snappy,
 * format_description.txt; SnappyOutputStream.)
 */
import { fileInput, type FileReading, Incomplete, Unreadable } from "./directory.ts"
import { type FileName } from "./file-step.ts"

/** Decompressed bytes, or the position and the reason of a failure. */
type Decompressed = Uint8Array | { readonly offset: number; readonly what: string }

/** 0x82 "SNAPPY" 0. */
const frameMagic = [0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0x00] as const

/** The magic number and two version numbers of four bytes each. */
const frameHeaderBytes = 16

/** The largest accepted block. The usual size is 32 KiB; the limit protects the memory from wrong lengths. */
const blockBytesMax = 32 << 20

/** The highest accepted compression ratio. The real maximum is lower: a copy of 64 bytes takes three compressed bytes. */
const ratioMax = 64

/** Reads a little-endian base-128 length; undefined if it is incomplete or has more than five bytes. */
const variableLength = (bytes: Uint8Array, from: number, end: number): { readonly value: number; readonly at: number } | undefined => {
  let value = 0
  for (let index = 0; index < 5 && from + index < end; index++) {
    const byte = bytes[from + index] ?? 0
    value += (byte & 0x7f) * 2 ** (7 * index)
    if (byte < 0x80) return { value, at: from + index + 1 }
  }
  return undefined
}

/** Reads a little-endian number of up to four bytes. */
const little = (bytes: Uint8Array, from: number, count: number): number => {
  let value = 0
  for (let index = count - 1; index >= 0; index--) value = value * 256 + (bytes[from + index] ?? 0)
  return value
}

/**
 * An element of a block. It yields `length` bytes: a copy of the decompressed bytes that begin `back` bytes earlier, or literal bytes if
 * `back` is 0. `at` is the position after the tag and its parameters, where the literal bytes or the next element begin.
 */
type Element = { readonly length: number; readonly back: number; readonly at: number }

const elementAt = (bytes: Uint8Array, at: number): Element => {
  const tag = bytes[at] ?? 0
  const high = tag >>> 2
  switch (tag & 3) {
    case 0: {
      if (high < 60) return { length: high + 1, back: 0, at: at + 1 }
      const count = high - 59
      return { length: little(bytes, at + 1, count) + 1, back: 0, at: at + 1 + count }
    }
    case 1:
      return { length: (high & 7) + 4, back: ((tag >>> 5) << 8) | (bytes[at + 1] ?? 0), at: at + 2 }
    case 2:
      return { length: high + 1, back: little(bytes, at + 1, 2), at: at + 3 }
    default:
      return { length: high + 1, back: little(bytes, at + 1, 4), at: at + 5 }
  }
}

/** Decompresses the raw block in `bytes.subarray(from, end)`. */
export const decompressBlock = (bytes: Uint8Array, from: number, end: number): Decompressed => {
  const total = variableLength(bytes, from, end)
  if (total === undefined) return { offset: from, what: "a snappy block does not begin with its decompressed length" }
  if (total.value > blockBytesMax || total.value > ratioMax * (end - from))
    return { offset: from, what: `a snappy block of ${end - from} bytes cannot have the decompressed length ${total.value}` }
  const unpacked = new Uint8Array(total.value)
  let written = 0
  let { at } = total
  while (at < end) {
    const element = elementAt(bytes, at)
    const isCopy = ((bytes[at] ?? 0) & 3) !== 0
    const fits = element.at + (isCopy ? 0 : element.length) <= end && written + element.length <= unpacked.length
    if (!fits) return { offset: at, what: "an element of a snappy block reaches beyond the end of the block" }
    if (isCopy && element.back === 0) return { offset: at, what: "a copy in a snappy block has the distance 0" }
    if (isCopy && element.back > written)
      return { offset: at, what: `a copy in a snappy block begins ${element.back} bytes earlier, but only ${written} bytes precede it` }
    if (isCopy) {
      // Copies byte by byte, because source and target can overlap.
      for (let index = 0; index < element.length; index++) unpacked[written + index] = unpacked[written + index - element.back] ?? 0
    } else unpacked.set(bytes.subarray(element.at, element.at + element.length), written)
    written += element.length
    at = element.at + (isCopy ? 0 : element.length)
  }
  return written === unpacked.length ? unpacked : { offset: end, what: `a snappy block ends after ${written} of ${unpacked.length} bytes` }
}

/**
 * True if a block can have this compressed size. If not, the size is damaged. `bytes` begins with the four bytes of the size, and the block
 * follows them. Without this check, a damaged size that is too large would look like the end of an incomplete file.
 */
const isBlockSize = (size: number, bytes: Uint8Array): boolean => {
  if (size < 0 || size > blockBytesMax) return false
  const total = variableLength(bytes, 4, bytes.length)
  // The largest size of data that cannot be compressed. (snappy: MaxCompressedLength.)
  return total === undefined || size <= 32 + total.value + total.value / 6
}

const isHeader = (bytes: Uint8Array): boolean => frameMagic.every((byte, index) => bytes[index] === byte)

/** Decompresses a snappy file. Each call of the returned function reads the next block, and throws `Unreadable` if the block is invalid. */
export const decompressSnappy = (file: FileName): ((offset: number) => FileReading<Uint8Array>) => {
  const packed = fileInput(file)
  /** The position of the next block in memory. */
  let at = 0
  const fail = (offset: number, what: string): Unreadable => new Unreadable(`at compressed offset ${offset}, ${what}`)

  return function* () {
    while (true) {
      yield* packed.load(at, frameHeaderBytes)
      const { bytes, view, offset } = packed
      at = 0
      const hasHeader = bytes.length >= frameHeaderBytes && isHeader(bytes)
      if (offset === 0 && !hasHeader) throw fail(0, "the file does not begin with 0x82 SNAPPY")
      if (bytes.length === 0) return bytes
      // Concatenated streams have headers in the middle of the file.
      if (hasHeader) {
        at = frameHeaderBytes
        continue
      }
      const size = bytes.length >= 4 ? view.getInt32(0) : undefined
      if (size !== undefined && !isBlockSize(size, bytes)) throw fail(offset, `a snappy block cannot have ${size} bytes`)
      if (size !== undefined) yield* packed.load(0, 4 + size)
      if (size === undefined || 4 + size > packed.bytes.length)
        throw new Incomplete(`at compressed offset ${offset}, the file ends within a snappy block`)
      const block = decompressBlock(packed.bytes, 4, 4 + size)
      if (!(block instanceof Uint8Array)) throw fail(offset + block.offset, block.what)
      at = 4 + size
      if (block.length > 0) return block
    }
  }
}
