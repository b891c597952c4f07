/**
 * Runs another implementation of a server state machine in the simulated ensemble. The simulated server has the fields of src/protocol/server, because the
 * world, the checks and the reports read them. Fields that the implementation hides follow from its inputs and outputs.
 */
import { zero } from "../../../src/base/zxid.ts"
import type { Input as SubjectInput } from "../../../src/protocol/adapter.ts"
import { rules as serverRules } from "../../../src/protocol/server/rules.ts"
import { initial } from "../../../src/protocol/server/server.ts"
import type { Input, Output, Server as StateMachine, Settings, State, StepResult } from "../../../src/protocol/server/state.ts"
import type { ServerOutput, VisibleServer } from "../../../src/protocol/subject.ts"
import type { State as ElectionState } from "../../../src/protocol/zookeeper/election/election.ts"
import { active } from "../../../src/protocol/zookeeper/peer/roles.ts"
import type { RolePhase } from "../../../src/protocol/zookeeper/peer/state.ts"
import type { Input as ZabInput, Output as ZabOutput, State as ZabState } from "../../../src/protocol/zookeeper/zab/state.ts"
import type { CheckedPart, PartSettings } from "../../engine/subject/checked-part.ts"
import { type OpenSubject, partOf, subjectIn } from "../../engine/subject/subject.ts"
import { afterInput, afterOutput } from "../zab/hosting/observed.ts"
import { type Bound, boundNamed, settingOf } from "./bounds.ts"
import { protocol, stageOf } from "./world.ts"

/** A simulated server. `own` is the complete state of the implementation, which only the implementation reads. */
type Hosted = State & { readonly own: VisibleServer }

const zabInputs: ReadonlySet<string> = new Set<ZabInput["_tag"]>([
  "Received",
  "LearnerConnected",
  "LearnerLost",
  "AcceptedEpochWritten",
  "CurrentEpochWritten",
  "Logged",
  "Truncated",
  "SnapshotInstalled",
  "Propose",
])

/** The input that a subject gets in this role. The end of a connection arrives as its consequence. */
export const subjectInputOf = (input: Input, { role }: Pick<ZabState, "role">): SubjectInput => {
  if (input._tag === "NoticeRequested") throw new Error("runs of other implementations have no notices")
  if (input._tag !== "ConnectionLost") return input
  return role === "LEADING" ? { _tag: "LearnerLost", learner: input.other } : { _tag: "LeaderLost" }
}

/** True if a leader resigns instead of answering a learner that has promised a later epoch. */
const isRefusedPromise = (input: SubjectInput | undefined, outputs: readonly ServerOutput[]): boolean => {
  if (input?._tag !== "Received" || !("acceptedEpoch" in input.packet)) return false
  const resigns = outputs.some((output) => output._tag === "Continue" && output.input._tag === "QuorumLost")
  return outputs[0]?._tag === "RoleEnds" || (resigns && !outputs.some(({ _tag }) => _tag === "Zab"))
}

/** The input that Zab sees, if the input concerns Zab. The output `ReadLog` postpones it. */
export const zabInputOf = (input: SubjectInput | undefined, outputs: readonly Output[]): ZabInput | undefined => {
  if (outputs.some(({ _tag }) => _tag === "ReadLog") || isRefusedPromise(input, outputs)) return undefined
  if (input?._tag === "LogRead") return { _tag: "Received", from: input.learner, packet: input.packet }
  return input !== undefined && zabInputs.has(input._tag) ? (input as ZabInput) : undefined
}

/** The input of Zab with which an output begins or ends a role. */
export const roleInputOf = (output: Output, { role }: Pick<ZabState, "role">): ZabInput | undefined => {
  switch (output._tag) {
    case "AcceptLearners":
      return { _tag: "Lead" }
    case "Connect":
      return { _tag: "Follow", leader: output.leader }
    case "Disconnect":
      return { _tag: role === "LEADING" ? "LeaveOffice" : "LeaveLeader" }
    default:
      return undefined
  }
}

/** The observed state of Zab, and the name of the step. */
const zabAfter = (
  before: ZabState,
  given: SubjectInput | undefined,
  outputs: readonly Output[],
): Pick<StepResult, "action"> & { zab: ZabState } => {
  const ofZab = outputs.flatMap((output): readonly ZabOutput[] => (output._tag === "Zab" ? [output.output] : []))
  const input = zabInputOf(given, outputs)
  const begun = input === undefined ? { state: before, action: "Ignore" as const } : afterInput(before, input, ofZab)
  const zab = outputs.reduce((state, output) => {
    const role = roleInputOf(output, state)
    if (role !== undefined) return afterInput(state, role, []).state
    return output._tag === "Zab" ? afterOutput(state, output.output) : state
  }, begun.state)
  return { zab, action: begun.action === "Flush" || begun.action === "Apply" ? "Ignore" : begun.action }
}

/** The fields that have a value. JSON has null for missing values, also in lists. */
const shown = <T extends object>(fields: T | null | undefined): Partial<T> =>
  Object.fromEntries(
    Object.entries(fields ?? {}).flatMap(([name, value]: readonly [string, unknown]) => {
      if (value === undefined || value === null) return []
      return [[name, Array.isArray(value) && value.includes(null) ? value.map((one: unknown) => one ?? undefined) : value]]
    }),
  ) as Partial<T>

/** A server always begins a round with its vote for itself, so this vote is known even if the implementation hides it. */
const electionOf = (before: ElectionState, own: VisibleServer["election"]): ElectionState => {
  const { settings } = before
  const isForItself = own.vote.leader === settings.self && own.state === "LOOKING"
  return { ...before, own: isForItself ? own.vote : before.own, waiting: false, ...shown(own), settings }
}

/** True if a leader refuses to propose a transaction, because its epoch has no zxid left. */
const isExhausted = (input: SubjectInput | undefined, outputs: readonly Output[]): boolean =>
  input?._tag === "Propose" && !outputs.some((output) => output._tag === "Zab" && output.output._tag === "Proposed")

/** True if a server that must leave its role still waits for its disk. */
const isLeaving = ({ rolePhase, zab }: State, input: SubjectInput | undefined, outputs: readonly Output[]): boolean =>
  !outputs.some(({ _tag }) => _tag === "Disconnect") &&
  (rolePhase._tag === "AwaitingDisk" ||
    outputs.some(({ _tag }) => _tag === "RoleEnds") ||
    (zab.role !== "LOOKING" && (input?._tag === "LeaderLost" || input?._tag === "QuorumLost" || isExhausted(input, outputs))))

/** The phase of an implementation that does not show `rolePhase`. */
const phaseOf = ({ leaving, isWithdrawn = false, end }: VisibleServer, seemsToLeave: boolean): RolePhase =>
  (leaving ?? seemsToLeave) ? { _tag: "AwaitingDisk", isWithdrawn } : end?.isPausing === true ? { _tag: "Pausing" } : active

/** Connects the part `server` of an implementation to the simulated ensemble. Unless `pauses` is true, its learners never pause. */
const machineOf = (part: CheckedPart, pauses: boolean): StateMachine => {
  const known = new WeakMap<Settings["zab"], PartSettings & Settings>()

  /** All settings, with those that every part has. They are the same object for each call. */
  const settingsOf = ({ election, zab, role }: Settings): PartSettings & Settings => {
    let all = known.get(zab)
    if (all === undefined)
      known.set(zab, (all = { election, zab, role: pauses ? role : { ...role, firstPauseMs: 0 }, ensemble: zab.ensemble, self: zab.self }))
    return all
  }

  const after = (before: State, own: VisibleServer, input: SubjectInput | undefined, outputs: readonly Output[]): StepResult => {
    const tasks = outputs.filter((output) => output._tag === "Zab" && output.output._tag === "Do").length
    const done = input === undefined ? 0 : serverRules.finishedTaskCount(input as ZabInput)
    const { election, zab: shownZab, ...others } = own
    const { zab, action } = zabAfter(before.zab, input, outputs)
    const state: Hosted = {
      ...before,
      unfinishedTasks: before.unfinishedTasks + tasks - done,
      rolePhase: phaseOf(own, isLeaving(before, input, outputs)),
      ...(shown(others) as Partial<State>),
      election: electionOf(before.election, election),
      zab: { ...zab, ...shown(shownZab), settings: zab.settings },
      own,
    }
    return { state, outputs, action: input === undefined ? "Start" : action }
  }

  return {
    start: (settings, recovered) => {
      const { state: own, outputs } = part.start<VisibleServer, Output>(settingsOf(settings), recovered)
      return after(initial(settings, recovered), own, undefined, outputs)
    },
    step: (state, given) => {
      const input = subjectInputOf(given, state.zab)
      const settings = settingsOf({ election: state.election.settings, zab: state.zab.settings, role: state.end.settings })
      const { state: own, outputs } = part.step<VisibleServer, Output>(settings, (state as Hosted).own, input)
      return after(state, own, input, outputs)
    },
  }
}

/** An implementation of a server state machine. */
type ServerSubject = {
  readonly file: string
  readonly machine: StateMachine
  /** Leaves out what the implementation does not support. */
  readonly supported: (constants: Bound) => Bound
  /** The properties that cannot be checked, because the implementation hides its state of Zab. */
  readonly unchecked: readonly string[]
}

/** Names the properties that were not checked. */
export const uncheckedText = ({ unchecked }: ServerSubject): readonly string[] =>
  unchecked.length === 0 ? [] : [`not checked: ${unchecked.join(" and ")}, because the implementation does not show its state of Zab`]

const known = new WeakMap<OpenSubject, ServerSubject>()

/** The server state machine of a subject that is open in this thread. @throws UsageError if the subject does not provide it */
export const serverIn = (file: string): ServerSubject => {
  const open = subjectIn(file)
  let subject = known.get(open)
  if (subject === undefined) {
    const part = partOf(file, "server")
    const [settings] = stageOf(settingOf(boundNamed("start")), protocol).settings
    const recovered = { acceptedEpoch: 0, currentEpoch: 0, lastZxid: zero, base: zero, window: [] }
    const { own } = machineOf(part, false).start(settings as Settings, recovered).state as Hosted
    // The world ends pauses and handovers, for which it needs this field.
    const showsEnds = own.end !== undefined && own.end !== null
    const machine = machineOf(part, showsEnds)
    const { supportsObservers } = part.declared
    const supported = (constants: Bound): Bound => ({
      ...constants,
      observers: supportsObservers ? constants.observers : 0,
      // The inputs of these conditions are not part of the interface.
      apacheLeaders: false,
      endsEarly: false,
      hangs: false,
      readOnly: false,
      handOverAt: undefined,
      pauses: showsEnds && constants.pauses === true,
      removesLeaders: showsEnds && (constants.removesLeaders === true || constants.handOverAt !== undefined),
      // The removal of a leader counts as a role that ends without a reason.
      budget: constants.handOverAt === undefined ? constants.budget : { ...constants.budget, leave: Math.max(constants.budget.leave, 1) },
    })
    const unchecked = own.zab === undefined || own.zab === null ? ["KnowsItsDisk", "the recent commits in NoGaps"] : []
    known.set(open, (subject = { file, machine, supported, unchecked }))
  }
  return subject
}
