/** The reports of real servers about learners whose role differs from the leader's list. */
import { expect, it, onTestFinished } from "vitest"
import { freePorts } from "../../properties/campaigns/processes/real/ports.ts"
import { ask } from "../../src/audit/live/clients/status.ts"
import { parseSrvr } from "../../src/server/administration/srvr.ts"
import { growing } from "./growing.ts"

const eventually = <A>(value: () => A | Promise<A>) => expect.poll(value, { timeout: 120_000 })

/** Servers 1 to 3 list server 4 in the first role, or not at all. Server 4 lists itself in the second one. */
const ensembleWith = async (listed: "participant" | "observer" | undefined, own: "participant" | "observer", isDynamic: boolean) => {
  const servers = await growing(4, [`reconfigEnabled=${isDynamic}`])
  onTestFinished(servers.stop)
  for (const id of [1, 2, 3]) await servers.start(id, [1, 2, 3, ...(listed === undefined ? [] : [servers.line(4, listed)])])
  await servers.start(4, [1, 2, 3, servers.line(4, own)])
  for (const id of [1, 2, 3, 4]) await servers.serves(id, /./)
  const leader = await servers.leads(1, 2, 3)
  const word = (id: number, text: string): Promise<string> => ask(Number(servers.line(id).split(":").at(-1)), text)
  const learners = async () =>
    (await word(leader, "mntr"))
      .match(/(?<=^zk_synced_)\w+\t\d+$/gm)
      ?.join(", ")
      .replaceAll("\t", " ")
  return { servers, leader, follower: (leader % 3) + 1, word, learners }
}

it("names an observer that the others count as a voter", async () => {
  const { servers, leader, follower, word } = await ensembleWith("participant", "observer", false)
  const conflict =
    "server 4 lists itself as an observer, but this server lists it as a participant; give all servers the same server.N lines"
  for (const id of [1, 2, 3]) await eventually(() => servers.log(id)).toContain(conflict)
  await eventually(() => servers.log(4)).toContain(
    `server ${leader} lists server 4 as a participant, but this server lists it as an observer`,
  )
  for (const id of [leader, follower])
    await eventually(() => word(id, "okts")).toMatch(
      /^no: .*, because server 4 is an observer, but the leader lists it as a participant; give /,
    )
  await eventually(() => word(4, "okts")).toMatch(/^yes: /)

  const before = servers.log(leader).length
  await servers.kill(follower)
  await eventually(() => servers.log(leader).slice(before)).toMatch(/fails again as leader[^:]*: server 4 lists itself as an observer/)
})

// Server 4 borrows the others' list if they have a leader before it starts, and then really votes.
it("with reconfigEnabled, ok-to-stop answers by the role in which such a server serves", async () => {
  const { leader, word } = await ensembleWith("participant", "observer", true)
  const answers = async () => `${parseSrvr(await word(4, "srvr"))?.mode} ${await word(leader, "okts")}`
  await eventually(answers).toMatch(/^follower yes: |^observer no: .*, because server 4 is an observer, but the leader lists it/)
})

it("names a participant that the others take for an observer", async () => {
  const { servers, leader, word, learners } = await ensembleWith("observer", "participant", false)
  const conflict = "server 4 lists itself as a participant, but this server lists it as an observer"
  await eventually(() => servers.log(leader)).toContain(conflict)
  await eventually(() => word(leader, "okts")).toMatch(new RegExp(`^yes: .*; ${conflict}`))
  await eventually(learners).toBe("followers 3, non_voting_followers 1, observers 0")
})

it("counts a server that joins as a non-voting follower, and reports no conflict while reconfigurations change its role", async () => {
  const { servers, leader, learners } = await ensembleWith(undefined, "participant", true)
  await eventually(learners).toBe("followers 3, non_voting_followers 1, observers 0")
  const client = await servers.client(leader)
  await servers.change(client, { add: servers.line(4, "observer") })
  await eventually(learners).toBe("followers 2, non_voting_followers 0, observers 1")
  await servers.change(client, { add: servers.line(4, "participant") })
  await eventually(learners).toBe("followers 3, non_voting_followers 0, observers 0")
  for (const id of [1, 2, 3, 4]) expect(servers.log(id)).not.toContain("but this server lists")
})

it("says in zabstate that a follower votes only while it is a member", async () => {
  const [port] = await freePorts(1)
  const servers = await growing(4)
  onTestFinished(servers.stop)
  for (const id of [1, 2, 3]) await servers.start(id, [1, 2, 3])
  const client = await servers.client(await servers.leads(1, 2, 3))
  await servers.start(4, ["admin.enableServer=true", "admin.serverAddress=127.0.0.1", `admin.serverPort=${port}`, 1, 2, 3, 4])
  const state = async (): Promise<unknown> => (await fetch(`http://127.0.0.1:${port}/commands/zabstate`)).json()
  await eventually(state).toMatchObject({ zabstate: "broadcast", voting: false })
  await servers.change(client, { add: servers.line(4) })
  await eventually(state).toMatchObject({ zabstate: "broadcast", voting: true })
  await servers.change(client, { remove: "4" })
  await eventually(state).toMatchObject({ zabstate: "broadcast", voting: false })
})
