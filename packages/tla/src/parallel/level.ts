// Expands the states of one level. All threads of a search do this at the same time, and each takes a few states after the other.
import { memoryFull } from "../value/content-table.ts"
import { control, stops, tableFull, type Tables } from "./memory.ts"
import type { ThreadSearch } from "./thread-search.ts"

/** The number of states that a thread takes at once. With a larger number, the other threads would wait longer at the end of a level. */
const statesAtOnce = 16

/** Thrown by an operation that depends on the order of the evaluations. */
const orderedOperation = Symbol("the order of the evaluations matters")

/**
 * Expands states until the level is complete, or until a thread has a reason to stop. `onStates` is called regularly, and can throw an
 * exception.
 */
export const expandStates = (search: ThreadSearch, tables: Tables, onStates: (first: number) => void): void => {
  const { control: numbers } = tables
  const { context, valueTable } = search.model
  const end = numbers[control.end]!
  // The order of strings is the order in which they are created.
  context.onOrderedOperation = valueTable.onNewText = () => {
    throw orderedOperation
  }
  try {
    while (Atomics.load(numbers, control.stop) === stops.none) {
      const first = Atomics.add(numbers, control.next, statesAtOnce)
      if (first >= end) return
      onStates(first)
      const reason = expandSome(search, first, Math.min(first + statesAtOnce, end), numbers[control.depth]!)
      if (reason !== stops.none) Atomics.compareExchange(numbers, control.stop, stops.none, reason)
    }
  } finally {
    context.onOrderedOperation = valueTable.onNewText = null
  }
}

/** Expands the states from `first` to `end - 1`. Returns a reason to stop, or `stops.none`. */
const expandSome = (search: ThreadSearch, first: number, end: number, depth: number): number => {
  const { warnings } = search.model
  const warningCount = warnings.size
  try {
    for (let index = first; index < end; index++) if (!search.expandAt(index, depth)) return stops.finding
  } catch (error) {
    return error === tableFull || error === memoryFull ? stops.full : error === orderedOperation ? stops.alone : stops.finding
  }
  return warnings.size === warningCount ? stops.none : stops.finding
}
