/** Finds what a bound exists for, but its exploration lacks. */
import { missedActions, missedProperties, unlessTaken } from "../../engine/explorer/gaps.ts"
import { repairRules } from "../../traces/zab/changes.ts"
import { uncomparedCores } from "../zab/checks/compared.ts"
import { isRule } from "../zab/checks/core.ts"
import { actionsOf } from "./default/actions.ts"
import { defaultBounds, isDefaultBoundName } from "./default/bounds.ts"
import { decisionProperties } from "./default/judge.ts"
import type { DefaultBound } from "./default/openings.ts"
import { constantsOf, refusedIn, type Task } from "./exploration.ts"

const ofExtensions: readonly string[] = [...decisionProperties, ...repairRules]

const missedFeatures = ({ features, actions: required }: DefaultBound, actions: ReadonlySet<string>): readonly string[] =>
  required === undefined
    ? features.flatMap((feature) => unlessTaken(actions, actionsOf(feature), `no step uses the feature "${feature}"`))
    : missedActions(actions, required)

export const gapsOf = (task: Task, actions: ReadonlySet<string>): readonly string[] => {
  const { bound, properties: selected } = task
  const { budget, opening = [], properties: possible } = constantsOf(task)
  const writes = budget.txns - opening.filter(({ _tag }) => _tag === "Propose").length
  const isDefault = isDefaultBoundName(bound)
  return [
    ...refusedIn(task).map(({ _tag, server }) => `the opening did not happen, because server ${server + 1} refuses its ${_tag}`),
    ...(isDefault
      ? missedFeatures(defaultBounds[bound], actions)
      : unlessTaken(actions, ["Finalize", "HearUptodate", "HearCommit"], "no server has completed an election or a transaction")),
    ...missedActions(actions, writes > 0 ? ["Propose"] : []),
    ...missedProperties(selected, (name) => (possible?.includes(name) ?? true) && (isDefault || !ofExtensions.includes(name))),
    ...((selected ?? possible)?.some(isRule) === false ? [] : uncomparedCores()),
  ]
}
