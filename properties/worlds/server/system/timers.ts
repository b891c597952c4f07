/** Timers of simulated processes, with the interfaces of Node.js. */
import { phases } from "./event-queue.ts"
import type { ProcessEvent, SimulatedProcess, World } from "./world.ts"

type Callback = (...args: readonly unknown[]) => void

/** The longest delay of Node's timers, in ms. A longer one counts as 1 ms. */
const longestMs = 2 ** 31 - 1

const delayOf = (ms: unknown): number => {
  const delay = Number(ms)
  return delay >= 1 && delay <= longestMs ? Math.trunc(delay) : 1
}

/** A timer may let a real process end, which has no effect here. */
class Handle {
  unref(): this {
    return this
  }
}

/** A timer, as `setTimeout` and `setInterval` return it. */
export class SimulatedTimer extends Handle {
  readonly #world: World
  readonly #process: SimulatedProcess
  readonly #delayMs: number
  readonly #isRepeating: boolean
  readonly #run: () => void
  #dueAt = 0
  #event: ProcessEvent | undefined

  constructor(world: World, process: SimulatedProcess, ms: unknown, isRepeating: boolean, run: () => void) {
    super()
    this.#world = world
    this.#process = process
    this.#delayMs = delayOf(ms)
    this.#isRepeating = isRepeating
    this.#run = run
    this.refresh()
  }

  #wait(): void {
    this.#event = this.#world.schedule(this.#process, this.#dueAt - this.#world.now(), phases.timer, () => this.#fire())
  }

  #fire(): void {
    this.#event = undefined
    // `refresh` may have changed the due time after this event was scheduled. It does not schedule a new event, because connections call it
    // whenever data arrives.
    if (this.#dueAt > this.#world.now()) return this.#wait()
    if (this.#isRepeating) this.refresh()
    this.#run()
  }

  refresh(): this {
    this.#dueAt = this.#world.now() + this.#delayMs
    if (this.#event === undefined) this.#wait()
    return this
  }

  close(): this {
    if (this.#event !== undefined) this.#event.run = undefined
    this.#event = undefined
    return this
  }
}

/** A call of `setImmediate`. */
class SimulatedImmediate extends Handle {
  readonly event: ProcessEvent

  constructor(event: ProcessEvent) {
    super()
    this.event = event
  }
}

/** The functions for timers in a world. */
export const timersOf = (world: World) => {
  /** The process that creates the timer. The timers of an ended process never run. */
  const owner = (): SimulatedProcess => world.current() ?? world.enterCall()
  const start = (callback: Callback, ms: unknown, args: readonly unknown[], isRepeating: boolean): SimulatedTimer =>
    new SimulatedTimer(world, owner(), ms, isRepeating, () => callback(...args))
  const clear = (timer: unknown): void => {
    if (timer instanceof SimulatedTimer) timer.close()
    else if (timer instanceof SimulatedImmediate) timer.event.run = undefined
  }
  const setImmediate = (callback: Callback, ...args: readonly unknown[]): SimulatedImmediate =>
    new SimulatedImmediate(world.schedule(owner(), 0, phases.immediate, () => callback(...args)))
  return {
    setTimeout: (callback: Callback, ms?: unknown, ...args: readonly unknown[]) => start(callback, ms, args, false),
    setInterval: (callback: Callback, ms?: unknown, ...args: readonly unknown[]) => start(callback, ms, args, true),
    setImmediate,
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate: clear,
    /** The functions of `node:timers/promises`. */
    promises: {
      setTimeout: <A>(ms?: number, value?: A, { signal }: { readonly signal?: AbortSignal } = {}): Promise<A | undefined> =>
        new Promise((resolve, reject) => {
          const timer = start(() => resolve(value), ms, [], false)
          const abort = (): void => {
            timer.close()
            reject(
              Object.assign(new Error("The operation was aborted", { cause: signal?.reason }), { name: "AbortError", code: "ABORT_ERR" }),
            )
          }
          if (signal?.aborted === true) abort()
          else signal?.addEventListener("abort", abort, { once: true })
        }),
      setImmediate: <A>(value?: A): Promise<A | undefined> => new Promise((resolve) => void setImmediate(() => resolve(value))),
    },
  }
}
