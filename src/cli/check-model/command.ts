/** The command `npm run check:model`: parses its flags, selects models and engines, and checks the models. */
import { availableParallelism } from "node:os"
import { existsSync, readFileSync } from "node:fs"
import { dirname, join, relative, resolve } from "node:path"
import { fileURLToPath } from "node:url"
import * as Command from "effect/cli/Command"
import * as Flag from "effect/cli/Flag"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import type { RunResult } from "../../../packages/tla/report/run-result.ts"
import { counted } from "../../base/plural.ts"
import { dockerEngine } from "../engines/docker.ts"
import { shellText } from "../engines/tlc-command.ts"
import { tlcEngine } from "../engines/tlc.ts"
import { embeddedEngine } from "../engines/embedded.ts"
import { engineNames, type Engine, type EngineName, type Job } from "../engines/engine.ts"
import { changesSince, concernedAmong } from "./changes.ts"
import { counterexampleLines } from "./counterexample.ts"
import { differencesInCounts, differencesInVerdict, judge } from "./judge.ts"
import { parseManifest, type Model } from "./manifest.ts"
import { outcomesPage } from "./page.ts"
import { report } from "./report.ts"
import { defaultMemoryMiB, defaultMemoryShare, runPlan } from "./run.ts"
import { inOrder, isAssigned, reproduceCommand, selectModels, unknownNames } from "./selection.ts"
import { jsonLine } from "./table.ts"
import { renewCounts } from "./update.ts"
import { checkedBy, derivedConfiguration } from "../spec/configuration.ts"
import { editedCopies, hasCopies, refreshCopies } from "../spec/copies.ts"
import { styleOf } from "../report/layout.ts"

const positive = Schema.Finite.check(Schema.isGreaterThan(0))
const wholePositive = Schema.Int.check(Schema.isGreaterThan(0))

const list = (flag: Flag.Flag<string>): Flag.Flag<readonly string[]> =>
  flag.pipe(
    Flag.map((text): readonly string[] =>
      text
        .split(",")
        .map((name) => name.trim())
        .filter((name) => name !== ""),
    ),
    Flag.withDefault([]),
  )

const ownManifest = fileURLToPath(new URL("../../../spec/manifest.json", import.meta.url))

const flags = {
  engine: list(Flag.String("engine")).pipe(
    Flag.withDescription("Engines, separated by commas: embedded, tlc, docker (default: embedded, and tlc if it is installed)"),
  ),
  module: list(Flag.String("module")).pipe(Flag.withDescription("Check only the models of these modules, separated by commas")),
  model: list(Flag.String("model")).pipe(
    Flag.withDescription("Check only these models, separated by commas, and show their counterexamples"),
  ),
  changed: Flag.Boolean("changed").pipe(
    Flag.withDescription(
      "Check only the properties of the models that depend on uncommitted changes, and stop at the first violation (default engine: embedded)",
    ),
    Flag.withDefault(false),
  ),
  since: Flag.String("since").pipe(Flag.withDescription("Like --changed, for all changes since this commit or branch"), Flag.optional),
  update: Flag.Boolean("update").pipe(
    Flag.withDescription(
      "Write changed counts into the manifest and its tables, if all verdicts are as expected. Without --engine, TLC repeats only the models with changed counts",
    ),
    Flag.withDefault(false),
  ),
  deep: Flag.Boolean("deep").pipe(
    Flag.withDescription("Also check the deep models, which take longer than a minute"),
    Flag.withDefault(false),
  ),
  workers: Flag.Int("workers").pipe(
    Flag.withSchema(wholePositive),
    Flag.withDescription("Models checked in parallel (default: the number of cores)"),
    Flag.withDefault(availableParallelism()),
  ),
  timeout: Flag.Finite("timeout").pipe(
    Flag.withSchema(positive),
    Flag.withDescription("Time limit per model in seconds; a longer search is reported as not finished"),
    Flag.optional,
  ),
  maxStates: Flag.Int("max-states").pipe(
    Flag.withSchema(wholePositive),
    Flag.withDescription("Limit of distinct states per model; a larger search is reported as not finished"),
    Flag.optional,
  ),
  maxMemory: Flag.Int("max-memory").pipe(
    Flag.withSchema(wholePositive),
    Flag.withDescription(
      "Memory limit per engine process or thread in MiB (default: 60 % of the memory of the machine or container, divided by --workers)",
    ),
    Flag.optional,
  ),
  json: Flag.Boolean("json").pipe(
    Flag.withDescription("Print one JSON object per model and engine to standard output, and the progress to standard error"),
    Flag.withDefault(false),
  ),
  html: Flag.Boolean("html").pipe(
    Flag.withDescription("Print one HTML page with the first counterexample and all verdicts, for a browser"),
    Flag.withDefault(false),
  ),
  verbose: Flag.Boolean("verbose").pipe(
    Flag.withDescription("Print all steps of a counterexample, and the table of all results"),
    Flag.withDefault(false),
  ),
  dryRun: Flag.Boolean("dry-run").pipe(Flag.withDescription("Print the commands without running them"), Flag.withDefault(false)),
  manifest: Flag.String("manifest").pipe(
    Flag.withDescription("Manifest to use instead of spec/manifest.json; the specifications are read from the folder of this manifest"),
    Flag.withDefault(ownManifest),
  ),
}

/** Creates the screen of the progress display from a stream. */
const screenOf = (stream: NodeJS.WriteStream) => ({
  write: (text: string) => void stream.write(text),
  live: stream.isTTY,
  // Some terminals report a width of 0.
  columns: stream.isTTY && stream.columns > 0 ? stream.columns : 120,
})

/** Prints the reason why no model can be checked, and returns exit code 2. */
const fail = (message: string): Effect.Effect<number> =>
  Effect.sync(() => {
    process.stderr.write(`check:model: ${message}\n`)
    return 2
  })

const isEngineName = (name: string): name is EngineName => engineNames.some((known) => known === name)

/** Error messages for files that the selected models need and that do not exist. */
const missingFiles = (models: readonly Model[], specDirectory: string): readonly string[] =>
  models.flatMap(({ module, model, spec, config }) =>
    [spec, config]
      .filter((file) => !existsSync(join(specDirectory, file)))
      .map((file) => `${module} ${model}: the file ${file} does not exist`),
  )

const missingFolders = (library: readonly string[], specDirectory: string): readonly string[] =>
  library.filter((folder) => !existsSync(`${join(specDirectory, folder)}/`)).map((folder) => `library: the folder ${folder} does not exist`)

type Input = Command.Command.Config.Infer<typeof flags>

/** Runs the command. Returns its exit code. */
export const checkModel = Effect.fnUntraced(function* (input: Input): Effect.fn.Return<number> {
  const manifestPath = resolve(input.manifest)
  const specDirectory = dirname(manifestPath)
  const text = Result.try(() => readFileSync(manifestPath, "utf8"))
  if (Result.isFailure(text))
    return yield* fail(existsSync(manifestPath) ? `cannot read ${manifestPath}: ${String(text.failure)}` : `${manifestPath} does not exist`)
  const manifestName = relative(process.cwd(), manifestPath)
  const manifest = parseManifest(manifestName, text.success)
  if (Result.isFailure(manifest)) return yield* fail(manifest.failure.message)
  const { models, library = ["."] } = manifest.success
  const { chosen: selected, error } = selectModels(models, { modules: input.module, models: input.model, deep: input.deep })
  if (error !== null) return yield* fail(error)
  const missingFileLines = [...missingFolders(library, specDirectory), ...missingFiles(selected, specDirectory)]
  if (missingFileLines.length > 0) return yield* fail(missingFileLines.map((line) => `${manifestName}: ${line}`).join("\n"))
  if (manifestPath === ownManifest) refreshCopies(manifest.success)
  const edited = hasCopies(specDirectory) ? editedCopies(specDirectory, manifest.success) : []
  if (edited.length > 0) return yield* fail(edited.join("\n"))
  const isNamed = input.model.length > 0
  const commit = Option.getOrElse(input.since, () => (input.changed ? "HEAD" : null))
  const narrowed = Result.try(() =>
    commit === null
      ? { chosen: inOrder(selected), notes: [] }
      : concernedAmong(selected, changesSince(commit, models, specDirectory, library), input.update || isNamed),
  )
  if (Result.isFailure(narrowed)) return yield* fail((narrowed.failure as Error).message)
  const { chosen: order, notes } = narrowed.success
  const chosen = selected.filter((model) => order.includes(model))
  const derived = new Map<Model, string | undefined>()
  for (const model of chosen) {
    const complete = Result.try(() => derivedConfiguration(join(specDirectory, model.config)))
    if (Result.isFailure(complete)) return yield* fail(`${model.config}: ${(complete.failure as Error).message}`)
    derived.set(model, complete.success)
  }

  if (input.json && input.html) return yield* fail("--json and --html exclude each other; use one of them")
  const unknownEngine = unknownNames("engine", input.engine, engineNames)
  if (unknownEngine !== null) return yield* fail(unknownEngine)
  const suffix = manifestPath === ownManifest ? "" : ` --manifest ${shellText([manifestName])}`
  const reproduce = ({ model, engine }: Pick<Job, "model" | "engine">): string => reproduceCommand(model, engine, models) + suffix
  const make: Readonly<Record<EngineName, () => Engine>> = {
    embedded: () => embeddedEngine(reproduce),
    tlc: () => tlcEngine(process.env),
    docker: () => dockerEngine(dirname(ownManifest)),
  }
  const requested = [...new Set(input.engine.filter(isEngineName))]
  const isForChange = commit !== null || input.update
  const usual: readonly EngineName[] = isForChange ? ["embedded"] : ["embedded", "tlc"]
  const candidates = (requested.length > 0 ? requested : usual).map((name) => make[name]())
  const limits = {
    maxStates: Option.getOrNull(input.maxStates),
    maxSeconds: Option.getOrNull(input.timeout),
    maxMemoryMiB: Option.getOrElse(input.maxMemory, () => defaultMemoryMiB(input.workers)),
    memoryShare: Option.isNone(input.maxMemory) ? defaultMemoryShare(input.workers) : undefined,
  }
  const jobsOf = (engines: readonly Engine[]): readonly Job[] =>
    chosen.flatMap((model) =>
      engines.map((engine) => ({
        model,
        engine: engine.name,
        specDirectory,
        library,
        configText: derived.get(model),
        limits,
        isExplained: (isNamed && !input.json) || model.expected.verdict === "holds",
      })),
    )

  if (input.dryRun) {
    const byName = new Map(candidates.map((engine) => [engine.name, engine]))
    for (const job of jobsOf(candidates).filter(({ model, engine }) => isAssigned(model, engine)))
      process.stdout.write(`${byName.get(job.engine)?.commandLine(job) ?? ""}\n`)
    return 0
  }

  const ready: Engine[] = []
  const missing: string[] = []
  for (const engine of candidates) {
    const { readiness } = engine
    if (readiness._tag === "Ready") ready.push(engine)
    else missing.push(`${engine.name}: ${readiness.install}`)
  }
  if (requested.length > 0 && missing.length > 0) return yield* fail(missing.join("\n"))

  const screen = screenOf(input.json || input.html ? process.stderr : process.stdout)
  const names = ready.map((engine) => `${engine.name} (${engine.readiness._tag === "Ready" ? engine.readiness.description : ""})`)
  const jobs = jobsOf(ready)
  const runs = jobs.filter(({ model, engine }) => isAssigned(model, engine)).length
  screen.write(
    `check:model: ${counted(chosen.length, "model")}, ${counted(runs, "run")}, ${input.workers} at a time, on ${names.join(" and ")}\n`,
  )
  for (const line of missing) screen.write(`not used: ${line}\n`)

  // A wrong change often violates many models in the same way, so only the first counterexample is shown, unless the user has named models.
  const shown = new Set<Model>()
  const show = (job: Job, result: RunResult): readonly string[] => {
    const isWanted = isNamed ? !shown.has(job.model) : shown.size === 0 && differencesInVerdict({ ...job, result }).length > 0
    if (!isWanted || input.json || input.html) return []
    shown.add(job.model)
    return counterexampleLines(job, result, reproduce(job), styleOf(input))
  }
  const run = (engines: readonly Engine[], some: readonly Job[]) =>
    runPlan(
      {
        jobs: some,
        order,
        engines: new Map(engines.map((one) => [one.name, one])),
        workers: input.workers,
        stopsEarly: commit !== null,
        show,
      },
      screen,
    )
  const outcomes = [...(yield* run(ready, jobs))]
  const isStopped = outcomes.length < jobs.length
  const remarks = isStopped ? [`Stopped after ${outcomes.length} of ${counted(jobs.length, "run")}.`] : [...notes]

  if (input.update && !isStopped && requested.length === 0 && judge(outcomes).unexpected.length === 0) {
    const tlc = make.tlc()
    const open = outcomes
      .filter((one) => differencesInCounts(one).length > 0 || one.result.verdict === "not checked")
      .map(({ model }) => model)
    const repeated = jobsOf([tlc]).filter(({ model }) => open.includes(model))
    if (tlc.readiness._tag === "Ready") outcomes.push(...(yield* run([tlc], repeated)))
  }
  const judgement = judge(outcomes, isForChange)
  if (input.update) {
    const renewed = Result.try(() =>
      isStopped || judgement.exitCode === 1 ? ["No count was renewed."] : renewCounts(manifestPath, outcomes),
    )
    if (Result.isFailure(renewed)) return yield* fail(`cannot renew the counts: ${(renewed.failure as Error).message}`)
    remarks.push(...renewed.success)
  }

  if (input.json || input.html) {
    const page = () => outcomesPage(outcomes, judgement, { isNamed, reproduce })
    process.stdout.write(input.html ? page() : outcomes.map((outcome) => `${jsonLine(outcome)}\n`).join(""))
    for (const line of [...judgement.changed, ...judgement.unexpected, ...judgement.unchecked, ...remarks]) screen.write(`${line}\n`)
  } else {
    const tableWidth = screen.live ? screen.columns : Number.POSITIVE_INFINITY
    const options = {
      width: screen.columns,
      tableWidth: input.verbose || (isNamed && shown.size === 0) ? tableWidth : undefined,
      reproduce,
      propertiesOf: ({ config }: Model) => checkedBy(join(specDirectory, config)),
      notes: remarks,
    }
    process.stdout.write(`${report(outcomes, judgement, options).join("\n")}\n`)
  }
  return judgement.exitCode
})

/** The command for `effect/cli`. It passes its exit code to `finish`. */
export const checkModelCommand = (finish: (exitCode: number) => void) =>
  Command.make("check:model", flags, (input) => Effect.map(checkModel(input), finish)).pipe(
    Command.withDescription(
      "Checks the models of spec/manifest.json. Exit code 0: all results are as expected; 1: a verdict is not as expected, two engines disagree, or a count has changed (except with --changed or --update); 2: a search failed or reached a limit, or no model was checked.",
    ),
  )
