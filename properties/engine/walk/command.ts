/** The commands of random walks: options, repetition of runs, and the report. */
import {
  campaignCommand,
  type CampaignOptions,
  campaignOptionsIn,
  commonOptions,
  type Description,
  type DifferingStep,
  type Missing,
  subjectOption,
  type RunReport,
  wantedViolation,
} from "../campaign.ts"
import { counted } from "../../../src/base/plural.ts"
import { causeText } from "../../../src/cli/spec/cause.ts"
import { fewComparedLines, anySafety, isCompared, notNext, validateOption, validateShareOf } from "../conformance.ts"
import { isRunFile, storedIn } from "../corpus.ts"
import { pathOption, requireSeedWithPath } from "../replay.ts"
import { startTimekeeper } from "../shrinking.ts"
import { flag, integer, mutantOption, option, seedOption, text, UsageError, type Values } from "../options.ts"
import { progressOn } from "../report/progress.ts"
import { count, rate } from "../report/table.ts"
import { type Finding, findingsOf } from "./finding.ts"
import { commandOf, playRuns, runsOfSeed } from "./play.ts"
import { accept, acceptedNamesIn, asksForEqualSteps, kindOf, kindText, nameOf } from "./results.ts"
import { type RunOptions, stepsFrom, type Walk, type WalkTally } from "./walk.ts"
import { drawn } from "../../../packages/viewer/diagram.ts"
import { usualWidth } from "../../../src/cli/report/layout.ts"
import { explainedBy } from "../report/story.ts"
import { readRun, type RunFormat } from "./stored.ts"
import { walkStory } from "./story.ts"

/** The value of `--replay`: the seed of a run, or a stored run. */
type Replay<Event, Constants> = number | { readonly file: string; readonly stored: Finding<Event, Constants> }

export type WalkOptions<Event, Constants> = RunOptions &
  CampaignOptions & {
    readonly replay: Replay<Event, Constants> | undefined
    readonly path: string | undefined
    readonly updateAccepted?: boolean
  }

/** Another implementation can be slow. The runs of zoocheck have no such limit, so that all machines get the same result. */
const usualShrinkSeconds = 60

/** The options of all random walks. `properties` has the names for `--property`, if stored runs can have further ones. */
export const walkOptions = <Event, Constants>(format: RunFormat<Event, Constants>, properties = format.properties) => ({
  ...commonOptions(2, [anySafety, ...properties, notNext]),
  subject: subjectOption,
  validate: validateOption(),
  "equal-steps": flag("fails if a validated step of --subject differs from the specification, instead of only reporting it"),
  accepted: text("FILE", "the supporting rules that --subject may break, and the steps in which it may differ"),
  "update-accepted": flag("adds the broken supporting rule and the differing steps to the file of --accepted"),
  "shrink-seconds": integer(
    `limit of the time for shrinking a run (default: ${usualShrinkSeconds} with --subject, otherwise none)`,
    0,
    undefined,
  ),
  mutant: mutantOption("injects a bug", format.mutants),
  replay: option(
    "SEED",
    "repeats the runs with this seed; the report of a violation contains the complete command; or the file with the run",
    (given, name): Replay<Event, Constants> | undefined => {
      if (given !== undefined && isRunFile(given)) return { file: given, stored: storedIn(given, (stored) => readRun(format, stored)) }
      return seedOption.read(given === undefined ? [] : [given], name)
    },
  ),
  path: pathOption,
})

/** The values of `walkOptions`. A stored run also determines the mutant, or the other implementation. */
export const walkOptionsIn = <Event, Constants>(
  values: Values<ReturnType<typeof walkOptions<Event, Constants>>> & { readonly trace?: string | undefined },
): WalkOptions<Event, Constants> => {
  const { mutant, replay, path, validate, accepted, "equal-steps": equalSteps, "update-accepted": updateAccepted, ...others } = values
  requireSeedWithPath(replay, path)
  const stored = typeof replay === "object" ? replay.stored : undefined
  const subject = others.subject ?? stored?.subject
  if (accepted !== undefined && subject === undefined)
    throw new UsageError("--accepted needs --subject, because zoocheck must keep all its rules")
  if (equalSteps && validate === 0) throw new UsageError("--validate 0 excludes --equal-steps, because no step would be compared")
  if (equalSteps && ![undefined, anySafety, notNext].includes(others.property))
    throw new UsageError(`--property ${others.property} excludes --equal-steps, because no step would be compared`)
  return {
    ...campaignOptionsIn({ ...others, subject, validate: validateShareOf(subject, validate, others.property) }),
    mutant: mutant ?? stored?.mutant,
    replay,
    path,
    equalSteps,
    accepted,
    updateAccepted,
    shrinkSeconds: others["shrink-seconds"] ?? (subject === undefined ? undefined : usualShrinkSeconds),
  }
}

/** Describes a violation for the report. `again` is the command that repeats it. */
export const violationIn = async <World, Event, Constants, Options extends RunOptions, Tally extends WalkTally>(
  walk: Walk<World, Event, Constants, Options, Tally>,
  finding: Finding<Event, Constants>,
  again: string,
): Promise<RunReport> => {
  const { report } = walk
  const { runOf, explain } = findingsOf(walk)
  const { property, seed, constants, difference } = finding
  const played = runOf(finding)
  const { first, steps, faultFree, goal } = played
  const run = { lines: walk.lines(steps), explanation: explain(finding, played) }
  const last = steps.at(-1)
  const cause = last && (await report.causeOf?.(property, last.before, last.after))
  const { values, diagram } = explainedBy(cause, walkStory(walk, first, played))
  const violators = cause == null ? await report.violators?.(property, first, [...steps, ...faultFree]) : undefined
  const length = `Shrunk to ${counted(diagram.rows.length - faultFree.length, "step")}.`
  const about = [
    ...(finding.subject === undefined ? [] : [kindText(walk, finding)]),
    `${report.about(constants)}. ${length}${faultFree.length === 0 ? "" : ` Then all faults end, and ${faultFree.length} more steps follow.`}`,
  ]
  const faulty = { ...diagram, rows: diagram.rows.slice(0, diagram.rows.length - faultFree.length) }
  return {
    again,
    seed,
    about,
    report: { values: [...(goal === undefined ? [] : [`Missed goal: ${goal}`]), ...values], about, diagram },
    violators,
    difference,
    cause,
    section: report.section,
    ...run,
    picture: () => report.picture(first, steps),
    // Programs find the command under both names.
    json: {
      ...finding,
      kind: kindOf(walk, property),
      again,
      replay: again,
      ...run,
      diagram: drawn(faulty, usualWidth).lines,
      cause: causeText(cause),
    },
  }
}

/** Shows the progress of shortening in the main thread. */
const withProgress = async <T>(shorten: (show: (line: string) => void) => Promise<T>): Promise<T> => {
  const progress = progressOn(process.stderr, 0)
  const begun = performance.now()
  return shorten((line) => progress.show(line, (performance.now() - begun) / 1000)).finally(progress.end)
}

/** The command line of a walk. */
type WalkCommand<Options, Tally> = Description & {
  /** The runs that another implementation needs to pass, instead of `minSubjectSteps`. */
  readonly subjectRuns?: number
  /** Reads the command line. @throws UsageError if it is invalid */
  readonly read: (args: readonly string[]) => Options
  /** The module that calls `serveWalk` in each thread. */
  readonly program: URL
  /** The required actions, faults and coverage points that never occurred. Another implementation needs only those that every design reaches. */
  readonly missingIn: (tally: Tally, options: Options) => readonly Missing[]
  /** The properties that cannot be evaluated for the open implementation in this file. */
  readonly uncheckedIn?: (subject: string) => readonly string[]
  /** Handles options that replace the search, such as `--pairs`, and returns the exit code. Returns undefined if there are none. */
  readonly instead?: (options: Options, print: (line: string) => void) => Promise<number> | undefined
}

/** The command of a campaign. */
export const walkCommand = <World, Event, Constants, Options extends WalkOptions<Event, Constants>, Tally extends WalkTally>(
  walk: Walk<World, Event, Constants, Options, Tally>,
  command: WalkCommand<Options, Tally>,
) => {
  const { report } = walk
  const { beginningOf, extentOf, keep, repeated } = findingsOf(walk)

  /** Repeats the runs of a seed. A campaign takes many runs from one seed, so without a path, any of them can be the violating one. */
  const repeatSeed = (options: Options, seed: number, tally: Tally, noted: Finding<Event, Constants>[]) =>
    withProgress((onShortening) =>
      playRuns(
        walk,
        options.path === undefined && !asksForEqualSteps(options) ? options : { ...options, validate: 1 },
        {
          seed,
          path: options.path,
          runs: options.path === undefined ? runsOfSeed(walk, options) : 1,
          onShortening,
          onDifference: (one) => noted.push(one),
        },
        () => tally,
      ),
    )

  /** Describes each kind of differing step that is not accepted, by its shortest run. The kinds share the time for shortening. */
  const differencesIn = async (noted: readonly Finding<Event, Constants>[], options: Options): Promise<readonly DifferingStep[]> => {
    const { shrinkSeconds = usualShrinkSeconds, acceptedNames = [] } = options
    const fresh = noted.filter((one) => !acceptedNames.includes(nameOf(one)))
    const shortest = new Map(fresh.toSorted((one, other) => other.found - one.found).map((one) => [one.action ?? notNext, one]))
    const differences: DifferingStep[] = []
    for (const [action, run] of shortest) {
      const shorter = await withProgress((show) => repeated(run, startTimekeeper(Math.ceil(shrinkSeconds / shortest.size), show)))
      const { seed, path = "0", constants, events, difference = [] } = shorter ?? run
      const lines = [report.about(constants), ...walk.lines(stepsFrom(walk.step, beginningOf(run), events)), ...difference]
      differences.push({ action, again: commandOf(walk, options, { seed, path }), lines })
    }
    return differences
  }

  return campaignCommand<Options, Tally, Finding<Event, Constants>>({
    ...command,
    read: (args) => {
      const options = command.read(args)
      const acceptedNames = acceptedNamesIn(walk, options)
      if (acceptedNames.includes(options.only ?? ""))
        throw new UsageError(`--property ${options.only}: nothing would be checked, because ${options.accepted} accepts its violations`)
      return { ...options, acceptedNames }
    },
    instead: (options, print) => {
      const { subject, only = "" } = options
      if (subject !== undefined && command.uncheckedIn?.(subject).includes(only) === true)
        throw new UsageError(`--property: ${only} cannot be checked for ${subject}; without this option, the report gives the reason`)
      return command.instead?.(options, print)
    },
    neededRunsOf: ({ subject }) => (subject === undefined ? undefined : command.subjectRuns),
    missingIn: (tally, options) => {
      // Every share includes the seed 0.
      const lacksSteps = options.only === notNext && tally.validatedSteps === 0
      const lacksComparison = isCompared(options, 0) && (lacksSteps || tally.validatedRuns === 0)
      return [...command.missingIn(tally, options), ...(lacksComparison ? ["steps that are validated against the specification"] : [])]
    },
    differencesIn,
    accept: (runs, options) => accept(walk, options, runs),
    nameOf: walk.nameOf,
    counters: walk.counters,
    replay: (options, tally) => {
      const { replay, mutant, subject } = options
      if (replay === undefined) return undefined
      if (typeof replay === "number") {
        const noted: Finding<Event, Constants>[] = []
        return repeatSeed(options, replay, tally, noted).then((finding) => {
          // One seed need not reach the points of a whole campaign, but those of the selected property.
          const usual = command.missingIn(tally, { ...options, only: undefined })
          const isChecked = command.missingIn(tally, options).length <= usual.length
          return { run: String(finding?.seed ?? replay), finding, noted, gaps: isChecked ? [] : [`the run does not check ${options.only}`] }
        })
      }
      const { file, stored } = replay
      const run = { ...stored, mutant, ...(subject === undefined ? {} : { subject }) }
      const missingOf = (): readonly string[] => {
        const { steps, missing } = extentOf(run)
        tally.steps += steps
        return mutant !== undefined && mutant === stored.mutant ? [wantedViolation({ mutant, property: stored.property })] : missing
      }
      return withProgress((show) => repeated(run, startTimekeeper(options.shrinkSeconds, show), options)).then((finding) => {
        tally.steps += finding?.events.length ?? 0
        return { run: file, finding, missing: finding === undefined ? missingOf() : [] }
      })
    },
    keep,
    traceOf: (finding) => {
      const { seed, mutant, events } = finding
      return report.trace?.(beginningOf(finding), events, { seed: String(seed), ...(mutant === undefined ? {} : { mutant }) }) ?? ""
    },
    violationOf: (finding, options) => {
      const { seed, path = "0", mutant, subject } = finding
      const { replay } = options
      const run = typeof replay === "object" ? replay.file : { seed, path }
      return violationIn(walk, finding, commandOf(walk, { ...options, mutant, subject }, run))
    },
    summaryOf: (tally, seconds, options) => {
      const { lines, tables } = report.summary(tally, options)
      const { accepted, acceptedNames = [] } = options
      const stepsPerSecond = rate(tally.steps, tally.cpuMs / 1000)
      return {
        lines: [
          `${count(tally.runs)} runs, ${count(tally.steps)} steps`,
          `${count(stepsPerSecond)} steps/s per thread (${count(tally.cpuMs / 1000)} s of CPU time in ${count(seconds)} s, ${options.threads} threads)`,
          ...(options.validate === 0 ? [] : fewComparedLines(tally, options)),
          ...(tally.slowest === 0 ? [] : [`the runs that settled did so within ${count(tally.slowest)} steps after the last fault`]),
          ...lines,
          ...(acceptedNames.length === 0 ? [] : [`ignored, because ${accepted} accepts them: ${acceptedNames.join(", ")}`]),
        ],
        tables,
        json: { ...tally, stepsPerSecond },
      }
    },
  })
}
