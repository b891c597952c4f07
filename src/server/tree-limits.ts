/** Reports that the tree has reached one of its limits (system/budget.ts). */
import type { Log } from "./log/log.ts"

const minuteMs = 60_000

/** Logs requests that were refused because of a size limit. Writes at most one line a minute. */
export const logRefusals = (log: Log, elapsedMs: () => number): ((why: string) => void) => {
  /** The number of refused requests since the last log line. */
  let refused = 0
  let loggedAtMs = Number.NEGATIVE_INFINITY
  return (why) => {
    refused += 1
    if (elapsedMs() - loggedAtMs < minuteMs) return
    log("WARN", `refused ${refused === 1 ? "a request" : `${refused} requests`}: ${why}`)
    loggedAtMs = elapsedMs()
    refused = 0
  }
}
