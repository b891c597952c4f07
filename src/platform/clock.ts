/** The clocks and timers of a server, and those of Node.js. */

/** Times are in milliseconds. */
export type Clock = {
  /** The monotonic time since the start of the process. */
  readonly now: () => number
  /** The same as `now`, and keeps the result for `lastReading`. */
  readonly read: () => number
  /** The last result of `read`. Reading the clock takes as long as answering a small request, so code that runs soon afterwards uses this. */
  readonly lastReading: () => number
  /** The start of the process, on the monotonic clock of the machine. */
  readonly originMs: number
  /** The time since 1970. */
  readonly wallMs: () => number
  readonly setTimeout: (run: () => void, ms: number) => NodeJS.Timeout
  readonly clearTimeout: (timer: NodeJS.Timeout | undefined) => void
  readonly setInterval: (run: () => void, ms: number) => NodeJS.Timeout
  readonly clearInterval: (timer: NodeJS.Timeout | undefined) => void
  readonly setImmediate: (run: () => void) => NodeJS.Immediate
  readonly clearImmediate: (immediate: NodeJS.Immediate | undefined) => void
}

/** Creates the three ways to read a monotonic clock. */
export const readingsOf = (now: () => number): Pick<Clock, "now" | "read" | "lastReading"> => {
  let last = 0
  return { now, read: () => (last = now()), lastReading: () => last }
}

/** Each call looks up the global function, so that the fake timers of tests apply. */
export const nodeClock: Clock = {
  ...readingsOf(() => performance.now()),
  originMs: Number(process.hrtime.bigint()) / 1e6 - performance.now(),
  wallMs: () => Date.now(),
  setTimeout: (run, ms) => setTimeout(run, ms),
  clearTimeout: (timer) => clearTimeout(timer),
  setInterval: (run, ms) => setInterval(run, ms),
  clearInterval: (timer) => clearInterval(timer),
  setImmediate: (run) => setImmediate(run),
  clearImmediate: (immediate) => clearImmediate(immediate),
}
