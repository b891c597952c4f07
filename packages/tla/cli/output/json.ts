/** The result of a check as one JSON object (`--json`). */
import { formatLocation, type TlaError } from "../../src/error.ts"
import type { Cause } from "../../src/explanation/cause.ts"
import type { CheckOutcome, CheckResult, TraceStep } from "../../src/explore/result.ts"
import type { SimulationResult } from "../../src/simulation/simulation.ts"
import { stateChanges } from "../../src/formats/changes.ts"

/** The violated name, or the error. */
const detailsOf = (outcome: CheckOutcome): { readonly [key: string]: unknown } => {
  switch (outcome._tag) {
    case "Holds":
      return { verdict: "holds" }
    case "InvariantViolated":
      return { verdict: "violated", kind: "invariant", name: outcome.name }
    case "PropertyViolated":
      return { verdict: "violated", kind: "property", name: outcome.name }
    case "PostconditionViolated":
      return { verdict: "violated", kind: "postcondition", name: outcome.name }
    case "AssumptionViolated":
      return { verdict: "violated", kind: "assumption", at: outcome.at }
    case "Deadlock":
      return { verdict: "violated", kind: "deadlock" }
    case "NotFinished":
      return { verdict: "not finished", reason: outcome.reason }
    case "Failed":
      return errorJson(outcome.error)
  }
}

/** An error as plain data. */
export const errorJson = ({ kind, detail, at, hint, frames }: TlaError): { readonly [key: string]: unknown } => ({
  verdict: "error",
  kind,
  message: detail,
  at,
  hint,
  within: frames.map((frame) => ({ at: formatLocation(frame.at), definition: frame.definition, text: frame.text })),
})

const stepJson = (step: TraceStep, previous: TraceStep | undefined): { readonly [key: string]: unknown } => ({
  action: step.action,
  parameters: Object.fromEntries(step.parameters.map(({ name, data }) => [name, data])),
  at: step.at,
  state: step.values,
  changes: previous === undefined ? [] : stateChanges(previous.values, step.values),
})

type Counterexample = Pick<CheckResult, "outcome" | "trace" | "loopsTo" | "warnings" | "seconds">

const counterexampleJson = (
  { outcome, trace, loopsTo, warnings, seconds }: Counterexample,
  cause: Cause | null,
  exitCode: number,
): { readonly [key: string]: unknown } => ({
  ...detailsOf(outcome),
  exitCode,
  cause,
  trace: trace.map((step, index) => stepJson(step, trace[index - 1])),
  loopsTo,
  warnings,
  seconds,
})

/** The result of a search as plain data. */
export const resultJson = (result: CheckResult, cause: Cause | null, exitCode: number): { readonly [key: string]: unknown } => {
  const { generated, distinct, queue, diameter, coverage, violations } = result
  const all = violations.length === 0 ? {} : { violations: violations.map(({ outcome }) => detailsOf(outcome)) }
  return {
    ...counterexampleJson(result, cause, exitCode),
    ...all,
    counts: { generated, distinct, queue, depth: diameter },
    actions: coverage,
  }
}

/** The result of a simulation as plain data. */
export const simulationJson = (result: SimulationResult, cause: Cause | null, exitCode: number): { readonly [key: string]: unknown } => {
  const { states, behaviours, meanLength } = result
  return { ...counterexampleJson(result, cause, exitCode), counts: { states, behaviours, meanLength } }
}
