/** The clock of the heartbeats (src/protocol/extensions/heartbeats/heartbeats.ts), and the estimate of the longest step of this process. */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { beatMs } from "../../../protocol/extensions/heartbeats/times.ts"
import type { Input } from "../../../protocol/server/state.ts"
import { SystemClock } from "../../system/services.ts"

/** The share of a measured step that counts after each beat. Half of it is gone after three seconds. */
const decay = 0.955

/** The longest measured step that counts, in ms. The others learn longer pauses from their links. */
const stepMaxMs = 2000

/**
 * Feeds a beat now, and at each interval until the scope closes. The time since `openedAtMs` counts as a step, because a new process still
 * loads and compiles code, which takes longest on a busy machine.
 */
export const openBeats = Effect.fnUntraced(function* (
  feed: (input: Input) => void,
  openedAtMs: number,
): Effect.fn.Return<void, never, SystemClock | Scope.Scope> {
  const clock = yield* SystemClock
  let lastMs = clock.now()
  let longestMs = Math.min(lastMs - openedAtMs, stepMaxMs)
  const beat = (): void => {
    const nowMs = clock.now()
    longestMs = Math.max(longestMs * decay, Math.min(nowMs - lastMs - beatMs, stepMaxMs))
    lastMs = nowMs
    feed({ _tag: "Beat", busyMs: Math.round(2 * longestMs) })
  }
  beat()
  yield* Effect.acquireRelease(
    Effect.sync(() => clock.setInterval(beat, beatMs)),
    (timer) => Effect.sync(() => clock.clearInterval(timer)),
  )
})
