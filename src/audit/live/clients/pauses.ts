/** Pauses and stops the clients of a population between their actions. */
import { setTimeout as sleep } from "node:timers/promises"

export type Pauses = {
  /** Begins a pause, unless there is one. */
  readonly pause: () => void
  readonly resume: () => void
  /** Ends all long waiting for good. A pause lasts until `resume`. */
  readonly stop: () => void
  readonly isStopped: () => boolean
  /** The number of clients that wait for the end of the pause. */
  readonly idle: () => number
  /** Waits until the end of the current pause, and marks the client meanwhile. */
  readonly waitForEnd: (client?: { isIdle: boolean }) => Promise<void>
  /** Waits for this time. A long wait ends early with the signal, with a pause, and with `stop`. */
  readonly waitFor: (ms: number, signal: AbortSignal) => Promise<unknown>
}

/** Clients do not interrupt shorter waiting. */
const interruptedMs = 1000

/** Creates the state of clients that are running. */
export const pausesOf = (): Pauses => {
  let isStopped = false
  let idle = 0
  let paused: Promise<void> | undefined
  let resume = (): void => undefined
  /** Ends long waiting when a pause begins, and at the end. */
  let waking = new AbortController()

  const waitForEnd = async (client?: { isIdle: boolean }): Promise<void> => {
    if (paused === undefined || isStopped) return
    idle += 1
    if (client !== undefined) client.isIdle = true
    await paused
    idle -= 1
    if (client !== undefined) client.isIdle = false
    await waitForEnd(client)
  }

  const waitFor = (ms: number, signal: AbortSignal): Promise<unknown> =>
    ms < interruptedMs ? sleep(ms) : sleep(ms, undefined, { signal: AbortSignal.any([signal, waking.signal]) }).catch(() => undefined)

  return {
    pause: () => {
      paused ??= new Promise((resolve) => {
        resume = () => {
          paused = undefined
          if (!isStopped) waking = new AbortController()
          resolve()
        }
      })
      waking.abort()
    },
    resume: () => resume(),
    stop: () => {
      isStopped = true
      waking.abort()
    },
    isStopped: () => isStopped,
    idle: () => idle,
    waitForEnd,
    waitFor,
  }
}
