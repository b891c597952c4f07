// The memory that the threads of a search share. It consists of tables of 32-bit integers.
import type { ValueMemory } from "../value/value-table.ts"

/** Thrown if the table of states or steps is full. The search then repeats the current level with larger tables. */
export const tableFull = Symbol("a shared table is full")

/** The reasons of a thread to stop the others. */
export const stops = {
  none: 0,
  /** A property is violated, or an evaluation failed. One thread repeats the level, so that the result is always the same. */
  finding: 1,
  /** A table is full. */
  full: 2,
  /** The order of the evaluations matters, or a thread has no more memory. One thread completes the search. */
  alone: 3,
  /** The helpers no longer work with these tables. */
  end: 4,
} as const

/** The numbers that coordinate the threads, by their index in `Tables.control`. */
export const control = {
  /** Increases with each order of the leader. */
  order: 0,
  /** The first state that no thread has taken yet, the end of the level, and its depth. */
  next: 1,
  end: 2,
  depth: 3,
  /** The number of helpers that are still at work. */
  working: 4,
  /** The reason to stop; 0 if there is none. */
  stop: 5,
  /** The numbers of used entries. */
  states: 6,
  steps: 7,
  /** Increases with each checkpoint. */
  checkpoints: 8,
  length: 9,
} as const

/** The maximum number of entries in the tables. All of them are powers of two. */
export type Capacity = {
  readonly states: number
  readonly values: number
  /** Integers for the contents of composite values. */
  readonly contents: number
  /** Integers for the steps of one level. Zero if the search needs no steps. */
  readonly steps: number
}

/** The shared tables. Messages between threads can contain them. */
export type Tables = {
  readonly capacity: Capacity
  readonly control: Int32Array
  readonly values: ValueMemory
  /** The states, with one row for each, and their keys. */
  readonly rows: Int32Array
  readonly keys: Int32Array
  readonly predecessors: Int32Array
  /** For each state, the position of its step among those of its predecessor, and the subaction of the step. */
  readonly ordinals: Int32Array
  readonly subactions: Int32Array
  readonly stateSlots: Int32Array
  /** The position of each state in `stateSlots`. */
  readonly slotOfState: Int32Array
  readonly steps: Int32Array
  /** For each state, the position of its steps in `steps`. */
  readonly firstSteps: Int32Array
}

const shared = (length: number): Int32Array => new Int32Array(new SharedArrayBuffer(length * Int32Array.BYTES_PER_ELEMENT))

/** Creates empty tables. The operating system provides the memory only when it is first used. */
export const createTables = (capacity: Capacity, width: number, keyWidth: number, textCount: number): Tables => {
  const { states, values, contents, steps } = capacity
  return {
    capacity,
    control: shared(control.length),
    values: {
      positions: shared(values),
      contents: shared(contents),
      slots: shared(values * 2),
      used: shared(2),
      texts: shared(textCount * 2),
    },
    rows: shared(states * width),
    keys: shared(states * keyWidth),
    predecessors: shared(states),
    ordinals: shared(states),
    subactions: shared(states),
    slotOfState: shared(states),
    stateSlots: shared(states * 2),
    steps: shared(steps),
    firstSteps: shared(steps === 0 ? 0 : states),
  }
}

/** The memory for this number of states, in bytes. */
const stateBytes = (states: number, width: number, keyWidth: number): number => 4 * states * (width + keyWidth + 7)

/** The memory of full tables, in bytes. */
export const tableBytes = ({ states, values, contents, steps }: Capacity, width: number, keyWidth: number): number =>
  stateBytes(states, width, keyWidth) + 4 * (3 * values + contents + steps)

/** The memory of the states that is in use, in bytes. */
export const usedBytes = ({ capacity, control: numbers, rows, keys }: Tables): number =>
  stateBytes(numbers[control.states]!, rows.length / capacity.states, keys.length / capacity.states)
