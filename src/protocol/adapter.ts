/**
 * The server of `zoocheck/protocol`: the state machine of src/protocol/server, with further inputs
 * and settings that no process uses. Without these, it takes the same steps as a process.
 */
import type { ServerId } from "../base/ensemble.ts"
import { epochMax } from "../base/zxid.ts"
import type { RoleSettings as ProcessRoleSettings } from "./extensions/border.ts"
import { drains, type HandOver, handsOver } from "./extensions/handover/state.ts"
import { leaderLost } from "./extensions/heartbeats/heartbeats.ts"
import type { Heartbeats } from "./extensions/heartbeats/state.ts"
import { isUnderRepair, type PossiblyNew, type UnderRepair } from "./extensions/repair/state.ts"
import type { Draft } from "./server/draft.ts"
import { take as takeAsProcess } from "./server/order.ts"
import type { Rules } from "./server/rules.ts"
import { createZab, machineOf } from "./server/server.ts"
import type {
  ElectionMove,
  Input as ProcessInput,
  Output,
  Recovered,
  Settings as ProcessSettings,
  State as ProcessState,
  StepResult as ProcessStep,
} from "./server/state.ts"
import { hearConfiguration } from "./zookeeper/peer/ports.ts"
import { acceptsWrites, active, awaitsDisk, isWithdrawn, leads } from "./zookeeper/peer/roles.ts"
import { type RolePhase, type SetTimer, setTimer } from "./zookeeper/peer/state.ts"
import * as steps from "./zookeeper/peer/steps.ts"
import type { Configuration, VersionedConfiguration } from "./zookeeper/reconfiguration/membership.ts"
import type { Input as ZabInput } from "./zookeeper/zab/state.ts"
import type { Zab } from "./zookeeper/zab/zab.ts"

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

/**
 * Inputs of a server: those of a process, and short cuts for them. As a leader, this server sends no
 * notices for early commits, because they need the cooperation of the service for clients.
 */
export type Input =
  | Exclude<ProcessInput, { readonly _tag: "NoticeRequested" | "HeartbeatReceived" }>
  | WithFormerStatus<Extract<ProcessInput, { readonly _tag: "HeartbeatReceived" }>>
  | Conclusion

/** @deprecated No server sets this field. Read `handicap`. */
type FormerStatus = { readonly isAside?: boolean | undefined }

type WithFormerStatus<Message> = Message & { readonly heartbeat: FormerStatus }

/** @deprecated These fields are always 0, empty or missing. */
type FormerCounters = {
  readonly abstainsMs: number
  readonly heartbeats?:
    | {
        readonly told: FormerStatus | undefined
        readonly failures?: { readonly asideBeats: number; readonly unable?: readonly ServerId[] }
      }
    | undefined
  readonly repair?:
    | PossiblyNew
    | (UnderRepair & { readonly silentPolls: Readonly<Record<ServerId, number>> })
    | undefined
  readonly identity?: { readonly unheard?: readonly ServerId[] | undefined } | undefined
}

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

/**
 * The state of a server: the fields of `PeerState`, and those of each extension.
 *
 * Two phases of `handOver` also appear in other fields: `Draining` in
 * `rolePhase`, and `Trial` in `trial`. Their timer has the name `role` here.
 */
export type MachineState = Omit<ProcessState, "rolePhase" | "repair"> &
  FormerCounters & {
    readonly rolePhase: RolePhase | Extract<HandOver, { _tag: "Draining" }>
    /** @deprecated Read `handOver`. */
    readonly trial?: Omit<Extract<HandOver, { _tag: "Trial" }>, "_tag"> | undefined
    /** @deprecated Read `isAppointed`. */
    readonly isSuccessor: boolean
  }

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
export type State = MachineState & FormerFields

/** The next state of a server, its outputs in their order, and the name of the step's first action. */
export type StepResult = Omit<ProcessStep, "state" | "outputs" | "moves"> & {
  readonly state: State
  readonly outputs: readonly (
    | Exclude<Output, { _tag: "Repair" | "Heartbeat" } | SetTimer<"handOver">>
    | WithFormerStatus<Extract<Output, { _tag: "Heartbeat" }>>
    | FormerRepair
    | FormerTimer
  )[]
  readonly moves?: readonly (Omit<ElectionMove, "state"> & { readonly state: State })[] | undefined
}

const shutdowns = { none: "none", requested: "synchronizing", closing: "waiting", ready: "ready" } as const

/** Adds the deprecated fields. Steps keep unknown fields, so `now.freeSince` is that of the state before. */
const formerHeartbeats = (
  { failures, ...now }: Heartbeats & { readonly freeSince?: number },
  before: Heartbeats | undefined,
) => ({
  ...now,
  ...(failures && { failures: { ...failures, asideBeats: 0 } }),
  freeSince: now.told?.isFree === before?.told?.isFree ? (now.freeSince ?? 0) : now.beats,
})

const withFormerFields = (
  { heartbeats, ...state }: ProcessState,
  before: Pick<ProcessState, "heartbeats"> | undefined,
): State => {
  const { handOver, stop, end, repair } = state
  const phase = handOver?._tag === "Draining" && drains(state) ? handOver : state.rolePhase
  const to = phase._tag === "Draining" ? phase.wanted : end.successor
  const former = {
    rolePhase: phase,
    trial:
      handOver?._tag === "Trial"
        ? { successor: handOver.successor, asked: handOver.asked, passed: handOver.passed }
        : undefined,
    isSuccessor: state.isAppointed,
    abstainsMs: 0,
    repair: isUnderRepair(repair) ? { ...repair, silentPolls: {} } : repair,
    leaving: awaitsDisk(state),
    isWithdrawn: isWithdrawn(state),
    end: { ...end, isPausing: phase._tag === "Pausing", isHandingOver: phase._tag === "HandingOver" },
    shutdown: phase._tag === "HandingOver" ? "handingOver" : phase._tag === "Draining" ? "waiting" : shutdowns[stop],
    transfer: handsOver(state) && stop === "none" ? { to } : undefined,
  } as const
  return { ...state, ...former, heartbeats: heartbeats && formerHeartbeats(heartbeats, before?.heartbeats) }
}

const withPhaseOfPeer = (state: MachineState | ProcessState): ProcessState =>
  state.rolePhase._tag === "Draining" ? { ...state, rolePhase: active } : (state as ProcessState)

const resultOf = (result: ProcessStep, before?: MachineState | ProcessState): StepResult => {
  const adapted = (state: ProcessState): State =>
    state === before && "shutdown" in before ? (before as State) : withFormerFields(state, before)
  const moves = result.moves?.map((move) => ({ ...move, state: adapted(move.state) }))
  const outputs = result.outputs.map((output) => {
    if (output._tag === "SetTimer" && output.timer === "handOver") return setTimer("role", output.afterMs)
    return output._tag === "Repair" && output.task._tag === "SaveTree" ? { ...output, why: output.task.why } : output
  })
  return { ...result, state: adapted(result.state), outputs, moves }
}

/** A field that programs may leave out, and may also read without a check. */
// oxlint-disable-next-line typescript/no-explicit-any -- No other type allows both.
type Unchecked<Name extends string> = { readonly [name in Name]?: any }

type Follow = Extract<ZabInput, { _tag: "Follow" }>

/** The same as `StrictZabInput`, but `ensembleId` can be read without a check. Only server state machines set it. */
export type ExportedZabInput =
  | Exclude<ZabInput, Follow>
  | (Omit<Follow, "info"> & {
      readonly info?: (Omit<NonNullable<Follow["info"]>, "ensembleId"> & Unchecked<"ensembleId">) | undefined
    })

/** The state machine of a server. */
export type Server = {
  /**
   * Takes the first step of a server that has read its disk: the server begins to look for a
   * leader.
   */
  readonly start: (settings: Settings, recovered: Recovered) => StepResult
  /** Applies one input to a server's state. A wrapper may accept only `MachineState`. */
  step(
    this: void,
    state: MachineState | (ProcessState & Unchecked<"isSuccessor" | "abstainsMs">),
    input: Input,
  ): StepResult
}

const settingsIn = (state: ProcessState): RoleSettings => state.end.settings

/** The inputs that a Zab with other rules can have; see `ZabPartInput`. */
const ofOtherZab: ReadonlySet<string> = new Set(["Flushed", "Apply"])

const take = (step: Draft, input: Input): void => {
  const { role } = step.state.zab
  switch (input._tag) {
    case "LeaderLost":
      if (role !== "FOLLOWING") return
      leaderLost(step, step.state.zab.leader)
      return step.endRole("LeaderLost", input.why ?? "lost its leader")
    case "LearnerLost":
      return role === "LEADING"
        ? takeAsProcess(step, { _tag: "ConnectionLost", other: input.learner, why: "", isReplaced: false })
        : undefined
    case "QuorumLost":
      return role === "LEADING" ? step.endRole("QuorumLost", input.why ?? "lost its quorum") : undefined
    case "SuccessorNamed":
      return role === "LOOKING" ? undefined : steps.nameSuccessor(step, input.leader)
    case "Configured":
      return steps.configure(step, input.configuration)
    case "Committed":
      return steps.committed(step, input.configuration)
    case "TimePassed":
      if (input.timer !== "shutdown" && input.timer !== "role") return takeAsProcess(step, input)
      if (input.timer === "shutdown" && !leads(step.state)) return
      return takeAsProcess(step, {
        ...input,
        timer: step.state.handOver && acceptsWrites(step.state) ? "handOver" : "role",
      })
    default:
      return ofOtherZab.has(input._tag) ? void steps.runZab(step, input as ZabInput) : takeAsProcess(step, input)
  }
}

/** Takes an input without the decisions that depend on earlier notifications. */
const takeAndForget = (step: Draft, input: Input): void => {
  const { peers, zab } = step.state
  // Heartbeats are off too, because they need the remembered notification that announces them.
  if (input._tag === "PeerDisconnected" || input._tag === "PeerUnreachable" || input._tag === "Beat") return
  const promised = input._tag === "Received" && "acceptedEpoch" in input.packet ? input.packet.acceptedEpoch : epochMax
  if (input._tag === "Notified") {
    hearConfiguration(step, input.notification.from, input.notification.notification)
    if (!isWithdrawn(step.state)) steps.elect(step, input.notification)
  } else if (input._tag === "Received" && promised < epochMax && zab.role === "LEADING" && !awaitsDisk(step.state))
    steps.runZab(step, input)
  else take(step, input)
  step.set({ peers, isAppointed: false })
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
    draft.set({ rolePhase })
  })
  const stays = (state: ProcessState, input: Input): boolean =>
    state.election.clock >= (settingsIn(state).lastRound ?? Number.POSITIVE_INFINITY) &&
    state.zab.role === "LEADING" &&
    !awaitsDisk(state) &&
    input._tag !== "Propose"
  return {
    start: (settings, recovered) => resultOf(start(settings, recovered)),
    step: (given, input) => {
      const state = withPhaseOfPeer(given)
      return resultOf((stays(state, input) ? staying.step : step)(state, input), given)
    },
  }
}
