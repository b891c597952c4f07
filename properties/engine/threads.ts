/** Threads that execute functions of a program, such as simulated runs. */
import { parentPort, Worker } from "node:worker_threads"
import { threadCpuMs } from "./processor-time.ts"

/** Functions by name. Arguments and results are copied between threads. */
export type Functions = Readonly<Record<string, (argument: never) => Promise<unknown>>>

export type Threads<Program extends Functions> = {
  /** Calls a function in the next free thread. */
  readonly call: <Name extends keyof Program & string>(
    name: Name,
    argument: Parameters<Program[Name]>[0],
  ) => Promise<Awaited<ReturnType<Program[Name]>>>
  /** The CPU time of all threads, up to their last results, in ms. */
  readonly processorMs: () => number
  /** Ends the threads. Calls in progress never return. */
  readonly close: () => Promise<void>
}

type Call = {
  readonly name: string
  readonly argument: unknown
  readonly resolve: (result: unknown) => void
  readonly reject: (error: unknown) => void
}

type Reply = ({ readonly result: unknown } | { readonly error: unknown }) & { readonly processorMs: number }

/** A run keeps its states until its end. With a young generation of this size, the garbage collector need not copy them. */
export const resourceLimits = { maxYoungGenerationSizeMb: 192 }

/** Starts threads with a program that calls `serveCalls`. */
export const startThreads = <Program extends Functions>(program: URL, count: number, workerData: unknown): Threads<Program> => {
  const waiting: Call[] = []
  const free: ((call: Call) => void)[] = []
  let running = count
  let isClosed = false
  /** The error of the thread that has ended most recently. */
  let failure: unknown
  const processorMs = Array.from({ length: count }, () => 0)
  const workers = Array.from({ length: count }, (_, index) => {
    const worker = new Worker(program, { workerData, resourceLimits })
    let current: Call | undefined
    const take = (call: Call | undefined): void => {
      current = call
      if (call === undefined) free.push(take)
      else worker.postMessage({ name: call.name, argument: call.argument })
    }
    worker.on("message", (reply: Reply) => {
      processorMs[index] = reply.processorMs
      if ("error" in reply) current?.reject(reply.error)
      else current?.resolve(reply.result)
      take(waiting.shift())
    })
    let thrown: unknown
    worker.on("error", (error) => (thrown = error))
    worker.on("exit", (code) => {
      if (isClosed) return
      failure = thrown ?? new Error(`a thread has ended with code ${code}`)
      running -= 1
      current?.reject(failure)
      if (free.includes(take)) free.splice(free.indexOf(take), 1)
      if (running === 0) for (const call of waiting.splice(0)) call.reject(failure)
    })
    free.push(take)
    return worker
  })
  return {
    call: (name, argument) =>
      new Promise((resolve, reject) => {
        const call: Call = { name, argument, resolve: resolve as Call["resolve"], reject }
        const take = free.shift()
        if (running === 0) reject(failure)
        else if (take === undefined) waiting.push(call)
        else take(call)
      }),
    processorMs: () => processorMs.reduce((sum, ms) => sum + ms, 0),
    close: async () => {
      isClosed = true
      await Promise.all(workers.map((worker) => worker.terminate()))
    },
  }
}

/** Executes the calls that this thread receives. */
export const serveCalls = (functions: Functions): void => {
  const port = parentPort
  port?.on("message", ({ name, argument }: Pick<Call, "name" | "argument">) => {
    const called = functions[name]?.(argument as never) ?? Promise.reject(new Error(`this thread has no function ${name}`))
    void called.then(
      (result) => port.postMessage({ result, processorMs: threadCpuMs() } satisfies Reply),
      (error: unknown) => port.postMessage({ error, processorMs: threadCpuMs() } satisfies Reply),
    )
  })
}
