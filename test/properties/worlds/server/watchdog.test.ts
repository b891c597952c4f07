import { afterEach, expect, it, vi } from "vitest"
import { withSignsOfLife } from "../../../../properties/worlds/server/watchdog.ts"

afterEach(() => {
  vi.useRealTimers()
  vi.restoreAllMocks()
})

it.each([
  ["an endless loop", 1, 4],
  ["a run that gets little CPU time", 0.001, 22],
])("%s is reported after its minutes", async (_, cpuShare, minutes) => {
  vi.useFakeTimers()
  vi.spyOn(process, "cpuUsage").mockImplementation(() => ({ user: Date.now() * 1000 * cpuShare, system: 0 }))
  const reported = vi.fn<(error: Error) => void>()
  withSignsOfLife(() => new Promise(() => undefined)).catch(reported)
  await vi.advanceTimersByTimeAsync(minutes * 60_000 - 1)
  expect(reported).not.toHaveBeenCalled()
  await vi.advanceTimersByTimeAsync(1)
  expect(reported).toHaveBeenCalledOnce()
})
