/** Processes of an ensemble whose leader gets SIGTERM while clients write. */
import { setTimeout as sleep } from "node:timers/promises"
import { afterEach, describe, expect, it } from "vitest"
import { openEnsemble, type ProcessEnsemble } from "../../properties/campaigns/processes/real/ensemble.ts"
import { startWriter } from "../../properties/campaigns/processes/tools/writer.ts"
import { type Client, connect, ConnectionLoss } from "../../src/client/index.ts"

const open: (() => Promise<void>)[] = []

afterEach(async () => {
  for (const close of open.splice(0).reverse()) await close()
})

/** Starts three servers with this tickTime. The limits are longer than the defaults, so that a busy machine ends no role and no session. */
const started = async (tickTime: number): Promise<{ readonly ensemble: ProcessEnsemble; readonly leader: number }> => {
  const options = { participants: 3, observers: 0, clientGroups: 0, skipsFlushes: false }
  const settings = { tickTime, initLimit: 60, syncLimit: 60, minSessionTimeout: 60_000, maxSessionTimeout: 60_000 }
  const ensemble = await openEnsemble(options, { settings, recordsFlushes: false })
  open.push(() => ensemble.close(false))
  for (const { process } of ensemble.members) process.start()
  return { ensemble, leader: await ensemble.untilServing([1, 2, 3]) }
}

const clientOf = async ({ members }: ProcessEnsemble, id: number): Promise<Client> => {
  const client = await connect(`127.0.0.1:${members[id - 1]?.clientPort}`, { connectTimeoutMs: 60_000 })
  open.push(() => client.close().catch(() => undefined))
  return client
}

/** The zxids with which the followers propose themselves after the loss of their leader. */
const votedZxids = (log: readonly string[]): readonly string[] =>
  log.flatMap((line) => /LOOKING .* zxid=(0x\w+): lost its leader/.exec(line)?.[1] ?? [])

/** Starts 20 writers, which end when the connection is lost. `nodes` has the names of the acknowledged nodes. */
const startWriters = (client: Client, name: string) =>
  Array.from({ length: 20 }, (_, writer) => {
    const nodeOf = (number: number): string => `${name}-${writer}-${number}`
    const onFailure = (error: unknown): boolean => {
      expect(error).toBeInstanceOf(ConnectionLoss)
      return false
    }
    const { acknowledged, stop } = startWriter({ write: (number) => client.create(`/${nodeOf(number)}`), onFailure })
    return { stop, nodes: () => acknowledged.map(nodeOf) }
  })

describe("a leader that gets SIGTERM while clients of all servers write", () => {
  it("answers every write that it has accepted, and leaves followers with equal histories", async () => {
    const { ensemble, leader } = await started(10_000)
    const clients = await Promise.all([1, 2, 3].map((id) => clientOf(ensemble, id)))
    const writers = clients.flatMap((client, index) => startWriters(client, `client${index + 1}`))
    const acknowledged = (): readonly string[] => writers.flatMap(({ nodes }) => nodes())
    while (acknowledged().length < 500) await sleep(5)
    // A follower can also lose a leader during the first election.
    const linesBefore = ensemble.log.length
    expect(await ensemble.members[leader - 1]?.process.stop()).toBe(0)
    await Promise.all(writers.map(({ stop }) => stop()))
    const [one = 0, other = 0] = [1, 2, 3].filter((id) => id !== leader)
    await ensemble.untilServing([one, other])
    const zxids = votedZxids(ensemble.log.slice(linesBefore))
    expect(zxids).toHaveLength(2)
    expect(new Set(zxids).size).toBe(1)
    // A client can repeat each unanswered write without checking first, because none of them was executed.
    const { children } = await (await clientOf(ensemble, one)).getChildren("/")
    expect(new Set(children.filter((name) => name.startsWith("client")))).toEqual(new Set(acknowledged()))
  })
})

describe("a leader that gets SIGTERM twice while a follower hangs", () => {
  it("names the follower, and ends", async () => {
    const { ensemble, leader } = await started(1000)
    const client = await clientOf(ensemble, leader)
    const [hanging = 0] = [1, 2, 3].filter((id) => id !== leader)
    const { process: follower } = ensemble.members[hanging - 1] ?? {}
    follower?.pause()
    await client.create("/a")
    const { process: stopping } = ensemble.members[leader - 1] ?? {}
    expect(await Promise.all([stopping?.stop(), stopping?.stop()])).toEqual([0, 0])
    expect(ensemble.log.filter((line) => line.startsWith(`${leader}: `)).join("\n")).toMatch(
      new RegExp(`stops, although the last transactions are missing on servers? [\\d, ]*${hanging}`),
    )
    follower?.resume()
  })
})
