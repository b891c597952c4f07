/** The campaigns that simulate full servers, and the conditions that some of their runs have. */
import { Random } from "../../../src/base/random.ts"
import { pick } from "../../engine/ensembles.ts"
import { known } from "../../engine/options.ts"
import type { CampaignName } from "./campaign-name.ts"
import type { ConditionDefinition } from "./condition.ts"
import * as definitions from "./conditions/all.ts"

export type { CampaignName }

/**
 * The full time for faults in a run, in seconds, which `--replay SEED` also uses. A schedule only estimates its time, and a long one
 * takes up to twice as much.
 */
export const runSecondsOf = (campaign: CampaignName): number => ({ server: 28, service: 8, soak: 60, members: 8 })[campaign]

export type Condition = keyof typeof definitions

const table: Readonly<Record<Condition, ConditionDefinition>> = { ...definitions }

export const conditionNamed = (name: Condition): ConditionDefinition => table[name]

/** These conditions change a run in this order, on which the seeds of stored runs depend. All others follow. */
const ordered: readonly Condition[] = [
  "operator",
  "sessions",
  "disturbances",
  "neighbours",
  "overload",
  "changes",
  "failover",
  "names",
  "successors",
  "reconfig",
  "recipes",
  "races",
  "settings",
  "aimed",
  "counters",
  "losses",
  "tls",
  "acl",
  "acknowledgements",
  "amounts",
  "standalone",
  "credentials",
  "administration",
  "hangs",
  "pauses",
  "outages",
  "minority",
  "scrubbing",
  "shortages",
  "zones",
  "kerberos",
  "three",
  "four",
  "five",
]

export const allConditions: readonly Condition[] = [...new Set([...ordered, ...(Object.keys(table) as Condition[]).toSorted()])]

/** The conditions that a campaign can use. */
export const conditionsOf = (campaign: CampaignName): readonly Condition[] =>
  allConditions.filter((name) => {
    const { campaigns, mixedIn = [] } = conditionNamed(name)
    return [...campaigns, ...mixedIn].includes(campaign)
  })

/** The conditions of a campaign with their meanings, for its help text. */
export const conditionLines = (campaign: CampaignName): string =>
  conditionsOf(campaign)
    .toSorted()
    .map((name) => `  ${name}: ${conditionNamed(name).about}`)
    .join("\n")

/** The number of voters combines with everything. */
const canConflict = (one: Condition, other: Condition): boolean => one !== other && typeof conditionNamed(other).voters !== "number"

const replaces = (one: Condition, other: Condition): boolean => {
  const { replaces: replaced = [] } = conditionNamed(one)
  return canConflict(one, other) && (replaced === "all" || replaced.includes(other))
}

const isDisturbedBy = (one: Condition, other: Condition): boolean => {
  const { tolerates, avoids = [] } = conditionNamed(one)
  return canConflict(one, other) && (tolerates?.includes(other) === false || avoids.includes(other))
}

/** True if a run cannot have both conditions. */
export const excludeEachOther = (one: Condition, other: Condition): boolean => replaces(one, other) || replaces(other, one)

/** True if one of these conditions limits the faults, and another one breaks this limit. */
export const areMixed = (names: readonly Condition[]): boolean => names.some((one) => names.some((other) => isDisturbedBy(one, other)))

/** The conditions of a run that names these, in the order in which they change it. */
export const inEffect = (names: readonly Condition[]): readonly Condition[] =>
  allConditions.filter((one) => names.includes(one) && !names.some((other) => replaces(other, one)))

export const limitsFaults = (name: Condition): boolean => (conditionNamed(name).tolerates ?? conditionNamed(name).avoids) !== undefined

/** The share of runs that begin with any condition that limits the faults, and then draw without regard to such limits. */
const mixedShare = 0.12

/**
 * The position of a condition among the draws. Rare ones come first, because few runs would be left for those that fit few others. Those
 * outside of `ordered` come last unless they limit the faults, so that a seed keeps its other conditions.
 */
const rankOf = (name: Condition): number => (ordered.includes(name) || limitsFaults(name) ? conditionNamed(name).share : 1)

/** Draws the conditions of a run, each independently of the others, unless they do not fit together. */
export const drawConditions = (campaign: CampaignName, seed: number): readonly Condition[] => {
  const random = new Random(seed * 10_000 + 3)
  const mixes = random.chance(mixedShare)
  const possible = conditionsOf(campaign).filter((one) => mixes || conditionNamed(one).campaigns.includes(campaign))
  const drawn = mixes ? [pick(random, possible.filter(limitsFaults))] : []
  for (const one of possible.toSorted((left, right) => rankOf(left) - rankOf(right))) {
    if (!random.chance(conditionNamed(one).share) || drawn.some((other) => one === other || excludeEachOther(one, other))) continue
    if (mixes || !areMixed([...drawn, one])) drawn.push(one)
  }
  return drawn
}

/** Reads a list such as `counters,acl`; `none` is the empty list. @throws UsageError if the campaign does not have a condition */
export const readConditions = (campaign: CampaignName, text: string): readonly Condition[] => {
  const possible = conditionsOf(campaign)
  if (text === "none") return []
  return text.split(",").map((name) => known("--with", name, possible))
}
