// The shortest ways from the initial states to the nodes of an arena.
import type { StateSet } from "../store/state-set.ts"
import { stateOf, stepOf, unreachable } from "./arena.ts"
import type { Arena } from "./arena.ts"
import { stuttering } from "./evaluator.ts"

/** The number of steps to each node (-1 if it cannot be reached), and the node before it on a shortest way (-1 for a start). */
export type Distances = { readonly steps: Int32Array; readonly previous: Int32Array }

/** The number of steps from an initial state to each of the first `count` states. */
const depthsOf = (store: StateSet, count: number): Int32Array => {
  const depths = new Int32Array(count)
  // A state always has a greater index than its predecessor.
  for (let state = 0; state < count; state++) {
    const before = store.predecessor(state)
    if (before >= 0) depths[state] = depths[before]! + 1
  }
  return depths
}

/**
 * Computes the distances. A behaviour first leads to the state of a start node, and then through the arena. Stuttering steps do not count,
 * because a counterexample does not show them.
 */
export const distancesIn = (arena: Arena, store: StateSet, stateCount: number): Distances => {
  const depths = depthsOf(store, stateCount)
  const steps = new Int32Array(arena.count).fill(-1)
  const previous = new Int32Array(arena.count).fill(-1)
  const levels: number[][] = []
  const reach = (node: number, distance: number, from: number): void => {
    if (steps[node] !== -1 && steps[node]! <= distance) return
    steps[node] = distance
    previous[node] = from
    const level = (levels[distance] ??= [])
    level.push(node)
  }
  for (const start of arena.starts()) reach(start, depths[stateOf(arena, start)]!, -1)
  for (let distance = 0; distance < levels.length; distance++) {
    const level = levels[distance] ?? []
    for (const node of level) {
      if (steps[node] !== distance) continue
      for (let edge = arena.offsets[node]!; edge < arena.offsets[node + 1]!; edge++) {
        const target = arena.targets[edge]!
        if (target < arena.count && arena.component[target] !== unreachable)
          reach(target, stepOf(arena, edge) === stuttering ? distance : distance + 1, node)
      }
    }
    levels[distance] = []
  }
  return { steps, previous }
}
