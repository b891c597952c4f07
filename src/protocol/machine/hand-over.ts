/**
 * The steps of a leader that is stopped, or that an operator asks to hand over. It proposes nothing
 * more, waits until a follower has its whole log, and names this follower in a last PING. Its
 * learners then follow the successor without an election. (Spec: HandOver in module Partitions.)
 *
 * A stopped leader waits until all connected participants have its last transaction. Otherwise, the
 * next leader would first have to bring them up to date. Until that is done, the loss of another
 * server can cost acknowledged writes if Apache ZooKeeper 3.8 runs on a follower.
 *
 * At an operator's request, a *trial* comes first: the leader and its learners each connect and log
 * in to the successor, while the leader continues to lead. Heartbeats cannot show that this works,
 * because their connections are old. Tickets and certificates may have expired since, and then a
 * new connection would fail.
 */
import { assert } from "../../base/assert.ts"
import { isQuorumOf, nobody, type ServerId } from "../../base/ensemble.ts"
import * as Zxid from "../../base/zxid.ts"
import { mayLead } from "../zookeeper/election/vote.ts"
import { isFollowing } from "../zookeeper/zab/learner.ts"
import { lastKnown } from "../zookeeper/zab/state.ts"
import { type Draft, enter, record, update } from "./draft.ts"
import { extendedPing } from "./extensions.ts"
import { hasAnnounced, isBroken, linkOf } from "./heartbeats.ts"
import * as Roles from "./roles.ts"
import * as Stalls from "./stalls.ts"
import { sendPacket, setTimer, type SetTimer, type State } from "./state.ts"
import { awaitLastPackets, leaveLeader, nameSuccessor, resign } from "./steps.ts"
import { trialResultsMs } from "./times.ts"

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
  const complete = candidatesOf(state, state.stop === "none").filter(
    (id) => !behind.includes(id) && (wanted ?? id) === id,
  )
  return complete.length === 0 ? undefined : Math.max(...complete)
}

const readyToStop = (step: Draft): void => {
  assert(step.state.stop === "closing", "a server stops reading before it ends")
  update(step, { stop: "ready", ...(Roles.handsOver(step.state) && { rolePhase: Roles.active }) })
  step.outputs.push({ _tag: "ReadyToStop" })
}

/** Ends a hand-over. A stopped leader keeps its role, because it must not send votes. */
const finish = (step: Draft, why: string): void =>
  step.state.stop === "closing" ? readyToStop(step) : resign(step, why)

/** Names the successor. */
const handOver = (step: Draft, wanted: ServerId | undefined): void => {
  const { state } = step
  assert(Roles.leads(state) && !Roles.acceptsWrites(state), "a leader's log is final when it names a successor")
  const successor = successorOf(state, wanted) ?? successorOf(state)
  if (successor === undefined) return finish(step, "resigned: no follower has its whole log")
  nameSuccessor(step, successor)
  for (const to of learnersToTell(state)) step.outputs.push(sendPacket(to, extendedPing("HandOver", successor)))
  awaitLastPackets(step, `handed over to server ${successor}`)
  record(step, "HandOver")
}

/** Lets a learner leave for the successor that its leader has named. */
export const followSuccessor = (step: Draft, successor: ServerId): void => {
  if (step.state.zab.role !== "FOLLOWING") return
  nameSuccessor(step, successor)
  record(step, "HearHandOver")
  leaveLeader(step, `lost its leader: the leader hands over to server ${successor}`)
}

const isDrained = (state: State, wanted: ServerId | undefined): boolean =>
  wanted === undefined
    ? Stalls.hasNothingToAwait(state)
    : state.zab.pending.length === 0 && successorOf(state, wanted) !== undefined

const stopTimer = ({ end }: State): SetTimer => setTimer("role", Roles.limitsOf(end.settings).shutdownMs)

/** Lets a stopped server accept no more requests. A hand-over that has begun keeps its timer. */
const close = (step: Draft): void => {
  const { state } = step
  update(step, { stop: "closing" })
  if (state.heartbeats !== undefined) step.outputs.push({ _tag: "StopReading" })
  if (!Roles.leads(state) || state.rolePhase._tag === "HandingOver") return
  enter(step, { _tag: "Draining" })
  if (!Roles.handsOver(state) && !Stalls.hasNothingToAwait(state)) step.outputs.push(stopTimer(state))
}

const isSynchronizing = (state: State): boolean =>
  Roles.acceptsWrites(state) && Roles.synchronizesParticipant(state.zab)

/** Takes the next steps of a stop or a hand-over that are possible now. */
export const continueHandOver = (step: Draft): void => {
  if (step.state.stop === "requested" && !isSynchronizing(step.state)) close(step)
  const { rolePhase: before } = step.state
  if (before._tag === "Draining" && isDrained(step.state, before.wanted)) handOver(step, before.wanted)
  const { rolePhase, zab } = step.state
  if (rolePhase._tag === "HandingOver" && Roles.lacksQuorum(zab)) finish(step, rolePhase.why)
  if (step.state.stop === "closing" && !Roles.handsOver(step.state)) readyToStop(step)
}

/** Ends the present wait of an established leader. */
export const handOverTimerEnded = (step: Draft): void => {
  const { rolePhase, stop, trial } = step.state
  if (trial !== undefined) refuseTrial(step, untried(step.state)[0] ?? nobody, `no result within ${trialResultsMs} ms`)
  else if (stop === "requested") close(step)
  else if (rolePhase._tag === "Draining") handOver(step, rolePhase.wanted)
  else if (rolePhase._tag === "HandingOver") finish(step, rolePhase.why)
}

/** Begins a stop. `continueHandOver` does the rest. */
export const stopRequested = (step: Draft): void => {
  if (step.state.stop !== "none") return
  update(step, { stop: "requested" })
  if (isSynchronizing(step.state)) step.outputs.push(stopTimer(step.state))
}

const upToDateCandidates = (state: State): readonly ServerId[] =>
  candidatesOf(state, true).filter(
    (id) => (state.stalls.followers[id]?.ms ?? 0) <= Roles.limitsOf(state.end.settings).tickMs / 2,
  )

const refusalOf = (state: State, to: ServerId | undefined): string | undefined => {
  const { ensemble, self } = state.zab.settings
  if (!Roles.leads(state) || Roles.isRetiring(state)) return "this server does not lead any more"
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
  step.outputs.push(setTimer("role", trialResultsMs))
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
    update(step, { trial: undefined })
    enter(step, { _tag: "Draining", wanted: successor })
    return void step.outputs.push(setTimer("role", Roles.limitsOf(end.settings).tickMs))
  }
  const due = awaited.filter((id) => !asked.includes(id))
  if (due.length > 0) update(step, { trial: { ...trial, asked: [...asked, ...due] } })
  for (const to of due)
    step.outputs.push(
      to === zab.settings.self ? { _tag: "TrySuccessor", successor } : sendPacket(to, extendedPing("Trial", successor)),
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
  const result = extendedPing(why === undefined ? "Trial" : "TrialFailed", successor)
  step.outputs.push(sendPacket(zab.leader, { ...result, body: undefined }))
}

/** Handles a leader's request for a trial, or a learner's result. */
export const trialReceived = (step: Draft, from: ServerId, successor: ServerId, hasPassed: boolean): void => {
  if (!Roles.servesInRole(step.state)) return
  if (isFollowing(step.state.zab, from)) step.outputs.push({ _tag: "TrySuccessor", successor })
  else countResult(step, from, successor, hasPassed ? undefined : `the log of server ${from} has the reason`)
}
