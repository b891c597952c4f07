/** Clients that wait in line for a lock or for the elements of a queue, while those before them are slow or leave. */
import { describe, expect, it } from "vitest"
import { lock, queue } from "../../src/client/recipes/index.ts"
import { connected, sessionTimeoutMs, type World, worldOf } from "./world.ts"

/** True if a promise is still pending after this time. */
const waitsFor = (world: World, ms: number, promise: Promise<unknown>): Promise<boolean> =>
  world.until(Promise.race([promise.then(() => false), world.pause(ms).then(() => true)]))

describe("a client that waits for a lock", () => {
  it("leaves it to a holder that keeps it for a long time", async () => {
    const world = worldOf(1)
    const held = await world.until(lock(await connected(world), "/lock"))
    const next = lock(await connected(world), "/lock")
    expect(await waitsFor(world, 3 * sessionTimeoutMs, next)).toBe(true)
    expect(held.lost.aborted).toBe(false)
    await world.until(held.release())
    expect(await waitsFor(world, 500, next)).toBe(false)
  })

  it("does not get it when the waiting client before it gives up", async () => {
    const world = worldOf(2)
    const held = await world.until(lock(await connected(world), "/lock"))
    const stop = new AbortController()
    const second = lock(await connected(world), "/lock", { signal: stop.signal }).catch(() => undefined)
    expect(await waitsFor(world, 200, second)).toBe(true)
    const third = lock(await connected(world), "/lock")
    expect(await waitsFor(world, 200, third)).toBe(true)
    stop.abort()
    expect(await waitsFor(world, 500, third)).toBe(true)
    await world.until(held.release())
    expect(await waitsFor(world, 500, third)).toBe(false)
  })
})

it("a client that waits for an element gets the next one when the client before it has left", async () => {
  const world = worldOf(3)
  const stop = new AbortController()
  const first = queue(await connected(world), "/tasks")
    .take({ signal: stop.signal })
    .catch(() => undefined)
  expect(await waitsFor(world, 500, first)).toBe(true)
  const second = queue(await connected(world), "/tasks").take()
  expect(await waitsFor(world, 500, second)).toBe(true)
  stop.abort()
  await world.until(queue(await connected(world), "/tasks").put("a"))
  expect(String(await world.until(second, 1000))).toBe("a")
})
