/**
 * Handover: passes the lead on without an election, when a leader is stopped or an operator asks
 * for it. The leader proposes nothing more, waits until a follower has its whole log, and names
 * this follower in a last PING. Before that, the others must have reached it; see trial.ts for an
 * operator's request, and choice.ts for a stop.
 *
 * A stopped leader waits until all connected participants have its last transaction. Otherwise, the
 * next leader would first have to bring them up to date. Until that is done, the loss of another
 * server can cost acknowledged writes if Apache ZooKeeper 3.8 runs on a follower.
 *
 * Apache's leader closes its connections when it stops, and the others elect the next one.
 *
 * This extension concerns only time. (Spec: HandOver in module Partitions.)
 */
import { assert } from "../../../base/assert.ts"
import type { ServerId } from "../../../base/ensemble.ts"
import { acceptsWrites, lacksQuorum } from "../../zookeeper/peer/roles.ts"
import { setTimer } from "../../zookeeper/peer/state.ts"
import { limitsOf } from "../border.ts"
import { choiceTimerEnded, chooseSuccessor } from "./choice.ts"
import { choiceOf, drains, type State, type Step, type View } from "./state.ts"
import { learnersToTell, maySucceed, needsMark, participantsBehind, synchronizesParticipant } from "./successor.ts"
import { continueTrial, giveUpTrial } from "./trial.ts"

/**
 * A stopped leader waits for a follower without progress for one tick, but at least for this time.
 * Short ticks are for tests.
 */
const stopWaitMinMs = 1000

/**
 * True if a stopped leader has no outstanding proposal and no follower that is behind, except for
 * those without progress.
 */
const hasNothingToAwait = (view: View): boolean => {
  const { zab, end } = view.state
  const limitMs = Math.max(limitsOf(end.settings).tickMs, stopWaitMinMs)
  const isStalled = (awaited: ServerId | "commits"): boolean => view.stalledMs(awaited) >= limitMs
  return (
    (zab.pending.length === 0 || isStalled("commits")) &&
    participantsBehind(view.state).every((id) => isStalled(id) || view.isBroken(id))
  )
}

const isDrained = (view: View, wanted: ServerId | undefined): boolean =>
  view.state.stop === "closing" || wanted === undefined
    ? hasNothingToAwait(view)
    : view.state.zab.pending.length === 0 && maySucceed(view, wanted)

/** Ends a stop. A leader keeps its role, because it must not send votes. */
const readyToStop = (step: Step): void => {
  assert(step.state.stop === "closing", "a server stops reading before it ends")
  step.set({ stop: "ready" })
  step.stay()
  step.emit({ _tag: "ReadyToStop" })
}

/** Names the successor, or leaves the choice to an election. */
const handOver = (step: Step, successor: ServerId | undefined): void => {
  assert(drains(step.state), "a leader's log is final when it names a successor")
  step.set({ handOver: undefined })
  if (successor === undefined || !maySucceed(step, successor))
    return step.state.stop === "closing"
      ? readyToStop(step)
      : step.endRole("NoSuccessor", "resigned: the successor does not have its whole log")
  step.nameSuccessor(successor)
  for (const to of learnersToTell(step)) step.tell(to, "HandOver", successor)
  step.resignSoon(`handed over to server ${successor}`)
  step.record("HandOver")
}

/** Lets a learner leave for the successor that its leader has named. */
export const followSuccessor = (step: Step, successor: ServerId): void => {
  if (step.state.zab.role !== "FOLLOWING") return
  step.nameSuccessor(successor)
  step.record("HearHandOver")
  step.endRole("SuccessorNamed", `lost its leader: the leader hands over to server ${successor}`)
}

const startStopTimer = (step: Step): void =>
  step.emit(setTimer("handOver", limitsOf(step.state.end.settings).shutdownMs))

/** Lets a stopped server accept no more requests. A handover that has begun keeps its timer. */
const close = (step: Step, wanted: ServerId | undefined): void => {
  const { state } = step
  step.set({ stop: "closing" })
  if (step.beats()) step.emit({ _tag: "StopReading" })
  if (!acceptsWrites(state)) return
  step.set({ handOver: { _tag: "Draining", wanted } })
  if (!drains(state) && !hasNothingToAwait(step)) startStopTimer(step)
}

const isSynchronizing = (state: State): boolean =>
  acceptsWrites(state) && !drains(state) && synchronizesParticipant(state.zab)

const markOrClose = (step: Step, wanted: ServerId | undefined): void => {
  if (!needsMark(step.state)) return close(step, wanted)
  if (step.state.handOver?._tag === "Marking") return
  step.set({ handOver: { _tag: "Marking", wanted } })
  step.emit({ _tag: "RequestTransaction" })
  step.emit(setTimer("handOver", stopWaitMinMs))
}

/** Takes a requested stop through the phases in which the leader still accepts writes. */
const continueStop = (step: Step): void => {
  const phase = step.state.handOver
  if (phase?._tag === "Draining") return close(step, phase.wanted)
  if (phase !== undefined && choiceOf(step.state) === undefined && isSynchronizing(step.state)) return
  if (phase?._tag === "Marking") return markOrClose(step, phase.wanted)
  const found = acceptsWrites(step.state) ? chooseSuccessor(step) : undefined
  if (found !== "not yet") markOrClose(step, found)
}

/** Begins a stop. `proceed` does the rest. */
export const stopRequested = (step: Step): void => {
  if (step.state.stop !== "none") return
  step.set({ stop: "requested" })
  continueTrial(step)
  if (!isSynchronizing(step.state)) return
  step.set({ handOver: { _tag: "Synchronizing" } })
  startStopTimer(step)
}

/** Takes the next steps of a stop or a handover that are possible now. */
export const proceed = (step: Step): void => {
  if (step.state.handOver === undefined && step.state.stop === "none") return
  continueTrial(step)
  if (step.state.handOver !== undefined && !acceptsWrites(step.state)) step.set({ handOver: undefined })
  if (step.state.stop === "requested") continueStop(step)
  const phase = step.state.handOver
  if (phase?._tag === "Draining" && isDrained(step, phase.wanted)) handOver(step, phase.wanted)
  const { stop, rolePhase, zab } = step.state
  const isOver = rolePhase._tag === "HandingOver" ? lacksQuorum(zab) : !drains(step.state)
  if (stop === "closing" && isOver) readyToStop(step)
  if (drains(step.state) || step.state.stop === "ready") step.pauseWrites()
}

/** Ends the present phase at its limit. */
export const timerEnded = (step: Step): void => {
  const phase = acceptsWrites(step.state) ? step.state.handOver : undefined
  if (phase?._tag === "Trial") giveUpTrial(step, phase)
  else if (phase?._tag === "Draining") handOver(step, phase.wanted)
  else if (phase?._tag === "Marking") close(step, phase.wanted)
  else if (phase?.choice !== undefined) choiceTimerEnded(step, phase.choice)
  else if (phase !== undefined) step.set({ handOver: undefined })
}

/** Ends a stop when the last packets have had their time, before the peer would resign. */
export const roleTimerEnded = (step: Step): void => {
  if (step.state.stop === "closing" && step.state.rolePhase._tag === "HandingOver") readyToStop(step)
}
