/**
 * Recipes with clients whose connections break at random times, and whose sessions expire during longer interruptions. Each run has a server in memory,
 * simulated time, and a seed.
 */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { deferred } from "../../src/base/deferred.ts"
import type { Client } from "../../src/client/client.ts"
import { ConnectionLoss, SessionExpired } from "../../src/client/error.ts"
import {
  barrier,
  counter,
  enter,
  type Hold,
  lead,
  leaderOf,
  lock,
  queue,
  readLock,
  tryLock,
  writeLock,
} from "../../src/client/recipes/index.ts"
import { anyTime, type Fault, faults, shortTime, work, workers, workOn } from "./faults.ts"
import { sessionTimeoutMs, type World, worldOf } from "./world.ts"

const run = { numRuns: 8 }

/** Waits for a time, or until the signal is aborted. */
const during = async (world: World, hold: Hold, ms: number): Promise<void> => {
  for (const untilMs = world.now() + ms; world.now() < untilMs && !hold.lost.aborted;) await world.pause(10)
}

type Holding = { readonly kind: string; readonly hold: Hold }
type Acquire = (client: Client, worker: number, kind: string) => Promise<Hold>

/** Lets each worker acquire a lease several times. Returns the simultaneous holders after each acquisition. */
const held = async (
  seed: number,
  plan: readonly Fault[],
  kinds: readonly string[],
  acquire: Acquire,
  forMs = 200,
): Promise<readonly (readonly Holding[])[]> => {
  const world = worldOf(seed)
  const now = new Set<Holding>()
  const together: (readonly Holding[])[] = []
  const done = Array.from({ length: workers }, () => 0)
  await work(world, plan, async (client, worker) => {
    for (let turn = done[worker] ?? 0; turn < kinds.length; turn += 1) {
      done[worker] = turn
      const kind = kinds[(turn + worker) % kinds.length] ?? ""
      let hold = await acquire(client, worker, kind)
      // If the process pauses while it acquires a lease, it can have lost the lease again when it learns about it.
      while (hold.lost.aborted) {
        await hold.release()
        hold = await acquire(client, worker, kind)
      }
      const holding = { kind, hold }
      for (const other of now) if (other.hold.lost.aborted) now.delete(other)
      now.add(holding)
      together.push([...now])
      await during(world, holding.hold, forMs)
      now.delete(holding)
      await holding.hold.release()
    }
  })
  return together
}

const tokensOf = (together: readonly (readonly Holding[])[]): readonly bigint[] =>
  together.map((holders) => holders.at(-1)?.hold.token ?? 0n)

describe("a lock", () => {
  it("is held by one client at a time, with a greater token each time", async () => {
    const property = fc.asyncProperty(fc.nat(), faults(anyTime), async (seed, plan) => {
      const together = await held(seed, plan, ["a", "b", "c"], (client) => lock(client, "/locks/one"))
      expect(together.length).toBeGreaterThanOrEqual(3 * workers)
      expect(together.filter((holders) => holders.length > 1)).toEqual([])
      const tokens = tokensOf(together)
      expect(tokens).toEqual(tokens.toSorted((a, b) => Number(a - b)))
    })
    await fc.assert(property, run)
  })

  it("is reported as lost before the session can have expired", async () => {
    const long = fc.integer({ min: sessionTimeoutMs, max: 3 * sessionTimeoutMs })
    const property = fc.asyncProperty(fc.nat(), faults(long), async (seed, plan) => {
      const together = await held(seed, plan, ["once"], (client) => lock(client, "/locks/one"), 3 * sessionTimeoutMs)
      expect(together.filter((holders) => holders.length > 1)).toEqual([])
    })
    const pauses: readonly Fault[] = [
      { atMs: 60, worker: 3, forMs: 3000, isSilent: false, isFrozen: false },
      { atMs: 3080, worker: 0, forMs: 3000, isSilent: false, isFrozen: false },
      { atMs: 3061, worker: 2, forMs: 3000, isSilent: true, isFrozen: false },
      { atMs: 3261, worker: 1, forMs: 3301, isSilent: false, isFrozen: true },
    ]
    await fc.assert(property, { ...run, examples: [[723_215_990, pauses]] })
  })

  it("goes to the next client if a client cancels at any time", async () => {
    const property = fc.asyncProperty(fc.nat(), fc.nat(400), faults(shortTime), async (seed, patienceMs, plan) => {
      const world = worldOf(seed)
      let given = 0
      await work(world, plan, async (client, worker) => {
        const controller = new AbortController()
        if (worker > 0) world.after(patienceMs * worker, () => controller.abort("enough"))
        try {
          const hold = await lock(client, "/locks/one", { signal: controller.signal })
          await world.pause(100)
          await hold.release()
        } catch (error) {
          if (error !== "enough") throw error
          given += 1
        }
        // Sessions stay open, so clients leave the queue only by cancellation.
        const last = await lock(client, "/locks/one")
        await last.release()
      })
      expect(given).toBeLessThan(workers)
    })
    await fc.assert(property, run)
  })
})

describe("a lock below a node without free sequence numbers", () => {
  const last = 2 ** 31 - 1

  /** A client whose sequential nodes get the numbers that Apache's servers would give. */
  const numbered = (client: Client, next: () => number): Client => ({
    ...client,
    create: (path, data, options) => client.create(options?.sequential ? path + next() : path, data, { ...options, sequential: false }),
    multi: (parts) =>
      client.multi(
        parts.map((one) => (one._tag === "create" && one.sequential ? { ...one, path: one.path + next(), sequential: false } : one)),
      ),
  })

  it.each<[string, (client: Client) => Promise<unknown>]>([
    ["lock", (client) => lock(client, "/lock")],
    ["lead", (client) => lead(client, "/lock", { name: "a" })],
    ["tryLock", (client) => tryLock(client, "/lock")],
    ["enter", (client) => enter(client, "/lock", 1)],
  ])("cannot be acquired with %s", async (_, acquire) => {
    const world = worldOf(1)
    const [client, other] = [world.client(), world.client()]
    await world.until(client.create("/lock"))
    // A lock has two nodes.
    world.setSequence("/lock", last - 2)
    await world.until(lock(client, "/lock"))
    const { children } = await world.until(client.getChildren("/lock"))
    for (const one of [other, numbered(other, () => last)])
      await expect(world.until(acquire(one))).rejects.toThrow(/the sequence numbers below \/lock are used up/)
    await world.until(world.pause(100))
    expect((await world.until(client.getChildren("/lock"))).children).toEqual(children)
  })

  it("can be acquired on old servers, where negative numbers follow", async () => {
    const world = worldOf(2)
    const [client, other] = [world.client(), world.client()]
    await world.until(client.create("/lock"))
    let count = last
    const overflowing = (): number => count++ | 0
    const lease = await world.until(lock(numbered(client, overflowing), "/lock"))
    const next = lock(numbered(other, overflowing), "/lock")
    await world.until(world.pause(200))
    expect((await world.until(client.getChildren("/lock"))).children).toHaveLength(4)
    await world.until(lease.release())
    await world.until(next)
  })
})

describe("a read-write lock", () => {
  it("is held by several readers or by one writer", async () => {
    let sawReaders = false
    const property = fc.asyncProperty(fc.nat(), faults(anyTime), async (seed, plan) => {
      const together = await held(seed, plan, ["read", "read", "write"], (client, _, kind) =>
        kind === "read" ? readLock(client, "/locks/two") : writeLock(client, "/locks/two"),
      )
      expect(together.filter((holders) => holders.length > 1 && holders.some(({ kind }) => kind === "write"))).toEqual([])
      sawReaders ||= together.some((holders) => holders.length > 1)
    })
    // Worker 0 continues after a pause at the moment when its session expires, and the server still answers a read.
    const pauses = [
      [4303, 0, 0, false],
      [3143, 0, 3000, false],
      [521, 1, 4094, true],
      [5981, 0, 3003, true],
      [865, 0, 25, false],
      [0, 2, 3000, true],
      [0, 1, 10, false],
      [516, 3, 1, false],
    ] as const
    const plan = pauses.map(([atMs, worker, forMs, isFrozen]) => ({ atMs, worker, forMs, isFrozen, isSilent: false }))
    await fc.assert(property, { numRuns: run.numRuns + 1, examples: [[2_013_265_884, plan]], endOnFailure: true })
    expect(sawReaders).toBe(true)
  })
})

describe("an election", () => {
  it("has at most one leader, whose name the other clients can read", async () => {
    const property = fc.asyncProperty(fc.nat(), faults(anyTime), async (seed, plan) => {
      const together = await held(seed, plan, ["a", "b"], async (client, worker) => {
        const hold = await lead(client, "/election", { name: `worker ${worker}` })
        // The client may have lost its connection and its session meanwhile.
        const name = await leaderOf(client, "/election")
        if (!hold.lost.aborted) expect(name).toBe(`worker ${worker}`)
        return hold
      })
      expect(together.filter((holders) => holders.length > 1)).toEqual([])
    })
    await fc.assert(property, run)
  })
})

/** Waits for a change, and returns its result. */
const outcome = async (doing: Promise<unknown>): Promise<"done" | "unknown" | "not done"> => {
  try {
    await doing
    return "done"
  } catch (error) {
    if (!(error instanceof ConnectionLoss || error instanceof SessionExpired)) throw error
    return error.mayBeDone ? "unknown" : "not done"
  }
}

describe("a counter", () => {
  it("makes each change exactly once", async () => {
    const property = fc.asyncProperty(fc.nat(), faults(anyTime), async (seed, plan) => {
      const world = worldOf(seed)
      const count = { done: 0, unknown: 0, "not done": 0 }
      await work(world, plan, async (client) => {
        const own = counter(client, "/count")
        for (let change = 0; change < 10; change += 1) {
          const became = await outcome(own.add(1))
          count[became] += 1
          if (became !== "done") throw new SessionExpired({ operation: "add", path: undefined })
          await world.pause(100)
        }
      })
      // The last interruption may begin after the last change.
      await world.until(world.pause(20_000))
      const value = Number(await world.until(counter(world.client(), "/count").value()))
      expect(value).toBeGreaterThanOrEqual(count.done)
      expect(value).toBeLessThanOrEqual(count.done + count.unknown)
      if (plan.every(({ forMs }) => forMs < sessionTimeoutMs / 2)) expect(value).toBe(10 * workers)
    })
    await fc.assert(property, run)
  })
})

describe("a queue", () => {
  it("gives each element to exactly one client", async () => {
    const property = fc.asyncProperty(fc.nat(), faults(shortTime), async (seed, plan) => {
      const world = worldOf(seed)
      const each = 6
      const taken: string[] = []
      await work(world, plan, async (client, worker) => {
        const own = queue(client, "/queue")
        const putting = (async () => {
          for (let at = 0; at < each; at += 1) {
            await own.put(`${worker}.${at}`)
            await world.pause(80)
          }
        })()
        for (let at = 0; at < each; at += 1) taken.push((await own.take()).toString())
        await putting
      })
      const put = Array.from({ length: workers * each }, (_, at) => `${Math.floor(at / each)}.${at % each}`)
      expect(taken.toSorted()).toEqual(put.toSorted())
    })
    await fc.assert(property, run)
  })

  it.each([
    ["one client per session", work],
    ["clients that renew their sessions", workOn],
  ])("contains no element twice after expired sessions, with %s", async (_, runWorkers) => {
    const property = fc.asyncProperty(fc.nat(), faults(anyTime), async (seed, plan) => {
      const world = worldOf(seed)
      const puts = new Map<string, Awaited<ReturnType<typeof outcome>>>()
      const found: string[] = []
      let unknownPolls = 0
      const poll = async (client: Client): Promise<boolean> => {
        const element = await queue(client, "/queue").poll()
        if (element !== undefined) found.push(element.toString())
        return element !== undefined
      }
      // Faults early enough to interrupt the workers.
      const early = plan.map((fault) => ({ ...fault, atMs: fault.atMs / 4 }))
      await runWorkers(world, early, async (client, worker) => {
        for (let at = 0; at < 8; at += 1) {
          const name = `${worker}.${at}`
          if (puts.has(name)) continue
          puts.set(name, await outcome(queue(client, "/queue").put(name)))
          if ((await outcome(poll(client))) === "unknown") unknownPolls += 1
          if (client.state === "expired") throw new SessionExpired({ operation: "work", path: undefined })
        }
      })
      // No more faults follow.
      await world.until(world.pause(20_000))
      const last = world.client()
      while (await world.until(poll(last)));
      const named = (wanted: string): readonly string[] => [...puts].flatMap(([name, became]) => (became === wanted ? [name] : []))
      expect(found.toSorted()).toEqual([...new Set(found)].toSorted())
      expect(named("not done").filter((name) => found.includes(name))).toEqual([])
      expect(named("done").filter((name) => !found.includes(name)).length).toBeLessThanOrEqual(unknownPolls)
    })
    await fc.assert(property, run)
  })

  it.each([true, false])(
    "reports an unknown result if the session expires after a lost reply, with renewSession: %s",
    async (renewSession) => {
      const results = new Set<string>()
      for (let ms = 0; ms < 100; ms += 4)
        for (const isSilent of [true, false]) {
          const world = worldOf(ms)
          const [client, other] = [world.client({ renewSession }), world.client()]
          await world.until(queue(client, "/queue").put("first"))
          const putting = outcome(queue(client, "/queue").put("second"))
          await world.until(world.pause(ms))
          world.disturb(client, 3 * sessionTimeoutMs, isSilent)
          const became = await world.until(putting)
          await world.until(world.pause(sessionTimeoutMs))
          results.add(`${became}: ${(await world.until(queue(other, "/queue").size())) - 1}`)
        }
      expect(results).toEqual(new Set(["done: 1", "not done: 0", "unknown: 0", "unknown: 1"]))
    },
  )

  it("orders elements by priority, and then by arrival", async () => {
    const element = fc.record({ priority: fc.integer({ min: 0, max: 3 }), name: fc.uuid() })
    const property = fc.asyncProperty(fc.nat(), fc.array(element, { maxLength: 12 }), async (seed, elements) => {
      const world = worldOf(seed)
      const own = queue(world.client(), "/queue")
      const all = async (): Promise<readonly string[]> => {
        for (const { priority, name } of elements) await own.put(name, { priority })
        const names: string[] = []
        for (let next = await own.poll(); next !== undefined; next = await own.poll()) names.push(next.toString())
        return names
      }
      expect(await world.until(all())).toEqual(elements.toSorted((a, b) => a.priority - b.priority).map(({ name }) => name))
    })
    await fc.assert(property, run)
  })
})

describe("a double barrier", () => {
  it("lets clients enter and leave only together, in every round", async () => {
    const property = fc.asyncProperty(fc.nat(), faults(shortTime), async (seed, plan) => {
      const world = worldOf(seed)
      const rounds = 3
      const entering = Array.from({ length: rounds }, () => 0)
      const leaving = Array.from({ length: rounds }, () => 0)
      await work(world, plan, async (client, worker) => {
        for (let at = 0; at < rounds; at += 1) {
          await world.pause(worker * 70)
          entering[at] = (entering[at] ?? 0) + 1
          const round = await enter(client, "/barrier", workers)
          expect(entering[at]).toBe(workers)
          await world.pause((workers - worker) * 50)
          leaving[at] = (leaving[at] ?? 0) + 1
          await round.leave()
          expect(leaving[at]).toBe(workers)
        }
      })
    })
    await fc.assert(property, run)
  })
})

describe("a barrier", () => {
  it("stays closed if another client raises it after a lowering whose reply was lost", async () => {
    let raised = 0
    for (let ms = 0; ms < 120; ms += 2) {
      const world = worldOf(ms)
      const [client, other] = [world.client(), world.client()]
      await world.until(barrier(client, "/gate").raise())
      const { changed } = await world.until(other.getData("/gate", { watch: true }))
      const lowered = barrier(client, "/gate").lower()
      await world.until(world.pause(ms))
      world.disturb(client, 300, false)
      const isConnected = (): boolean => client.state === "connected"
      const raising = changed.then(async () => {
        await barrier(other, "/gate").raise()
        if (!isConnected()) raised += 1
      })
      await world.until(lowered)
      await world.until(raising)
      await world.until(world.pause(100))
      expect(await world.until(other.exists("/gate")), `after ${ms} ms`).toEqual(expect.anything())
    }
    expect(raised).toBeGreaterThan(0)
  })

  it("blocks all clients until it is lowered", async () => {
    const property = fc.asyncProperty(fc.nat(), faults(shortTime), async (seed, plan) => {
      const world = worldOf(seed)
      let isUp = true
      const raised = deferred<void>()
      await work(world, plan, async (client, worker) => {
        const own = barrier(client, "/gate")
        if (worker === 0) {
          await own.raise()
          raised.resolve()
          await world.pause(3000)
          isUp = false
          await own.lower()
        } else {
          await raised.promise
          await client.sync()
          await own.pass()
          expect(isUp).toBe(false)
        }
      })
    })
    await fc.assert(property, run)
  })
})
