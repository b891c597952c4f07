/** Elements of a queue go to idle clients, also if other clients are busy, paused or always fail, or belong to an earlier release. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import type { Client } from "../../src/client/client.ts"
import { SessionExpired } from "../../src/client/error.ts"
import { queue } from "../../src/client/recipes/index.ts"
import { faults, shortTime, workOn } from "./faults.ts"
import { sessionTimeoutMs, type World, worldOf } from "./world.ts"

const connected = async (world: World): Promise<Client> => {
  const client = world.client({ sessionTimeoutMs: 10 * sessionTimeoutMs })
  await world.until(client.sync())
  return client
}
const several = (world: World, count: number): Promise<readonly Client[]> =>
  Promise.all(Array.from({ length: count }, () => connected(world)))

/** Lets a client wait for an element, and returns once it stands in the line. */
const wait = async (world: World, client: Client): Promise<{ readonly taken: Promise<string> }> => {
  const taken = queue(client, "/tasks").take().then(String)
  taken.catch(() => undefined)
  await world.until(world.pause(200))
  return { taken }
}

/** Calls `count` whenever a client reads the children of a node. */
const countReads = (client: Client, count: () => void): void => {
  const { getChildren } = client
  Object.assign(client, {
    getChildren: (...args: Parameters<Client["getChildren"]>) => {
      count()
      return getChildren(...args)
    },
  })
}

describe("a waiting client", () => {
  it.each([
    [1, 600],
    [9, 700],
    // The clients after the first ten look at the queue themselves from time to time.
    [12, 4000],
  ])("gets an element although %s clients before it are paused", async (paused, withinMs) => {
    const world = worldOf(paused)
    const before = await several(world, paused)
    for (const client of before) await wait(world, client)
    const idle = await connected(world)
    const { taken } = await wait(world, idle)
    for (const client of before) world.freeze(client, 5 * sessionTimeoutMs)
    const producer = await connected(world)
    await world.until(queue(producer, "/tasks").put("a"))
    expect(await world.until(taken, withinMs)).toBe("a")
  })

  it("is not woken by each new element if the group is large", async () => {
    const world = worldOf(3)
    const clients = await several(world, 80)
    const awake = new Set<Client>()
    for (const client of clients) {
      countReads(client, () => awake.add(client))
      void queue(client, "/tasks").take()
    }
    await world.until(world.pause(60_000))
    awake.clear()
    await world.until(queue(clients[0] as Client, "/tasks").put("a"))
    await world.until(world.pause(900))
    // The first ten clients look at the queue, and at most ten others after a client that leaves. A few look from time to time.
    expect(awake.size).toBeLessThan(40)
  })

  it("reads the queue only rarely while the first one takes the elements", async () => {
    const world = worldOf(9)
    const [producer, ...idle] = (await several(world, 11)) as [Client, ...(readonly Client[])]
    const stop = new AbortController()
    let [reads, taken] = [0, 0]
    const isTaken = (number: number): boolean => taken >= number
    const takeAll = async (client: Client): Promise<never> => {
      while (true) {
        await queue(client, "/tasks").take(stop)
        taken += 1
      }
    }
    for (const client of idle) {
      countReads(client, () => (reads += 1))
      takeAll(client).catch(() => undefined)
    }
    await world.until(world.pause(2000))
    reads = 0
    const elements = 50
    for (let number = 1; number <= elements; number += 1) {
      await world.until(queue(producer, "/tasks").put("a"))
      while (!isTaken(number)) await world.until(world.pause(1))
    }
    stop.abort()
    // The client that takes an element reads the queue three times, and the next client twice. The others do so from time to time.
    expect(reads / elements).toBeLessThan(10)
  })

  it("shares several elements with the other waiting clients", async () => {
    const world = worldOf(4)
    const [one, other, producer] = (await several(world, 3)) as [Client, Client, Client]
    const counts = [one, other].map((client) => {
      const taken: string[] = []
      for (let call = 0; call < 10; call += 1)
        queue(client, "/tasks")
          .take()
          .then((data) => taken.push(String(data)))
          .catch(() => undefined)
      return taken
    })
    await world.until(world.pause(500))
    await world.until(Promise.all(Array.from({ length: 10 }, (_, number) => queue(producer, "/tasks").put(String(number)))))
    await world.until(world.pause(2000))
    expect(new Set(counts.flat()).size).toBe(10)
    for (const taken of counts) expect(taken.length).toBeGreaterThan(1)
  })
})

describe("parallel calls of a client", () => {
  it("get all elements in their order, with few requests", async () => {
    const world = worldOf(5)
    const client = await connected(world)
    const tasks = queue(client, "/tasks")
    const names = Array.from({ length: 200 }, (_, number) => String(number))
    await world.until(Promise.all(names.map((name) => tasks.put(name))))
    let reads = 0
    countReads(client, () => (reads += 1))
    const taken = await world.until(Promise.all([...names.map(() => tasks.take()), tasks.poll()]))
    expect(taken.map((data) => data?.toString())).toEqual([...names, undefined])
    expect(reads).toBeLessThan(5)
  })
})

describe("a call that is aborted", () => {
  it("leaves its element to the other calls of the client", async () => {
    for (let ms = 0; ms < 160; ms += 4)
      for (const begin of ["take", "poll", "lease"] as const) {
        const world = worldOf(ms)
        const [client, producer] = (await several(world, 2)) as [Client, Client]
        const tasks = queue(client, "/tasks")
        await world.until(tasks.size())
        const stop = new AbortController()
        if (begin === "poll") await world.until(queue(producer, "/tasks").put("a"))
        const aborted = tasks[begin](stop).then(
          () => "done",
          () => "aborted",
        )
        const other = tasks.take()
        if (begin !== "poll") await world.until(queue(producer, "/tasks").put("a"))
        await world.until(world.pause(ms))
        stop.abort()
        // If the aborted call was faster, it has the element.
        if ((await world.until(aborted)) === "aborted") expect(String(await world.until(other, 3000)), `${begin}, ${ms} ms`).toBe("a")
      }
  })
})

describe("a returned task", () => {
  it("goes to the end of its priority, so that it does not block the others", async () => {
    const world = worldOf(6)
    const tasks = queue(await connected(world), "/tasks")
    for (const name of ["bad", "a", "b"]) await world.until(tasks.put(name))
    await world.until(tasks.put("later", { priority: 900 }))
    const worked: string[] = []
    for (let round = 0; round < 5; round += 1) {
      const task = await world.until(tasks.lease(), 1000)
      worked.push(task.data.toString())
      if (task.data.toString() === "bad") await world.until(task.release())
      else await world.until(task.done())
    }
    expect(worked).toEqual(["bad", "a", "b", "bad", "bad"])
    expect(await world.until(tasks.size())).toBe(2)
  })

  it("goes to another waiting client first", async () => {
    for (let seed = 0; seed < 20; seed += 1) {
      const world = worldOf(seed)
      const [client, other] = (await several(world, 2)) as [Client, Client]
      const tasks = queue(client, "/tasks")
      await world.until(tasks.put("a"))
      const task = await world.until(tasks.lease())
      const { taken } = await wait(world, other)
      const again = (async () => {
        await task.release()
        return tasks.take()
      })()
      expect(await world.until(taken, 1000), `seed ${seed}`).toBe("a")
      await world.until(tasks.put("b"))
      expect(String(await world.until(again))).toBe("b")
    }
  })

  it("keeps its place if it is too large to be moved", async () => {
    const world = worldOf(7)
    const client = await connected(world)
    const tasks = queue(client, "/tasks")
    const put = { _tag: "create", path: "/tasks/element-500-", data: new Uint8Array(2 ** 20 - 150), sequential: true } as const
    await world.until(tasks.size())
    await world.until(client.create("/tasks"))
    await world.until(client.multi([put]))
    const task = await world.until(tasks.lease())
    await world.until(task.release())
    expect((await world.until(client.getChildren("/tasks"))).children).toEqual(["element-500-0000000000"])
  })

  it("is not lost or doubled after lost connections", async () => {
    const property = fc.asyncProperty(fc.nat(), faults(shortTime), async (seed, plan) => {
      const world = worldOf(seed)
      const setUp = queue(await connected(world), "/tasks")
      const names = Array.from({ length: 9 }, (_, number) => String(number))
      await world.until(Promise.all(names.map((name) => setUp.put(name))))
      const done: string[] = []
      const finished = new AbortController()
      await workOn(world, plan, async (client, worker) => {
        for (let round = 0; !finished.signal.aborted; round += 1) {
          const task = await queue(client, "/tasks")
            .lease(finished)
            .catch((error: unknown) => {
              if (!finished.signal.aborted) throw error
            })
          if (task === undefined) return
          await world.pause(50)
          if ((worker + round) % 2 === 0) await task.release()
          else {
            const isDone = await task.done().then(
              () => true,
              (error: unknown) => {
                // The session may have ended, so another client gets the task.
                if (error instanceof SessionExpired && !error.mayBeDone) return false
                throw error
              },
            )
            if (isDone) done.push(task.data.toString())
          }
          if (done.length === names.length) finished.abort()
        }
      })
      expect(done.toSorted()).toEqual(names)
      expect(await world.until(setUp.size())).toBe(0)
    })
    const silent = { atMs: 296, worker: 2, forMs: 0, isSilent: true, isFrozen: false }
    await fc.assert(property, { numRuns: 7, examples: [[661355909, [silent]]] })
  })
})

it("a copy of a client, which knows only its former session, can lease", async () => {
  const world = worldOf(8)
  const client = world.client({ renewSession: true })
  const tasks = queue({ ...client }, "/tasks")
  await world.until(tasks.put("a"))
  expect(String((await world.until(tasks.lease(), sessionTimeoutMs)).data)).toBe("a")
})

describe("clients of release 9f1394c, which ignore claims", () => {
  it("do not take a leased element", async () => {
    const world = worldOf(8)
    const [client, old, other] = (await several(world, 3)) as [Client, Client, Client]
    const tasks = queue(client, "/tasks")
    await world.until(tasks.put("a"))
    // Such a client keeps a receipt in the queue's node.
    await world.until(old.create("/tasks/_r_1", "1", { ephemeral: true }))
    const task = await world.until(tasks.lease())
    const visible = async (): Promise<readonly string[]> =>
      (await world.until(old.getChildren("/tasks"))).children.filter((name) => /^element-\d{3}-\d{10}$/.test(name))
    expect([await visible(), await world.until(queue(other, "/tasks").poll())]).toEqual([[], undefined])
    await world.until(task.release())
    expect(await visible()).toHaveLength(1)
    const again = await world.until(tasks.lease())
    world.disturb(client, 100 * sessionTimeoutMs, false)
    // The worker has failed, and another client gets the element.
    expect(again.data.toString()).toBe("a")
    expect(String(await world.until(queue(other, "/tasks").take()))).toBe("a")
  })
})
