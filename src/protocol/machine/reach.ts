/**
 * Decides from the heartbeats when a server gives up its role, and who can lead while only some
 * links work. Safety does not depend on these decisions: a role may end at any time, any
 * notification may be lost, and Zab refuses a leader that lacks the history of a follower.
 * (Spec: module Partitions.)
 *
 * - A server is *leaderless* if it looks for a leader, has lost the link to its leader, follows a
 *   leaderless leader, or leads without a quorum of links.
 * - It has a *pre-vote quorum* if it is a quorum with the leaderless servers that it reaches. A
 *   leaderless server leaves its role only if it has one, or reaches a server that has. So one bad
 *   link causes no election. This resembles Raft's PreVote, but the heartbeats carry the answers,
 *   and there is no extra round.
 * - It is *electable* if it reaches a quorum whose histories are not newer than its own. Only the
 *   votes for such servers count, so a server that is merely heard cannot win.
 * - A server that sees no quorum of votes follows the best server that it reaches, when that one
 *   says that it leads. So an electable server can lead without the votes of such servers; see
 *   `appointedLeader`.
 */
import { isQuorumOf, isVoter, nobody, type ServerId } from "../../base/ensemble.ts"
import { compareHistories, type History } from "../../base/history.ts"
import * as Zxid from "../../base/zxid.ts"
import type { Notification } from "../zookeeper/election/notification.ts"
import { mayLead } from "../zookeeper/election/vote.ts"
import { isEstablished } from "../zookeeper/zab/state.ts"
import { ensembleIdOf, hasAnnounced, haveAllHeartbeats, isBroken, linkOf, missedBeats, statusOf } from "./heartbeats.ts"
import { isOwn } from "./identity.ts"
import type { PeerStatus } from "./peer-status.ts"
import { isWithoutVote } from "./repair.ts"
import { awaitsDisk, hasEnded, servesInRole } from "./roles.ts"
import type { State } from "./state.ts"
import { appointedBeatsMax, beatMs, hungBeats, lookingBeatsMax, startingMs, usualBeats } from "./times.ts"
import { mustAsk, otherVoters, peerOf } from "./voting.ts"

/** True if this server and the other voters for which `has` is true are a quorum. */
const isQuorumWith = ({ election: { settings } }: State, has: (id: ServerId) => boolean): boolean =>
  isQuorumOf(settings.ensemble, (id) => id === settings.self || has(id))

/** True if heartbeats show that the links to a quorum work now. */
export const reachesQuorum = (state: State): boolean => isQuorumWith(state, (id) => statusOf(state, id) !== undefined)

/** The first other voter whose present status passes a test. */
const voterWith = (state: State, test: (status: PeerStatus, id: ServerId) => boolean): ServerId | undefined =>
  otherVoters(state.election).find((id) => {
    const status = statusOf(state, id)
    return status !== undefined && test(status, id)
  })

const beatsInState = ({ heartbeats, election }: State): number =>
  heartbeats?.told?.state === election.state ? heartbeats.beats - heartbeats.stateSince : 0

/**
 * True if the votes have had their time. Until then the election itself finds the newest history,
 * so `isElectable` looks only at links.
 */
const isElectionOverdue = (state: State): boolean =>
  state.election.state === "LOOKING" && beatsInState(state) >= lookingBeatsMax

/**
 * The history of a server that may become leader. Followers and established leaders report none, or
 * each write would change their status, and cause heartbeats.
 */
const historyOf = ({ zab }: State): History =>
  zab.role === "FOLLOWING" || isEstablished(zab)
    ? { peerEpoch: 0, zxid: Zxid.zero }
    : { peerEpoch: zab.currentEpoch, zxid: zab.processed }

const leads = (other: PeerStatus | undefined): boolean => other?.state === "LEADING" && !other.isLeaderless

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

/** True if another server can be a part of this one's quorum. */
const mayJoin = (state: State, id: ServerId, other: PeerStatus): boolean => {
  if (other.isIntact) return compareHistories(other, historyOf(state)) <= 0
  // A server whose disk hangs stays in a role that has ended.
  if (other.state !== "LOOKING" && other.isLeaderless) return false
  // A server under repair votes if it fills a quorum. For that, it must hear enough intact servers.
  const { last } = peerOf(state.peers, id)
  if (last !== undefined && isWithoutVote(last)) return false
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
    return !isBroken(state, id) && (other === undefined || mayJoin(state, id, other))
  })

/** True if a server cannot lead this one. */
const isUnelectable = (state: State, id: ServerId): boolean =>
  isBroken(state, id) || statusOf(state, id)?.isElectable === false

/**
 * A voter that serves clients in a later epoch than this server knows. A new learner knows the
 * epoch of its leader only from heartbeats. A voter without the id of this ensemble may serve in
 * another one, so it does not count.
 */
const laterVoter = (state: State): ServerId | undefined => {
  const leader = linkOf(state.heartbeats, state.zab.leader).last
  const known = state.zab.epoch || (leader?.state === "LEADING" ? leader.epoch : 0)
  return voterWith(state, ({ epoch }, id) => epoch > known && isOwn(state, ensembleIdOf(state, id)))
}

/**
 * True if this server has no leader that works. (Spec: Free in module Partitions, which is false
 * for every leader that still establishes its epoch.)
 */
const isLeaderless = (state: State): boolean => {
  const { zab, isSuccessor } = state
  if (zab.role === "LOOKING" || hasEnded(state) || (isEstablished(zab) && laterVoter(state) !== undefined)) return true
  if (zab.role === "FOLLOWING") {
    const leader = statusOf(state, zab.leader)
    // Votes can be outdated a moment later, so the chosen leader may follow another server by now.
    const followsAnother = leader?.state === "FOLLOWING" && leader.epoch > zab.currentEpoch
    return isUnelectable(state, zab.leader) || (leader?.state === "LEADING" && leader.isLeaderless) || followsAnother
  }
  // A server can also be elected by outdated votes, while the others establish an epoch without it.
  // It would then wait for followers until initLimit.
  const isOvertaken = (): boolean =>
    voterWith(state, ({ epoch }, id) => epoch > zab.acceptedEpoch && isOwn(state, ensembleIdOf(state, id))) !==
    undefined
  if (!isEstablished(zab))
    return (
      isOvertaken() ||
      !isElectable(state) ||
      (isSuccessor && zab.epoch === 0 && beatsInState(state) > appointedBeatsMax)
    )
  const { ensemble, self } = zab.settings
  const isConnected = (id: ServerId): boolean => zab.learners[ensemble.positions.get(id) ?? -1] !== undefined
  return !isQuorumOf(ensemble, (id) => id === self || (isConnected(id) && !isBroken(state, id)))
}

/** True if the disk has long kept this server in a role that has ended. */
const isHung = (state: State): boolean => awaitsDisk(state) && (state.heartbeats?.diskBeats ?? 0) >= hungBeats

/** True if this server has forgotten nothing, is not about to end, and is not hung. */
const isIntact = (state: State): boolean => state.repair === undefined && state.stop === "none" && !isHung(state)

/** True if a learner has missed heartbeats of its leader. Apache's leaders send none. */
const missesLeader = (state: State): boolean =>
  state.zab.role === "FOLLOWING" &&
  missedBeats(linkOf(state.heartbeats, state.zab.leader)) > usualBeats &&
  hasAnnounced(state, state.zab.leader) !== false

/** The situation of this server, for its heartbeats. */
export const ownStatus = (state: State): PeerStatus => {
  const { election, zab } = state
  const leaderless = isLeaderless(state)
  const isUsable = (id: ServerId): boolean => {
    const status = statusOf(state, id)
    return status?.isLeaderless === true && status.isIntact
  }
  const isCandidate = mayLead(election.settings.ensemble, election.settings.self) && isIntact(state)
  const { peerEpoch, zxid } = historyOf(state)
  return {
    state: election.state,
    epoch: servesInRole(state) ? zab.epoch : 0,
    peerEpoch,
    zxid,
    isIntact: isIntact(state),
    suspectsLeader: leaderless || missesLeader(state),
    isLeaderless: leaderless,
    hasPreVoteQuorum: leaderless && isCandidate && isQuorumWith(state, isUsable),
    isElectable: isElectable(state),
    isAppointed: state.isSuccessor,
  }
}

/**
 * True for a leader that waits in vain. Servers under repair join only an established epoch, or
 * fill the quorum of an election. So none of them comes to an appointed leader. Any leader can have
 * counted a filler that has withdrawn since, or a learner that has lost its files. A hung server
 * does not come either.
 */
export const lacksIntactVoters = (state: State): boolean => {
  const awaitsFirstLearners = state.isSuccessor && state.zab.epoch === 0
  const staysAway = (id: ServerId): boolean => {
    const other = statusOf(state, id)
    return (
      other?.isIntact === false &&
      (awaitsFirstLearners || (other.state === "LOOKING" && beatsInState(state) >= lookingBeatsMax))
    )
  }
  return state.zab.role === "LEADING" && !isEstablished(state.zab) && !isQuorumWith(state, (id) => !staysAway(id))
}

/**
 * The reason for which heartbeats end a role before syncLimit; undefined if the server stays.
 * (Spec: LeaveRole in module Partitions.)
 */
export const reasonToLeave = (state: State): string | undefined => {
  const { zab } = state
  if (zab.role === "LOOKING" || hasEnded(state) || !isLeaderless(state)) return undefined
  const lost = zab.role === "LEADING" ? "lost its quorum" : "lost its leader"
  const later = laterVoter(state)
  if (later !== undefined) return `${lost}: server ${later} is in a later epoch`
  const loss =
    zab.role === "LEADING"
      ? "too few followers answer"
      : `server ${zab.leader} ${isBroken(state, zab.leader) ? "does not answer" : "reaches too few servers"}`
  return ownStatus(state).hasPreVoteQuorum || voterWith(state, ({ hasPreVoteQuorum }) => hasPreVoteQuorum) !== undefined
    ? `${lost}: ${loss}, and a quorum agrees`
    : undefined
}

/** True if this server looks for a leader, and accepts only electable candidates. */
const filtersCandidates = (state: State): boolean =>
  state.election.state === "LOOKING" && state.repair === undefined && haveAllHeartbeats(state)

/** True for a vote that must wait, because its candidate cannot lead this server now. */
export const isForUnelectable = (
  state: State,
  { state: role, leader }: Pick<Notification, "state" | "leader">,
): boolean =>
  role === "LOOKING" &&
  leader !== nobody &&
  leader !== state.election.settings.self &&
  filtersCandidates(state) &&
  isUnelectable(state, leader)

/**
 * True if a voter that this server reaches supports an unelectable candidate. It may not know
 * better, and only a new round takes its vote back. So this server begins one.
 */
export const isVoterMisled = (state: State): boolean =>
  !state.election.waiting &&
  otherVoters(state.election).some((id) => {
    const { last, isWaiting } = peerOf(state.peers, id)
    return (
      isWaiting && last !== undefined && last.leader !== id && isForUnelectable(state, last) && !isBroken(state, id)
    )
  })

/**
 * True if this server gets a quorum with the voters that are not electable. They count without
 * their votes: with an equal history and a greater id, they keep voting for themselves.
 */
const hasSilentQuorum = (state: State): boolean => {
  const { vote, received, waiting, settings } = state.election
  if (waiting || vote.leader !== settings.self) return false
  // After an outdated better vote, only another notification makes the election count again.
  if (isElectionOverdue(state) && isQuorumWith(state, () => false)) return true
  if (!filtersCandidates(state)) return false
  const votesForThis = (id: ServerId): boolean =>
    received[settings.ensemble.positions.get(id) ?? -1]?.leader === settings.self
  const wouldFollow = (id: ServerId): boolean => {
    const other = statusOf(state, id)
    return (
      other?.state === "LOOKING" &&
      !other.isElectable &&
      other.isIntact &&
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
        other?.epoch === 0 && (leads(other) || (other.state === "LOOKING" && other.isElectable && other.isIntact))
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
const joinsEstablished = (state: State, own: PeerStatus, leader: ServerId): boolean => {
  const { ensemble, self } = state.election.settings
  // The voters do not tell an observer when they change their votes, so it takes the word of the
  // leader of a new epoch. So does a server that has served clients: they wait, and after lost
  // packets TCP can delay the other votes for as long again.
  const takesWord = !isVoter(ensemble, self) || state.knownCommit !== undefined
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
 * Rule 4: an electable server leads if the voters that will follow it by rule 2 complete its
 * quorum.
 */
const appointsItself = (state: State, own: PeerStatus): boolean =>
  own.hasPreVoteQuorum && own.isElectable && hasSilentQuorum(state)

/** True if rule 4 only waits for the checks of the first election; see `Bootstrap` in voting.ts. */
export const awaitsBootstrap = (state: State): boolean =>
  mustAsk(state) && beatsInState(state) * beatMs >= startingMs && appointsItself(state, ownStatus(state))

/**
 * The leader that this server takes without a quorum of votes; undefined if there is none.
 * (Spec: MayFollow and Lead in module Partitions.)
 */
export const appointedLeader = (state: State, own: PeerStatus): ServerId | undefined => {
  const { election, repair } = state
  if (election.state !== "LOOKING" || repair !== undefined || !own.isIntact) return undefined
  const established = voterWith(state, (other) => leads(other) && other.epoch > 0)
  if (established !== undefined) return joinsEstablished(state, own, established) ? established : undefined
  const other = leadingChoice(state, own) ?? missedSuccessor(state, own)
  return other ?? (appointsItself(state, own) && !mustAsk(state) ? election.settings.self : undefined)
}
