/**
 * Computes the status of a server, and decides when it gives up its role. (Spec: module Partitions.)
 *
 * - A server is *leaderless* if it looks for a leader, has lost the link to its leader, follows a
 *   leaderless leader, or leads without a quorum of links.
 * - It has a *pre-vote quorum* if it is a quorum with the leaderless servers that it reaches. A
 *   leaderless server leaves its role only if it has one, or reaches a server that has. So one bad
 *   link causes no election. This resembles Raft's PreVote, but the heartbeats carry the answers,
 *   and there is no extra round.
 * - It is *electable* if it reaches a quorum whose histories are not newer than its own. Only the
 *   votes for such servers count, so a server that is merely heard cannot win.
 */
import { isQuorumOf, meetsEveryQuorum, type ServerId } from "../../../base/ensemble.ts"
import { compareHistories, type History } from "../../../base/history.ts"
import * as Zxid from "../../../base/zxid.ts"
import { mayLead } from "../../zookeeper/election/vote.ts"
import { awaitsDisk, hasEnded, servesInRole } from "../../zookeeper/peer/roles.ts"
import { isEstablished } from "../../zookeeper/zab/state.ts"
import { type Availability, isWithoutVote } from "../messages.ts"
import { otherVoters, peerOf } from "../peers.ts"
import { ensembleIdOf, hasAnnounced, isBroken, linkOf, missedBeats, statusOf } from "./links.ts"
import { failuresOf, type State, type View } from "./state.ts"
import { isIntact, type PeerStatus } from "./status.ts"
import { appointedBeatsMax, hungBeats, lookingBeatsMax, usualBeats } from "./times.ts"

/** True if this server and the other voters for which `has` is true are a quorum. */
export const isQuorumWith = ({ election: { settings } }: State, has: (id: ServerId) => boolean): boolean =>
  isQuorumOf(settings.ensemble, (id) => id === settings.self || has(id))

/** True if heartbeats show that the links to a quorum work now. */
export const reachesQuorum = (state: State): boolean => isQuorumWith(state, (id) => statusOf(state, id) !== undefined)

/** The first other voter whose present status passes a test. */
export const voterWith = (state: State, test: (status: PeerStatus, id: ServerId) => boolean): ServerId | undefined =>
  otherVoters(state.election).find((id) => {
    const status = statusOf(state, id)
    return status !== undefined && test(status, id)
  })

export const beatsInState = ({ heartbeats, election }: State): number =>
  heartbeats?.told?.state === election.state ? heartbeats.beats - heartbeats.stateSince : 0

/**
 * True after four beats without a result of the election. Until then the election itself finds the
 * newest history, so `isElectable` looks only at links.
 */
export const isElectionOverdue = (state: State): boolean =>
  state.election.state === "LOOKING" && beatsInState(state) >= lookingBeatsMax

/**
 * The history of a server that may become leader. Followers and established leaders report none, or
 * each write would change their status, and cause heartbeats.
 */
export const historyOf = ({ zab }: State): History =>
  zab.role === "FOLLOWING" || isEstablished(zab)
    ? { peerEpoch: 0, zxid: Zxid.zero }
    : { peerEpoch: zab.currentEpoch, zxid: zab.processed }

/** True for the status of a leader that works. */
export const leads = (other: PeerStatus | undefined): boolean => other?.state === "LEADING" && !other.isLeaderless

/**
 * True if this server gets no answer from a leader, although another voter still serves in the epoch
 * that this one has left. So no election will end the wait of its clients.
 */
export const isLeftOut = (state: State): boolean =>
  (state.zab.epoch === 0 || hasEnded(state)) &&
  voterWith(state, (one) => one.epoch === state.zab.currentEpoch && !one.suspectsLeader) !== undefined

/** True if another voter can be elected by intact servers alone. */
export const hearsReadyCandidate = (state: State): boolean =>
  voterWith(state, (one) => one.hasPreVoteQuorum && one.isElectable) !== undefined

/** True for a server under repair that fills no quorum. It joins only an established epoch. */
export const awaitsEpoch = (state: State, id: ServerId): boolean => {
  const { last } = peerOf(state.peers, id)
  // The vote of a filler arrives before its new status.
  return last !== undefined && isWithoutVote(last) && statusOf(state, id)?.availability === "repairing"
}

/** True if another server can be a part of this one's quorum. */
const mayJoin = (state: State, other: PeerStatus): boolean => {
  if (isIntact(other)) return compareHistories(other, historyOf(state)) <= 0
  if (other.availability !== "new" && other.availability !== "filling") return false
  // It is not needed while another server has a quorum without it.
  return voterWith(state, (one) => one.hasPreVoteQuorum || leads(one)) === undefined
}

/**
 * True if this server reaches a quorum in which no intact server has a newer history. (Spec: Fit in
 * module Partitions.)
 */
const isElectable = (state: State): boolean =>
  isQuorumWith(state, (id) => {
    const other = isElectionOverdue(state) ? statusOf(state, id) : undefined
    return !isBroken(state, id) && (other === undefined || mayJoin(state, other))
  })

/** True if a server cannot lead this one. */
export const isUnelectable = (state: State, id: ServerId): boolean =>
  isBroken(state, id) || statusOf(state, id)?.isElectable === false

/**
 * A voter that serves clients in a later epoch than this server knows. A new learner knows the
 * epoch of its leader only from heartbeats. A voter without the id of this ensemble may serve in
 * another one, so it does not count.
 */
const laterVoter = (view: View): ServerId | undefined => {
  const { state } = view
  const leader = linkOf(state.heartbeats, state.zab.leader).last
  const known = state.zab.epoch || (leader?.state === "LEADING" ? leader.epoch : 0)
  return voterWith(state, ({ epoch }, id) => epoch > known && view.isOwnEnsemble(ensembleIdOf(state, id)))
}

/**
 * True if this server has no leader that works. (Spec: Free in module Partitions, which is false
 * for every leader that still establishes its epoch.)
 */
const isLeaderless = (view: View): boolean => {
  const { state } = view
  const { zab, isAppointed } = state
  if (zab.role === "LOOKING" || hasEnded(state) || (isEstablished(zab) && laterVoter(view) !== undefined)) return true
  if (zab.role === "FOLLOWING") {
    const leader = statusOf(state, zab.leader)
    // Votes can be outdated a moment later, so the chosen leader may follow another server by now.
    const followsAnother = leader?.state === "FOLLOWING" && leader.epoch > zab.currentEpoch
    return isUnelectable(state, zab.leader) || (leader?.state === "LEADING" && leader.isLeaderless) || followsAnother
  }
  // A server can also be elected by outdated votes, while the others establish an epoch without it.
  // It would then wait for followers until initLimit. An epoch that it has promised counts only after
  // some beats, because the heartbeat may be older than its sender's vote.
  const isLater = (epoch: number): boolean =>
    epoch > zab.acceptedEpoch ||
    (zab.epoch === 0 &&
      epoch === zab.acceptedEpoch &&
      epoch > zab.currentEpoch &&
      beatsInState(state) >= lookingBeatsMax)
  const isOvertaken = (): boolean =>
    voterWith(state, ({ epoch }, id) => isLater(epoch) && view.isOwnEnsemble(ensembleIdOf(state, id))) !== undefined
  if (!isEstablished(zab))
    return (
      isOvertaken() ||
      !isElectable(state) ||
      (isAppointed && zab.epoch === 0 && beatsInState(state) > appointedBeatsMax)
    )
  const { ensemble, self } = zab.settings
  const isConnected = (id: ServerId): boolean => zab.learners[ensemble.positions.get(id) ?? -1] !== undefined
  return !isQuorumOf(ensemble, (id) => id === self || (isConnected(id) && !isBroken(state, id)))
}

/**
 * True if a follower leaves its leader for silence. One that finds a later epoch has missed the
 * election, and the silence may be its own pause.
 */
export const leavesSilentLeader = (view: View): boolean =>
  view.state.zab.role === "FOLLOWING" && isBroken(view.state, view.state.zab.leader) && laterVoter(view) === undefined

/** True if the disk has long kept this server in a role that has ended. */
const isHung = (state: State): boolean => awaitsDisk(state) && (state.heartbeats?.diskBeats ?? 0) >= hungBeats

const availabilityOf = (view: View): Availability => {
  if (isHung(view.state)) return "hung"
  if (view.isStopping()) return "stopping"
  if (view.files() === "lost") return view.fills() ? "filling" : "repairing"
  return view.files() === "unproven" ? "new" : "intact"
}

/** True if a learner has missed heartbeats of its leader. Apache's leaders send none. */
const missesLeader = (state: State): boolean =>
  state.zab.role === "FOLLOWING" &&
  missedBeats(linkOf(state.heartbeats, state.zab.leader)) > usualBeats &&
  hasAnnounced(state, state.zab.leader) !== false

/** The situation of this server, for its heartbeats. */
export const ownStatus = (view: View): PeerStatus => {
  const { state } = view
  const { election, zab } = state
  const leaderless = isLeaderless(view)
  const isUsable = (id: ServerId): boolean => {
    const status = statusOf(state, id)
    return status?.isLeaderless === true && isIntact(status)
  }
  const availability = availabilityOf(view)
  const isCandidate = mayLead(election.settings.ensemble, election.settings.self) && availability === "intact"
  const { peerEpoch, zxid } = historyOf(state)
  const { failedTerms, asideBeats } = failuresOf(state)
  return {
    state: election.state,
    epoch: servesInRole(state) ? zab.epoch : 0,
    peerEpoch,
    zxid,
    availability,
    suspectsLeader: leaderless || missesLeader(state),
    isLeaderless: leaderless,
    hasPreVoteQuorum: leaderless && isCandidate && isQuorumWith(state, isUsable),
    isElectable: asideBeats === 0 && isElectable(state),
    isAppointed: state.isAppointed,
    failedTerms,
    isAside: asideBeats > 0,
  }
}

/**
 * True for a leader that waits in vain. Servers under repair join only an established epoch, or
 * fill the quorum of an election. So none of them comes to an appointed leader. Any leader can have
 * counted a filler that has withdrawn since, or a learner that has lost its files. A hung server
 * does not come either, nor does one that has failed since its vote.
 */
export const lacksIntactVoters = (state: State): boolean => {
  const awaitsFirstLearners = state.isAppointed && state.zab.epoch === 0
  const staysAway = (id: ServerId): boolean => {
    const other = statusOf(state, id)
    return (
      other !== undefined &&
      !isIntact(other) &&
      (awaitsFirstLearners || (other.state === "LOOKING" && beatsInState(state) >= lookingBeatsMax))
    )
  }
  if (state.zab.role !== "LEADING" || isEstablished(state.zab)) return false
  if (!isQuorumWith(state, (id) => !staysAway(id))) return true
  // A silent follower may only pause, so the term ends for it only if a filler can take its place.
  const { ensemble, self } = state.election.settings
  const remains = (id: ServerId): boolean => id === self || (!staysAway(id) && !isBroken(state, id))
  return (
    otherVoters(state.election).some(staysAway) && !isQuorumOf(ensemble, remains) && meetsEveryQuorum(ensemble, remains)
  )
}

/**
 * The reason for which heartbeats end a role before syncLimit; undefined if the server stays.
 * (Spec: LeaveRole in module Partitions.)
 */
export const reasonToLeave = (view: View): string | undefined => {
  const { state } = view
  const { zab } = state
  if (zab.role === "LOOKING" || hasEnded(state) || !isLeaderless(view)) return undefined
  const lost = zab.role === "LEADING" ? "lost its quorum" : "lost its leader"
  const later = laterVoter(view)
  if (later !== undefined) return `${lost}: server ${later} is in a later epoch`
  const loss =
    zab.role === "LEADING"
      ? "too few followers answer"
      : `server ${zab.leader} ${isBroken(state, zab.leader) ? "does not answer" : "reaches too few servers"}`
  return ownStatus(view).hasPreVoteQuorum || voterWith(state, ({ hasPreVoteQuorum }) => hasPreVoteQuorum) !== undefined
    ? `${lost}: ${loss}, and a quorum agrees`
    : undefined
}
