/**
 * The clock and the timers of clients and recipes, and the signals that end a wait early. The timer functions of the process are saved when
 * this module is loaded, so that a test that installs fake timers later does not stop the heartbeats of a session.
 */
import { performance } from "node:perf_hooks"
import { clearTimeout, setTimeout } from "node:timers"
import { deferred } from "../base/deferred.ts"

/** A monotonic clock and its timers. */
export type Clock = {
  readonly elapsedMs: () => number
  /** Calls a function after a delay. Returns a function that cancels it. */
  readonly after: (ms: number, action: () => void) => () => void
  /** A random number in [0, 1), for pauses that differ between clients. */
  readonly random: () => number
}

/** The longest delay of Node's timers. A timer with a longer delay would fire at once. */
const timerMsMax = 2 ** 31 - 1

const [startTimer, stopTimer] = [setTimeout, clearTimeout]
const now = performance.now.bind(performance)

/** The clock of this process. If `holdsProcess` is false, its timers do not keep the process running. */
export const processClock = ({ holdsProcess = true } = {}): Clock => ({
  elapsedMs: now,
  random: Math.random,
  after: (ms, action) => {
    let timer: NodeJS.Timeout
    const wait = (leftMs: number): void => {
      const isLast = leftMs <= timerMsMax
      timer = startTimer(isLast ? action : () => wait(leftMs - timerMsMax), Math.min(leftMs, timerMsMax))
      if (!holdsProcess) timer.unref()
    }
    wait(ms)
    return () => stopTimer(timer)
  },
})

/** The property that contains a client's clock. Copies and proxies of the client also have this property. */
const property = Symbol.for("zoocheck/clock")
const defaultClock = processClock()

/** Sets the clock that recipes use for a client. */
export const setClock = (client: object, clock: Clock): void => void Object.assign(client, { [property]: clock })

/** The clock of a client: the clock of its transport, or else the clock of the process. */
export const clockOf = (client: object): Clock => (Reflect.get(client, property) as Clock | undefined) ?? defaultClock

/** Waits `ms` milliseconds, measured by the clock of a client. @throws the reason of the signal if the signal is aborted first */
export const sleep = async (client: object, ms: number, signal?: AbortSignal): Promise<void> => {
  const { promise, resolve } = deferred<void>()
  const cancel = clockOf(client).after(ms, resolve)
  try {
    await unlessAborted(signal, promise)
  } finally {
    cancel()
  }
}

/** Waits for a promise. @throws the reason of the signal if the signal is aborted first */
export const unlessAborted = async <A>(signal: AbortSignal | undefined, awaited: Promise<A>): Promise<A> => {
  if (signal === undefined) return awaited
  if (signal.aborted) {
    awaited.catch(() => undefined)
    throw signal.reason
  }
  const { promise, reject } = deferred<never>()
  const abort = (): void => reject(signal.reason)
  signal.addEventListener("abort", abort, { once: true })
  try {
    return await Promise.race([awaited, promise])
  } finally {
    signal.removeEventListener("abort", abort)
  }
}

/** The signal of a controller. Reading `aborted` calls `check` first, which may abort the controller. */
export const checkedSignal = ({ signal }: AbortController, check: () => void): AbortSignal => {
  const isAborted = (): boolean => {
    check()
    return Reflect.get(AbortSignal.prototype, "aborted", signal)
  }
  return Object.defineProperties(signal, {
    aborted: { get: isAborted },
    throwIfAborted: {
      value: () => {
        if (isAborted()) throw signal.reason
      },
    },
  })
}
