/** Selects the jobs, runs a limited number of them in parallel, displays their progress, and collects the outcomes. */
import { totalmem } from "node:os"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Schedule from "effect/Schedule"
import { type Progress, type RunResult, withoutSearch } from "../../../packages/tla/report/run-result.ts"
import { nearest } from "../../base/typos.ts"
import type { Engine, EngineName, Job } from "../engines/engine.ts"
import type { Outcome } from "./judge.ts"
import type { Model } from "./manifest.ts"
import { makeProgressDisplay, type Screen } from "./progress.ts"

/**
 * Memory limit of each engine process or thread if `--max-memory` is not given: 60 % of the machine's memory divided by `workers`, but at
 * least 512 MiB.
 */
export const defaultMemoryMiB = (workers: number): number => Math.max(512, Math.floor((totalmem() / 2 ** 20) * (0.6 / workers)))

/**
 * The embedded engine is interrupted this long after its time limit. Normally it stops by itself at the limit and reports exact counts, but
 * it cannot stop while it evaluates a state.
 */
const graceSeconds = 3

const runJob = (job: Job, engine: Engine, onProgress: (progress: Progress) => void): Effect.Effect<RunResult> =>
  Effect.suspend(() => {
    let last: Progress = { generated: 0, distinct: 0, queue: 0, depth: 0 }
    const search = engine.run(job, (progress) => {
      last = progress
      onProgress(progress)
    })
    const { maxSeconds } = job.limits
    if (maxSeconds === null) return search
    const seconds = maxSeconds + (job.engine === "embedded" ? graceSeconds : 0)
    return Effect.map(
      Effect.timeoutOption(search, seconds * 1000),
      Option.getOrElse((): RunResult => ({
        ...withoutSearch("not finished", `time limit of ${maxSeconds} s (--timeout)`),
        distinct: last.distinct,
        generated: last.generated,
        diameter: last.depth,
        seconds,
      })),
    )
  })

/** Sorts the longest jobs first. If a long job started last, the other cores would be idle until it ends. */
const longestFirst = (jobs: readonly Job[]): readonly Job[] => [...jobs].sort((a, b) => b.model.seconds - a.model.seconds)

type Plan = {
  readonly jobs: readonly Job[]
  readonly engines: ReadonlyMap<EngineName, Engine>
  readonly workers: number
}

/**
 * Runs the jobs of a plan, and returns their outcomes in the same order. If the manifest does not assign the model of a job to the engine
 * of the job, the job does not run, and its verdict is `not checked`.
 */
export const runPlan = (plan: Plan, screen: Screen): Effect.Effect<readonly Outcome[]> =>
  Effect.scoped(
    Effect.gen(function* () {
      const { jobs, engines, workers } = plan
      const results = new Map<Job, RunResult>()
      const todo = jobs.filter((job) => isAssigned(job.model, job.engine))
      const display = makeProgressDisplay(screen, todo.length)
      yield* Effect.addFinalizer(() => Effect.sync(display.close))
      yield* Effect.sync(() => display.tick(performance.now())).pipe(Effect.repeat(Schedule.spaced("200 millis")), Effect.forkScoped)
      yield* Effect.forEach(
        longestFirst(todo),
        (job) =>
          Effect.suspend(() => {
            const engine = engines.get(job.engine)
            if (engine === undefined) return Effect.die(new Error(`no engine ${job.engine}`))
            display.started(job, performance.now())
            return Effect.map(
              runJob(job, engine, (progress) => display.progressed(job, progress, performance.now())),
              (result) => {
                results.set(job, result)
                display.finished(job, result)
              },
            )
          }),
        { concurrency: workers, discard: true },
      )
      return jobs.map((job): Outcome => ({
        model: job.model,
        engine: job.engine,
        result: results.get(job) ?? withoutSearch("not checked", "the manifest assigns this model to another engine"),
      }))
    }),
  )

// Selects models and engines by the flags of the command line.

/** The flags that select models. An empty list does not restrict the selection. */
type Selection = {
  readonly modules: readonly string[]
  readonly models: readonly string[]
  readonly deep: boolean
}

/** The error message for the first unknown name, with a suggestion; null if all names are known. */
export const unknownNames = (kind: string, requested: readonly string[], known: readonly string[]): string | null => {
  const missing = requested.find((name) => !known.includes(name))
  if (missing === undefined) return null
  const guess = nearest(missing, known)
  const hint = guess === null ? `there are: ${[...new Set(known)].join(", ") || "none"}` : `did you mean "${guess}"?`
  return `no ${kind} is called "${missing}"; ${hint}`
}

/**
 * The selected models, in the order of the manifest. A deep model is selected by `--deep` or by its name. The error is set if a name is
 * unknown or no model is selected.
 */
export const selectModels = (
  models: readonly Model[],
  selection: Selection,
): { readonly chosen: readonly Model[]; readonly error: string | null } => {
  const error =
    unknownNames(
      "module",
      selection.modules,
      models.map((model) => model.module),
    ) ??
    unknownNames(
      "model",
      selection.models,
      models.filter((model) => selection.modules.length === 0 || selection.modules.includes(model.module)).map((model) => model.model),
    )
  if (error !== null) return { chosen: [], error }
  if (models.length === 0) return { chosen: [], error: "the manifest lists no models" }
  const chosen = models.filter((model) => {
    if (selection.modules.length > 0 && !selection.modules.includes(model.module)) return false
    if (selection.models.length > 0) return selection.models.includes(model.model)
    return selection.deep || model.profile === "quick"
  })
  return {
    chosen,
    error: chosen.length > 0 ? null : "only deep models are selected; add --deep to check them",
  }
}

/** True if the manifest assigns this model to this engine. The engine `docker` runs the models that are assigned to `tlc`. */
export const isAssigned = (model: Model, engine: EngineName): boolean => model.engines.includes(engine === "docker" ? "tlc" : engine)

/** The shortest command that repeats the check of this model on this engine. */
export const reproduceCommand = (model: Model, engine: EngineName, all: readonly Model[]): string => {
  const ambiguous = all.some((other) => other.model === model.model && other.module !== model.module)
  const name = (text: string): string => (/^[\w.,:@%+-]+$/.test(text) ? text : `'${text}'`)
  return `npm run check:model -- ${ambiguous ? `--module ${name(model.module)} ` : ""}--model ${name(model.model)} --engine ${engine}`
}
