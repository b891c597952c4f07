/** Recipes, and `create` with `parents`, keep new nodes as closed as their nearest existing ancestor. */
import { describe, expect, it } from "vitest"
import * as zk from "../../src/client/index.ts"
import { inheritanceIn } from "../../src/client/inheritance.ts"
import { digestOf } from "../../src/server/client-port/authentication.ts"
import { worldOf } from "./world.ts"

const user = (name: string, perms = 31, hash = "sha1"): zk.Acl => ({ perms, scheme: "digest", id: digestOf(`${name}:secret`, hash) })
const everybody = (perms: number): zk.Acl => ({ perms, scheme: "world", id: "anyone" })

/** A world whose node /app has this list. */
const appWith = async (acl: readonly zk.Acl[], hash = "sha1") => {
  const world = worldOf(1, { hash })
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
  "a taken element": async (client) =>
    zk
      .queue(client, path)
      .put("x")
      .then(() => zk.queue(client, path).take()),
  "a leased task": leased,
  "a finished task": async (client) => (await leased(client)).done(),
  "a released task": async (client) => (await leased(client)).release(),
}

describe.each(Object.entries(uses))("%s", (_, use) => {
  it("gives its nodes the list of the ancestor", async () => {
    const acl = [user("app"), user("monitor", 1)]
    const { world, owner, listsBelow } = await appWith(acl)
    await world.until(use(owner))
    expect(await listsBelow("/app")).toEqual([acl])
  })

  it("shows a stranger's recursive watch none of its nodes, not even those within a transaction", async () => {
    const { world, owner, clientOf } = await appWith([user("app")])
    const stranger = await clientOf()
    const seen: string[] = []
    await world.until(stranger.watch("/", (event) => void seen.push(event.path), { recursive: true }))
    await world.until(use(owner))
    await world.until(stranger.create("/open"))
    // The folder of the receipts is public, and names no recipe.
    expect(seen.filter((node) => !/^\/_receipts(\/new)?$/.test(node))).toEqual(["/open"])
  })

  it("creates nothing if the hash of another user is hidden", async () => {
    const { world, owner, listsBelow } = await appWith([user("app", 15), user("other", 15)])
    await expect(world.until(use(owner))).rejects.toThrow(/ACL of \/app .*admin permission.*`acl`/)
    expect(await listsBelow("/app")).toEqual([])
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

it.each(["sha1", "sha256"])("a hidden %s hash is replaced by that of the same user, and not by other logins", async (hash) => {
  const { world, owner, clientOf } = await appWith([user("app", 15, hash)], hash)
  await world.until(owner.addAuth("digest", "other:secret"))
  await world.until(owner.create(path, "private", { parents: true }))
  expect((await world.until((await clientOf("app")).getData(path))).data.toString()).toBe("private")
  await expect(world.until((await clientOf("other")).getData(path))).rejects.toThrow(zk.NoAuth)
})

it("a hidden hash is not guessed among two logins with the same name", async () => {
  const { world, owner } = await appWith([user("app", 15)])
  await world.until(owner.addAuth("digest", "app:other"))
  await expect(world.until(owner.create(path, "", { parents: true }))).rejects.toThrow(/admin permission/)
})

describe("below a node where everybody may only create and read", () => {
  const changes = {
    lock: (client: zk.Client) => zk.lock(client, path).then((lease) => lease.release()),
    counter: (client: zk.Client) => zk.counter(client, path).add(1),
    queue: (client: zk.Client) => leased(client).then((task) => task.done()),
  }
  const written = (client: zk.Client) => client.create(path, "", { parents: true }).then(() => client.setData(path, "x"))

  it.each(Object.entries({ ...changes, written }))("%s works for an authenticated client", async (_, change) => {
    const { world, owner } = await appWith([everybody(5)])
    await world.until<unknown>(change(owner))
    expect((await world.until(owner.getACL("/app/a"))).acl).toEqual([everybody(5), { ...user("app", 15), id: "app:x" }])
  })

  it.each(Object.entries(changes))("%s creates nothing for an anonymous client", async (_, change) => {
    const { world, clientOf, listsBelow } = await appWith([everybody(5)])
    await expect(world.until<unknown>(change(await clientOf()))).rejects.toThrow(/ACL of \/app .*authenticate/)
    expect(await listsBelow("/app")).toEqual([])
  })

  it("a lock that could not be released is not taken", async () => {
    const { world, owner, listsBelow } = await appWith([everybody(5)])
    await expect(world.until(zk.lock(owner, "/app"))).rejects.toThrow(/delete permission/)
    expect(await listsBelow("/app")).toEqual([])
  })
})

describe("requests keep their order", () => {
  it("after a creation that inherits", async () => {
    const { world, owner } = await appWith(zk.openAcl)
    const data = Buffer.from("2")
    const all = Promise.all([
      owner.create("/app/s-", "", { parents: true, sequential: true }),
      owner.create("/app/s-", "", { sequential: true }),
      owner.create("/app/x", "1", { parents: true }),
      owner.setData("/app/x", data),
      owner.create("/app/x/y", "", { inheritAcl: true }),
      owner.getData("/app/x"),
      owner.close(),
    ])
    data.fill(0)
    const [first, second, , , , read] = await world.until(all)
    expect([first.path, second.path, read.data.toString()]).toEqual(["/app/s-0000000000", "/app/s-0000000001", "2"])
  })

  it("so a creation inherits the list that an earlier request sets", async () => {
    const { world, owner } = await appWith(zk.openAcl)
    const create = (name: string) => owner.create(`/app/${name}`, "", { parents: true })
    await world.until(Promise.all([create("a"), create("b"), owner.setACL("/app", [user("app")]), create("c")]))
    const lists = await world.until(Promise.all(["b", "c"].map(async (name) => (await owner.getACL(`/app/${name}`)).acl)))
    expect(lists).toEqual([zk.openAcl, [user("app")]])
  })
})

describe("ensurePath with a list", () => {
  it("protects an open node", async () => {
    const { world, owner, clientOf } = await appWith(zk.openAcl)
    await world.until(zk.queue(owner, path).put("x"))
    await world.until(zk.ensurePath(owner, path, { acl: [user("app")] }))
    await expect(world.until(zk.queue(await clientOf(), path).poll())).rejects.toThrow(zk.NoAuth)
  })

  it("does not replace another list, and fails if that gives more to everybody", async () => {
    const acl = [user("app"), everybody(1)]
    const { world, owner } = await appWith(acl)
    await world.until(zk.ensurePath(owner, "/app", { acl: zk.readOnlyAcl }))
    await expect(world.until(zk.ensurePath(owner, "/app", { acl: [user("app")] }))).rejects.toThrow(/setACL/)
    expect((await world.until(owner.getACL("/app"))).acl).toEqual(acl)
  })
})

it("strangers can neither read nor replace the receipt of a private queue", async () => {
  const { world, owner, clientOf } = await appWith([user("app")])
  const stranger = await clientOf()
  const receipts = async () => (await world.until(stranger.getChildren("/_receipts"))).children.map((name) => `/_receipts/${name}`)
  await world.until(zk.queue(owner, "/open").put("x"))
  const [open = ""] = await receipts()
  expect((await world.until(stranger.getACL(open))).acl).toEqual(zk.openAcl)
  await world.until(zk.queue(owner, path).put("x"))
  const [closed = "", ...others] = await receipts()
  expect(others).toEqual([])
  await expect(world.until(stranger.getData(closed))).rejects.toThrow(zk.NoAuth)
  await expect(world.until(stranger.delete(closed, { recursive: true }))).rejects.toThrow(zk.NoAuth)
})

it.each([
  ["takes its name", (stranger: zk.Client) => stranger.create("/_receipts", "", { ephemeral: true })],
  ["restricts it", (stranger: zk.Client) => stranger.create("/_receipts", "", { acl: zk.readOnlyAcl })],
])("a private queue leaves the folder of receipts if a stranger %s", async (_, disturb) => {
  const { world, owner, clientOf } = await appWith([user("app")])
  await world.until(disturb(await clientOf()))
  await world.until(zk.queue(owner, path).put("x"))
  expect(String(await world.until(zk.queue(owner, path).take()))).toBe("x")
})

it("an anonymous client can add to a counter that it may only read and write", async () => {
  const { world, owner, clientOf } = await appWith(zk.openAcl)
  await world.until(zk.counter(owner, "/app/n").add(1))
  await world.until(owner.setACL("/app/n", [user("app"), everybody(3)]))
  await world.until(zk.counter(await clientOf(), "/app/n").add(1))
  expect(await world.until(zk.counter(owner, "/app/n").value())).toBe(2n)
})

it("a hidden password hash does not stop a recipe if everybody may use the nodes", async () => {
  const { world, clientOf } = await appWith([user("app"), everybody(15)])
  const worker = await clientOf("worker")
  await world.until(zk.queue(worker, path).put("x"))
  expect((await world.until(worker.getACL(path))).acl.map(({ perms }) => perms)).toEqual([15])
})

it("a client without a login gives its receipt the list of the queue", async () => {
  const { world, clientOf } = await appWith([{ perms: 31, scheme: "ip", id: "0.0.0.0/0" }])
  const client = await clientOf()
  const lists = async () => {
    const { children } = await world.until(client.getChildren("/_receipts"))
    const found = await world.until(Promise.all(children.map((name) => client.getACL(`/_receipts/${name}`))))
    return found.map(({ acl }) => acl.map(({ scheme }) => scheme).join())
  }
  await world.until(zk.queue(client, "/open").put("x"))
  expect(await lists()).toEqual(["world"])
  for (const queue of [path, "/app/other", "/open", path]) await world.until(zk.queue(client, queue).put("x"))
  expect(await lists()).toEqual(["ip"])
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
  const acl = [everybody(5)]
  const { world, owner, clientOf } = await appWith(acl)
  await world.until((await clientOf()).create(path, "", { parents: true, acl: zk.readOnlyAcl }))
  expect((await world.until(owner.getACL("/app/a"))).acl).toEqual(acl)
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

it("a client without a login closes its receipt, although a password hash is hidden", async () => {
  const byAddress = { perms: 3, scheme: "ip", id: "0.0.0.0/0" }
  const { world, clientOf } = await appWith([user("app"), byAddress])
  const client = await clientOf()
  await world.until(zk.counter(client, "/app").add(1))
  const [receipt] = (await world.until(client.getChildren("/_receipts"))).children
  expect((await world.until(client.getACL(`/_receipts/${receipt}`))).acl).toEqual([{ ...byAddress, perms: 15 }])
})

it("a receipt is closed after the client has protected its recipe", async () => {
  const { world, clientOf } = await appWith(zk.openAcl)
  const [client, stranger] = [await clientOf("app"), await clientOf()]
  await world.until(zk.counter(client, "/app").add(1))
  await world.until(zk.ensurePath(client, "/app", { acl: [user("app")] }))
  await world.until(zk.counter(client, "/app").add(1))
  const { children } = await world.until(stranger.getChildren("/_receipts"))
  expect(children).toHaveLength(1)
  await expect(world.until(stranger.getData(`/_receipts/${children[0]}`))).rejects.toThrow(zk.NoAuth)
})

it("a client does not trust its open receipt after another one has protected the recipe", async () => {
  const { world, owner, clientOf } = await appWith(zk.openAcl)
  const [client, stranger] = [await clientOf("app"), await clientOf()]
  let isLosing = false
  const multi: zk.Client["multi"] = async (parts, options) => {
    const results = await client.multi(parts, options)
    const receipt = parts.at(-1)!.path
    if (!isLosing || !receipt.startsWith("/_receipts/")) return results
    isLosing = false
    await stranger.setData(receipt, "0")
    throw new zk.ConnectionLoss({ operation: "multi", path: receipt, sent: true, mayBeDone: true })
  }
  const queue = zk.queue({ ...client, multi }, "/app")
  await world.until(queue.put("a"))
  await world.until(owner.setACL("/app", [user("app")]))
  isLosing = true
  await expect(world.until(queue.put("b"))).rejects.toMatchObject({ mayBeDone: true })
  await world.until(queue.put("c"))
  expect(await world.until(queue.size())).toBe(3)
})

/** The receipts that a stranger can read. */
const openReceipts = async (stranger: zk.Client): Promise<readonly string[]> => {
  const paths = (await stranger.getChildren("/_receipts")).children.map((name) => `/_receipts/${name}`)
  const found = await Promise.allSettled(paths.map((one) => stranger.getData(one)))
  return paths.filter((_, index) => found[index]?.status === "fulfilled")
}

const changes: Readonly<Record<string, (client: zk.Client) => Promise<unknown>>> = {
  add: (client) => zk.counter(client, "/app").add(1),
  put: (client) => zk.queue(client, "/app").put("x"),
  take: (client) => zk.queue(client, "/app").take(),
}

describe.each(Object.entries(changes))("after another client has protected the recipe, %s", (name, change) => {
  const protectedLater = async () => {
    const { world, owner, clientOf } = await appWith(zk.openAcl)
    const [client, stranger] = [await clientOf("app"), await clientOf()]
    if (name === "take") for (const data of ["a", "b"]) await world.until(owner.multi([zk.queue(owner, "/app").putPart(data)]))
    await world.until(change(client))
    const [receipt = ""] = await world.until(openReceipts(stranger))
    await world.until(owner.setACL("/app", [user("app")]))
    return { world, client, stranger, receipt }
  }

  it("closes its receipt", async () => {
    const { world, client, stranger } = await protectedLater()
    // `put` reads nothing before its transaction.
    if (name === "put") await world.until(change(client))
    await world.until(change(client))
    expect(await world.until(openReceipts(stranger))).toEqual([])
  })

  it("works although a stranger has restricted the open receipt", async () => {
    const { world, client, stranger, receipt } = await protectedLater()
    await world.until(stranger.setACL(receipt, zk.readOnlyAcl))
    await world.until(change(client))
    expect(await world.until(openReceipts(stranger))).toEqual([])
  })
})

it("a counter with an unchanged ACL reads it only once", async () => {
  const { world, owner } = await appWith([user("app")])
  const known = async () => {
    await world.until(zk.counter(owner, "/app").add(1))
    return inheritanceIn(owner)?.privacies.get("/app")
  }
  const first = await known()
  expect(first).toBeDefined()
  expect(await known()).toBe(first)
})
