/**
 * Decides when a leader resigns, because it has no quorum or makes no progress. Safety does not
 * depend on this, because the specification lets a role end at any time.
 */
import type { ServerId } from "../../base/ensemble.ts"
import { usualSizes } from "../../base/sizes.ts"
import { isEstablished, type State as ZabState } from "../zookeeper/zab/state.ts"
import { isBroken, statusOf } from "./heartbeats.ts"
import { lacksIntactVoters, reasonToLeave } from "./reach.ts"
import { isWithoutVote } from "./repair.ts"
import { hasEnded, lacksQuorum, limitsOf, type RoleEnd } from "./roles.ts"
import type { State } from "./state.ts"
import { isAbandoned, peerOf } from "./voting.ts"

/** The event at which a leader checks its quorum. */
export type Occasion =
  | { readonly _tag: "Vote" | "LearnerLost" | "TimerEnded" | "Heartbeats" }
  | { readonly _tag: "HalfTick"; readonly unloggedBytes: number }

/**
 * True if too few followers of a leader are connected. During the synchronization, only the
 * second of two regular checks counts: a learner that cannot truncate its log disconnects, and then
 * returns for a snapshot. (Spec: LosesQuorum and MustLeave in module CompositionRounds.)
 */
const hasLostQuorum = ({ lackedQuorum }: RoleEnd, leader: ZabState, isRegular: boolean): boolean =>
  lacksQuorum(leader) && (leader.phase === "BROADCAST" || (isRegular && lackedQuorum))

/** True for a server under repair that fills no quorum. It joins only an established epoch. */
const awaitsEpoch = (state: State, id: ServerId): boolean => {
  const { last } = peerOf(state.peers, id)
  return last !== undefined && isWithoutVote(last) && statusOf(state, id)?.isIntact === false
}

/** The reason for which a leader resigns now; undefined if it stays. */
export const reasonToResign = (state: State, occasion: Occasion): string | undefined => {
  const { zab, end, stalls } = state
  if (zab.role !== "LEADING" || hasEnded(state)) return undefined
  // After a hand-over, the followers leave for the successor. The leader does not resign for that,
  // because a stopped server must not send votes.
  const countsConnections =
    (occasion._tag === "LearnerLost" || occasion._tag === "HalfTick") && state.rolePhase._tag !== "HandingOver"
  if (countsConnections && hasLostQuorum(end, zab, occasion._tag === "HalfTick"))
    return "lost its quorum: too few followers are connected"
  switch (occasion._tag) {
    case "LearnerLost":
      return undefined
    case "Vote":
      // The followers of a successor still look for a leader, and follow it then without another
      // notification. So a successor does not resign for their votes.
      return zab.phase === "DISCOVERY" &&
        !state.isSuccessor &&
        isAbandoned(state.peers, state.election, (id) => isBroken(state, id) || awaitsEpoch(state, id))
        ? "lost its quorum: other voters look for a leader again"
        : undefined
    case "TimerEnded":
      return isEstablished(zab) ? undefined : "lost its quorum: no quorum formed within initLimit"
    case "Heartbeats":
      return lacksIntactVoters(state) ? "lost its quorum: too few voters are intact" : reasonToLeave(state)
    case "HalfTick": {
      const { tickMs, syncLimitMs } = limitsOf(end.settings)
      const { unloggedBytesMax = usualSizes.protocol.unloggedBytesMax } = end.settings
      if (stalls.quorumMs > tickMs) return "lost its quorum: too few followers are synchronized"
      // For example, its own disk hangs, and its followers are no quorum without it. They may be
      // one with a server that it cannot reach, so an election can help.
      if (stalls.commits.ms > syncLimitMs) return `lost its quorum: nothing was committed for ${syncLimitMs} ms`
      return stalls.log.ms > syncLimitMs && occasion.unloggedBytes > unloggedBytesMax
        ? `resigned: ${occasion.unloggedBytes} bytes wait for its disk`
        : undefined
    }
  }
}
