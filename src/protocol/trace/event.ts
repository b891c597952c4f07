/**
 * The format of traces: a header, followed by one event for each step of the protocol. Actions have
 * the names of the specification, and fields have ZooKeeper's names. spec/traces/README.md
 * describes the format. `npm run check:trace` checks a trace against the specification.
 */
import type { Loss } from "../extensions/repair/state.ts"

/** The name of the file format. An incompatible format needs another name. */
export const traceFormat = "zoocheck/1"

/** A vote, or the recorded part of it. Zxids have ZooKeeper's format, such as `0x100000003`. */
export type TracedVote = { readonly leader?: number; readonly zxid?: string; readonly peerEpoch?: number }

/**
 * A notification, or the recorded part of it. `version` is present only if it is 0, the oldest
 * format. The specification has no rule for comparing votes in this format, so a trace that
 * contains such a notification cannot be checked.
 */
export type TracedNotification = TracedVote & {
  readonly state?: string
  readonly electionEpoch?: number
  readonly version?: number
}

/** Notifications by server id. */
export type TracedTable = { readonly [server: string]: TracedNotification }

/** The memory and the disk of a server after a step, or the recorded part of them. */
export type TracedServer = {
  readonly state?: string
  /** The election round (logicalclock). */
  readonly clock?: number
  readonly vote?: TracedVote
  /**
   * True during the finalize wait: a quorum has the same vote, and the server waits for a better
   * one.
   */
  readonly waiting?: boolean
  /**
   * `received`: the last notification from each server in this round, including this server's own
   * proposal. `outside`: the last notification from each FOLLOWING or LEADING server, in any round.
   */
  readonly received?: TracedTable
  readonly outside?: TracedTable
  /** The established epoch that the server leads or has joined; 0 if there is none. */
  readonly synced?: number
  readonly currentEpoch?: number
  /** The last transaction on disk. */
  readonly lastZxid?: string
  /** The last transaction in the in-memory database. */
  readonly processed?: string
}

/** The actions of the specification that receive a notification. */
export const receiveActions = [
  "HearProposal",
  "HearOldProposal",
  "HearDecision",
  "Discard",
  "Reconsider",
  "AnswerAsDecided",
  "AnswerObserver",
] as const

/** The other actions of a single server. Like the actions above, they can also send notifications. */
export const ownSteps = ["Start", "Finalize", "Resend", "LeaveLeader", "LeaveOffice"] as const

/**
 * The steps in which a server begins a round with another kind of vote, because of a loss. Only in
 * traces of a single server.
 */
export const repairSteps = ["BeginRepair", "StopWaiting"] as const

/** The steps of module ElectionExtensions that send notifications. Only in open traces. */
export const extendedSteps = ["NewRound", "HearRound", "Greet"] as const

/** The last heartbeat of another server. `free`: leaderless; `ready`: has a pre-vote quorum; `fit`: electable. */
export type TracedHeartbeat = Readonly<Record<"intact" | "free" | "ready" | "fit", boolean>> & {
  readonly state: string
  readonly epoch: number
  readonly history: { readonly epoch: number; readonly zxid: string }
  /** Versions up to 0.4.0 write no choice. */
  readonly choice?: number
}

/** The facts from which a server takes a decision of the failover. */
export type TracedView = {
  /** The missed beats of each link that counts as broken. */
  readonly silent: { readonly [server: string]: number }
  readonly learners: readonly number[]
  readonly peers: { readonly [server: string]: TracedHeartbeat }
}

/** A decision of the failover. `leader` is the next leader. Only in traces of a single server. */
export type FailOverStep = { readonly n?: number; readonly server: number } & (
  | { readonly action: "Report"; readonly free: boolean; readonly ready: boolean; readonly view: TracedView }
  | { readonly action: "LeaveRole"; readonly view: TracedView }
  | { readonly action: "Appoint"; readonly leader: number; readonly view: TracedView; readonly after: TracedServer }
  | {
      readonly action: "HandOver"
      readonly leader: number
      readonly logged: string
      readonly proposed: string
      readonly view: TracedView
    }
  | { readonly action: "HearHandOver"; readonly leader: number }
)

/** A step of one server. */
export type ServerStep = {
  /** The number of the event, for people who read the trace. */
  readonly n?: number
  readonly server: number
  readonly action: (typeof receiveActions | typeof ownSteps | typeof repairSteps | typeof extendedSteps)[number]
  /** The notification that was received, and its sender. */
  readonly from?: number
  readonly notification?: TracedNotification
  /** All notifications that the step sent, by receiver. */
  readonly sent?: TracedTable
  /** The receivers for which the new notification replaced an undelivered one in the send queue. */
  readonly replaces?: readonly number[]
  readonly after?: TracedServer
}

/**
 * A step of several servers, of the network, or a fault. The specification of elections combines
 * discovery and synchronization in one step: `Establish` for a new leader with its followers,
 * `Join` for a server that follows later.
 */
type WorldStep =
  | {
      readonly n?: number
      readonly action: "Establish"
      readonly leader: number
      readonly followers?: readonly number[]
      readonly after?: TracedServer
    }
  | {
      readonly n?: number
      readonly action: "Join"
      readonly server: number
      readonly leader?: number
      readonly after?: TracedServer
    }
  /**
   * Records the disk and the memory of the traced server before it starts, and after Zab has
   * changed them. Only in traces of a single server.
   */
  | { readonly n?: number; readonly action: "Serve"; readonly server: number; readonly after: TracedServer }
  /** Replaces `Serve` before a start that reports a loss. */
  | {
      readonly n?: number
      readonly action: "LoseDisk"
      readonly server: number
      readonly loss: Loss
      readonly after: TracedServer
    }
  /** `Return`: the server is intact from now on. */
  | { readonly n?: number; readonly action: "Crash" | "Return"; readonly server: number }
  | { readonly n?: number; readonly action: "Cut" | "Heal"; readonly a: number; readonly b: number }
  | { readonly n?: number; readonly action: "Lose"; readonly from: number; readonly to: number }

/** A line of a trace after the header. */
export type TraceEvent = ServerStep | FailOverStep | WorldStep

/** One member of the ensemble. */
export type TracedMember = {
  readonly id: number
  readonly role: "participant" | "observer"
  readonly weight: number
  readonly group: number
}

/** The state of a disk before the first event. */
export type TracedDisk = { readonly currentEpoch: number; readonly acceptedEpoch: number; readonly zxid: string }

/** The first line of a trace. */
export type TraceHeader = {
  readonly trace: typeof traceFormat
  readonly protocol: "election"
  /**
   * `all` if the trace contains the steps of all servers and of the network in one order.
   * Otherwise, an array with the id of the only server whose steps the trace contains.
   */
  readonly observed: "all" | readonly [number]
  readonly members: readonly TracedMember[]
  /** The initial disks by server id. Servers that are not observed can be omitted. */
  readonly disks: { readonly [server: string]: TracedDisk }
  /**
   * `sendModes`: a new notification waits behind an undelivered one (`queue`) or replaces it
   * (`replace`). By default, both can happen. `remembersLast`: true if a new connection repeats the
   * last notification (the default).
   */
  readonly sendModes?: readonly ("queue" | "replace")[]
  readonly remembersLast?: boolean
  /**
   * Harmless variations of the protocol that the run used, by their names in module ElectionMutants
   * of the specification.
   */
  readonly controls?: readonly ("AdoptEqualVote" | "NoFinalizeWait" | "LowestIdWins")[]
  /** The origin of the run, for people who read the trace. */
  readonly seed?: number | string
  readonly mutant?: string | null
  readonly bounds?: string
}

/** A packet. The content of transactions and snapshots is not recorded. */
export type TracedZabPacket = {
  readonly type: string
  readonly epoch?: number
  readonly zxid?: string
  /**
   * True in the FOLLOWERINFO of a server that offers to fill the quorum, and in the LEADERINFO that
   * accepts the offer.
   */
  readonly fills?: true
  /** True in the FOLLOWERINFO or OBSERVERINFO of a server that reports intact files. */
  readonly intact?: true
}

/** A server after its step. */
export type TracedZabServer = {
  readonly acceptedEpoch: number
  readonly currentEpoch: number
  /** The last transaction on the disk. */
  readonly logged: string
  readonly role: string
  readonly phase: string
  readonly epoch: number
  readonly mode: string
  readonly processed: string
  /** The numbers of proposals that are not committed, and of commits that are not applied. */
  readonly pending: number
  readonly queue: number
}

type TracedSends = { readonly [receiver: string]: readonly TracedZabPacket[] }

/** A change of the repair after a loss of files. It is no step of Zab. */
export type RepairEvent =
  | { readonly action: "BeginRepair" | "StopWaiting"; readonly server: number }
  /** The operator lets the server continue without the missing servers. It promises `epoch` first. */
  | { readonly action: "SkipEpochs"; readonly server: number; readonly epoch: number }
  /** `sent` has the acknowledgements that the server has withheld. */
  | { readonly action: "Return"; readonly server: number; readonly sent: TracedSends }

/**
 * A step of module EarlyCommit. A leader sends the notice `zxid` to `learner`; a follower
 * receives it; a follower applies its proposals up to `zxid` without their COMMITs.
 */
export type EarlyCommitEvent = {
  readonly action: "Announce" | "HearNotice" | "CommitEarly"
  readonly server: number
  readonly zxid: string
  readonly learner?: number
}

/**
 * An event in the trace of Zab, in which one server records each of its steps after a header.
 * Actions have the names of module Synchronization.
 */
export type ZabEvent =
  | RepairEvent
  | EarlyCommitEvent
  | {
      readonly action: "Start"
      readonly server: number
      readonly members: readonly TracedMember[]
      /** `base` is the zxid of the oldest snapshot. */
      readonly disk: {
        readonly acceptedEpoch: number
        readonly currentEpoch: number
        readonly logged: string
        readonly base: string
      }
      /** Missing if the files are complete. */
      readonly loss?: Loss
    }
  /** The members with which the server counts quorums have changed. */
  | { readonly action: "Configure"; readonly server: number; readonly members: readonly TracedMember[] }
  | {
      readonly action: string
      readonly server: number
      readonly from?: number
      readonly packet?: TracedZabPacket
      readonly leader?: number
      readonly learner?: number
      /** The number of transactions that were flushed together. */
      readonly txns?: number
      /** The proposed transaction, if it changes the members. */
      readonly change?: { readonly zxid: string; readonly members: readonly TracedMember[] }
      /** The recent commits of a leader that synchronizes a learner. */
      readonly window?: readonly string[]
      /** The synchronized learners that may apply the transactions of a DIFF late. */
      readonly late?: readonly number[]
      /** Those that have asked for transactions instead of a snapshot. */
      readonly wantTxns?: readonly number[]
      /**
       * For a LEADERINFO to a server under repair: the epoch that the leader or a follower
       * has reported as established.
       */
      readonly established?: number
      readonly sent?: TracedSends
      readonly after: TracedZabServer
    }

export type ZabTraceHeader = {
  readonly trace: typeof traceFormat
  readonly protocol: "zab"
  readonly observed: readonly [number]
}
