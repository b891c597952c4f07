/**
 * Lets a new leader give up an epoch that can get no quorum of promises. A server promises each
 * epoch once, so a follower does not count if it reconnects after its promise, or has promised a
 * later epoch. Apache's leader waits for initLimit then. (Spec: GiveUp in module Partitions.)
 */
import type { ServerId } from "../../../base/ensemble.ts"
import { hasEnded } from "../../zookeeper/peer/roles.ts"
import { peerOf } from "../peers.ts"
import { beatsInState, isQuorumWith } from "./reach.ts"
import { failuresOf, noteFailures, type State, type Step } from "./state.ts"
import { lookingBeatsMax } from "./times.ts"

const awaitsPromises = (state: State): boolean => {
  const { role, phase, epoch, adopting } = state.zab
  return role === "LEADING" && phase === "DISCOVERY" && epoch !== 0 && !adopting && !hasEnded(state)
}

/** Notes the accepted epoch in a FOLLOWERINFO. */
export const followerIntroduced = (step: Step, from: ServerId, acceptedEpoch: number): void => {
  const { state } = step
  if (!awaitsPromises(state) || !state.election.settings.ensemble.positions.has(from)) return
  const { unable = [] } = failuresOf(state)
  if (acceptedEpoch >= state.zab.epoch && !unable.includes(from)) noteFailures(step, { unable: [...unable, from] })
}

/**
 * True if the followers that can still promise this leader's epoch are no quorum, although the other
 * voters have had the time to connect. All of them can promise the next one.
 */
export const lacksPromises = (state: State): boolean => {
  const { unable = [] } = failuresOf(state)
  if (unable.length === 0 || !awaitsPromises(state) || beatsInState(state) < lookingBeatsMax) return false
  return !isQuorumWith(state, (id) => peerOf(state.peers, id).isLearner && !unable.includes(id))
}

export const roleTaken = (step: Step): void => {
  if (failuresOf(step.state).unable?.[0] !== undefined) noteFailures(step, { unable: [] })
}
