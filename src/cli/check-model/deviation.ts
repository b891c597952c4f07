/** Finds the first step of a mutant's counterexample that the specification without the mutant does not take. */
import { basename } from "node:path"
import { type FalseFormula, fileOfDefinition, textsOf } from "../../../packages/tla/report/evidence.ts"
import type { Step } from "../../../packages/tla/report/steps.ts"
import { type Difference, differences } from "../../../packages/tla/report/value-text.ts"
import { loadFiles, type PlainState, type Spec, TlaError } from "../../../packages/tla/src/index.ts"
import type { DeviatingStep } from "../report/deviation.ts"
import type { Short } from "../spec/short-values.ts"
import { pictureOf } from "../spec/story.ts"
import { blockedIn, conditionText, stepsFrom, stutters, textOf } from "./standstill.ts"

/**
 * `step` counts from 0. Without the mutant, it has other values, or false conditions disable it, or `further` steps are enabled after it,
 * or the state after it satisfies the `holding` invariants.
 * A difference has the correct value as `after`.
 */
export type SpecDeviation = { readonly step: number } & (
  | { readonly values: readonly Difference[] }
  | { readonly conditions: readonly FalseFormula[] }
  | { readonly further: readonly string[] }
  | { readonly holding: readonly string[] }
)

type Files = Parameters<typeof loadFiles>[0] & { readonly configText: string }

/** A mutant replaces definitions by one with its name, or by those of a module of mutants. The other replacements are the bounds of its model. */
const withoutMutant = async (spec: Spec, files: Files, mutant: string): Promise<Spec | undefined> => {
  const isOfMutant = ({ definition, at }: Spec["config"]["overrides"][number]): boolean =>
    definition === mutant || basename(fileOfDefinition(spec, { name: definition, at })).includes("Mutant")
  const removed = spec.config.overrides.filter(isOfMutant).map(({ at }) => at.line - 1)
  const lines = files.configText.split("\n").filter((_, at) => !removed.includes(at))
  return removed.length === 0 ? undefined : loadFiles({ ...files, configText: lines.join("\n") })
}

const firstDeviation = async (
  spec: Spec,
  files: Files,
  mutant: string | null,
  trace: readonly Step[],
  states: readonly PlainState[],
): Promise<SpecDeviation | undefined> => {
  const correct = mutant === null ? undefined : await withoutMutant(spec, files, mutant)
  if (correct === undefined) return undefined
  const { oracle, variables } = correct
  for (const [step, before] of states.slice(0, -1).entries()) {
    const [taken, after] = [trace[step + 1]!, oracle.state(states[step + 1]!)]
    const possible = stepsFrom(correct, before)
    if (possible.some(({ state }) => oracle.equal(state, after))) continue
    const own = textsOf(after)
    const [values] = possible
      .filter((one) => textOf(one) === textOf(taken))
      .map(({ state }) => textsOf(state).flatMap((text, at) => differences(variables[at]!, own[at]!, text)))
      .toSorted((one, other) => one.length - other.length)
    if (values !== undefined) return { step, values }
    const isTaken = (action: string, args: readonly string[]): boolean =>
      action === taken.action && args.join() === taken.parameters.map(({ value }) => value).join()
    return { step, conditions: blockedIn(correct, before, isTaken)[0]?.conditions ?? [] }
  }
  if (trace.length === states.length) {
    const [own = [], others = []] = [spec.oracle, oracle].map((one) => one.violated(one.state(states.at(-1)!)))
    const holding = own.filter((name) => !others.includes(name))
    return holding.length === 0 ? undefined : { step: states.length - 2, holding }
  }
  // A mutant can also take steps away. Only those in the part that repeats forever could have ended the stall.
  const first = stutters(trace) ? states.length - 1 : (pictureOf(trace).repeatsFrom ?? 0) + 1
  for (let at = states.length - 1; at >= first; at--) {
    const own = stepsFrom(spec, states[at]!).map(textOf)
    const further = [...new Set(stepsFrom(correct, states[at]!).map(textOf))].filter((one) => !own.includes(one))
    if (further.length > 0) return { step: at - 1, further }
  }
  return undefined
}

/** Undefined for a model without a mutant, and if the specification without it takes the same steps, or cannot be evaluated in these states. */
export const deviationOf: typeof firstDeviation = (...args) =>
  firstDeviation(...args).catch((error: unknown) => (error instanceof TlaError ? undefined : Promise.reject(error)))

/** A deviation in the notation of its report. */
export const shortened = ({ step, ...deviation }: SpecDeviation, short: Short): DeviatingStep => {
  if ("further" in deviation) return { _tag: "Further", step, steps: deviation.further }
  if ("holding" in deviation) return { _tag: "Holds", step, properties: deviation.holding }
  if ("values" in deviation) {
    const values = deviation.values.map(({ path, before, after }) => ({ what: path, here: short(before), correct: short(after) }))
    return { _tag: "Values", step, values }
  }
  const { conditions } = deviation
  return { _tag: "NoStep", step, condition: conditions.length === 0 ? undefined : conditionText(conditions, short) }
}
