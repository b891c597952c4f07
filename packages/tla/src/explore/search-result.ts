// The result of a search, with its counterexample.
import type { LivenessViolation } from "../liveness/violation.ts"
import type { Model } from "../model/model.ts"
import { counted } from "../plural.ts"
import type { StateSet } from "../store/state-set.ts"
import { stepsByAction } from "./action-counts.ts"
import { evaluatePostcondition } from "./postcondition.ts"
import type { CheckOutcome, CheckResult } from "./result.ts"
import type { Violation } from "./state-checks.ts"
import { loopingTrace, traceTo } from "./trace.ts"
import type { Trace, TraceEnd } from "./trace.ts"

/** A search at its end. */
export type Ended = Pick<CheckResult, "generated" | "queue" | "diameter" | "seconds" | "coverage"> & {
  readonly outcome: CheckOutcome
  readonly states: StateSet
  /** The end of the counterexample, in `within`; null without one. */
  readonly end: TraceEnd | null
  readonly within: StateSet
  /** The violated temporal property; null if there is none. */
  readonly lasso: LivenessViolation | null
  /** The violations after which the search has continued. */
  readonly reported: Iterable<Violation>
  readonly warnings: readonly string[]
}

const counterexample = (model: Model, { end, within, lasso }: Ended, warnings: string[]): Trace => {
  if (lasso !== null) return loopingTrace(model, lasso, warnings)
  return end === null ? { trace: [], loopsTo: null, loopStep: null } : traceTo(model, within, end, warnings)
}

/** Names the parts of the model that were not checked. */
const skippedStates = (model: Model, { outcome, states, generated, queue }: Ended): readonly string[] => {
  if (outcome._tag === "NotFinished") return model.config.postconditions.map(({ name }) => `the POSTCONDITION ${name} was not evaluated`)
  if (outcome._tag !== "Holds" || !model.hasBehavior) return []
  if (generated === 0) return ["no state satisfies the initial predicate, so nothing was checked"]
  if (states.count === 0) return ["all initial states violate a constraint, so no step was checked"]
  const skipped = counted(queue, "state")
  return queue === 0 ? [] : [`the specification ended the search with TLCSet("exit", TRUE), so the steps from ${skipped} were not checked`]
}

/** Creates the result of a search. */
export const searchResult = (model: Model, ended: Ended): CheckResult => {
  const { outcome, states, reported, generated, queue, diameter, seconds, coverage } = ended
  const warnings: string[] = [...ended.warnings, ...skippedStates(model, ended)]
  const found = counterexample(model, ended, warnings)
  evaluatePostcondition(model, outcome, warnings)
  const violations = [...reported].map((each) => ({ outcome: each.outcome, trace: traceTo(model, states, each, warnings).trace }))
  return {
    outcome,
    distinct: states.count,
    generated,
    queue,
    diameter,
    seconds,
    ...found,
    violations,
    actions: stepsByAction(coverage),
    coverage,
    warnings: [...warnings, ...model.warningLines],
    printed: model.context.printed,
  }
}
