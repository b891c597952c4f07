// The canonical objects of a value table, by the index of their value. Objects can be released, because the table can create them again.
import { FiniteSet } from "./finite-set.ts"
import { FunctionValue, type Value } from "./shape.ts"

/** Objects with smaller indexes are never released. Most of them are constants, which many states contain. */
const keptObjects = 1024

/** The first objects are always found fast, because most states contain them. */
const firstObjects = 1 << 16

/** The largest number of values with a place of their own in an array. Above it, the older half of the objects is released. */
const recentMax = 1 << 23

/** The most places that the array gets at once. After a checkpoint is restored, the first index is as large as the number of all values. */
const gapMax = 1 << 20

/** An estimate of the memory of an object without its parts, in bytes. */
const bytesOf = (object: FunctionValue | FiniteSet): number =>
  64 + 8 * (object instanceof FunctionValue ? object.values.length : object.items.length)

const isComposite = (object: Value | undefined): object is FunctionValue | FiniteSet =>
  object instanceof FunctionValue || object instanceof FiniteSet

/** The objects of one value table. */
export class CanonicalObjects {
  /** The objects from `#start` on. Undefined for those that are released. */
  #recent: (Value | undefined)[] = []
  #start = 0
  #first: (Value | undefined)[] = []
  /** The objects between `firstObjects` and `#start` that are still in use. */
  readonly #old = new Map<number, Value>()
  #bytes = 0

  /** Releases objects if they need more than this number of bytes. Also the array of their places must be much smaller. */
  limit(bytes: number): void {
    if (this.#recent.length > Math.max(4 * firstObjects, bytes / 64)) this.#releaseOldest(this.#recent.length >>> 1)
    if (this.bytes > bytes) this.releaseAll()
  }

  /** An estimate of the memory, in bytes. */
  get bytes(): number {
    return this.#bytes + 8 * (this.#recent.length + this.#first.length + 8 * this.#old.size)
  }

  get(index: number): Value | undefined {
    const place = index - this.#start
    return place >= 0 ? this.#recent[place] : this.#older(index)
  }

  #older(index: number): Value | undefined {
    return index < firstObjects ? this.#first[index] : this.#old.get(index)
  }

  set(index: number, value: Value): void {
    if (isComposite(value)) this.#bytes += bytesOf(value)
    if (index < this.#start) {
      if (index < firstObjects) this.#first[index] = value
      else this.#old.set(index, value)
      return
    }
    if (index - this.#start - this.#recent.length > 2 * gapMax) this.#releaseOldest(index - this.#start - gapMax)
    // An array with gaps would be slow.
    while (this.#recent.length <= index - this.#start) this.#recent.push(undefined)
    this.#recent[index - this.#start] = value
    if (this.#recent.length > recentMax) this.#releaseOldest(this.#recent.length >>> 1)
  }

  /** Releases an object, but not its parts. Returns false if there is none, or if it must remain. */
  release(index: number): boolean {
    if (index < keptObjects) return false
    const object = this.get(index)
    if (!isComposite(object)) return false
    this.#bytes -= bytesOf(object)
    if (index >= this.#start) this.#recent[index - this.#start] = undefined
    else if (index < firstObjects) this.#first[index] = undefined
    else this.#old.delete(index)
    return true
  }

  /** Releases all objects that need not remain. Returns their number. */
  releaseAll(): number {
    let count = 0
    for (let index = 0; index < this.#first.length; index += 1) if (this.release(index)) count += 1
    for (const index of this.#old.keys()) if (this.release(index)) count += 1
    for (let index = this.#start; index < this.#start + this.#recent.length; index += 1) if (this.release(index)) count += 1
    return count
  }

  /** All objects in the order of their indexes. */
  *values(): Generator<Value> {
    for (const value of this.#first) if (value !== undefined) yield value
    for (const index of [...this.#old.keys()].sort((a, b) => a - b)) yield this.#old.get(index)!
    for (const value of this.#recent) if (value !== undefined) yield value
  }

  /** Removes this number of places from the array, which can have fewer. */
  #releaseOldest(count: number): void {
    const recent = this.#recent
    if (this.#start === 0) this.#first = recent.slice(0, firstObjects)
    for (let place = this.#start === 0 ? firstObjects : 0; place < Math.min(count, recent.length); place += 1) {
      const index = this.#start + place
      const object = recent[place]
      if (object !== undefined && !this.release(index)) this.#old.set(index, object)
    }
    this.#recent = recent.slice(count)
    this.#start += count
  }
}
