/**
 * Heartbeats: notices a silent leader within a second, and finds a leader while only some links
 * work. The servers exchange their status on the election port. links.ts judges the links, reach.ts
 * the role, and candidates.ts the election. This file has the steps.
 *
 * Apache's servers wait for syncLimit, and can elect a server that only a minority reaches, again
 * and again.
 *
 * This extension concerns only time. (Spec: module Partitions.)
 */
import { isVoter, type ServerId } from "../../../base/ensemble.ts"
import * as Zxid from "../../../base/zxid.ts"
import { standing } from "../../zookeeper/election/election.ts"
import type { Notification } from "../../zookeeper/election/notification.ts"
import { awaitsDisk, hasEnded, isWithdrawn, servesInRole } from "../../zookeeper/peer/roles.ts"
import { type Heartbeat, heartbeatVersion, type SentStatus, statusFlags } from "../messages.ts"
import { isRemembered, peerOf } from "../peers.ts"
import { appointedLeader, isForUnelectable, isVoterMisled } from "./candidates.ts"
import * as Links from "./links.ts"
import { burstMax, mayNotify, noMessages, uninformed, withNotification } from "./pacing.ts"
import * as Reach from "./reach.ts"
import { noHeartbeats, type State, type Step } from "./state.ts"
import { asSent, type PeerStatus } from "./status.ts"
import { slowBeats } from "./times.ts"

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

const send = (step: Step, to: ServerId, own: PeerStatus, asks: boolean): void => {
  const { heartbeats } = step.state
  if (heartbeats === undefined || Links.hasAnnounced(step.state, to) !== true) return
  const { silentBeats } = Links.linkOf(heartbeats, to)
  const ensembleId = step.ensembleId()
  // V8 is slow to add fields to a spread copy.
  const heartbeat = Object.assign(
    asSent(own),
    { asks, silentBeats, busyMs: heartbeats.busyMs },
    ensembleId === undefined ? undefined : { ensembleId },
  )
  step.emit({ _tag: "Heartbeat", to, heartbeat })
}

/** Sends a new status to all partners. Returns false if it must wait for the next beat. */
const announce = (step: Step, own: PeerStatus): boolean => {
  const { pacing = noMessages } = step.state
  step.set({ pacing: { ...pacing, statuses: pacing.statuses + 1 } })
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

/** Counts a notification. Returns false if it exceeds the limit of pacing.ts. */
export const maySendVote = (step: Step, to: ServerId, notification: Notification): boolean => {
  const { pacing } = step.state
  if (pacing === undefined) return true
  step.set({ pacing: withNotification(pacing, to, notification) })
  return mayNotify(pacing, to)
}

/**
 * Draws the conclusions from a change of the links or the role: ends a role, takes back a vote for
 * an unelectable candidate, and takes a leader without votes.
 */
export const conclude = (step: Step): void => {
  const lacksVoters = !hasEnded(step.state) && Reach.lacksIntactVoters(step.state)
  const why = lacksVoters ? "lost its quorum: too few voters are intact" : Reach.reasonToLeave(step)
  if (why !== undefined) {
    step.record("LeaveRole")
    step.endRole("Leaderless", why)
  }
  const { state, vote } = step.state.election
  if (isForUnelectable(step, { state, leader: vote.leader })) step.newRound()
  const leader = step.state.election.state === "LOOKING" ? appointedLeader(step, Reach.ownStatus(step)) : undefined
  if (leader !== undefined) step.appoint(leader)
}

/** Restarts the count of beats, or a new leader would inherit the expired limit of its last role. */
export const roleTaken = (step: Step): void => {
  const { heartbeats } = step.state
  if (heartbeats !== undefined) step.set({ heartbeats: { ...heartbeats, stateSince: heartbeats.beats } })
}

/** Tells the service and the partners about a new status. Returns true if it has sent heartbeats. */
export const report = (step: Step): boolean => {
  const { state } = step
  const { heartbeats = noHeartbeats } = state
  const { beats, told } = heartbeats
  const own = Reach.ownStatus(step)
  // After a hand-over, the followers leave on purpose.
  const hasHandedOver = state.zab.role === "LEADING" && state.end.successor !== undefined
  const isCutOff = servesInRole(state) && own.isLeaderless && step.mayServe() && !hasHandedOver
  // `Serve` clears the service's flag, so send `false` only within a role.
  if (isCutOff !== heartbeats.isCutOff && servesInRole(state)) step.emit({ _tag: "CutOff", isCutOff })
  const isNew = !isSame(asSent(own), told)
  if (!isNew && isCutOff === heartbeats.isCutOff) return false
  const stateSince = own.state === told?.state ? heartbeats.stateSince : beats
  const diskBeats = awaitsDisk(state) ? (heartbeats.diskBeats ?? 0) : 0
  step.set({ heartbeats: { ...heartbeats, told: asSent(own), stateSince, isCutOff, diskBeats } })
  if (told !== undefined && (own.isLeaderless !== told.isFree || own.hasPreVoteQuorum !== told.isReady))
    step.record("Report")
  return isNew && announce(step, own)
}

/** Runs `conclude`, the other extensions that depend on it, and `report`, whose result it returns. */
type Review = () => boolean

/** True during the beats in which every link is used. */
export const isSlowBeat = ({ heartbeats = noHeartbeats }: State): boolean => heartbeats.beats % slowBeats === 0

/** Counts a beat, and sends the messages that are due. */
export const beat = (step: Step, busyMs: number, review: Review): void => {
  const { heartbeats = noHeartbeats, pacing = noMessages, zab, election } = step.state
  const told = Links.toldStatus(step.state)
  const beats = heartbeats.beats + 1
  const partners = partnersOf(step.state)
  const isWatched = (id: ServerId): boolean => told !== undefined && (asksAll(told) || id === zab.leader)
  const links = Object.fromEntries(
    partners.map((id) => [id, Links.afterBeat(Links.linkOf(heartbeats, id), isWatched(id))]),
  )
  const diskBeats = awaitsDisk(step.state) ? (heartbeats.diskBeats ?? 0) + 1 : 0
  step.set({ heartbeats: { ...heartbeats, links, beats, busyMs, diskBeats }, pacing: noMessages })
  const isSlow = isSlowBeat(step.state)
  if (!step.abstains() && !isWithdrawn(step.state))
    for (const id of uninformed(pacing, standing(election))) step.greet(id)
  if (isSlow && isVoterMisled(step)) step.newRound()
  const hasSent = review()
  const own = Links.toldStatus(step.state)
  if (own !== undefined && !hasSent && (isSlow || asksAll(own) || pacing.statuses > burstMax))
    for (const id of partners) send(step, id, own, asksAll(own))
  for (const id of partners) {
    const { connection } = peerOf(step.state.peers, id)
    // Without a leader, the election calls the others, so only a server with a role calls here.
    const isDue = step.state.zab.role !== "LOOKING" && (connection === "lost" || (connection === "gone" && isSlow))
    if (isDue && Links.hasAnnounced(step.state, id) === true) step.emit({ _tag: "Call", peer: id })
  }
}

/**
 * Sends a notification to the partners that a change of the members has added during this role.
 * Heartbeats flow only after both sides have announced them, and servers that have a leader send no
 * other notifications.
 */
export const greetNewPartners = (step: Step, before: State): void => {
  const { next, election, heartbeats } = step.state
  if (next === undefined || heartbeats === undefined) return
  const { self } = election.settings
  for (const { id: to } of next.ensemble.members)
    if (to !== self && !isRemembered(before, to) && (isVoter(next.ensemble, to) || isVoter(next.ensemble, self)))
      step.greet(to)
}

/**
 * Answers the first notification of an observer that has a leader, or is in a later round. The
 * election does not, and so the observer might never learn that this process reads heartbeats.
 */
export const greetObserver = (step: Step, from: ServerId, { state, version, electionEpoch }: Notification): void => {
  const { peers, election, heartbeats } = step.state
  const isFirst = peerOf(peers, from).last === undefined && isRemembered(step.state, from)
  const isAhead = election.state === "LOOKING" && electionEpoch > election.clock
  const getsNoAnswer = state === "OBSERVING" || (isAhead && !isVoter(election.settings.ensemble, from))
  if (getsNoAnswer && version === heartbeatVersion && isFirst && heartbeats !== undefined) step.greet(from)
}

/**
 * Sends a notification to the observers when an abstention ends. The answers to their first ones
 * were withheld, and the election repeats only those to voters.
 */
export const greetAfterAbstention = (step: Step): void => {
  const { ensemble } = step.state.election.settings
  for (const id of partnersOf(step.state))
    if (!isVoter(ensemble, id) && Links.hasAnnounced(step.state, id) === true) step.greet(id)
}

/** Handles the heartbeat of another server. */
export const heartbeatReceived = (step: Step, from: ServerId, heartbeat: Heartbeat, review: Review): void => {
  const { heartbeats } = step.state
  if (heartbeats === undefined || !partnersOf(step.state).includes(from)) return
  step.set({
    heartbeats: Links.withLink(heartbeats, from, Links.afterMessage(Links.linkOf(heartbeats, from), heartbeat)),
  })
  const hasSent = review()
  const own = Links.toldStatus(step.state)
  if (heartbeat.asks && !hasSent && own !== undefined) send(step, from, own, false)
}

/**
 * Counts a notification or a packet as a sign of life. After a lost packet, TCP delays only one of
 * the two connections between two servers, so the other one can show that the link works.
 */
export const messageReceived = (step: Step, from: ServerId): void => {
  const { heartbeats } = step.state
  const link = Links.linkOf(heartbeats, from)
  if (heartbeats !== undefined && link.silentBeats > 0)
    step.set({ heartbeats: Links.withLink(heartbeats, from, Links.afterMessage(link)) })
}

/** Forgets the heartbeats of a connection that has ended. */
export const connectionEnded = (step: Step, peer: ServerId): void => {
  const { heartbeats } = step.state
  const link = heartbeats?.links[peer]
  if (heartbeats !== undefined && link !== undefined)
    step.set({ heartbeats: Links.withLink(heartbeats, peer, Links.afterDisconnection(link)) })
}
