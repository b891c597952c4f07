/** Recipes use containers, so that a lock for each user leaves no nodes. The servers can delete a container between any two steps of a recipe. */
import { describe, expect, it } from "vitest"
import type { Ask } from "../../src/client/ask.ts"
import type { Client } from "../../src/client/client.ts"
import { Unimplemented } from "../../src/client/error.ts"
import { createParentsOf, createRequest, type TransactionPart } from "../../src/client/operations.ts"
import {
  barrier,
  contendersOf,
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
import { provideContainer } from "../../src/client/recipes/retry.ts"
import { connected, worldOf } from "./world.ts"

/** Longer than the servers need to delete a container, its parent, and the parent of that. */
const removalMs = 3000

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
    // Ends the session, and with it the client's receipts.
    await world.until(client.close())
    await world.until(world.pause(removalMs))
    expect((await world.until(other.getChildren("/"))).children).toEqual(["zookeeper"])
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
    await world.until(createParentsOf(ask, "")(createRequest("/a/b/c", "", { ephemeral: true }), { containers: true }))
    const create: Client["create"] = async (path, data, options) =>
      options?.container === true ? refuse() : client.create(path, data, options)
    await world.until(provideContainer({ create }, "/c/d"))
    for (const path of ["/a/b", "/c/d"]) expect(await world.until(client.exists(path))).toMatchObject({ ephemeralOwner: 0n })
  })
})

describe("an element of a queue", () => {
  const taken = (parts: readonly TransactionPart[]): boolean =>
    parts.some(({ _tag, path }) => _tag === "delete" && path.includes("/element-"))

  it.each([
    ["deleted", async () => undefined],
    ["created again, with an element of the same name", (client: Client, path: string) => queue(client, path).put("other")],
  ])("is put back after an aborted take, although the queue's node was %s", async (_, meanwhile) => {
    const world = worldOf(1)
    const [client, other] = [await connected(world), await connected(world)]
    const path = "/users/17/tasks"
    await world.until(queue(other, path).put("one"))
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
    expect(await world.until(other.exists(path))).toBeNull()
    await world.until(meanwhile(other, path))
    stop.abort(new Error("aborted"))
    // An application may close its client at once.
    void client.close()
    await expect(world.until(taking)).rejects.toThrow("aborted")
    await world.until(world.pause(100))
    const left: string[] = []
    for (let next = await world.until(queue(other, path).poll()); next !== undefined; next = await world.until(queue(other, path).poll()))
      left.push(next.toString())
    expect(left).toContain("one")
  })
})

it("a lock whose node disappears has no contenders", async () => {
  const world = worldOf(1)
  const client = await connected(world)
  expect(await world.until(contendersOf(client, "/nothing"))).toEqual([])
})
