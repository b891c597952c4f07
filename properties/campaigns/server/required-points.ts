/** The coverage points without which a campaign of full servers does not pass. */
import { UsageError } from "../../engine/options.ts"
import { checkPointOf } from "../../engine/scenarios/definition.ts"
import { isChangeRule, moduleOf } from "../../traces/zab/changes.ts"
import { type CampaignName, type Condition, conditionNamed, conditionsOf, inEffect } from "../../worlds/server/campaigns.ts"
import { ofOperator, presentNames, type PropertyName } from "../../worlds/server/checks/properties.ts"
import type { Outcome } from "../../worlds/server/outcome.ts"
import { properties as ofRecipes } from "../../worlds/server/recipes/judging.ts"
import { conditionsIn, type Scenario } from "../../worlds/server/scenario.ts"
import { points as ofService, workloadPoints } from "../../worlds/server/service/coverage-points.ts"
import { isRule } from "../../worlds/zab/checks/core.ts"

/** The points that runs reach under all conditions. */
const basic = {
  "runs with acknowledged writes": "a client has received the reply to a write",
  "runs with faults": "the schedule of a run has begun a fault",
}

/** The points that need faults, which a condition can exclude. */
const ofFaults = {
  "runs with several epochs": "a leader has replaced another one, or itself",
  "synchronized by DIFF": "a learner receives its missing transactions",
  "synchronized by TRUNC": "a learner truncates its log",
  "synchronized by SNAP": "a learner receives a snapshot",
  "snapshots written": "a server writes a snapshot",
  "two faults in a row": "a fault begins before the servers have recovered from the previous one",
}

const ofCampaigns: Readonly<Record<CampaignName, Readonly<Record<string, string>>>> = {
  server: { "repairs completed": "a server that has lost files votes again" },
  service: ofService,
  members: { "old and new quorum": "a majority of the former members is separated from one of the present members" },
  soak: {},
}

export const expectedIn = (campaign: CampaignName): Readonly<Record<string, string>> => ({
  ...basic,
  ...ofFaults,
  ...ofCampaigns[campaign],
})

const all = (names: readonly string[], ...conditions: readonly Condition[]) => Object.fromEntries(names.map((name) => [name, conditions]))
const some: (names: readonly PropertyName[], ...conditions: readonly Condition[]) => ReturnType<typeof all> = all

/** The properties that only runs with one of these conditions check. */
const conditionsFor: Readonly<Record<string, readonly Condition[]>> = {
  ...all(Object.keys(ofOperator), "operator"),
  ...all(Object.keys(ofRecipes), "recipes"),
  ...some(["NewestDataWins", "DiscardedIsSaved"], "shortages"),
  ...some(["LimitsHold"], "settings"),
  ...some(["AnswersFitRequests"], "sessions", "disturbances", "neighbours", "overload", "crowds", "bulk"),
  ...some(["IdentitiesOfTheirTime", "CloseIsAnswered", "SessionsCanBePassed", "DeadSessionsEnd"], "sessions"),
  ...some(["ReadsDoNotWait", "DisturbancesCostOnlyTime", "ClientsMoveInTime"], "disturbances"),
  ...some(["WritesAreFair"], "neighbours"),
  ...some(["LoadOnlySlows", "MemoryWithinBudget"], "overload"),
  ...some(["TurnsAreShort"], "bulk"),
  ...some(["FailOverIsBrief"], "failover", "names", "successors", "changes", "starts"),
  ...some(["EnsembleRecovers"], "persistent"),
  ...some(["HealthyServersAnswer"], "changes"),
  ...some(["NewAddressIsFound"], "names", "successors"),
  ...some(["NewServersWait"], "standalone"),
  ...some(["CredentialsApply"], "credentials"),
  ...some(["TicketsDecide"], "kerberos"),
  ...some(["BackupsAreExact", "BackupsAreRestored", "ReportsSucceed", "OkToStopIsTrue", "FullDiskIsAnnounced"], "administration"),
}

/** The runs of an operator have none of the standard checks, but these. */
const besideOperator: readonly string[] = [
  "EqualZxidEqualTree",
  "EverybodyIsServed",
  "FallsSilent",
  "LeaderStays",
  "MainThreadIsFree",
  "Restartable",
] satisfies PropertyName[]

/** The checks that count their steps. */
const counting: readonly string[] = [
  "CommittedIsDurable",
  "LeasesHold",
  "QuorumCommits",
  "ServesOnlyWithQuorum",
  "DamagedFilesStay",
  "ShortagesWait",
  "StopIsBrief",
] satisfies PropertyName[]

/** True if a run with these conditions has the check of a property. */
const hasCheck = (property: string, campaign: CampaignName, conditions: readonly Condition[], isMixed: boolean): boolean => {
  if (property === "LivingSessionsStay") return campaign === "service"
  const needed = conditionsFor[property]
  if (needed === undefined) return !conditions.includes("operator") || besideOperator.includes(property)
  const isOmitted = (name: Condition): boolean => isMixed && conditionNamed(name).unlessMixed?.some((one) => one === property) === true
  return conditions.some((name) => needed.includes(name) && !isOmitted(name))
}

/** The points of a whole run. `only` is the value of `--property`. */
export const pointsOfRun = (scenario: Scenario, outcome: Outcome, only: string | undefined): Readonly<Record<string, number>> => {
  const { acknowledged, faults, epochs, counts, coverage } = outcome
  const isChecked = (property: string): boolean => {
    const counter = isRule(property) || isChangeRule(property) ? moduleOf(property) : counting.find((name) => name === property)
    if (counter !== undefined) return (coverage.judged[counter] ?? 0) > 0
    return hasCheck(property, scenario.campaign, inEffect(conditionsIn(scenario)), "mixed runs" in counts)
  }
  const points = {
    "runs with acknowledged writes": acknowledged > 0,
    "runs with faults": faults > 0,
    "runs with several epochs": epochs > 1,
    ...(only !== undefined && { [checkPointOf(only)]: presentNames(only).every(isChecked) }),
  }
  return Object.fromEntries(Object.entries(points).flatMap(([name, isReached]) => (isReached ? [[name, 1]] : [])))
}

/**
 * The required points with the values of `--with` and `--property`.
 * @throws UsageError if no run can have one of these conditions, or check this property
 */
export const requiredIn = (
  campaign: CampaignName,
  given: readonly Condition[] | undefined,
  only: string | undefined,
): readonly string[] => {
  const replaced = given?.find((name) => !inEffect(given).includes(name))
  if (replaced !== undefined) throw new UsageError(`--with: no run would have ${replaced}, because another of these conditions replaces it`)
  const canCheck = (property: string): boolean =>
    given === undefined
      ? conditionsOf(campaign).some((name) => hasCheck(property, campaign, [name], false))
      : hasCheck(property, campaign, given, false)
  const unchecked = presentNames(only ?? "").find((property) => only !== undefined && !canCheck(property))
  if (unchecked !== undefined) {
    const remedy = conditionsFor[unchecked] === undefined ? "" : `; it needs the condition ${conditionsFor[unchecked].join(" or ")}`
    throw new UsageError(`--property: no run of ${campaign}${given === undefined ? "" : " with these conditions"} checks ${only}${remedy}`)
  }
  const points =
    given === undefined ? Object.keys(expectedIn(campaign)) : [...Object.keys(basic), ...(campaign === "service" ? workloadPoints : [])]
  return only === undefined ? points : [...points, checkPointOf(only)]
}
