/**
 * The steps of a server at its beats and at the heartbeats of others. heartbeats.ts and reach.ts
 * have the decisions.
 */
import { isVoter, type ServerId } from "../../base/ensemble.ts"
import * as Zxid from "../../base/zxid.ts"
import { standing } from "../zookeeper/election/election.ts"
import {
  type Heartbeat,
  heartbeatVersion,
  type Notification,
  type SentStatus,
  statusFlags,
} from "../zookeeper/election/notification.ts"
import { type Draft, greet, isRemembered, record, update } from "./draft.ts"
import * as Links from "./heartbeats.ts"
import { burstMax, noMessages, uninformed } from "./pacing.ts"
import { asSent, type PeerStatus } from "./peer-status.ts"
import * as Reach from "./reach.ts"
import { reasonToResign } from "./resignation.ts"
import { awaitsDisk, isWithdrawn, servesInRole } from "./roles.ts"
import type { State } from "./state.ts"
import { elect, isKeptFromClients, leaveLeader, notified, resign, startRound } from "./steps.ts"
import { slowBeats } from "./times.ts"
import * as Voting from "./voting.ts"

/**
 * The members with which this server exchanges heartbeats. Two observers have no connection, so
 * they exchange none.
 */
const partnersOf = ({
  election: {
    settings: { ensemble, self },
  },
}: State): readonly ServerId[] =>
  ensemble.members.map(({ id }) => id).filter((id) => id !== self && (isVoter(ensemble, id) || isVoter(ensemble, self)))

/** True if a server asks for an answer at each beat. A follower need not while it hears its leader. */
const asksAll = ({ state, suspectsLeader }: PeerStatus): boolean => suspectsLeader || state === "LEADING"

const send = (step: Draft, to: ServerId, own: PeerStatus, asks: boolean): void => {
  const { heartbeats, identity } = step.state
  if (heartbeats === undefined || Links.hasAnnounced(step.state, to) !== true) return
  const { silentBeats } = Links.linkOf(heartbeats, to)
  // V8 is slow to add fields to a spread copy.
  const heartbeat = Object.assign(
    asSent(own),
    { asks, silentBeats, busyMs: heartbeats.busyMs },
    identity && { ensembleId: identity.id },
  )
  step.outputs.push({ _tag: "Heartbeat", to, heartbeat })
}

/** Sends a new status to all partners. Returns false if it must wait for the next beat. */
const announce = (step: Draft, own: PeerStatus): boolean => {
  const { pacing = noMessages } = step.state
  update(step, { pacing: { ...pacing, statuses: pacing.statuses + 1 } })
  if (pacing.statuses >= burstMax) return false
  for (const id of partnersOf(step.state)) send(step, id, own, asksAll(own))
  return true
}

const isSame = (one: SentStatus, other: SentStatus | undefined): boolean =>
  one.state === other?.state &&
  one.epoch === other.epoch &&
  one.peerEpoch === other.peerEpoch &&
  Zxid.equal(one.zxid, other.zxid) &&
  statusFlags.every((flag) => one[flag] === other[flag])

/**
 * Takes back a vote for an unelectable candidate, counts the votes that need not wait any more, and
 * takes a leader without votes.
 */
const reviewElection = (step: Draft): void => {
  if (Reach.isForUnelectable(step.state, { state: step.state.election.state, leader: step.state.election.vote.leader }))
    startRound(step, "LookForLeader")
  const isLooking = step.state.election.state === "LOOKING"
  const leader = isLooking ? Reach.appointedLeader(step.state, Reach.ownStatus(step.state)) : undefined
  if (leader !== undefined) {
    elect(step, { _tag: "Appointed", leader })
    // The last role can have ended in this step. With its beats, a leader would resign at once.
    const { heartbeats = Links.noHeartbeats } = step.state
    update(step, { heartbeats: { ...heartbeats, stateSince: heartbeats.beats } })
  }
  for (const [from, vote] of Voting.waitingVotes(step.state.peers)) {
    const { peers, election } = step.state
    const stillWaits = Voting.peerOf(peers, from).isWaiting
    if (stillWaits && !Reach.isForUnelectable(step.state, vote) && !Voting.mustWait(peers, election, from, vote))
      notified(step, from, vote)
  }
}

/**
 * Draws the conclusions from a change of the links or the role. Returns true if it has sent a new
 * status to all others.
 */
export const review = (step: Draft): boolean => {
  const leads = step.state.zab.role === "LEADING"
  const why = leads ? reasonToResign(step.state, { _tag: "Heartbeats" }) : Reach.reasonToLeave(step.state)
  if (why !== undefined) {
    record(step, "LeaveRole")
    if (leads) resign(step, why)
    else leaveLeader(step, why)
  }
  reviewElection(step)
  const { state } = step
  const { heartbeats = Links.noHeartbeats } = state
  const { beats, told } = heartbeats
  const own = Reach.ownStatus(state)
  // After a hand-over, the followers leave on purpose.
  const hasHandedOver = state.zab.role === "LEADING" && state.end.successor !== undefined
  const isCutOff = servesInRole(state) && own.isLeaderless && !isKeptFromClients(state) && !hasHandedOver
  // `Serve` clears the service's flag, so send `false` only within a role.
  if (isCutOff !== heartbeats.isCutOff && servesInRole(state)) step.outputs.push({ _tag: "CutOff", isCutOff })
  const isNew = !isSame(asSent(own), told)
  if (!isNew && isCutOff === heartbeats.isCutOff) return false
  const stateSince = own.state === told?.state ? heartbeats.stateSince : beats
  const diskBeats = awaitsDisk(state) ? (heartbeats.diskBeats ?? 0) : 0
  update(step, { heartbeats: { ...heartbeats, told: asSent(own), stateSince, isCutOff, diskBeats } })
  if (told !== undefined && (own.isLeaderless !== told.isFree || own.hasPreVoteQuorum !== told.isReady))
    record(step, "Report")
  return isNew && announce(step, own)
}

/** Counts a beat, and sends the messages that are due. */
export const beat = (step: Draft, busyMs: number): void => {
  const { heartbeats = Links.noHeartbeats, pacing = noMessages, zab, election } = step.state
  const told = Links.toldStatus(step.state)
  const beats = heartbeats.beats + 1
  const isSlow = beats % slowBeats === 0
  const partners = partnersOf(step.state)
  const isWatched = (id: ServerId): boolean => told !== undefined && (asksAll(told) || id === zab.leader)
  const links = Object.fromEntries(
    partners.map((id) => [id, Links.afterBeat(Links.linkOf(heartbeats, id), isWatched(id))]),
  )
  const diskBeats = awaitsDisk(step.state) ? (heartbeats.diskBeats ?? 0) + 1 : 0
  update(step, { heartbeats: { ...heartbeats, links, beats, busyMs, diskBeats }, pacing: noMessages })
  if (step.state.abstainsMs === 0 && !isWithdrawn(step.state))
    for (const id of uninformed(pacing, standing(election))) greet(step, id)
  if (isSlow && Reach.isVoterMisled(step.state)) startRound(step, "LookForLeader")
  if (isSlow && Reach.awaitsBootstrap(step.state)) step.outputs.push(Voting.askUnheard(step.state))
  const hasSent = review(step)
  const own = Links.toldStatus(step.state)
  if (own !== undefined && !hasSent && (isSlow || asksAll(own) || pacing.statuses > burstMax))
    for (const id of partners) send(step, id, own, asksAll(own))
  for (const id of partners) {
    const { connection } = Voting.peerOf(step.state.peers, id)
    // Without a leader, the election calls the others, so only a server with a role calls here.
    const isDue = step.state.zab.role !== "LOOKING" && (connection === "lost" || (connection === "gone" && isSlow))
    if (isDue && Links.hasAnnounced(step.state, id) === true) step.outputs.push({ _tag: "Call", peer: id })
  }
}

/**
 * Sends a notification to the partners that a change of the members has added during this role.
 * Heartbeats flow only after both sides have announced them, and servers that have a leader send no
 * other notifications.
 */
export const greetNewPartners = (step: Draft, before: State): void => {
  const { next, election, heartbeats } = step.state
  if (next === undefined || heartbeats === undefined) return
  const { self } = election.settings
  for (const { id: to } of next.ensemble.members)
    if (to !== self && !isRemembered(before, to) && (isVoter(next.ensemble, to) || isVoter(next.ensemble, self)))
      greet(step, to)
}

/**
 * Answers the first notification of an observer that has a leader, or is in a later round. The
 * election does not, and so the observer might never learn that this process reads heartbeats.
 */
export const greetObserver = (step: Draft, from: ServerId, { state, version, electionEpoch }: Notification): void => {
  const { peers, election, heartbeats } = step.state
  const isFirst = Voting.peerOf(peers, from).last === undefined && isRemembered(step.state, from)
  const isAhead = election.state === "LOOKING" && electionEpoch > election.clock
  const getsNoAnswer = state === "OBSERVING" || (isAhead && !isVoter(election.settings.ensemble, from))
  if (getsNoAnswer && version === heartbeatVersion && isFirst && heartbeats !== undefined) greet(step, from)
}

/**
 * Sends a notification to the observers when an abstention ends. The answers to their first ones
 * were withheld, and the election repeats only those to voters.
 */
export const greetAfterAbstention = (step: Draft): void => {
  const { ensemble } = step.state.election.settings
  for (const id of partnersOf(step.state))
    if (!isVoter(ensemble, id) && Links.hasAnnounced(step.state, id) === true) greet(step, id)
}

/** Handles the heartbeat of another server. */
export const heartbeatReceived = (step: Draft, from: ServerId, heartbeat: Heartbeat): void => {
  const { heartbeats } = step.state
  if (heartbeats === undefined || !partnersOf(step.state).includes(from)) return
  update(step, {
    heartbeats: Links.withLink(heartbeats, from, Links.afterMessage(Links.linkOf(heartbeats, from), heartbeat)),
  })
  const hasSent = review(step)
  const own = Links.toldStatus(step.state)
  if (heartbeat.asks && !hasSent && own !== undefined) send(step, from, own, false)
}

/**
 * Counts a notification or a packet as a sign of life. After a lost packet, TCP delays only one of
 * the two connections between two servers, so the other one can show that the link works.
 */
export const messageReceived = (step: Draft, from: ServerId): void => {
  const { heartbeats } = step.state
  const link = Links.linkOf(heartbeats, from)
  if (heartbeats !== undefined && link.silentBeats > 0)
    update(step, { heartbeats: Links.withLink(heartbeats, from, Links.afterMessage(link)) })
}

/** Forgets the heartbeats of a connection that has ended. */
export const connectionEnded = (step: Draft, peer: ServerId): void => {
  const { heartbeats } = step.state
  const link = heartbeats?.links[peer]
  if (heartbeats !== undefined && link !== undefined)
    update(step, { heartbeats: Links.withLink(heartbeats, peer, Links.afterDisconnection(link)) })
}
