/** Parallel changes of a client share transactions. Each change is made once, in the order of the calls. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import type { Client } from "../../src/client/client.ts"
import { BadArguments } from "../../src/client/error.ts"
import { counter, queue } from "../../src/client/recipes/index.ts"
import { faults, shortTime, workOn } from "./faults.ts"
import { connected, sessionTimeoutMs, type World, worldOf } from "./world.ts"

const numbers = (count: number): readonly string[] => Array.from({ length: count }, (_, number) => String(number))

/** Takes all elements of a queue. */
const drain = async (world: World, client: Client): Promise<readonly string[]> => {
  const found: string[] = []
  const tasks = queue(client, "/tasks")
  for (let next = await world.until(tasks.poll()); next !== undefined; next = await world.until(tasks.poll())) found.push(next.toString())
  return found
}

/** The number of transactions that an action needs. */
const transactionsOf = async (world: World, client: Client, act: () => Promise<unknown>): Promise<number> => {
  const before = client.session.lastZxid.counter
  await world.until(act())
  return client.session.lastZxid.counter - before
}

describe("parallel changes", () => {
  it("of a queue need few transactions, and keep the order of the calls", async () => {
    const world = worldOf(1)
    const client = await connected(world)
    const tasks = queue(client, "/tasks")
    await world.until(tasks.put("first"))
    const names = numbers(300)
    expect(await transactionsOf(world, client, () => Promise.all(names.map((name) => tasks.put(name))))).toBeLessThan(5)
    const children = (await world.until(client.getChildren("/tasks"))).children.toSorted()
    const data = await world.until(Promise.all(children.map((name) => client.getData(`/tasks/${name}`))))
    expect(data.map((one) => one.data.toString())).toEqual(["first", ...names])
  })

  it("of a counter need few transactions, and each call gets its own result", async () => {
    const world = worldOf(2)
    const client = await connected(world)
    const visits = counter(client, "/visits")
    await world.until(visits.set(5))
    let results: readonly unknown[] = []
    const act = async (): Promise<void> => {
      results = await Promise.all([visits.add(1), visits.add(10), visits.set(3), visits.add(-4), ...numbers(300).map(() => visits.add(1))])
    }
    expect(await transactionsOf(world, client, act)).toBeLessThan(5)
    expect(results.slice(0, 4)).toEqual([
      { before: 5n, after: 6n },
      { before: 6n, after: 16n },
      { before: 16n, after: 3n },
      { before: 3n, after: -1n },
    ])
    expect(await world.until(visits.value())).toBe(299n)
  })

  it("are made exactly once after lost connections", async () => {
    const property = fc.asyncProperty(fc.nat(), faults(shortTime), async (seed, plan) => {
      const world = worldOf(seed)
      await workOn(world, plan, async (client, worker) => {
        for (let round = 0; round < 4; round += 1) {
          const puts = numbers(5).map((number) => queue(client, "/tasks").put(`${worker}.${round}.${number}`))
          const adds = numbers(5).map(() => counter(client, "/visits").add(1))
          await Promise.all([...puts, ...adds])
          await world.pause(100)
        }
      })
      const client = await connected(world)
      const found = await drain(world, client)
      expect(new Set(found).size).toBe(60)
      expect(found).toHaveLength(60)
      for (const worker of ["0.", "1.", "2."]) {
        const own = found.filter((name) => name.startsWith(worker))
        expect(own).toEqual(own.toSorted())
      }
      expect(await world.until(counter(client, "/visits").value())).toBe(60n)
    })
    await fc.assert(property, { numRuns: 3 })
  })

  it("do not include a call that was aborted while there was no connection", async () => {
    for (const beforeMs of [0, 5, 50]) {
      const world = worldOf(beforeMs)
      const client = await connected(world)
      const tasks = queue(client, "/tasks")
      await world.until(tasks.put("first"))
      world.disturb(client, 500, false)
      await world.until(world.pause(beforeMs))
      const stop = new AbortController()
      const kept = ["a", "b"].map((name) => tasks.put(name))
      const aborted = tasks.put("aborted", { signal: stop.signal })
      const last = tasks.put("c", { signal: AbortSignal.timeout(100_000) })
      await world.until(world.pause(100))
      stop.abort("enough")
      await expect(world.until(aborted, 0)).rejects.toBe("enough")
      await world.until(Promise.all([...kept, last]), sessionTimeoutMs)
      expect(await drain(world, client)).toEqual(["first", "a", "b", "c"])
    }
  })

  it("do not include an addition that was aborted while the client created its receipt", async () => {
    const world = worldOf(3)
    const client = await connected(world)
    await world.until(client.create("/visits", "0"))
    const stop = new AbortController()
    const create: Client["create"] = (...creation) => {
      stop.abort("enough")
      return client.create(...creation)
    }
    const visits = counter({ ...client, create }, "/visits")
    const results = await world.until(Promise.allSettled([visits.add(1, { signal: stop.signal }), visits.add(10)]))
    expect(results).toMatchObject([{ reason: "enough" }, { value: { before: 0n, after: 10n } }])
    expect(await world.until(visits.value())).toBe(10n)
  })

  it.each([1, 2])("do not include %i additions that were aborted while their transaction waited for a connection", async (count) => {
    const world = worldOf(5)
    const client = await connected(world)
    await world.until(client.create("/visits", "0"))
    let isCut = false
    const multi: Client["multi"] = (...transaction) => {
      if (!isCut) world.disturb(client, 500, false)
      isCut = true
      return client.multi(...transaction)
    }
    const visits = counter({ ...client, multi }, "/visits")
    const stops = numbers(count).map(() => new AbortController())
    const results = Promise.allSettled([...stops.map(({ signal }) => visits.add(1, { signal })), visits.add(10)])
    for (const [index, stop] of stops.entries()) world.after(200 + 100 * index, () => stop.abort("enough"))
    expect(await world.until(results)).toMatchObject([...stops.map(() => ({ reason: "enough" })), { value: { before: 0n, after: 10n } }])
    expect(await world.until(visits.value())).toBe(10n)
  })

  it("do not include an element that was aborted while its transaction waited for a connection", async () => {
    const world = worldOf(5)
    const client = await connected(world)
    await world.until(queue(client, "/tasks").put("first"))
    let isCut = false
    const multi: Client["multi"] = (...transaction) => {
      if (!isCut) world.disturb(client, 500, false)
      isCut = true
      return client.multi(...transaction)
    }
    const tasks = queue({ ...client, multi }, "/tasks")
    const stop = new AbortController()
    const results = Promise.allSettled([tasks.put("aborted", { signal: stop.signal }), tasks.put("kept")])
    world.after(200, () => stop.abort("enough"))
    expect(await world.until(results)).toMatchObject([{ reason: "enough" }, { status: "fulfilled" }])
    expect(await drain(world, client)).toEqual(["first", "kept"])
  })

  it("include an addition once that is aborted after their transaction was sent", async () => {
    const world = worldOf(6)
    const client = await connected(world)
    await world.until(client.create("/visits", "0"))
    const stop = new AbortController()
    const multi: Client["multi"] = (...transaction) => {
      const sent = client.multi(...transaction)
      if (transaction[0][0]?.path === "/visits") stop.abort("enough")
      return sent
    }
    const visits = counter({ ...client, multi }, "/visits")
    const results = await world.until(Promise.allSettled([visits.add(1, { signal: stop.signal }), visits.add(10)]))
    expect(results).toMatchObject([{ reason: "enough" }, { value: { before: 1n, after: 11n } }])
    expect(await world.until(visits.value())).toBe(11n)
  })

  it("do not fail because another one is refused", async () => {
    const world = worldOf(4)
    const client = await connected(world)
    const tasks = queue(client, "/tasks")
    const large = new Uint8Array(2 ** 20)
    const puts = ["a", large, "b", 5 as unknown as string, "c"].map((data) => tasks.put(data))
    const results = await world.until(Promise.allSettled(puts))
    const errors = results.map((result) => (result.status === "rejected" ? (result.reason as unknown) : undefined))
    expect(errors).toEqual([undefined, expect.any(BadArguments), undefined, expect.any(BadArguments), undefined])
    expect(await drain(world, client)).toEqual(["a", "b", "c"])
  })

  it("take the data at the time of the call", async () => {
    const world = worldOf(5)
    const client = await connected(world)
    const bytes = Buffer.from("one")
    const putting = queue(client, "/tasks").put(bytes)
    bytes.write("two")
    await world.until(putting)
    expect(await drain(world, client)).toEqual(["one"])
  })
})
