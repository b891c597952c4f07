/** The state of one server of an ensemble, its inputs and its outputs. */
import type { Member, ServerId } from "../../base/ensemble.ts"
import type { Zxid } from "../../base/zxid.ts"
import {
  actions as electionActions,
  type Input as ElectionInput,
  type Output as ElectionOutput,
  type Settings as ElectionSettings,
  type State as ElectionState,
} from "../zookeeper/election/election.ts"
import type { Heartbeat, Origin } from "../zookeeper/election/notification.ts"
import type { Packet, Txn } from "../zookeeper/zab/packet.ts"
import {
  actions as zabActions,
  type Input as ZabInput,
  type Output as ZabOutput,
  type Recovered as ZabRecovered,
  type Settings as ZabSettings,
  type State as ZabState,
} from "../zookeeper/zab/state.ts"
import type { HeldSnapshot } from "../zookeeper/zab/arrival.ts"
import type { Confirmation } from "./confirmation.ts"
import type { Heartbeats } from "./heartbeats.ts"
import type { FoundIdentity, Identity } from "./identity.ts"
import type { Configuration, ConfigurationReader, Members, VersionedConfiguration } from "./membership.ts"
import type { Pacing } from "./pacing.ts"
import type { KnownCommit, Loss, Repair, RepairResult, RepairTask } from "./repair.ts"
import type { RoleEnd, RolePhase, RoleSettings, ServingMode, Stop } from "./roles.ts"
import type { Stalls } from "./stalls.ts"
import type { Bootstrap, Peers } from "./voting.ts"

/** The settings of a server. Only a reconfiguration changes them. */
export type Settings = {
  readonly election: ElectionSettings
  readonly zab: ZabSettings
  readonly role: RoleSettings
  /**
   * The known configurations at the start. Missing if the members never change, because
   * `reconfigEnabled` is false.
   */
  readonly members?: Members
  /** Needed only if the members can change. */
  readonly reader?: ConfigurationReader
}

/**
 * The content of the disk when a server starts. `loss` is missing if the files are complete.
 * Without `identity`, the server knows no ids of ensembles, like Apache's servers.
 */
export type Recovered = ZabRecovered & {
  readonly loss?: Loss | undefined
  readonly identity?: FoundIdentity | undefined
}

/** The state of a running server. */
export type State = {
  readonly election: ElectionState
  readonly zab: ZabState
  /** The number of disk tasks that are not finished. */
  readonly unfinishedTasks: number
  readonly rolePhase: RolePhase
  readonly end: RoleEnd
  /** The other servers, as this server knows them. */
  readonly peers: Peers
  /**
   * The time for which this server sends no notification, unless it hears from a quorum, in ms;
   * usually 0. See abstention.ts.
   */
  readonly abstainsMs: number
  /**
   * True if this server has its role without an election, because its leader has named the next
   * one.
   */
  readonly isSuccessor: boolean
  /**
   * The configuration for the next election, if it differs from the one that this server currently
   * uses.
   */
  readonly next: Configuration | undefined
  /** The known configurations; undefined if the members never change. */
  readonly members: Members | undefined
  readonly reader: ConfigurationReader | undefined
  /** The fuzzy snapshot that this learner holds back until NEWLEADER. */
  readonly held: HeldSnapshot | undefined
  /** The checks before the first role. */
  readonly founding: Bootstrap
  /** True while this server has no leader, and serves read-only clients. */
  readonly isReadOnly: boolean
  readonly stop: Stop
  /** The learners that this leader has synchronized after its last proposal. */
  readonly synchronizedLast: readonly ServerId[]
  /** The times for which this leader has waited without progress. */
  readonly stalls: Stalls
  /** Missing if this server has everything that it has promised or acknowledged. */
  readonly repair?: Repair | undefined
  /**
   * The id of the ensemble, and the origins of other servers. Missing if the server has started
   * without an identity.
   */
  readonly identity?: Identity | undefined
  /** Missing until this server has confirmed that it leads. */
  readonly confirmation?: Confirmation | undefined
  /** Missing until an established role has ended. */
  readonly knownCommit?: KnownCommit | undefined
  /** Missing until the first `Beat`. Without beats, a server behaves as ZooKeeper's do. */
  readonly heartbeats?: Heartbeats | undefined
  /** The messages of the election port since the last `Beat`. Missing until the first one. */
  readonly pacing?: Pacing | undefined
  /** Present while this leader and its learners try to connect to a successor; see hand-over.ts. */
  readonly trial?:
    | { readonly successor: ServerId; readonly asked: readonly ServerId[]; readonly passed: readonly ServerId[] }
    | undefined
}

/**
 * The timers of a server, beside that of the election:
 *
 * - `role`: the limit of the role's present phase, or the pause before the next role
 * - `founding`: the wait for members that are about to start
 * - `calls`: the next attempts to reach other servers
 * - `members`: attempts to find a leader with the configuration of another server, and the pauses
 *   between them
 * - `readOnly`: the time without a leader after which read-only clients are served
 * - `repair`: the next poll of a server under repair
 */
export const timerNames = ["role", "founding", "calls", "members", "readOnly", "repair"] as const

export type TimerName = (typeof timerNames)[number]

/**
 * Starts a timer, or restarts it. It ends after `afterMs` and an additional random time of at most
 * `randomMs`.
 */
export type SetTimer = {
  readonly _tag: "SetTimer"
  readonly timer: TimerName
  readonly afterMs: number
  readonly randomMs: number
}

/** The output that starts a timer. */
export const setTimer = (timer: TimerName, afterMs: number, randomMs = 0): SetTimer => ({
  _tag: "SetTimer",
  timer,
  afterMs,
  randomMs,
})

/** The output that sends a packet on the quorum port. */
export const sendPacket = (to: ServerId, packet: Packet): Output => ({
  _tag: "Zab",
  output: { _tag: "Send", to, packet },
})

/** The output that starts the timer of the election. */
export const electionTimer = (afterMs: number): Output => ({ _tag: "Election", output: { _tag: "SetTimer", afterMs } })

/**
 * Inputs of a server. Processes feed all of them, except `Appointed`, with which the observer of
 * the audit follows a known leader.
 */
export type Input =
  | Extract<ElectionInput, { _tag: "TimerEnded" } | { _tag: "Appointed" }>
  /**
   * A notification has arrived at the election port. `isEmpty` is true if this server's tree has
   * never had a node of a client.
   */
  | {
      readonly _tag: "Notified"
      readonly notification: Extract<ElectionInput, { _tag: "Received" }>
      readonly origin?: Origin | undefined
      readonly isEmpty?: boolean
    }
  /** The process must stop. It can end when the server answers with `ReadyToStop`. */
  | { readonly _tag: "StopRequested" }
  /** An operator asks this leader to hand over, to the server `to` or to any. */
  | { readonly _tag: "HandOverRequested"; readonly to: ServerId | undefined }
  /** The answer to `TrySuccessor`. `why` is the reason for a failure. */
  | { readonly _tag: "SuccessorTried"; readonly successor: ServerId; readonly why: string | undefined }
  /** `beatMs` have passed. `busyMs` is the longest step that the process expects. */
  | { readonly _tag: "Beat"; readonly busyMs: number }
  | { readonly _tag: "HeartbeatReceived"; readonly from: ServerId; readonly heartbeat: Heartbeat }
  /**
   * The service must know that this server still leads. The answer is `LeadConfirmed`, unless the
   * role ends first.
   */
  | { readonly _tag: "ConfirmationRequested" }
  /** An operator lets this server under repair vote, although intact servers are missing. */
  | { readonly _tag: "ContinueRequested" }
  | RepairResult
  /** A timer of the output `SetTimer` has ended. */
  | { readonly _tag: "TimePassed"; readonly timer: TimerName }
  /**
   * Half a tick has passed. A leader then checks its quorum, and sends PING to its learners.
   * `unloggedBytes` is the size of the transactions that wait for the disk. (Apache: Leader.lead.)
   */
  | { readonly _tag: "HalfTick"; readonly unloggedBytes?: number }
  /**
   * The answer to `AskStandalone`: the last zxids of the servers that run in standalone mode, by
   * id.
   */
  | { readonly _tag: "StandaloneFound"; readonly zxids: Readonly<Record<ServerId, Zxid>> }
  /**
   * The connection between the quorum ports of this server and `other` has ended. `why` is for the
   * log. If `isReplaced` is true, the learner has connected again already, and `LearnerConnected`
   * follows.
   */
  | { readonly _tag: "ConnectionLost"; readonly other: ServerId; readonly why: string; readonly isReplaced: boolean }
  /**
   * The answer to `ReadLog`. `txns` is undefined if the log does not contain all transactions that
   * the learner lacks.
   */
  | {
      readonly _tag: "LogRead"
      readonly learner: ServerId
      readonly packet: Extract<Packet, { readonly _tag: "ACKEPOCH" }>
      readonly txns: readonly Txn[] | undefined
    }
  /**
   * The connection between the election ports of this server and `peer` is open, or has ended, or
   * an attempt to open it has failed.
   */
  | { readonly _tag: "PeerConnected" | "PeerDisconnected" | "PeerUnreachable"; readonly peer: ServerId }
  /**
   * The log was truncated or replaced by a snapshot. `configuration` is the last one in the new
   * log; undefined if there is none.
   */
  | { readonly _tag: "LogReplaced"; readonly configuration: VersionedConfiguration | undefined }
  /**
   * A learner has connected to this leader in `role`. The configuration may list the learner in
   * another role, or not at all. If `role` is missing, the learner has the role that the
   * configuration lists.
   */
  | { readonly _tag: "LearnerConnected"; readonly learner: ServerId; readonly role?: Member["role"] }
  | Exclude<
      ZabInput,
      | { _tag: "Lead" }
      | { _tag: "Follow" }
      | { _tag: "LeaveLeader" }
      | { _tag: "LeaveOffice" }
      | { _tag: "LearnerConnected" }
      | { _tag: "LearnerLost" }
      | { _tag: "WindowExtended" }
    >

/** Outputs of a server, to be carried out in order. */
export type Output =
  /** An output for the election port or the election timer. */
  | { readonly _tag: "Election"; readonly output: Exclude<ElectionOutput, { _tag: "PutBack" }> }
  /**
   * An output for the quorum port, the disk or the tree. `isCommitted` repeats the mark of a
   * `Deliver`, but is false in the step in which the server leaves its role.
   */
  | { readonly _tag: "Zab"; readonly output: ZabOutput; readonly isCommitted?: boolean }
  /** Makes the quorum port accept learners, because this server has become leader. */
  | { readonly _tag: "AcceptLearners" }
  /** Connects to the leader that this server follows. */
  | { readonly _tag: "Connect"; readonly leader: number }
  /** Closes the connection to a follower that acknowledges nothing. `ConnectionLost` follows. */
  | { readonly _tag: "DropFollower"; readonly follower: ServerId; readonly why: string }
  /**
   * The role of this server ends. A server that has served clients stops in the same step.
   * `Disconnect` follows at once, or after a pause or the tasks of the disk. `why` is for the log.
   */
  | { readonly _tag: "RoleEnds"; readonly why: string }
  /**
   * Closes all connections of the quorum port, and stops the timer of the role, because the role
   * ends. `wasEstablished` is true if this server has led or followed in an established epoch.
   */
  | { readonly _tag: "Disconnect"; readonly wasEstablished: boolean }
  | SetTimer
  /**
   * Starts or stops the service for clients. In every mode except `read-only`, the epoch is
   * established.
   */
  | { readonly _tag: "Serve"; readonly mode: ServingMode; readonly epoch: number }
  | { readonly _tag: "StopServing" }
  /**
   * The process is about to end, so the service must read no more requests, and answer those that
   * it has.
   */
  | { readonly _tag: "StopReading" }
  /**
   * While `isCutOff` is true, this server serves in a role, but heartbeats show that it has no
   * working leader. The service decides when clients move. `Serve` ends this, too.
   */
  | { readonly _tag: "CutOff"; readonly isCutOff: boolean }
  /** Sends a heartbeat on the election port, if that is possible at once. */
  | { readonly _tag: "Heartbeat"; readonly to: ServerId; readonly heartbeat: Heartbeat }
  /**
   * Connects and logs in to the quorum port of another server, and closes the connection.
   * `SuccessorTried` follows, unless the role ends.
   */
  | { readonly _tag: "TrySuccessor"; readonly successor: ServerId }
  /** The answer to `HandOverRequested`, unless the hand-over begins. `why` is for the operator. */
  | { readonly _tag: "HandOverRefused"; readonly why: string }
  /** No later epoch was established at the time of the last `ConfirmationRequested`. */
  | { readonly _tag: "LeadConfirmed" }
  /** The process can end. This is the answer to `StopRequested`. */
  | { readonly _tag: "ReadyToStop" }
  /**
   * The members that this server knows, or their addresses, have changed. Its next notifications
   * may go to new members.
   */
  | { readonly _tag: "MembersChanged" }
  /**
   * This server leads or follows in an established epoch. All configurations in `members` that the
   * tree contains are committed.
   */
  | { readonly _tag: "Established"; readonly members?: Members | undefined }
  /**
   * Asks these servers within a time limit, in ms, if they run in standalone mode. The next input
   * about them is `StandaloneFound`.
   */
  | { readonly _tag: "AskStandalone"; readonly servers: readonly ServerId[]; readonly withinMs: number }
  /**
   * The election waits for a standalone server with newer data. This output is repeated, and must
   * be logged.
   */
  | { readonly _tag: "AwaitStandalone"; readonly server: ServerId; readonly zxid: Zxid }
  /** A task for the disk, in order with those of Zab. The input `LossCleared` follows `ClearLoss`. */
  | { readonly _tag: "Repair"; readonly task: RepairTask }
  /**
   * The process must stop this server, remove its files unless they have a node of a client, and
   * start it again. `why` is for the log.
   */
  | { readonly _tag: "StartAnew"; readonly why: string }
  /** Asks the leader for a transaction that changes nothing. */
  | { readonly _tag: "RequestTransaction" }
  /**
   * This server is under repair, and finds no quorum of intact servers. This output is repeated;
   * the operator must be told.
   */
  | { readonly _tag: "AwaitIntact" }
  /**
   * Reads from the log what a learner lacks. The next input about this learner is `LogRead`, with
   * the same packet.
   */
  | {
      readonly _tag: "ReadLog"
      readonly learner: ServerId
      readonly packet: Extract<Packet, { readonly _tag: "ACKEPOCH" }>
    }
  /**
   * Connects to the election port of another server, because this server's vote may have been lost
   * with the last connection.
   */
  | { readonly _tag: "Call"; readonly peer: ServerId }

/**
 * The names of a server's steps: the actions of the modules Election and Synchronization in the
 * specification, `Start`, and `Configure`, which adopts a new configuration.
 */
export const actions = [...new Set([...electionActions, ...zabActions, "Start", "Configure"] as const)]

export type Action = (typeof actions)[number]

/** The decisions of the fail-over that traces record beside the actions. They change no vote. */
export type Decision = "Report" | "LeaveRole" | "HandOver" | "HearHandOver" | "Greet"

/** The next state, and the outputs in their order. */
export type Change = { readonly state: State; readonly outputs: readonly Output[] }

/**
 * An action of the election, with the state after it, the notification that has caused it, and its
 * outputs.
 */
export type ElectionMove = {
  readonly action: Action | Decision
  readonly state: State
  readonly received: Extract<ElectionInput, { _tag: "Received" }> | undefined
  readonly outputs: readonly ElectionOutput[]
}

/**
 * One input can cause several actions: a leader loses a learner, resigns, and follows its
 * successor. `action` is the first one. `moves` has those of the election, for traces and the log.
 */
export type StepResult = Change & { readonly action: Action; readonly moves?: readonly ElectionMove[] | undefined }

/**
 * A step, with the state before it and its input. Both are undefined for the first step, which
 * starts the server.
 */
export type Step = StepResult & { readonly before: State | undefined; readonly input: Input | undefined }

/** The state machine of a server. */
export type Server<Given = Input> = {
  /**
   * Takes the first step of a server that has read its disk: the server begins to look for a
   * leader.
   */
  readonly start: (settings: Settings, recovered: Recovered) => StepResult
  /** Applies one input to a server's state. */
  readonly step: (state: State, input: Given) => StepResult
}
