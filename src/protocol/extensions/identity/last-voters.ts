/**
 * A new list needs the old one, once. If restarts change several voters, the old and the new list
 * can each have a quorum. So a leader whose list differs from that of its last leader also needs a
 * member of each old quorum: for its election, for the promises, and for NEWLEADER. Every old quorum
 * then has a server that refuses the old epoch, and knows the new list. After a change of one voter,
 * any quorum does that anyway. (Spec: module Lists.)
 */
import {
  type Ensemble,
  isQuorumOf,
  meetsEveryQuorum,
  positionOf,
  quorumsMeet,
  type ServerId,
  votersOf,
  weighted,
  weightsOf,
} from "../../../base/ensemble.ts"
import { compareHistories } from "../../../base/history.ts"
import type { Notification, Vote } from "../../zookeeper/election/notification.ts"
import { mayLead } from "../../zookeeper/election/vote.ts"
import { isInitial } from "../../zookeeper/reconfiguration/membership.ts"
import { isEstablished, type LearnerProgress, type State as Zab } from "../../zookeeper/zab/state.ts"
import { isWithoutVote } from "../messages.ts"
import { peerOf } from "../peers.ts"
import { originOfPeer } from "./origins.ts"
import type { Identity, List, State, Step, View } from "./state.ts"

type Voters = readonly ServerId[]

/** True if a quorum of one list and a quorum of the other need no common server. */
const canSplit = (one: List, other: List): boolean =>
  one.voters.length > 0 &&
  (one.voters.join() !== other.voters.join() || one.weights !== other.weights) &&
  !quorumsMeet(weighted(one.voters, one.weights), weighted(other.voters, other.weights))

/** A reconfiguration keeps the quorums together by itself. */
const changesByRestarts = ({ members }: State): boolean =>
  members === undefined || [members.last, members.borrowed ?? members.last].every(isInitial)

export const listOf = (ensemble: Ensemble): List => ({ voters: votersOf(ensemble), weights: weightsOf(ensemble) })

/** The lists that this server needs beside its own one. (Spec: Needed.) */
export const lastListsOf = (state: State): readonly Ensemble[] => {
  const { identity, election } = state
  if (identity === undefined || identity.givenUpEpoch !== undefined || !changesByRestarts(state)) return []
  const own = listOf(election.settings.ensemble)
  return [identity, { voters: identity.joint ?? [], weights: identity.jointWeights }]
    .filter((list) => canSplit(list, own))
    .map(({ voters, weights }) => weighted(voters, weights))
}

/**
 * The list that a server records beside that of its leader. Until that leader's epoch is
 * established, the list before can still have a quorum without it. (Spec: Record.)
 */
export const jointBeside = (
  state: State,
  identity: Identity,
  list: List,
): readonly [joint?: Voters | undefined, weights?: string | undefined] => {
  if (isEstablished(state.zab) || !changesByRestarts(state)) return []
  return canSplit(identity, list) ? [identity.voters, identity.weights] : [identity.joint, identity.jointWeights]
}

/** True for this server, and for one that it reaches and that is not under repair. */
const isPresent = (view: View, id: ServerId): boolean => {
  if (id === view.state.zab.settings.self) return true
  const report = view.reportOf(id)
  return report !== undefined && !isWithoutVote(report) && originOfPeer(view.state, id)?.files !== "lost"
}

/** The test of the election: true if the servers that can follow this one meet the quorums of its last lists. */
export const canEndLastEpoch = (view: View): boolean =>
  lastListsOf(view.state).every((list) =>
    meetsEveryQuorum(list, (id) => {
      const report = view.reportOf(id)
      const canFollow =
        report?.state === "LOOKING" && report.omitsReceiver !== true && compareHistories(report, view.history()) <= 0
      return id === view.state.zab.settings.self || (canFollow && isPresent(view, id))
    }),
  )

/** The test of Zab: true if the leader and its learners with this progress meet these quorums. Fillers do not count. */
export const areMet = (
  { settings: { ensemble, self, past }, learners }: Zab,
  has: (progress: LearnerProgress) => boolean,
): boolean =>
  (past?.lastLists ?? []).every((list) =>
    meetsEveryQuorum(list, (id) => {
      const learner = learners[positionOf(ensemble, id) ?? -1]
      return id === self || (learner !== undefined && learner.fills !== true && has(learner.progress))
    }),
  )

/**
 * The vote for the leader of a decision, if a quorum of a last list serves with that one. ZooKeeper's election joins
 * only a quorum of the own list, so the new voters would elect a leader of their own again and again.
 */
export const leaderOfLastList = (state: State, { state: role, leader }: Notification): Vote | undefined => {
  const { election, peers, zab } = state
  const own = peerOf(peers, leader).last
  if (role === "LOOKING" || election.state !== "LOOKING" || own?.state !== "LEADING") return undefined
  const follows = (id: ServerId): boolean => {
    const { last, connection } = peerOf(peers, id)
    return (
      connection === "open" &&
      last?.state !== "LOOKING" &&
      last?.leader === leader &&
      last.peerEpoch >= zab.currentEpoch
    )
  }
  const isServed = lastListsOf(state).some((list) => isQuorumOf(list, follows))
  return isServed && follows(leader) && mayLead(election.settings.ensemble, leader) ? own : undefined
}

/** Lets a leader with a new list resign for a learner with a newer history, which it may need, and which can lead instead. */
export const learnerRefused = (step: Step): void => {
  const { phase, settings } = step.state.zab
  if (phase === "DISCOVERY" && (settings.past?.lastLists.length ?? 0) > 0)
    step.endRole("Leaderless", "resigned: a learner has a newer history")
}

/** True for a server with a newer history than this one, which it cannot pass on, because the new list does not let it lead. */
const isStranded = (view: View, id: ServerId): boolean => {
  const report = view.reportOf(id)
  return (
    report?.state === "LOOKING" &&
    !mayLead(view.state.election.settings.ensemble, id) &&
    compareHistories(report, view.history()) > 0
  )
}

/** The voters of the last lists for which this server waits, although it has a quorum of its own list. */
export const missingLastVoters = (view: View): Voters => {
  const { state } = view
  if (view.files() !== "intact" || isEstablished(state.zab)) return []
  const canHelp = (id: ServerId): boolean =>
    isPresent(view, id) && !isStranded(view, id) && view.reportOf(id)?.omitsReceiver !== true
  const unmet = lastListsOf(state).filter((list) => !meetsEveryQuorum(list, canHelp))
  if (!isQuorumOf(state.election.settings.ensemble, (id) => isPresent(view, id))) return []
  return [...new Set(unmet.flatMap(votersOf))].filter((id) => !canHelp(id))
}

/** Gives up the missing voters. They cannot have used an epoch after `usedEpoch`. */
export const continueRequested = (step: Step, usedEpoch: number): void => {
  const { identity, zab } = step.state
  if (identity === undefined || missingLastVoters(step).length === 0) return
  step.set({ identity: { ...identity, givenUpEpoch: usedEpoch } })
  if (zab.role === "LEADING") step.endRole("Leaderless", "resigned: the next attempt needs only the present voters")
}
