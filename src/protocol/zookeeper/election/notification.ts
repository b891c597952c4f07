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
