/**
 * The interface of subjects: other implementations of parts of the protocol, which campaigns and
 * explorations run in a simulated ensemble. A JavaScript module exports an object for each part
 * that it implements. docs/implementations.md describes the interface.
 */
import type {
  Input as ElectionInput,
  Output as ElectionOutput,
  Settings as ElectionSettings,
  State as ElectionState,
} from "./zookeeper/election/election.ts"
import type { FullLogOutput, LogInput, LogOutput, LogRecovered, LogRequest, LogSettings } from "./log-part.ts"
import type { Output as OwnOutput } from "./server/state.ts"
import type { DiskTask } from "./zookeeper/zab/disk-task.ts"
import type { Txn } from "./zookeeper/zab/packet.ts"
import type {
  Input as ZabInput,
  Output as ZabOutput,
  Recovered,
  Settings as ZabSettings,
  State as ZabState,
} from "./zookeeper/zab/state.ts"
import type { Input as ServerInput, Settings as ServerSettings, State as ServerState } from "./adapter.ts"

/** The names of the parts. `follower` is the learner's half of Zab, and `log` any replicated log. */
export const partNames = ["election", "follower", "zab", "server", "log"] as const

export type PartName = (typeof partNames)[number]

/** The result of a call: the next state, and the outputs in their order. */
export type Answer<State, Output> = { readonly state: State; readonly outputs: readonly Output[] }

/**
 * A part of an implementation. Its state consists of the visible fields, if there are any, and of
 * the fields that it needs itself. Both functions must be pure: they return the same answer for the
 * same arguments, and never change them.
 */
export interface Part<Settings, Disk, State, Input, Output> {
  /**
   * Returns the state of a server that has started. `recovered` is the content of its disk;
   * undefined for an election.
   */
  start(settings: Settings, recovered: Disk): Answer<State, Output>
  /** Applies one input to a state. */
  step(state: State, input: Input): Answer<State, Output>
}

/**
 * The visible fields of an election. The first three are required, and more properties are checked
 * with the others.
 */
export type VisibleElection = Pick<ElectionState, "state" | "clock" | "vote"> &
  Partial<Pick<ElectionState, "waiting" | "received" | "outside">>

/** The visible fields of a server state machine. Only those of its election are required. */
export type VisibleServer = {
  readonly election: VisibleElection
  readonly zab?: Partial<Omit<ZabState, "settings">>
} & Partial<Omit<ServerState, "election" | "zab">>

/**
 * The outputs of a server state machine. With `Continue`, another implementation asks for an input as
 * its next one; zoocheck's servers never do.
 */
export type ServerOutput = OwnOutput | { readonly _tag: "Continue"; readonly input: ServerInput }

/** The inputs of an implementation of Zab. */
export type ZabPartInput =
  | Exclude<ZabInput, { readonly _tag: "WindowExtended" | "TruncationImpossible" }>
  /** The task `Flush` is done. */
  | { readonly _tag: "Flushed" }
  /** Applies one committed transaction. Only implementations with `appliesLater` get this input. */
  | { readonly _tag: "Apply" }

/**
 * The outputs of an implementation of Zab. The last two exist for implementations that are built
 * differently from zoocheck.
 */
export type ZabPartOutput =
  | Exclude<ZabOutput, { readonly _tag: "Do" }>
  | { readonly _tag: "Do"; readonly task: DiskTask | { readonly _tag: "Flush" } }
  /** Replaces the tree in memory, for example by a snapshot that is not on the disk yet. */
  | { readonly _tag: "Load"; readonly tree: readonly Txn[] }

/**
 * The inputs of a learner. When it loses its leader, it gets no input: for the next leader, it
 * starts again.
 */
export type FollowerInput = Exclude<
  ZabPartInput,
  { readonly _tag: "Lead" | "LeaveOffice" | "LeaveLeader" | "LearnerConnected" | "LearnerLost" | "Propose" | "Apply" }
>

/** The outputs of a learner. */
export type FollowerOutput = Exclude<ZabPartOutput, { readonly _tag: "SendSnapshot" | "Proposed" | "Close" }>

/**
 * The content of a learner's disk. `barred` is the epoch in which the learner has refused a TRUNC
 * since its last crash, because its snapshot contains later transactions; otherwise 0. In this
 * epoch, it reports zxid 0 to the leader, to get a snapshot.
 */
export type FollowerRecovered = Recovered & { readonly barred: number }

/**
 * The properties of an implementation that zoocheck cannot see in its steps. A part has them beside
 * its functions.
 */
export type Declared = {
  /**
   * True if the part accepts observers. Otherwise, all members of the simulated ensembles vote.
   * (default: false)
   */
  readonly supportsObservers?: boolean
  /**
   * True if the part accepts weights and groups. Otherwise, all quorums are majorities. (default:
   * false)
   */
  readonly supportsWeights?: boolean
  /**
   * The preferred leader among servers with equal histories. ZooKeeper prefers the server with the
   * highest id. (default: "highest")
   */
  readonly preferredId?: "highest" | "lowest"
  /**
   * True if committed transactions wait for `Apply` inputs, as for the CommitProcessor of Apache's
   * servers. (default: false)
   */
  readonly appliesLater?: boolean
  /**
   * True if the part `log` needs links like TCP connections. Otherwise, its messages can be lost,
   * repeated and reordered. (default: false)
   */
  readonly needsOrderedLinks?: boolean
  /** True if the part `log` needs clocks that run at the same rate, as leases do. (default: false) */
  readonly needsBoundedDrift?: boolean
  /** True if the part `log` delivers each proposal at most once. (default: false) */
  readonly deliversOnce?: boolean
  /** True if the part `log` accepts `Read`. (default: false) */
  readonly supportsReads?: boolean
  /** True if the part `log` accepts `Command` with `leader`. (default: false) */
  readonly supportsTransfers?: boolean
  /** True if the part `log` accepts `Command` with `voters`, and reports `Voters`. (default: false) */
  readonly supportsMembershipChanges?: boolean
  /** True if a removed server of the part `log` cannot become a voter again. (default: false) */
  readonly stopsRemovedServers?: boolean
  /** True if the part `log` handles `isDiskFailing`. (default: false) */
  readonly toleratesFailedSync?: boolean
  /** True if one server of the part `log` may lose all its files. (default: false) */
  readonly toleratesLostDisk?: boolean
}

export type ElectionPart<State extends VisibleElection = VisibleElection> = Part<
  ElectionSettings,
  undefined,
  State,
  ElectionInput,
  ElectionOutput
> &
  Declared

/** The simulation observes packets, disk and tree, so the state of a learner has no visible fields. */
export type FollowerPart<State = unknown> = Part<ZabSettings, FollowerRecovered, State, FollowerInput, FollowerOutput> &
  Declared

/** As for a learner, the state has no visible fields. */
export type ZabPart<State = unknown> = Part<ZabSettings, Recovered, State, ZabPartInput, ZabPartOutput> & Declared

export type ServerPart<State extends VisibleServer = VisibleServer> = Part<
  ServerSettings,
  Recovered,
  State,
  ServerInput,
  ServerOutput
> &
  Declared

/** A replicated log with its own messages and files. Its state has no visible fields. */
export type LogPart<State = unknown> = Part<LogSettings, LogRecovered, State, LogInput, LogOutput> & Declared

/** The type of the export `log` if it has reads, replies or operator commands. */
export type FullLogPart<State = unknown> = Part<
  LogSettings,
  LogRecovered,
  State,
  LogInput | LogRequest,
  FullLogOutput
> &
  Declared

/** The exports of a subject: at least one part. */
export type Subject = {
  readonly election?: ElectionPart
  readonly follower?: FollowerPart
  readonly zab?: ZabPart
  readonly server?: ServerPart
  readonly log?: LogPart
}
