/**
 * Decides from the heartbeats when a server gives up its role, and who can lead while only some links work. Safety does not depend on these
 * decisions: a role may end at any time, any notification may be lost, and Zab refuses a leader that lacks the history of a follower. (Spec:
 * module Partitions.)
 *
 * - A server is *free* if it looks for a leader, has lost the link to its leader, follows a free leader, or leads without a quorum of links.
 * - It is *ready* if it is a quorum with the free servers that it reaches. A free server leaves its role only if it is ready, or reaches a server
 *   that is. So one bad link causes no election.
 * - It is *fit* if it reaches a quorum whose histories are not newer than its own. Only the votes for such servers count, so a server that is
 *   merely heard cannot win.
 * - A server that sees no quorum of votes follows the best server that it reaches, when that one says that it leads. A fit server counts on that.
 */
import { isQuorum, isVoter, nobody, type ServerId } from "../../base/ensemble.ts"
import * as Zxid from "../../base/zxid.ts"
import type { Heartbeat, Notification, Standing } from "../election/notification.ts"
import { mayLead } from "../election/vote.ts"
import { isEstablished } from "../zab/state.ts"
import { hasAnnounced, isBroken, lapseOf, linkOf, standingOf, usualBeats } from "./heartbeats.ts"
import { isOwn } from "./identity.ts"
import { hasEnded, servesInRole } from "./roles.ts"
import type { State } from "./state.ts"
import { mustAsk, otherVoters, peerOf } from "./voting.ts"

/** The beats for which a server tries to find an established leader by votes, before it takes the word of a leader. */
const lookingBeatsMax = 4

/** The beats for which an appointed leader waits for a quorum of followers, before it is free. */
const appointedBeatsMax = 8

/** The beats for which a server is free in its role, before its clients must move. */
const cutOffBeats = 2

/** True if this server and the other voters for which `has` is true are a quorum. */
const isQuorumWith = ({ election: { settings } }: State, has: (id: ServerId) => boolean): boolean =>
  isQuorum(settings.ensemble, (position) => {
    const id = settings.ensemble.members[position]?.id ?? nobody
    return id === settings.self || has(id)
  })

/** True if heartbeats show that the links to a quorum work now. */
export const reachesQuorum = (state: State): boolean => isQuorumWith(state, (id) => standingOf(state, id) !== undefined)

/** The first other voter whose present standing passes a test. */
const voterWith = (state: State, test: (standing: Heartbeat) => boolean): ServerId | undefined =>
  otherVoters(state.election).find((id) => {
    const standing = standingOf(state, id)
    return standing !== undefined && test(standing)
  })

const beatsInState = ({ heartbeats, election }: State): number =>
  heartbeats?.told?.state === election.state ? heartbeats.beats - heartbeats.stateSince : 0

/** True if the votes have had their time. Until then an election takes its usual course, in which histories need no attention here. */
const isLate = (state: State): boolean => state.election.state === "LOOKING" && beatsInState(state) >= lookingBeatsMax

type History = Pick<Standing, "peerEpoch" | "zxid">

const compare = (one: History, other: History): number => one.peerEpoch - other.peerEpoch || Zxid.compare(one.zxid, other.zxid)

/** The history of a server that may become leader. That of the others changes with each write, and is left out. */
const historyOf = ({ zab }: State): History =>
  zab.role === "FOLLOWING" || isEstablished(zab) ? { peerEpoch: 0, zxid: Zxid.zero } : { peerEpoch: zab.currentEpoch, zxid: zab.processed }

const isFit = (state: State): boolean =>
  isQuorumWith(state, (id) => {
    const other = isLate(state) ? standingOf(state, id) : undefined
    return !isBroken(state, id) && !(other?.isIntact === true && compare(other, historyOf(state)) > 0)
  })

/** True if a server cannot lead this one. */
const isUnfit = (state: State, id: ServerId): boolean => isBroken(state, id) || standingOf(state, id)?.isFit === false

/**
 * A voter that serves clients in a later epoch than this server knows. A new learner knows the epoch of its leader only from heartbeats. A voter
 * without the id of this ensemble may serve in another one.
 */
const laterVoter = (state: State): ServerId | undefined => {
  const leader = linkOf(state.heartbeats, state.zab.leader).last
  const known = state.zab.epoch || (leader?.state === "LEADING" ? leader.epoch : 0)
  return voterWith(state, ({ epoch, ensembleId }) => epoch > known && isOwn(state, ensembleId))
}

const isFree = (state: State): boolean => {
  const { zab, isSuccessor } = state
  if (zab.role === "LOOKING" || hasEnded(state) || (isEstablished(zab) && laterVoter(state) !== undefined)) return true
  if (zab.role === "FOLLOWING") {
    const leader = standingOf(state, zab.leader)
    // A server can choose its leader by votes that are outdated a moment later.
    const followsAnother = leader?.state === "FOLLOWING" && leader.epoch > zab.currentEpoch
    return isUnfit(state, zab.leader) || (leader?.state === "LEADING" && leader.isFree) || followsAnother
  }
  // A server can also be elected by outdated votes, while the others establish an epoch without it.
  const isOvertaken = (): boolean =>
    voterWith(state, (other) => other.epoch > zab.acceptedEpoch && isOwn(state, other.ensembleId)) !== undefined
  if (!isEstablished(zab))
    return isOvertaken() || !isFit(state) || (isSuccessor && zab.epoch === 0 && beatsInState(state) > appointedBeatsMax)
  const { members } = zab.settings.ensemble
  return !isQuorum(zab.settings.ensemble, (position) => {
    const id = members[position]?.id ?? nobody
    return id === zab.settings.self || (zab.learners[position] !== undefined && !isBroken(state, id))
  })
}

/** True if this server has forgotten nothing, and is not about to end. */
const isIntact = ({ repair, shutdown, transfer }: State): boolean => repair === undefined && (shutdown === "none" || transfer !== undefined)

/** The situation of this server, for its heartbeats. */
export const ownStanding = (state: State): Standing => {
  const { election, zab } = state
  const free = isFree(state)
  const isUsable = (id: ServerId): boolean => {
    const standing = standingOf(state, id)
    return standing?.isFree === true && standing.isIntact
  }
  const isCandidate = mayLead(election.settings.ensemble, election.settings.self) && isIntact(state)
  return {
    state: election.state,
    epoch: servesInRole(state) ? zab.epoch : 0,
    ...historyOf(state),
    isIntact: isIntact(state),
    doubts: free || (zab.role === "FOLLOWING" && lapseOf(linkOf(state.heartbeats, zab.leader)) > usualBeats),
    isFree: free,
    isReady: free && isCandidate && isQuorumWith(state, isUsable),
    isFit: isFit(state),
    isAppointed: state.isSuccessor,
  }
}

/**
 * True for a leader that waits in vain. Servers under repair join only an established epoch, or fill the quorum of an election. So none of them
 * comes to an appointed leader. Any leader can have counted a filler that has withdrawn since, or a learner that has lost its files.
 */
const lacksIntactVoters = (state: State): boolean => {
  const awaitsFirstLearners = state.isSuccessor && state.zab.epoch === 0
  const staysAway = (id: ServerId): boolean => {
    const other = standingOf(state, id)
    return other?.isIntact === false && (awaitsFirstLearners || (other.state === "LOOKING" && beatsInState(state) >= lookingBeatsMax))
  }
  return state.zab.role === "LEADING" && !isEstablished(state.zab) && !isQuorumWith(state, (id) => !staysAway(id))
}

/** The reason for which a server ends its role before syncLimit; undefined if it stays. */
export const reasonToLeave = (state: State, own: Standing): string | undefined => {
  const { zab } = state
  if (zab.role === "LOOKING" || hasEnded(state)) return undefined
  if (lacksIntactVoters(state)) return "lost its quorum: too few voters are intact"
  if (!own.isFree) return undefined
  const later = laterVoter(state)
  if (later !== undefined) return `lost its ${zab.role === "LEADING" ? "quorum" : "leader"}: server ${later} is in a later epoch`
  const loss =
    zab.role === "LEADING"
      ? "lost its quorum: too few followers answer"
      : `lost its leader: server ${zab.leader} ${isBroken(state, zab.leader) ? "does not answer" : "reaches too few servers"}`
  return own.isReady || voterWith(state, ({ isReady }) => isReady) !== undefined ? `${loss}, and a quorum agrees` : undefined
}

/** True if no voter is known to lack heartbeats. Such a voter would support any candidate, and could not say that it has lost its leader. */
const haveAllHeartbeats = (state: State): boolean =>
  state.heartbeats !== undefined && otherVoters(state.election).every((id) => hasAnnounced(state, id) !== false)

/**
 * True if the clients of this server do better elsewhere: it has no working leader, no election is near, and the others may have a leader. Between
 * two roles, a single link can bring a leader soon.
 */
export const isCutOff = (state: State, own: Standing): boolean => {
  const { heartbeats, election, peers, isReadOnly } = state
  if (!servesInRole(state) && (election.state !== "LOOKING" || isReadOnly || own.isFit || voterWith(state, () => true) !== undefined))
    return false
  if (heartbeats?.told?.isFree !== true || !own.isFree || heartbeats.beats - heartbeats.freeSince < cutOffBeats) return false
  const { ensemble, self } = election.settings
  const mayRun = (id: ServerId): boolean => id !== self && peerOf(peers, id).connection !== "gone"
  return (
    haveAllHeartbeats(state) &&
    isQuorum(ensemble, (position) => mayRun(ensemble.members[position]?.id ?? nobody)) &&
    !isQuorumWith(state, (id) => standingOf(state, id)?.doubts === true)
  )
}

/** True if this server looks for a leader, and accepts only fit candidates. */
const selects = (state: State): boolean => state.election.state === "LOOKING" && state.repair === undefined && haveAllHeartbeats(state)

/** True for a vote that must wait, because its candidate cannot lead this server now. */
export const isForUnfit = (state: State, { state: role, leader }: Pick<Notification, "state" | "leader">): boolean =>
  role === "LOOKING" && leader !== nobody && leader !== state.election.settings.self && selects(state) && isUnfit(state, leader)

/** True if a voter that this server reaches supports an unfit candidate. It may not know better, and only a new round takes its vote back. */
export const isVoterMisled = (state: State): boolean =>
  !state.election.waiting &&
  otherVoters(state.election).some((id) => {
    const { last, isWaiting } = peerOf(state.peers, id)
    return isWaiting && last !== undefined && last.leader !== id && isForUnfit(state, last) && !isBroken(state, id)
  })

/** True if this server gets a quorum with the voters that are not fit. They have sent no vote for it if their ids are greater. */
const hasSilentQuorum = (state: State): boolean => {
  const { vote, received, waiting, settings } = state.election
  if (!selects(state) || waiting || vote.leader !== settings.self || mustAsk(state)) return false
  const votesForThis = (id: ServerId): boolean => received[settings.ensemble.positions.get(id) ?? -1]?.leader === settings.self
  const wouldFollow = (id: ServerId): boolean => {
    const other = standingOf(state, id)
    return other?.state === "LOOKING" && !other.isFit && other.isIntact && compare(other, historyOf(state)) <= 0
  }
  return otherVoters(state.election).some(wouldFollow) && isQuorumWith(state, (id) => wouldFollow(id) || votesForThis(id))
}

const leads = (other: Standing | undefined): boolean => other?.state === "LEADING" && !other.isFree

/** The best candidate that an unfit server reaches. If each followed the first one that leads, two candidates could split their quorums for ever. */
const choiceOf = (state: State): ServerId | undefined =>
  otherVoters(state.election)
    .flatMap((id) => {
      const other = standingOf(state, id)
      const isCandidate = other?.epoch === 0 && (leads(other) || (other.state === "LOOKING" && other.isFit && other.isIntact))
      return isCandidate && compare(other, historyOf(state)) >= 0 ? { ...other, id } : []
    })
    .toSorted((one, other) => compare(one, other) || one.id - other.id)
    .at(-1)?.id

/** The leader that this server takes without a quorum of votes; undefined if there is none. */
export const appointedLeader = (state: State, own: Standing): ServerId | undefined => {
  const { election, repair } = state
  if (election.state !== "LOOKING" || repair !== undefined || !own.isIntact) return undefined
  const { ensemble, self } = election.settings
  const isAlone = !own.isFit && isVoter(ensemble, self)
  const established = voterWith(state, (other) => leads(other) && other.epoch > 0)
  if (established !== undefined) {
    // The voters do not tell an observer when they change their votes.
    const isNews = !isVoter(ensemble, self) && (standingOf(state, established)?.epoch ?? 0) > state.zab.currentEpoch
    return isAlone || isLate(state) || isNews ? established : undefined
  }
  const choice = isAlone ? choiceOf(state) : isLate(state) ? election.vote.leader : undefined
  if (choice !== undefined && leads(standingOf(state, choice))) return choice
  // This server may have missed the last PING of its leader.
  const succeeds = (other: Standing): boolean => leads(other) && other.isAppointed && compare(other, historyOf(state)) >= 0
  const successor = isAlone || isLate(state) ? undefined : voterWith(state, succeeds)
  return successor ?? (own.isReady && own.isFit && hasSilentQuorum(state) ? self : undefined)
}
