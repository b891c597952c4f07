/** The timers of the state machine. Its outputs contain their lengths. */
import type { Clock } from "../platform/clock.ts"
import { type Host, type Timer as Name, timerEnd } from "../protocol/machine/executor.ts"
import { type Input, timerNames } from "../protocol/machine/state.ts"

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

/** Creates all timers of a server. `random` returns a number from 0 to 1. `close` stops the timers. */
export const timersOf = (
  feed: (input: Input) => void,
  random: () => number,
  clock: Clock,
): Required<Pick<Host, "setTimer" | "stopTimer">> & { readonly close: () => void } => {
  const timers = new Map<Name, Timer>(
    [...timerNames, "election" as const].map((name) => [name, timerOf(() => feed(timerEnd(name)), clock)]),
  )
  return {
    setTimer: (name, afterMs, randomMs) => timers.get(name)?.set(afterMs + (randomMs > 0 ? random() * randomMs : 0)),
    stopTimer: (name) => timers.get(name)?.stop(),
    close: () => {
      for (const timer of timers.values()) timer.stop()
    },
  }
}
