/** The pauses of ordinary writers while another application overloads the servers. */
import { once } from "node:events"
import { setTimeout as sleep } from "node:timers/promises"
import { Worker } from "node:worker_threads"
import { connect, ensurePath } from "../../src/client/index.ts"
import { type MeasuredClient, root, startClient } from "../failover/clients.ts"
import type { Cluster } from "../../properties/campaigns/processes/tools/cluster.ts"
import type { Figures, Neighbour } from "./rows.ts"

/** The timeout of the neighbour's sessions that expire, which the servers must enforce. */
export const expiringTimeoutMs = 10_000

/** The data of neighbour-thread.ts. `share` is 1 for the complete load. */
export type NeighbourPlan = { readonly neighbour: Neighbour; readonly ports: readonly number[]; readonly share: number }

/** Measures two writers on each server. The neighbour has its own thread, so that it delays them only through the servers. */
export const measureBeside = async (cluster: Cluster, neighbour: Neighbour, share: number): Promise<Figures> => {
  const { ports } = cluster
  const first = await connect(`127.0.0.1:${ports[0]}`)
  await ensurePath(first, root)
  await first.close()
  const workerData: NeighbourPlan = { neighbour, ports, share }
  const thread = new Worker(new URL("neighbour-thread.ts", import.meta.url), { workerData })
  const writers: MeasuredClient[] = []
  try {
    await once(thread, "message")
    for (const firstPort of ports)
      for (const sessionTimeoutMs of [4000, 10_000]) {
        const name = `writer-${writers.length}`
        writers.push(await startClient({ kind: "writer", sessionTimeoutMs, intervalMs: 10, name, ports, firstPort, log: () => undefined }))
      }
    await sleep(1000)
    for (const writer of writers) writer.reset()
    cluster.during(neighbour)
    thread.postMessage("begin", [])
    await Promise.race([sleep(neighbour === "mass-expiry" ? expiringTimeoutMs + 6000 : 8000), once(thread, "exit")])
    const effects = writers.map((writer) => writer.effects())
    return new Map([
      [`${neighbour}: longest pause`, Math.max(...effects.map(({ pauseMs }) => pauseMs))],
      [`${neighbour}: disconnections`, effects.reduce((sum, { disconnected }) => sum + disconnected, 0)],
    ])
  } finally {
    await thread.terminate()
    await Promise.all(writers.map((writer) => writer.stop()))
  }
}
