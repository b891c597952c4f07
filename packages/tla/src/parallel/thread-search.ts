// The interface of a search to the threads that expand a level together. Each thread has its own `Search`.
import type { ActionCounts } from "../explore/action-counts.ts"
import type { Model } from "../model/model.ts"
import type { StateSet } from "../store/state-set.ts"

/** Receives the steps of a search, for the liveness check. */
export type Steps = {
  /** Adds a step from the state that is being expanded to the state with this index. */
  readonly add: (target: number) => void
  /** Completes the steps of a state. */
  readonly close: (source: number) => void
}

/** The search of one thread. */
export type ThreadSearch = {
  readonly model: Model
  readonly counts: ActionCounts
  readonly states: StateSet
  readonly steps: Steps | null
  /** Must be called before the first state is expanded. */
  readonly prepare: () => void
  /** Replaces the states and the receiver of the steps. `isShared` is true while several threads add states. */
  readonly share: (states: StateSet, steps: Steps | null, isShared: boolean) => void
  /** Expands a state. Returns false if the state or one of its steps violates a property. Throws an exception if an evaluation fails. */
  readonly expandAt: (index: number, depth: number) => boolean
  /** Reports the progress, and throws an exception if a limit is reached. */
  readonly pause: (expanded: number) => void
}
