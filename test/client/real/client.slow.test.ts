/** The client with sockets, on servers of zoocheck and of Apache ZooKeeper. */
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import {
  BadVersion,
  type Client,
  connect,
  ConnectionLoss,
  counter,
  InvalidACL,
  lock,
  NoAuth,
  NoChildrenForEphemerals,
  NodeExists,
  NoNode,
  NotEmpty,
  openAcl,
  permission,
  queue,
  SessionExpired,
} from "../../../src/client/index.ts"
import { apacheIsRequired } from "../../../properties/campaigns/processes/tools/installation.ts"
import { kinds, type RealServer } from "./servers.ts"
import { skipWithout } from "../../needs.ts"

describe.each(kinds)("with a server of $name", ({ name, start }) => {
  const started = start()
  if (typeof started === "string" && !apacheIsRequired()) {
    it("has the server", (context) => skipWithout(context, "apache", started))
    return
  }
  let server: RealServer
  let client: Client
  const open = (options?: Parameters<typeof connect>[1]): Promise<Client> => connect(server.connectString, options)
  beforeAll(async () => {
    if (typeof started === "string") throw new Error(started)
    server = await started
    client = await open()
  })
  afterAll(async () => {
    await client.close()
    await server.stop()
  })

  it("creates parents that the client can use, whatever the access control list of the node", async () => {
    await using own = await open()
    await own.addAuth("digest", "bob:secret")
    const readers = { perms: permission.read, scheme: "world", id: "anyone" }
    const { path, stat } = await own.create("/parents/of/reader", "x", { parents: true, acl: [readers] })
    expect({ path, length: stat.dataLength }).toEqual({ path: "/parents/of/reader", length: 1 })
    expect((await own.getACL("/parents/of")).acl).toEqual([
      readers,
      { perms: 31, scheme: "digest", id: expect.stringMatching(/^bob:/) as string },
    ])
    await own.create("/parents/of/container/c", "", { parents: true, container: true, acl: [readers] })
    await expect(client.create("/parents/of/another")).rejects.toThrow(NoAuth)
    await own.delete("/parents", { recursive: true })
  })

  it("creates, reads, changes and deletes nodes", async () => {
    const before = Date.now() - 60_000
    const { path, stat } = await client.create("/ops/a", "eins", { parents: true })
    expect(path).toBe("/ops/a")
    expect(stat).toMatchObject({ version: 0, dataLength: 4, ephemeralOwner: 0n, mzxid: stat.czxid })
    expect(stat.ctime.getTime()).toBeGreaterThan(before)
    expect(await client.setData("/ops/a", Uint8Array.of(0, 255), { version: 0 })).toMatchObject({ version: 1, czxid: stat.czxid })
    expect([...(await client.getData("/ops/a")).data]).toEqual([0, 255])
    expect(await client.create("/ops/s-", null, { sequential: true })).toMatchObject({ path: "/ops/s-0000000001" })
    expect(await client.create("/ops/e", "", { ephemeral: true })).toMatchObject({ stat: { ephemeralOwner: client.session.id } })
    await client.create("/ops/c", "", { container: true })
    await client.create("/ops/t", "", { ttlMs: 60_000 })
    const { children, stat: above } = await client.getChildren("/ops")
    expect(children.toSorted()).toEqual(["a", "c", "e", "s-0000000001", "t"])
    expect(above).toMatchObject({ numChildren: 5, cversion: 5 })
    expect(await client.ask({ _tag: "getAllChildrenNumber", path: "/ops" })).toMatchObject({ totalNumber: 5 })
    await client.sync("/ops")
    await client.delete("/ops", { recursive: true })
    expect(await client.exists("/ops")).toBeNull()
  })

  it("fails with the error class of each error code", async () => {
    await client.create("/wrong/e", "", { parents: true, ephemeral: true })
    await expect(client.create("/wrong")).rejects.toBeInstanceOf(NodeExists)
    await expect(client.create("/no/where")).rejects.toMatchObject({
      _tag: "NoNode",
      path: "/no/where",
      operation: "create",
      mayBeDone: false,
    })
    await expect(client.getData("/nothing")).rejects.toBeInstanceOf(NoNode)
    await expect(client.delete("/wrong")).rejects.toBeInstanceOf(NotEmpty)
    await expect(client.setData("/wrong", "", { version: 7 })).rejects.toBeInstanceOf(BadVersion)
    await expect(client.create("/wrong/e/f")).rejects.toBeInstanceOf(NoChildrenForEphemerals)
    await expect(client.setACL("/wrong", [])).rejects.toBeInstanceOf(InvalidACL)
  })

  it("executes all parts of a transaction or none", async () => {
    const parts = [
      { _tag: "create", path: "/multi" },
      { _tag: "setData", path: "/multi", data: "x" },
      { _tag: "check", path: "/multi", version: 1 },
      { _tag: "create", path: "/multi/s-", sequential: true },
    ] as const
    await expect(client.multi([...parts, { _tag: "delete", path: "/nothing" }])).rejects.toMatchObject({
      _tag: "NoNode",
      path: "/nothing",
      operation: "multi, part 5 of 5: delete",
    })
    expect(await client.exists("/multi")).toBeNull()
    const results = await client.multi(parts)
    expect(results.map(({ path }) => path)).toEqual(["/multi", undefined, undefined, "/multi/s-0000000000"])
    expect(results[1]?.stat).toMatchObject({ version: 1 })
    const reads = {
      _tag: "multiRead",
      operations: [
        { _tag: "getData", path: "/multi", watch: false },
        { _tag: "getChildren", path: "/no", watch: false },
      ],
    } as const
    const { results: read } = await client.ask(reads)
    expect(read).toMatchObject([{ _tag: "getData" }, { _tag: "error", err: -101 }])
  })

  it("authenticates the client again after a reconnection", async () => {
    const bob = await open({ sessionTimeoutMs: 2000 })
    await bob.addAuth("digest", "bob:secret")
    const own = [{ perms: permission.read | permission.admin, scheme: "auth", id: "" }]
    await bob.create("/bobs", "x", { acl: own })
    await expect(client.getData("/bobs")).rejects.toBeInstanceOf(NoAuth)
    expect((await bob.getACL("/bobs")).acl).toMatchObject([{ scheme: "digest", id: expect.stringMatching(/^bob:/) as unknown }])
    // Another client resumes the session, so the server closes the connection of the first one, which then resumes it again.
    const thief = await open({ session: bob.session })
    await thief.close({ timeoutMs: 0 })
    expect((await bob.getData("/bobs")).data.toString()).toBe("x")
    await bob.setACL("/bobs", openAcl)
    expect((await client.getData("/bobs")).data.toString()).toBe("x")
    await bob.close()
  })

  it("reports changes by one-shot and persistent watches", async () => {
    await client.create("/seen/a", "", { parents: true })
    const [{ changed: data }, { changed: children }, { changed: created }] = await Promise.all([
      client.getData("/seen/a", { watch: true }),
      client.getChildren("/seen", { watch: true }),
      client.exists("/seen/b", { watch: true }),
    ])
    const told: string[] = []
    const watch = await client.watch("/seen", ({ type, path }) => void told.push(`${type} ${path}`), { recursive: true })
    await client.setData("/seen/a", "x")
    await client.create("/seen/b")
    await client.create("/seen/b/c")
    expect(await Promise.all([data, children, created])).toEqual([
      { type: "dataChanged", path: "/seen/a" },
      { type: "childrenChanged", path: "/seen" },
      { type: "created", path: "/seen/b" },
    ])
    await watch.stop()
    await client.delete("/seen", { recursive: true })
    expect(told).toEqual(["dataChanged /seen/a", "created /seen/b", "created /seen/b/c"])
  })

  it("reports an expired session after another client has closed it", async () => {
    const first = await open()
    const second = await open({ session: first.session })
    // The first client may have resumed the session. Without a time limit, close() would then continue in the background.
    await second.close({ timeoutMs: 20_000 })
    await expect(first.sync()).rejects.toBeInstanceOf(SessionExpired)
    expect(first.state).toBe("expired")
  })

  it("handles recipes, and many simultaneous requests", async () => {
    const others = await Promise.all([open(), open()])
    const counters = others.map((other) => counter(other, "/recipes/count"))
    await Promise.all(counters.flatMap((one) => Array.from({ length: 10 }, () => one.add(1))))
    expect(await counter(client, "/recipes/count").value()).toBe(20n)
    const hold = await lock(client, "/recipes/lock")
    const waiting = others.map((other) => lock(other, "/recipes/lock"))
    // Once this is answered, the lease has compared its token with the node.
    await client.sync()
    expect(hold.lost.aborted).toBe(false)
    await hold.release()
    // The order of arrival is random.
    await Promise.all(waiting.map(async (next) => (await next).release()))
    const tasks = queue(client, "/recipes/queue")
    await Promise.all(Array.from({ length: 10 }, (_, task) => tasks.put(String(task))))
    const taken = await Promise.all(others.flatMap((other) => Array.from({ length: 5 }, () => queue(other, "/recipes/queue").take())))
    expect(taken.map(Number).toSorted((a, b) => a - b)).toEqual(Array.from({ length: 10 }, (_, task) => task))
    await client.create("/many")
    // With more than 1000 outstanding requests, servers stop reading for a while. Only zoocheck is tested with that many.
    const count = name === "zoocheck" ? 2000 : 900
    await Promise.all(Array.from({ length: count }, (_, index) => client.create(`/many/${index}`, "x".repeat(100))))
    const { children } = await client.getChildren("/many")
    expect(children).toHaveLength(count)
    await client.delete("/many", { recursive: true })
    await Promise.all(others.map((other) => other.close()))
  })
})

describe("without a server", () => {
  it("connect() fails with the last error of each server", async () => {
    const connecting = connect("127.0.0.1:1,localhost:2", { connectTimeoutMs: 2000 })
    await expect(connecting).rejects.toBeInstanceOf(ConnectionLoss)
    await expect(connecting).rejects.toThrow(/no server created a session within 2000 ms: .*127\.0\.0\.1:1: connect ECONNREFUSED/)
  })
})
