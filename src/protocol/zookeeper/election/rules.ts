/**
 * The decisions of an election, separate from the steps that use them. `rules` contains the
 * decisions of the protocol. A mutant replaces one of them to reproduce a historic bug; the steps
 * stay the same.
 */
import { type Ensemble, isQuorum, isVoter, type ServerId } from "../../../base/ensemble.ts"
import type { Notification, Vote } from "./notification.ts"
import { outranks, mayLead, sameVote, sameVoteInRound } from "./vote.ts"

/** The latest notification of each member, in the order of `Ensemble.members`. */
export type Table = readonly (Notification | undefined)[]

/** The decisions that a mutant can replace. */
export type Rules = {
  /** True if the challenger beats the current proposal. (Spec: Better. Apache: totalOrderPredicate.) */
  readonly better: (ensemble: Ensemble, challenger: Vote, current: Vote) => boolean
  /**
   * True if notifications of this sender count in the election. (Spec: FromVoter.
   * Apache: validVoter.)
   */
  readonly hears: (ensemble: Ensemble, sender: ServerId, notification: Notification) => boolean
  /**
   * True if the members for which `has` is true are a quorum. (Spec: Suffices.
   * Apache: SyncedLearnerTracker.hasAllQuorums.)
   */
  readonly suffices: (ensemble: Ensemble, has: (position: number) => boolean) => boolean
  /**
   * True if two notifications carry the same vote. They can be from different rounds.
   * (Spec: SameVote. Apache: Vote.equals.)
   */
  readonly sameVote: (kept: Notification, arrived: Notification) => boolean
  /**
   * True if two notifications carry the same vote. Both are from the receiver's current round.
   * (Spec: SameVoteInRound.)
   */
  readonly sameVoteInRound: (kept: Notification, arrived: Notification) => boolean
  /**
   * Checks the leader for which a quorum has voted. If the leader is another server, its own
   * notification must say LEADING. If the leader is this server, the votes must be from this
   * server's current round. (Spec: CheckLeader. Apache: FastLeaderElection.checkLeader.)
   */
  readonly checkLeader: (
    ensemble: Ensemble,
    self: ServerId,
    round: number,
    table: Table,
    arrived: Notification,
  ) => boolean
  /**
   * The number of the round that starts when a role ends. (Spec: LookForLeader.
   * Apache: logicalclock.)
   */
  readonly nextRound: (round: number) => number
}

/** The decisions of the protocol. */
export const rules: Rules = {
  better: (ensemble, challenger, current) => mayLead(ensemble, challenger.leader) && outranks(challenger, current),
  hears: isVoter,
  suffices: isQuorum,
  sameVote,
  sameVoteInRound,
  checkLeader: (ensemble, self, round, table, { leader, electionEpoch }) => {
    if (leader === self) return round === electionEpoch
    const position = ensemble.positions.get(leader)
    return position !== undefined && table[position]?.state === "LEADING"
  },
  nextRound: (round) => round + 1,
}
