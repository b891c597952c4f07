/** Extends one server to an ensemble of three, with each procedure of ZooKeeper's guide and of Kubernetes operators. */
import { spawnSync } from "node:child_process"
import { join } from "node:path"
import { afterEach, describe, expect, it } from "vitest"
import { NewConfigNoQuorum } from "../../src/client/index.ts"
import { retryOnLoss } from "../../src/client/repeat.ts"
import { growing, type Growing } from "./growing.ts"

let servers: Growing | undefined
afterEach(async () => {
  await servers?.stop()
  servers = undefined
})

/** Adds a server to the ensemble, and waits until it serves clients. */
type Joining = (all: Growing, id: number, change: (request: { add?: string; remove?: string }) => Promise<string>) => Promise<void>

const procedures: Readonly<Record<string, Joining>> = {
  "names itself as a participant": async (all, id) => {
    await all.start(id, [1, 2, 3].slice(0, id))
    await all.serves(id, "follower")
  },
  "names itself as an observer, although the ensemble does not know it": async (all, id) => {
    await all.start(id, [...[1, 2, 3].slice(0, id - 1), all.line(id, "observer")])
    await all.serves(id, "follower")
  },
  "is first added as an observer, then removed, then added as a participant": async (all, id, change) => {
    const members = await change({ add: all.line(id, "observer") })
    await all.start(
      id,
      members.split("\n").filter((line) => !line.startsWith("version=")),
    )
    await all.serves(id, "observer")
    await change({ remove: String(id) })
    await all.serves(id, "follower")
  },
}

describe("one server grows to three if each new server", () => {
  it.each(Object.entries(procedures))("%s", async (_, joins) => {
    const all = (servers = await growing(3, ["standaloneEnabled=false"]))
    await all.start(1, [1])
    await all.serves(1, "leader")
    const client = await all.client(1)
    for (const id of [2, 3]) {
      await client.create(`/before-${id}`, "x")
      await joins(all, id, (request) => all.change(client, request))
      await all.change(client, { add: all.line(id) })
      await all.serves(id, "follower")
    }
    // Two of the three servers are now a majority.
    await all.kill(1)
    const rest = await all.client(2, 3)
    await retryOnLoss(() => rest.sync("/"))
    await rest.create("/without-1", "x")
    expect((await rest.getChildren("/")).children.toSorted()).toEqual(["before-2", "before-3", "without-1", "zookeeper"])
  })

  it("unless its vote is needed while it is an observer; the log then explains the necessary steps", async () => {
    const all = (servers = await growing(2, ["standaloneEnabled=false"]))
    await all.start(1, [1])
    await all.serves(1, "leader")
    const client = await all.client(1)
    await all.change(client, { add: all.line(2, "observer") })
    await all.start(2, [1, all.line(2, "observer")])
    await all.serves(2, "observer")
    await expect(all.change(client, { add: all.line(2) })).rejects.toBeInstanceOf(NewConfigNoQuorum)
    expect(all.log(1)).toMatch("observers cannot acknowledge this change: remove server 2, and then repeat the request")
  })
})

describe("a standalone server", () => {
  it("grows to two and to three servers by changed configuration files", async () => {
    const all = (servers = await growing(3, ["reconfigEnabled=false"]))
    const again = async (id: number, members: readonly number[]): Promise<void> => {
      await all.kill(id)
      all.configure(id, members)
      await all.start(id, members)
    }
    await all.start(1, [1])
    await all.serves(1, "standalone")
    await (await all.client(1)).create("/alone", "x")
    await all.start(2, [1, 2])
    await again(1, [1, 2])
    await all.serves(2, /leader|follower/)
    await all.start(3, [1, 2, all.line(3, "observer")])
    await all.serves(3, "observer")
    await again(3, [1, 2, 3])
    await all.serves(3, "follower")
    for (const id of [2, 1]) {
      await again(id, [1, 2, 3])
      await all.serves(id, /leader|follower/)
    }
    for (const id of [1, 2, 3]) {
      await all.serves(id, /leader|follower/)
      const client = await all.client(id)
      await retryOnLoss(() => client.sync("/"))
      expect((await client.getChildren("/")).children.toSorted()).toEqual(["alone", "zookeeper"])
    }
  })
})

describe("an ensemble that shrank to one server", () => {
  it("grows again with the data of this server, even if the others have older data", async () => {
    const all = (servers = await growing(3, ["reconfigEnabled=false"]))
    const ids = [1, 2, 3]
    const startAll = (started: readonly number[]): Promise<unknown> => Promise.all(started.map((id) => all.start(id, ids)))
    await startAll(ids)
    await (await all.client(...ids)).create("/together", "x")
    const last = await all.leads(...ids)
    // Two followers are a quorum, so even the leader's own log can lack an acknowledged transaction for a moment.
    const isLogged = (): boolean => spawnSync("grep", ["-rq", "/together", join(all.configFile(last), "../data")]).status === 0
    await expect.poll(isLogged, { timeout: 60_000 }).toBe(true)
    const others = ids.filter((id) => id !== last)
    await Promise.all(ids.map(all.kill))
    all.configure(last, [last])
    await all.start(last, [last])
    await all.serves(last, "standalone")
    await (await all.client(last)).create("/alone", "x")
    await startAll(others)
    for (const id of others)
      await expect
        .poll(() => all.log(id), { timeout: 60_000 })
        .toMatch(new RegExp(`server ${last} runs in standalone mode at .* and has newer data`))
    await all.kill(last)
    all.configure(last, ids)
    await all.start(last, ids)
    for (const id of ids) {
      await all.serves(id, /leader|follower/)
      const client = await all.client(id)
      await retryOnLoss(() => client.sync("/"))
      expect((await client.getChildren("/")).children.toSorted()).toEqual(["alone", "together", "zookeeper"])
    }
  })
})

describe("new servers that are a majority", () => {
  it("wait for a standalone server with newer data", async () => {
    const all = (servers = await growing(3, ["reconfigEnabled=false"]))
    await all.start(1, [1])
    await all.serves(1, "standalone")
    await (await all.client(1)).create("/alone", "x")
    await Promise.all([2, 3].map((id) => all.start(id, [1, 2, 3])))
    for (const id of [2, 3])
      await expect.poll(() => all.log(id), { timeout: 60_000 }).toMatch("server 1 runs in standalone mode at 127.0.0.1 port")
    await all.kill(1)
    all.configure(1, [1, 2, 3])
    await all.start(1, [1, 2, 3])
    for (const id of [1, 2, 3]) {
      await all.serves(id, /leader|follower/)
      const client = await all.client(id)
      await retryOnLoss(() => client.sync("/"))
      expect((await client.getChildren("/")).children.toSorted()).toEqual(["alone", "zookeeper"])
    }
  })

  it("begin without a standalone server that is lost for good, after a restart and the consent of an operator", async () => {
    const all = (servers = await growing(3, ["reconfigEnabled=false"]))
    const ids = [1, 2, 3]
    await all.start(1, [1])
    await all.serves(1, "standalone")
    await (await all.client(1)).create("/alone", "x")
    await Promise.all([2, 3].map((id) => all.start(id, ids)))
    for (const id of [2, 3]) await expect.poll(() => all.log(id), { timeout: 60_000 }).toMatch("server 1 runs in standalone mode")
    await all.kill(1)
    for (const id of [2, 3]) {
      expect(await all.modeOf(id)).toBeUndefined()
      await all.kill(id)
      await all.start(id, ids)
    }
    for (const id of [2, 3]) {
      await expect.poll(() => all.log(id), { timeout: 60_000 }).toMatch(/needs all its voters.*; start server 1, or/)
      const { status, stdout } = spawnSync("bin/zkServer.sh", ["continue", all.configFile(id)], { encoding: "utf8" })
      expect([status, stdout]).toEqual([0, expect.stringContaining("The server votes now")])
    }
    await all.leads(2, 3)
  })
})
