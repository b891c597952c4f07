// The interface of a search to the threads that help it.
import type { Tables } from "./memory.ts"

/** The memory that a helper receives: the tables, and an array for the numbers of generated states (see `ActionCounts`). */
export type Assignment = { readonly tables: Tables; readonly counts: Float64Array }

/** Threads that can help with a search. */
export type Helpers = {
  /** The number of threads that have loaded the specification, if it has this number of texts (see `ValueTable`). */
  readonly ready: (textCount: number) => number
  /** Gives each ready thread an assignment, with which it calls `help`. */
  readonly assign: (assignments: readonly Assignment[]) => void
  /** Ends the threads, which frees the memory that they have shared. */
  readonly dismiss?: () => void
}
