/** The result of a check as an HTML page. */
import { basename } from "node:path"
import { pageOf, pageParts } from "../../../viewer/page.ts"
import { formulaOf } from "../../report/formula.ts"
import { traceRun } from "../../report/trace-run.ts"
import type { Cause } from "../../src/explanation/cause.ts"
import type { CheckResult, TraceStep } from "../../src/explore/result.ts"
import type { Step } from "../../report/steps.ts"

export type PageResult = Pick<CheckResult, "outcome" | "trace" | "loopsTo" | "actions"> & {
  /** Null for random behaviours, which have no complete state graph. */
  readonly distinct: number | null
  readonly diameter: number | null
  readonly warnings?: readonly string[]
}

const stepOf = ({ action, parameters, state }: TraceStep): Step => ({
  action,
  parameters,
  state: [...state].map(([variable, { text }]) => [variable, text] as const),
})

const nameOf = ({ outcome }: PageResult): string => {
  if ("name" in outcome) return outcome.name
  if (outcome._tag === "Deadlock") return "Absence of deadlocks"
  return outcome._tag === "AssumptionViolated" ? "An assumption" : "The specification"
}

/** The page. Without a violation, it shows the number of steps of each action. */
export const resultPage = (module: string, result: PageResult, cause: Cause | null): string => {
  const { outcome, trace, loopsTo, actions, distinct, diameter } = result
  const isViolated = outcome._tag !== "Holds" && outcome._tag !== "NotFinished"
  const steps = trace.map(stepOf)
  const loop =
    loopsTo === null
      ? []
      : [{ action: null, parameters: [], state: [], loop: loopsTo === trace.length - 1 ? "stutters for ever" : `back to step ${loopsTo}` }]
  const error = outcome._tag === "Failed" ? { promise: outcome.error.message } : {}
  return pageOf(
    {
      title: basename(module, ".tla"),
      summary: [
        ...(outcome._tag === "Holds" ? ["No error was found."] : outcome._tag === "NotFinished" ? [outcome.reason] : []),
        ...(distinct === null || diameter === null ? [] : [`${distinct.toLocaleString("en-US")} distinct states, depth ${diameter}.`]),
        ...(result.warnings ?? []).map((warning) => `Warning: ${warning}`),
      ],
      violations: isViolated ? [{ property: nameOf(result), ...error, ...(cause === null ? {} : { formula: formulaOf(cause) }) }] : [],
      isUndecided: outcome._tag === "NotFinished",
      ...(steps.length === 0 ? { lanes: [], initial: [], steps: [], messages: [] } : traceRun([...steps, ...loop])),
      tables: [
        { title: "Steps", rows: [["action", "number"], ...[...actions].map(([action, count]) => [action, count.toLocaleString("en-US")])] },
      ],
    },
    pageParts(),
  )
}
