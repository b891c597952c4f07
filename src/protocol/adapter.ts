/**
 * The server of `zoocheck/protocol`: the state machine of src/protocol/machine, with the further
 * inputs and settings that this entry point accepts. No process uses them. With the inputs and
 * settings of a process, it takes the steps of a process.
 */
import type { ServerId } from "../base/ensemble.ts"
import { epochMax } from "../base/zxid.ts"
import type { Heartbeats } from "./machine/heartbeats.ts"
import type { Configuration, VersionedConfiguration } from "./machine/membership.ts"
import { type Draft, update } from "./machine/draft.ts"
import { awaitsDisk, handsOver, isWithdrawn, leads, type RoleSettings as ProcessRoleSettings } from "./machine/roles.ts"
import type { Rules } from "./machine/rules.ts"
import { machineOf, take as takeAsProcess } from "./machine/server.ts"
import * as steps from "./machine/steps.ts"
import type {
  ElectionMove,
  Input as ProcessInput,
  Output,
  Recovered,
  SetTimer,
  Settings as ProcessSettings,
  State as ProcessState,
  StepResult as ProcessStep,
} from "./machine/state.ts"
import type { Input as ZabInput } from "./zookeeper/zab/state.ts"
import { createZab, type Zab } from "./zookeeper/zab/zab.ts"

/** Conclusions that a process draws itself, from connections, timers and transactions. */
type Conclusion =
  /**
   * This learner has lost its leader: the leader is unreachable, has refused this server, or has
   * resigned. `why` is for the log.
   */
  | { readonly _tag: "LeaderLost"; readonly why?: string }
  /** This leader has lost the connection to a learner. */
  | { readonly _tag: "LearnerLost"; readonly learner: ServerId }
  /**
   * This leader must resign, usually because it has no quorum of connected followers. `why` is for
   * the log.
   */
  | { readonly _tag: "QuorumLost"; readonly why?: string }
  /** This leader, or the leader of this learner, has named the server that leads next. */
  | { readonly _tag: "SuccessorNamed"; readonly leader: ServerId }
  /** The configuration that this server must use has changed. */
  | { readonly _tag: "Configured"; readonly configuration: Configuration }
  /** This configuration is committed. */
  | { readonly _tag: "Committed"; readonly configuration: Pick<VersionedConfiguration, "ensemble" | "version"> }
  /** @deprecated A leader that stops or hands over sets the timer `role`. */
  | { readonly _tag: "TimePassed"; readonly timer: "shutdown" }

/** Inputs of a server: those of a process, and short cuts for them. */
export type Input = ProcessInput | Conclusion

/** The time limits of roles, in ms, and two switches that processes do not have. */
export type RoleSettings = ProcessRoleSettings & {
  /**
   * False if the server does not remember notifications to shorten elections. (default: true)
   * @deprecated No process has this switch. Leave it out.
   */
  readonly remembersVotes?: boolean
  /**
   * A leader of this election round does not resign, unless its epoch has no zxid left.
   * @deprecated No process has this switch. Leave it out.
   */
  readonly lastRound?: number
}

/** The settings of a server. */
export type Settings = Omit<ProcessSettings, "role"> & { readonly role: RoleSettings }

/** @deprecated No step reads these fields. Most of them repeat `rolePhase` and `stop`. */
type FormerFields = {
  readonly leaving: boolean
  readonly isWithdrawn: boolean
  readonly end: { readonly isPausing: boolean; readonly isHandingOver: boolean }
  readonly shutdown: "none" | "synchronizing" | "waiting" | "handingOver" | "ready"
  readonly transfer?: { readonly to: ServerId | undefined } | undefined
  /** `freeSince` is the beat at which `told.isFree` has last changed. */
  readonly heartbeats?: { readonly freeSince: number } | undefined
}

/** @deprecated No step sets this timer. Programs that name it still compile. */
type FormerTimer = Omit<SetTimer, "timer"> & { readonly timer: "shutdown" }

/** @deprecated `why` repeats that of the task `SaveTree`. */
type FormerRepair = Extract<Output, { _tag: "Repair" }> & { readonly why?: string }

/** The state of a running server. */
export type State = ProcessState & FormerFields

/** The next state of a server, its outputs in their order, and the name of the step's first action. */
export type StepResult = Omit<ProcessStep, "state" | "outputs" | "moves"> & {
  readonly state: State
  readonly outputs: readonly (Exclude<Output, { _tag: "Repair" }> | FormerRepair | FormerTimer)[]
  readonly moves?: readonly (ElectionMove & { readonly state: State })[] | undefined
}

const shutdowns = { none: "none", requested: "synchronizing", closing: "waiting", ready: "ready" } as const

/** The steps keep unknown fields, so `now` has the value of the state before. */
const withFreeSince = (now: Heartbeats & { readonly freeSince?: number }, before: Heartbeats | undefined) => ({
  ...now,
  freeSince: now.told?.isFree === before?.told?.isFree ? (now.freeSince ?? 0) : now.beats,
})

const withFormerFields = ({ heartbeats, ...state }: ProcessState, before: ProcessState | undefined): State => {
  const { rolePhase: phase, stop, end } = state
  const to = phase._tag === "Draining" ? phase.wanted : end.successor
  const former = {
    leaving: awaitsDisk(state),
    isWithdrawn: isWithdrawn(state),
    end: { ...end, isPausing: phase._tag === "Pausing", isHandingOver: phase._tag === "HandingOver" },
    shutdown: phase._tag === "HandingOver" ? "handingOver" : phase._tag === "Draining" ? "waiting" : shutdowns[stop],
    transfer: handsOver(state) && stop === "none" ? { to } : undefined,
  } as const
  return { ...state, ...former, ...(heartbeats && { heartbeats: withFreeSince(heartbeats, before?.heartbeats) }) }
}

const resultOf = (result: ProcessStep, before?: ProcessState): StepResult => {
  const adapted = (state: ProcessState): State =>
    state === before && "shutdown" in state ? (state as State) : withFormerFields(state, before)
  const moves = result.moves?.map((move) => ({ ...move, state: adapted(move.state) }))
  const outputs = result.outputs.map((output) =>
    output._tag === "Repair" && output.task._tag === "SaveTree" ? { ...output, why: output.task.why } : output,
  )
  return { ...result, state: adapted(result.state), outputs, moves }
}

/** The state machine of a server. */
export type Server = {
  /**
   * Takes the first step of a server that has read its disk: the server begins to look for a
   * leader.
   */
  readonly start: (settings: Settings, recovered: Recovered) => StepResult
  /** Applies one input to a server's state. */
  readonly step: (state: ProcessState, input: Input) => StepResult
}

const settingsIn = (state: ProcessState): RoleSettings => state.end.settings

/** The inputs that a Zab with other rules can have; see `ZabPartInput`. */
const ofOtherZab: ReadonlySet<string> = new Set(["Flushed", "Apply"])

const take = (step: Draft, input: Input): void => {
  const { role } = step.state.zab
  switch (input._tag) {
    case "LeaderLost":
      return steps.leaveLeader(step, input.why ?? "lost its leader")
    case "LearnerLost":
      return role === "LEADING"
        ? takeAsProcess(step, { _tag: "ConnectionLost", other: input.learner, why: "", isReplaced: false })
        : undefined
    case "QuorumLost":
      return steps.resign(step, input.why ?? "lost its quorum")
    case "SuccessorNamed":
      return role === "LOOKING" ? undefined : steps.nameSuccessor(step, input.leader)
    case "Configured":
      return steps.configure(step, input.configuration)
    case "Committed":
      return steps.committed(step, input.configuration)
    case "TimePassed":
      if (input.timer !== "shutdown") return takeAsProcess(step, input)
      return leads(step.state) ? takeAsProcess(step, { ...input, timer: "role" }) : undefined
    default:
      return ofOtherZab.has(input._tag) ? void steps.runZab(step, input as ZabInput) : takeAsProcess(step, input)
  }
}

/** Takes an input without the decisions that depend on earlier notifications. */
const takeAndForget = (step: Draft, input: Input): void => {
  const { peers, zab } = step.state
  if (input._tag === "PeerDisconnected" || input._tag === "PeerUnreachable") return
  const promised = input._tag === "Received" && "acceptedEpoch" in input.packet ? input.packet.acceptedEpoch : epochMax
  if (input._tag === "Notified") {
    steps.hearConfiguration(step, input.notification.from, input.notification.notification)
    if (!isWithdrawn(step.state)) steps.elect(step, input.notification)
  } else if (input._tag === "Received" && promised < epochMax && zab.role === "LEADING" && !awaitsDisk(step.state))
    steps.runZab(step, input)
  else take(step, input)
  update(step, { peers, isSuccessor: false })
}

/** Creates the state machine for a set of rules. `zab` is the part between two elections. */
export const createServer = (rules: Rules, zab: Zab = createZab(rules.zab)): Server => {
  const handle = (step: Draft, input: Input): void =>
    (settingsIn(step.state).remembersVotes === false ? takeAndForget : take)(step, input)
  const { start, step } = machineOf(rules, zab, handle)
  // A resignation is the last part of a step. If the disk is never idle, it only adds outputs and
  // sets `rolePhase`, which can be undone.
  const staying = machineOf({ ...rules, mayLeave: () => false }, zab, (draft, input: Input) => {
    const { rolePhase } = draft.state
    handle(draft, input)
    const resignation = draft.outputs.findIndex(({ _tag }) => _tag === "RoleEnds")
    if (resignation < 0) return
    draft.outputs.length = resignation
    update(draft, { rolePhase })
  })
  const stays = (state: ProcessState, input: Input): boolean =>
    state.election.clock >= (settingsIn(state).lastRound ?? Number.POSITIVE_INFINITY) &&
    state.zab.role === "LEADING" &&
    !awaitsDisk(state) &&
    input._tag !== "Propose"
  return {
    start: (settings, recovered) => resultOf(start(settings, recovered)),
    step: (state, input) => resultOf((stays(state, input) ? staying.step : step)(state, input), state),
  }
}
