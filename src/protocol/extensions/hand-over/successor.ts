/** Tells which followers have the leader's whole log, and which of them can lead next. */
import { isQuorumOf, type ServerId } from "../../../base/ensemble.ts"
import * as Zxid from "../../../base/zxid.ts"
import { mayLead } from "../../zookeeper/election/vote.ts"
import { type Action as ZabAction, lastKnown, type State as ZabState } from "../../zookeeper/zab/state.ts"
import type { State, Step, View } from "./state.ts"

/**
 * Notes the learners that a leader has synchronized after its last proposal. Apart from NEWLEADER,
 * they have nothing to acknowledge.
 */
export const zabStepped = (step: Step, before: ZabState, action: ZabAction): void => {
  const { synchronizedLast, zab: after } = step.state
  if (action === "Propose" && synchronizedLast.length > 0) step.set({ synchronizedLast: [] })
  // The synchronization of a filler begins when the intact servers have acknowledged NEWLEADER.
  if (action !== "HearAckEpoch" && action !== "WriteCurrentEpoch" && action !== "HearNewLeaderAck") return
  const begins = (position: number): boolean =>
    after.learners[position]?.progress === "SYNCING" && before.learners[position]?.progress !== "SYNCING"
  const begun = after.settings.ensemble.members.flatMap(({ id }, position) => (begins(position) ? [id] : []))
  if (begun.length > 0) step.set({ synchronizedLast: [...new Set([...synchronizedLast, ...begun])] })
}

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

/** Those of them that are not under repair, and not about to end. */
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

/** The candidate that has the whole log; of several, the one that an election would choose. */
export const successorOf = (view: View, wanted?: ServerId): ServerId | undefined => {
  const { state } = view
  const behind = participantsBehind(state)
  const complete = candidatesOf(view, state.stop === "none").filter(
    (id) => !behind.includes(id) && (wanted ?? id) === id,
  )
  return complete.length === 0 ? undefined : Math.max(...complete)
}
