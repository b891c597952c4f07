// Large tables of numbers.

/** Freeing a table makes all typed arrays a little slower, so smaller tables are left to the garbage collector. */
const freedBytesMin = 2 ** 26

/**
 * Frees the memory of a large table that is no longer used, before its successor needs twice as much. Node.js 20 cannot do that, and memory that
 * threads have shared cannot be freed.
 */
export const free = ({ buffer }: Int32Array): void => {
  if (buffer.byteLength >= freedBytesMin) (buffer as { readonly transfer?: (length: number) => unknown }).transfer?.(0)
}

/** The least power of two above this number. The system provides the memory for the end of a table only when it is used. */
export const lengthAbove = (length: number): number => 2 ** (32 - Math.clz32(length))

/** The number of entries that `SlotFiller` adds at once. */
const entriesAtOnce = 256

/**
 * Adds different entries to a hash table with linear probing, in which a free slot is 0. A large table is not in the processor's cache. So the slots
 * of many entries are first read in a loop without decisions, in which the processor waits for all of them at the same time.
 */
export class SlotFiller {
  readonly #slots: Int32Array
  readonly #places = new Int32Array(entriesAtOnce)
  readonly #entries = new Int32Array(entriesAtOnce)
  /** Only keeps the compiler from removing the first loop. */
  readonly #read = new Int32Array(entriesAtOnce)
  #count = 0

  constructor(slots: Int32Array) {
    this.#slots = slots
  }

  add(hash: number, entry: number): void {
    this.#places[this.#count] = hash & (this.#slots.length - 1)
    this.#entries[this.#count] = entry
    if (++this.#count === entriesAtOnce) this.flush()
  }

  /** Must be called after the last entry. */
  flush(): void {
    const slots = this.#slots
    const mask = slots.length - 1
    for (let i = 0; i < this.#count; i++) this.#read[i] = slots[this.#places[i]!]!
    for (let i = 0; i < this.#count; i++) {
      let slot = this.#places[i]!
      while (slots[slot] !== 0) slot = (slot + 1) & mask
      slots[slot] = this.#entries[i]!
    }
    this.#count = 0
  }
}
