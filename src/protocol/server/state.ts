/** The state of a server state machine, its inputs and its outputs: those of the peer, and those of each extension. */
import type { ServerId } from "../../base/ensemble.ts"
import type * as Bootstrap from "../extensions/bootstrap/bootstrap.ts"
import type { Decision, PeerView, RoleSettings } from "../extensions/border.ts"
import type * as Digests from "../extensions/digests/digests.ts"
import type * as EarlyCommit from "../extensions/early-commit/early-commit.ts"
import type * as HandOver from "../extensions/handover/state.ts"
import type * as Heartbeats from "../extensions/heartbeats/state.ts"
import type * as Holds from "../extensions/holds/holds.ts"
import type * as Identity from "../extensions/identity/state.ts"
import type * as Leases from "../extensions/leases/leases.ts"
import type { Origin } from "../extensions/messages.ts"
import type * as QuickElection from "../extensions/quick-election/quick-election.ts"
import type * as Repair from "../extensions/repair/state.ts"
import type * as Stalls from "../extensions/stalls/stalls.ts"
import type { Output as ElectionOutput } from "../zookeeper/election/election.ts"
import type * as Peer from "../zookeeper/peer/state.ts"
import type { Recovered as ZabRecovered } from "../zookeeper/zab/state.ts"

/** The settings of a server. Only a reconfiguration changes them. */
export type Settings = Peer.Settings & { readonly role: RoleSettings }

/**
 * The content of the disk when a server starts. `loss` is missing if the files are complete.
 * Without `identity`, the server knows no ids of ensembles, like Apache's servers.
 */
export type Recovered = ZabRecovered & {
  readonly loss?: Repair.Loss | undefined
  readonly identity?: Identity.FoundIdentity | undefined
  /** True if an operator has declared the server as new, so that it founds an ensemble with any quorum. */
  readonly isInitialized?: boolean | undefined
  /** The last commit that an earlier process of this server has recorded. */
  readonly knownCommit?: Repair.KnownCommit | undefined
  /** True if that process had a copy of a leader's tree, which no quorum had confirmed. */
  readonly hasCopiedTree?: boolean | undefined
}

/** The state of a running server. */
export type State = PeerView &
  Repair.Own &
  Identity.Own &
  Bootstrap.Own &
  Digests.Own &
  Leases.Own &
  Holds.Own &
  EarlyCommit.Own &
  Heartbeats.Own &
  HandOver.Own &
  Stalls.Own

/** The timers of the peer and of the extensions, beside that of the election. */
export const timerNames = ["role", "calls", "members", "readOnly", "repair", "handOver"] as const

export type TimerName = (typeof timerNames)[number]

/** The disk tasks of the extensions. They run in order with those of Zab. */
export type RepairTask = Identity.Task | Repair.Task

/** The results of these tasks. */
export type RepairResult = Extract<Input, { _tag: "IdentityStored" | "LossCleared" }>

/**
 * Inputs of a server. Processes feed all of them, except `Appointed`, with which the observer of
 * the audit follows a known leader.
 */
export type Input =
  | Exclude<Peer.Input, { _tag: "Notified" | "HalfTick" | "TimePassed" }>
  /**
   * A notification has arrived at the election port. `isEmpty` is true if this server's tree has
   * never had a node of a client.
   */
  | {
      readonly _tag: "Notified"
      readonly notification: Peer.ReceivedVote
      readonly origin?: Origin | undefined
      readonly isEmpty?: boolean
    }
  /** A timer of the output `SetTimer` has ended. */
  | { readonly _tag: "TimePassed"; readonly timer: TimerName }
  /**
   * Half a tick has passed. A leader then checks its quorum, and sends PING to its learners.
   * `unloggedBytes` is the size of the transactions that wait for the disk. (Apache: Leader.lead.)
   */
  | { readonly _tag: "HalfTick"; readonly unloggedBytes?: number }
  /**
   * The connection between the election ports of this server and `peer` is open, or has ended, or
   * an attempt to open it has failed.
   */
  | { readonly _tag: "PeerConnected" | "PeerDisconnected" | "PeerUnreachable"; readonly peer: ServerId }
  | Repair.Input
  | Identity.Input
  | Bootstrap.Input
  | Leases.Input
  | EarlyCommit.Input
  | Heartbeats.Input
  | HandOver.Input

/** Outputs of a server, to be carried out in order. */
export type Output =
  | Peer.Output
  | Repair.Output
  | Identity.Output
  | Bootstrap.Output
  | Leases.Output
  | Heartbeats.Output
  | HandOver.Output
  | QuickElection.Output
  | Stalls.Output

/**
 * An action of the election, with the state after it, the notification that has caused it, and its
 * outputs.
 */
export type ElectionMove = {
  readonly action: Peer.Action | Decision
  readonly state: State
  readonly received: Peer.ReceivedVote | undefined
  readonly outputs: readonly ElectionOutput[]
}

/**
 * One input can cause several actions: a leader loses a learner, resigns, and follows its
 * successor. `action` is the first one. `moves` has those of the election, for traces and the log.
 */
export type StepResult = {
  readonly state: State
  readonly outputs: readonly Output[]
  readonly action: Peer.Action
  readonly moves?: readonly ElectionMove[] | undefined
}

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
