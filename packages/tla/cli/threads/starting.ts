/** Starts the threads that help with a search. */
import { Worker } from "node:worker_threads"
import type { Helpers } from "../../src/parallel/helpers.ts"
import type { Spec } from "../../src/spec.ts"
import type { ThreadInput } from "./search-thread.ts"

const threadUrl = new URL("./search-thread.ts", import.meta.url)

/** Threads that are started when the search has taken long enough. */
export type SearchThreads = Helpers & { readonly start: () => void }

/** Creates the helpers for a search. They do not keep the process alive. */
export const searchThreads = (spec: Spec, count: number, memoryMiB: number | null = null): SearchThreads => {
  const loaded = new Int32Array(new SharedArrayBuffer(count * Int32Array.BYTES_PER_ELEMENT))
  const workers: Worker[] = []
  const readyWorkers = (textCount: number): readonly Worker[] => workers.filter((_, i) => Atomics.load(loaded, i) === textCount)
  let ready: readonly Worker[] = []
  return {
    start: () => {
      if (workers.length > 0) return
      for (let index = 0; index < count; index++) {
        const input: ThreadInput = { sources: spec.sources, config: spec.config, memoryMiB, loaded, index }
        const worker = new Worker(threadUrl, { workerData: input })
        // Without this thread, the search only takes longer.
        worker.on("error", () => undefined)
        worker.unref()
        workers.push(worker)
      }
    },
    ready: (textCount) => (ready = readyWorkers(textCount)).length,
    dismiss: () => {
      for (const worker of workers) void worker.terminate()
      ready = []
    },
    assign: (assignments) => assignments.forEach((assignment, i) => ready[i]?.postMessage(assignment)),
  }
}
