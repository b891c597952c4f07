// The options and results of checking a model.
import type { CheckpointStore } from "../checkpoint/checkpoint-store.ts"
import type { SourceLocation, TlaError } from "../error.ts"
import type { Helpers } from "../parallel/helpers.ts"
import type { StateOverflow } from "../store/state-store.ts"
import type { PlainData } from "../value/plain.ts"

/**
 * The progress of a search. `queue` is the number of states that are not expanded yet, `depth` the level that is being expanded. `livenessStates` is the
 * number of states in whose steps the temporal properties are checked so far; null if there are none.
 */
export type CheckProgress = {
  readonly generated: number
  readonly distinct: number
  readonly queue: number
  readonly depth: number
  readonly seconds: number
  readonly livenessStates: number | null
}

/** A value for display: its TLA+ text, and its parts if it is a function or record. */
export type ValueView = { readonly text: string; readonly entries?: readonly (readonly [key: string, text: string])[] }

/** A parameter of an action, with its value as TLA+ text and as plain data. */
export type Parameter = { readonly name: string; readonly value: string; readonly data: PlainData }

/** A state of a counterexample, with the action that led to it (null for the initial state). */
export type TraceStep = {
  readonly action: string | null
  readonly parameters: readonly Parameter[]
  readonly at: SourceLocation | null
  /** The state for display: the variables, or the fields of the configured ALIAS. */
  readonly state: ReadonlyMap<string, ValueView>
  /** The variables as plain data, in the order of their declaration. */
  readonly values: { readonly [variable: string]: PlainData }
  readonly changed: readonly string[]
}

export type CheckOutcome =
  | { readonly _tag: "Holds" }
  | { readonly _tag: "InvariantViolated"; readonly name: string }
  /** `isAboutStates` is true for a property `[]P` that is an invariant. */
  | { readonly _tag: "PropertyViolated"; readonly name: string; readonly isAboutStates?: true }
  | { readonly _tag: "AssumptionViolated"; readonly at: SourceLocation }
  | { readonly _tag: "PostconditionViolated"; readonly name: string }
  | { readonly _tag: "Deadlock" }
  /** `assumption` is the place of the assumption that was being evaluated. */
  | { readonly _tag: "Failed"; readonly error: TlaError; readonly assumption?: SourceLocation }
  | { readonly _tag: "NotFinished"; readonly reason: string }

/**
 * A part of the initial predicate or of the next-state relation: the operator that contains it, the location of the part and of the
 * operator's definition, and the number of states that it created. `distinct` does not count states that were already known.
 */
export type ActionCoverage = {
  readonly name: string
  readonly at: SourceLocation
  readonly definedAt: SourceLocation | null
  readonly isInitial: boolean
  readonly generated: number
  readonly distinct: number
}

/** An initial state, or a step between two states of the state graph. States have consecutive numbers, beginning with 0. */
export type Transition = {
  /** The state before the step; null for an initial state. */
  readonly from: number | null
  readonly to: number
  /** True if the state is found for the first time. */
  readonly isNew: boolean
  /** The name and the parameters of the action. */
  readonly action: () => string
  /** The variables of the state after the step, as TLA+ text. Valid only during the call. */
  readonly state: () => readonly (readonly [variable: string, text: string])[]
}

/** The result of checking a model. `diameter` is the number of levels of the found states, as in TLC; an initial state is on level 1. */
export type CheckResult = {
  readonly outcome: CheckOutcome
  readonly distinct: number
  readonly generated: number
  /** The number of states whose successors are unknown, because the search ended early. */
  readonly queue: number
  readonly diameter: number
  readonly seconds: number
  readonly trace: readonly TraceStep[]
  /**
   * The index in `trace` of the state that follows the last one. Such a counterexample of a liveness property repeats this loop for ever.
   * If it is the index of the last state, the state never changes again (stuttering). Null for a counterexample without a loop.
   */
  readonly loopsTo: number | null
  /** The step from the last state to the state `loopsTo`. Null for stuttering, and without a loop. */
  readonly loopStep: Pick<TraceStep, "action" | "parameters" | "at"> | null
  /** The violations that `onViolated` has reported, with their counterexamples. */
  readonly violations: readonly { readonly outcome: CheckOutcome; readonly trace: readonly TraceStep[] }[]
  /** The number of times that each action led to a state, whether new or known. */
  readonly actions: ReadonlyMap<string, number>
  readonly coverage: readonly ActionCoverage[]
  /** Findings that are not errors. */
  readonly warnings: readonly string[]
  /** The output of Print and PrintT. */
  readonly printed: readonly string[]
}

/** Limits and callbacks of a check. The outcome is `NotFinished` if the search reaches a limit. */
export type CheckOptions = {
  /** The clock, in milliseconds. Without it, all times are 0, and `maxSeconds` and progress reports have no effect. */
  readonly nowMs?: () => number
  readonly maxStates?: number
  readonly maxSeconds?: number
  readonly maxMemoryBytes?: number
  /** Returns the memory in use, which is compared with `maxMemoryBytes`. Default: the estimated size of the engine's tables. */
  readonly memoryBytes?: () => number
  /** Returns a description of the memory that is full, and null if there is enough. It is called often, so it must be fast. */
  readonly fullMemory?: () => string | null
  readonly onProgress?: (progress: CheckProgress) => void
  readonly progressEveryMs?: number
  readonly signal?: { readonly aborted: boolean }
  /**
   * Reports every violated invariant and property, not only the first one. Called with the number of states on the shortest path to the
   * violation, once for each invariant and once for each part of a property. The search then continues, so the outcome can be `Holds` despite the
   * reported violations.
   */
  readonly onViolated?: (name: string, states: number) => void
  /** True if temporal properties only hold when some behaviour satisfies the SPECIFICATION. This costs one more search for cycles. */
  readonly needsFairBehavior?: boolean
  /** Called once, with the number of distinct initial states, before the search for their successors. */
  readonly onInitialStates?: (distinct: number) => void
  /** Called with each initial state and each step within the constraints, also if it leads to a known state. */
  readonly onTransition?: (transition: Transition) => void
  /** Called with each line of Print and PrintT. */
  readonly onPrint?: (text: string) => void
  /** A disk for the states that do not fit into a part of the memory. Without it, all states stay in the memory. */
  readonly overflow?: StateOverflow
  /** The place for checkpoints, with which a later search can continue. */
  readonly checkpoints?: CheckpointStore
  /** Other threads, which help to expand large levels. The result stays the same. */
  readonly helpers?: Helpers
}
