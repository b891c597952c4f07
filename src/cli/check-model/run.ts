/** Selects the jobs, runs a limited number of them in parallel, displays their progress, and collects the outcomes. */
import * as Effect from "effect/Effect"
import * as Option from "effect/Option"
import * as Schedule from "effect/Schedule"
import { type Progress, type RunResult, withoutSearch } from "../../../packages/tla/report/run-result.ts"
import { nodeMachine } from "../../platform/machine.ts"
import { type Engine, type EngineName, type Job, leastMemoryMiB } from "../engines/engine.ts"
import type { Outcome } from "./judge.ts"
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
