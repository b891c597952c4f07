/** Explains a counterexample to liveness: the goal that it misses, and why no action helps. */
import { disabledOf, type FalseFormula, missedGoalOf } from "../../../packages/tla/report/evidence.ts"
import { actionText, type Step } from "../../../packages/tla/report/steps.ts"
import type { PlainState, Spec } from "../../../packages/tla/src/index.ts"
import { falseLines, falseText, formulaText } from "../report/evidence.ts"
import type { Short } from "../spec/short-values.ts"
import { pictureOf } from "../spec/story.ts"

type Blocked = { readonly action: string; readonly conditions: readonly FalseFormula[] }

/** `enabled` has the actions that would change the last state. A run with a loop has neither these nor `blocked` ones, but a `closing` step. */
export type Standstill = {
  readonly goal: readonly FalseFormula[]
  readonly blocked: readonly Blocked[]
  readonly enabled: readonly string[]
  readonly closing?: string | undefined
}

const actionsMax = 8

/** For each action, the instance that comes closest to being enabled. */
export const blockedIn = (
  spec: Spec,
  state: PlainState,
  isWanted: (action: string, args: readonly string[]) => boolean,
): readonly Blocked[] =>
  disabledOf(spec, state)
    .filter(({ action, args }) => action !== null && isWanted(action, args))
    .filter(({ action }, at, all) => all.findIndex((one) => one.action === action) === at)
    .slice(0, actionsMax)
    .map(({ action, args, explain }) => ({ action: `${action}${args.length === 0 ? "" : `(${args.join(", ")})`}`, conditions: explain() }))

export const textOf = ({ action, parameters }: Pick<Step, "action" | "parameters">): string => actionText({ action, parameters, state: [] })

/** The steps that change a state. */
export const stepsFrom = ({ oracle }: Spec, plain: PlainState) => {
  const from = oracle.state(plain)
  return oracle
    .successors(from)
    .filter(({ state }) => !oracle.equal(state, from))
    .map((step) => ({ ...step, ...oracle.innerAction(step.action, from, step.state) }))
}

/** True if the run stays in its last state. Otherwise it ends there, or returns to an earlier one. */
export const stutters = (trace: readonly Step[]): boolean => pictureOf(trace).repeatsFrom === trace.length - 3

export const standstillOf = (spec: Spec, property: string | null, trace: readonly Step[], states: readonly PlainState[]): Standstill => {
  const last = states.at(-1)!
  const goal = property === null ? [] : missedGoalOf(spec, property, last)
  const steps = stepsFrom(spec, last)
  if (trace.length > states.length && !stutters(trace)) {
    const first = spec.oracle.state(states[(pictureOf(trace).repeatsFrom ?? 0) + 1]!)
    const closing = steps.find(({ state }) => spec.oracle.equal(state, first))
    return { goal, blocked: [], enabled: [], closing: closing && textOf(closing) }
  }
  return { goal, enabled: [...new Set(steps.map(textOf))], blocked: blockedIn(spec, last, () => true) }
}

export const standstillLines = ({ goal, blocked, enabled }: Standstill, short: Short): readonly string[] => [
  ...(goal.length === 0 ? [] : ["The last state misses the goal:", ...falseLines(goal, short)]),
  ...(blocked.length === 0 ? [] : ["The actions that come closest to being enabled there:"]),
  ...blocked.map(({ action, conditions }) => `  ${action}: ${conditionText(conditions, short)}`),
  ...(enabled.length === 0 ? [] : [`Enabled, but not required by fairness: ${enabled.join(", ")}`]),
]

/** A false condition, and its false parts down to the values. */
export const conditionText = (conditions: readonly FalseFormula[], short: Short): string => {
  const { definition } = conditions.at(-1)!
  const texts = conditions.map((one, at) => falseText(at === conditions.length - 1 ? one : { ...one, values: [] }, short))
  return `${texts.join(", because ")}${definition === undefined ? "" : `, where ${formulaText(definition)}`}`
}
