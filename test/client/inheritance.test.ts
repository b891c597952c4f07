/** Recipes, and `create` with `parents`, keep new nodes as closed as their nearest existing ancestor. */
import { describe, expect, it } from "vitest"
import * as zk from "../../src/client/index.ts"
import { worldOf } from "./world.ts"

const user = (name: string, perms = 31): zk.Acl => ({ perms, scheme: "digest", id: `${name}:secret` })
const everybody = (perms: number): zk.Acl => ({ perms, scheme: "world", id: "anyone" })

/** A world whose node /app has this list. */
const appWith = async (acl: readonly zk.Acl[]) => {
  const world = worldOf(1)
  const clientOf = async (name?: string, chroot = ""): Promise<zk.Client> => {
    const client = world.client({ chroot })
    if (name !== undefined) await world.until(client.addAuth("digest", `${name}:secret`))
    return client
  }
  const owner = await clientOf("app")
  await world.until(owner.create("/app", "", { acl }))
  /** The distinct lists below a node, without the entries that permit nothing. */
  const listsBelow = async (path: string): Promise<readonly (readonly zk.Acl[])[]> => {
    const lists = []
    for (const name of (await world.until(owner.getChildren(path))).children) {
      const found = await world.until(owner.getACL(`${path}/${name}`))
      lists.push(
        found.acl.filter(({ perms }) => perms !== 0),
        ...(await listsBelow(`${path}/${name}`)),
      )
    }
    return [...new Map(lists.map((list) => [JSON.stringify(list), list])).values()]
  }
  return { world, owner, clientOf, listsBelow }
}

const path = "/app/a/b"

const leased = async (client: zk.Client): Promise<zk.Task> => {
  await zk.queue(client, path).put("x")
  return zk.queue(client, path).lease()
}

const uses: Readonly<Record<string, (client: zk.Client) => Promise<unknown>>> = {
  create: (client) => client.create(path, "", { parents: true }),
  "create with containers": (client) => client.create(path, "", { parents: true, containers: true }),
  "create below an existing parent": (client) => client.create("/app/a", "", { parents: true }),
  ensurePath: (client) => zk.ensurePath(client, path),
  lock: (client) => zk.lock(client, path),
  "a kept lock": (client) => zk.lock(client, path).then(() => zk.ensurePath(client, path)),
  readLock: (client) => zk.readLock(client, path),
  semaphore: (client) => zk.semaphore(client, path, 2),
  lead: (client) => zk.lead(client, path, { name: "one" }),
  persistentNode: (client) => zk.persistentNode(client, path, ""),
  "a sequential persistentNode": (client) => zk.persistentNode(client, path, "", { sequential: true }),
  group: (client) => zk.group(client, path).join("one"),
  discovery: (client) => zk.discovery(client, path).register({ name: "web", address: "10.0.0.1" }),
  barrier: (client) => zk.barrier(client, path).raise(),
  "a double barrier": (client) => zk.enter(client, path, 1),
  counter: (client) => zk.counter(client, path).add(1),
  addPart: async (client) => client.multi([await zk.counter(client, "/app/a").addPart(1)]),
  putPart: (client) => client.multi([zk.queue(client, "/app").putPart("x")]),
  "a leased task": leased,
  "a released task": async (client) => (await leased(client)).release(),
}

describe.each(Object.entries(uses))("%s", (_, use) => {
  it("gives its nodes the list of the ancestor", async () => {
    const acl = [user("app"), user("monitor", 1)]
    const { world, owner, listsBelow } = await appWith(acl)
    await world.until(use(owner))
    expect(await listsBelow("/app")).toEqual([acl])
  })

  it("works for a client that may only create, delete and read there", async () => {
    const { world, owner, listsBelow } = await appWith([everybody(13)])
    await world.until(owner.setACL("/", [everybody(13)]))
    await world.until(use(owner))
    expect(await listsBelow("/app")).toEqual([[everybody(15)]])
  })
})

it("the contenders of an open tree have the open list, and not the mark of their container", async () => {
  const { world, owner, listsBelow } = await appWith(zk.openAcl)
  await world.until(zk.lock(owner, path))
  expect(await listsBelow(path)).toEqual([zk.openAcl])
})

it("ensurePath keeps the container of a private lock", async () => {
  const { world, owner } = await appWith([user("app")])
  const lease = await world.until(zk.lock(owner, path))
  await world.until(zk.ensurePath(owner, path))
  await world.until(lease.release())
  expect((await world.until(owner.getChildren(path))).children).toEqual(["keep-lock-9999999999"])
})

it("a list that was closed after the first use applies at once", async () => {
  const { world, owner, listsBelow } = await appWith(zk.openAcl)
  const tasks = zk.queue(owner, "/app")
  await world.until(tasks.put("open").then(() => tasks.take()))
  await world.until(owner.setACL("/app", [user("app")]))
  await world.until(tasks.put("closed"))
  expect(await listsBelow("/app")).toEqual([[user("app")]])
})

it("a client without ADMIN permission keeps its own rights, and opens nothing", async () => {
  const { world, owner, listsBelow } = await appWith([user("ops"), user("app", 15)])
  await world.until(zk.counter(owner, path).add(1))
  const masked = (name: string, perms: number): zk.Acl => ({ perms, scheme: "digest", id: `${name}:x` })
  expect(await listsBelow("/app")).toEqual([[masked("ops", 31), masked("app", 15)]])
  expect(await world.until(zk.counter(owner, path).value())).toBe(1n)
})

it("a client that may not read the list is refused, unless it names its own", async () => {
  const { world, clientOf, listsBelow } = await appWith([user("app"), everybody(4)])
  const stranger = await clientOf()
  await expect(world.until(stranger.create("/app/a", "", { parents: true }))).rejects.toThrow(
    /^create \/app\/a: .*ACL of the parent.*NoAuth/,
  )
  await world.until(stranger.create("/app/a", "", { parents: true, acl: [user("app")] }))
  expect(await listsBelow("/app")).toEqual([[user("app")]])
})

it("the parents of a node with an unusable list are not opened for an anonymous client", async () => {
  const acl = [user("app"), everybody(5)]
  const { world, owner, clientOf } = await appWith(acl)
  await world.until((await clientOf()).create(path, "", { parents: true, acl: zk.readOnlyAcl }))
  expect((await world.until(owner.getACL("/app/a"))).acl).toEqual([{ ...user("app"), id: "app:x" }, everybody(5)])
})

it.each(["/", "/c"])("a missing chroot inherits too, when %s is created", async (node) => {
  const { world, clientOf, listsBelow } = await appWith([user("app")])
  await world.until((await clientOf("app", path)).create(node, "", { parents: true }))
  expect(await listsBelow("/app")).toEqual([[user("app")]])
})

it("a part inherits from a parent that its transaction creates", async () => {
  const { world, owner, listsBelow } = await appWith(zk.openAcl)
  await world.until(owner.multi([{ _tag: "create", path: "/app/a", acl: [user("app")] }, zk.queue(owner, "/app/a").putPart("x")]))
  expect(await listsBelow("/app")).toEqual([[user("app")]])
})
