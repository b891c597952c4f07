/**
 * The steps of a leader that is stopped, or that an operator asks to hand over. It proposes nothing more, waits until a follower has its whole
 * log, and names this follower in a last PING. Its learners then follow the successor without an election. (Spec: HandOver in module Partitions.)
 */
import { isQuorum, nobody, type ServerId } from "../../base/ensemble.ts"
import { mayLead } from "../election/vote.ts"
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
    state.zab.learners[position]?.progress === "SERVING" && hasAnnounced(state, id) === true && !isBroken(state, id) ? id : [],
  )

/** The followers that can lead next. There are none unless those that learn of it are a quorum, because the others would elect a second leader. */
const candidatesOf = (state: State, stays: boolean): readonly ServerId[] => {
  const { ensemble, self } = state.zab.settings
  const told = learnersToTell(state).filter((id) => linkOf(state.heartbeats, id).last?.isIntact === true)
  const follows = (id: ServerId): boolean => told.includes(id) || (stays && id === self)
  if (!isQuorum(ensemble, (position) => follows(ensemble.members[position]?.id ?? nobody))) return []
  return told.filter((id) => mayLead(ensemble, id) && id <= successorMax)
}

/** The candidate that has the whole log; of several, the one that an election would choose. */
const successorOf = (state: State, wanted?: ServerId): ServerId | undefined => {
  const behind = Roles.participantsBehind(state)
  const complete = candidatesOf(state, state.transfer !== undefined).filter((id) => !behind.includes(id) && (wanted ?? id) === id)
  return complete.length === 0 ? undefined : Math.max(...complete)
}

const finish = (step: Draft): void => {
  const { transfer, end } = step.state
  update(step, { shutdown: "ready" })
  if (transfer === undefined) step.outputs.push({ _tag: "ReadyToStop" })
  else resign(step, end.successor === undefined ? "resigned: no follower has its whole log" : `handed over to server ${end.successor}`)
}

/** Names the successor. The connections stay open for a moment, because their reset could discard the last PING. */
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
  if (!hasNothingToAwait(step.state)) step.outputs.push(setTimer("shutdown", Roles.limitsOf(step.state.end.settings).shutdownMs))
}

const isSynchronizing = (state: State): boolean => Roles.leads(state) && Roles.synchronizesParticipant(state.zab)

/** Takes the next steps of a shutdown or a hand-over that are possible now. */
export const continueShutdown = (step: Draft): void => {
  if (step.state.shutdown === "synchronizing" && !isSynchronizing(step.state)) awaitFollowers(step)
  if (step.state.shutdown === "waiting" && hasNothingToAwait(step.state)) handOver(step)
  if (step.state.shutdown === "handingOver" && (!Roles.leads(step.state) || Roles.lacksQuorum(step.state.zab))) finish(step)
}

/** Ends the present wait. */
export const shutdownTimerEnded = (step: Draft): void => {
  const { shutdown } = step.state
  if (shutdown === "synchronizing") awaitFollowers(step)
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

const refusalOf = (state: State, to: ServerId | undefined): string | undefined => {
  const { ensemble, self } = state.zab.settings
  if (!Roles.leads(state) || state.shutdown !== "none") return "this server does not lead any more"
  if (to === self) return `server ${to} leads already`
  if (to !== undefined && !mayLead(ensemble, to)) return `server ${to} is no participant that can lead; name another one, or none`
  const candidates = candidatesOf(state, true).filter(
    (id) => (state.stalls.followers[id]?.ms ?? 0) <= Roles.limitsOf(state.end.settings).tickMs / 2,
  )
  if (candidates.length === 0)
    return "too few followers are up to date, and run a version of zoocheck that can take over; stop this server to cause an election"
  if (to === undefined || candidates.includes(to)) return undefined
  return `server ${to} is not up to date, or cannot take over; name server ${candidates.join(" or ")}, or none`
}

/** Begins to hand over, and to follow the successor afterwards. There is no way back, because the requests of this time are repeated only in a new epoch. */
export const handOverRequested = (step: Draft, to: ServerId | undefined): void => {
  const why = refusalOf(step.state, to)
  if (why !== undefined) return void step.outputs.push({ _tag: "HandOverRefused", why })
  update(step, { shutdown: "waiting", transfer: { to } })
  step.outputs.push(setTimer("shutdown", Roles.limitsOf(step.state.end.settings).tickMs))
}
