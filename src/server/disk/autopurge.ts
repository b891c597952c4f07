/** Regularly removes old snapshots and logs while the server runs. (Apache: DatadirCleanupManager.) */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { SystemClock } from "../system/services.ts"
import type { Database } from "./database.ts"

/** The longest delay of a Node.js timer, in ms. */
const timerMax = 2 ** 31 - 1

/**
 * Removes old files now, and then every `intervalMs` until the scope closes. Does nothing if `intervalMs` is 0. If a file cannot be
 * removed, logs a warning, and tries again after the interval.
 */
export const openAutopurge = Effect.fnUntraced(function* (
  { retained, intervalMs }: PurgeSettings,
  { purge }: Pick<Database, "purge">,
  log: (level: "INFO" | "WARN", text: string) => void,
): Effect.fn.Return<void, never, SystemClock | Scope.Scope> {
  if (intervalMs === 0) return
  const clock = yield* SystemClock
  let timer: NodeJS.Timeout | undefined
  let closed = false
  /** Calls `run` after this time. An interval of more than 24 days needs several timers. */
  const wait = (leftMs: number): void => {
    if (closed) return
    const delayMs = Math.min(leftMs, timerMax)
    timer = clock.setTimeout(() => (leftMs > delayMs ? wait(leftMs - delayMs) : run()), delayMs)
  }
  const run = (): void => {
    purge(retained).then(
      (names) => {
        if (names.length > 0) log("INFO", `purged ${names.join(", ")}`)
        wait(intervalMs)
      },
      (error: unknown) => {
        log("WARN", `old snapshots and logs cannot be purged: ${error instanceof Error ? error.message : String(error)}`)
        wait(intervalMs)
      },
    )
  }
  yield* Effect.acquireRelease(Effect.sync(run), () =>
    Effect.sync(() => {
      closed = true
      clock.clearTimeout(timer)
    }),
  )
})

/** The removal of old snapshots. */
export type PurgeSettings = {
  /** The number of snapshots that are kept. */
  readonly retained: number
  /** The interval between two removals; 0 for never. */
  readonly intervalMs: number
}
