/**
 * Keeps a server that reaches too few voters from winning every election.
 *
 * Take five servers, of which the one with the best vote reaches only one other. That one passes
 * the vote on, so a quorum elects the server. But the server never learns this, and its followers
 * cannot connect. They give up, and elect it again, although they are healthy and connected.
 * (Apache's servers do so until the network is repaired.)
 *
 * The server notices it when a voter that has voted for it begins a later round. It then abstains:
 * it sends no notification, as if it were down, until it hears from a quorum. With three voters
 * this never happens, because one vote besides its own is a quorum. Nor does it happen while
 * heartbeats come from a quorum. (Spec: module Links, which can lose any notification.)
 */
import { isQuorum } from "../../base/ensemble.ts"
import type { State as Election } from "../zookeeper/election/election.ts"

/**
 * The longest abstention. It exceeds initLimit, after which the other voters return from their vain
 * attempt. Without a limit, two servers that both abstain could never find each other.
 */
export const abstentionMs = (initLimitMs: number): number => 1.5 * initLimitMs

/** True if a server proposes itself, and has heard from too few voters in this round. */
export const isOutOfReach = ({ state, vote, received, settings: { ensemble, self } }: Election): boolean =>
  state === "LOOKING" && vote.leader === self && !isQuorum(ensemble, (position) => received[position] !== undefined)

/**
 * True if a step of the election ends a round in which other voters have supported this server in
 * vain.
 */
export const wasElectedInVain = (before: Election, after: Election, wasAbstaining: boolean): boolean => {
  const { ensemble, self } = before.settings
  const isSupported = before.received.some(
    (vote, position) => vote?.leader === self && ensemble.members[position]?.id !== self,
  )
  return after.clock > before.clock && isOutOfReach(before) && (isSupported || wasAbstaining)
}
