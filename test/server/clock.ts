/** Short time limits of real sockets. On a busy machine, they would end during the set-up of a test. */
import { onTestFinished, vi } from "vitest"

/** Until the end of the test, time limits only end with `vi.advanceTimersByTime`. */
export const stopClock = (): void => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] })
  onTestFinished(() => void vi.useRealTimers())
}

/** Time limits that begin during the set-up never end. Later ones are real. */
export const withoutTimeouts = <A>(setUp: () => Promise<A>): Promise<A> => {
  stopClock()
  return setUp().finally(() => void vi.useRealTimers())
}
