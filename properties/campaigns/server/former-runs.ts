/** The released forms of a run: `--replay SEED:SECONDS:LEFT-OUT:CONDITIONS`, files with a `plan`, and the fields of `--json`. */
import { UsageError } from "../../engine/options.ts"
import { textOf } from "../../engine/violation.ts"
import { type CampaignName, readConditions, runSecondsOf } from "../../worlds/server/campaigns.ts"
import type { Outcome } from "../../worlds/server/outcome.ts"
import { conditionsIn, type Scenario } from "../../worlds/server/scenario.ts"
import type { Plan } from "./scenarios.ts"

/** The argument of `--replay` for a plan. */
export const replayOf = ({ seed, seconds, leftOut = [], conditions = [] }: Plan): string =>
  [seed, seconds, ...[leftOut, conditions].flatMap((list) => (list.length === 0 ? [] : [list.join(",")]))].join(":")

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
    const { plan } = given as { readonly plan?: Plan }
    return Number.isSafeInteger(plan?.seed) && (plan?.subject ?? "server") === usual.subject ? plan : undefined
  }
  const [, seed, seconds = runSecondsOf(usual.subject), leftOut, names] = replayPattern.exec(given) ?? []
  if (seed === undefined) return undefined
  const conditions = names === undefined ? (usual.conditions ?? []) : readConditions(usual.subject, names)
  if (String(usual.conditions ?? conditions) !== String(conditions))
    throw new UsageError(`--replay ${given} has other conditions than --with; remove one of them`)
  return { ...usual, seed: Number(seed), seconds: Number(seconds), leftOut: leftOut?.split(",").map(Number) ?? [], conditions }
}

/** The fields `plan` and `finding`, and for a replay those of the outcome. */
export const formerFieldsOf = (scenario: Scenario, outcome: Outcome, mutant: string | undefined, isReplay: boolean): object => {
  const { campaign, seed, skipsSyncs = false } = scenario
  const subject = campaign === "server" ? undefined : campaign
  const plan = { seed, seconds: runSecondsOf(campaign), leftOut: [], skipsSyncs, subject, conditions: conditionsIn(scenario) }
  const wrong = outcome.wrong.map(textOf)
  return isReplay ? { plan, scenario, ...outcome, wrong } : { finding: { plan, scenario, mutant, what: wrong[0] } }
}
