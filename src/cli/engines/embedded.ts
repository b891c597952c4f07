/** The engine `embedded`: zoocheck's own TLA+ engine, with one thread per parallel search. It needs only Node.js. */
import { join } from "node:path"
import { Worker } from "node:worker_threads"
import * as Effect from "effect/Effect"
import { type Progress, type RunResult, withoutSearch } from "../../../packages/tla/report/run-result.ts"
import type { Engine, Job } from "./engine.ts"
import type { EmbeddedInput, EmbeddedMessage } from "./embedded-worker.ts"

const evaluatorUrl = new URL("../../../packages/tla/src/index.ts", import.meta.url).href
const workerUrl = new URL("./embedded-worker.ts", import.meta.url)

const failure = (error: Error & { readonly code?: string }): RunResult =>
  error.code === "ERR_WORKER_OUT_OF_MEMORY"
    ? withoutSearch("not finished", "out of memory; raise --max-memory")
    : withoutSearch("error", error.stack ?? error.message)

/** A thread with the engine, which checks one model at a time. */
type Thread = {
  readonly worker: Worker
  readonly memoryMiB: number
  /** The receivers for the progress and the result of the current model. */
  onProgress: (progress: Progress) => void
  onResult: (result: RunResult) => void
}

/**
 * Threads that wait for their next model. They are reused, because a new thread must load the engine and parse all modules again, which
 * takes longer than the check of most models. Waiting threads do not keep the process alive.
 */
type IdleThreads = Set<Thread>

const startThread = (idle: IdleThreads, memoryMiB: number): Thread => {
  const worker = new Worker(workerUrl, { resourceLimits: { maxOldGenerationSizeMb: memoryMiB } })
  const thread: Thread = { worker, memoryMiB, onProgress: () => undefined, onResult: () => undefined }
  worker.on("message", (message: EmbeddedMessage) => {
    if (message._tag === "Progress") return thread.onProgress(message.progress)
    if (message.isReusable) {
      worker.unref()
      idle.add(thread)
    } else void worker.terminate()
    thread.onResult(message.result)
  })
  worker.once("error", (error) => thread.onResult(failure(error)))
  worker.once("exit", (code) => {
    idle.delete(thread)
    thread.onResult(withoutSearch("error", `the engine's thread ended with code ${code}`))
  })
  return thread
}

const takeThread = (idle: IdleThreads, memoryMiB: number): Thread => {
  const thread = [...idle].find((each) => each.memoryMiB === memoryMiB) ?? startThread(idle, memoryMiB)
  idle.delete(thread)
  thread.worker.ref()
  return thread
}

/** Runs one model in a thread. Interrupting the Effect ends the thread. */
const runInThread = (job: Job, evaluator: string, idle: IdleThreads, onProgress: (progress: Progress) => void): Effect.Effect<RunResult> =>
  Effect.callback((resume) => {
    const { limits, model, specDirectory } = job
    const since = performance.now()
    const thread = takeThread(idle, limits.maxMemoryMiB)
    let last: Progress | null = null
    thread.onProgress = (progress) => onProgress((last = progress))
    thread.onResult = (result) => {
      // If the thread crashed, its last progress message has the counts.
      const covered = result.distinct === 0 && last !== null ? { ...last, diameter: last.depth } : {}
      const { distinct, generated, diameter } = { ...result, ...covered }
      const seconds = result.seconds > 0 ? result.seconds : (performance.now() - since) / 1000
      resume(Effect.succeed({ ...result, distinct, generated, diameter, seconds }))
    }
    const input: EmbeddedInput = {
      evaluator,
      module: join(specDirectory, model.spec),
      config: join(specDirectory, model.config),
      configText: job.configText,
      moduleTexts: job.moduleTexts,
      changedLines: job.changedLines,
      isGraphOnly: job.isGraphOnly ?? false,
      searchPath: job.library.map((folder) => join(specDirectory, folder)),
      maxStates: limits.maxStates,
      maxSeconds: limits.maxSeconds,
      maxMemoryBytes: limits.maxMemoryMiB * 2 ** 20,
      isExplained: job.isExplained ?? false,
    }
    thread.worker.postMessage(input)
    return Effect.promise(() => thread.worker.terminate())
  })

/** Creates the engine. Tests replace `evaluator`, the URL of the module that exports `checkFiles`. */
export const embeddedEngine = (reproduceCommand: (job: Job) => string, evaluator: string = evaluatorUrl): Engine => {
  const idle: IdleThreads = new Set()
  return {
    name: "embedded",
    readiness: { _tag: "Ready", description: "zoocheck's own TLA+ engine" },
    commandLine: reproduceCommand,
    run: (job, onProgress) => runInThread(job, evaluator, idle, onProgress),
  }
}
