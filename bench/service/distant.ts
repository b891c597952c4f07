/** Three servers in different zones or regions. The client is next to the server at which it writes. */
import { once } from "node:events"
import { Worker } from "node:worker_threads"
import { type Cluster, startMixed } from "../../properties/campaigns/processes/tools/cluster.ts"
import { closeSession, openSession, type Session } from "../../properties/campaigns/processes/tools/connection.ts"
import type { Product } from "../../properties/campaigns/processes/tools/product.ts"
import type { Request } from "../../src/request/request.ts"
import { requestFrame } from "../../src/testing/frames.ts"
import { percentile } from "../statistics.ts"
import { latenciesAt, learnerOf, loads } from "./load.ts"
import type { Step } from "./measured.ts"
import { distantNames } from "./rows.ts"

/** The relay in front of each quorum port and client port. */
const relays = new Map<number, number>()
const relayOf = (port: number): number => relays.get(port) as number

/** Starts three servers that reach each other's quorum ports with this round-trip time. */
export const startDistant = async (product: Product, roundTripMs: number): Promise<Cluster> => {
  let thread: Worker | undefined
  const cluster = await startMixed([product, product, product], {
    route: async (servers) => {
      const targets = servers.flatMap(({ quorumPort, clientPort }) => [quorumPort, clientPort])
      thread = new Worker(new URL("relay-thread.ts", import.meta.url), { workerData: { targets, delayMs: roundTripMs / 2 } })
      const [ports] = (await once(thread, "message")) as [readonly number[]]
      thread.unref()
      for (const [at, target] of targets.entries()) relays.set(target, ports[at] as number)
      return (from, to) => {
        const server = servers.find(({ id }) => id === to && id !== from)
        return server && { quorum: relayOf(server.quorumPort), election: server.electionPort }
      }
    },
  })
  return { ...cluster, stop: () => cluster.stop().finally(() => void thread?.terminate()) }
}

/** The zxid follows the length and the xid of a response. */
const zxidOffset = 8

/** Sends a request, and returns the last zxid that the server had applied when it responded. */
const zxidAfter = (session: Session, request: Request): Promise<bigint> =>
  new Promise((resolve, reject) => {
    session.onAnswer = (_xid, err, bytes, from) =>
      err === 0 ? resolve(bytes.readBigInt64BE(from + zxidOffset)) : reject(new Error(`error ${err}`))
    session.onEnd = () => reject(new Error("the connection has ended"))
    session.send(requestFrame(1, request))
  })

/** Writes at a follower, and then reads at once in both other zones. Returns the percentages of reads that miss the write. */
const staleReads = async (cluster: Cluster, count: number): Promise<readonly number[]> => {
  const [leader, follower] = [await cluster.leader(), await learnerOf(cluster)]
  const others = [leader, ...cluster.ports.filter((port) => port !== leader && port !== follower)]
  const writer = await openSession(follower)
  const readers = await Promise.all(others.map((port) => openSession(relayOf(port))))
  let stale = readers.map(() => 0)
  for (let number = 0; number < count; number += 1) {
    const written = await zxidAfter(writer, loads.set(0, number))
    const seen = await Promise.all(readers.map((reader) => zxidAfter(reader, loads.get(0, 0))))
    stale = stale.map((sum, at) => sum + Number((seen[at] as bigint) < written))
  }
  await Promise.all([writer, ...readers].map(closeSession))
  return stale.map((sum) => (100 * sum) / count)
}

/** The loads, each for about a second. */
export const distantSteps = (roundTripMs: number, requests: number): readonly Step[] => {
  const names = distantNames(roundTripMs)
  const count = Math.min(requests, Math.max(20, 400 / roundTripMs))
  const writes = (name: string, portOf: (cluster: Cluster) => Promise<number>): Step => ({
    load: "single writes",
    run: async (cluster) => new Map([[name, percentile(await latenciesAt(await portOf(cluster), count, "set"), 0.5)]]),
  })
  return [
    writes(names.follower, learnerOf),
    writes(names.leader, (cluster) => cluster.leader()),
    {
      load: "reads after writes",
      run: async (cluster) => new Map((await staleReads(cluster, count)).map((percent, at) => [names.stale[at] as string, percent])),
    },
  ]
}
