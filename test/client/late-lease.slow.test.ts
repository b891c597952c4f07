/** Leases that are granted while their acquisition is aborted, in the same turn of the event loop: they are released, and block no other client. */
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { describe, expect, it } from "vitest"
import type { Client } from "../../src/client/client.ts"
import { operationsOf } from "../../src/client/effect.ts"
import { SessionExpired } from "../../src/client/error.ts"
import { campaign, contendersOf, lock, partition, queue } from "../../src/client/recipes/index.ts"
import { connected, worldOf } from "./world.ts"

const never = (): Promise<void> => new Promise(() => undefined)
const untilAborted = (signal: AbortSignal): Promise<void> =>
  new Promise((resolve) => (signal.aborted ? resolve() : signal.addEventListener("abort", () => resolve(), { once: true })))

/** Functions that acquire a lock at `/queue/a` again and again, until the signal is aborted. */
const acquiring: Readonly<Record<string, (client: Client, signal: AbortSignal) => Promise<unknown>>> = {
  campaign: (client, signal) =>
    campaign(client, "/queue/a", ({ lost }) => Promise.race([untilAborted(lost), untilAborted(signal)]), { name: "x", signal }),
  partition: (client, signal) => partition(client, "/queue", ["a"], (_, stop) => untilAborted(stop), { name: "x", signal }),
  "hold of the client for Effect": async (client, signal) => {
    const held = operationsOf(client).hold((promising, options) => lock(promising, "/queue/a", options))
    const fiber = Effect.runFork(Effect.scoped(Effect.andThen(held, Effect.promise(never))))
    signal.addEventListener("abort", () => fiber.interruptUnsafe(), { once: true })
    await Effect.runPromise(Fiber.await(fiber))
  },
}

describe("a lock that is granted during an abort", () => {
  it.each(Object.entries(acquiring))("is released by %s", async (_, acquire) => {
    for (let seed = 0; seed < 60; seed += 1) {
      const world = worldOf(seed)
      const [client, other] = [await connected(world), await connected(world)]
      await world.until(other.create("/stop"))
      const held = await world.until(lock(other, "/queue/a"))
      const stop = new AbortController()
      await world.until(client.getData("/stop", { watch: () => stop.abort() }))
      const ended = acquire(client, stop.signal)
      await world.until(world.pause(200))
      void held.release()
      await world.until(world.pause(seed % 50))
      await world.until(other.setData("/stop", "now"))
      await world.until(ended)
      await world.until(world.pause(200))
      expect(await world.until(contendersOf(other, "/queue/a")), `seed ${seed}`).toEqual([])
    }
  })
})

it("an aborted lease of a queue deletes its claim if the result of the transaction turns out to be unknown", async () => {
  const world = worldOf(1)
  const client = await connected(world)
  await world.until(queue(client, "/queue").put("element"))
  const stop = new AbortController()
  const multi: Client["multi"] = async (parts, options) => {
    const results = await client.multi(parts, options)
    if (!parts.some(({ _tag, path }) => _tag === "create" && path.includes("claim-"))) return results
    stop.abort()
    await world.pause(10)
    throw new SessionExpired({ operation: "multi", path: "/queue", mayBeDone: true })
  }
  await expect(world.until(queue({ ...client, multi }, "/queue").lease(stop))).rejects.toThrow("aborted")
  await world.until(world.pause(1000))
  expect(String(await world.until(queue(client, "/queue").poll()))).toBe("element")
})
