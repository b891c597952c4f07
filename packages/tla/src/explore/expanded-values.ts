// Releases the memory of values that a search probably no longer needs.
import type { Model } from "../model/model.ts"
import type { StateSet } from "../store/state-set.ts"

/** The least number of states whose values are released at once. Neighbouring states have many values in common. */
const statesAtOnce = 1 << 12

/** The number of states that decide if the values of a variable are large enough. */
const samples = 16

/** Smaller values are not released, because they need less memory, and occur in more states. */
const partsMin = 8

/** The values of the states that are already expanded. */
export class ExpandedValues {
  readonly #model: Model
  readonly #row: Int32Array
  /** The values of the states before this one are released. */
  #next: number

  constructor(model: Model, next = 0) {
    this.#model = model
    this.#next = next
    this.#row = new Int32Array(model.variables.length)
  }

  /**
   * Releases the objects of large values in the states before `end`. If a later state contains such a value, its object is created again.
   */
  release(states: StateSet, end: number): void {
    const count = end - this.#next
    if (count < statesAtOnce) return
    const { valueTable } = this.#model
    const large = this.#variablesWithLargeValues(states, count)
    for (; this.#next < end && large.length > 0; this.#next++) {
      states.row(this.#next, this.#row)
      for (const variable of large) valueTable.release(this.#row[variable]!)
    }
    this.#next = end
  }

  #variablesWithLargeValues(states: StateSet, count: number): readonly number[] {
    const larger = Array.from(this.#row, () => 0)
    for (let i = 0; i < samples; i++) {
      states.row(this.#next + Math.floor((i * count) / samples), this.#row)
      for (const [variable, id] of this.#row.entries()) if (this.#model.valueTable.partCount(id) >= partsMin) larger[variable]!++
    }
    return larger.flatMap((number, variable) => (number * 2 >= samples ? [variable] : []))
  }
}
