/**
 * Runs another implementation of the election in simulated ensembles. The states of its servers have the fields of src/protocol/zookeeper/election, because worlds,
 * checks and reports read them. Fields that the implementation does not show are empty.
 */
import { isVoter, majority } from "../../../../src/base/ensemble.ts"
import {
  type Action,
  initial,
  type Input,
  type Output,
  type Settings,
  type State,
  type StepResult,
  times,
} from "../../../../src/protocol/zookeeper/election/election.ts"
import type { Notification } from "../../../../src/protocol/zookeeper/election/notification.ts"
import type { Table } from "../../../../src/protocol/zookeeper/election/rules.ts"
import { equal } from "../../../../src/protocol/zookeeper/election/vote.ts"
import type { Declared, VisibleElection } from "../../../../src/protocol/subject.ts"
import type { CheckedPart } from "../../../engine/subject/checked-part.ts"
import { once } from "../../../engine/plain.ts"

/** A state with the complete state of the implementation, which only the implementation reads. */
type HostedState = State & { readonly subject: VisibleElection }

/** The fields that an implementation may hide. */
export const optionalFields = ["waiting", "received", "outside"] as const

export type OptionalField = (typeof optionalFields)[number]

export type ElectionSubject = {
  /** The name of the file with the implementation. */
  readonly file: string
  readonly initial: (settings: Settings) => State
  readonly step: (state: State, input: Input) => StepResult
  /** The optional fields that its states have. */
  readonly shown: ReadonlySet<OptionalField>
  readonly declared: Required<Declared>
}

const isHosted = (state: State): state is HostedState => "subject" in state

/** JSON has null for a server without a notification. */
const tableOf = (table: Table | undefined, empty: Table): Table =>
  table === undefined ? empty : table.some((entry) => (entry as unknown) === null) ? table.map((entry) => entry ?? undefined) : table

const emptyOf = once<Settings, State>(initial)

const hosted = (settings: Settings, subject: VisibleElection): HostedState => {
  const empty = emptyOf(settings)
  const { state, clock, vote, waiting, received, outside } = subject
  return {
    settings,
    state,
    clock,
    vote,
    own: empty.own,
    notificationIntervalMs: empty.notificationIntervalMs,
    // JSON may have null for missing fields.
    waiting: waiting ?? false,
    received: tableOf(received ?? undefined, empty.received),
    outside: tableOf(outside ?? undefined, empty.outside),
    subject,
  }
}

const isPutBack = ({ _tag }: Output): boolean => _tag === "PutBack"

/**
 * The action of the specification for a received notification. It depends on `waiting`, so the action is only a guess if the implementation
 * hides this field.
 */
const receiptOf = (before: State, from: number, note: Notification, after: State, outputs: readonly Output[]): Action => {
  const { ensemble } = before.settings
  if (!isVoter(ensemble, from)) return "AnswerObserver"
  if (before.state !== "LOOKING") return "AnswerAsDecided"
  if (outputs.some(isPutBack)) return "Reconsider"
  if (
    !isVoter(ensemble, note.leader) ||
    (before.waiting && after.waiting && before.clock === after.clock && equal(before.vote, after.vote))
  )
    return "Discard"
  if (note.state !== "LOOKING") return "HearDecision"
  return note.electionEpoch < before.clock ? "HearOldProposal" : "HearProposal"
}

const actionOf = (before: State, input: Input, after: State, outputs: readonly Output[]): Action => {
  switch (input._tag) {
    case "Received":
      return receiptOf(before, input.from, input.notification, after, outputs)
    case "TimerEnded":
      return after.state === "LOOKING" ? (outputs.some(({ _tag }) => _tag === "Send") ? "Resend" : "Ignore") : "Finalize"
    case "LookForLeader":
      return "LookForLeader"
    case "Appointed":
      return "Appoint"
    case "EpochRaised":
      return "RaiseEpoch"
  }
}

/** Connects the part `election` of an implementation to simulated ensembles. */
export const electionSubject = (file: string, part: CheckedPart): ElectionSubject => {
  const start = (settings: Settings): VisibleElection => part.start<VisibleElection, Output>(settings).state
  const sample = start({ ensemble: majority([1, 2, 3]), self: 1, configuration: "", ...times })
  const step = (before: State, input: Input): StepResult => {
    const { settings } = before
    if (!isHosted(before)) throw new TypeError("a state of this implementation is expected")
    const { state: subject, outputs } = part.step<VisibleElection, Output>(settings, before.subject, input)
    const state = subject === before.subject ? before : hosted(settings, subject)
    return { state, outputs, action: actionOf(before, input, state, outputs) }
  }
  return {
    file,
    declared: part.declared,
    shown: new Set(optionalFields.filter((name) => sample[name] !== undefined && sample[name] !== null)),
    initial: (settings) => hosted(settings, start(settings)),
    step: (before, input) => {
      const first = step(before, input)
      if (input._tag !== "Received" || !first.outputs.some(isPutBack)) return first
      // As in the peer, a notification that is put back comes next. If it is put back again, it stays on its link.
      const second = step(first.state, input)
      return { ...second, outputs: [...first.outputs.filter((output) => !isPutBack(output)), ...second.outputs] }
    },
  }
}
