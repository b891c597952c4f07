/**
 * Caches the results of a function. Its argument is the number of a part, and its result is an integer of at least -1. The results are in a
 * typed array, because an ordinary array with holes would be many times slower.
 */
import { doubledArray } from "./tuples.ts"

export class Memo {
  readonly #find: (number: number) => number
  /** The cached values plus two; 0 for none. */
  #known = new Int32Array(256)

  constructor(find: (number: number) => number) {
    this.#find = find
  }

  of(number: number): number {
    const known = this.#known
    if (number < known.length) {
      const found = known[number] as number
      if (found !== 0) return found - 2
    }
    return this.#learn(number)
  }

  #learn(number: number): number {
    const found = this.#find(number)
    while (number >= this.#known.length) this.#known = doubledArray(this.#known)
    this.#known[number] = found + 2
    return found
  }
}
