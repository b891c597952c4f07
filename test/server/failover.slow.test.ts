/** Processes of an ensemble whose leader ends while the clients of the other servers write. */
import { existsSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { fileURLToPath } from "node:url"
import { expect, it, onTestFinished } from "vitest"
import { openEnsemble } from "../../properties/campaigns/processes/real/ensemble.ts"
import { connect } from "../../src/client/index.ts"
import { startCommand } from "../cli/zk-server/process.ts"

const script = fileURLToPath(new URL("../../bin/zkServer.sh", import.meta.url))

/** A tick is longer than any election on a busy machine, so no server stops holding its connections. syncLimit is longer than a test. */
const settings = { tickTime: 60_000, initLimit: 5, syncLimit: 10 }

const started = async (more = {}, hasLeaderClient = false) => {
  const layout = { participants: 3, observers: 1, clientGroups: 0, skipsFlushes: false }
  const ensemble = await openEnsemble(layout, { settings: { ...settings, ...more }, recordsFlushes: false })
  onTestFinished(() => ensemble.close(false))
  for (const { process } of ensemble.members) process.start()
  const leader = await ensemble.untilServing([1, 2, 3, 4])
  const states: string[] = []
  const clients = await Promise.all(
    ensemble.members
      .filter(({ id }) => hasLeaderClient || id !== leader)
      .map(async ({ clientPort }) => {
        const client = await connect(`127.0.0.1:${clientPort}`, { connectTimeoutMs: 60_000 })
        onTestFinished(() => client.close().catch(() => undefined))
        // The answer comes after the server has learned that its leader records the moves of sessions.
        await client.create(`/${clientPort}`)
        client.onState((state) => void states.push(state))
        return client
      }),
  )
  const handOver = async (id: number, ...options: readonly string[]) => {
    const { ended, out, err } = startCommand(["hand-over", ...options, join(ensemble.folder, `server-${id}`, "zoo.cfg")], script)
    return { code: await ended, text: (out() + err()).replace(/^Using config.*\n/m, "") }
  }
  return { ensemble, leaderId: leader, leader: ensemble.members[leader - 1]!.process, clients, states, handOver }
}

/** Expects that the clients stay connected during a change of the leader, and that each write is made once. */
const expectUnnoticed = async ({ clients, states }: Awaited<ReturnType<typeof started>>, change: () => unknown): Promise<void> => {
  await clients[0]!.create("/all")
  let hasEnded = false
  const write = async (client: (typeof clients)[number]): Promise<readonly string[]> => {
    const paths: string[] = []
    for (let left = 20; left > 0; left -= hasEnded ? 1 : 0) paths.push((await client.create("/all/n", null, { sequential: true })).path)
    return paths
  }
  const writing = Promise.all(clients.flatMap((client) => [write(client), write(client)]))
  await clients[0]!.create("/begun")
  await change()
  hasEnded = true
  const written = (await writing).flat()
  await clients[0]!.sync("/")
  const { children } = await clients[0]!.getChildren("/all")
  expect(children.map((name) => `/all/${name}`).toSorted()).toEqual(written.toSorted())
  expect(states).toEqual([])
}

it.each(["kill", "stop", "pause"] as const)("no client of another server notices a %s of the leader", async (end) => {
  const all = await started()
  await expectUnnoticed(all, () => all.leader[end]())
})

it("a server forgets a request to hand over that was made before its start", async () => {
  const layout = { participants: 3, observers: 0, clientGroups: 0, skipsFlushes: false }
  const ensemble = await openEnsemble(layout, { settings, recordsFlushes: false })
  onTestFinished(() => ensemble.close(false))
  const requests = ensemble.members.map(({ folder }) => join(dirname(folder), "hand-over"))
  for (const request of requests) writeFileSync(request, "\n")
  for (const { process } of ensemble.members) process.start()
  await ensemble.untilServing([1, 2, 3])
  expect(requests.filter((request) => existsSync(request))).toEqual([])
})

it("hand-over moves the role to the named server, and no client notices it", async () => {
  const all = await started({}, true)
  const { ensemble, leaderId, handOver } = all
  const next = leaderId === 1 ? 2 : 1
  expect(await handOver(next)).toEqual({ code: 0, text: "This server does not lead.\n" })
  expect(await handOver(leaderId, "--to", "4")).toEqual({ code: 1, text: expect.stringContaining("server 4 is no participant") })
  await expectUnnoticed(all, async () => {
    expect(await handOver(leaderId, "--to", String(next))).toEqual({ code: 0, text: "This server follows the next leader now.\n" })
  })
  expect(await ensemble.untilServing([1, 2, 3, 4])).toBe(next)
})

it("keepConnections=false disconnects them, as ZooKeeper does", async () => {
  const { leader, states } = await started({ keepConnections: false })
  await leader.kill()
  await expect.poll(() => states.filter((state) => state === "connecting").length, { timeout: 60_000 }).toBeGreaterThanOrEqual(3)
})
