// Sorts the states of a new level. The threads add them in an order that differs from run to run.
import { control, type Tables } from "./memory.ts"

/** A table whose rows belong to the states. */
type Column = { readonly numbers: Int32Array; readonly width: number }

/**
 * Gives the states after `end` the order in which a search with one thread finds them. `start` and `end` limit the level of their predecessors.
 * Returns the new index of each of these states, or null if the order stays the same.
 */
export const sortLevel = (tables: Tables, start: number, end: number): Int32Array | null => {
  const { capacity, keys, predecessors, rows, slotOfState, stateSlots, subactions } = tables
  const count = tables.control[control.states]! - end
  const order = orderOf(tables, start, end, count)
  if (order.every((state, i) => state === end + i)) return null
  const columns: readonly Column[] = [
    { numbers: rows, width: rows.length / capacity.states },
    { numbers: keys, width: keys.length / capacity.states },
    ...[predecessors, slotOfState, subactions].map((numbers) => ({ numbers, width: 1 })),
  ]
  for (const column of columns) arrange(column, order, end)
  const places = new Int32Array(count)
  for (let i = 0; i < count; i++) {
    const state = order[i]!
    places[state - end] = end + i
    const slot = slotOfState[end + i]!
    stateSlots[slot] = stateSlots[slot]! - state + end + i
  }
  return places
}

/** The states in the new order: by their predecessor, and then by the position of the step among those of the predecessor. */
const orderOf = ({ ordinals, predecessors }: Tables, start: number, end: number, count: number): Int32Array => {
  const firsts = new Int32Array(end - start + 1)
  for (let i = 0; i < count; i++) firsts[predecessors[end + i]! - start + 1]!++
  for (let i = 1; i < firsts.length; i++) firsts[i]! += firsts[i - 1]!
  const ends = firsts.slice()
  const order = new Int32Array(count)
  for (let i = 0; i < count; i++) {
    const state = end + i
    const predecessor = predecessors[state]! - start
    // A state has few new successors, so moving them one by one is fast.
    let at = ends[predecessor]!++
    for (; at > firsts[predecessor]! && ordinals[order[at - 1]!]! > ordinals[state]!; at--) order[at] = order[at - 1]!
    order[at] = state
  }
  return order
}

const arrange = ({ numbers, width }: Column, order: Int32Array, end: number): void => {
  const old = numbers.slice(end * width, (end + order.length) * width)
  for (let i = 0; i < order.length; i++) {
    const from = (order[i]! - end) * width
    const to = (end + i) * width
    for (let k = 0; k < width; k++) numbers[to + k] = old[from + k]!
  }
}
