/** The command `npm run check:model`: selects models and engines, and checks the models. */
import { existsSync, readFileSync } from "node:fs"
import { dirname, join, relative, resolve } from "node:path"
import * as Command from "effect/cli/Command"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Result from "effect/Result"
import type { RunResult } from "../../../packages/tla/report/run-result.ts"
import { TlaError } from "../../../packages/tla/src/index.ts"
import { counted } from "../../base/plural.ts"
import { exitCodes } from "../../base/verdict.ts"
import { dockerEngine } from "../engines/docker.ts"
import { shellText } from "../engines/tlc-command.ts"
import { tlcEngine } from "../engines/tlc.ts"
import { embeddedEngine } from "../engines/embedded.ts"
import { engineNames, type Engine, type EngineName, type Job } from "../engines/engine.ts"
import { counterexampleLines } from "./counterexample.ts"
import { type EditEffect, effectGaps, effectLines, examineEdit, replacementGaps } from "./effect.ts"
import { flags, type Input, ownManifest } from "./flags.ts"
import { withCheckedBounds } from "./guarantees.ts"
import { idleActions } from "./idle-actions.ts"
import { differencesInCounts, differencesInVerdict, emptyChecks, judge } from "./judge.ts"
import { parseManifest, type Model } from "./manifest.ts"
import { outcomesPage } from "./page.ts"
import { report } from "./report.ts"
import { defaultMemoryMiB, defaultMemoryShare, runJob, runPlan } from "./run.ts"
import { refutingModels, scopeOf } from "./scope.ts"
import { isAssigned, reproduceCommand, selectModels, unknownNames } from "./selection.ts"
import { jsonLine } from "./table.ts"
import { renewCounts } from "./update.ts"
import { checkedBy, configurationText, derivedConfiguration } from "../spec/configuration.ts"
import { editedCopies, hasCopies, refreshCopies } from "../spec/copies.ts"
import { styleOf } from "../report/layout.ts"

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
    return exitCodes.undecided
  })

/** Runs a function, and returns its result or the message of its error. */
const attempt = <A>(run: () => Promise<A>): Effect.Effect<Result.Result<A, string>> =>
  Effect.result(Effect.tryPromise({ try: run, catch: (error) => (error instanceof TlaError ? error.format() : (error as Error).message) }))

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

const engineMakers = (reproduce: Parameters<typeof embeddedEngine>[0]): Readonly<Record<EngineName, () => Engine>> => ({
  embedded: () => embeddedEngine(reproduce),
  tlc: () => tlcEngine(process.env),
  docker: () => dockerEngine(dirname(ownManifest)),
})

const unassigned = (models: readonly Model[], engines: readonly Engine[]): string[] =>
  models
    .filter((model) => !engines.some(({ name }) => isAssigned(model, name)))
    .map((model) => `Not checked: ${model.model}, which needs the engine ${model.engines.join(" or ")}.`)

const limitsOf = (input: Input): Job["limits"] => ({
  maxStates: Option.getOrNull(input.maxStates),
  maxSeconds: Option.getOrNull(input.timeout),
  maxMemoryMiB: Option.getOrElse(input.maxMemory, () => defaultMemoryMiB(input.workers)),
  memoryShare: Option.isNone(input.maxMemory) ? defaultMemoryShare(input.workers) : undefined,
})

const option = (name: string, values: readonly string[]): string => (values.length === 0 ? "" : ` --${name} ${shellText([values.join()])}`)

/** The command that checks the same edit with one more of a budget; null without budgets. */
const widerCommand = ({ more, since, module, model }: Input, budgets: readonly string[], suffix: string): string | null => {
  const budget = budgets.find((name) => !more.includes(name)) ?? budgets[0]
  if (budget === undefined) return null
  const edit = Option.isSome(since) ? option("since", [since.value]) : " --changed"
  // One more fault can make a large model a hundred times larger.
  return `npm run check:model --${edit}${option("module", module)}${option("model", model)}${suffix} --max-states 200000${option("more", [budget])}`
}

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
  const copies = hasCopies(specDirectory) ? editedCopies(specDirectory, manifest.success) : []
  if (copies.length > 0) return yield* fail(copies.join("\n"))
  const isNamed = input.model.length > 0
  const scope = yield* attempt(() => scopeOf(input, selected, models, specDirectory, library))
  if (Result.isFailure(scope)) return yield* fail(scope.failure)
  const { order, chosen, skipped, notes, edit, raise, budgetNames } = scope.success
  const derived = new Map<Model, string | undefined>()
  for (const model of [...chosen, ...skipped]) {
    const complete = Result.try(() => derivedConfiguration(join(specDirectory, model.config)))
    if (Result.isFailure(complete)) return yield* fail(`${model.config}: ${(complete.failure as Error).message}`)
    derived.set(model, complete.success)
  }

  if (input.json && input.html) return yield* fail("--json and --html exclude each other; use one of them")
  const unknownEngine = unknownNames("engine", input.engine, engineNames)
  if (unknownEngine !== null) return yield* fail(unknownEngine)
  const suffix = manifestPath === ownManifest ? "" : ` --manifest ${shellText([manifestName])}`
  const reproduce = ({ model, engine }: Pick<Job, "model" | "engine">): string =>
    reproduceCommand(model, engine, models) + option("more", input.more) + suffix
  const make = engineMakers(reproduce)
  const named = input.engine.filter(isEngineName)
  // Only the embedded engine can tell whether the models have exercised an edit.
  const requested = [...new Set<EngineName>(edit !== undefined && named.length > 0 ? [...named, "embedded"] : named)]
  const isForChange = edit !== undefined || input.update
  const usual: readonly EngineName[] = isForChange ? ["embedded"] : ["embedded", "tlc"]
  const candidates = (requested.length > 0 ? requested : usual).map((name) => make[name]())
  const limits = limitsOf(input)
  const jobsOf = (engines: readonly Engine[], some = chosen): readonly Job[] =>
    some.flatMap((model) =>
      engines.map((engine) =>
        raise({
          model,
          engine: engine.name,
          specDirectory,
          library,
          configText: derived.get(model),
          changedLines: edit?.lines,
          limits,
          isExplained: (isNamed && chosen.includes(model) && !input.json) || model.expected.verdict === "holds",
        }),
      ),
    )

  if (input.dryRun) {
    const byName = new Map(candidates.map((engine) => [engine.name, engine]))
    for (const job of jobsOf(candidates).filter(({ model, engine }) => isAssigned(model, engine)))
      process.stdout.write(`${byName.get(job.engine)?.commandLine(job) ?? ""}\n`)
    return exitCodes.undecided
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
    const isWanted =
      isNamed && chosen.includes(job.model)
        ? !shown.has(job.model)
        : shown.size === 0 && differencesInVerdict({ ...job, result }).length > 0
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
        stopsEarly: edit !== undefined,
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

  const gaps = unassigned(isNamed ? chosen : [], ready)
  gaps.push(...emptyChecks(outcomes, ({ config }) => configurationText(join(specDirectory, config))))
  let effect: EditEffect | undefined
  const embedded = ready.find(({ name }) => name === "embedded")
  if (edit !== undefined && embedded !== undefined && judge(outcomes, true).verdict === "holds") {
    screen.write(`Comparing the state graphs with those at ${edit.commit}.\n`)
    const formerJobs = new Map(jobsOf([embedded]).map((job) => [job.model, edit.formerJob(job)]))
    const found = yield* examineEdit(outcomes, input.workers, edit.changesBounds, (model) => {
      const job = formerJobs.get(model)
      return job === undefined ? Effect.undefined : runJob(raise(job), embedded, () => undefined)
    })
    const unevaluated = [...found.unevaluated, ...edit.unloaded]
    const isOpen = unevaluated.length + found.neverEnabled.length > 0 || found.sameGraphs === true
    const budgets = isOpen ? yield* Effect.promise(budgetNames) : []
    effect = { ...found, unevaluated, next: widerCommand(input, budgets, suffix) }
    remarks.push(...effectLines(effect, edit.commit, budgets))
    gaps.push(...effectGaps(effect))

    const refuting = refutingModels(found.changedProperties, scope.success, input.deep)
    gaps.push(...unassigned(refuting, ready))
    if (refuting.length > 0) {
      screen.write(`Checking ${counted(refuting.length, "model")} that must still violate a property.\n`)
      outcomes.push(...(yield* run(ready, jobsOf(ready, refuting))))
    }
    gaps.push(...replacementGaps(effect, outcomes))
  } else if (edit === undefined && embedded !== undefined && judge(outcomes).unexpected.length === 0) {
    const searches = new Map(jobsOf([embedded]).map((job) => [job.model, { ...job, changedLines: {}, isGraphOnly: true }]))
    const idle = yield* idleActions(outcomes, models, { specDirectory, library }, (model) =>
      runJob(searches.get(model)!, embedded, () => undefined),
    )
    gaps.push(...idle.gaps)
    remarks.push(...idle.notes)
  }
  const judgement = judge(outcomes, isForChange, gaps)
  if (input.update) {
    // With renewed counts, later checks would not notice a disabled action.
    const isRefused = isStopped || judgement.verdict === "violated" || gaps.length > 0
    const renewed = Result.try(() => (isRefused ? ["No count was renewed."] : renewCounts(manifestPath, outcomes)))
    if (Result.isFailure(renewed)) return yield* fail(`cannot renew the counts: ${(renewed.failure as Error).message}`)
    remarks.push(...renewed.success)
  }

  const reported = edit === undefined ? withCheckedBounds(outcomes) : outcomes
  if (input.json || input.html) {
    const showsExpected = isNamed && chosen.some(({ expected }) => expected.verdict === "violated")
    const page = () => outcomesPage(reported, judgement, { isNamed: showsExpected, reproduce })
    process.stdout.write(input.html ? page() : outcomes.map((outcome) => `${jsonLine(outcome, judgement, effect)}\n`).join(""))
    for (const line of [...judgement.changed, ...judgement.unexpected, ...judgement.unchecked, ...remarks, ...gaps])
      screen.write(`${line}\n`)
  } else {
    const tableWidth = screen.live ? screen.columns : Number.POSITIVE_INFINITY
    const options = {
      width: screen.columns,
      tableWidth: input.verbose || (isNamed && shown.size === 0) ? tableWidth : undefined,
      reproduce,
      propertiesOf: ({ config }: Model) => checkedBy(join(specDirectory, config)),
      notes: remarks,
    }
    process.stdout.write(`${report(reported, judgement, options).join("\n")}\n`)
  }
  return exitCodes[judgement.verdict]
})

/** The command for `effect/cli`. It passes its exit code to `finish`. */
export const checkModelCommand = (finish: (exitCode: number) => void) =>
  Command.make("check:model", flags, (input) => Effect.map(checkModel(input), finish)).pipe(
    Command.withDescription(
      "Checks the models of spec/manifest.json. Exit code 0: all results are as expected; 1: a verdict is not as expected, two engines disagree, or a count has changed (except with --changed or --update); 2: undecided, because a search failed or reached a limit, or the models have missed an action or a part of the edit.",
    ),
  )
