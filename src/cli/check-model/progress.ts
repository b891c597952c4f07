/**
 * Shows the progress of `check:model`. On a terminal, a block of lines is redrawn in place. In a file or pipe, a line is added when a
 * search ends. In addition, every few seconds a line is added for each running search, and one for the whole run.
 */
import type { Progress, RunResult } from "../../../packages/tla/report/run-result.ts"
import type { Job } from "../engines/engine.ts"
import { differencesFromManifest, differencesInCounts, differencesInVerdict, isDecided, labelOf } from "./judge.ts"
import { isOrdinary } from "./manifest.ts"
import { remainingSeconds } from "./remaining-time.ts"

const count = (value: number): string => Math.round(value).toLocaleString("en-US")

/** Formats a duration in seconds, such as "4 s", "3 min 20 s" or "2 h 5 min". */
export const duration = (seconds: number): string => {
  const whole = Math.max(0, Math.round(seconds))
  if (whole < 60) return `${whole} s`
  if (whole < 3600) return `${Math.floor(whole / 60)} min ${whole % 60} s`
  return `${Math.floor(whole / 3600)} h ${Math.floor((whole % 3600) / 60)} min`
}

/** The last counts that an engine reported, and the time of that report in seconds after the start. TLC reports once a minute. */
type TimedProgress = { readonly progress: Progress; readonly seconds: number }

/** The speed of a search is used for estimates only after this share of the expected states. Before that, the start-up time distorts it. */
const extrapolationShareMin = 0.05

/**
 * Estimates the remaining seconds of a job from the share of the expected states that the job has found. At the beginning, or if the
 * expected number of states is unknown, uses the duration in the manifest instead. Null once the job has taken longer than estimated.
 */
export const secondsLeft = (job: Job, report: TimedProgress | null, elapsed: number): number | null => {
  const expected = job.model.expected.distinct
  const share = report === null || expected === null ? 0 : report.progress.distinct / expected
  const total = report !== null && share > extrapolationShareMin && share < 1 ? report.seconds / share : job.model.seconds
  return total > elapsed ? total - elapsed : null
}

/** Parts of a progress line that are left out on a narrow screen, in this order. */
const optionalParts = ["generated", "queued", "states/s", "distinct"]

/** Formats a progress line of at most `width` characters: counts, states per second, elapsed and remaining time. */
export const progressLine = (job: Job, report: TimedProgress | null, elapsed: number, width = Number.POSITIVE_INFINITY): string => {
  const left = secondsLeft(job, report, elapsed)
  const estimate = left === null ? [] : [`about ${duration(left)} left`]
  const counts =
    report === null
      ? ["starting"]
      : [
          `${count(report.progress.generated)} generated`,
          `${count(report.progress.distinct)} distinct`,
          `${count(report.progress.queue)} queued`,
          `${count(report.progress.distinct / Math.max(report.seconds, 0.001))} states/s`,
        ]
  let parts = [labelOf(job), ...counts, duration(elapsed), ...estimate]
  for (const word of optionalParts) {
    if (parts.join("  ").length <= width) break
    parts = parts.filter((part, at) => at === 0 || !part.endsWith(word))
  }
  const line = parts.join("  ")
  return line.length <= width ? line : `${line.slice(0, Math.max(0, width - 1))}…`
}

/** Formats the line of a finished job. */
const finishedLine = (job: Job, result: RunResult): string => {
  const verdict = result.property === null ? result.verdict : `${result.verdict}: ${result.property}`
  const reason = result.verdict === "error" || result.verdict === "not finished" ? `  ${result.detail?.split("\n")[0] ?? ""}` : ""
  const outcome = { ...job, result }
  const line = `${labelOf(job)}  ${verdict}  ${count(result.distinct)} distinct  diameter ${result.diameter}  ${result.seconds.toFixed(1)} s${reason}`
  if (differencesInVerdict(outcome).length > 0) return `UNEXPECTED  ${line}`
  return differencesInCounts(outcome).length > 0 ? `${line}  (changed counts)` : line
}

/** The terminal, file or pipe that shows the progress. */
export type Screen = {
  readonly write: (text: string) => void
  /** True for a terminal, whose lines can be redrawn. */
  readonly live: boolean
  readonly columns: number
}

/** The progress display. The caller passes the current time as `now`, in milliseconds. */
type ProgressDisplay = {
  readonly started: (job: Job, now: number) => void
  readonly progressed: (job: Job, progress: Progress, now: number) => void
  /** Prints the line of a job, and `details` below it. Expected violations and mutants get no line, so that a real violation stands out. */
  readonly finished: (job: Job, result: RunResult, now: number, details?: readonly string[]) => void
  /** Redraws the lines on a terminal. In a file or pipe, adds a line for each running job, at most every `plainEveryMs`. */
  readonly tick: (now: number) => void
  /** Erases the redrawn lines. */
  readonly close: () => void
}

const plainEveryMs = 5000

/** Creates the display for these jobs. */
export const makeProgressDisplay = (screen: Screen, jobs: readonly Job[]): ProgressDisplay => {
  const running = new Map<Job, { readonly since: number; report: TimedProgress | null }>()
  const ended = new Map<Job, number>()
  let begun: number | null = null
  let drawn = 0
  let lastPlain: number | null = null
  const prefix = (): string => `[${ended.size}/${jobs.length}] `
  const erase = (): void => {
    // `\r` moves the cursor back to the first column, because the terminal may have echoed typed characters such as ^C.
    if (drawn > 0) screen.write(`\r\u001b[${drawn}A\u001b[J`)
    drawn = 0
  }
  const lines = (now: number, width = Number.POSITIVE_INFINITY): readonly string[] => {
    const elapsed = new Map(Array.from(running, ([job, { since }]) => [job, (now - since) / 1000]))
    const ofJobs = Array.from(
      running,
      ([job, { report }]) => prefix() + progressLine(job, report, elapsed.get(job)!, width - prefix().length),
    )
    if (jobs.length === 1 || begun === null || running.size === 0) return ofJobs
    const left = remainingSeconds(jobs, ended, elapsed)
    // Seconds would pretend a precision that the estimate lacks.
    const estimate = left < 1 ? "" : `  about ${left < 90 ? duration(left) : duration(60 * Math.round(left / 60)).replace(" 0 s", "")} left`
    return [...ofJobs, `${prefix()}whole run  ${duration((now - begun) / 1000)}${estimate}`.slice(0, width)]
  }
  return {
    started: (job, now) => {
      running.set(job, { since: now, report: null })
      begun ??= now
      lastPlain ??= now
    },
    progressed: (job, progress, now) => {
      const entry = running.get(job)
      if (entry !== undefined) entry.report = { progress, seconds: (now - entry.since) / 1000 }
    },
    finished: (job, result, now, details = []) => {
      ended.set(job, (now - (running.get(job)?.since ?? now)) / 1000)
      running.delete(job)
      const outcome = { ...job, result }
      if (!isOrdinary(job.model) && isDecided(outcome) && differencesFromManifest(outcome).length + details.length === 0) return
      erase()
      screen.write(`${prefix()}${[finishedLine(job, result), ...details].join("\n")}\n`)
    },
    tick: (now) => {
      if (screen.live) {
        erase()
        // Lines must not wrap, because `erase` assumes that each line takes one row of the terminal.
        const block = lines(now, Math.max(20, screen.columns - 1))
        if (block.length > 0) screen.write(`${block.join("\n")}\n`)
        drawn = block.length
      } else if (lastPlain !== null && now - lastPlain >= plainEveryMs) {
        lastPlain = now
        for (const line of lines(now)) screen.write(`${line}\n`)
      }
    },
    close: erase,
  }
}
