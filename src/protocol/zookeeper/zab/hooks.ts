/**
 * The hooks through which a larger server varies the discovery and the synchronization. ZooKeeper's
 * protocol needs none of them: see `noZabHooks`.
 */
import type { ServerId } from "../../../base/ensemble.ts"
import type { Zxid } from "../../../base/zxid.ts"
import type { LearnerInfo } from "./packet.ts"
import type { LearnerProgress, LearnerState, State } from "./state.ts"
import type { Decision } from "./sync-decision.ts"

/** The hooks of Zab. Most of them get ZooKeeper's own result as `usual`. */
export type ZabHooks = {
  /** The leader's record of a learner that has just introduced itself. */
  readonly introduced: (usual: LearnerState, leader: State, from: ServerId, info: LearnerInfo) => LearnerState
  /**
   * True if enough learners have sent `packet`, so that the leader can choose or adopt its epoch.
   * `has` selects those that ZooKeeper counts.
   */
  readonly epochQuorum: (
    usual: boolean,
    leader: State,
    packet: "FOLLOWERINFO" | "ACKEPOCH",
    has: (progress: LearnerProgress) => boolean,
  ) => boolean
  /** The latest epoch that the leader itself knows to be used. */
  readonly usedEpoch: (usual: number, leader: State) => number
  /** False lets a leader wait for further ACKs of NEWLEADER, although it has those of a quorum. */
  readonly mayEstablish: (leader: State) => boolean
  /** The leader's record of a learner once the epoch is established. `usual` has no notes. */
  readonly established: (usual: LearnerState, before: LearnerState) => LearnerState
  /** The protocol version in the LEADERINFO for a learner. */
  readonly versionFor: (usual: number, learner: LearnerState) => number
  /** False lets a learner wait after its ACKEPOCH. Each ACK of NEWLEADER repeats the question. */
  readonly maySynchronize: (leader: State, learner: LearnerState) => boolean
  /** The synchronization of a learner whose last transaction is `peer`. */
  readonly decision: (usual: Decision, leader: State, learner: LearnerState, peer: Zxid) => Decision
  /** True if a learner answers a LEADERINFO of this version with no history, to get a snapshot. */
  readonly wantsSnapshot: (protocolVersion: number) => boolean
}

/** Hooks that change nothing. */
export const noZabHooks: ZabHooks = {
  introduced: (usual) => usual,
  epochQuorum: (usual) => usual,
  usedEpoch: (usual) => usual,
  mayEstablish: () => true,
  established: (usual) => usual,
  versionFor: (usual) => usual,
  maySynchronize: () => true,
  decision: (usual) => usual,
  wantsSnapshot: () => false,
}
