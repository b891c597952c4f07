/** Sends one write after the other, and records the acknowledged ones. */
import { setTimeout as pause } from "node:timers/promises"

export type WriterOptions = {
  /** Sends the write with this number, and resolves when it is acknowledged. The numbers begin with 0. */
  readonly write: (number: number) => Promise<unknown>
  /** The pause before each write. */
  readonly pauseMs?: number
  /** Returns true to go on with the next write, and false to end. Without this function, a failure rejects `stop`. */
  readonly onFailure?: (error: unknown) => boolean
}

export type Writer = {
  /** The numbers of the acknowledged writes so far. */
  readonly acknowledged: readonly number[]
  /** Starts no further write, and waits for the current one. */
  readonly stop: () => Promise<void>
}

export const startWriter = ({ write, pauseMs = 0, onFailure }: WriterOptions): Writer => {
  const acknowledged: number[] = []
  let isStopped = false
  const run = async (): Promise<void> => {
    for (let number = 0; ; number += 1) {
      if (pauseMs > 0) await pause(pauseMs)
      if (isStopped) return
      try {
        await write(number)
        acknowledged.push(number)
      } catch (error) {
        if (onFailure === undefined) throw error
        if (!onFailure(error)) return
      }
    }
  }
  const running = run()
  // `stop` reports a failure. Without this handler, a failure before `stop` would end the process.
  running.catch(() => undefined)
  return {
    acknowledged,
    stop: () => {
      isStopped = true
      return running
    },
  }
}
