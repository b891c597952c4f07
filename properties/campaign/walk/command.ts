/** The commands of random walks: options, repetition of runs, and the report. */
import {
  type Campaign,
  campaignCommand,
  type CampaignOptions,
  campaignOptionsIn,
  commonOptions,
  subjectOption,
  type Violation,
} from "../campaign.ts"
import { causeText } from "../cause.ts"
import { anySafety, notNext, validateOption, validateShareOf } from "../conformance.ts"
import { storedRunOf } from "../replay.ts"
import { mutantOption, option, seedOption, UsageError, type Values } from "../../options.ts"
import { count, rate } from "../../report/table.ts"
import { type Finding, findingsOf } from "./finding.ts"
import { commandOf, playRuns, searchRuns } from "./play.ts"
import { type RunOptions, stepsFrom, type Walk, type WalkTally } from "./walk.ts"

/** The value of `--replay`: the seed of a run, the seed of an earlier version, whose runs were different, or a stored run. */
type Replay<Event, Constants> =
  | number
  | { readonly earlierSeed: number }
  | { readonly file: string; readonly stored: Finding<Event, Constants> }

export type WalkOptions<Event, Constants> = RunOptions &
  CampaignOptions & { readonly replay: Replay<Event, Constants> | undefined; readonly path: string | undefined }

export const pathOption = option(
  "PATH",
  "fast-check's path of the run of --replay, such as 17:0:3 (default: the first run of the seed)",
  (given) => {
    if (given === undefined || /^\d{1,5}(?::\d{1,5})*$/.test(given)) return given
    throw new UsageError(`--path must be numbers with colons between them, as in the report of a violation, not ${JSON.stringify(given)}`)
  },
)

/**
 * The options of all random walks. `kind` names the runs, for messages. `constantsOf` returns the constants of a stored run; undefined if it is a
 * run of another campaign.
 */
export const walkOptions = <Event, Constants, Mutant extends string>(
  kind: string,
  properties: readonly string[],
  mutants: readonly Mutant[],
  constantsOf: (run: Partial<Finding<Event, Constants>>) => Constants | undefined,
) => ({
  ...commonOptions(2, [anySafety, ...properties, notNext]),
  subject: subjectOption,
  validate: validateOption(),
  mutant: mutantOption("adds a seeded fault", mutants),
  replay: option(
    "SEED",
    "repeats the run with this seed; the report of a violation contains the complete command; or the file with the run",
    (given, name): Replay<Event, Constants> | undefined => {
      if (given?.endsWith(".json") === true) {
        const run = storedRunOf<Finding<Event, Constants>>(kind, (some) => constantsOf(some) !== undefined)(given)
        // Runs of earlier versions have no seed.
        return { file: given, stored: { ...run, seed: run.seed ?? 0, constants: constantsOf(run) as Constants } }
      }
      // Earlier versions added the number of the ensemble, or of the attempt.
      const [, earlier] = /^(\d+)(?::\w+)+$/.exec(given ?? "") ?? []
      return earlier === undefined ? seedOption.read(given === undefined ? [] : [given], name) : { earlierSeed: Number(earlier) }
    },
  ),
  path: pathOption,
})

/** The values of `walkOptions`. A stored run also determines the mutant, or the other implementation. */
export const walkOptionsIn = <Event, Constants>(
  values: Values<ReturnType<typeof walkOptions<Event, Constants, string>>> & { readonly trace?: string | undefined },
): WalkOptions<Event, Constants> => {
  const { mutant, replay, path, validate, ...others } = values
  if (path !== undefined && typeof replay !== "number") throw new UsageError("--path needs the seed of the run: add --replay SEED")
  const stored = typeof replay === "object" && "stored" in replay ? replay.stored : undefined
  const subject = others.subject ?? stored?.subject
  return {
    ...campaignOptionsIn({ ...others, subject, validate: validateShareOf(subject, validate, others.property) }),
    mutant: mutant ?? stored?.mutant,
    replay,
    path,
  }
}

/** Describes a violation for the report. `again` is the command that repeats it. */
export const violationIn = async <World, Event, Constants, Options extends RunOptions, Tally extends WalkTally>(
  walk: Walk<World, Event, Constants, Options, Tally>,
  finding: Finding<Event, Constants>,
  again: string,
): Promise<Violation> => {
  const { report } = walk
  const { beginningOf, explain } = findingsOf(walk)
  const { property, seed, found, events, constants, difference } = finding
  const first = beginningOf(finding)
  const steps = stepsFrom(walk.step, first, events)
  const run = { lines: walk.lines(steps), diagram: report.diagram?.(first, steps) ?? [], explanation: explain(finding) }
  const last = steps.at(-1)
  const cause = last && (await report.causeOf?.(property, last.before, last.after))
  return {
    again,
    seed,
    about: [report.about(constants), `shortened from ${found} steps to ${events.length}`],
    difference,
    cause,
    ...run,
    picture: () => report.picture(first, steps),
    // Programs find the command under both names.
    json: { ...finding, again, replay: again, ...run, cause: causeText(cause) },
  }
}

/** Limit of runs in the search for the violation of a mutant that the run of `--replay` does not show. */
const searchedMax = 5_000

/** The command of a campaign. `program` is the module that calls `serveWalk` in each thread. */
export const walkCommand = <World, Event, Constants, Options extends WalkOptions<Event, Constants>, Tally extends WalkTally>(
  walk: Walk<World, Event, Constants, Options, Tally>,
  command: Pick<Campaign<Options, Tally, Finding<Event, Constants>>, "help" | "read" | "program" | "missingIn"> &
    Partial<Pick<Campaign<Options, Tally, Finding<Event, Constants>>, "instead" | "progressOf">>,
) => {
  const { report } = walk
  const { beginningOf, keep, repeated } = findingsOf(walk)

  /**
   * Repeats the run of a seed. A seed without a path may be from an earlier version. If its run does not show the fault of a mutant or of another
   * implementation, other runs are tried.
   */
  const repeatSeed = async (options: Options, seed: number, isEarlier: boolean, tally: Tally) => {
    const { path, mutant, subject } = options
    // A repeated run is always compared with the specification.
    const found = await playRuns(walk, { ...options, validate: 1 }, { seed, path, runs: 1 }, () => tally)
    if (found !== undefined || path !== undefined || (!isEarlier && (mutant ?? subject) === undefined)) return found
    console.error(
      `--replay: run ${seed} violates no property. Searching other runs, because earlier versions had other runs for the same seed`,
    )
    return searchRuns(walk, options, { seed, runs: searchedMax }, tally)
  }

  return campaignCommand<Options, Tally, Finding<Event, Constants>>({
    progressOf: () => [],
    ...command,
    nameOf: walk.nameOf,
    counters: walk.counters,
    replay: (options, tally) => {
      const { replay, subject } = options
      if (replay === undefined) return undefined
      if (typeof replay === "number" || "earlierSeed" in replay) {
        const [seed, isEarlier] = typeof replay === "number" ? [replay, false] : [replay.earlierSeed, true]
        return repeatSeed(options, seed, isEarlier, tally).then((finding) => ({ run: String(finding?.seed ?? seed), finding }))
      }
      const { file, stored } = replay
      tally.steps += stored.events.length
      return repeated({ ...stored, ...(subject === undefined ? {} : { subject }) }).then((finding) => ({ run: file, finding }))
    },
    keep,
    traceOf: (finding) => {
      const { seed, mutant, events } = finding
      return report.trace?.(beginningOf(finding), events, { seed: String(seed), ...(mutant === undefined ? {} : { mutant }) }) ?? ""
    },
    violationOf: (finding, options) => {
      const { seed, path = "0", mutant, subject } = finding
      const { replay } = options
      const run = typeof replay === "object" && "file" in replay ? replay.file : { seed, path }
      return violationIn(walk, finding, commandOf(walk, { ...options, mutant, subject }, run))
    },
    summaryOf: (tally, seconds, options) => {
      const { lines, tables } = report.summary(tally, options)
      const stepsPerSecond = rate(tally.steps, tally.cpuMs / 1000)
      return {
        lines: [
          `${count(tally.runs)} runs, ${count(tally.steps)} steps`,
          `${count(stepsPerSecond)} steps/s per thread (${count(tally.cpuMs / 1000)} s of processor time in ${count(seconds)} s, ${options.threads} threads)`,
          `${count(tally.validatedSteps)} steps in ${count(tally.validatedRuns)} runs were validated against the specification`,
          `after the last fault, all servers served within ${count(tally.slowest)} steps`,
          ...lines,
        ],
        tables,
        json: { ...tally, stepsPerSecond },
      }
    },
  })
}
