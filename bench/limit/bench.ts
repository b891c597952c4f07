/** The benchmark `limit`: compares writes, sessions and watches with the time that Node.js, the disk and the loopback interface need on the same machine. */
import { type ChildProcess, fork } from "node:child_process"
import { once } from "node:events"
import { mkdtempSync, rmSync } from "node:fs"
import { connect, type Socket } from "node:net"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { machineText } from "../machine.ts"
import { linesOf, shown, type Table } from "../page.ts"
import { startCluster } from "../../properties/campaigns/processes/tools/cluster.ts"
import { fanOut, latencies, newSessions, prepare } from "../service/load.ts"
import { zoocheck } from "../../properties/campaigns/processes/tools/product.ts"
import { median } from "../statistics.ts"

export type LimitBench = {
  /** The number of writes of each kind in a round. */
  readonly requests: number
  readonly rounds: number
  readonly json: boolean
}

/** Medians in ms. */
export type Costs = {
  readonly roundTrip: number
  /** A round trip, and a sync before the answer. */
  readonly sync: number
  /** The same with two servers at the same time, until both have answered. */
  readonly twoSyncs: number
  /** A write on three bare servers, which also share the processors and the disk. */
  readonly bareEnsemble: number
  readonly oneServer: number
  readonly threeServers: number
  /** The time for each session that is opened and closed, on three bare servers and on three of zoocheck. */
  readonly bareSession: number
  readonly session: number
  /** The time until 1,000 sessions have a watch event, on a bare server and on one of zoocheck. */
  readonly bareEvents: number
  readonly events: number
}

/** The approximate size of a request that sets 100 bytes of data. The first byte is 1 if the server must sync. */
const request = (isSynced: boolean): Uint8Array => new Uint8Array(140).fill(isSynced ? 1 : 0)

const program = fileURLToPath(new URL("bare.ts", import.meta.url))

/** A process with the bare costs, and its ports. */
type Bare = { readonly child: ChildProcess; readonly writePort: number; readonly leaderPort: number; readonly sessionPort: number }

const startBare = async (path: string, followers: readonly Bare[] = []): Promise<Bare> => {
  const child = fork(program, [path, ...followers.map(({ writePort }) => String(writePort))])
  const [[writePort, leaderPort, sessionPort]] = (await once(child, "message")) as [[number, number, number]]
  return { child, writePort, leaderPort, sessionPort }
}

const connectTo = async (port: number): Promise<Socket> => {
  const socket = connect({ host: "127.0.0.1", port, noDelay: true })
  await once(socket, "connect")
  return socket
}

/** Sends a request to all of these servers, and waits for their answers. Repeats this, and returns the median in ms. */
const measureBare = async (sockets: readonly Socket[], isSynced: boolean, count: number): Promise<number> => {
  const bytes = request(isSynced)
  const times: number[] = []
  for (let number = 0; number < count; number += 1) {
    const began = performance.now()
    await new Promise<void>((resolve) => {
      let missing = sockets.length
      for (const socket of sockets) {
        socket.once("data", () => (missing -= 1) === 0 && resolve())
        socket.write(bytes)
      }
    })
    times.push(performance.now() - began)
  }
  return median(times)
}

/** A write on three servers needs a round trip to the client and one to a follower, while both servers sync. */
export const tableOf = (costs: Costs): Table => {
  const { roundTrip, sync, twoSyncs, bareEnsemble, oneServer, threeServers, bareSession, session, bareEvents, events } = costs
  const rowOf = (name: string, measured: number, bare: number): readonly string[] => [
    name,
    shown(measured),
    shown(bare),
    `${Math.round((1 - bare / measured) * 100)} %`,
  ]
  const partOf = (name: string, bare: number): readonly string[] => [name, "–", shown(bare), "–"]
  return {
    head: ["", "zoocheck, ms", "bare server, ms", "share of zoocheck"],
    rows: [
      rowOf("a write on one server", oneServer, sync),
      rowOf("a write on three servers", threeServers, roundTrip + twoSyncs),
      rowOf("the same, against three bare servers", threeServers, bareEnsemble),
      rowOf("a new session on three servers", session, bareSession),
      rowOf("1,000 watch events on one server", events, bareEvents),
      partOf("a round trip", roundTrip),
      partOf("a round trip with a sync", sync),
      partOf("the same with two servers at once", twoSyncs),
    ],
  }
}

/** Runs the benchmark, and prints the shares. */
export const benchLimit = async ({ requests, rounds, json }: LimitBench): Promise<number> => {
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => process.exit(2))
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-limit-"))
  process.once("exit", () => rmSync(folder, { recursive: true, force: true }))
  const followers = await Promise.all(["first", "second"].map((name) => startBare(join(folder, name))))
  const leader = await startBare(join(folder, "leader"), followers)
  const bare = [...followers, leader]
  const clusters = await Promise.all([1, 3].map((count) => startCluster(zoocheck, count)))
  const sockets = await Promise.all(followers.map(({ writePort }) => connectTo(writePort)))
  const toLeader = await connectTo(leader.leaderPort)
  const ports = bare.map(({ sessionPort }) => sessionPort)
  const lastEventMs = async (servers: { readonly ports: readonly number[] }): Promise<number> =>
    median((await fanOut(servers, 1000, 10)).map((change) => change.lastEventMs))
  const [one, three] = clusters as [(typeof clusters)[0], (typeof clusters)[0]]
  const measured: Costs[] = []
  try {
    await Promise.all(clusters.map(prepare))
    // The first round is the warm-up. All kinds alternate, because the speed of the disk changes.
    for (let round = 0; round <= rounds; round += 1) {
      const costs = {
        roundTrip: await measureBare(sockets.slice(0, 1), false, requests),
        sync: await measureBare(sockets.slice(0, 1), true, requests),
        oneServer: median(await latencies(one, requests)),
        twoSyncs: await measureBare(sockets, true, requests),
        bareEnsemble: await measureBare([toLeader], true, requests),
        threeServers: median(await latencies(three, requests)),
        bareSession: 1000 / (await newSessions({ ports }, requests)),
        session: 1000 / (await newSessions(three, requests)),
        bareEvents: await lastEventMs({ ports: ports.slice(0, 1) }),
        events: await lastEventMs(one),
      }
      if (round > 0) measured.push(costs)
    }
  } finally {
    for (const socket of [...sockets, toLeader]) socket.destroy()
    for (const { child } of bare) child.disconnect()
    await Promise.all(clusters.map((cluster) => cluster.stop()))
  }
  const medianOf = (kind: keyof Costs): number => median(measured.map((costs) => costs[kind]))
  const costs: Costs = {
    roundTrip: medianOf("roundTrip"),
    sync: medianOf("sync"),
    twoSyncs: medianOf("twoSyncs"),
    bareEnsemble: medianOf("bareEnsemble"),
    oneServer: medianOf("oneServer"),
    threeServers: medianOf("threeServers"),
    bareSession: medianOf("bareSession"),
    session: medianOf("session"),
    bareEvents: medianOf("bareEvents"),
    events: medianOf("events"),
  }
  const machine = `${machineText()}, ${rounds} rounds`
  if (json) {
    process.stdout.write(`${JSON.stringify({ machine, ...costs })}\n`)
    return 0
  }
  const table = tableOf(costs)
  process.stdout.write([...linesOf(table), "", machine, ""].join("\n"))
  return 0
}
