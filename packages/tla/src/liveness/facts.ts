// The numbers that TLCGet returns in temporal properties. TLC evaluates a property when the search has expanded a state, and this engine after
// the search.
import { levelOf } from "../explore/trace.ts"
import type { RunFacts } from "../model/run-facts.ts"
import type { StateSet } from "../store/state-set.ts"

/** The facts about a search at the time when it had expanded a state. `state` returns the index of this state. */
export const factsAfterExpansion = (run: RunFacts, store: StateSet, state: () => number): RunFacts => {
  const distinct = (): number => distinctAfter(store, state())
  const numbers = {
    distinct,
    queue: () => distinct() - state() - 1,
    diameter: () => levelOf(store, distinct() - 1),
  }
  return {
    ...run,
    numbers: { ...run.numbers, ...numbers },
    stats: { ...run.stats, ...numbers },
    level: () => levelOf(store, state()),
  }
}

/** The number of states that were known after the expansion of a state. The search finds states in the order of their predecessors. */
const distinctAfter = (store: StateSet, state: number): number => {
  let low = state + 1
  let high = store.count
  while (low < high) {
    const middle = (low + high) >>> 1
    if (store.predecessor(middle) <= state) low = middle + 1
    else high = middle
  }
  return low
}
