/** Runs a campaign of simulated runs: searches for violations with several threads, stores them, and prints the report. */
import { pageOf, pageParts } from "../../packages/viewer/page.ts"
import { explanationsOf, violationsOf } from "../../src/page/manual.ts"
import type { Run } from "../../packages/viewer/run.ts"
import { type Coverage, coverageLines, takeCoverage, validationIn, validationLines } from "./exemptions.ts"
import { type Saturation, saturationLines } from "./features.ts"
import { withFormerNames, withReleasedNames } from "./former-names.ts"
import { withSubject } from "./subject/subject.ts"
import { count, rate, table } from "./report/table.ts"
import type { Cause } from "../../packages/tla/src/index.ts"
import { withCause } from "../../src/cli/spec/cause.ts"
import { type ViolatingRun, writeTrace } from "./corpus.ts"
import type { Counters } from "./counters.ts"
import { type Judgement, judgementOf, minSubjectSteps, sentenceOf } from "./judgement.ts"
import { exitCodes, type Verdict, verdictOf } from "../../src/base/verdict.ts"
import {
  type Command,
  duration,
  exclude,
  flag,
  helpOf,
  htmlFlag,
  integer,
  jsonFlag,
  oneOf,
  randomSeed,
  runWithHelp,
  secondsOf,
  seedOption,
  text,
  type Values,
  verboseFlag,
} from "./options.ts"
import { findingLine } from "./report/log-line.ts"
import { type Search, search, type SearchOptions } from "./search.ts"
import { type Report, reportLines, type Style, styleOf, testedBy } from "../../src/cli/report/layout.ts"
import { differenceValues } from "./report/difference.ts"

/** The fields that all simulated campaigns print with `--json`. Most print others as well. */
export type CampaignResult = {
  readonly campaign: string
  readonly seed: number
  readonly verdict: Verdict
  /** The reasons for an undecided verdict. */
  readonly gaps: readonly string[]
  /** The number of runs, and their size. */
  readonly summary: string
  /** CPU time of the simulation. */
  readonly processorSeconds: number
  /** The violated properties, each with the command that repeats the run. */
  readonly violations: readonly { readonly property: string; readonly again: string }[]
  readonly [other: string]: unknown
}

/** The name of a campaign on the command line, and the parts of its `--help`. */
export type Description = { readonly name: string } & Omit<Command, "usage">

export type CampaignOptions = SearchOptions & {
  readonly mutant: string | undefined
  /** The file with the tested implementation; undefined for the protocol. */
  readonly subject?: string | undefined
  readonly only: string | undefined
  /** The folder for traces of validated runs and violations. */
  readonly trace: string | undefined
  /** With N, about one of N runs is validated against the specification's Next; with 0, none. */
  readonly validate: number
  /** True if violations are added to the corpus. */
  readonly keep: boolean
  /** True to print an HTML page. */
  readonly html: boolean
  readonly verbose?: boolean
}

/** The options of all campaigns in threads. */
export const commonOptions = (threads: number, properties: readonly string[]) => ({
  ...duration,
  seed: seedOption,
  threads: integer("number of threads", 1, threads),
  property: withFormerNames(oneOf("checks only this property", properties)),
  "no-keep": flag("does not add violations to the corpus"),
  json: jsonFlag,
  html: htmlFlag,
  verbose: verboseFlag,
})

/** The option for another implementation. */
export const subjectOption = text(
  "FILE",
  "tests another implementation instead of the protocol: a JavaScript module or an executable (docs/implementations.md)",
)

export const campaignOptionsIn = (
  values: Values<ReturnType<typeof commonOptions>> & Partial<Pick<CampaignOptions, "subject" | "trace" | "validate">>,
): Omit<CampaignOptions, "mutant"> => {
  exclude(values, "json", "html")
  return {
    seconds: secondsOf(values),
    awaitsDecision: (values.seconds ?? values.minutes) === undefined,
    seed: values.seed ?? randomSeed(),
    threads: values.threads,
    json: values.json,
    html: values.html,
    verbose: values.verbose,
    only: values.property,
    subject: values.subject,
    trace: values.trace,
    validate: values.validate ?? 0,
    keep: !values["no-keep"],
  }
}

/** A violating run as the report shows it. */
export type RunReport = {
  /** The command that repeats the run, and the run's seed. */
  readonly again: string
  readonly seed: number
  /** The ensemble, and the length of the run. */
  readonly about: readonly string[]
  /** For a property without a formula: the servers and the values that violate it. */
  readonly violators?: readonly string[] | undefined
  /** If the specification does not allow the last step: the difference, as text. */
  readonly difference?: readonly string[] | undefined
  /** The part of the property that is false after the last step. */
  readonly cause?: Cause | null | undefined
  /** The run as a list, for a page without a picture. */
  readonly lines: readonly string[]
  /** A part of the title of the section in spec/properties.md that explains the property. */
  readonly section?: string | undefined
  /** The parts of the printed report. By default, its sentence is that of spec/properties.md. */
  readonly report: Pick<Report, "values" | "about" | "diagram"> & Partial<Pick<Report, "sentence">>
  /** The first effect of a mutant, and the end of the run, for a page. */
  readonly explanation: readonly string[]
  readonly picture: () => Picture
  readonly json: object
  /** The entries for `--json`, if the run has several violations. */
  readonly entries?: readonly { readonly property: string }[]
}

export type Summary = {
  readonly lines: readonly string[]
  readonly tables: Readonly<Record<string, Parameters<typeof table>[1]>>
  readonly json: object
}

/** A kind of step in which another implementation differs from the specification, with a run that ends with it. It is no violation. */
export type DifferingStep = { readonly action: string; readonly again: string; readonly lines: readonly string[] }

const differingText = ({ action, again, lines }: DifferingStep): readonly string[] => [
  "",
  `DIFFERENT: ${action}. This is no fault: the runs went on, and their properties were checked`,
  `  repeat with: ${again}`,
  ...shortened(lines).map((line) => `  ${line}`),
]

/** An expected action, fault or coverage point that never occurred. */
export type Missing = string | { readonly kind: string; readonly name: string }

type Violator = Omit<ViolatingRun, "events">

type Picture = Pick<Run, "lanes" | "initial" | "steps" | "messages">

type Basics = { runs: number; steps: number; cpuMs: number }

/** `missing` has the parts of a stored run's witness that the run has not reached. `picture` shows a run without a violation. */
type Replayed<Finding> = {
  readonly run: string
  readonly finding: Finding | undefined
  readonly noted?: readonly Finding[]
  readonly missing?: readonly string[]
  /** Other reasons why the run decides nothing. */
  readonly gaps?: readonly string[]
  readonly picture?: (() => Picture) | undefined
}

/** The entry of `missing` for a witness that is a violation. */
export const wantedViolation = (
  witness: ({ readonly mutant: string } | { readonly without: string }) & { readonly property?: string | undefined },
): string =>
  `a violation of ${witness.property ?? "any property"} ${"mutant" in witness ? `with the mutant ${witness.mutant}` : `without the exemption ${witness.without}`}`

/**
 * The engine's view of a campaign. Authors write a `Definition` (scenarios/definition.ts) or a `Walk` (walk/walk.ts), from which the engine builds
 * this. Only the campaign `invariants` builds it itself, because it combines several walks.
 */
type Campaign<Options extends CampaignOptions, Tally extends Basics, Finding extends Violator> = Description & {
  readonly read: (args: readonly string[]) => Options
  /** The name in reports, if it depends on the options. */
  readonly nameOf?: (options: Options) => string
  readonly program: Search<Options, Tally, Finding>["program"]
  /** The words for a result without a violation, if they are not the usual ones. */
  readonly passed?: string
  readonly counters: Counters<Tally>
  /** The required actions, faults and coverage points that never occurred. Another implementation needs only those that every design reaches. */
  readonly missingIn: (tally: Tally, options: Options) => readonly Missing[]
  /** The runs that a pass needs. By default, it needs one, or `minSubjectSteps` of another implementation. */
  readonly neededRunsOf?: (options: Options) => number | undefined
  /** Handles options that replace the search, such as `--pairs`, and returns the exit code. Returns undefined if there are none. */
  readonly instead?: (options: Options, print: (line: string) => void) => Promise<number> | undefined
  /** Repeats the run of `--replay`; undefined without this option. */
  readonly replay: (options: Options, tally: Tally) => Promise<Replayed<Finding>> | undefined
  /** Describes the runs that the search has noted. */
  readonly differencesIn?: (noted: readonly Finding[], options: Options) => Promise<readonly DifferingStep[]>
  /** Gets all violating and noted runs, for a file of accepted results. Returns lines for the report. */
  readonly accept?: (runs: readonly Finding[], options: Options) => readonly string[]
  /** Adds a run to the corpus. Returns the path of its file, or undefined if it is not stored. */
  readonly keep: (finding: Finding) => string | undefined
  readonly traceOf?: (finding: Finding) => string
  readonly violationOf: (finding: Finding, options: Options) => RunReport | Promise<RunReport>
  readonly summaryOf: (tally: Tally, seconds: number, options: Options) => Summary
}

/** The maximum number of printed lines of a list. The middle of a longer one is omitted. */
const linesMax = 200

const shortened = (lines: readonly string[]): readonly string[] =>
  lines.length <= linesMax
    ? lines
    : [...lines.slice(0, linesMax / 2), `… ${lines.length - linesMax} lines …`, ...lines.slice(-linesMax / 2)]

/** The violated property, with its guarantee. `Next` is the name of all steps in the specification. */
const violatedIn = (property: string, section?: string): ReturnType<typeof violationsOf> =>
  property === "Next" ? [{ property, guarantee: "The specification allows each step of a server" }] : violationsOf([property], section)

export const violationText = (
  violator: Violator,
  { again, violators = [], difference, section, report }: RunReport,
  style: Style = { verbose: false },
  remarks: readonly string[] = [],
): readonly string[] =>
  reportLines(
    {
      ...report,
      property: violator.property,
      by: testedBy(violator),
      sentence: report.sentence ?? violatedIn(violator.property, section)[0]?.guarantee,
      values: [...violators, ...(difference === undefined ? report.values : differenceValues(difference, style))],
      remarks,
      command: again,
    },
    style,
  )

const nameOfMissing = (one: Missing): string => (typeof one === "string" ? one : `${one.kind} ${one.name}`)

const missingText = (missing: readonly Missing[]): readonly string[] =>
  missing.length === 0 ? [] : ["", "never happened:", ...missing.map((one) => `  ${nameOfMissing(one)}`)]

type Result<Tally, Finding> = {
  readonly tally: Tally
  readonly coverage: Coverage
  /** Missing for a replayed run. */
  readonly features?: Saturation
  readonly findings: readonly Finding[]
  readonly noted: readonly Finding[]
  readonly seconds: number
  readonly judgement: Judgement<Missing>
  readonly repeated?: string
  readonly picture?: Replayed<Finding>["picture"]
}

type Found = { readonly property: string; readonly violation: RunReport }

/** The result as an HTML page, with the first violation. */
const page = (
  title: string,
  summary: Summary,
  { verdict, missing }: Judgement<Missing>,
  sentence: string,
  first: Found | undefined,
  differing: readonly DifferingStep[],
  passing: Picture = { lanes: [], initial: [], steps: [], messages: [] },
): string => {
  const never = missing.map((one) => [nameOfMissing(one)])
  const tables = [
    ...differing.map(({ action, again, lines }) => ({
      title: `Different, but no fault: ${action}`,
      rows: [again, ...lines].map((line) => [line]),
    })),
    ...(missing.length === 0 ? [] : [{ title: "never happened", rows: [["coverage point"], ...never] }]),
    ...Object.entries(summary.tables).map(([name, rows]) => ({
      title: name,
      rows: [["name", "number", ""], ...rows.map(([cell, value, description = ""]) => [cell, count(value), description])],
    })),
  ]
  if (first === undefined) {
    const run = { summary: [sentence, ...summary.lines], violations: [], isUndecided: verdict === "undecided" }
    return pageOf({ title, ...run, ...passing, tables }, pageParts())
  }
  const { property, violation } = first
  const picture = violation.picture()
  const run = {
    summary: [...violation.about, ...[...(violation.violators ?? []), ...violation.explanation].map((line) => line.trim())],
    violations: violatedIn(property, violation.section).map((one) => withCause(one, violation.cause)),
    command: violation.again,
  }
  const difference = violation.difference?.map((line) => [line.trim()])
  const differences =
    difference === undefined ? [] : [{ title: "Difference from the specification", rows: [["last step"], ...difference.slice(1)] }]
  const listed = picture.steps.length === 0 ? [{ title: "The run", rows: [["events"], ...violation.lines.map((line) => [line])] }] : []
  return pageOf(
    { title, ...run, ...picture, explanations: explanationsOf(picture.steps), tables: [...listed, ...differences, ...tables] },
    pageParts(),
  )
}

const report = async <Options extends CampaignOptions, Tally extends Basics, Finding extends Violator>(
  campaign: Campaign<Options, Tally, Finding>,
  options: Options,
  { tally, coverage, features, findings: all, noted, seconds, judgement, repeated, picture }: Result<Tally, Finding>,
): Promise<void> => {
  const { verdict, gaps, missing } = judgement
  const { passed = "no property is violated" } = campaign
  const run = `${tally.steps === 0 ? "" : `the ${tally.steps} steps of `}run ${repeated}`
  const by = options.subject === undefined ? "" : ` by ${options.subject}`
  const complete = verdict === "holds" ? ", and all required coverage points occurred" : ""
  const sentence = sentenceOf(judgement, repeated === undefined ? `${passed}${by}${complete}` : `${passed} in ${run}`)
  // Several threads can find a violation at the same time, usually of the same bug.
  const findings = options.json ? all : all.slice(0, 1)
  const violations = await Promise.all(
    findings.map(async (finding) => ({ finding, violation: await campaign.violationOf(finding, options) })),
  )
  const kept = findings.map((finding) => (options.keep && repeated === undefined ? campaign.keep(finding) : undefined))
  const files = violations.flatMap(({ finding, violation }, at) => {
    const traceName = `violation-${finding.property}-${violation.seed}`
    const trace =
      options.trace === undefined || campaign.traceOf === undefined
        ? undefined
        : writeTrace(options.trace, traceName, campaign.traceOf(finding))
    return [kept[at], trace].flatMap((path) => (path === undefined ? [] : [`kept as ${path}`]))
  })
  files.push(...(campaign.accept?.([...all, ...noted], options) ?? []))
  const differences = (await campaign.differencesIn?.(noted, options)) ?? []
  const own = campaign.summaryOf(tally, seconds, options)
  const lines = [
    ...own.lines,
    ...validationLines(coverage),
    ...coverageLines(coverage),
    ...(features === undefined ? [] : saturationLines(features)),
  ]
  const { traced: _, ...ofChecks } = coverage
  const summary = { ...own, lines, json: { ...own.json, validation: validationIn(coverage), coverage: ofChecks, features } }
  if (options.json) {
    const result = {
      campaign: campaign.nameOf?.(options) ?? campaign.name,
      seed: repeated === undefined ? options.seed : (violations[0]?.violation.seed ?? Number.parseInt(repeated, 10)),
      threads: options.threads,
      mutant: options.mutant ?? null,
      ...(options.subject === undefined ? {} : { subject: options.subject, differences }),
      seconds,
      processorSeconds: tally.cpuMs / 1000,
      summary: summary.lines[0] ?? "",
      ...summary.json,
      violations: violations.flatMap(({ finding: { property }, violation: { again, json, entries = [{ property }] } }) =>
        entries.map((entry) => ({ again, ...json, ...entry })),
      ),
      missing,
      verdict,
      gaps: verdict === "undecided" ? gaps : [],
      exitCode: exitCodes[verdict],
      files,
      file: kept[0],
    } satisfies CampaignResult
    return console.log(JSON.stringify(withReleasedNames(result), undefined, 2))
  }
  if (options.html) {
    const [first] = violations
    const shown = first === undefined ? undefined : { property: first.finding.property, violation: first.violation }
    const tested = options.mutant === undefined ? (options.subject ?? "") : `mutant ${options.mutant}`
    const title = `Campaign ${campaign.nameOf?.(options) ?? campaign.name}${tested === "" ? "" : `, ${tested}`}`
    process.stdout.write(page(title, summary, judgement, sentence, shown, differences, picture?.()))
    return
  }
  const tables = Object.entries(summary.tables).flatMap(([title, rows]) => table(title, rows))
  const statistics = repeated === undefined ? ["", ...summary.lines, ...tables, ...missingText(missing)] : []
  const differing = differences.flatMap(differingText)
  const [first] = violations
  if (first !== undefined) {
    const hidden = differences.map(({ action }) => action).join(", ")
    const isVerbose = options.verbose === true
    const remarks =
      isVerbose || hidden === "" ? files : [`Steps that only differ from the specification (see --verbose): ${hidden}`, ...files]
    const [title = "", ...rest] = violationText(first.finding, first.violation, styleOf(options), remarks)
    const violation = [findingLine(title, first.finding.property), ...rest]
    return console.log([...(isVerbose ? [...statistics, ...differing] : []), "", ...violation].join("\n"))
  }
  if (repeated !== undefined) return console.log([...differing, sentence, ...missingText(missing), ...files].join("\n"))
  console.log([...statistics, ...differing, "", `${sentence} (seed ${options.seed})`, ...files].join("\n"))
}

const runCampaign = async <Options extends CampaignOptions, Tally extends Basics, Finding extends Violator>(
  campaign: Campaign<Options, Tally, Finding>,
  options: Options,
): Promise<number> => {
  const { mutant } = options
  const exitCode = await campaign.instead?.(options, (line) => console.log(line))
  if (exitCode !== undefined) return exitCode
  const tally = campaign.counters.empty()
  const replay = campaign.replay(options, tally)
  if (replay !== undefined) {
    const { run: repeated, finding, noted = [], missing = [], gaps: others = [], picture } = await replay
    const findings = finding === undefined ? [] : [finding]
    const gaps = missing.length > 0 ? ["the run misses its witness"] : mutant === undefined ? others : [`the mutant ${mutant} survives`]
    const judgement = { verdict: verdictOf({ violations: findings.length, gaps }), gaps, missing }
    await report(campaign, options, { tally, coverage: takeCoverage(), findings, noted, seconds: 0, judgement, repeated, picture })
    return exitCodes[judgement.verdict]
  }

  const neededRuns = campaign.neededRunsOf?.(options)
  const neededSteps = options.subject !== undefined && neededRuns === undefined ? minSubjectSteps : 0
  const judged = (sum: Tally, violations = 0, isInterrupted = false) => {
    const { runs, steps } = sum
    return judgementOf({
      violations,
      runs,
      steps,
      missing: campaign.missingIn(sum, options),
      neededRuns,
      neededSteps,
      mutant,
      isInterrupted,
    })
  }
  const found = await search<Options, Tally, Finding>({
    about: campaign.nameOf?.(options) ?? campaign.name,
    program: campaign.program,
    options,
    counters: campaign.counters,
    isDecided: (sum) => judged(sum).verdict === "holds",
    progressLine: (sum, seconds) =>
      [
        `${count(seconds)} s`,
        options.awaitsDecision === true && seconds > options.seconds
          ? (judged(sum).gaps[0] ?? "the last runs end")
          : Number.isFinite(options.seconds)
            ? `${count(Math.max(0, options.seconds - seconds))} s left`
            : "no time limit",
        `${count(sum.runs)} runs`,
        `${count(sum.steps)} steps`,
        `${count(rate(sum.steps, sum.cpuMs / 1000))} steps/s per thread`,
      ].join("  "),
  })
  const judgement = judged(found.tally, found.findings.length, found.isInterrupted)
  await report(campaign, options, { ...found, judgement })
  return exitCodes[judgement.verdict]
}

/** Runs a campaign. The implementation of `--subject` is open in this thread as well, because the report repeats its runs. */
const run = <Options extends CampaignOptions, Tally extends Basics, Finding extends Violator>(
  campaign: Campaign<Options, Tally, Finding>,
  options: Options,
): Promise<number> => {
  exclude(options, "subject", "mutant")
  return withSubject(options.subject, () => runCampaign(campaign, options))
}

export const campaignCommand =
  <Options extends CampaignOptions, Tally extends Basics, Finding extends Violator>(campaign: Campaign<Options, Tally, Finding>) =>
  (args: readonly string[]): Promise<number> =>
    runWithHelp(args, helpOf({ ...campaign, usage: `npm run campaign -- ${campaign.name} [options]` }), () =>
      run(campaign, campaign.read(args)),
    )
