/** The order in which large requests get room. slow-clients.test.ts uses real sockets. */
import { afterEach, beforeEach, expect, it, vi } from "vitest"
import { requestMemoryOf } from "../../../src/server/client-port/request-memory.ts"
import { nodeSystem } from "../../../src/server/system/system.ts"

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

/** Returns a function that begins requests in a memory of 16 MB. */
const open = () => {
  const memory = requestMemoryOf(() => 16_000_000, nodeSystem)
  return (used: number, missing: number) => {
    const sender = { bytes: () => used, isDelayed: () => false, admitted: vi.fn<() => void>(), stalled: vi.fn<() => void>() }
    memory.update(0, used, undefined)
    const isAdmitted = memory.admits(sender, missing)
    const end = (): void => {
      memory.leave(sender)
      memory.update(used, 0, undefined)
    }
    return { sender, end, isRead: () => isAdmitted || sender.admitted.mock.calls.length > 0 }
  }
}

it("a smaller request overtakes those that do not fit", () => {
  const begin = open()
  const slow = Array.from({ length: 20 }, () => begin(500_000, 1_000_000))
  expect(slow.at(-1)?.isRead()).toBe(false)
  expect(begin(16_000, 200_000).isRead()).toBe(true)
})

it("clients that only announce requests lose their room, and keep their connections", () => {
  const begin = open()
  const silent = Array.from({ length: 200 }, () => begin(1400, 1_000_000))
  const last = begin(1400, 1_000_000)
  expect(last.isRead()).toBe(false)
  vi.advanceTimersByTime(2000)
  expect(last.isRead()).toBe(true)
  vi.runAllTimers()
  for (const { sender } of silent) expect(sender.stalled).not.toHaveBeenCalled()
})

it("all requests get their turn although their beginnings exceed the memory", () => {
  const begin = open()
  for (const request of Array.from({ length: 2000 }, () => begin(16_000, 100_000))) {
    expect(request.isRead()).toBe(true)
    request.end()
  }
})
