/** The threads of random walks: they simulate runs until the time is over or a property is violated. */
import { setFlagsFromString } from "node:v8"
import * as fc from "fast-check"
import { withCommand } from "../../host/subject-error.ts"
import type { CampaignOptions } from "../campaign.ts"
import { isCompared, notNext } from "../conformance.ts"
import { writeTrace } from "../corpus.ts"
import { type Batch, falsify, type Origin, usualEffort, Violated } from "../falsify.ts"
import { replayCommandOf } from "../replay.ts"
import { runSeedOf } from "../run-seed.ts"
import { serveSearch } from "../search.ts"
import { type Finding, findingsOf } from "./finding.ts"
import { type Run, type RunOptions, runScenario, type Walk, type WalkTally } from "./walk.ts"

/** The command that repeats a run. */
export const commandOf = <Options extends RunOptions>(
  { nameOf, argumentsOf }: Pick<Walk<never, never, never, Options, never>, "nameOf" | "argumentsOf">,
  options: Options,
  replay: Origin | string,
): string => [replayCommandOf(nameOf(options), replay, options, options.only), ...(argumentsOf?.(options) ?? [])].join(" ")

/** The number of runs that campaigns take from a seed. */
const runsOfSeed = <Options extends RunOptions>(
  walk: Pick<Walk<never, never, never, Options, never>, "runsOfSeed">,
  options: Options,
): number => walk.runsOfSeed?.(options) ?? 100

/** Lets fast-check play runs until one violates a property, and counts them in the result of `tallyOf`. Returns the shortened run. */
export const playRuns = async <World, Event, Constants, Options extends RunOptions, Tally extends WalkTally>(
  walk: Walk<World, Event, Constants, Options, Tally>,
  options: Options,
  batch: Batch,
  tallyOf: () => Tally,
): Promise<Finding<Event, Constants> | undefined> => {
  const { mutant, subject, trace: folder } = options
  const tested = { mutant, ...(subject === undefined ? {} : { subject }) }

  /** Compares the steps of a run with the specification. */
  const againstNext = async ({ constants, events }: Run<Event, Constants>, origin: Origin, tally: Tally): Promise<string | undefined> => {
    const first = walk.beginning(constants, tested)
    const { steps, rejected } = await walk.compare(first, events)
    tally.validatedRuns += 1
    tally.validatedSteps += steps
    const text = folder === undefined ? undefined : walk.report.trace?.(first, events, { seed: String(origin.seed) })
    if (folder !== undefined && text !== undefined) writeTrace(folder, `run-${origin.seed}-${Number.parseInt(origin.path, 10)}`, text)
    return rejected && notNext
  }

  let origin: Origin = { seed: batch.seed, path: "0" }
  let isShrinking = false
  const propertyOf = (seed: number) =>
    fc.asyncProperty(walk.scenarios(options, seed), (scenario) =>
      withCommand(commandOf(walk, options, origin), async () => {
        const tally = isShrinking ? walk.counters.empty() : tallyOf()
        const run = await runScenario(walk, options, scenario, isShrinking ? undefined : (step) => walk.count(tally, step))
        tally.runs += 1
        tally.steps += run.events.length
        tally.slowest = Math.max(tally.slowest, run.slowest)
        const isReviewed = walk.review !== undefined && !isShrinking
        const reviewed = isReviewed ? await walk.review?.(run, options, scenario.seed) : run.violated
        const isValidated = reviewed === undefined && !isShrinking && isCompared(options, scenario.seed)
        const violated = isValidated ? await againstNext(run, origin, tally) : reviewed
        if (violated === undefined) return
        isShrinking = true
        throw new Violated(violated, run, walk.liveness.includes(violated) ? run.faulty : run.events.length)
      }),
    )
  const onRun = (next: Origin): void => void (origin = next)
  // A comparison with the specification takes too long for the many attempts of fast-check. `findingOf` shortens such a run with fewer.
  const found = await falsify<[unknown], Run<Event, Constants>>(propertyOf, { ...batch, onRun }, (name) =>
    name === notNext ? { others: 0, attempts: 0 } : usualEffort,
  )
  return found && withCommand(commandOf(walk, options, found), () => findingsOf(walk).findingOf(found, tested))
}

/** Plays the first run of a seed. */
export const playRun = <World, Event, Constants, Options extends RunOptions, Tally extends WalkTally>(
  walk: Walk<World, Event, Constants, Options, Tally>,
  options: Options,
  seed: number,
  tally: Tally,
): Promise<Finding<Event, Constants> | undefined> => playRuns(walk, options, { seed, runs: 1 }, () => tally)

/** Plays the runs of a campaign's seed until one violates a property, or until `tally` has this number of runs. */
export const searchRuns = async <World, Event, Constants, Options extends RunOptions, Tally extends WalkTally>(
  walk: Walk<World, Event, Constants, Options, Tally>,
  options: Options,
  { seed, runs, ...rest }: Pick<Batch, "seed" | "runs" | "onViolation">,
  tally: Tally,
): Promise<Finding<Event, Constants> | undefined> => {
  for (let number = 0; tally.runs < runs; number++) {
    const batch = { ...rest, seed: runSeedOf(seed, number), runs: Math.min(runsOfSeed(walk, options), runs - tally.runs) }
    const finding = await playRuns(walk, options, batch, () => tally)
    if (finding !== undefined) return finding
  }
  return undefined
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
      for (const number of numbers) {
        const batch = { seed: runSeedOf(options.seed, number), runs: runsOfSeed(walk, options), isOver, onViolation: violated }
        // With `--trace`, one run is always validated, so that even a short campaign on a busy machine writes a trace.
        const isTraced = number < options.threads && options.trace !== undefined && options.validate > 0
        const finding = await (isTraced
          ? playRuns(walk, { ...options, validate: 1 }, { seed: batch.seed, runs: 1, onViolation: violated }, tally)
          : playRuns(walk, options, batch, tally))
        if (finding !== undefined) return finding
      }
      return undefined
    },
  )
}
