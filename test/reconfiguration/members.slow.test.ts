/** The members of a running ensemble change: its quorums, its leader, and how other servers find the new members. */
import { afterEach, describe, expect, it } from "vitest"
import { BadArguments, BadVersion, type Client, NewConfigNoQuorum } from "../../src/client/index.ts"
import { retryOnLoss } from "../../src/client/repeat.ts"
import { growing, type Growing } from "./growing.ts"

let servers: Growing | undefined
afterEach(async () => {
  await servers?.stop()
  servers = undefined
})

/** Starts three members, and connects a client. */
const three = async (most: number): Promise<{ readonly all: Growing; readonly client: Client }> => {
  const all = (servers = await growing(most))
  await Promise.all([1, 2, 3].map((id) => all.start(id, [1, 2, 3])))
  await Promise.all([1, 2, 3].map((id) => all.serves(id, /leader|follower/)))
  return { all, client: await all.client(1, 2, 3) }
}

/** The leader among the first three, and the others. */
const rolesOf = async ({ leads }: Growing): Promise<{ readonly leader: number; readonly others: readonly number[] }> => {
  const leader = await leads(1, 2, 3)
  return { leader, others: [1, 2, 3].filter((id) => id !== leader) }
}

const idsIn = (text: string): readonly number[] => Array.from(text.matchAll(/^server\.(\d+)=/gm), ([, id]) => Number(id))

describe("reconfiguration", () => {
  it("replaces a failed member, and removes the leader", async () => {
    const { all, client } = await three(4)
    const { leader, others } = await rolesOf(all)
    const [dying = 0, staying = 0] = others
    // Until it becomes a member, it follows without a vote.
    await all.start(4, [1, 2, 3, 4])
    await all.serves(4, "follower")
    expect(idsIn(await all.change(client, { add: all.line(4) }))).toEqual([1, 2, 3, 4])
    expect(idsIn((await client.getData("/zookeeper/config")).data.toString())).toEqual([1, 2, 3, 4])

    // A quorum now needs three of the four members, including the new one.
    await all.kill(dying)
    await client.create("/with-three", "x")
    await all.change(client, { remove: String(dying) })
    await all.change(client, { remove: String(leader) })
    await all.leads(staying, 4)
    // A server that follows another leader closes its connections.
    await retryOnLoss(() => client.sync("/"))
    await client.create("/without-the-leader", "x")
    // The removed server follows without a vote until it is stopped.
    await all.serves(leader, "follower")
    const left = await all.client(leader)
    await left.sync("/")
    expect((await left.getData("/without-the-leader")).data.toString()).toBe("x")
  })

  it("is noticed by a member that was stopped meanwhile, which votes again", async () => {
    const { all, client } = await three(5)
    await all.kill(3)
    for (const [id, gone] of [
      [4, 2],
      [5, undefined],
    ] as const) {
      await all.start(id, [1, 2, 3, id])
      await all.serves(id, "follower")
      await all.change(client, { add: all.line(id) })
      if (gone !== undefined) await all.change(client, { remove: String(gone) })
    }
    await all.kill(2)
    // The configuration file and log of server 3 contain 1, 2 and 3, of which only 1 runs. The present members are 1, 3, 4 and 5.
    await all.start(3, [])
    await all.serves(3, "follower")
    await all.kill(5)
    const rest = await all.client(1, 3, 4)
    await rest.create("/with-three-of-four", "x")
    expect(idsIn((await rest.getData("/zookeeper/config")).data.toString())).toEqual([1, 3, 4, 5])
  })

  it("changes the roles of members, which keep them after a restart", async () => {
    const { all, client } = await three(3)
    const { others } = await rolesOf(all)
    const [changing = 0] = others
    await all.change(client, { add: all.line(changing, "observer") })
    await all.serves(changing, "observer")
    await all.change(client, { add: all.line(changing) })
    await all.serves(changing, "follower")
    const text = await all.change(client, { add: all.line(changing, "observer") })
    await all.serves(changing, "observer")
    // A restart would disconnect clients without a reason.
    for (const id of [1, 2, 3]) expect(all.log(id)).not.toMatch("restarting")

    await Promise.all([1, 2, 3].map(all.kill))
    await Promise.all([1, 2, 3].map((id) => all.start(id, [])))
    await all.serves(changing, "observer")
    const { data } = await (await all.client(changing)).getData("/zookeeper/config")
    expect(data.toString()).toBe(text)
  })

  it("changes the addresses of members, including the leader", async () => {
    const { all } = await three(5)
    const { leader, others } = await rolesOf(all)
    const [staying = 0, moving = 0] = others
    const client = await all.client(staying)
    await client.create("/before", "x")
    await all.change(client, { add: all.line(moving, "participant", 4) })
    await all.serves(4, "follower")
    expect(all.log(moving)).toMatch("addresses changed; restarting")
    expect(await all.modeOf(moving)).toBeUndefined()
    await all.change(client, { add: all.line(leader, "participant", 5) })
    await all.serves(5, /leader|follower/)
    await all.kill(staying)
    await all.leads(4, 5)
    const there = await all.client(4, 5)
    await retryOnLoss(() => there.sync("/"))
    expect((await there.getData("/before")).data.toString()).toBe("x")
  })

  it("is noticed by a member that was stopped while the only other running one got new addresses", async () => {
    const { all } = await three(4)
    await all.kill(1)
    await all.leads(2, 3)
    await all.change(await all.client(2), { add: all.line(3, "participant", 4) })
    await all.serves(4, /leader|follower/)
    await (await all.client(4)).create("/after-the-move", "x")
    await all.kill(2)
    await all.start(1, [])
    await all.serves(1, "follower")
    expect((await (await all.client(1)).getData("/after-the-move")).data.toString()).toBe("x")
  })

  it("has no effect if the request changes nothing or has no quorum", async () => {
    const { all } = await three(5)
    const { leader, others } = await rolesOf(all)
    const [gone = 0] = others
    const client = await all.client(leader)
    const before = (await client.getData("/zookeeper/config")).data.toString()
    const refused = async (change: Parameters<Growing["change"]>[1], error: abstract new (...of: never) => Error, why: RegExp) => {
      await expect(all.change(client, change)).rejects.toBeInstanceOf(error)
      expect(all.log(leader)).toMatch(why)
    }
    await refused({ remove: "2,3" }, BadArguments, /at least 2 participants/)
    await refused({ add: "some thing" }, BadArguments, /refused a reconfiguration: some/)
    await refused({ add: "server.4=127.0.0.1:1:2" }, BadArguments, /server\.4 has no port for clients/)
    await refused({ members: "server.1=x:1:2,color=red" }, BadArguments, /color is not allowed/)
    await refused({ add: all.line(4), version: 7n }, BadVersion, /for version 7 of the configuration, but the current version is 100000000/)
    await all.kill(gone)
    // Before the leader notices the lost connection, it would propose the change, which could then not be committed.
    await expect.poll(() => all.log(leader), { timeout: 60_000 }).toMatch(`the connection with server ${gone} has ended`)
    await refused({ add: all.line(4) }, NewConfigNoQuorum, /no quorum of 1, 2, 3, 4 follows this leader/)
    expect((await client.getData("/zookeeper/config")).data.toString()).toBe(before)
  })
})
