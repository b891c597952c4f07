/**
 * Late learners: protects the history of a new epoch from followers that apply a DIFF late. Until
 * its epoch is established, a leader sends them its tree instead.
 *
 * Apache's followers before 3.9.3 acknowledge NEWLEADER before they have applied the transactions
 * of a DIFF. After the loss of their leader, they can win an election without these transactions.
 *
 * This extension guards data. (Spec: module LateLearners.)
 */
import { type LearnerInfo, learnerVersion } from "../../zookeeper/zab/packet.ts"
import type { LearnerState, State as Zab } from "../../zookeeper/zab/state.ts"
import type { Decision } from "../../zookeeper/zab/sync-decision.ts"

/** Lets a leader note such a follower. All of Apache's releases send the same version. */
export const introduced = (learner: LearnerState, { _tag, protocolVersion }: LearnerInfo): LearnerState =>
  _tag === "FOLLOWERINFO" && protocolVersion < learnerVersion ? { ...learner, appliesLate: true } : learner

/**
 * Replaces a DIFF by the tree. Its transactions still follow, so that the learner's log has no gap.
 * (Spec: TreeOr.)
 */
export const withTree = (decision: Decision, { phase }: Zab, { appliesLate }: LearnerState): Decision =>
  appliesLate && phase !== "BROADCAST" && decision.header === "DIFF" && decision.txns.length > 0
    ? { ...decision, header: "SNAP", repeats: true }
    : decision
