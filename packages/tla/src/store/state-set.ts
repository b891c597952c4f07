// The interface of the stored states, for searches with one thread and with several.

/** The states that a search has found. A state is a row with the number of each variable's value in the `ValueTable` of the thread. */
export type StateSet = {
  /** The number of states. Their indexes are `0..count - 1`. */
  readonly count: number
  /** The memory in use, in bytes. */
  readonly bytes: number
  /**
   * Adds a state. For a new state, returns its index. For a known state, returns `-1 - index`. `predecessor` is the index of the previous
   * state, or -1 for an initial state. `key` identifies the state if the configuration has a VIEW or SYMMETRY. `subaction` is the part of the
   * specification that created the state. Both arrays are copied.
   */
  readonly add: (row: Int32Array, predecessor: number, key: Int32Array, subaction: number) => number
  /** Copies a state's row. */
  readonly row: (index: number, into: Int32Array) => void
  /** Copies a state's key, if the configuration has a VIEW or SYMMETRY. */
  readonly key: (index: number, into: Int32Array) => void
  /** The index of the state from which a state was first reached; -1 for an initial state. */
  readonly predecessor: (index: number) => number
}
