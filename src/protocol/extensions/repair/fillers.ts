/**
 * The changes of Zab for a *filler*: a learner that has lost its files, and is connected when the
 * leader chooses its epoch. It counts for the quorums of FOLLOWERINFO and ACKEPOCH if their other
 * members meet every quorum. It is synchronized after these members, and is intact from then on.
 * (Spec: module RepairCore.)
 */
import { isVoter, meetsEveryQuorum, positionOf } from "../../../base/ensemble.ts"
import type { ZabHooks } from "../../zookeeper/zab/hooks.ts"
import type { Rules } from "../../zookeeper/zab/rules.ts"
import { isSynchronized, type LearnerProgress, type State } from "../../zookeeper/zab/state.ts"
import { fillerVersion } from "../messages.ts"

/** Accepts the offer of a participant, unless the epoch is chosen already. */
export const introduced: ZabHooks["introduced"] = (learner, { settings, epoch }, from, { fills }) =>
  fills === true && isVoter(settings.ensemble, from) && epoch === 0 ? { ...learner, fills } : learner

/** Tells a filler that its offer is accepted. */
export const versionFor: ZabHooks["versionFor"] = (usual, { fills }) => (fills ? fillerVersion : usual)

/** True if each quorum contains the leader, or a learner with this progress that is no filler. */
const intactMeetEveryQuorum = (
  { settings: { ensemble, self }, learners }: State,
  has: (progress: LearnerProgress) => boolean,
): boolean =>
  meetsEveryQuorum(ensemble, (id) => {
    const learner = learners[positionOf(ensemble, id) ?? -1]
    return id === self || (learner !== undefined && learner.fills !== true && has(learner.progress))
  })

/** Counts fillers for the quorums of the discovery. (Spec: DoAdoptEpoch in module RepairCore.) */
export const epochQuorum = (
  rules: Rules,
  ...[usual, leader, packet, has]: Parameters<ZabHooks["epochQuorum"]>
): boolean => {
  if (!leader.learners.some((learner) => learner?.fills)) return usual
  const { ensemble, self } = leader.settings
  const filled = packet === "FOLLOWERINFO" ? "INFO" : "REJOINED"
  const counts = (position: number): boolean => {
    const learner = leader.learners[position]
    if (learner === undefined) return position === positionOf(ensemble, self)
    return learner.fills ? learner.progress === filled : has(learner.progress)
  }
  return rules.counts(ensemble, counts) && intactMeetEveryQuorum(leader, has)
}

/** A filler may count only when no older history can win an election. */
export const maySynchronize = (leader: State): boolean => intactMeetEveryQuorum(leader, isSynchronized)

/** The files of a filler prove nothing, so it reports no history. */
export const wantsSnapshot: ZabHooks["wantsSnapshot"] = (version) => version === fillerVersion
