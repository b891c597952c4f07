/**
 * Packets between a leader and its learners on the quorum port, with ZooKeeper's fields. (Spec: the
 * packets of module SyncState. Apache: QuorumPacket, LearnerInfo, Leader's packet types.)
 */
import type { Ensemble, ServerId } from "../../../base/ensemble.ts"
import type * as Zxid from "../../../base/zxid.ts"

/** A transaction. Zab never reads the payload; on a real server it is the serialized transaction. */
export type Txn = {
  readonly zxid: Zxid.Zxid
  readonly payload: unknown
  /** Only a leader's own proposals have this field, if they change the members. */
  readonly members?: NewMembers
}

/**
 * The members after a reconfiguration. `needsRestart` is true if this server must restart to use
 * its new addresses, and so cannot lead on.
 */
export type NewMembers = { readonly ensemble: Ensemble; readonly needsRestart?: boolean }

/** The protocol version in LEADERINFO, and in the LearnerInfo of Apache's learners: ZAB 1.0. */
export const protocolVersion = 0x10000

/**
 * The protocol version in the LearnerInfo of zoocheck's learners. These acknowledge NEWLEADER only
 * after they have applied all transactions before it. Apache's leaders treat all versions from ZAB
 * 1.0 on alike.
 */
export const learnerVersion = 0x10001

/** FOLLOWERINFO or OBSERVERINFO: the learner's id and the highest epoch that it has promised. */
export interface LearnerInfo {
  readonly _tag: "FOLLOWERINFO" | "OBSERVERINFO"
  readonly acceptedEpoch: number
  readonly serverId: ServerId
  readonly protocolVersion: number
  /** The version of the learner's quorum configuration. Learners of zoocheck always send 0. */
  readonly configVersion: Zxid.Zxid
}

/** Packets from a learner to its leader. */
export type LearnerPacket =
  | LearnerInfo
  /**
   * Promises the epoch of LEADERINFO. The field `epoch` does not contain this epoch, but the
   * learner's currentEpoch, or -1 if the learner had already promised the epoch of LEADERINFO.
   * `lastZxid` is the learner's last logged transaction.
   */
  | { readonly _tag: "ACKEPOCH"; readonly epoch: number; readonly lastZxid: Zxid.Zxid }
  /**
   * Acknowledges the proposal with this zxid and all before it. With counter 0, acknowledges
   * NEWLEADER or UPTODATE of that epoch.
   */
  | { readonly _tag: "ACK"; readonly zxid: Zxid.Zxid }
  /**
   * A client's write or sync, which the learner forwards to the leader. The leader proposes the
   * writes. Zab does not read the body.
   */
  | { readonly _tag: "REQUEST"; readonly body: unknown }
  /** The reply to PING, with the sessions that were active since the previous reply. */
  | { readonly _tag: "PING"; readonly zxid: Zxid.Zxid; readonly body: unknown }
  | { readonly _tag: "REVALIDATE"; readonly zxid: Zxid.Zxid; readonly body: unknown }

/** Packets from a leader to a learner. */
export type LeaderPacket =
  | { readonly _tag: "LEADERINFO"; readonly epoch: number; readonly protocolVersion: number }
  /**
   * The learner's history is a prefix of the leader's history. The missing transactions up to
   * `zxid` follow.
   */
  | { readonly _tag: "DIFF"; readonly zxid: Zxid.Zxid }
  /** The learner removes everything after `zxid` from its log. */
  | { readonly _tag: "TRUNC"; readonly zxid: Zxid.Zxid }
  /**
   * The leader's whole tree. With the transactions in `later`, it is complete up to `zxid`.
   * `isFuzzy` is true if the tree may also contain effects of transactions after `zxid`; see
   * arrival.ts.
   */
  | {
      readonly _tag: "SNAP"
      readonly zxid: Zxid.Zxid
      readonly content: unknown
      readonly later?: readonly Txn[]
      readonly isFuzzy?: true
    }
  /**
   * `isRepeated` is true if the learner has already received the transaction in the leader's tree,
   * and only lacks it in its log. The caller then leaves out the digest, because the learner's tree
   * is newer.
   */
  | { readonly _tag: "PROPOSAL"; readonly txn: Txn; readonly isRepeated?: true }
  | { readonly _tag: "COMMIT"; readonly zxid: Zxid.Zxid }
  /** Proposal and commit in one, for observers. */
  | { readonly _tag: "INFORM"; readonly txn: Txn }
  /** The end of synchronization; `config` is the text of the leader's newest quorum configuration. */
  | { readonly _tag: "NEWLEADER"; readonly epoch: number; readonly config: string }
  | { readonly _tag: "UPTODATE" }
  | { readonly _tag: "PING"; readonly zxid: Zxid.Zxid }
  | { readonly _tag: "REVALIDATE"; readonly zxid: Zxid.Zxid; readonly body: unknown }
  | { readonly _tag: "SYNC"; readonly zxid: Zxid.Zxid }
  /**
   * COMMITANDACTIVATE and INFORMANDACTIVATE replace COMMIT and INFORM for a transaction that
   * changes the configuration. `designatedLeader` is the leader after this change.
   */
  | { readonly _tag: "COMMITANDACTIVATE"; readonly zxid: Zxid.Zxid; readonly designatedLeader: ServerId }
  | { readonly _tag: "INFORMANDACTIVATE"; readonly txn: Txn; readonly designatedLeader: ServerId }

export type Packet = LearnerPacket | LeaderPacket
