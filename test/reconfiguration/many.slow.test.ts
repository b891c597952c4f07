/** A single request changes several participants, as in the examples of ZooKeeper's guide. */
import { afterEach, describe, expect, it } from "vitest"
import { type Client, NewConfigNoQuorum, ReconfigInProgress } from "../../src/client/index.ts"
import { retryOnLoss } from "../../src/client/repeat.ts"
import { type Change, growing, type Growing } from "./growing.ts"

let servers: Growing | undefined
afterEach(async () => {
  await servers?.stop()
  servers = undefined
})

/** Starts an ensemble of these members, and the servers `joining`, which follow it without a vote. */
const ensembleOf = async (members: readonly number[], joining: readonly number[], more: readonly string[] = []): Promise<Growing> => {
  const all = (servers = await growing(Math.max(...members, ...joining), more))
  await Promise.all(members.map((id) => all.start(id, members)))
  await Promise.all(members.map((id) => all.serves(id, /leader|follower/)))
  await Promise.all(joining.map((id) => all.start(id, [...members, id])))
  await Promise.all(joining.map((id) => all.serves(id, "follower")))
  return all
}

const idsIn = (text: string): readonly number[] => Array.from(text.matchAll(/^server\.(\d+)=/gm), ([, id]) => Number(id))

const createLater = (client: Client, path: string): Promise<unknown> => retryOnLoss(() => client.create(path, "x"))

describe("one reconfig request", () => {
  it("changes nothing if the requested members have no quorum, and replaces a member, whether it runs or not", async () => {
    const all = await ensembleOf([1, 2, 3], [4, 5])
    const leader = await all.leads(1, 2, 3)
    const [first = 0, second = 0] = [1, 2, 3].filter((id) => id !== leader)
    const client = await all.client(leader)
    const absent = [leader, 6, 7].map((id) => `server.${id}=127.0.0.1:${id}:1${id};2${id}`).join(",")
    await expect(all.change(client, { members: absent })).rejects.toBeInstanceOf(NewConfigNoQuorum)
    expect(idsIn((await client.getData("/zookeeper/config")).data.toString())).toEqual([1, 2, 3])
    const members = await all.change(client, { remove: String(first), add: all.line(4) })
    expect(idsIn(members)).toEqual([second, leader, 4].toSorted((a, b) => a - b))
    expect((await client.getData("/zookeeper/config")).data.toString()).toBe(members)
    await all.kill(second)
    expect(idsIn(await all.change(client, { remove: String(second), add: all.line(5) }))).toEqual([leader, 4, 5])
    await all.kill(first)
    // Kills one of the three present members. The other two are a quorum.
    await all.kill(leader)
    await createLater(await all.client(4, 5), "/after")
  })

  it("turns one server into an ensemble of three", async () => {
    const all = await ensembleOf([1], [2, 3], ["standaloneEnabled=false"])
    const client = await all.client(1)
    const members = await all.change(client, { members: [1, 2, 3].map((id) => all.line(id)).join(",") })
    expect(idsIn(members)).toEqual([1, 2, 3])
    await all.kill(1)
    await createLater(await all.client(2, 3), "/after")
  })

  it("turns one server into an ensemble of three that listen on every address", async () => {
    const all = (servers = await growing(3, ["standaloneEnabled=false"]))
    const everywhere = (id: number): string => all.line(id).replace("=127.0.0.1:", "=0.0.0.0:")
    await all.start(1, [everywhere(1)])
    await all.serves(1, "leader")
    for (const id of [2, 3]) await all.start(id, [1, everywhere(id)])
    for (const id of [2, 3]) await all.serves(id, "follower")
    const client = await all.client(1)
    await all.change(client, { members: [1, 2, 3].map((id) => all.line(id)).join(",") })
    // No server changes its role or address, so no client is disconnected.
    await client.create("/after", "x")
    for (const id of [1, 2, 3]) expect(all.log(id)).not.toMatch("restarting")
    await all.kill(1)
    await createLater(await all.client(2, 3), "/without-1")
  })

  it("replaces all members, the leader last", async () => {
    const all = await ensembleOf([1, 2, 3], [4, 5, 6])
    const client = await all.client(4)
    await client.create("/before", "x")
    const wanted = [4, 5, 6].map((id) => all.line(id)).join("\n")
    expect(await all.change(client, { members: wanted })).toMatch(wanted)
    await Promise.all([1, 2, 3].map(all.kill))
    await all.leads(4, 5, 6)
    await createLater(await all.client(4, 5, 6), "/after")
  })

  it("gives weights to the members, and removes them again", async () => {
    const all = await ensembleOf([1, 2, 3], [])
    const leader = await all.leads(1, 2, 3)
    const others = [1, 2, 3].filter((id) => id !== leader)
    const client = await all.client(leader)
    const lines = [1, 2, 3].map((id) => all.line(id))
    const weights = [`group.1=1:2:3`, ...[1, 2, 3].map((id) => `weight.${id}=${id === leader ? 3 : 1}`)]
    expect(await all.change(client, { members: [...lines, ...weights].join("\n") })).toMatch([...lines, ...weights].join("\n"))
    // The leader has a greater weight than all others together.
    await Promise.all(others.map(all.kill))
    await client.create("/alone", "x")
    await Promise.all(others.map((id) => all.start(id, [])))
    await Promise.all(others.map((id) => all.serves(id, "follower")))
    expect(await all.change(client, { members: lines.join(",") })).not.toMatch("weight")
    await all.kill(leader)
    await createLater(await all.client(...others), "/without-the-leader")
  })

  it("is completed before the next one begins", async () => {
    const all = await ensembleOf([1, 2, 3], [4, 5, 6])
    const leader = await all.leads(1, 2, 3)
    const [others, staying] = [[1, 2, 3].filter((id) => id !== leader), [leader, 4, 5]]
    const [client, other] = [await all.client(4), await all.client(leader)]
    /** Repeats the request until no other change is in progress. */
    const insistently = async (asking: Client, change: Change): Promise<string> => {
      while (true)
        try {
          return await all.change(asking, change)
        } catch (error) {
          if (!(error instanceof ReconfigInProgress)) throw error
        }
    }
    const large = { remove: others.join(), add: [4, 5].map((id) => all.line(id)).join(",") }
    const texts = await Promise.all([insistently(client, large), insistently(other, { add: all.line(6, "observer") })])
    // Either request may be first. No client sees a configuration from the middle of a change.
    for (const text of texts) expect([[1, 2, 3, 6], staying, [...staying, 6]]).toContainEqual(idsIn(text))
    await other.sync("/")
    expect(idsIn((await other.getData("/zookeeper/config")).data.toString())).toEqual([...staying, 6])
  })
})
