/**
 * The decisions of Zab, separate from the steps that use them. `rules` contains the decisions of
 * the protocol. A mutant replaces one of them to reproduce a historic bug; the steps stay the same.
 */
import { type Ensemble, isQuorum } from "../../../base/ensemble.ts"
import { compareHistories } from "../../../base/history.ts"
import * as Zxid from "../../../base/zxid.ts"
import type { LearnerPacket, Txn } from "./packet.ts"
import { type LearnerProgress, type State, upTo } from "./state.ts"
import { decide, type Decide } from "./sync-decision.ts"
import type { DiskTask } from "./disk-task.ts"

type AckEpoch = Extract<LearnerPacket, { _tag: "ACKEPOCH" }>

/** The decisions that a mutant can replace. */
export type Rules = {
  /**
   * The epoch that a leader proposes, given the accepted epochs of a quorum. (Spec: ProposedEpoch.
   * Apache: Leader.getEpochToPropose.)
   */
  readonly proposedEpoch: (processed: Zxid.Zxid, accepted: readonly number[]) => number
  /** True if the members for which `has` is true are a quorum. (Spec: Counted.) */
  readonly counts: (ensemble: Ensemble, has: (position: number) => boolean) => boolean
  /**
   * True if the promise of a learner with this progress counts. (Spec: EpochAcked.
   * Apache: Leader.waitForEpochAck.)
   */
  readonly epochAcked: (progress: LearnerProgress) => boolean
  /**
   * True if the leader refuses a learner because of its history, which is newer than the leader's.
   * (Spec: Refuses. Apache: Leader.waitForEpochAck.)
   */
  readonly refuses: (leader: Pick<State, "currentEpoch" | "processed">, learner: AckEpoch) => boolean
  /**
   * True if a proposal can be committed. `has` is true for the members that have logged it.
   * (Spec: CanCommit. Apache: Leader.tryToCommit.)
   */
  readonly canCommit: (ensemble: Ensemble, has: (position: number) => boolean) => boolean
  /**
   * True if a learner with this progress receives new proposals and commits. (Spec: Forwarded.
   * Apache: Leader.forwardingFollowers.)
   */
  readonly forwarded: (progress: LearnerProgress) => boolean
  /**
   * Selects DIFF, TRUNC or SNAP for a learner. (Spec: Decision.
   * Apache: LearnerHandler.syncFollower.)
   */
  readonly decide: Decide
  /**
   * True if a learner that has promised the epoch `accepted` can follow a leader whose epoch is
   * `epoch`. (Spec: MayFollowIn. Apache: Learner.registerWithLeader.)
   */
  readonly mayFollowIn: (epoch: number, accepted: number) => boolean
  /**
   * The disk tasks at NEWLEADER. `received` contains all proposals received before it, in order.
   * (Spec: AdoptionTasks. Apache: Learner.syncWithLeader.)
   */
  readonly adoptionTasks: (epoch: number, received: readonly Txn[]) => readonly DiskTask[]
  /**
   * The transactions that a server applies to its tree when its role ends: the rest of its log.
   * (Spec: MemoryAfterRole. Apache: ZKDatabase.fastForwardFromEdits.)
   */
  readonly appliedAtEnd: (state: Pick<State, "commitQueue" | "pending" | "lastLogged">) => readonly Txn[]
  /**
   * The next zxid of the same epoch; undefined if the counter is exhausted. (Spec: Exhausted.
   * Apache: ZooKeeperServer.getNextZxid.)
   */
  readonly next: (zxid: Zxid.Zxid, lastCounter: number, firstCounter?: number) => Zxid.Zxid | undefined
}

/** The decisions of the protocol. */
export const rules: Rules = {
  proposedEpoch: (_processed, accepted) => Math.max(...accepted) + 1,
  counts: isQuorum,
  epochAcked: (progress) => progress !== "CONNECTED" && progress !== "INFO" && progress !== "REJOINED",
  // An epoch of -1 says that the learner has already promised the leader's epoch.
  refuses: ({ currentEpoch, processed }, { epoch, lastZxid }) =>
    epoch !== -1 &&
    compareHistories({ peerEpoch: epoch, zxid: lastZxid }, { peerEpoch: currentEpoch, zxid: processed }) > 0,
  canCommit: isQuorum,
  forwarded: (progress) => progress === "SYNCING" || progress === "SYNCED" || progress === "SERVING",
  decide,
  mayFollowIn: (epoch, accepted) => epoch >= accepted,
  adoptionTasks: (epoch, received) => [
    ...received.map((txn): DiskTask => ({ _tag: "Append", txn })),
    { _tag: "WriteCurrentEpoch", epoch },
  ],
  appliedAtEnd: ({ commitQueue, pending, lastLogged }) => upTo([...commitQueue, ...pending], lastLogged),
  next: (zxid, lastCounter, firstCounter = Zxid.firstCounter) => {
    if (Zxid.isMarker(zxid)) return { epoch: zxid.epoch, counter: firstCounter }
    return zxid.counter >= lastCounter ? undefined : { epoch: zxid.epoch, counter: zxid.counter + 1 }
  },
}
