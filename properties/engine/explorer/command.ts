/** `npm run explore`: runs the search, and prints the result. */
import { accessSync, constants, existsSync, writeFileSync } from "node:fs"
import { dirname } from "node:path"
import { setImmediate } from "node:timers/promises"
import { pageOf, pageParts } from "../../../packages/viewer/page.ts"
import { counted } from "../../../src/base/plural.ts"
import { exitCodes, type Verdict, verdictOf } from "../../../src/base/verdict.ts"
import { explanationsOf, violationsOf } from "../../../src/page/manual.ts"
import type { Run as PageRun } from "../../../packages/viewer/run.ts"
import { subjectIn, withSubject } from "../subject/subject.ts"
import { type FailedExploration, isSubjectError } from "../subject/subject-error.ts"
import { runWithHelp, shellWord, UsageError } from "../options.ts"
import type { Found, Limits, SearchCallbacks } from "./search.ts"
import {
  helpOfExploration,
  readExplorationOptions,
  type ExplorationNames,
  type ExplorationOptions,
  type ExplorationTask,
} from "./options.ts"
import { collisionProbability } from "./visited.ts"
import { count } from "../report/table.ts"
import { causeText, type Explained as Cause, withCause } from "../../../src/cli/spec/cause.ts"
import { type DeviatingStep, stepsWithDeviation, withDeviation } from "../../../src/cli/report/deviation.ts"
import { reportLines, styleOf, testedBy } from "../../../src/cli/report/layout.ts"
import { explainedBy, worldStory } from "../report/story.ts"

/** A counterexample: its steps as a list for error messages, its steps as data, and its picture for a page. */
export type Run = {
  readonly lines: readonly string[]
  /** The ensemble. */
  readonly about?: string
  readonly trace: readonly { readonly event: unknown; readonly action: string }[]
  readonly picture: () => Pick<PageRun, "lanes" | "initial" | "steps" | "messages">
  /** The part of a property that is false after the last step. */
  readonly causeOf?: (property: string) => Promise<Cause | null | undefined>
  /** The reason for the violation, if it is a single decision. */
  readonly objection?: () => Promise<readonly string[]>
  /** Compares the run of a mutant with the same run without it. */
  readonly compare?: () => Promise<DeviatingStep | undefined>
}

/** A counterexample, with the cause for each violated property. */
type Explained = Run & {
  readonly causes: readonly (Cause | null | undefined)[]
  readonly reasons: readonly string[]
  readonly deviation: DeviatingStep | undefined
}

/** An exploration: the search of one simulated world, and the texts of its report. */
export type Exploration<B extends string, M extends string> = ExplorationNames<B, M> & {
  /** A part of the title of the section in spec/properties.md that describes the properties. */
  readonly section: string
  readonly explore: (task: ExplorationTask<B, M>, limits: Limits, callbacks: SearchCallbacks, threads: number) => Promise<Found>
  /** Replays the path to a violation. */
  readonly replay: (task: ExplorationTask<B, M>, path: readonly number[]) => Run
  /** Everything that the task exists for but lacks, if its complete search has taken these actions. Each entry is a phrase for the report. */
  readonly gaps: (task: ExplorationTask<B, M>, actions: ReadonlySet<string>) => readonly string[]
  /** The checked and unchecked properties of another implementation, for the report. `only` are those that the user has selected. */
  readonly notes?: (file: string, only: readonly string[] | undefined) => readonly string[]
  /** The trace of a path, as text. */
  readonly traceOf?: (task: ExplorationTask<B, M>, path: readonly number[]) => string
}

/** The part of an exploration that its report needs. */
type Reported = ExplorationNames<string, string> & Pick<Exploration<string, string>, "section" | "notes">

/** The largest amount of memory that this process has used, in bytes. */
const memory = (): number => process.resourceUsage().maxRSS * 1024

const perSecond = (value: number, seconds: number): string => count(value / Math.max(seconds, 0.001))

/** A search with its verdict. */
export type Judged = Found & { readonly verdict: Verdict; readonly gaps: readonly string[] }

const limitText = (limit: "states" | "time" | "interrupt", { maxStates, timeoutSeconds }: Limits): string =>
  ({
    interrupt: "the search was interrupted",
    states: `there are more than ${count(maxStates)} states (--max-states)`,
    time: `${count(timeoutSeconds)} s have passed (--timeout)`,
  })[limit]

/** Servers that do nothing violate no property, so a complete search can still be undecided. */
export const judged = <B extends string, M extends string>(
  exploration: Exploration<B, M>,
  task: ExplorationTask<B, M>,
  limits: Limits,
  found: Found,
): Judged => {
  const { outcome, actions } = found
  const gaps =
    outcome._tag === "Holds"
      ? exploration.gaps(task, new Set(actions.keys()))
      : outcome._tag === "Limit"
        ? [limitText(outcome.limit, limits)]
        : []
  return { ...found, verdict: verdictOf({ violations: Number(outcome._tag === "Violated"), gaps }), gaps }
}

const conclusionOf = ({ outcome, verdict, gaps }: Judged): string => {
  if (outcome._tag === "Violated")
    return `${outcome.properties.join(", ")} ${outcome.properties.length === 1 ? "is" : "are"} broken after ${counted(outcome.path.length, "step")}. There is no shorter run.`
  return verdict === "holds" ? "All properties hold in every reachable state." : `Undecided: ${gaps.join("; ")}.`
}

type Options = ExplorationOptions<string, string>

const commandOf = (name: string, { task: { bound, more, mutant, subject: file, properties }, threads }: Options): string =>
  [
    `npm run explore -- ${name} --bound ${bound}`,
    ...(more === undefined ? [] : [`--more ${more.join()}`]),
    ...(mutant === undefined ? [] : [`--mutant ${mutant}`]),
    ...(file === undefined ? [] : [`--subject ${shellWord(file)}`]),
    ...(properties ?? []).map((property) => `--property ${property}`),
    ...(threads === 1 ? [] : [`--threads ${threads}`]),
  ].join(" ")

/** The result as an HTML page. Without a violation, the page shows what was covered. */
const asPage = ({ name, section, notes }: Reported, options: Options, found: Judged, run: Explained | undefined): string => {
  const { outcome, distinct, diameter, actions } = found
  const { bound, mutant, subject: file } = options.task
  const picture = run?.picture() ?? { lanes: [], initial: [], steps: [], messages: [] }
  const rows = [...actions].sort(([a], [b]) => (a < b ? -1 : 1)).map(([action, times]) => [action, count(times)])
  return pageOf(
    {
      title: `Exploration of ${name}, bound ${bound}${mutant === undefined ? "" : `, mutant ${mutant}`}${file === undefined ? "" : `, ${file}`}`,
      summary: [
        outcome._tag === "Violated" ? "There is no shorter run with a violation." : conclusionOf(found),
        `${count(distinct)} distinct states, diameter ${diameter}.`,
        ...(file === undefined ? [] : (notes?.(file, options.task.properties) ?? [])),
      ],
      violations:
        outcome._tag === "Violated" ? violationsOf(outcome.properties, section).map((one, at) => withCause(one, run?.causes[at])) : [],
      isUndecided: found.verdict === "undecided",
      command: commandOf(name, options),
      ...picture,
      steps: stepsWithDeviation(picture.steps, run?.deviation),
      explanations: explanationsOf(picture.steps),
      tables: [{ title: "Steps", rows: [["action", "number"], ...rows] }],
    },
    pageParts(),
  )
}

const asText = ({ name, section, threadsMax, notes }: Reported, options: Options, found: Judged, run: Explained | undefined): string => {
  const { distinct, generated, diameter, seconds, actions } = found
  const taken = [...actions].sort(([a], [b]) => (a < b ? -1 : 1)).map(([action, times]) => `${action} ${count(times)}`)
  const threads = threadsMax === undefined ? "" : ` with ${counted(options.threads, "thread")}`
  const statistics = [
    ...(options.task.subject === undefined ? [] : ["", ...(notes?.(options.task.subject, options.task.properties) ?? [])]),
    "",
    `${count(distinct)} distinct states, ${count(generated)} generated, diameter ${diameter}, ${seconds.toFixed(1)} s, ${perSecond(distinct, seconds)} states/s${threads}, ${count(memory() / 1e6)} MB of memory.`,
    `Steps: ${taken.join(", ")}.`,
    `Two different states had the same fingerprint with a probability of at most ${collisionProbability(distinct).toExponential(1)}.`,
  ]
  const [result, command] = [conclusionOf(found), commandOf(name, options)]
  if (found.outcome._tag !== "Violated" || run === undefined) return [result, ...statistics, `Repeat with: ${command}`, ""].join("\n")
  const [property = ""] = found.outcome.properties
  const { values, diagram } = explainedBy(run.causes[0], withDeviation(worldStory(run.picture()), run.deviation))
  const report = {
    property,
    by: testedBy(options.task),
    sentence: violationsOf([property], section)[0]?.guarantee,
    values: [...run.reasons, ...values],
    diagram,
    about: [run.about === undefined ? result : `${result} ${run.about}.`],
    remarks: options.verbose ? statistics.slice(1) : [],
    command,
  }
  return [...reportLines(report, styleOf(options)), ""].join("\n")
}

/**
 * The result as JSON. If no limit is reached, it depends only on the task, except for `seconds`, `memory`, `threads`, and, with several
 * threads, `trace`.
 */
const asJson = ({ task, threads }: Options, found: Judged, run: Explained | undefined): string => {
  const { outcome, distinct, generated, diameter, seconds, levels, actions } = found
  return `${JSON.stringify({
    bound: task.bound,
    ...(task.more && { more: task.more }),
    mutant: task.mutant ?? null,
    ...(task.subject === undefined ? {} : { subject: task.subject }),
    threads,
    verdict: found.verdict,
    gaps: found.gaps,
    properties: outcome._tag === "Violated" ? outcome.properties : [],
    limit: outcome._tag === "Limit" ? outcome.limit : found.verdict === "undecided" ? "idle" : null,
    distinct,
    generated,
    diameter,
    levels,
    seconds,
    memory: memory(),
    collisionProbability: collisionProbability(distinct),
    actions: Object.fromEntries(actions),
    trace: run?.trace ?? null,
    causes: run === undefined ? [] : [...run.causes.flatMap(causeText), ...run.reasons],
  })}\n`
}

/** Calls `use`, which accesses the file of `--trace`. @throws UsageError if this fails */
const withTrace = (use: () => void): void => {
  try {
    use()
  } catch (error) {
    throw new UsageError(`--trace: ${error instanceof Error ? error.message : String(error)}`, { cause: error })
  }
}

const run = async <B extends string, M extends string>(
  exploration: Exploration<B, M>,
  options: ExplorationOptions<B, M>,
): Promise<number> => {
  const { task, threads, limits, json, html, trace } = options
  if (task.subject !== undefined && !subjectIn(task.subject).returnsStates)
    throw new UsageError(
      `${task.subject} keeps its states itself, so it can only be tested with npm run campaign; see docs/implementations.md`,
    )
  // A search can take an hour, so the path is checked before the search begins.
  if (trace !== undefined) withTrace(() => accessSync(existsSync(trace) ? trace : dirname(trace), constants.W_OK))
  let interrupted = false
  process.once("SIGINT", () => (interrupted = true))
  let reported = 0
  const callbacks: SearchCallbacks = {
    nowMs: () => performance.now(),
    pause: async () => setImmediate(),
    isInterrupted: () => interrupted,
    report: ({ level, distinct, generated, queue, seconds }) => {
      const now = Math.floor(seconds)
      if (json || now < reported + (process.stderr.isTTY ? 1 : 5)) return
      reported = now
      process.stderr.write(
        `level ${level}  ${count(distinct)} distinct  ${count(generated)} generated  ${count(queue)} queued  ${perSecond(distinct, seconds)} states/s  ${now} s\n`,
      )
    },
  }
  const explored = await exploration.explore(task, limits, callbacks, threads).catch((error: unknown) => {
    const { path } = error as FailedExploration
    if (!isSubjectError(error) || path === undefined) throw error
    error.message += path.length === 0 ? "" : `\n\nthe shortest run before this call:\n${exploration.replay(task, path).lines.join("\n")}`
    error.message += `\n\nrepeat with: ${commandOf(exploration.name, options)}`
    throw error
  })
  const found = judged(exploration, task, limits, explored)
  const { outcome } = found
  const explained = async (path: readonly number[], properties: readonly string[]): Promise<Explained> => {
    const shortest = exploration.replay(task, path)
    const causes = await Promise.all(properties.map(async (name) => shortest.causeOf?.(name)))
    const deviation = task.mutant === undefined ? undefined : await shortest.compare?.()
    return { ...shortest, causes, reasons: (await shortest.objection?.()) ?? [], deviation }
  }
  const shown = outcome._tag === "Violated" ? await explained(outcome.path, outcome.properties) : undefined
  const names = exploration as unknown as Reported
  process.stdout.write(
    json ? asJson(options, found, shown) : html ? asPage(names, options, found, shown) : asText(names, options, found, shown),
  )
  if (trace !== undefined && outcome._tag === "Violated")
    withTrace(() => writeFileSync(trace, exploration.traceOf?.(task, outcome.path) ?? ""))
  return exitCodes[found.verdict]
}

/** Runs the command, and returns its exit code. */
export const explorationCommand = <B extends string, M extends string>(
  exploration: Exploration<B, M>,
  args: readonly string[],
): Promise<number> =>
  runWithHelp(args, helpOfExploration(exploration as unknown as ExplorationNames<string, string>), () => {
    const options = readExplorationOptions(exploration, args)
    return withSubject(options.task.subject, () => run(exploration, options))
  })
