/** The large loads of the benchmark `service`: many sessions, servers, bytes or znodes. */
import { setTimeout as sleep } from "node:timers/promises"
import { percentile } from "../statistics.ts"
import { type Cluster, startCluster, startMixed } from "../../properties/campaigns/processes/tools/cluster.ts"
import { sendWord } from "../../properties/campaigns/processes/tools/connection.ts"
import { latencies, measure, prepare } from "./load.ts"
import { type Measured, measureLoads, whileRunning } from "./measured.ts"
import { expiringTimeoutMs, measureBeside } from "./neighbours.ts"
import type { Product } from "../../properties/campaigns/processes/tools/product.ts"
import type { Figures, LargePart } from "./rows.ts"
import { dataWith } from "./snapshots.ts"
import { pings, steadyWrites } from "./steady.ts"

const startWithObserver = (product: Product): Promise<Cluster> =>
  startMixed(
    Array.from({ length: 6 }, () => product),
    { observers: [6] },
  )

/** Two servers with data, and one that `start` starts without data. The default of initLimit is too short for a gigabyte. */
const startWithAbsent = (product: Product, data: string): Promise<Cluster> =>
  startMixed([product, product, product], { data, settings: () => ({ initLimit: 100 }), absent: 1 })

const measureValues = async (cluster: Cluster, count: number): Promise<Figures> => {
  await prepare(cluster)
  const figures = new Map<string, number>()
  const window = 10
  cluster.during("first requests")
  await measure(cluster, "large set", Math.ceil(count / 4), window)
  for (const [name, load, requests] of [
    ["set of 100 KB", "large set", count],
    ["get of 100 KB", "get", 10 * count],
  ] as const) {
    cluster.during(name)
    const { perSecond, cpuMicroseconds } = await measure(cluster, load, requests, window)
    figures.set(`${name}, pipelined`, perSecond)
    figures.set(`${name}, processor time`, cpuMicroseconds)
  }
  cluster.during("single writes")
  const times = await latencies(cluster, Math.ceil(count / 4), "large set")
  figures.set("a single write of 100 KB, p50", percentile(times, 0.5))
  figures.set("a single write of 100 KB, p99", percentile(times, 0.99))
  return figures
}

/** Starts an empty follower while clients write to the other two servers. */
const measureCatchUp = async (cluster: Cluster): Promise<Figures> => {
  await prepare(cluster)
  const [first = 0, second = 0, follower = 0] = cluster.ports
  cluster.during("writes before the catch-up")
  await steadyWrites([first, second], sleep(1000))
  cluster.during("catch-up")
  const starting = cluster.start(follower)
  const times = await steadyWrites([first, second], starting)
  cluster.during("after the catch-up")
  await sleep(2000)
  return new Map([
    ["start of an empty follower to its first session, with 1 GB of data", await starting],
    ["writes during this time, p50", percentile(times, 0.5)],
    ["writes during this time, p99", percentile(times, 0.99)],
    ["writes during this time, longest", Math.max(...times)],
    ["resident memory of the follower afterwards", cluster.residentMiB(follower)],
    ["resident memory of a server that read the data from its disk", cluster.residentMiB(first)],
  ])
}

/** The number of snapshots that a server has written, and the time for all of them in ms. */
const snapshotsOf = async (port: number): Promise<{ readonly count: number; readonly ms: number }> => {
  const text = await sendWord(port, "mntr")
  if (text === "") throw new Error("the server does not answer mntr")
  const valueOf = (key: string): number => Number(new RegExp(`^zk_${key}_snapshottime\\s+(\\S+)$`, "m").exec(text)?.[1] ?? 0)
  return { count: valueOf("cnt"), ms: valueOf("sum") }
}

/** After this number of transactions at the latest, a server writes a snapshot. */
const snapCount = 2000

const startLarge = async (product: Product, nodes: number): Promise<Cluster> =>
  startMixed([product], { data: await dataWith(nodes), settings: () => ({ snapCount, "4lw.commands.whitelist": "srvr,mntr" }) })

const measureTree = async (cluster: Cluster): Promise<Figures> => {
  const resident = cluster.residentMiB()
  await prepare(cluster)
  const port = cluster.ports[0] as number
  const before = await snapshotsOf(port)
  cluster.during("snapshot")
  const nextSnapshot = async () => {
    for (;;) {
      const { count, ms } = await snapshotsOf(port)
      if (count > before.count) return (ms - before.ms) / (count - before.count)
      await sleep(100)
    }
  }
  const writing = nextSnapshot()
  const times = await steadyWrites(cluster.ports, writing)
  return new Map([
    ["restart with 10,000,000 znodes", cluster.startedMs],
    ["resident memory with 10,000,000 znodes", resident],
    ["snapshot of 10,000,000 znodes", await writing],
    ["writes during the snapshot, p99", percentile(times, 0.99)],
    ["writes during the snapshot, longest", Math.max(...times)],
  ])
}

/** Measures a part with a large load, of which `share` is the size: 1 for the complete load. */
export const measureLargePart = async (part: LargePart, product: Product, requests: number, share: number): Promise<Measured> => {
  const sized = (count: number): number => Math.ceil(count * share)
  switch (part) {
    case "pings":
      return whileRunning(startCluster(product, 3), async (cluster) => {
        cluster.during("10,000 sessions")
        const { residentMiB, processorMs, times } = await pings(cluster, sized(10_000), Math.max(1, 20 * share))
        return new Map([
          ["10,000 sessions that ping: resident memory", residentMiB],
          ["10,000 sessions that ping: processor time in a second", processorMs],
          ["10,000 sessions that ping: answer, p99", percentile(times, 0.99)],
        ])
      })
    case "observer":
      return whileRunning(startWithObserver(product), (cluster) =>
        measureLoads(cluster, "five servers and an observer", sized(requests * 0.3)),
      )
    case "values":
      return whileRunning(startCluster(product, 3), (cluster) => measureValues(cluster, sized(2000)))
    case "catch-up":
      return whileRunning(startWithAbsent(product, await dataWith(sized(1_000_000), 1000)), measureCatchUp)
    case "tree":
      return whileRunning(startLarge(product, sized(10_000_000)), measureTree)
    default: {
      const limited = { settings: () => ({ maxSessionTimeout: expiringTimeoutMs }) }
      const starting = startMixed([product, product, product], part === "mass-expiry" ? limited : {})
      return whileRunning(starting, (cluster) => measureBeside(cluster, part, share))
    }
  }
}
