/**
 * The steps of a leader that is stopped, or that an operator asks to hand over. It proposes nothing
 * more, waits until a follower has its whole log, and names this follower in a last PING. Its
 * learners then follow the successor without an election. (Spec: HandOver in module Partitions.)
 *
 * At an operator's request, a *trial* comes first: the leader and its learners each connect and log
 * in to the successor, while the leader continues to lead. Heartbeats cannot show that this works,
 * because their connections are old. Tickets and certificates may have expired since, and then a
 * new connection would fail.
 */
import { isQuorumOf, nobody, type ServerId } from "../../base/ensemble.ts"
import * as Zxid from "../../base/zxid.ts"
import { mayLead } from "../election/vote.ts"
import { isFollowing } from "../zab/learner.ts"
import { lastKnown } from "../zab/state.ts"
import { hasAnnounced, isBroken, linkOf } from "./heartbeats.ts"
import * as Roles from "./roles.ts"
import * as Stalls from "./stalls.ts"
import { setTimer, type State } from "./state.ts"
import { type Draft, nameSuccessor, resign, update } from "./steps.ts"

/** The highest id that fits into the zxid of a PING. */
const successorMax = 0xffff_ffff

/** The learners that understand the last PING. */
const learnersToTell = (state: State): readonly ServerId[] =>
  state.zab.settings.ensemble.members.flatMap(({ id }, position) =>
    state.zab.learners[position]?.progress === "SERVING" && hasAnnounced(state, id) === true && !isBroken(state, id)
      ? id
      : [],
  )

/** Those of them that are not under repair, and not about to end. */
const intactLearners = (state: State): readonly ServerId[] =>
  learnersToTell(state).filter((id) => linkOf(state.heartbeats, id).last?.isIntact === true)

/**
 * The followers that can lead next. There are none unless those that learn of it are a quorum,
 * because the others would elect a second leader.
 */
const candidatesOf = (state: State, stays: boolean): readonly ServerId[] => {
  const { ensemble, self } = state.zab.settings
  const told = intactLearners(state)
  const follows = (id: ServerId): boolean => told.includes(id) || (stays && id === self)
  if (!isQuorumOf(ensemble, follows)) return []
  return told.filter((id) => mayLead(ensemble, id) && id <= successorMax)
}

/** The candidate that has the whole log; of several, the one that an election would choose. */
const successorOf = (state: State, wanted?: ServerId): ServerId | undefined => {
  const behind = Roles.participantsBehind(state)
  const complete = candidatesOf(state, state.transfer !== undefined).filter(
    (id) => !behind.includes(id) && (wanted ?? id) === id,
  )
  return complete.length === 0 ? undefined : Math.max(...complete)
}

const finish = (step: Draft): void => {
  const { transfer, end } = step.state
  update(step, { shutdown: "ready" })
  if (transfer === undefined) step.outputs.push({ _tag: "ReadyToStop" })
  else
    resign(
      step,
      end.successor === undefined
        ? "resigned: no follower has its whole log"
        : `handed over to server ${end.successor}`,
    )
}

/**
 * Names the successor. The connections stay open for a moment, because their reset could discard
 * the last PING.
 */
const handOver = (step: Draft): void => {
  const { state } = step
  const successor = Roles.leads(state) ? (successorOf(state, state.transfer?.to) ?? successorOf(state)) : undefined
  if (successor === undefined) return finish(step)
  update(step, { shutdown: "handingOver" })
  nameSuccessor(step, successor)
  const packet = { _tag: "PING", zxid: { epoch: Roles.successorEpoch, counter: successor } } as const
  for (const to of learnersToTell(state)) step.outputs.push({ _tag: "Zab", output: { _tag: "Send", to, packet } })
  step.outputs.push(setTimer("shutdown", Roles.handOverMs))
}

const hasNothingToAwait = (state: State): boolean => {
  if (!Roles.leads(state)) return true
  if (state.transfer === undefined) return Stalls.hasNothingToAwait(state)
  return state.zab.pending.length === 0 && successorOf(state, state.transfer.to) !== undefined
}

/** Lets a stopped server accept no more requests. */
const awaitFollowers = (step: Draft): void => {
  update(step, { shutdown: "waiting" })
  if (step.state.heartbeats !== undefined) step.outputs.push({ _tag: "StopReading" })
  if (!hasNothingToAwait(step.state))
    step.outputs.push(setTimer("shutdown", Roles.limitsOf(step.state.end.settings).shutdownMs))
}

const isSynchronizing = (state: State): boolean => Roles.leads(state) && Roles.synchronizesParticipant(state.zab)

/** Takes the next steps of a shutdown or a hand-over that are possible now. */
export const continueShutdown = (step: Draft): void => {
  if (step.state.shutdown === "synchronizing" && !isSynchronizing(step.state)) awaitFollowers(step)
  if (step.state.shutdown === "waiting" && hasNothingToAwait(step.state)) handOver(step)
  if (step.state.shutdown === "handingOver" && (!Roles.leads(step.state) || Roles.lacksQuorum(step.state.zab)))
    finish(step)
}

/** Ends the present wait. */
export const shutdownTimerEnded = (step: Draft): void => {
  const { shutdown, trial } = step.state
  if (trial !== undefined)
    refuseTrial(step, untried(step.state)[0] ?? nobody, `no result within ${trialMs + resultMs} ms`)
  else if (shutdown === "synchronizing") awaitFollowers(step)
  else if (shutdown === "waiting") handOver(step)
  else if (shutdown === "handingOver") finish(step)
}

/** Begins a shutdown. A hand-over that has begun becomes its last part. */
export const stopRequested = (step: Draft): void => {
  const { shutdown, transfer, end } = step.state
  if (transfer !== undefined) {
    update(step, { transfer: undefined })
    step.outputs.push({ _tag: "StopReading" })
    return shutdown === "ready" ? finish(step) : undefined
  }
  if (shutdown !== "none") return
  if (!isSynchronizing(step.state)) return awaitFollowers(step)
  update(step, { shutdown: "synchronizing" })
  step.outputs.push(setTimer("shutdown", Roles.limitsOf(end.settings).shutdownMs))
}

const upToDateCandidates = (state: State): readonly ServerId[] =>
  candidatesOf(state, true).filter(
    (id) => (state.stalls.followers[id]?.ms ?? 0) <= Roles.limitsOf(state.end.settings).tickMs / 2,
  )

const refusalOf = (state: State, to: ServerId | undefined): string | undefined => {
  const { ensemble, self } = state.zab.settings
  if (!Roles.leads(state) || state.shutdown !== "none") return "this server does not lead any more"
  if (to === self) return `server ${to} leads already`
  if (to !== undefined && !mayLead(ensemble, to))
    return `server ${to} is no participant that can lead; name another one, or none`
  const candidates = upToDateCandidates(state)
  if (candidates.length === 0)
    return "too few followers are up to date, and run a version of zoocheck that can take over; stop this server to cause an election"
  if (to === undefined || candidates.includes(to)) return undefined
  return `server ${to} is not up to date, or cannot take over; name server ${candidates.join(" or ")}, or none`
}

const refuse = (step: Draft, why: string): void => {
  update(step, { trial: undefined })
  step.outputs.push({ _tag: "HandOverRefused", why })
}

/**
 * The time limit for a server's trial, and the further time for which the leader waits for the
 * result, in ms.
 */
export const trialMs = 5000
const resultMs = 2000

/**
 * The epochs in the zxids of a trial's PINGs, whose counter is the successor. A learner echoes the
 * leader's PING after a successful trial. Earlier versions echo it at once, so they keep no leader
 * from handing over.
 */
const trialEpoch = -4
const failedTrialEpoch = -5

/** True for the zxid of a trial's PING. */
export const isOfTrial = ({ epoch }: Zxid.Zxid): boolean => epoch === trialEpoch || epoch === failedTrialEpoch

/** The servers that must follow the successor, and have not reached it yet. */
const untried = (state: State): readonly ServerId[] =>
  [state.zab.settings.self, ...intactLearners(state)].filter(
    (id) => id !== state.trial?.successor && !state.trial?.passed.includes(id),
  )

const refuseTrial = (step: Draft, server: ServerId, why: string): void =>
  refuse(step, `server ${server} cannot connect or log in to server ${step.state.trial?.successor}: ${why}`)

/** The candidate that has acknowledged the most, and so needs the shortest pause of the writes. */
const bestCandidate = (state: State): ServerId | undefined => {
  const { zab } = state
  const behind = Roles.participantsBehind(state)
  const reached = (id: ServerId): Zxid.Zxid =>
    behind.includes(id)
      ? (zab.learners[zab.settings.ensemble.positions.get(id) ?? -1]?.told ?? Zxid.zero)
      : lastKnown(zab)
  return upToDateCandidates(state)
    .toSorted((one, other) => Zxid.compare(reached(one), reached(other)) || one - other)
    .at(-1)
}

/** Begins the trial for a hand-over. */
export const handOverRequested = (step: Draft, to: ServerId | undefined): void => {
  const why = refusalOf(step.state, to)
  if (why !== undefined) return refuse(step, why)
  update(step, { trial: { successor: to ?? bestCandidate(step.state) ?? nobody, asked: [], passed: [] } })
  step.outputs.push(setTimer("shutdown", trialMs + resultMs))
}

/**
 * Judges the trial after each step, because learners and members can change meanwhile. At its end,
 * the leader begins to hand over, and to follow the successor afterwards. From then on there is no
 * way back, because the requests of this time are repeated only in a new epoch.
 */
export const continueTrial = (step: Draft): void => {
  const { trial, zab, end } = step.state
  if (trial === undefined) return
  const { successor, asked } = trial
  const why = refusalOf(step.state, successor)
  if (why !== undefined) return refuse(step, why)
  const awaited = untried(step.state)
  if (awaited.length === 0) {
    update(step, { trial: undefined, shutdown: "waiting", transfer: { to: successor } })
    return void step.outputs.push(setTimer("shutdown", Roles.limitsOf(end.settings).tickMs))
  }
  const due = awaited.filter((id) => !asked.includes(id))
  if (due.length > 0) update(step, { trial: { ...trial, asked: [...asked, ...due] } })
  const packet = { _tag: "PING", zxid: { epoch: trialEpoch, counter: successor } } as const
  for (const to of due)
    step.outputs.push(
      to === zab.settings.self
        ? { _tag: "TrySuccessor", successor }
        : { _tag: "Zab", output: { _tag: "Send", to, packet } },
    )
}

const countResult = (step: Draft, server: ServerId, successor: ServerId, why: string | undefined): void => {
  const { trial } = step.state
  if (trial?.successor !== successor) return
  if (why === undefined) update(step, { trial: { ...trial, passed: [...new Set([...trial.passed, server])] } })
  else refuseTrial(step, server, why)
}

/** Handles the result of this server's own trial. */
export const successorTried = (step: Draft, successor: ServerId, why: string | undefined): void => {
  const { zab } = step.state
  if (zab.role !== "FOLLOWING") return countResult(step, zab.settings.self, successor, why)
  if (!Roles.servesInRole(step.state)) return
  const zxid = { epoch: why === undefined ? trialEpoch : failedTrialEpoch, counter: successor }
  step.outputs.push({
    _tag: "Zab",
    output: { _tag: "Send", to: zab.leader, packet: { _tag: "PING", zxid, body: undefined } },
  })
}

/** Handles a leader's request for a trial, or a learner's result. */
export const trialPingReceived = (step: Draft, from: ServerId, { epoch, counter: successor }: Zxid.Zxid): void => {
  if (!Roles.servesInRole(step.state)) return
  if (isFollowing(step.state.zab, from)) step.outputs.push({ _tag: "TrySuccessor", successor })
  else countResult(step, from, successor, epoch === trialEpoch ? undefined : `the log of server ${from} has the reason`)
}
