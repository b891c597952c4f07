/** The clock of the heartbeats (src/protocol/machine/heartbeats.ts), and the estimate of the longest step of this process. */
import type { Clock } from "../platform/clock.ts"
import { beatMs } from "../protocol/machine/heartbeats.ts"
import type { Input } from "../protocol/machine/state.ts"

/** The time for each node in a step that visits the whole tree, such as a list of a million children, in ms, with a margin. */
const nodeMs = 0.002

/** The share of a measured step that counts after each beat. Half of it is gone after three seconds. */
const decay = 0.955

/** The longest measured step that counts, in ms. The others learn longer pauses from their links. */
const stepMaxMs = 2000

/**
 * Feeds a beat now and at each interval, and returns the function that ends this. The time since `openedAtMs` counts as a step, because a
 * new process still loads and compiles code, which takes longest on a busy machine.
 */
export const startBeats = (feed: (input: Input) => void, nodeCount: () => number, openedAtMs: number, clock: Clock): (() => void) => {
  let lastMs = clock.now()
  let longestMs = Math.min(lastMs - openedAtMs, stepMaxMs)
  const beat = (): void => {
    const nowMs = clock.now()
    longestMs = Math.max(longestMs * decay, Math.min(nowMs - lastMs - beatMs, stepMaxMs))
    lastMs = nowMs
    feed({ _tag: "Beat", busyMs: Math.round(2 * longestMs + nodeMs * nodeCount()) })
  }
  beat()
  const timer = clock.setInterval(beat, beatMs)
  return () => clock.clearInterval(timer)
}
