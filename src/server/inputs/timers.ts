/** The timers of the state machine. Its outputs contain their lengths. */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import type { Clock } from "../../platform/clock.ts"
import { type Host, type Timer as Name, timerEnd } from "../../protocol/server/executor.ts"
import { type Input, timerNames } from "../../protocol/server/state.ts"
import { Randomness, SystemClock } from "../system/services.ts"

type Timer = {
  /** Starts or restarts the timer. */
  readonly set: (afterMs: number) => void
  readonly stop: () => void
}

/**
 * Creates a timer that calls `ended`. After the process was busy or suspended, the event loop runs overdue timers before it reads the
 * sockets. But a notification in these sockets might restart or stop the timer. So the timer first lets the event loop read the sockets,
 * and then calls `ended`.
 */
export const timerOf = (ended: () => void, clock: Clock): Timer => {
  let running: NodeJS.Timeout | undefined
  let ending: NodeJS.Immediate | undefined
  const stop = (): void => {
    clock.clearTimeout(running)
    clock.clearImmediate(ending)
  }
  return {
    set: (afterMs) => {
      stop()
      running = clock.setTimeout(() => {
        ending = clock.setImmediate(ended)
      }, afterMs)
    },
    stop,
  }
}

export type Timers = Required<Pick<Host, "setTimer" | "stopTimer">>

/** Creates all timers of a server. They stop when the scope closes. */
export const openTimers = Effect.fnUntraced(function* (
  feed: (input: Input) => void,
): Effect.fn.Return<Timers, never, SystemClock | Randomness | Scope.Scope> {
  const clock = yield* SystemClock
  const { fraction } = yield* Randomness
  const timers = new Map<Name, Timer>(
    [...timerNames, "election" as const].map((name) => [name, timerOf(() => feed(timerEnd(name)), clock)]),
  )
  yield* Effect.addFinalizer(() =>
    Effect.sync(() => {
      for (const timer of timers.values()) timer.stop()
    }),
  )
  return {
    setTimer: (name, afterMs, randomMs) => timers.get(name)?.set(afterMs + (randomMs > 0 ? fraction() * randomMs : 0)),
    stopTimer: (name) => timers.get(name)?.stop(),
  }
})
