/** Selects the jobs, runs a limited number of them in parallel, displays their progress, and collects the outcomes. */
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Schedule from "effect/Schedule"
import { type Progress, type RunResult, withoutSearch } from "../../../packages/tla/report/run-result.ts"
import { nodeMachine } from "../../platform/machine.ts"
import { type Engine, type EngineName, type Job, leastMemoryMiB } from "../engines/engine.ts"
import { explained, withWarnings } from "./counterexample.ts"
import { differencesInVerdict, type Outcome } from "./judge.ts"
import type { Model } from "./manifest.ts"
import { makeProgressDisplay, type Screen } from "./progress.ts"
import { isAssigned } from "./selection.ts"

/** The share of the memory for each engine process or thread if `--max-memory` is not given. */
export const defaultMemoryShare = (workers: number): number => 0.6 / workers

/** That share of the machine's memory, or of the limit of this process's container. */
export const defaultMemoryMiB = (workers: number): number =>
  Math.max(leastMemoryMiB, Math.floor((nodeMachine.memoryBytes() / 2 ** 20) * defaultMemoryShare(workers)))

/**
 * The embedded engine is interrupted this long after its time limit. Normally it stops by itself at the limit and reports exact counts, but
 * it cannot stop while it evaluates a state.
 */
const graceSeconds = 3

export const runJob = (job: Job, engine: Engine, onProgress: (progress: Progress) => void): Effect.Effect<RunResult> =>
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

type Plan = {
  readonly jobs: readonly Job[]
  /** The models in the order in which their jobs start. */
  readonly order: readonly Model[]
  readonly engines: ReadonlyMap<EngineName, Engine>
  readonly workers: number
  /** True if the first unexpected verdict or error ends all searches. */
  readonly stopsEarly: boolean
  /** The lines that show the counterexample of a job as soon as it has ended. */
  readonly show: (job: Job, result: RunResult) => readonly string[]
}

/**
 * Runs the jobs of a plan, and returns their outcomes in the same order. If the manifest does not assign the model of a job to the engine
 * of the job, the job does not run, and its verdict is `not checked`. Jobs that an early stop has prevented have no outcome.
 */
export const runPlan = ({ jobs, order, engines, workers, stopsEarly, show }: Plan, screen: Screen): Effect.Effect<readonly Outcome[]> =>
  Effect.scoped(
    Effect.gen(function* () {
      const results = new Map<Job, RunResult>()
      const todo = jobs.filter((job) => isAssigned(job.model, job.engine)).sort((a, b) => order.indexOf(a.model) - order.indexOf(b.model))
      const display = makeProgressDisplay(screen, todo)
      const stop = yield* Deferred.make<void>()
      yield* Effect.addFinalizer(() => Effect.sync(display.close))
      yield* Effect.sync(() => display.tick(performance.now())).pipe(Effect.repeat(Schedule.spaced("200 millis")), Effect.forkScoped)
      const check = Effect.fnUntraced(function* (job: Job) {
        const engine = engines.get(job.engine)
        if (engine === undefined) return yield* Effect.die(new Error(`no engine ${job.engine}`))
        display.started(job, performance.now())
        const searched = yield* runJob(job, engine, (progress) => display.progressed(job, progress, performance.now()))
        const isTlcAlone = searched.verdict === "holds" && !todo.some((one) => one.model === job.model && one.engine === "embedded")
        const found = isTlcAlone ? yield* Effect.promise(() => withWarnings(job, searched)) : searched
        const isUnexpected = differencesInVerdict({ ...job, result: found }).length > 0
        const result = isUnexpected || job.isExplained === true ? yield* Effect.promise(() => explained(job, found)) : found
        results.set(job, result)
        display.finished(job, result, performance.now(), result.verdict === "violated" ? show(job, result) : [])
        if (stopsEarly && (isUnexpected || result.verdict === "error")) yield* Deferred.succeed(stop, undefined)
      })
      yield* Effect.raceFirst(Deferred.await(stop), Effect.forEach(todo, check, { concurrency: workers, discard: true }))
      return jobs.flatMap((job): readonly Outcome[] => {
        const result = todo.includes(job)
          ? results.get(job)
          : withoutSearch("not checked", "the manifest assigns this model to another engine")
        return result === undefined ? [] : [{ model: job.model, engine: job.engine, result }]
      })
    }),
  )
