// The facts about a running search that a specification can read with TLCGet.
import type { Model } from "../model/model.ts"
import { searchConfig } from "../model/run-facts.ts"
import type { StateSet } from "../store/state-set.ts"
import type { ActionCounts } from "./action-counts.ts"
import { levelOf, recordsTo } from "./trace.ts"

/** The numbers of a running search. */
export type Running = {
  readonly states: () => StateSet
  readonly counts: ActionCounts
  /** The index of the state that is expanded. */
  readonly expanding: () => number
  readonly queue: () => number
  readonly initial: () => number
  readonly elapsedMs: () => number
}

/** Provides the facts about a search. */
export const provideFacts = (model: Model, { states, counts, expanding, queue, initial, elapsedMs }: Running): void => {
  const numbers = {
    distinct: () => states().count,
    generated: () => counts.total,
    queue,
    diameter: () => Math.max(1, levelOf(states(), states().count - 1)),
    duration: () => Math.floor(elapsedMs() / 1000),
  }
  model.context.run = {
    config: searchConfig(model.config),
    numbers,
    stats: { ...numbers, initial, worker: () => 0 },
    trace: (withNext) => recordsTo(model, states(), expanding(), withNext),
    action: () => null,
    countGenerated: () => counts.generated(null),
  }
}
