/**
 * The order and the equality of votes. (Spec: module Votes.
 * Apache: FastLeaderElection.totalOrderPredicate, Vote.equals.)
 */
import { type Ensemble, isVoter, nobody, weightOf } from "../../../base/ensemble.ts"
import { compareHistories } from "../../../base/history.ts"
import * as Zxid from "../../../base/zxid.ts"
import type { Notification, ServerState, Vote } from "./notification.ts"

/** Long.MIN_VALUE: the epoch in the vote of a server that does not vote. */
const noEpoch = -(2 ** 63)

/** An observer's first vote, which names nobody. (Spec: NoVote.) */
export const noVote: Vote = { leader: nobody, zxid: Zxid.none, peerEpoch: noEpoch }

/** The version of the message format that this server sends. */
const currentVersion = 2

/**
 * Builds the notification of a server with this state and vote.
 * (Apache: FastLeaderElection.buildMsg.)
 */
export const notificationOf = (
  state: ServerState,
  vote: Vote,
  electionEpoch: number,
  configuration: string,
): Notification => ({
  state,
  leader: vote.leader,
  zxid: vote.zxid,
  electionEpoch,
  peerEpoch: vote.peerEpoch,
  version: currentVersion,
  configuration,
})

/** Extracts the vote from a notification. (Spec: VoteIn.) */
export const voteIn = ({ leader, zxid, peerEpoch }: Notification): Vote => ({ leader, zxid, peerEpoch })

/** True if all fields of two votes are equal. */
export const equal = (a: Vote, b: Vote): boolean =>
  a.leader === b.leader &&
  a.peerEpoch === b.peerEpoch &&
  a.zxid.epoch === b.zxid.epoch &&
  a.zxid.counter === b.zxid.counter

/** True if the server can be leader: it votes, with a weight above 0. (Spec: MayLead.) */
export const mayLead = (ensemble: Ensemble, id: number): boolean => isVoter(ensemble, id) && weightOf(ensemble, id) > 0

/**
 * The vote order: higher epoch, then higher zxid, then higher id. A vote that names nobody is lower
 * than any other vote. (Spec: Beats.)
 */
export const outranks = (challenger: Vote, current: Vote): boolean => {
  if ((challenger.leader === nobody) !== (current.leader === nobody)) return current.leader === nobody
  const order = compareHistories(challenger, current)
  return order === 0 ? challenger.leader > current.leader : order > 0
}

/**
 * True for the oldest message format, whose sender does not know the epoch of a running ensemble.
 * (Apache: ZOOKEEPER-1732.)
 */
const isOldest = ({ version }: Notification): boolean => version <= 0

/**
 * True if two notifications carry the same vote. All fields must be equal while one of the senders
 * is looking. If both senders are FOLLOWING or LEADING, only the leader and its epoch are compared,
 * because they may have finished the election in different rounds. If exactly one of them uses the
 * oldest message format, the leader alone is compared, because that sender does not know the epoch.
 * (Spec: SameVote. Apache: Vote.equals.)
 */
export const sameVote = (one: Notification, other: Notification): boolean => {
  if (one.state === "LOOKING" || other.state === "LOOKING")
    return equal(one, other) && one.electionEpoch === other.electionEpoch
  if (isOldest(one) !== isOldest(other)) return one.leader === other.leader
  return one.leader === other.leader && one.peerEpoch === other.peerEpoch
}

/**
 * True if two notifications of the same round carry the same vote. Apache stores the votes of the
 * current round with version 0, as if they had the oldest format. If both senders are FOLLOWING or
 * LEADING, and the version of `arrived` is above 0, only the leader is compared, as `sameVote` does
 * for two different formats. (Spec: SameVoteInRound.
 * Apache: FastLeaderElection.receivedFollowingNotification.)
 */
export const sameVoteInRound = (kept: Notification, arrived: Notification): boolean => {
  if (kept.state === "LOOKING" || arrived.state === "LOOKING") return sameVote(kept, arrived)
  return kept.leader === arrived.leader && (!isOldest(arrived) || kept.peerEpoch === arrived.peerEpoch)
}
