/** The interface between the search and the state spaces of elections, Zab, and server state machines. States are rows of numbers. */

import type { Store } from "./cached.ts"

/** The number of steps of an action. */
export type Counter = { readonly action: string; count: number }

/** Counts steps by action. */
export class Counters {
  readonly #all = new Map<string, Counter>()

  /** The counter of an action. */
  of(action: string): Counter {
    let counter = this.#all.get(action)
    if (counter === undefined) this.#all.set(action, (counter = { action, count: 0 }))
    return counter
  }

  /** A step with several actions, which `+` joins, counts for each of them. So an action can occur more than once. */
  all(): Iterable<Counter> {
    return [...this.#all.values()].flatMap(({ action, count }) => action.split("+").map((one) => ({ action: one, count })))
  }
}

/** The difference between two rows. The same object is used for all steps. */
export type StepOfRows = {
  /** The exclusive or of the fingerprints before and after the step, in two halves. */
  low: number
  high: number
  /**
   * The places (positions in the row) whose numbers have changed, as bits; 0 if nothing has changed. In rows with more than 32 places,
   * several places share a bit.
   */
  changed: number
}

/** The states and steps of a state space. A move is a possible event. */
export type StateSpace<M> = {
  /** The parts that the numbers in a row stand for. */
  readonly store: Store
  /** The possible events of a state. */
  readonly moves: (rows: Int32Array, offset: number) => readonly (readonly M[])[]
  /**
   * Executes `move`, which must be a result of the last call of `moves`. Writes the new state to `next` at the index `base`, and its
   * differences from the old state to `step`. Returns the counter of the action. If the event changes nothing, returns undefined, or sets
   * `step.changed` to 0.
   */
  readonly take: (move: M, rows: Int32Array, offset: number, next: Int32Array, base: number, step: StepOfRows) => Counter | undefined
  /**
   * Prepares `take` for a state that this thread has not found itself. Necessary only if `take` omits calculations that its step does not
   * affect: it must know the places on which their results for the state before the step depend.
   */
  readonly meet?: (rows: Int32Array, offset: number) => void
  readonly counters: () => Iterable<Counter>
}

type Check = (changed: number, rows: Int32Array, offset: number, before: Int32Array, offsetBefore: number) => readonly string[]

/** The checks of a state space. Each function returns the names of the violated properties. */
export type RowChecks = {
  readonly violated: (rows: Int32Array, offset: number) => readonly string[]
  /**
   * The same as `violated`, for the state after a step. The state before the step must violate nothing, and this thread must have checked
   * it, because checks that the step does not affect can be omitted. `changed` contains the places in which the two states differ, as bits.
   */
  readonly violatedAfter: Check
  /** The names of the step properties that the step from `before` to `rows` violates. */
  readonly violatedByStep?: Check
  /**
   * The names of the violated properties that apply only to states at rest. A state is at rest if only faults (events with `isFault`) can
   * change it.
   */
  readonly violatedAtRest?: (rows: Int32Array, offset: number) => readonly string[]
}

/** A state space at the beginning of an exploration. */
export type Prepared<M> = {
  readonly space: StateSpace<M>
  /** Undefined if no property is checked. */
  readonly checks: RowChecks | undefined
  /** The initial state. */
  readonly first: Int32Array
  /** The settings of servers. Every thread has them, so they are not sent with the states. */
  readonly settings: readonly object[]
}

/** Copies a state to `next`. */
export const copyRow = (width: number, rows: Int32Array, offset: number, next: Int32Array, base: number): void => {
  for (let place = 0; place < width; place++) next[base + place] = rows[offset + place] as number
}

/** Compares two rows, and writes their differences to `step`. Only places whose bit is set in `places` can differ. */
export const compareRows = (
  store: Store,
  rows: Int32Array,
  offset: number,
  next: Int32Array,
  base: number,
  step: StepOfRows,
  places = -1,
): void => {
  const { width } = store
  let low = 0
  let high = 0
  let changed = 0
  const compare = (place: number): void => {
    const before = rows[offset + place] as number
    const after = next[base + place] as number
    if (before === after) return
    changed |= 1 << place
    low ^= store.print(place, before, false) ^ store.print(place, after, false)
    high ^= store.print(place, before, true) ^ store.print(place, after, true)
  }
  if (width > 32) for (let place = 0; place < width; place++) compare(place)
  else for (let left = places & (-1 >>> (32 - width)); left !== 0; left &= left - 1) compare(31 - Math.clz32(left & -left))
  step.low = low
  step.high = high
  step.changed = changed
}
