/**
 * A thread that makes all system calls of a flush. With the thread pool of Node.js, each call would go to another thread and back, and on a quick
 * disk, the three round trips take as long as the sync. A flush passes through shared memory to flush-thread-program.ts.
 */
/// <reference lib="es2024.sharedmemory" />
import { availableParallelism } from "node:os"
import { setImmediate } from "node:timers/promises"
import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from "node:worker_threads"

export type Write = { readonly offset: number; readonly bytes: Uint8Array }

export type FlushThread = {
  /**
   * Makes the writes in order, and then calls `fdatasync`. Resolves with the number of written bytes. A write that is incomplete ends the flush,
   * without a sync. Returns undefined, and does nothing, if the thread does not run yet or the flush is too large. Takes one flush at a time.
   */
  readonly flush: (descriptor: number, writes: readonly Write[]) => Promise<number> | undefined
  readonly close: () => Promise<void>
}

/** The memory of both threads. */
export type Shared = {
  /** Its only element is 1 while the flush thread starts or works, and 0 while it waits. */
  readonly busy: Int32Array
  /** The descriptor, the number of writes, and then offset and length of each write. */
  readonly job: Float64Array
  /** The bytes of all writes. */
  readonly bytes: Uint8Array
  /** Its only element is the number of written bytes, or -1 if `errors` has a message. */
  readonly written: Int32Array
  readonly errors: MessagePort
}

/** Larger flushes take so long that the round trips do not matter. */
const threadBytesMax = 256 * 1024

/** The flush of a log has the entries, the durable mark, and sometimes the byte that extends the file. */
const writesMax = 3

/** True if the shared memory has room for these writes. */
export const fitsFlushThread = (writes: readonly Write[]): boolean =>
  writes.length <= writesMax && writes.reduce((sum, { bytes }) => sum + bytes.length, 0) <= threadBytesMax

/** The longest time for which the main thread polls, in ms. After a flush that took longer, it does not poll. */
const pollMs = 0.5

/** Larger flushes show that many clients write, and polling would then cost more than it saves. */
const polledBytesMax = 512

/**
 * Starts a thread. If the system refuses it, the thread never takes a flush. With `mayPoll`, the event loop keeps turning during a small, quick flush,
 * because an idle processor needs up to 0.1 ms to wake up.
 */
export const startFlushThread = (mayPoll: boolean): FlushThread => {
  const polls = mayPoll && availableParallelism() > 1
  const busy = new Int32Array(new SharedArrayBuffer(4)).fill(1)
  const job = new Float64Array(new SharedArrayBuffer(8 * (2 + 2 * writesMax)))
  const bytes = new Uint8Array(new SharedArrayBuffer(threadBytesMax))
  const written = new Int32Array(new SharedArrayBuffer(4))
  const { port1: errors, port2 } = new MessageChannel()
  const workerData: Shared = { busy, job, bytes, written, errors: port2 }
  let worker: Worker | undefined
  let failure: Error | undefined
  try {
    worker = new Worker(new URL("./flush-thread-program.ts", import.meta.url), { workerData, transferList: [port2] })
    worker.unref()
    worker.on("error", (error) => {
      failure = error
      Atomics.notify(busy, 0)
    })
  } catch {
    // The thread pool does the same work.
  }

  const isWorking = (): boolean => failure === undefined && Atomics.load(busy, 0) === 1
  let isQuick = false
  const result = async (isSmall: boolean): Promise<number> => {
    const endMs = performance.now() + pollMs
    if (polls && isSmall && isQuick) while (isWorking() && performance.now() < endMs) await setImmediate()
    // A wait for shared memory does not keep the process alive.
    worker?.ref()
    // The notification for the previous flush can come late, so one is not enough.
    while (isWorking()) await Atomics.waitAsync(busy, 0, 1).value
    worker?.unref()
    isQuick = performance.now() < endMs
    if (failure !== undefined) throw failure
    const [count = -1] = written
    if (count >= 0) return count
    throw Object.assign(new Error(), receiveMessageOnPort(errors)?.message)
  }

  return {
    flush: (descriptor, writes) => {
      if (failure !== undefined || Atomics.load(busy, 0) === 1 || !fitsFlushThread(writes)) return undefined
      job[0] = descriptor
      job[1] = writes.length
      let at = 0
      for (const [index, write] of writes.entries()) {
        job[2 + 2 * index] = write.offset
        job[3 + 2 * index] = write.bytes.length
        bytes.set(write.bytes, at)
        at += write.bytes.length
      }
      Atomics.store(busy, 0, 1)
      Atomics.notify(busy, 0)
      return result(at <= polledBytesMax)
    },
    close: async () => {
      failure ??= new Error("the flush thread is closed")
      errors.close()
      await worker?.terminate()
    },
  }
}
