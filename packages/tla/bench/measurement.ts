/** The measurement of a search, and medians of several measurements. */
import { median } from "../../../bench/statistics.ts"

/** Counts and times of a complete search. Times are in seconds. */
export type Measurement = {
  readonly distinct: number
  readonly generated: number
  readonly diameter: number
  /** Elapsed time of the whole process. */
  readonly wall: number
  /** Elapsed time of the search, without start-up, reading and compilation. */
  readonly search: number
  /** CPU time of all threads of the process, which other work on the machine affects least. Null if it is unknown. */
  readonly processor: number | null
}

/** The medians of several runs. @throws an error if two runs have different counts */
export const medians = (runs: readonly Measurement[]): Measurement => {
  const [first] = runs
  if (first === undefined) throw new Error("there are no runs")
  const { distinct, generated, diameter } = first
  for (const run of runs) {
    if (!sameCounts(run, first)) throw new Error(`two runs differ: ${countsText(first)}, then ${countsText(run)}`)
  }
  const processor = runs.map((run) => run.processor).filter((seconds) => seconds !== null)
  return {
    distinct,
    generated,
    diameter,
    wall: median(runs.map((run) => run.wall)),
    search: median(runs.map((run) => run.search)),
    processor: processor.length === runs.length ? median(processor) : null,
  }
}

/** True if two searches have the same counts. */
export const sameCounts = (a: Measurement, b: Measurement): boolean =>
  a.distinct === b.distinct && a.generated === b.generated && a.diameter === b.diameter

/** Formats the counts for messages. */
export const countsText = ({ distinct, generated, diameter }: Measurement): string =>
  `${distinct} distinct, ${generated} generated, diameter ${diameter}`
