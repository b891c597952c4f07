/**
 * Decides who can lead while only some links work. Only the votes for electable servers count. A
 * server that sees no quorum of votes follows the best server that it reaches, when that one says
 * that it leads. So an electable server can lead without the votes of such servers.
 * (Spec: module Partitions.)
 */
import { isVoter, nobody, type ServerId } from "../../../base/ensemble.ts"
import { compareHistories } from "../../../base/history.ts"
import type { Notification } from "../../zookeeper/election/notification.ts"
import { mayLead } from "../../zookeeper/election/vote.ts"
import { hasEnded } from "../../zookeeper/peer/roles.ts"
import { otherVoters, peerOf } from "../peers.ts"
import { haveAllHeartbeats, isBroken, statusOf } from "./links.ts"
import {
  beatsInState,
  historyOf,
  isElectionOverdue,
  isQuorumWith,
  isUnelectable,
  leads,
  ownStatus,
  voterWith,
} from "./reach.ts"
import type { State, View } from "./state.ts"
import { isIntact, type PeerStatus } from "./status.ts"
import { appointedBeatsMax, beatMs } from "./times.ts"

/**
 * True if this server looks for a leader, and accepts only electable candidates. The vote of a
 * filler counts, so it must not support a server that it cannot follow either.
 */
const filtersCandidates = (view: View): boolean =>
  view.state.election.state === "LOOKING" &&
  (view.files() === "intact" || view.fills()) &&
  haveAllHeartbeats(view.state)

/** True for a vote that must wait, because its candidate cannot lead this server now. */
export const isForUnelectable = (
  view: View,
  { state: role, leader }: Pick<Notification, "state" | "leader">,
): boolean =>
  role === "LOOKING" &&
  leader !== nobody &&
  leader !== view.state.election.settings.self &&
  filtersCandidates(view) &&
  isUnelectable(view.state, leader)

/**
 * True if a voter that this server reaches supports an unelectable candidate. It may not know
 * better, and only a new round takes its vote back. So this server begins one.
 */
export const isVoterMisled = (view: View): boolean =>
  !view.state.election.waiting &&
  otherVoters(view.state.election).some((id) => {
    const { last, isWaiting } = peerOf(view.state.peers, id)
    return (
      isWaiting && last !== undefined && last.leader !== id && isForUnelectable(view, last) && !isBroken(view.state, id)
    )
  })

/**
 * True if this server gets a quorum with the voters that are not electable. They count without
 * their votes: with an equal history and a greater id, they keep voting for themselves.
 */
const hasSilentQuorum = (view: View): boolean => {
  const { state } = view
  const { vote, received, waiting, settings } = state.election
  if (waiting || vote.leader !== settings.self) return false
  // After an outdated better vote, only another notification makes the election count again.
  if (isElectionOverdue(state) && isQuorumWith(state, () => false)) return true
  if (!filtersCandidates(view) || view.fills()) return false
  const votesForThis = (id: ServerId): boolean =>
    received[settings.ensemble.positions.get(id) ?? -1]?.leader === settings.self
  const wouldFollow = (id: ServerId): boolean => {
    const other = statusOf(state, id)
    return (
      other?.state === "LOOKING" &&
      !other.isElectable &&
      // A server that steps aside reaches all others, so each of them would count on it at the same moment.
      (!other.isAside || isElectionOverdue(state)) &&
      isIntact(other) &&
      compareHistories(other, historyOf(state)) <= 0
    )
  }
  return (
    otherVoters(state.election).some(wouldFollow) && isQuorumWith(state, (id) => wouldFollow(id) || votesForThis(id))
  )
}

/**
 * The best candidate that a server reaches. If each followed the first one that leads,
 * two candidates could split their quorums for ever. (Spec: Choice in module Partitions.)
 */
const choiceOf = (state: State): ServerId | undefined =>
  otherVoters(state.election)
    .filter((id) => mayLead(state.election.settings.ensemble, id))
    .flatMap((id) => {
      const other = statusOf(state, id)
      const isCandidate =
        other?.epoch === 0 && (leads(other) || (other.state === "LOOKING" && other.isElectable && isIntact(other)))
      return isCandidate && compareHistories(other, historyOf(state)) >= 0 ? { ...other, id } : []
    })
    .toSorted((one, other) => compareHistories(one, other) || one.id - other.id)
    .at(-1)?.id

/**
 * True for a voter that is not electable. It may never see a quorum of votes, so it does not wait
 * for one.
 */
const isAlone = ({ election: { settings } }: State, own: PeerStatus): boolean =>
  !own.isElectable && isVoter(settings.ensemble, settings.self)

/** Rule 1: a server joins an established leader if it cannot count on votes that name this leader. */
const joinsEstablished = (view: View, own: PeerStatus, leader: ServerId): boolean => {
  const { state } = view
  const { ensemble, self } = state.election.settings
  // The voters do not tell an observer when they change their votes, so it takes the word of the
  // leader of a new epoch. So does a server that has served clients: they wait, and after lost
  // packets TCP can delay the other votes for as long again.
  const takesWord = !isVoter(ensemble, self) || view.hasServed()
  const isNews = takesWord && (statusOf(state, leader)?.epoch ?? 0) > state.zab.currentEpoch
  return isAlone(state, own) || isElectionOverdue(state) || isNews
}

/** Rule 2: a server that sees no quorum of votes follows its own choice, once that one leads. */
const leadingChoice = (state: State, own: PeerStatus): ServerId | undefined => {
  if (!isAlone(state, own) && !isElectionOverdue(state)) return undefined
  const { vote, settings } = state.election
  if (!isAlone(state, own) && leads(statusOf(state, vote.leader))) return vote.leader
  // A new round can take back the vote for a leader, which then proposes itself no more.
  const choice = choiceOf(state) ?? nobody
  const other = statusOf(state, choice)
  if (other === undefined || !leads(other)) return undefined
  const isBetter = (compareHistories(other, own) || choice - settings.self) > 0
  return isAlone(state, own) || (isBetter && isVoter(settings.ensemble, settings.self)) ? choice : undefined
}

/**
 * Rule 3: a server that has missed the last PING of a hand-over follows the successor, unless its
 * own history is newer.
 */
const missedSuccessor = (state: State, own: PeerStatus): ServerId | undefined =>
  isAlone(state, own) || isElectionOverdue(state)
    ? undefined
    : voterWith(state, (other) => leads(other) && other.isAppointed && compareHistories(other, historyOf(state)) >= 0)

/**
 * True if this server has a pre-vote quorum with the voters that already follow it. For a voter with
 * another configuration, fewer votes can have sufficed. (Spec: MayLead in module PartitionsContract.)
 */
const hasEarlyFollowers = (state: State): boolean => {
  const { members, election } = state
  const { ensemble, self } = election.settings
  if (members === undefined || !mayLead(ensemble, self)) return false
  return isQuorumWith(state, (id) => {
    const [other, vote] = [statusOf(state, id), election.received[ensemble.positions.get(id) ?? -1]]
    if (other === undefined || !isIntact(other)) return false
    const hasVoted = vote?.leader === self && vote.configuration !== members.last.text
    return other.isLeaderless || (hasVoted && other.state === "FOLLOWING" && other.epoch === 0)
  })
}

/**
 * Rule 4: an electable server leads if the voters that will follow it by rule 2 complete its
 * quorum.
 */
const appointsItself = (view: View, own: PeerStatus): boolean =>
  (own.hasPreVoteQuorum || hasEarlyFollowers(view.state)) && own.isElectable && hasSilentQuorum(view)

/**
 * A better server that also leads, while this one has long waited for a quorum of followers. Votes of
 * different rounds or configurations can elect both, and divide the followers so that neither has a
 * quorum. (Spec: GiveUp in module Partitions.)
 */
export const betterRival = (state: State): ServerId | undefined => {
  const { role, epoch, settings } = state.zab
  if (role !== "LEADING" || epoch !== 0 || hasEnded(state) || beatsInState(state) < appointedBeatsMax) return undefined
  return voterWith(
    state,
    (other, id) =>
      leads(other) && other.epoch === 0 && (compareHistories(other, historyOf(state)) || id - settings.self) > 0,
  )
}

/** True if rule 4 has waited at least `ms`, and only for the checks of the first election. */
export const awaitsBootstrap = (view: View, ms: number): boolean =>
  view.mustAskStandalone() && beatsInState(view.state) * beatMs >= ms && appointsItself(view, ownStatus(view))

/**
 * The leader that this server takes without a quorum of votes; undefined if there is none.
 * (Spec: MayFollow and Lead in module Partitions.)
 */
export const appointedLeader = (view: View, own: PeerStatus): ServerId | undefined => {
  const { state } = view
  const { election } = state
  if (election.state !== "LOOKING" || !isIntact(own)) return undefined
  const established = voterWith(state, (other) => leads(other) && other.epoch > 0)
  if (established !== undefined) return joinsEstablished(view, own, established) ? established : undefined
  const other = leadingChoice(state, own) ?? missedSuccessor(state, own)
  return other ?? (appointsItself(view, own) ? election.settings.self : undefined)
}
