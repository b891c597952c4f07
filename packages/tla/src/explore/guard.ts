// Observes a search: measures its time, reports its progress, and stops it at a limit.
import { coveredText, limitReached, statesBetweenMemory, type SearchProgress } from "./limits.ts"
import type { CheckOptions, CheckOutcome, CheckProgress } from "./result.ts"

/** The counts of a search. `expanded` is the number of states whose steps are complete. */
export type Counts = Pick<CheckProgress, "generated" | "distinct" | "depth" | "livenessStates"> & { readonly expanded: number }

/** The exception that stops a search at a limit. */
export class Stopped {
  readonly outcome: CheckOutcome

  constructor(outcome: CheckOutcome) {
    this.outcome = outcome
  }
}

/** The observer of one search. */
export class Guard {
  readonly #options: CheckOptions
  readonly #started: number
  readonly #memory: Pick<SearchProgress, "ownBytes" | "release">
  #nextProgress: number

  constructor(options: CheckOptions, memory: Pick<SearchProgress, "ownBytes" | "release">) {
    this.#options = options
    this.#started = options.nowMs?.() ?? 0
    this.#memory = memory
    this.#nextProgress = options.progressEveryMs ?? 1000
  }

  get elapsedMs(): number {
    return (this.#options.nowMs?.() ?? 0) - this.#started
  }

  /**
   * Reports the progress if it is time, after checking the limits. The search must call this method regularly.
   *
   * @throws Stopped if a limit is reached
   */
  pause(counts: Counts): void {
    this.#stopAtLimit(this.#options, counts, counts.expanded % statesBetweenMemory === 0)
  }

  /**
   * Like `pause`, for the time after the search. The maximum number of states no longer applies. `work` is the number of calls.
   *
   * @throws Stopped if a limit is reached
   */
  pauseAfterSearch(counts: Counts, work: number): void {
    const { maxStates: _, ...options } = this.#options
    this.#stopAtLimit(options, counts, work % statesBetweenMemory === 0)
  }

  /** The outcome if a limit is reached, and null otherwise. */
  limitReached(options: CheckOptions, { distinct, expanded, depth, livenessStates }: Counts, readsMemory: boolean): CheckOutcome | null {
    return limitReached(options, { distinct, expanded, depth, livenessStates, elapsedMs: this.elapsedMs, ...this.#memory }, readsMemory)
  }

  /** The outcome of a search that something else has ended. */
  ended(why: string, counts: Counts): CheckOutcome {
    return { _tag: "NotFinished", reason: `${why}: ${coveredText(counts)}` }
  }

  #stopAtLimit(options: CheckOptions, counts: Counts, readsMemory: boolean): void {
    const outcome = this.limitReached(options, counts, readsMemory)
    if (outcome !== null) throw new Stopped(outcome)
    if (this.elapsedMs < this.#nextProgress) return
    this.#nextProgress = this.elapsedMs + (options.progressEveryMs ?? 1000)
    const { generated, distinct, depth, expanded, livenessStates } = counts
    options.onProgress?.({ generated, distinct, queue: distinct - expanded, depth, livenessStates, seconds: this.elapsedMs / 1000 })
  }
}
