/** A standalone Apache ZooKeeper and an ensemble with zoocheck, which receive the same requests. */
import { join } from "node:path"
import { isDeepStrictEqual } from "node:util"
import { startMixed } from "../../../bench/service/cluster.ts"
import { apache, type Product, zoocheck } from "../../../bench/service/product.ts"
import type { Step } from "../../../src/audit/answers/cases.ts"
import { ask } from "../../../src/audit/live/clients/status.ts"
import { treeOf } from "../../rounds/disks.ts"
import { openAcl } from "../../../src/tree/acl.ts"
import type { Request } from "../../../src/request/request.ts"
import { type Answer, difference } from "../../../src/audit/answers/answers.ts"
import { connectionTo, playerAt } from "../../../src/audit/answers/player.ts"
import { before39, withoutNullAcls } from "./requests.ts"

/** True for releases before 3.9. */
const isBefore39 = async (port: number): Promise<boolean> => {
  const [, major = "0", minor = "0"] = /^Zookeeper version: (\d+)\.(\d+)/m.exec(await ask(port, "srvr")) ?? []
  return Number(major) < 3 || (Number(major) === 3 && Number(minor) < 9)
}

/**
 * Properties of all servers. They disable the deletion of containers and TTL nodes, because it happens at different times. There is no power
 * loss, so Apache's servers need not flush their logs. Small logs are read faster at the end.
 */
const common = ["-Dznode.container.checkIntervalMs=2000000000", "-Dzookeeper.forceSync=no", "-Dzookeeper.preAllocSize=64"]

/** Options for a fast start. With the default of 100 ms between its attempts, a follower can give up before a slow leader listens. */
const fastStart = ["-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Dzookeeper.leaderConnectDelayDuringRetryMs=1000"]

/** A difference: its step, all answers of both servers in this step, and the index of the first answer that differs. */
export type Difference = {
  readonly step: Step
  readonly apache: readonly Answer[]
  readonly zoocheck: readonly Answer[]
  readonly at: number
}

export type Pair = Awaited<ReturnType<typeof startPair>>

const faultOf = (dataDir: string): string | undefined => {
  const found = treeOf(join(dataDir, "version-2"))
  return "refused" in found ? found.refused : undefined
}

/** The ensembles that are compared with the standalone Apache ZooKeeper. */
const ensembles = {
  alone: ["zoocheck"],
  /** The clients connect to the first server of each ensemble. */
  follower: ["zoocheck", "Apache", "Apache"],
  leader: ["Apache", "zoocheck", "zoocheck"],
} as const

/** The role of zoocheck: it serves the clients alone or as a follower, or it leads the Apache server that serves them. */
export type Role = keyof typeof ensembles

export const roles = Object.keys(ensembles) as readonly Role[]

/** The address of a server. */
const at = (port: number) => ({ host: "127.0.0.1", port })

const counterOf = async (port: number): Promise<number> => {
  const zxid = /^Zxid: (0x[0-9a-f]+)$/m.exec(await ask(port, "srvr"))?.[1] ?? "0"
  return Number(BigInt(zxid) & 0xffffffffn)
}

/**
 * Restores the initial distance between the transaction counters of both servers, so that the zxids of existing nodes stay comparable.
 * After a known difference, one server can have logged a failed request that the other has not logged.
 */
const align = async (ports: readonly number[], distance: number): Promise<void> => {
  const [one = 0, other = 0] = await Promise.all(ports.map(counterOf))
  const missing = one - other - distance
  for (const [index, port] of ports.entries()) {
    const connection = await connectionTo(at(port))
    const count = Math.max(0, index === 0 ? -missing : missing)
    // The node exists already, so the request fails. The failure is logged, and increases the counter.
    const request: Request = { _tag: "create", path: "/r1", data: null, acl: openAcl, flags: 0, ttl: -1n }
    connection?.ask(1, [...Array.from({ length: count }, () => request), { _tag: "closeSession" }])
    await connection?.heard()
  }
}

/** True if the last step restores watches, and the run has set a list that may forbid reading. Before 3.9.6, Apache's servers do not check it. */
const restoresRestrictedWatches = (steps: readonly Step[]): boolean => {
  const all = steps.flatMap(({ requests }) => requests.flatMap((one): readonly object[] => (one._tag === "multi" ? one.operations : [one])))
  const isRestricted = all.some((one) => "acl" in one && !isDeepStrictEqual(one.acl, openAcl))
  return isRestricted && steps.at(-1)?.requests.some(({ _tag }) => _tag === "setWatches") === true
}

/** Starts all servers. `properties` are Java properties for zoocheck. @throws Error if Apache ZooKeeper is not installed, or if a server does not start */
export const startPair = async (role: Role, properties: readonly string[] = []) => {
  const found = apache()
  if (typeof found === "string") throw new Error(found)
  const products: Readonly<Record<"Apache" | "zoocheck", Product>> = {
    Apache: { ...found, arguments: (config) => [...fastStart, ...common, ...found.arguments(config)] },
    zoocheck: {
      ...zoocheck,
      program: "env",
      arguments: (config) => [`SERVER_JVMFLAGS=${[...common, ...properties].join(" ")}`, zoocheck.program, ...zoocheck.arguments(config)],
    },
  }
  const theirs = await startMixed([products.Apache])
  const ours = await startMixed(ensembles[role].map((kind) => products[kind])).catch(async (error: unknown) => {
    await theirs.stop()
    throw error
  })
  const clusters = [theirs, ours]
  const unchanged = (steps: readonly Step[]): readonly Step[] => steps
  const asked = (await isBefore39(theirs.ports[0] ?? 0)) ? before39 : role === "alone" ? unchanged : withoutNullAcls
  const askedPorts = clusters.map(({ ports: [own = 0] }) => own)
  const [theirCounter = 0, ourCounter = 0] = await Promise.all(askedPorts.map(counterOf))
  let runs = 0
  return {
    stop: async (): Promise<void> => void (await Promise.all(clusters.map(({ stop }) => stop()))),
    /** Kills all servers. Returns the reason if zoocheck would refuse to start on one of their disks, or if a digest is wrong. */
    readDisk: (): string | undefined => {
      for (const { ports, kill } of clusters) for (const port of ports) kill(port)
      return clusters.flatMap(({ dataDirs }) => dataDirs.map(faultOf)).find((fault) => fault !== undefined)
    },
    /**
     * Creates a root node for the run on both servers, and sends them the steps. The run ends at the first difference. Returns this
     * difference, or only its name if docs/apache.md explains it. Returns undefined if all answers are equal.
     */
    play: async (steps: readonly Step[]): Promise<Difference | string | undefined> => {
      runs += 1
      const players = await Promise.all(askedPorts.map((own) => playerAt(at(own), `/r${runs}`)))
      let different: Difference | string | undefined
      const sent = asked(steps)
      for (const [index, step] of sent.entries()) {
        const [one = [], other = []] = await Promise.all(players.map(({ play }) => play(step)))
        const first = difference(one, other)
        if (first === undefined) continue
        const isWithheld =
          one[first.at]?.isEvent === true && one.length > other.length && restoresRestrictedWatches(sent.slice(0, index + 1))
        different = first.known ??
          (isWithheld ? "setWatches without the permission to read" : undefined) ?? { step, apache: one, zoocheck: other, at: first.at }
        break
      }
      await Promise.all(players.map(({ end }) => end()))
      if (typeof different === "string") await align(askedPorts, theirCounter - ourCounter)
      return different
    },
  }
}
