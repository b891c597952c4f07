/**
 * Copies of requests that wait for their turn. The buffer in which a request arrives is reused for
 * the next data. Many copies share a block with one reader, because an array and a reader for each
 * request would cost more than the answer to a read.
 */
import { usualSizes } from "../../base/sizes.ts"
import { type Reader, readerOf, rewind } from "../../wire/jute.ts"
import { writeBytes, writerOf } from "../../wire/jute-writer.ts"

/**
 * Copies the rest of a request. Returns the reader of the block, at the start of the copy. Its next
 * use moves it.
 */
export type CopyRequest = (request: Reader) => Reader

/** Creates a function that copies requests. `lengthMax` is the limit of strings and buffers in them. */
export const requestCopies = (
  lengthMax: number,
  { copyBlockBytes, sharedCopyBytesMax } = usualSizes.service,
): CopyRequest => {
  let block = writerOf(copyBlockBytes)
  let reader = readerOf(block.bytes, 0, 0, lengthMax)
  return ({ bytes, at, end }) => {
    const size = end - at
    if (size > sharedCopyBytesMax) return readerOf(bytes.slice(at, end), 0, size, lengthMax)
    if (block.at + size > copyBlockBytes) {
      block = writerOf(copyBlockBytes)
      reader = readerOf(block.bytes, 0, 0, lengthMax)
    }
    const from = block.at
    writeBytes(block, bytes, at, end)
    rewind(reader, from, block.at)
    return reader
  }
}
