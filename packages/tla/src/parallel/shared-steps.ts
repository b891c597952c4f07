// The steps that several threads find in one level, for the liveness check.
import type { StateGraph } from "../liveness/state-graph.ts"
import { control, tableFull, type Tables } from "./memory.ts"
import type { Steps } from "./thread-search.ts"

/** The steps that one thread adds to the shared memory. */
export class SharedSteps implements Steps {
  readonly #tables: Tables
  /** The steps of the current state. */
  readonly #targets: number[] = []

  constructor(tables: Tables) {
    this.#tables = tables
  }

  add(target: number): void {
    this.#targets.push(target)
  }

  close(source: number): void {
    const { control: numbers, firstSteps, steps } = this.#tables
    const length = this.#targets.length
    const start = Atomics.add(numbers, control.steps, length + 1)
    if (start + length + 1 > steps.length) throw tableFull
    steps[start] = length
    steps.set(this.#targets, start + 1)
    firstSteps[source] = start
    this.#targets.length = 0
  }
}

/** Adds the steps of a complete level to the graph. `places` are the new indexes of the states after `end` (see `sortLevel`). */
export const collectSteps = (
  { firstSteps, steps }: Tables,
  graph: StateGraph,
  start: number,
  end: number,
  places: Int32Array | null,
): void => {
  for (let source = start; source < end; source++) {
    const first = firstSteps[source]!
    for (let at = first + 1; at <= first + steps[first]!; at++) {
      const target = steps[at]!
      graph.add(places === null || target < end ? target : places[target - end]!)
    }
    graph.close()
  }
}
