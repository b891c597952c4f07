/** The threads of random walks: they simulate runs until the time is over or a property is violated. */
import { setFlagsFromString } from "node:v8"
import { withCommand } from "../../host/subject-error.ts"
import type { CampaignOptions } from "../campaign.ts"
import { isCompared, notNext } from "../conformance.ts"
import { writeTrace } from "../corpus.ts"
import { replayCommandOf } from "../replay.ts"
import { runSeedOf } from "../run-seed.ts"
import { serveSearch } from "../search.ts"
import { type Finding, findingsOf } from "./finding.ts"
import { type Run, type RunOptions, runSeed, type Walk, type WalkTally } from "./walk.ts"

/** The command that repeats a run. */
export const commandOf = <Options extends RunOptions>(
  { nameOf, argumentsOf }: Pick<Walk<never, never, never, Options, never>, "nameOf" | "argumentsOf">,
  options: Options,
  replay: number | string,
): string => [replayCommandOf(nameOf(options), replay, options, options.only), ...(argumentsOf?.(options) ?? [])].join(" ")

/** After a violation, the campaign looks for shorter runs with the same violation among this number of runs. */
const othersMax = 100

/** Simulates and counts one run. Returns its violation. Calls `onViolation` before the run is shortened. */
export const playRun = async <World, Event, Constants, Options extends RunOptions, Tally extends WalkTally>(
  walk: Walk<World, Event, Constants, Options, Tally>,
  options: Options,
  seed: number,
  tally: Tally,
  onViolation?: (property: string, seed: number) => void,
): Promise<Finding<Event, Constants> | undefined> => {
  const { mutant, subject, trace: folder } = options
  const tested = { mutant, ...(subject === undefined ? {} : { subject }) }

  /** Compares the steps of a run with the specification. */
  const againstNext = async ({ constants, events }: Run<Event, Constants>): Promise<string | undefined> => {
    const first = walk.beginning(constants, tested)
    const { steps, rejected } = await walk.compare(first, events)
    tally.validatedRuns += 1
    tally.validatedSteps += steps
    const text = folder === undefined ? undefined : walk.report.trace?.(first, events, { seed: String(seed) })
    if (folder !== undefined && text !== undefined) writeTrace(folder, `run-${seed}`, text)
    return rejected && notNext
  }

  return withCommand(commandOf(walk, options, seed), async () => {
    const run = await runSeed(walk, options, seed, (step) => walk.count(tally, step))
    tally.runs += 1
    tally.steps += run.events.length
    tally.slowest = Math.max(tally.slowest, run.slowest)
    const reviewed = walk.review === undefined ? run.violated : await walk.review(run, options, seed)
    const violated = reviewed === undefined && isCompared(options, seed) ? await againstNext(run) : reviewed
    if (violated === undefined) return undefined
    onViolation?.(violated, seed)
    const others: Run<Event, Constants>[] = []
    if (violated !== notNext && !walk.liveness.includes(violated))
      for (let other = seed + 1; other <= seed + othersMax; other++) {
        const again: Run<Event, Constants> = await runSeed(walk, { ...options, only: violated }, other)
        if (again.violated === violated) others.push(again)
      }
    return findingsOf(walk).findingOf(run, violated, seed, tested, others)
  })
}

/** The seeds of the runs with this number: one, or several with the same ensemble. */
export const seedsOf = <Options extends RunOptions>(
  walk: Pick<Walk<never, never, never, Options, never>, "seedsOf">,
  options: Options,
  campaignSeed: number,
  number: number,
): readonly number[] => {
  const seed = runSeedOf(campaignSeed, number)
  return walk.seedsOf?.(seed, options) ?? [seed]
}

/** Simulates runs in this thread. Does nothing in the main thread. */
export const serveWalk = <World, Event, Constants, Options extends RunOptions, Tally extends WalkTally>(
  walk: Walk<World, Event, Constants, Options, Tally>,
): void => {
  // The specification is compiled again for each ensemble. V8 would cache every compiled text, and a long campaign would run out of memory.
  setFlagsFromString("--no-compilation-cache")
  serveSearch<Options & CampaignOptions, Tally, Finding<Event, Constants>>(
    walk.counters,
    async ({ options, numbers, tally, isOver, violated }) => {
      // With `--trace`, the first run is always validated, so that even a short campaign on a busy machine writes a trace.
      let next = options.trace !== undefined && options.validate > 0 ? { ...options, validate: 1 } : options
      for (const number of numbers)
        for (const seed of seedsOf(walk, options, options.seed, number)) {
          const finding = await playRun(walk, next, seed, tally(), violated)
          next = options
          if (finding !== undefined) return finding
          if (isOver()) return undefined
        }
      return undefined
    },
  )
}
