// The arena for patterns without an automaton: the states that satisfy some clauses, and that are reachable through such states.
import { unreachable } from "./arena.ts"
import type { Arena } from "./arena.ts"
import type { Evaluator } from "./evaluator.ts"
import type { Clause, Pattern } from "./pattern.ts"
import type { StateGraph } from "./state-graph.ts"

/** True if each clause has a literal that is true in the state. */
export const satisfies = (evaluator: Evaluator, clauses: readonly Clause[], state: number): boolean => {
  for (const clause of clauses) if (!clause.some((literal) => evaluator.inState(literal, state))) return false
  return true
}

/** Creates the arena. The first `initialCount` states are the initial ones. */
export const regionOf = (pattern: Pattern, graph: StateGraph, evaluator: Evaluator, initialCount: number): Arena => {
  const { first, throughout, fromAnywhere } = pattern
  const count = graph.sources
  const { offsets, targets } = graph
  const candidates = fromAnywhere ? count : Math.min(initialCount, count)
  const component = new Int32Array(count)
  const isStart = (state: number): boolean => satisfies(evaluator, first, state) && satisfies(evaluator, throughout, state)
  function* starts(): Generator<number> {
    for (let state = 0; state < candidates; state++) if (isStart(state)) yield state
  }
  const arena: Arena = { count, offsets, targets, states: null, steps: null, kept: null, promises: 0, component, starts }
  // Every state is reachable from an initial one.
  if (first.length === 0 && throughout.length === 0) return arena
  component.fill(unreachable)
  const queue = new Int32Array(count)
  let end = 0
  const visit = (state: number): void => {
    component[state] = 0
    queue[end++] = state
  }
  let at = 0
  for (const start of starts()) {
    if (component[start] === unreachable) visit(start)
    for (; at < end; at++) {
      const state = queue[at]!
      for (let edge = offsets[state]!; edge < offsets[state + 1]!; edge++) {
        const next = targets[edge]!
        if (next < count && component[next] === unreachable && satisfies(evaluator, throughout, next)) visit(next)
      }
    }
  }
  return arena
}
