/** An ensemble of real processes survives the loss of its leader. */
import { expect, it } from "vitest"
import { connect } from "../src/client/index.ts"
import { ensemble } from "../src/testing/index.ts"

const patient = { sessionTimeoutMs: 60_000, connectTimeoutMs: 120_000 }

it("three servers elect another leader after a kill, and all of them keep every acknowledged write", async () => {
  await using servers = await ensemble(3)
  const names: string[] = []
  const write = async (id: number): Promise<void> => {
    await using client = await connect(servers.servers.find((server) => server.id === id)!.connectString, patient)
    const added = Array.from({ length: 20 }, (_, at) => `n${names.length + at}`)
    await Promise.all(added.map((name) => client.create(`/${name}`, name)))
    names.push(...added)
  }

  await write(await servers.leader())
  const killed = await servers.kill("leader")
  const successor = await servers.leader()
  expect(successor).not.toBe(killed)
  await write(successor)
  await servers.start(killed)

  for (const { connectString } of servers.servers) {
    await using client = await connect(connectString, patient)
    await client.sync("/")
    const stored = await Promise.all(names.map(async (name) => (await client.getData(`/${name}`)).data.toString()))
    expect(stored).toEqual(names)
  }
})
