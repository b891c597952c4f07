/**
 * The server of `zoocheck/protocol`: the state machine of src/protocol/machine, with the further
 * inputs and settings that this entry point accepts. No process uses them. With the inputs and
 * settings of a process, it takes the steps of a process.
 */
import type { ServerId } from "../base/ensemble.ts"
import { epochMax } from "../base/zxid.ts"
import type { Configuration, VersionedConfiguration } from "./machine/membership.ts"
import type { RoleSettings as ProcessRoleSettings } from "./machine/roles.ts"
import type { Rules } from "./machine/rules.ts"
import { machineOf, take as takeAsProcess } from "./machine/server.ts"
import * as steps from "./machine/steps.ts"
import type {
  Input as ProcessInput,
  Recovered,
  Settings as ProcessSettings,
  State,
  StepResult,
} from "./machine/state.ts"
import type { Input as ZabInput } from "./zab/state.ts"
import { createZab, type Zab } from "./zab/zab.ts"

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

/** The state machine of a server. */
export type Server = {
  /**
   * Takes the first step of a server that has read its disk: the server begins to look for a
   * leader.
   */
  readonly start: (settings: Settings, recovered: Recovered) => StepResult
  /** Applies one input to a server's state. */
  readonly step: (state: State, input: Input) => StepResult
}

const settingsIn = (state: State): RoleSettings => state.end.settings

/** The inputs that a Zab with other rules can have; see `ZabPartInput`. */
const ofOtherZab: ReadonlySet<string> = new Set(["Flushed", "Apply"])

const take = (step: steps.Draft, input: Input): void => {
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
    default:
      return ofOtherZab.has(input._tag) ? void steps.runZab(step, input as ZabInput) : takeAsProcess(step, input)
  }
}

/** Takes an input without the decisions that depend on earlier notifications. */
const takeAndForget = (step: steps.Draft, input: Input): void => {
  const { peers, leaving, isWithdrawn, zab } = step.state
  if (input._tag === "PeerDisconnected" || input._tag === "PeerUnreachable") return
  const promised = input._tag === "Received" && "acceptedEpoch" in input.packet ? input.packet.acceptedEpoch : epochMax
  if (input._tag === "Notified") {
    steps.hearConfiguration(step, input.notification.from, input.notification.notification)
    if (!isWithdrawn) steps.elect(step, input.notification)
  } else if (input._tag === "Received" && promised < epochMax && zab.role === "LEADING" && !leaving)
    steps.runZab(step, input)
  else take(step, input)
  steps.update(step, { peers, isSuccessor: false })
}

/** Creates the state machine for a set of rules. `zab` is the part between two elections. */
export const createServer = (rules: Rules, zab: Zab = createZab(rules.zab)): Server => {
  const handle = (step: steps.Draft, input: Input): void =>
    (settingsIn(step.state).remembersVotes === false ? takeAndForget : take)(step, input)
  const { start, step } = machineOf(rules, zab, handle)
  // A resignation is the last part of a step. If the disk is never idle, it only adds outputs and
  // sets `leaving`, which can be undone.
  const staying = machineOf({ ...rules, mayLeave: () => false }, zab, (draft, input: Input) => {
    handle(draft, input)
    const resignation = draft.outputs.findIndex(({ _tag }) => _tag === "RoleEnds")
    if (resignation < 0) return
    draft.outputs.length = resignation
    steps.update(draft, { leaving: false })
  })
  const stays = (state: State, input: Input): boolean =>
    state.election.clock >= (settingsIn(state).lastRound ?? Number.POSITIVE_INFINITY) &&
    state.zab.role === "LEADING" &&
    !state.leaving &&
    input._tag !== "Propose"
  return { start, step: (state, input) => (stays(state, input) ? staying.step : step)(state, input) }
}
