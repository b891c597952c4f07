/** Processes of an ensemble whose leader ends while the clients of the other servers write. */
import { expect, it, onTestFinished } from "vitest"
import { openEnsemble } from "../../../properties/processes/real/ensemble.ts"
import { connect } from "../../../src/client/index.ts"

/** A tick is longer than any election on a busy machine, so no server stops holding its connections. */
const settings = { tickTime: 60_000, initLimit: 5, syncLimit: 5 }

const started = async (more = {}) => {
  const options = { participants: 3, observers: 1, clientGroups: 0, skipsFlushes: false }
  const ensemble = await openEnsemble(options, { settings: { ...settings, ...more }, recordsFlushes: false })
  onTestFinished(() => ensemble.close(false))
  for (const { process } of ensemble.members) process.start()
  const leader = await ensemble.untilServing([1, 2, 3, 4])
  const states: string[] = []
  const clients = await Promise.all(
    ensemble.members
      .filter(({ id }) => id !== leader)
      .map(async ({ clientPort }) => {
        const client = await connect(`127.0.0.1:${clientPort}`, { connectTimeoutMs: 60_000 })
        onTestFinished(() => client.close().catch(() => undefined))
        // The answer comes after the server has learned that its leader records the moves of sessions.
        await client.create(`/${clientPort}`)
        client.onState((state) => void states.push(state))
        return client
      }),
  )
  return { leader: ensemble.members[leader - 1]!.process, clients, states }
}

it.each(["kill", "stop"] as const)("no client of another server notices a %s of the leader, and each write is made once", async (end) => {
  const { leader, clients, states } = await started()
  await clients[0]!.create("/all")
  let hasEnded = false
  const write = async (client: (typeof clients)[number]): Promise<readonly string[]> => {
    const paths: string[] = []
    for (let left = 20; left > 0; left -= hasEnded ? 1 : 0) paths.push((await client.create("/all/n", null, { sequential: true })).path)
    return paths
  }
  const writing = Promise.all(clients.flatMap((client) => [write(client), write(client)]))
  await clients[0]!.create("/begun")
  await leader[end]()
  hasEnded = true
  const written = (await writing).flat()
  await clients[0]!.sync("/")
  const { children } = await clients[0]!.getChildren("/all")
  expect(children.map((name) => `/all/${name}`).toSorted()).toEqual(written.toSorted())
  expect(states).toEqual([])
})

it("keepConnections=false disconnects them, as ZooKeeper does", async () => {
  const { leader, states } = await started({ keepConnections: false })
  await leader.kill()
  await expect.poll(() => states.filter((state) => state === "connecting").length, { timeout: 60_000 }).toBeGreaterThanOrEqual(3)
})
