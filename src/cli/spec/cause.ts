/** Explains violated properties: the false part of the formula in the specification, with its values. */
import { formulaOf } from "../../../packages/tla/report/formula.ts"
import type { Violation } from "../../../packages/viewer/run.ts"
import { type Cause, causeLines, type PlainState, type Spec } from "../../../packages/tla/src/index.ts"
import { evidenceOf } from "../../../packages/tla/report/evidence.ts"
import { evidenceLines } from "../report/evidence.ts"
import { counterLimitOf, shortValues } from "./short-values.ts"

/** A violation in the last of these states, or in the step to it. */
export const violatedIn = (spec: Spec, name: string, states: readonly PlainState[]): Parameters<Spec["causeOf"]>[0] => ({
  outcome: { _tag: spec.config.invariants.some((invariant) => invariant.name === name) ? "InvariantViolated" : "PropertyViolated", name },
  trace: states.map((values) => ({ values })),
  loopsTo: null,
})

/** A cause, with the lines of a report that show its values, and the variables that these depend on. */
export type Explained = Cause & { readonly explain: () => { readonly lines: readonly string[]; readonly variables: readonly string[] } }

/** Null if the specification does not define the property. */
export const causeIn = (spec: Spec, name: string, states: readonly PlainState[]): Explained | null => {
  const violated = violatedIn(spec, name, states)
  const explain: Explained["explain"] = () => {
    const evidence = evidenceOf(spec, violated)!
    const state = [...evidence.values, ...evidence.variables].map(({ text, value }) => [text, value] as const)
    const short = shortValues([{ action: null, parameters: [], state }], counterLimitOf(spec))
    return { lines: evidenceLines(evidence, short), variables: evidence.variables.map(({ text }) => text) }
  }
  const cause = spec.causeOf(violated)
  return cause && { ...cause, explain }
}

/** The line of a definition that contains the false part, because it often names the condition under which the part must be true. */
const lineAround = ({ within }: Cause): readonly string[] => {
  const { name = null, before = "", part = "", after = "" } = within.at(-1) ?? {}
  const line = `${before.split("\n").at(-1)}${part}${after.split("\n")[0]}`.trim().replace(/^\/\\ */, "")
  return name === null || line === part ? [] : [`  in ${name}: ${line}`]
}

/** The cause in the notation of TLA+, as `--json` has it. */
export const causeText = (cause: Cause | null | undefined): readonly string[] => {
  if (cause === null || cause === undefined) return []
  const [falsePart = "", ...values] = causeLines(cause).map((line) => line.slice(2))
  return [falsePart, ...lineAround(cause), ...values]
}

/** The violated property of a page, with the cause. */
export const withCause = (violation: Violation, cause: Cause | null | undefined): Violation =>
  cause === null || cause === undefined ? violation : { ...violation, formula: formulaOf(cause) }
