/**
 * The facts that a server reports about itself in each heartbeat. reach.ts computes them, and draws
 * the conclusions.
 */
import type { ServerState, Vote } from "../../zookeeper/election/notification.ts"
import type { SentStatus } from "../messages.ts"

/** The situation of a server. `zxid` and `peerEpoch` are its history while it may become leader. */
export type PeerStatus = Pick<Vote, "zxid" | "peerEpoch"> & {
  readonly state: ServerState
  /** The established epoch in which the server has its role; otherwise 0. */
  readonly epoch: number
  /**
   * True if the server has forgotten nothing, is not about to end, and is not kept in an ended role
   * by its disk.
   */
  readonly isIntact: boolean
  /**
   * True if the server is leaderless, or the heartbeats of its leader are late. It then asks all
   * others for their status at each beat.
   */
  readonly suspectsLeader: boolean
  /**
   * True if the server has no leader that works, although it may still have its role. (Spec: Free
   * in module Partitions.)
   */
  readonly isLeaderless: boolean
  /**
   * True if the server may lead, and is a quorum with the leaderless servers that it reaches.
   * (Spec: Ready in module Partitions.)
   */
  readonly hasPreVoteQuorum: boolean
  /**
   * True if the server reaches a quorum whose histories are not newer than its own. (Spec: Fit in
   * module Partitions.)
   */
  readonly isElectable: boolean
  /** True if the server has its role from a hand-over. */
  readonly isAppointed: boolean
}

/**
 * A status as a heartbeat carries it. Its field names are public, and resemble those of the
 * specification.
 */
export const asSent = (status: PeerStatus): SentStatus => ({
  state: status.state,
  epoch: status.epoch,
  peerEpoch: status.peerEpoch,
  zxid: status.zxid,
  isIntact: status.isIntact,
  doubts: status.suspectsLeader,
  isFree: status.isLeaderless,
  isReady: status.hasPreVoteQuorum,
  isFit: status.isElectable,
  isAppointed: status.isAppointed,
})

/** The status in a heartbeat. */
export const statusIn = (sent: SentStatus): PeerStatus => ({
  state: sent.state,
  epoch: sent.epoch,
  peerEpoch: sent.peerEpoch,
  zxid: sent.zxid,
  isIntact: sent.isIntact,
  suspectsLeader: sent.doubts,
  isLeaderless: sent.isFree,
  hasPreVoteQuorum: sent.isReady,
  isElectable: sent.isFit,
  isAppointed: sent.isAppointed,
})
