/**
 * Notifications, the messages of an election. (Spec: module Votes.
 * Apache: FastLeaderElection.Notification, Vote.)
 */
import type { ServerId } from "../../../base/ensemble.ts"
import type { Zxid } from "../../../base/zxid.ts"

/** The role of a server. (Apache: QuorumPeer.ServerState.) */
export type ServerState = "LOOKING" | "FOLLOWING" | "LEADING" | "OBSERVING"

/** A vote: the proposed leader, with the last zxid and the epoch of that server's history. */
export type Vote = {
  readonly leader: ServerId
  readonly zxid: Zxid
  /** The leader's currentEpoch; Long.MIN_VALUE in the vote of a server that does not vote. */
  readonly peerEpoch: number
}

/** A vote with its sender's state and election round. The fields are those of the wire format. */
export type Notification = Vote & {
  readonly state: ServerState
  /** The sender's election round (logicalclock). */
  readonly electionEpoch: number
  /**
   * The version of the message format: 2 since ZooKeeper 3.5. Older messages count as version 0,
   * and have no configuration.
   */
  readonly version: number
  /** The text of the sender's quorum configuration, as in NEWLEADER; empty if the message has none. */
  readonly configuration: string
}

/**
 * The version with which a server announces that it reads heartbeats. It is far from Apache's,
 * whose servers accept any version from 2 on.
 */
export const heartbeatVersion = 0x7a63_0001

/** The version of a notification with an origin, from a server that reads no heartbeats. */
export const originVersion = 0x7a63_0000

/**
 * Stands for the id of an ensemble while a server knows none. All other unsigned numbers of 32 bits
 * are ids.
 */
export const noId = 0

/**
 * The facts about its data that a server of zoocheck adds to each notification; see
 * src/protocol/machine/identity.ts.
 */
export type Origin = {
  /** The id of the sender's ensemble. */
  readonly id: number
  /**
   * `unrecorded`: the files are complete, but no server that knows ids has written them.
   * `unproven`: the sender may be new. `lost`: it is under repair.
   */
  readonly files: "intact" | "unrecorded" | "unproven" | "lost"
  /** True if the tree has never had a node of a client. */
  readonly isEmpty: boolean
  /** The history in files that may be a restored backup. The vote of such a server does not show it. */
  readonly restored: Pick<Vote, "peerEpoch" | "zxid"> | undefined
  /** The voters of the sender's last leader. */
  readonly voters: readonly ServerId[]
}

/**
 * The other message of the election port. Only servers of zoocheck exchange it; see
 * src/protocol/machine/heartbeats.ts.
 */
export type Heartbeat = SentStatus & {
  /** True if the receiver must answer with its own heartbeat. */
  readonly asks: boolean
  /** The number of beats for which the sender has waited in vain for the receiver. */
  readonly silentBeats: number
  /** The longest step that the sender expects of its own process, in ms. */
  readonly busyMs: number
  /** The id of the sender's ensemble. Earlier versions send none. */
  readonly ensembleId?: number | undefined
}

/** The boolean fields of a status, in the order of their bits in a heartbeat. */
export const statusFlags = ["isIntact", "doubts", "isFree", "isReady", "isFit", "isAppointed"] as const

/**
 * The sender's situation in a heartbeat. `PeerStatus` in src/protocol/machine/peer-status.ts
 * explains the fields.
 */
export type SentStatus = Pick<Vote, "zxid" | "peerEpoch"> &
  Readonly<Record<(typeof statusFlags)[number], boolean>> & {
    readonly state: ServerState
    /** The established epoch in which the server has its role; otherwise 0. */
    readonly epoch: number
  }
