/** The state of one member of an ensemble, its inputs and its outputs. */
import type { Member, ServerId } from "../../../base/ensemble.ts"
import {
  actions as electionActions,
  type Input as ElectionInput,
  type Output as ElectionOutput,
  type Settings as ElectionSettings,
  type State as ElectionState,
} from "../election/election.ts"
import type {
  Configuration,
  ConfigurationReader,
  Members,
  VersionedConfiguration,
} from "../reconfiguration/membership.ts"
import type { HeldSnapshot } from "../zab/arrival.ts"
import type { Packet, Txn } from "../zab/packet.ts"
import {
  actions as zabActions,
  type Input as ZabInput,
  type Output as ZabOutput,
  type Settings as ZabSettings,
  type State as ZabState,
} from "../zab/state.ts"

/** The time limits of roles, in ms. */
export type RoleSettings = {
  /** The time in which a leader must finish the discovery, and then the synchronization. */
  readonly initLimitMs: number
  /**
   * The first pause of a learner whose roles end early, except for its first role. Each further
   * pause is twice as long, up to the longest.
   */
  readonly firstPauseMs: number
  readonly longestPauseMs: number
  /** The duration after which a role counts as stable. It then ends without a pause. */
  readonly settledMs: number
  /**
   * The longest random delay of an observer, so that observers do not all reconnect at once.
   * (Apache: Observer.waitForObserverElectionDelay.)
   */
  readonly observerDelayMs: number
  /**
   * The time without a leader after which the server accepts read-only clients; null if it never
   * does.
   */
  readonly readOnlyAfterMs: number | null
}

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
 * The phases in which a role ends. Each can be skipped, and `leave` returns to `Active`.
 *
 *   leader:   Active ──► HandingOver ──► AwaitingDisk
 *   learner:  Active ──►   Pausing   ──► AwaitingDisk
 */
export type RolePhase =
  /** Also the phase of a server without a role. */
  | { readonly _tag: "Active" }
  /** The leader has named its successor, and sends its last packets. `why` is for the log. */
  | { readonly _tag: "HandingOver"; readonly why: string }
  | { readonly _tag: "Pausing" }
  /**
   * The server ignores the quorum port until its disk is idle. It can withdraw meanwhile: it closes
   * its connections, and answers no notification. The plain peer never does.
   */
  | { readonly _tag: "AwaitingDisk"; readonly isWithdrawn: boolean }

/** The values of a server on which the end of its role depends. */
export type RoleEnd = {
  readonly settings: RoleSettings
  /**
   * True if the last regular check for a quorum has found none. Only a leader that synchronizes its
   * learners waits for a second check.
   */
  readonly lackedQuorum: boolean
  /** The pause of this learner if its role ends before `settledMs`. */
  readonly pauseMs: number
  /** The next leader, if there is no need for an election. */
  readonly successor: ServerId | undefined
}

/** The role in which a server serves clients. */
export type ServingMode = "leader" | "follower" | "observer" | "read-only"

/** The state of a running server. */
export type State = {
  readonly election: ElectionState
  readonly zab: ZabState
  /** The number of disk tasks that are not finished. */
  readonly unfinishedTasks: number
  readonly rolePhase: RolePhase
  readonly end: RoleEnd
  /** True if this server has its role without a round of votes. */
  readonly isAppointed: boolean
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
  /** True while this server has no leader, and serves read-only clients. */
  readonly isReadOnly: boolean
}

/**
 * The timers of a server, beside that of the election:
 *
 * - `role`: the limit of the present `RolePhase`
 * - `members`: attempts to find a leader with the configuration of another server, and the pauses
 *   between them
 * - `readOnly`: the time without a leader after which read-only clients are served
 */
export type TimerName = "role" | "members" | "readOnly"

/**
 * Starts a timer, or restarts it. It ends after `afterMs` and an additional random time of at most
 * `randomMs`.
 */
export type SetTimer<Name = TimerName> = {
  readonly _tag: "SetTimer"
  readonly timer: Name
  readonly afterMs: number
  readonly randomMs: number
}

/** The output that starts a timer. */
export const setTimer = <Name extends string>(timer: Name, afterMs: number, randomMs = 0): SetTimer<Name> => ({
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

/** A notification with its sender. */
export type ReceivedVote = Extract<ElectionInput, { _tag: "Received" }>

/** Inputs of a server. With `Appointed`, it follows a known leader without an election. */
export type Input =
  | Extract<ElectionInput, { _tag: "TimerEnded" } | { _tag: "Appointed" }>
  /** A notification has arrived at the election port. */
  | { readonly _tag: "Notified"; readonly notification: ReceivedVote }
  /** A timer of the output `SetTimer` has ended. */
  | { readonly _tag: "TimePassed"; readonly timer: TimerName }
  /**
   * Half a tick has passed. A leader then sends PING to its learners, and checks its quorum.
   * (Apache: Leader.lead.)
   */
  | { readonly _tag: "HalfTick" }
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
  /**
   * The role of this server ends. A server that has served clients stops in the same step.
   * `Disconnect` follows at once, or after a pause or the tasks of the disk. `why` is for the log,
   * and `reason` is a name for programs, which only other implementations may leave out.
   */
  | { readonly _tag: "RoleEnds"; readonly reason?: string; readonly why: string }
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
   * Reads from the log what a learner lacks. The next input about this learner is `LogRead`, with
   * the same packet.
   */
  | {
      readonly _tag: "ReadLog"
      readonly learner: ServerId
      readonly packet: Extract<Packet, { readonly _tag: "ACKEPOCH" }>
    }

/**
 * The names of a server's steps: the actions of the modules Election and Synchronization in the
 * specification, `Start`, and `Configure`, which adopts a new configuration.
 */
export const actions = [...new Set([...electionActions, ...zabActions, "Start", "Configure"] as const)]

export type Action = (typeof actions)[number]

/**
 * The next state, and the outputs in their order. One input can cause several actions: a leader
 * loses a learner, resigns, and follows its successor. `action` is the first one.
 */
export type StepResult = { readonly state: State; readonly outputs: readonly Output[]; readonly action: Action }
