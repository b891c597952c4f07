// Lists of numbers on a disk that grow from one checkpoint to the next.
import type { Disk } from "../store/row-store.ts"

/** The parts of a list: their positions on the disk, and their lengths. */
export type Segments = readonly (readonly [position: number, length: number])[]

/** The number of integers that are read at once. */
const portionLength = 1 << 18

/** A list to which each checkpoint adds the new numbers. */
export class SavedList {
  readonly #disk: Disk
  #segments: Segments
  length: number

  constructor(disk: Disk, segments: Segments) {
    this.#disk = disk
    this.#segments = segments
    this.length = lengthOf(segments)
  }

  get segments(): Segments {
    return this.#segments
  }

  append(numbers: Int32Array): void {
    if (numbers.length === 0) return
    const position = this.#disk.write(numbers)
    const [start, length] = this.#segments.at(-1) ?? [-1, 0]
    this.#segments =
      start + length === position
        ? [...this.#segments.slice(0, -1), [start, length + numbers.length]]
        : [...this.#segments, [position, numbers.length]]
    this.length += numbers.length
  }

  /** Removes the numbers that were added after these segments. */
  returnTo(segments: Segments): void {
    this.#segments = segments
    this.length = lengthOf(segments)
  }

  /** All numbers in order. The length of each portion is a multiple of `unit`. A portion is valid until the next one is read. */
  *portions(unit = 1): Generator<Int32Array> {
    const portion = new Int32Array(Math.ceil(portionLength / unit) * unit)
    let end = 0
    for (const [position, length] of this.#segments) {
      for (let at = 0; at < length;) {
        const part = portion.subarray(end, end + Math.min(length - at, portion.length - end))
        this.#disk.read(position + at, part)
        at += part.length
        end += part.length
        if (end < portion.length) continue
        yield portion
        end = 0
      }
    }
    if (end > 0) yield portion.subarray(0, end)
  }

  /** All numbers in one array, which has space for further ones. */
  all(length = this.length): Int32Array<ArrayBuffer> {
    const numbers = new Int32Array(length)
    let end = 0
    for (const portion of this.portions()) {
      numbers.set(portion, end)
      end += portion.length
    }
    return numbers
  }
}

const lengthOf = (segments: Segments): number => segments.reduce((sum, [, length]) => sum + length, 0)
