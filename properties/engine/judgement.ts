/** The result of a campaign: it passes if no property is violated, and if all coverage points occurred that a campaign must reach. */
import { count } from "./report/table.ts"

/** CPU time in seconds that a campaign needs before a missing coverage point counts as a failure. */
export const minCpuSeconds = 20

/**
 * The steps that another implementation must take to pass. Most mutants show within them. Coverage points are no measure here, because another design
 * may never reach some of them.
 */
export const minSubjectSteps = 20_000

/** The work that a campaign needs for a verdict, if the usual amount is too small. */
export type NeededWork = {
  /** The CPU time after which a missing coverage point is a failure. */
  readonly neededSeconds?: number
  /** The steps that such a failure needs as well, because a slow machine takes fewer in that time. */
  readonly neededSteps?: number | undefined
  /** The runs that another implementation needs to pass, instead of `minSubjectSteps`. */
  readonly neededRuns?: number
}

/** The result of a campaign. `missing` has the expected coverage points that never occurred. */
export type Judgement<Missing> = { readonly exitCode: 0 | 1 | 2; readonly sentence: string; readonly missing: readonly Missing[] }

/** The sentence if nothing is missing, although the report has counts of 0. */
export const rareSentence = "no property is violated; the coverage points with the count 0 are rare, or not expected with these options"

/** The result of a campaign. In a campaign with a mutant or another implementation, missing coverage points are ignored. */
export const judgementOf = <Missing>(
  expected: readonly Missing[],
  { cpuMs, runs, steps }: { readonly cpuMs: number; readonly runs: number; readonly steps: number },
  violations: number,
  mutant: string | undefined,
  subject?: string,
  { neededSeconds = minCpuSeconds, neededSteps = 0, neededRuns }: NeededWork = {},
): Judgement<Missing> => {
  const missing = mutant === undefined && subject === undefined ? expected : []
  if (violations > 0) return { exitCode: 1, sentence: "a property is violated", missing }
  if (mutant !== undefined) return { exitCode: 0, sentence: `no property is violated: ${mutant} survives`, missing }
  const [done, needed, unit] = neededRuns === undefined ? [steps, minSubjectSteps, "steps"] : [runs, neededRuns, "runs"]
  if (subject !== undefined && done < needed) {
    const work = `${count(done)} ${unit}, but ${count(needed)} are needed; raise --seconds`
    return { exitCode: 2, sentence: `too few runs to decide: no property is violated by ${subject} in ${work}`, missing }
  }
  if (subject !== undefined) return { exitCode: 0, sentence: `no property is violated by ${subject}`, missing }
  if (missing.length === 0) return { exitCode: 0, sentence: "no property is violated, and all expected coverage points occurred", missing }
  if (cpuMs < 1000 * neededSeconds)
    return { exitCode: 2, sentence: `not enough time to decide: ${neededSeconds} s of CPU time are needed`, missing }
  if (steps < neededSteps) return { exitCode: 2, sentence: `not enough time to decide: ${count(neededSteps)} steps are needed`, missing }
  return { exitCode: 1, sentence: "some expected coverage points never occurred", missing }
}
