/** The threads of random walks: they simulate runs until the time is over or a property is violated. */
import { setFlagsFromString } from "node:v8"
import * as fc from "fast-check"
import { countJudged } from "../exemptions.ts"
import { withCommand } from "../subject/subject-error.ts"
import { shellWord } from "../options.ts"
import type { CampaignOptions } from "../campaign.ts"
import { anySafety, countComparison, isCompared, notNext } from "../conformance.ts"
import { writeTrace } from "../corpus.ts"
import { type Batch, falsify, type Origin, usualEffort, Violated } from "../falsify.ts"
import { countFeatures, RunFeatures } from "../features.ts"
import { replayCommandOf } from "../replay.ts"
import { runSeedOf } from "../run-seed.ts"
import { serveSearch } from "../search.ts"
import { startTimekeeper, type Timekeeper } from "../shrinking.ts"
import { type Finding, findingsOf } from "./finding.ts"
import { asksForEqualSteps, mustBeEqual } from "./results.ts"
import { type Run, type RunOptions, runScenario, type Step, stepsFrom, type Walk, type WalkTally } from "./walk.ts"

/** The command that repeats a run. */
export const commandOf = <Options extends RunOptions>(
  { nameOf, argumentsOf }: Pick<Walk<never, never, never, Options, never>, "nameOf" | "argumentsOf">,
  options: Options,
  replay: Origin | string,
): string =>
  [
    replayCommandOf(nameOf(options), replay, options, options.only),
    ...(argumentsOf?.(options) ?? []),
    ...(options.equalSteps === true ? ["--equal-steps"] : []),
    ...(options.accepted === undefined ? [] : [`--accepted ${shellWord(options.accepted)}`]),
  ].join(" ")

/** The number of runs that campaigns take from a seed. */
export const runsOfSeed = <Options extends RunOptions>(
  walk: Pick<Walk<never, never, never, Options, never>, "runsOfSeed">,
  options: Options,
): number => walk.runsOfSeed?.(options) ?? 100

/** The functions that learn about runs before they are shortened. */
export type Listeners<Event, Constants> = {
  /** Gets the first violating run. */
  readonly onFound?: (finding: Finding<Event, Constants>) => void
  /** Gets each compared run up to its first differing step, if this step is no violation. */
  readonly onDifference?: (finding: Finding<Event, Constants>) => void
  /** Gets lines of progress while the violating run is shortened. */
  readonly onShortening?: (line: string) => void
}

/** Lets fast-check play runs until one violates a property, and counts them in the result of `tallyOf`. Returns the shortened run. */
export const playRuns = async <World, Event, Constants, Options extends RunOptions, Tally extends WalkTally>(
  walk: Walk<World, Event, Constants, Options, Tally>,
  options: Options,
  batch: Batch & Listeners<Event, Constants>,
  tallyOf: () => Tally,
): Promise<Finding<Event, Constants> | undefined> => {
  const { mutant, subject, trace: folder } = options
  const tested = { mutant, ...(subject === undefined ? {} : { subject }) }

  let origin: Origin = { seed: batch.seed, path: "0" }
  const unshortened = (property: string, constants: Constants, events: readonly Event[]): Finding<Event, Constants> => ({
    property,
    ...tested,
    ...origin,
    constants,
    events,
    found: events.length,
  })

  /** Compares the steps of a run with the specification. Returns the events up to a differing step, if it is a violation. */
  const againstNext = async ({ constants, events }: Run<Event, Constants>, tally: Tally): Promise<readonly Event[] | undefined> => {
    const first = walk.beginning(constants, tested)
    const comparison = await walk.compare(first, events, tested)
    const { steps, rejected } = comparison
    countComparison(events.length, comparison)
    // The comparison ends at a difference, so an accepted one hides all later steps.
    if (rejected === undefined || !asksForEqualSteps(options)) tally.validatedRuns += 1
    tally.validatedSteps += steps
    const text = folder === undefined ? undefined : walk.report.trace?.(first, events, { seed: String(origin.seed) })
    if (folder !== undefined && text !== undefined) writeTrace(folder, `run-${origin.seed}-${Number.parseInt(origin.path, 10)}`, text)
    if (rejected === undefined || mustBeEqual(options, rejected.action)) return rejected?.events
    batch.onDifference?.({ ...unshortened(notNext, constants, rejected.events), action: rejected.action })
    return undefined
  }

  /** Starts with the first violation. */
  let started: Timekeeper | undefined
  const timekeeper: Timekeeper = (length) => started?.(length) ?? 0
  const propertyOf = (seed: number) =>
    fc.asyncProperty(walk.scenarios(options, seed), (scenario) =>
      withCommand(commandOf(walk, options, origin), async () => {
        const isShrinking = started !== undefined
        const tally = isShrinking ? walk.counters.empty() : tallyOf()
        const features = new RunFeatures()
        const watch = (step: Step<World, Event>): void => {
          walk.count(tally, step)
          walk.observe(features, step)
        }
        const run = await runScenario(walk, options, scenario, isShrinking ? undefined : watch)
        if (!isShrinking) countFeatures(features.reached)
        tally.runs += 1
        tally.steps += run.events.length
        for (const name of walk.guarantees ?? [])
          if ([undefined, anySafety, name].includes(options.only)) countJudged(name, run.events.length)
        tally.slowest = Math.max(tally.slowest, run.slowest)
        const isValidated = run.violated === undefined && !isShrinking && isCompared(options, scenario.seed)
        if (!isValidated && !isShrinking && options.validate > 0) countComparison(run.events.length, undefined)
        const rejected = isValidated ? await againstNext(run, tally) : undefined
        const violated = rejected === undefined ? run.violated : notNext
        if (violated === undefined) return
        const events = rejected ?? (walk.liveness.includes(violated) ? run.events.slice(0, run.faulty) : run.events)
        if (!isShrinking) batch.onFound?.(unshortened(violated, run.constants, events))
        started ??= startTimekeeper(options.shrinkSeconds, batch.onShortening)
        throw new Violated(violated, run, events.length)
      }),
    )
  const onRun = (next: Origin): void => void (origin = next)
  // A comparison with the specification takes too long for the many attempts of fast-check. `findingOf` shortens such a run with fewer.
  const found = await falsify<[unknown], Run<Event, Constants>>(propertyOf, { ...batch, onRun, timekeeper }, (name) =>
    name === notNext ? { others: 0, attempts: 0 } : (walk.effort ?? usualEffort),
  )
  return found && withCommand(commandOf(walk, options, found), () => findingsOf(walk).findingOf(found, tested, timekeeper))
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
  { seed, runs, ...rest }: Pick<Batch, "seed" | "runs" | "onViolation"> & Listeners<Event, Constants>,
  tally: Tally,
): Promise<Finding<Event, Constants> | undefined> => {
  for (let number = 0; tally.runs < runs; number++) {
    const batch = { ...rest, seed: runSeedOf(seed, number), runs: Math.min(runsOfSeed(walk, options), runs - tally.runs) }
    const finding = await playRuns(walk, options, batch, () => tally)
    if (finding !== undefined) return finding
  }
  return undefined
}

/** The number of lines of a run that are printed before it is shortened. */
const lastLinesMax = 10

/** Simulates runs in this thread. Does nothing in the main thread. */
export const serveWalk = <World, Event, Constants, Options extends RunOptions, Tally extends WalkTally>(
  walk: Walk<World, Event, Constants, Options, Tally>,
): void => {
  // The specification is compiled again for each ensemble. V8 would cache every compiled text, and a long campaign would run out of memory.
  setFlagsFromString("--no-compilation-cache")
  serveSearch<Options & CampaignOptions, Tally, Finding<Event, Constants>>(
    walk.counters,
    async ({ options, numbers, tally, isOver, violated, shortening, note }) => {
      const { beginningOf, keepLong } = findingsOf(walk)
      /** The length of the shortest noted run for each kind of differing step. */
      const shortest = new Map<string | undefined, number>()
      const listeners: Listeners<Event, Constants> = {
        // Shortening can take long, or end the subject, so the run is safe before it begins. zoocheck's own runs need only their seed.
        onFound: (finding) => {
          const { property, seed, path = "0", events, subject } = finding
          const again = commandOf(walk, options, { seed, path })
          if (subject === undefined) return violated(property, again)
          const kept = options.keep ? [`  stored in ${keepLong(finding)}`] : []
          const last = walk.lines(stepsFrom(walk.step, beginningOf(finding), events)).slice(-lastLinesMax)
          violated(property, again, [...kept, ...last])
        },
        onDifference: (finding) => {
          if (finding.found >= (shortest.get(finding.action) ?? Number.POSITIVE_INFINITY)) return
          shortest.set(finding.action, finding.found)
          note(finding)
        },
        onShortening: shortening,
      }
      for (const number of numbers) {
        const batch = { seed: runSeedOf(options.seed, number), runs: runsOfSeed(walk, options), isOver, ...listeners }
        // With `--trace`, one run is always validated, so that even a short campaign on a busy machine writes a trace.
        const isTraced = number < options.threads && options.trace !== undefined && options.validate > 0
        const finding = await (isTraced
          ? playRuns(walk, { ...options, validate: 1 }, { seed: batch.seed, runs: 1, ...listeners }, tally)
          : playRuns(walk, options, batch, tally))
        if (finding !== undefined) return finding
      }
      return undefined
    },
  )
}
