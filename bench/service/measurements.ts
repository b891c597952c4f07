/** Measures the parts of the benchmark `service`. */
import { percentile } from "../statistics.ts"
import { type Cluster, startCluster } from "../../properties/campaigns/processes/tools/cluster.ts"
import { distantSteps, startDistant } from "./distant.ts"
import { freshnessSteps, startWithDisks } from "./freshness.ts"
import { measureLargePart } from "./large-loads.ts"
import { failOver, fanOut, javaLatencies, latenciesAt, learnerOf, newSessions, prepare } from "./load.ts"
import { loadSteps, type Measured, singleStep, type Step, warmUp, whileRunning } from "./measured.ts"
import type { Product } from "../../properties/campaigns/processes/tools/product.ts"
import { type Figures, isDistant, type LargePart, type RepeatedPart, roundTripsMs, type ServicePart, singleWrites } from "./rows.ts"
import { handshakes, startSecured } from "./secured.ts"
import { dataWith } from "./snapshots.ts"

/** The sizes of the loads. */
export type Sizes = {
  /** The number of requests in each load, except `get` and `mix`, which have four times as many. */
  readonly requests: number
  /** The size of the large loads, in percent. */
  readonly percent: number
}

/** Sessions that are opened and closed, and watches. */
const sessionSteps = (count: number): readonly Step[] => [
  {
    load: "new sessions",
    run: async (cluster) => {
      await newSessions(cluster, Math.ceil(count / 4))
      return new Map([["three servers: new sessions", await newSessions(cluster, count)]])
    },
  },
  {
    load: "set of a node with 1,000 watches",
    run: async (cluster) => {
      const changes = await fanOut(cluster, 1000, 20)
      const middleOf = (time: "lastEventMs" | "answerMs"): number =>
        percentile(
          changes.map((change) => change[time]),
          0.5,
        )
      return new Map([
        ["three servers: set of a node with 1,000 watches, last event", middleOf("lastEventMs")],
        ["three servers: set of a node with 1,000 watches, answer", middleOf("answerMs")],
      ])
    },
  },
]

const handshakeStep = (count: number): Step => ({
  load: "new sessions",
  run: async (cluster) => {
    await handshakes(cluster, Math.ceil(count / 2))
    const { perSecond, cpuMicroseconds } = await handshakes(cluster, count)
    return new Map([
      ["with TLS: processor time of a new session", cpuMicroseconds],
      ["with TLS: new sessions", perSecond],
    ])
  },
})

/** Single writes at each place, for some tenths of a second. */
const singleSteps = (count: number): readonly Step[] =>
  singleWrites.map(({ name, isAtLeader, pauseMs }) => ({
    load: "single writes",
    run: async (cluster) => {
      const port = await (isAtLeader ? cluster.leader() : learnerOf(cluster))
      const times = await latenciesAt(port, Math.min(count, pauseMs > 0 ? 20 : 200), "set", pauseMs)
      return new Map([[name, percentile(times, 0.5)]])
    },
  }))

/** The first requests of a part. Pipelined ones share their flushes, so they leave much of a single write's code uncompiled. */
export const warmUpOf = (part: ServicePart, requests: number): Step => {
  if (part === "freshness") return warmUpOf("zones", requests)
  if (part !== "single" && !isDistant(part)) return warmUp(requests)
  const count = Math.ceil(requests / 4 / (isDistant(part) ? 2 * roundTripsMs[part] : 1))
  return {
    load: "first requests",
    run: async (cluster) => {
      await prepare(cluster)
      for (const port of [await cluster.leader(), await learnerOf(cluster)]) await latenciesAt(port, count, "set")
      return new Map()
    },
  }
}

/** The loads of the parts that can be measured again and again on the same servers. */
export const stepsOf = (part: RepeatedPart, requests: number): readonly Step[] => {
  if (part === "single") return singleSteps(requests)
  if (isDistant(part)) return distantSteps(roundTripsMs[part], requests)
  if (part === "freshness") return freshnessSteps(requests)
  if (part === "java-client") return [singleStep("Apache's Java client", requests, javaLatencies)]
  if (part === "tls") return [...loadSteps("three servers with TLS", requests), handshakeStep(Math.min(requests, 1000))]
  if (part === "standalone") return loadSteps("one server", requests)
  return [...loadSteps("three servers", requests), ...sessionSteps(Math.ceil(requests / 20))]
}

/** Starts the servers of such a part. */
export const startFor = (part: RepeatedPart, product: Product): Promise<Cluster> => {
  if (part === "freshness") return startWithDisks(product)
  if (isDistant(part)) return startDistant(product, roundTripsMs[part])
  return part === "tls" ? startSecured(product, 3) : startCluster(product, part === "standalone" ? 1 : 3)
}

/** The figures of such a part that need new servers each time. */
export const measureOnNewServers = async (part: RepeatedPart, product: Product): Promise<Figures> => {
  if (part !== "standalone" && part !== "tls") return new Map()
  const cluster = await startFor(part, product)
  try {
    if (part === "standalone") return new Map([["start of an empty server to its first session", cluster.startedMs]])
    await prepare(cluster)
    return new Map([["with TLS: kill -9 of the leader to the next acknowledged write", await failOver(cluster)]])
  } finally {
    await cluster.stop()
  }
}

/** Measures one of the other parts with one product, once. */
export const measurePart = async (
  part: Exclude<ServicePart, RepeatedPart>,
  product: Product,
  { requests, percent }: Sizes,
): Promise<Measured> => {
  switch (part) {
    case "failover":
      return whileRunning(startCluster(product, 3), async (cluster) => {
        await prepare(cluster)
        cluster.during("failover")
        return new Map([["kill -9 of the leader to the next acknowledged write", await failOver(cluster)]])
      })
    case "large":
      return whileRunning(
        startCluster(product, 1, await dataWith(1_000_000)),
        async (cluster) =>
          new Map([
            ["restart with 1,000,000 znodes", cluster.startedMs],
            ["resident memory with 1,000,000 znodes", cluster.residentMiB()],
          ]),
      )
    default:
      return measureLargePart(part satisfies LargePart, product, requests, percent / 100)
  }
}
