/** Observes the calls of a JavaScript module, so that an endless loop ends with a message. */
import { isMainThread, Worker } from "node:worker_threads"

/** The name of the channel on which a watchdog reports an endless loop. */
export const hangChannel = "zoocheck: a call does not return"

/**
 * The data of the watchdog. `subject` is the id of a program's process, or the file of a module. `calls` has the number of beginnings and ends of calls, which
 * is odd during a call, and the time limit in milliseconds. After these, it has 1 if the program was killed, or, for a module, the server, the kind of the
 * input, and its sender or -1. `blocksMain` is true if the calls block the main thread, which then cannot answer.
 */
export type Watched = {
  readonly subject: number | string
  readonly calls: Int32Array<SharedArrayBuffer>
  readonly blocksMain: boolean
}

/** Starts a thread that ends a call after its time limit. */
export const watch = (subject: Watched["subject"], calls: Watched["calls"]): Worker => {
  const watchdog = new Worker(new URL("watchdog.ts", import.meta.url), {
    workerData: { subject, calls, blocksMain: isMainThread } satisfies Watched,
  })
  watchdog.unref()
  return watchdog
}

const limitMs = 10_000

/** The open modules of this thread. */
const open = new Set<RunningCalls>()

/** Sets the command that repeats the present run, for the message about an endless loop. */
export const announceRun = (command: string): void => {
  for (const calls of open) calls.repeatWith(command)
}

export class RunningCalls {
  readonly #calls = new Int32Array(new SharedArrayBuffer(20))
  readonly #watchdog: Worker
  readonly #channel: InstanceType<typeof BroadcastChannel> | undefined
  readonly #kinds = new Map<string, number>()

  constructor(file: string) {
    this.#calls[1] = limitMs
    this.#watchdog = watch(file, this.#calls)
    open.add(this)
    if (!isMainThread) return
    this.#channel = new BroadcastChannel(hangChannel)
    this.#channel.addEventListener("message", (message: unknown) => {
      process.stderr.write(String((message as { readonly data: unknown }).data))
      process.exit(2)
    })
    ;(this.#channel as unknown as { readonly unref: () => void }).unref()
  }

  /** Makes a call, and observes it. Kinds of inputs are sent as text only once, because this happens in every step. */
  observe<T>(server: number, kind: string, from: number | undefined, call: () => T): T {
    let number = this.#kinds.get(kind)
    if (number === undefined) {
      this.#kinds.set(kind, (number = this.#kinds.size))
      this.#watchdog.postMessage({ input: kind })
    }
    this.#calls.set([server, number, from ?? -1], 2)
    Atomics.add(this.#calls, 0, 1)
    try {
      return call()
    } finally {
      Atomics.add(this.#calls, 0, 1)
    }
  }

  repeatWith(command: string): void {
    this.#watchdog.postMessage({ run: command })
  }

  close(): void {
    open.delete(this)
    this.#channel?.close()
    void this.#watchdog.terminate()
  }
}
