/** The heartbeats of a server, and its conclusions from those of others. (Spec: module Partitions.) */
import { isVoter, weightOf } from "../../../../src/base/ensemble.ts"
import { compareHistories } from "../../../../src/base/history.ts"
import * as Zxid from "../../../../src/base/zxid.ts"
import { heartbeatVersion } from "../../../../src/protocol/election/notification.ts"
import { isBroken, linkOf, missedBeats, statusOf, toldStatus } from "../../../../src/protocol/machine/heartbeats.ts"
import { burstMax } from "../../../../src/protocol/machine/pacing.ts"
import type { PeerStatus } from "../../../../src/protocol/machine/peer-status.ts"
import { isWithoutVote } from "../../../../src/protocol/machine/repair.ts"
import { hasEnded } from "../../../../src/protocol/machine/roles.ts"
import type { State, Step } from "../../../../src/protocol/machine/state.ts"
import * as Times from "../../../../src/protocol/machine/times.ts"
import { otherVoters } from "../../../../src/protocol/machine/voting.ts"
import type { Course } from "../course.ts"
import { isApache } from "../world.ts"
import { allHold, isQuorumWith, learnerOf, outputsOf, type Properties, type Property } from "./property.ts"

export const beatsInState = ({ heartbeats, election }: State): number =>
  heartbeats?.told?.state === election.state ? heartbeats.beats - heartbeats.stateSince : 0

/** True if the votes have had their time. */
export const isOverdue = (state: State): boolean => state.election.state === "LOOKING" && beatsInState(state) >= Times.lookingBeatsMax

/** The statuses of the other voters whose links work. */
export const heardBy = (state: State): readonly PeerStatus[] => otherVoters(state.election).flatMap((id) => statusOf(state, id) ?? [])

export const leads = (other: PeerStatus | undefined): boolean => other?.state === "LEADING" && !other.isLeaderless

/** (Spec: Free.) */
const isFreeRightly = (state: State, { isLeaderless, suspectsLeader, isElectable }: PeerStatus, course: Course): boolean => {
  const { zab, identity, heartbeats } = state
  if (zab.role === "LOOKING" || hasEnded(state))
    return allHold(course, { "a server without a role is leaderless": isLeaderless && suspectsLeader })
  const isEstablished = zab.phase === "BROADCAST"
  const known = isEstablished || zab.role === "LEADING" ? zab.acceptedEpoch : Number.POSITIVE_INFINITY
  const later = otherVoters(state.election).filter((id) => (statusOf(state, id)?.epoch ?? 0) > known)
  const isOwn = (id: number): boolean => linkOf(heartbeats, id).last?.ensembleId === identity?.id
  if (later.length > 0)
    return allHold(course, { "a later epoch of its ensemble makes a server leaderless": isLeaderless || !later.some(isOwn) })
  if (zab.role === "LEADING") {
    const hasFollowers = isQuorumWith(zab.settings, (id) => learnerOf(state, id) !== undefined && !isBroken(state, id))
    const isAlone = state.isSuccessor && zab.epoch === 0 && beatsInState(state) > Times.appointedBeatsMax
    return allHold(course, {
      "an established leader is leaderless exactly if too few followers answer": !isEstablished || isLeaderless !== hasFollowers,
      "a new leader is leaderless exactly if it is unfit, or nobody comes": isEstablished || isLeaderless === (!isElectable || isAlone),
      "a leader suspects only itself": suspectsLeader === isLeaderless,
    })
  }
  const [leader, isSilent] = [statusOf(state, zab.leader), isBroken(state, zab.leader)]
  const fails = isSilent || leader?.isElectable === false || (leader?.state === "LEADING" && leader.isLeaderless)
  const follows = leader?.state === "FOLLOWING" && leader.epoch > zab.currentEpoch
  const beats = (state.peers[zab.leader]?.last?.version ?? heartbeatVersion) === heartbeatVersion
  const isLate = beats && missedBeats(linkOf(heartbeats, zab.leader)) > Times.usualBeats
  return allHold(course, {
    "a learner is leaderless exactly if its leader fails, or follows another": isLeaderless === (fails || follows),
    "a learner suspects exactly a leader that fails or is late": suspectsLeader === (isLeaderless || isLate),
  })
}

/** (Spec: Ready and Fit.) */
const isFitRightly = (state: State, own: PeerStatus, course: Course): boolean => {
  const { settings } = state.election
  const reaches = (passes: (other: PeerStatus | undefined, id: number) => boolean): boolean =>
    isQuorumWith(settings, (id) => !isBroken(state, id) && passes(statusOf(state, id), id))
  const mayStand = own.isLeaderless && own.isIntact && weightOf(settings.ensemble, settings.self) > 0
  const hasRival = heardBy(state).some((other) => other.hasPreVoteQuorum || leads(other))
  const fills = (other: PeerStatus, id: number): boolean => {
    const last = state.peers[id]?.last
    return (other.state === "LOOKING" || !other.isLeaderless) && (last === undefined || !isWithoutVote(last))
  }
  const accepts = (other: PeerStatus | undefined, id: number): boolean =>
    other === undefined || !isOverdue(state) || (other.isIntact ? compareHistories(other, own) <= 0 : !hasRival && fills(other, id))
  return allHold(course, {
    "a candidate is ready exactly with a quorum of free, intact servers":
      own.hasPreVoteQuorum === (mayStand && reaches((other) => other?.isLeaderless === true && other.isIntact)),
    "a server is fit exactly if it reaches a quorum that would accept it": own.isElectable === reaches(accepts),
  })
}

const statusIsTrue: Property = {
  ofStep: ({ before, state, input }, _, course) => {
    const { self } = state.zab.settings
    const waits = state.rolePhase._tag === "AwaitingDisk" && before?.rolePhase._tag === "AwaitingDisk"
    const waited = (course.diskBeats[self] = waits ? course.diskBeats[self]! + Number(input?._tag === "Beat") : 0)
    const isDue =
      input?._tag === "Beat" || before?.election !== state.election || before.stop !== state.stop || before.repair !== state.repair
    const own = isDue || before.heartbeats?.told !== state.heartbeats?.told ? toldStatus(state) : undefined
    if (own === undefined) return true
    const { zab, election, repair, stop } = state
    const mayBeElected = zab.role !== "FOLLOWING" && zab.phase !== "BROADCAST"
    const history = mayBeElected ? { peerEpoch: zab.currentEpoch, zxid: zab.processed } : { peerEpoch: 0, zxid: Zxid.zero }
    return (
      allHold(course, {
        "the status has the present role": own.state === election.state,
        "the status has an epoch exactly while it is served": own.epoch === (zab.phase === "BROADCAST" && !hasEnded(state) ? zab.epoch : 0),
        "only a possible leader reports its history": compareHistories(own, history) === 0,
        "a repair, a stop and a hung disk are reported":
          own.isIntact === (repair === undefined && stop === "none" && waited < Times.hungBeats),
        "a server without a role is not appointed": !own.isAppointed || zab.role !== "LOOKING",
      }) &&
      isFreeRightly(state, own, course) &&
      isFitRightly(state, own, course)
    )
  },
}

/** The members that have announced heartbeats to a server, and get its own. */
const partnersOf = ({ election: { settings }, peers }: State): readonly number[] => {
  const { ensemble, self } = settings
  const isPartner = (id: number): boolean =>
    id !== self && peers[id]?.last?.version === heartbeatVersion && (isVoter(ensemble, id) || isVoter(ensemble, self))
  return ensemble.members.map(({ id }) => id).filter(isPartner)
}

const hasNewStatus = ({ before, state }: Step): boolean => {
  const [former, told] = [before?.heartbeats?.told, state.heartbeats?.told]
  return told !== former && JSON.stringify(told) !== JSON.stringify(former)
}

/** `BurstsEnd` judges the right to do so. */
const holdsStatusBack = ({ pacing }: State): boolean => pacing !== undefined && pacing.statuses > burstMax

/** The beats in a row for which a cycle of answers may last. A beat can start it again if the messages of two servers cross. */
const fullBeatsMax = 25

/** The limit on messages turns an endless cycle into a slow one, which `FallsSilent` does not see. */
const burstsEnd: Property = {
  ofStep: (step, _, course) => {
    const { before, state, input } = step
    const { self } = state.zab.settings
    if (before === undefined || input?._tag === "Beat") {
      const last = before && course.bursts[self]
      const wasFull = last !== undefined && Math.max(last.statuses, ...last.sent.values()) >= burstMax
      course.bursts[self] = { statuses: 0, sent: new Map(), fullBeats: wasFull ? last.fullBeats + 1 : 0 }
    }
    if (state.heartbeats === undefined || state.pacing === before?.pacing) return true
    const burst = course.bursts[self]!
    burst.statuses += Number(hasNewStatus(step))
    for (const { output } of outputsOf(step, "Election"))
      if (output._tag === "Send") burst.sent.set(output.to, (burst.sent.get(output.to) ?? 0) + 1)
    return allHold(course, {
      // A step can change the status twice.
      "a status waits only after many others": !holdsStatusBack(state) || 2 * burst.statuses > burstMax,
      "a single failure needs fewer messages than the limit": course.failure === undefined || burst.fullBeats === 0,
      "a cycle of answers ends": burst.fullBeats < fullBeatsMax,
    })
  },
}

const heartbeatsAreDue: Property = {
  ofStep: (step, { after: { stage } }, course) => {
    const { before, state, input } = step
    const [former, told] = [before?.heartbeats?.told, state.heartbeats?.told]
    if (told === undefined || (told === former && input?._tag !== "Beat" && input?._tag !== "HeartbeatReceived")) return true
    const sent = outputsOf(step, "Heartbeat")
    if (told === former && input?._tag === "HeartbeatReceived") {
      const { from, heartbeat } = input
      return allHold(course, {
        "a partner's question is answered": sent.length === 1 || !heartbeat.asks || !partnersOf(state).includes(from),
        "an answer needs a question, and asks nothing": sent.every((one) => heartbeat.asks && one.to === from && !one.heartbeat.asks),
      })
    }
    const asks = told.doubts || told.state === "LEADING"
    const isNews = hasNewStatus(step) && !holdsStatusBack(state)
    const isRegular = input?._tag === "Beat" && (asks || holdsStatusBack(before!) || state.heartbeats!.beats % Times.slowBeats === 0)
    const { ensemble, self } = state.election.settings
    return allHold(course, {
      "all partners get a new status, and the regular one":
        !(isNews || isRegular) ||
        before?.members !== state.members ||
        partnersOf(state).every((id) => sent.findLast(({ to }) => to === id)?.heartbeat.asks === asks),
      "an old status is sent only at its time": told !== former || isRegular || sent.length === 0,
      "no status is sent twice": told === former || new Set(sent.map((one) => JSON.stringify(one))).size === sent.length,
      "Apache's servers get no heartbeats": sent.every(({ to }) => !isApache(stage, to - 1)),
      "observers exchange no heartbeats":
        stage.constants.spares !== undefined || sent.every(({ to }) => isVoter(ensemble, to) || isVoter(ensemble, self)),
      "a server does not wait for its own heartbeats": !(self in state.heartbeats!.links),
      "a heartbeat has the id of the ensemble": sent.every(({ heartbeat }) => heartbeat.ensembleId === state.identity?.id),
    })
  },
}

const senderOf = ({ input }: Step): number | undefined =>
  input?._tag === "HeartbeatReceived" || input?._tag === "Received" ? input.from : undefined

const silenceIsCounted: Property = {
  ofStep: (step, _, course) => {
    const { before, state, input } = step
    const told = before?.heartbeats?.told
    if (before === undefined || told === undefined) return true
    const linksTo = (id: number) => [linkOf(before.heartbeats, id), linkOf(state.heartbeats, id)] as const
    if (input?._tag === "PeerDisconnected")
      return allHold(course, {
        "a status ends with its connection": statusOf(state, input.peer) === undefined || state.members !== undefined,
        "a silence outlasts its connection": new Set(linksTo(input.peer).map(missedBeats)).size === 1,
      })
    if (input?._tag === "Beat")
      return partnersOf(before).every((id) => {
        const [was, now] = linksTo(id)
        const isAwaited = told.doubts || told.state === "LEADING" || id === before.zab.leader
        const excessMs = missedBeats(now) * Times.beatMs - Times.silenceMinMs
        return allHold(course, {
          "a beat counts exactly for the links that owe a message": now.silentBeats === was.silentBeats + Number(isAwaited),
          "a status counts exactly while its link is watched, and works in both directions":
            (statusOf(state, id) !== undefined) ===
            (isAwaited && was.isFresh && !isBroken(state, id) && now.last!.silentBeats <= Times.usualBeats),
          "a link breaks at its limit": isBroken(state, id) === excessMs > now.addedMs + (now.last?.busyMs ?? 0),
          "former delays are forgotten": now.addedMs < was.addedMs || now.addedMs === 0,
        })
      })
    const from = senderOf(step)
    if (from === undefined) return true
    const [was, now] = linksTo(from)
    if ((missedBeats(was) <= 1 && now.addedMs === was.addedMs && now.silentBeats === 0) || !partnersOf(state).includes(from)) return true
    const [late, isOver] = [was.silentBeats - Times.usualBeats, missedBeats(now) <= Times.usualBeats]
    const isShort = [missedBeats(was), was.lateBeats].every((beats) => beats + was.unwatchedBeats < Times.outageBeats)
    const isDelay = was.last !== undefined && missedBeats(was) > Times.usualBeats && isShort
    return allHold(course, {
      "each message ends a silence": now.silentBeats === 0,
      "only a delay that is over raises the limit": now.addedMs === was.addedMs || (isDelay && isOver),
      "the limit covers the last delay": !isDelay || !isOver || now.addedMs >= 2 * late * Times.beatMs,
    })
  },
}

export const ofHeartbeats: Properties = {
  StatusIsTrue: statusIsTrue,
  HeartbeatsAreDue: heartbeatsAreDue,
  BurstsEnd: burstsEnd,
  SilenceIsCounted: silenceIsCounted,
}
