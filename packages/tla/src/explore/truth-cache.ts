// Caches the values of variables for which a formula was true.
import type { Value } from "../value/value.ts"

/** The number of slots in a cache, a power of two. A new entry replaces the old one in its slot, so that the memory is limited. */
const slotCount = 1 << 12

/**
 * After at least this number of evaluations, the cache stops evaluating a formula that was true in less than half of all its evaluations.
 */
const trialEvaluations = 256

/** A formula, and a cache of the variables' values for which it was true. Values are represented by their numbers in the `ValueTable`. */
export class TruthCache {
  readonly #run: () => Value
  /**
   * The indexes of the variables that the formula reads in the current state. `#next` contains the indexes of those that it reads in the
   * next state.
   */
  readonly #current: readonly number[]
  readonly #next: readonly number[]
  /**
   * The length of a slot, in 32-bit integers. The first integer of a slot is 1 if the slot is used. The other integers are the numbers of
   * the variables' values.
   */
  readonly #width: number
  #slots: Int32Array | null = null
  #evaluated = 0
  #failed = 0

  constructor(run: () => Value, current: readonly number[], next: readonly number[]) {
    this.#run = run
    this.#current = current
    this.#next = next
    this.#width = 1 + current.length + next.length
  }

  /**
   * Returns true if the formula is true, and false if the formula is false or its value is unknown. The value is unknown if the evaluation
   * fails, or if the cache no longer evaluates the formula because it is rarely true. `current` and `next` contain the numbers of all
   * variables' values in the two states that the program has loaded.
   */
  isTrue(current: Int32Array, next: Int32Array): boolean {
    if (this.#failed * 2 > this.#evaluated && this.#evaluated >= trialEvaluations) return false
    const slots = (this.#slots ??= new Int32Array(slotCount * this.#width))
    const start = this.#slotOf(current, next) * this.#width
    if (this.#holds(slots, start, current, next)) return true
    this.#evaluated++
    if (!this.#evaluate()) {
      this.#failed++
      return false
    }
    slots[start] = 1
    let at = start + 1
    for (let i = 0; i < this.#current.length; i++) slots[at++] = current[this.#current[i]!]!
    for (let i = 0; i < this.#next.length; i++) slots[at++] = next[this.#next[i]!]!
    return true
  }

  #slotOf(current: Int32Array, next: Int32Array): number {
    let hash = 0
    for (let i = 0; i < this.#current.length; i++) hash = Math.imul(hash ^ current[this.#current[i]!]!, 0x9e3779b1)
    for (let i = 0; i < this.#next.length; i++) {
      hash = Math.imul(hash ^ next[this.#next[i]!]!, 0x9e3779b1)
      hash ^= hash >>> 15
    }
    return (hash ^ (hash >>> 16)) & (slotCount - 1)
  }

  #holds(slots: Int32Array, start: number, current: Int32Array, next: Int32Array): boolean {
    if (slots[start] === 0) return false
    let at = start + 1
    for (let i = 0; i < this.#current.length; i++) if (slots[at++] !== current[this.#current[i]!]) return false
    for (let i = 0; i < this.#next.length; i++) if (slots[at++] !== next[this.#next[i]!]) return false
    return true
  }

  #evaluate(): boolean {
    try {
      return this.#run() === true
    } catch {
      return false
    }
  }
}
