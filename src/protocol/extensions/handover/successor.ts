/** Tells which followers have the leader's whole log, and which of them can lead next. */
import { isQuorumOf, type ServerId } from "../../../base/ensemble.ts"
import * as Zxid from "../../../base/zxid.ts"
import { mayLead } from "../../zookeeper/election/vote.ts"
import { acceptsWrites } from "../../zookeeper/peer/roles.ts"
import {
  type Action as ZabAction,
  lastKnown,
  type LearnerProgress,
  type State as ZabState,
} from "../../zookeeper/zab/state.ts"
import { limitsOf } from "../border.ts"
import { drains, type State, type Step, type View } from "./state.ts"

/** Notes the learners that have nothing to acknowledge until the next proposal. */
export const zabStepped = (step: Step, before: ZabState, action: ZabAction): void => {
  const { synchronizedLast, unasked, zab: after } = step.state
  if (action === "Propose" && synchronizedLast.length + unasked.length > 0)
    step.set({ synchronizedLast: [], unasked: [] })
  // The ACK of NEWLEADER counts too, because it can begin a filler's synchronization.
  if (action !== "HearAckEpoch" && action !== "WriteCurrentEpoch" && action !== "HearNewLeaderAck") return
  const plus = (known: readonly ServerId[], progress: LearnerProgress): readonly ServerId[] =>
    after.settings.ensemble.members.flatMap(({ id }, at) => {
      const hasReached = after.learners[at]?.progress === progress && before.learners[at]?.progress !== progress
      return hasReached || known.includes(id) ? id : []
    })
  step.set({
    synchronizedLast: plus(synchronizedLast, "SYNCING"),
    unasked: after.pending.length === 0 ? plus(unasked, "SERVING") : unasked,
  })
}

/** True if only the ACK of a further transaction can show that a follower has the whole log. */
export const needsMark = (state: State): boolean =>
  acceptsWrites(state) && !drains(state) && participantsBehind(state).some((id) => state.unasked.includes(id))

/** The participants that are connected to this leader, and do not have all its transactions yet. */
export const participantsBehind = ({ zab: leader, synchronizedLast: upToDate }: State): readonly ServerId[] => {
  const last = lastKnown(leader)
  return leader.settings.ensemble.members.flatMap(({ id, role }, position) => {
    const learner = leader.learners[position]
    if (learner === undefined || role !== "participant") return []
    const hasAll = learner.progress === "SERVING" && (Zxid.compare(learner.told, last) >= 0 || upToDate.includes(id))
    return hasAll ? [] : [id]
  })
}

/** True if a leader has a connected participant that has not got UPTODATE yet. */
export const synchronizesParticipant = ({ settings: { ensemble }, learners }: ZabState): boolean =>
  learners.some(
    (learner, position) =>
      learner !== undefined && learner.progress !== "SERVING" && ensemble.members[position]?.role === "participant",
  )

/** The highest id that fits into the zxid of a PING. */
const successorMax = 0xffff_ffff

/** The learners that understand the last PING. */
export const learnersToTell = (view: View): readonly ServerId[] =>
  view.state.zab.settings.ensemble.members.flatMap(({ id }, position) =>
    view.state.zab.learners[position]?.progress === "SERVING" && view.sendsHeartbeats(id) && !view.isBroken(id)
      ? id
      : [],
  )

/** The learners to tell that are neither under repair nor about to stop. */
export const intactLearners = (view: View): readonly ServerId[] =>
  learnersToTell(view).filter((id) => view.reportsIntact(id))

/**
 * The followers that can lead next. There are none unless those that learn of it are a quorum,
 * because the others would elect a second leader.
 */
export const candidatesOf = (view: View, stays: boolean): readonly ServerId[] => {
  const { ensemble, self } = view.state.zab.settings
  const told = intactLearners(view)
  const follows = (id: ServerId): boolean => told.includes(id) || (stays && id === self)
  if (!isQuorumOf(ensemble, follows)) return []
  return told.filter((id) => mayLead(ensemble, id) && id <= successorMax)
}

/** False if a follower has owed an acknowledgement for more than half a tick. */
export const isUpToDate = (view: View, id: ServerId): boolean =>
  view.stalledMs(id) <= limitsOf(view.state.end.settings).tickMs / 2

/** True if a server is a candidate, and has the whole log. (Spec: MaySucceed in module Partitions.) */
export const maySucceed = (view: View, id: ServerId): boolean =>
  candidatesOf(view, view.state.stop === "none").includes(id) && !participantsBehind(view.state).includes(id)
