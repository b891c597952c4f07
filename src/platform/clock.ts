/**
 * The monotonic clock of this process, in milliseconds. Reading it takes as long as answering a small request. Therefore, code that runs
 * shortly after a call of `readClock` uses `lastReading` instead.
 */
let last = performance.now()

/** Returns the current time. */
export const readClock = (): number => {
  last = performance.now()
  return last
}

/** Returns the last result of `readClock`. */
export const lastReading = (): number => last
