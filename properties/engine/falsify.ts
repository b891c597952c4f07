/** Lets fast-check search for a counterexample of a property, and shrink it. */
import * as fc from "fast-check"
import { UsageError } from "./options.ts"
import type { Timekeeper } from "./shrinking.ts"

/** Identifies a run. The path is the number of the run among those of the seed, followed by fast-check's steps of shrinking, as in `17:0:3`. */
export type Origin = { readonly seed: number; readonly path: string }

/** A property throws this error for a run that violates it. `length` is the number of the run's events. */
export class Violated<Run> extends Error {
  readonly property: string
  readonly run: Run
  readonly length: number

  constructor(property: string, run: Run, length: number) {
    super(`${property} is violated after ${length} events`)
    this.property = property
    this.run = run
    this.length = length
  }
}

/** The runs of a seed. */
export type Batch = {
  readonly seed: number
  /** The run to repeat. Without it, the runs begin with the first one of the seed. */
  readonly path?: string | undefined
  readonly runs: number
  /** Ends the search before the next run. */
  readonly isOver?: () => boolean
  /** Called before each run, except while fast-check shrinks. */
  readonly onRun?: ((origin: Origin) => void) | undefined
  /** Called for the first violation, before it is shrunk. */
  readonly onViolation?: (property: string, origin: Origin) => void
  /** Limits the time for shrinking. */
  readonly timekeeper?: Timekeeper | undefined
}

/** The shrunk run. */
export type Counterexample<Run> = Origin & { readonly property: string; readonly run: Run }

/** The numbers of further seeds and of shrunk runs that are tried after a violation. They are no times, so that all machines get the same result. */
export type Effort = { readonly others: number; readonly attempts: number }

export const usualEffort: Effort = { others: 100, attempts: 200 }

/** The shares of the time after which no further seeds, and no further shrunk runs are tried. Omitting events gains more, so it gets the rest. */
const timeShares = { others: 0.2, attempts: 0.3 }

/** Runs `fc.check`. A shrunk run must violate the same property, with no more events. Any other error than `Violated` is thrown. */
const check = async <Values, Run>(
  property: fc.IAsyncProperty<Values>,
  { seed, path = "0", runs, isOver = () => false, onRun, timekeeper = () => 0 }: Batch,
  attempts: number,
): Promise<(Origin & { readonly violated: Violated<Run> }) | undefined> => {
  let best: Violated<Run> | undefined
  let thrown: { readonly error: unknown } | undefined
  let [begun, attemptsLeft] = [0, attempts]
  const interruption = new fc.PreconditionFailure(true)
  const limits: fc.Plugin<Values> = () => ({
    decorateRun: (run) => async (values) => {
      if (best === undefined ? begun >= runs || isOver() : attemptsLeft-- <= 0 || timekeeper(best.length) >= timeShares.attempts)
        return interruption
      if (best === undefined) onRun?.({ seed, path: begun === 0 ? path : String(Number(path) + begun) })
      begun += 1
      const result = await run(values)
      if (result === null || !("error" in result)) return result
      if (!(result.error instanceof Violated)) {
        thrown = result
        return interruption
      }
      const violated = result.error as Violated<Run>
      if (best !== undefined && (violated.property !== best.property || violated.length > best.length)) return null
      best = violated
      return result
    },
  })
  // A bias would make many schedules short, and let them choose the first or the last possible event.
  const parameters = { seed, path, numRuns: runs, unbiased: true, plugins: [limits] }
  const noRun = (): UsageError =>
    new UsageError(`--path: the seed ${seed} has no run ${path}; use the complete command from a report of this version`)
  let counterexamplePath: string | null
  try {
    ;({ counterexamplePath } = await fc.check(property, parameters))
  } catch (error) {
    throw error instanceof Error && error.message.startsWith("Unable to replay") ? noRun() : error
  }
  if (begun === 0 && path.includes(":")) throw noRun()
  if (thrown !== undefined) throw thrown.error
  return best === undefined || counterexamplePath === null ? undefined : { seed, path: counterexamplePath, violated: best }
}

/**
 * Searches for a violation, and shrinks it. A run that needs a large ensemble rarely shrinks to a small one, so the shortest violation of the next
 * seeds is shrunk. The run of a path is only repeated.
 */
export const falsify = async <Values, Run>(
  propertyOf: (seed: number) => fc.IAsyncProperty<Values>,
  batch: Batch,
  effortFor: (property: string) => Effort = () => usualEffort,
): Promise<Counterexample<Run> | undefined> => {
  const first = await check<Values, Run>(propertyOf(batch.seed), batch, 0)
  if (first === undefined) return undefined
  const { property } = first.violated
  batch.onViolation?.(property, { seed: first.seed, path: first.path })
  let best = first
  const { others, attempts } = effortFor(property)
  if (batch.path === undefined && attempts > 0) {
    const hooks = { onRun: batch.onRun, timekeeper: batch.timekeeper }
    for (let seed = batch.seed + 1; seed <= batch.seed + others; seed++) {
      if ((batch.timekeeper?.(best.violated.length) ?? 0) >= timeShares.others) break
      const other = await check<Values, Run>(propertyOf(seed), { ...hooks, seed, runs: 1 }, 0)
      if (other?.violated.property === property && other.violated.length < best.violated.length) best = other
    }
    if ((batch.timekeeper?.(best.violated.length) ?? 0) < timeShares.attempts)
      best = (await check<Values, Run>(propertyOf(best.seed), { ...hooks, seed: best.seed, path: best.path, runs: 1 }, attempts)) ?? best
  }
  return { seed: best.seed, path: best.path, property, run: best.violated.run }
}
