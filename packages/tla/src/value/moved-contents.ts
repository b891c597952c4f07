// The contents that do not fit into the memory. A disk has them in blocks.
import type { Disk } from "../store/row-store.ts"

/** The contents before this position stay in the memory, because they belong to the values that most states use. */
export const keptContents = 1 << 20

/** Contents are moved in blocks of this length. */
export const blockLength = 1 << 16

const pageBits = 10
const pageCount = 1 << 12

/** The contents from `keptContents` on that are on the disk. The pages that were read last are also in the memory. */
export class MovedContents {
  readonly #disk: Disk
  /** The position of each block on the disk. */
  readonly #blocks: number[] = []
  readonly #pages = new Int32Array(pageCount << pageBits)
  /** The number of the page in each place of `#pages`. */
  readonly #pageNumbers = new Int32Array(pageCount).fill(-1)

  constructor(disk: Disk) {
    this.#disk = disk
  }

  /** Moves the next blocks. */
  add(numbers: Int32Array): void {
    const position = this.#disk.write(numbers)
    for (let at = 0; at < numbers.length; at += blockLength) this.#blocks.push(position + at)
  }

  /** The numbers from a position to the end of its block. */
  restOfBlock(position: number): Int32Array {
    const first = position - keptContents
    const numbers = new Int32Array(blockLength - (first % blockLength))
    this.#disk.read(this.#blocks[Math.floor(first / blockLength)]! + (first % blockLength), numbers)
    return numbers
  }

  /** The number at a position of the contents. */
  at(position: number): number {
    const page = position >>> pageBits
    const place = page & (pageCount - 1)
    if (this.#pageNumbers[place] !== page) {
      const first = (page << pageBits) - keptContents
      const start = this.#blocks[Math.floor(first / blockLength)]! + (first % blockLength)
      this.#disk.read(start, this.#pages.subarray(place << pageBits, (place + 1) << pageBits))
      this.#pageNumbers[place] = page
    }
    return this.#pages[(place << pageBits) | (position & ((1 << pageBits) - 1))]!
  }
}
