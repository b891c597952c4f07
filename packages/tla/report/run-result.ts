/** The progress and the result of a model check, in the same form for this checker and for TLC. */
import type { Cause } from "../src/explanation/cause.ts"
import type { ActionUse } from "./action-uses.ts"
import type { Step } from "./steps.ts"
import type { EditFacts } from "./edit-check.ts"
import type { Evidence } from "./evidence.ts"

/** The counts of a running search, defined as in TLC. */
export type Progress = {
  readonly generated: number
  readonly distinct: number
  readonly queue: number
  readonly depth: number
}

/**
 * The verdict of a run:
 * - `holds`: the search is complete and found no violation
 * - `violated`: the run found a violation; `trace` has the counterexample, if there is one
 * - `not finished`: the search reached a limit
 * - `error`: the model could not be evaluated
 * - `not checked`: the model is not assigned to this engine
 */
export type Verdict = "holds" | "violated" | "not finished" | "error" | "not checked"

/** The result of one engine for one model. */
export type RunResult = {
  readonly verdict: Verdict
  /**
   * The violated invariant or property, `Deadlock` or `Assumption`. Null if there is no violation, or if the engine does not name the
   * violated property.
   */
  readonly property: string | null
  /** The reason for a verdict other than `holds`, such as an error message or the reached limit. */
  readonly detail: string | null
  readonly distinct: number
  readonly generated: number
  /** Levels of the state graph; for a violation, number of states in the counterexample. */
  readonly diameter: number
  readonly seconds: number
  readonly warnings: readonly string[]
  readonly trace: readonly Step[]
  /** The part of the violated formula that is false, if it was asked for and the engine can find it. */
  readonly cause?: Cause | null
  /** The values that violate the property, if they were asked for. */
  readonly evidence?: Evidence | null
  /** The actions of the model, if the engine counts their steps. */
  readonly actions?: readonly ActionUse[]
  /** The effect of an edit on this model, if it was asked for. */
  readonly edit?: EditFacts
}

/** The result of a job whose search did not run or has no counts. */
export const withoutSearch = (verdict: "error" | "not checked" | "not finished", detail: string): RunResult => ({
  verdict,
  property: null,
  detail,
  distinct: 0,
  generated: 0,
  diameter: 0,
  seconds: 0,
  warnings: [],
  trace: [],
})
