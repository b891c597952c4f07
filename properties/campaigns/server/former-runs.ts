/** The released forms of a run: `--replay SEED:SECONDS:LEFT-OUT:CONDITIONS`, files with a `plan`, and the fields of `--json`. */
import * as Schema from "effect/Schema"
import { isDeepStrictEqual } from "node:util"
import { known, UsageError } from "../../engine/options.ts"
import type { Code } from "../../engine/scenarios/code.ts"
import { integer, integerIn, natural, validated } from "../../engine/validation.ts"
import { textOf } from "../../engine/violation.ts"
import type { ScheduledFault } from "../../rounds/schedule.ts"
import { type CampaignName, type Condition, conditionsOf, readConditions, runSecondsOf } from "../../worlds/server/campaigns.ts"
import type { Outcome } from "../../worlds/server/outcome.ts"
import { conditionsIn, type Scenario } from "../../worlds/server/scenario.ts"
import { drawPlan, type Plan, scenarioOf } from "./scenarios.ts"

/** The argument of `--replay` for a plan. */
export const replayOf = ({ seed, seconds, leftOut = [], conditions = [] }: Plan): string =>
  [seed, seconds, ...[leftOut, conditions].flatMap((list) => (list.length === 0 ? [] : [list.join(",")]))].join(":")

const storedPlan = Schema.Struct({
  seed: integer,
  seconds: natural,
  leftOut: Schema.optionalKey(Schema.Array(natural)),
  skipsSyncs: Schema.optionalKey(Schema.Boolean),
  subject: Schema.optional(Schema.String),
  conditions: Schema.optionalKey(Schema.Array(Schema.String)),
  tickTimeMs: Schema.optionalKey(integerIn(1)),
})

const replayPattern = /^(\d{1,15})(?::(\d{1,6})(?::(\d+(?:,\d+)*))?)?(?::([a-z]+(?:,[a-z]+)*))?$/

/**
 * Reads the argument of `--replay`, or its file; undefined if it has another form. `usual` has the values of the other options.
 * @throws UsageError if the conditions are unknown, or differ from those of `--with`
 */
export const planOf = (
  given: string | object,
  usual: Omit<Plan, "seed" | "seconds"> & { readonly subject: CampaignName },
): Plan | undefined => {
  if (typeof given === "object") {
    if (!("plan" in given) || given.plan === null) return undefined
    const { conditions, subject = "server", ...plan } = validated(storedPlan, given.plan, "plan")
    if (subject !== usual.subject) return undefined
    return {
      ...plan,
      subject: usual.subject,
      conditions: (conditions ?? []).map((name) => known("condition", name, conditionsOf(usual.subject))),
    }
  }
  const [, seed, seconds = runSecondsOf(usual.subject), leftOut, names] = replayPattern.exec(given) ?? []
  if (seed === undefined) return undefined
  const conditions = names === undefined ? (usual.conditions ?? []) : readConditions(usual.subject, names)
  if (String(usual.conditions ?? conditions) !== String(conditions))
    throw new UsageError(`--replay ${given} has other conditions than --with; remove one of them`)
  return { ...usual, seed: Number(seed), seconds: Number(seconds), leftOut: leftOut?.split(",").map(Number) ?? [], conditions }
}

const generates = (plan: Plan, scenario: Scenario): boolean =>
  isDeepStrictEqual({ skipsSyncs: false, ...scenarioOf(plan) }, { skipsSyncs: false, ...scenario })

/** The plan that generates exactly this scenario; undefined if there is none, as after the shrinker has removed a condition. */
const exactPlanOf = (scenario: Scenario, given: Partial<Plan> = {}): Plan | undefined => {
  const { campaign: subject, seed, skipsSyncs = false, tickTimeMs } = scenario
  const { seconds = runSecondsOf(subject), leftOut = [] } = given
  const whole = { seed, seconds, leftOut: [], skipsSyncs, subject, conditions: conditionsIn(scenario), ...(tickTimeMs && { tickTimeMs }) }
  const isKept = (fault: ScheduledFault): boolean => scenario.faults.some((one) => isDeepStrictEqual(one, fault))
  const missing = scenarioOf(whole).faults.flatMap((fault, at) => (isKept(fault) ? [] : at + 1))
  return [leftOut, missing].map((numbers) => ({ ...whole, leftOut: numbers })).find((plan) => generates(plan, scenario))
}

const jsonOf = (plan: Plan | undefined): object | null =>
  plan === undefined ? null : { ...plan, subject: plan.subject === "server" ? undefined : plan.subject }

/** The field `finding` of a search, whose plan repeats the violation. `conditions` are those of `--with`. */
export const findingFieldOf = (scenario: Scenario, outcome: Outcome, mutant: Code["mutant"], conditions?: readonly Condition[]): object => {
  const generated = drawPlan(scenario.campaign, scenario.shapeSeed, conditions, scenario.skipsSyncs)
  const plan = exactPlanOf(scenario, generated) ?? generated
  return { finding: { plan: jsonOf(plan), scenario, mutant, what: outcome.wrong.map(textOf)[0] } }
}

/** The fields of a replay. `given` is as in `planOf`. */
export const replayFieldsOf = (scenario: Scenario, outcome: Outcome, given: string | object): object => {
  const plan = exactPlanOf(scenario, planOf(given, { subject: scenario.campaign }))
  return { plan: jsonOf(plan), scenario, ...outcome, wrong: outcome.wrong.map(textOf) }
}
