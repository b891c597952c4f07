/** Recipes remove the nodes that they have created, but never with anything that an application has stored there. */
import { describe, expect, it } from "vitest"
import type { Ask } from "../../src/client/ask.ts"
import type { Client } from "../../src/client/client.ts"
import { NoNode, Unimplemented } from "../../src/client/error.ts"
import { createParentsOf, createRequest, type TransactionPart } from "../../src/client/operations.ts"
import {
  barrier,
  contendersOf,
  counter,
  discovery,
  group,
  lead,
  lock,
  partition,
  persistentNode,
  queue,
  semaphore,
  tryLock,
  writeLock,
} from "../../src/client/recipes/index.ts"
import { ensurePath, provideContainer } from "../../src/client/recipes/parents.ts"
import { connected, sessionTimeoutMs, type World, worldOf } from "./world.ts"

/** Longer than the deletion of a container, of its parent, and of the parent of that. */
const removalMs = 5000

/** Uses a recipe below a node, and ends the use. */
const uses: Readonly<Record<string, (client: Client, path: string) => Promise<unknown>>> = {
  lock: async (client, path) => (await lock(client, path)).release(),
  tryLock: async (client, path) => (await tryLock(client, path))?.release(),
  writeLock: async (client, path) => (await writeLock(client, path)).release(),
  semaphore: async (client, path) => (await semaphore(client, path, 2)).release(),
  lead: async (client, path) => (await lead(client, path, { name: "a" })).release(),
  queue: async (client, path) => {
    await queue(client, path).put("x")
    expect(String(await queue(client, path).take())).toBe("x")
  },
  "poll of an empty queue": async (client, path) => expect(await queue(client, path).poll()).toBeUndefined(),
  barrier: async (client, path) => {
    await barrier(client, path).raise()
    await barrier(client, path).lower()
  },
  group: async (client, path) => (await group(client, path).join("a")).release(),
  persistentNode: async (client, path) => (await persistentNode(client, `${path}/a`)).release(),
  discovery: async (client, path) => (await discovery(client, path).register({ name: "web", address: "a" })).release(),
  partition: async (client, path) => {
    const stop = new AbortController()
    await partition(client, path, ["a"], async () => stop.abort(), { name: "a", signal: stop.signal })
  },
}

describe("the nodes of a recipe", () => {
  it.each(Object.entries(uses))("disappear after the use: %s", async (_, use) => {
    const world = worldOf(1)
    const [client, other] = [await connected(world), await connected(world)]
    await world.until(use(client, "/users/17/own"))
    await world.until(world.pause(removalMs))
    // Ends the session, and with it the client's receipts.
    await world.until(client.close())
    await world.until(world.pause(removalMs))
    expect((await world.until(other.getChildren("/"))).children).toEqual(["zookeeper"])
  })

  it.each(["lock", "semaphore", "lead"])("disappear after the end of their client: %s", async (name) => {
    const world = worldOf(1)
    const [client, other] = [await connected(world), await connected(world)]
    await world.until(uses[name]!(client, "/users/17"))
    await world.until(client.close())
    await world.until(world.pause(removalMs))
    expect((await world.until(other.getChildren("/users"))).children).toEqual([])
  })

  const changes: Readonly<Record<string, (client: Client, path: string) => Promise<unknown>>> = {
    setData: (client, path) => client.setData(path, "balance=100"),
    setACL: (client, path) => client.setACL(path, [{ perms: 31, scheme: "ip", id: "127.0.0.1" }]),
    counter: (client, path) => counter(client, path).add(1),
    ensurePath,
  }

  it.each(Object.keys(uses).flatMap((use) => (use.startsWith("poll") ? [] : Object.keys(changes).map((change) => [use, change]))))(
    "above %s stay after %s",
    async (use, change) => {
      const world = worldOf(1)
      const [client, other] = [await connected(world), await connected(world)]
      await world.until(Promise.all([lock(client, "/accounts/42/first"), uses[use]!(client, "/accounts/42/own")])).then(async ([lease]) => {
        await world.until(changes[change]!(other, "/accounts/42"))
        await world.until(lease.release())
      })
      await world.until(world.pause(removalMs))
      expect((await world.until(other.getChildren("/accounts/42"))).children).toEqual([])
    },
  )

  it.each(["setData", "ensurePath"])("stay after %s between the last look at them and their deletion", async (change) => {
    const world = worldOf(1)
    const [client, other] = [await connected(world), await connected(world)]
    const remove: Client["delete"] = async (path, options) => {
      if (path === "/workers") await changes[change]!(other, path)
      return client.delete(path, options)
    }
    await world.until(uses["group"]!({ ...client, delete: remove }, "/workers"))
    await world.until(world.pause(removalMs))
    expect(await world.until(other.exists("/workers"))).toMatchObject({ version: 2 })
  })

  it.each(
    ["lock", "semaphore", "lead", "queue", "group"].flatMap((use) => [
      [use, "ensurePath"],
      [use, "counter"],
    ]),
  )("of %s stay after %s, and the recipe still works", async (use, change) => {
    const world = worldOf(1)
    const [client, other] = [await connected(world), await connected(world)]
    const using = uses[use]!(client, "/own")
    while ((await world.until(other.exists("/own"))) === null);
    await world.until(Promise.all([using, changes[change]!(other, "/own")]))
    await world.until(world.pause(removalMs))
    expect(await world.until(counter(other, "/own").value())).toBe(change === "counter" ? 1n : 0n)
    expect(await world.until(other.exists("/own"))).not.toBeNull()
    await world.until(uses[use]!(other, "/own"))
  })

  it("are the only ones that ensurePath changes", async () => {
    const world = worldOf(1)
    const client = await connected(world)
    await world.until(client.create("/own"))
    for (const data of [undefined, ""]) {
      if (data !== undefined) await world.until(client.setData("/own", data))
      const before = await world.until(client.exists("/own"))
      await world.until(ensurePath(client, "/own"))
      expect(await world.until(client.exists("/own"))).toEqual(before)
    }
  })

  it("stay where the application has created them", async () => {
    const world = worldOf(1)
    const client = await connected(world, { chroot: "/app" })
    await world.until(client.create("/locks", "", { parents: true }))
    for (const path of ["/locks", "/others/a"]) await world.until(uses["lock"]!(client, path))
    await world.until(world.pause(removalMs))
    expect((await world.until(client.getChildren("/"))).children).toEqual(["locks"])
  })

  it("do not include the client's root", async () => {
    const world = worldOf(1)
    const client = await connected(world, { chroot: "/new/app" })
    await world.until(uses["lock"]!(client, "/locks/a"))
    await world.until(world.pause(removalMs))
    expect((await world.until(client.getChildren("/"))).children).toEqual([])
  })
})

describe("a server without containers", () => {
  it("gets persistent nodes instead", async () => {
    const world = worldOf(1)
    const client = await connected(world)
    const refuse = (): never => {
      throw new Unimplemented({ operation: "create", path: undefined })
    }
    const ask = (async (request, options) => {
      const isRefused = "operations" in request && request.operations.some(({ _tag }) => _tag === "createContainer")
      return isRefused ? refuse() : client.ask(request, options)
    }) as Ask
    await world.until(
      createParentsOf(
        ask,
        () => expect.fail("the node has its own list"),
        "",
      )(createRequest("/a/b/c", "", { ephemeral: true }), { containers: true }),
    )
    const multi: Client["multi"] = async (parts, options) =>
      parts.some((part) => "container" in part) ? refuse() : client.multi(parts, options)
    await world.until(provideContainer({ ...client, multi } as Client, "/c/d"))
    for (const path of ["/a/b", "/c/d"]) expect(await world.until(client.exists(path))).toMatchObject({ ephemeralOwner: 0n })
  })
})

describe("an element of a queue", () => {
  const path = "/users/17/tasks"
  const taken = (parts: readonly TransactionPart[]): boolean =>
    parts.some((part) => part._tag === "delete" && part.path.includes("/element-"))

  const drain = async (world: World, client: Client): Promise<readonly string[]> => {
    const next = await world.until(queue(client, path).poll())
    return next === undefined ? [] : [String(next), ...(await drain(world, client))]
  }

  it.each([
    ["continues", false],
    ["ends", true],
  ])("is not mistaken for a later one by a take that is delayed while its session %s", async (_, expires) => {
    const world = worldOf(1)
    const [client, other] = [await connected(world, { renewSession: true }), await connected(world)]
    await world.until(queue(other, path).put("one"))
    let isLate = true
    const multi: Client["multi"] = async (parts, options) => {
      if (taken(parts) && isLate) {
        isLate = false
        expect(String(await queue(other, path).take())).toBe("one")
        if (expires) world.disturb(client, 2 * sessionTimeoutMs, false)
        await world.pause(5 * sessionTimeoutMs + removalMs)
        await queue(other, path).put("two")
      }
      return client.multi(parts, options)
    }
    expect(String(await world.until(queue({ ...client, multi }, path).take(), 10 * sessionTimeoutMs))).toBe("two")
    expect(await drain(world, other)).toEqual([])
  })

  it.each([
    ["closes its client at once", (_: World, client: Client) => void client.close()],
    ["has no connection for a while", (world: World, client: Client) => world.disturb(client, removalMs / 2, false)],
  ])("gets its place back after an aborted take, if the application %s", async (_, afterAbort) => {
    const world = worldOf(1)
    const [client, other] = [await connected(world), await connected(world)]
    // The number of the element is the next one that a new node of the queue would use.
    for (const data of ["zero", "one"]) await world.until(queue(other, path).put(data))
    await world.until(queue(other, path).take())
    const stop = new AbortController()
    // The reply to the transaction that removes the element arrives very late.
    const multi: Client["multi"] = async (parts, options) => {
      const results = await client.multi(parts, options)
      if (taken(parts)) await world.pause(2 * removalMs)
      return results
    }
    const taking = queue({ ...client, multi }, path).take({ signal: stop.signal })
    taking.catch(() => undefined)
    await world.until(world.pause(removalMs))
    stop.abort(new Error("aborted"))
    afterAbort(world, client)
    await expect(world.until(taking)).rejects.toThrow("aborted")
    for (const data of ["two", "three"]) await world.until(queue(other, path).put(data))
    expect(await drain(world, other)).toEqual(["one", "two", "three"])
    // A queue stays once another client than its creator has taken from it.
    await world.until(world.pause(removalMs))
    expect((await world.until(other.getChildren(path))).children).toEqual([])
  })

  it("gets its place back after an aborted take of the client that has created the queue", async () => {
    const world = worldOf(1)
    const client = await connected(world)
    const stop = new AbortController()
    const multi: Client["multi"] = async (parts, options) => {
      const results = await client.multi(parts, options)
      if (taken(parts)) await world.pause(removalMs).then(() => stop.abort(new Error("aborted")))
      return results
    }
    const tasks = queue({ ...client, multi }, path)
    await world.until(tasks.put("one"))
    await expect(world.until(tasks.take(stop))).rejects.toThrow("aborted")
    expect(await drain(world, client)).toEqual(["one"])
  })

  it("is not mistaken for a later one in a container of release 3339f771", async () => {
    const world = worldOf(1)
    const [client, other] = [await connected(world), await connected(world)]
    await world.until(other.create(path, "", { parents: true, container: true }))
    await world.until(queue(other, path).put("one"))
    let overtaken: Promise<void> | undefined
    const overtake = async (): Promise<void> => {
      await queue(other, path).take()
      await world.pause(removalMs)
      expect(await other.exists(path)).toBeNull()
      await queue(other, path).put("two")
    }
    const multi: Client["multi"] = async (parts, options) => {
      if (taken(parts)) await (overtaken ??= overtake())
      return client.multi(parts, options)
    }
    expect(String(await world.until(queue({ ...client, multi }, path).take()))).toBe("two")
  })

  it.each(["its session ends", "somebody deletes its claim"])(
    "stays with the next worker if a worker sends its parts after %s",
    async (end) => {
      const world = worldOf(1)
      const [client, other] = [await connected(world, { renewSession: true }), await connected(world)]
      await world.until(queue(other, path).put("one"))
      const parts = (await world.until(queue(client, path).lease())).doneParts()
      if (end === "its session ends") world.disturb(client, 2 * sessionTimeoutMs, false)
      else await world.until(other.delete(`${path}/claim-element-500-0000000000`))
      const task = await world.until(queue(other, path).lease())
      await world.until(world.pause(3 * sessionTimeoutMs))
      await expect(world.until(client.multi(parts))).rejects.toThrow(NoNode)
      await world.until(task.done())
      expect((await world.until(other.getChildren(path))).children).toEqual([])
    },
  )

  it("costs one transaction to take", async () => {
    const world = worldOf(1)
    const [client, other] = [await connected(world), await connected(world)]
    await world.until(Promise.all(Array.from({ length: 20 }, () => queue(other, path).put("x"))))
    await world.until(queue(client, path).take())
    const zxid = async (): Promise<bigint> => (await world.until(client.setData("/", ""))).mzxid
    const before = await zxid()
    for (let count = 0; count < 10; count += 1) await world.until(queue(client, path).take())
    expect((await zxid()) - before).toBe(11n)
  })

  it("is not mistaken for a later one by a delayed lease that renames it for clients of release 9f1394c", async () => {
    const world = worldOf(1)
    const [client, old] = [await connected(world), await connected(world)]
    await world.until(queue(old, path).put("one"))
    await world.until(old.create(`${path}/_r_1`, "1", { ephemeral: true }))
    let isLate = true
    const multi: Client["multi"] = async (parts, options) => {
      if (taken(parts) && isLate) {
        isLate = false
        await queue(old, path).take()
        await old.delete(`${path}/_r_1`)
        await world.pause(removalMs)
        await queue(old, path).put("two")
      }
      return client.multi(parts, options)
    }
    expect(String((await world.until(queue({ ...client, multi }, path).lease())).data)).toBe("two")
  })

  it("leaves an empty node, which its taker can delete at once", async () => {
    const world = worldOf(1)
    const client = await connected(world)
    await world.until(client.create("/tasks"))
    const tasks = queue(client, "/tasks")
    await world.until(tasks.put("one"))
    await world.until(tasks.take().then(() => client.delete("/tasks")))
    expect(await world.until(client.exists("/tasks"))).toBeNull()
  })
})

it("a lock whose node disappears has no contenders", async () => {
  const world = worldOf(1)
  const client = await connected(world)
  expect(await world.until(contendersOf(client, "/nothing"))).toEqual([])
})
