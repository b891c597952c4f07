/** The voters on which a leader can count, and the number of them that may fail. */
import type { Ensemble, ServerId } from "../../../base/ensemble.ts"
import { isRetiring } from "../../../protocol/extensions/handover/state.ts"
import { isBroken, statusOf } from "../../../protocol/extensions/heartbeats/links.ts"
import type { State } from "../../../protocol/server/state.ts"

/** A voter is up to date if it logs a new transaction within this time, in ms. */
export const upToDateMs = 2000

/** The reasons why a voter does not count, beginning with the one that usually ends first. */
export const defects = ["behind", "not intact", "synchronizing", "absent", "wrong digest"] as const

export type Defect = (typeof defects)[number]

/** The defect that a leader sees in a voter without waiting for it. A voter that was killed a moment ago has none yet. */
export const knownDefect = (state: State, id: ServerId): Exclude<Defect, "behind" | "wrong digest"> | undefined => {
  const { learners, settings } = state.zab
  if (id === settings.self) return isRetiring(state) ? "not intact" : undefined
  const position = settings.ensemble.positions.get(id) ?? -1
  const learner = learners[position]
  if ((statusOf(state, id)?.availability ?? "intact") !== "intact") return "not intact"
  // After a reconfiguration, a new participant still follows as an observer until it connects again.
  if (learner === undefined || settings.ensemble.members[position]?.role !== "participant") return "absent"
  return learner.progress === "SERVING" ? undefined : "synchronizing"
}

/** The largest number of servers that may fail, whichever they are, so that the rest of those that `count` is a quorum; -1 if they are none now. */
export const toleranceOf = ({ groups, members }: Ensemble, counts: (id: ServerId) => boolean): number => {
  // A group loses its majority soonest with its heaviest members, and the ensemble with its weakest groups.
  const failuresByGroup = groups.map((group) => {
    const present = group.positions.flatMap((position) => members[position] ?? []).filter(({ id }) => counts(id))
    const weights = present.map(({ weight }) => weight).toSorted((one, other) => one - other)
    let weight = 0
    return weights.filter((one) => 2 * (weight += one) > group.weight).length
  })
  const weakest = failuresByGroup.toSorted((one, other) => one - other).slice(0, Math.ceil(groups.length / 2))
  return weakest.reduce((sum, failures) => sum + failures, -1)
}

/** The failures that the ensemble of this leader can still take, as far as the leader has noticed the present ones. */
export const failureTolerance = (state: State, differs?: (id: ServerId) => boolean): number => {
  const { stalls, zab } = state
  const keepsUp = (id: ServerId): boolean =>
    id === zab.settings.self ? stalls.log.ms <= upToDateMs : !isBroken(state, id) && (stalls.followers[id]?.ms ?? 0) <= upToDateMs
  return Math.max(
    0,
    toleranceOf(zab.settings.ensemble, (id) => knownDefect(state, id) === undefined && keepsUp(id) && differs?.(id) !== true),
  )
}
