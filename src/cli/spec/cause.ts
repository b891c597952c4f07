/** Explains violated properties: the false part of the formula in the specification, with its values. */
import { formulaOf } from "../../../packages/tla/report/formula.ts"
import type { Violation } from "../../../packages/viewer/run.ts"
import { type Cause, causeLines, type PlainState, type Spec } from "../../../packages/tla/src/index.ts"

/** The cause of a violation in the last of these states, or in the step to it. Null if the specification does not define the property. */
export const causeIn = (spec: Spec, name: string, states: readonly PlainState[]): Cause | null => {
  const isInvariant = spec.config.invariants.some((invariant) => invariant.name === name)
  return spec.causeOf({
    outcome: { _tag: isInvariant ? "InvariantViolated" : "PropertyViolated", name },
    trace: states.map((values) => ({ values })),
    loopsTo: null,
  })
}

/** The line of a definition that contains the false part, because it often names the condition under which the part must be true. */
const lineAround = ({ within }: Cause): readonly string[] => {
  const { name = null, before = "", part = "", after = "" } = within.at(-1) ?? {}
  const line = `${before.split("\n").at(-1)}${part}${after.split("\n")[0]}`.trim().replace(/^\/\\ */, "")
  return name === null || line === part ? [] : [`  in ${name}: ${line}`]
}

/** The cause as lines of a report. */
export const causeText = (cause: Cause | null | undefined): readonly string[] => {
  if (cause === null || cause === undefined) return []
  const [falsePart = "", ...values] = causeLines(cause).map((line) => line.slice(2))
  return [falsePart, ...lineAround(cause), ...values]
}

/** The violated property of a page, with the cause. */
export const withCause = (violation: Violation, cause: Cause | null | undefined): Violation =>
  cause === null || cause === undefined ? violation : { ...violation, formula: formulaOf(cause) }
