/** Detects that the other side of a channel shows no sign of life for too long. */
import type { System } from "../system/system.ts"

export type SilenceTimer = {
  /** Begins the wait anew, with the present limit. */
  readonly restart: () => void
  /** Begins a running wait anew, with the same limit. This is faster than `restart`. */
  readonly refresh: () => void
  readonly stop: () => void
}

/** Creates a stopped timer. `currentLimitMs` returns undefined while silence does not count. */
export const silenceTimerOf = (
  clock: System["clock"],
  currentLimitMs: () => number | undefined,
  expired: (limitMs: number) => void,
): SilenceTimer => {
  let timer: NodeJS.Timeout | undefined
  /** The number of signs of life from the other side. */
  let signs = 0

  const stop = (): void => {
    clock.clearTimeout(timer)
    timer = undefined
  }
  const restart = (): void => {
    signs += 1
    stop()
    const limitMs = currentLimitMs()
    if (limitMs === undefined) return
    timer = clock.setTimeout(() => {
      // If this process was suspended, data from the other side may still be unread. So the event loop reads the socket once more.
      const before = signs
      clock.setImmediate(() => {
        if (signs === before && timer !== undefined) expired(limitMs)
      })
    }, limitMs)
  }
  const refresh = (): void => {
    signs += 1
    timer?.refresh()
  }
  return { restart, refresh, stop }
}
