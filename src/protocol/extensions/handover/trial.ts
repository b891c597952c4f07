/**
 * The *trial* before a handover that an operator has asked for: the leader and its learners each
 * connect and log in to the successor, while the leader continues to lead. Heartbeats cannot show
 * that this works, because their connections are old, or were opened from the other end. Tickets
 * and certificates may have expired, or a name may lead to a former address.
 */
import { nobody, type ServerId } from "../../../base/ensemble.ts"
import * as Zxid from "../../../base/zxid.ts"
import { mayLead } from "../../zookeeper/election/vote.ts"
import { leads, servesInRole } from "../../zookeeper/peer/roles.ts"
import { setTimer } from "../../zookeeper/peer/state.ts"
import { isFollowing } from "../../zookeeper/zab/learner.ts"
import { lastKnown } from "../../zookeeper/zab/state.ts"
import { limitsOf } from "../border.ts"
import { noteResult } from "./choice.ts"
import { choiceOf, type HandOver, isRetiring, type Step, type View } from "./state.ts"
import { candidatesOf, intactLearners, isUpToDate, needsMark, participantsBehind } from "./successor.ts"

/** The time in which a server must connect and log in to a successor. */
export const trialMs = 5000

/** The time for which a leader waits for the results of these trials. */
const trialResultsMs = trialMs + 2000

type Trial = Extract<HandOver, { _tag: "Trial" }>

const trialOf = ({ state: { handOver } }: View): Trial | undefined =>
  handOver?._tag === "Trial" ? handOver : undefined

const upToDateCandidates = (view: View): readonly ServerId[] =>
  candidatesOf(view, true).filter((id) => isUpToDate(view, id))

const refusalOf = (view: View, to: ServerId | undefined): string | undefined => {
  const { state } = view
  const { ensemble, self } = state.zab.settings
  if (!leads(state) || isRetiring(state)) return "this server does not lead any more"
  if (to === self) return `server ${to} leads already`
  if (to !== undefined && !mayLead(ensemble, to))
    return `server ${to} is no participant that can lead; name another one, or none`
  const candidates = upToDateCandidates(view)
  if (candidates.length === 0)
    return "too few followers are up to date, and can take over, which needs a recent zoocheck and keepConnections=true; stop this server to cause an election"
  if (to === undefined || candidates.includes(to)) return undefined
  return `server ${to} is not up to date, or cannot take over; name server ${candidates.join(" or ")}, or none`
}

/** The candidate that has acknowledged the most, and so needs the shortest pause of the writes. */
const bestCandidate = (view: View): ServerId | undefined => {
  const { state } = view
  const { zab } = state
  const behind = participantsBehind(state)
  const reached = (id: ServerId): Zxid.Zxid =>
    behind.includes(id)
      ? (zab.learners[zab.settings.ensemble.positions.get(id) ?? -1]?.told ?? Zxid.zero)
      : lastKnown(zab)
  return upToDateCandidates(view)
    .toSorted((one, other) => Zxid.compare(reached(one), reached(other)) || one - other)
    .at(-1)
}

const refuse = (step: Step, why: string): void => {
  if (trialOf(step) !== undefined) step.set({ handOver: undefined })
  step.emit({ _tag: "HandOverRefused", why })
}

/** The servers that must follow the successor, and have not reached it yet. */
const untried = (view: View, { successor, passed }: Trial): readonly ServerId[] =>
  [view.state.zab.settings.self, ...intactLearners(view)].filter((id) => id !== successor && !passed.includes(id))

const fail = (step: Step, { successor }: Trial, server: ServerId, why: string): void =>
  refuse(step, `server ${server} cannot connect or log in to server ${successor}: ${why}`)

/** Ends a trial at its limit. */
export const giveUpTrial = (step: Step, trial: Trial): void =>
  fail(step, trial, untried(step, trial)[0] ?? nobody, `no result within ${trialResultsMs} ms`)

/** Begins a trial. */
export const handOverRequested = (step: Step, to: ServerId | undefined): void => {
  const why = refusalOf(step, to)
  if (why !== undefined) return refuse(step, why)
  step.set({ handOver: { _tag: "Trial", successor: to ?? bestCandidate(step) ?? nobody, asked: [], passed: [] } })
  step.emit(setTimer("handOver", trialResultsMs))
  if (needsMark(step.state)) step.emit({ _tag: "RequestTransaction" })
}

/**
 * Judges the trial after each step, because learners and members can change meanwhile. At its end,
 * the leader begins to hand over, and to follow the successor afterwards. From then on there is no
 * way back, because the requests of this time are repeated only in a new epoch.
 */
export const continueTrial = (step: Step): void => {
  const trial = trialOf(step)
  if (trial === undefined) return
  const { successor, asked } = trial
  const why = refusalOf(step, successor)
  if (why !== undefined) return refuse(step, why)
  const awaited = untried(step, trial)
  if (awaited.length === 0) {
    step.set({ handOver: { _tag: "Draining", wanted: successor } })
    return step.emit(setTimer("handOver", limitsOf(step.state.end.settings).tickMs))
  }
  const due = awaited.filter((id) => !asked.includes(id))
  if (due.length > 0) step.set({ handOver: { ...trial, asked: [...asked, ...due] } })
  for (const to of due) {
    if (to === step.state.zab.settings.self) step.emit({ _tag: "TrySuccessor", successor })
    else step.tell(to, "Trial", successor)
  }
}

const countResult = (step: Step, server: ServerId, successor: ServerId, why: string | undefined): void => {
  const choice = choiceOf(step.state)
  if (choice !== undefined) return noteResult(step, choice, { successor, server, hasPassed: why === undefined })
  const trial = trialOf(step)
  if (trial?.successor !== successor) return
  if (why === undefined) step.set({ handOver: { ...trial, passed: [...new Set([...trial.passed, server])] } })
  else fail(step, trial, server, why)
}

/** Handles the result of this server's own trial. */
export const successorTried = (step: Step, successor: ServerId, why: string | undefined): void => {
  const { zab } = step.state
  if (zab.role !== "FOLLOWING") return countResult(step, zab.settings.self, successor, why)
  if (servesInRole(step.state)) step.tell(zab.leader, why === undefined ? "Trial" : "TrialFailed", successor)
}

/** Handles a leader's request for a trial, or a learner's result. */
export const trialReceived = (step: Step, from: ServerId, successor: ServerId, hasPassed: boolean): void => {
  if (!servesInRole(step.state)) return
  if (isFollowing(step.state.zab, from)) step.emit({ _tag: "TrySuccessor", successor })
  else countResult(step, from, successor, hasPassed ? undefined : `the log of server ${from} has the reason`)
}
