/**
 * Raises the silence limit while leaders fall silent in quick succession. The cause can move with
 * the role, like a task that blocks each new leader, so replacing the next one would not help.
 *
 * The first silent leader changes nothing. The second adds half of syncLimit, and the third
 * all of it. At syncLimit, the quorum port ends a silent connection, as Apache's does. A calm
 * period ends the backoff. (Spec: Depose and LinkBackoff in module Backstops.)
 */
import { limitsOf } from "../border.ts"
import { failuresOf, type Link, noteFailures, type State, type Step } from "./state.ts"

/** The shares of syncLimit, by the number of silent leaders. */
const shares = [0, 0, 0.5, 1]

/** The time that this number of silent leaders adds to the silence limit, in ms. */
export const backoffMs = (state: State, silentLeaders = 0): number =>
  silentLeaders === 0 ? 0 : (shares[silentLeaders] ?? 1) * limitsOf(state.end.settings).syncLimitMs

/**
 * Counts the leader on this link as silent. The leader's own count is a minimum, because this
 * server misses those that fall silent while it is paused.
 */
export const countSilentLeader = (step: Step, link: Link): void => {
  const known = Math.max(failuresOf(step.state).silentLeaders, link.silentLeaders ?? 0)
  noteFailures(step, { silentLeaders: Math.min(known + 1, shares.length - 1), workingBeats: 0 })
}

/** The log line for a longer backoff. */
export const backoffWarnings = (before: State, after: State): readonly string[] => {
  const { silentLeaders } = failuresOf(after)
  const addedMs = backoffMs(after, silentLeaders)
  if (addedMs <= backoffMs(before, failuresOf(before).silentLeaders)) return []
  return [
    `${silentLeaders} leaders in a row have fallen silent, so the next one gets ${addedMs} ms more; ` +
      "check the leaders for CPU limits, swapping, very large requests and saturated links",
  ]
}
