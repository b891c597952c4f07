/** The result of a part of the benchmark `service`, and the loads that several parts have. */
import { percentile } from "../statistics.ts"
import type { Cluster, LoadPause } from "../../properties/campaigns/processes/tools/cluster.ts"
import { latencies, measure, prepare } from "./load.ts"
import { type Figures, type ServicePart, singlePercentiles } from "./rows.ts"

/** The figures of a part, and the pauses of the event loop that happened meanwhile. These name their part if there were several. */
export type Measured = { readonly figures: Figures; readonly pauses: readonly (LoadPause & { readonly part?: ServicePart })[] }

/** Passes running servers to `use`, and stops them. */
export const whileRunning = async (starting: Promise<Cluster>, use: (cluster: Cluster) => Promise<Figures>): Promise<Measured> => {
  const cluster = await starting
  try {
    const figures = await use(cluster)
    return { figures, pauses: await cluster.pauses() }
  } finally {
    await cluster.stop()
  }
}

/** A load with its figures. Steps can be repeated, and alternate between two clusters. */
export type Step = { readonly load: string; readonly run: (cluster: Cluster) => Promise<Figures> }

/** Runs steps one after the other. */
export const measureSteps = async (cluster: Cluster, steps: readonly Step[]): Promise<Figures> => {
  const figures = new Map<string, number>()
  for (const { load, run } of steps) {
    cluster.during(load)
    for (const [name, value] of await run(cluster)) figures.set(name, value)
  }
  return figures
}

const nothing: Figures = new Map()

/** Creates the nodes for the loads, and sends first requests, because the compilers of both products need thousands of them. */
export const warmUp = (count: number): Step => ({
  load: "first requests",
  run: async (cluster) => {
    await prepare(cluster)
    for (const load of ["create", "set", "get", "mix"] as const) await measure(cluster, load, Math.ceil(count / 2))
    return nothing
  },
})

/** A load of writes, one at a time. `timesOf` makes them, and returns their times. */
export const singleStep = (
  where: string,
  count: number,
  timesOf: (cluster: Cluster, count: number) => Promise<readonly number[]>,
): Step => ({
  load: "single writes",
  run: async (cluster) => {
    // With 5000 writes, 50 are above p99.
    const times = await timesOf(cluster, Math.min(Math.ceil(count / 10), 5000))
    return new Map(singlePercentiles.map((percent) => [`${where}: a single write, p${percent}`, percentile(times, percent / 100)]))
  },
})

/**
 * Loads of small requests, with many outstanding ones and with one. Nodes are created at the end, because snapshots of a large tree would interrupt some
 * rounds of the other loads.
 */
export const loadSteps = (where: string, count: number): readonly Step[] => {
  const pipelined = (load: "create" | "set" | "get" | "mix"): Step => ({
    load: `${load}, pipelined`,
    run: async (cluster) => {
      // Reads are so quick that the system's unit of processor time, 10 ms, would be a tenth of the figure.
      const { perSecond, cpuMicroseconds } = await measure(cluster, load, load === "get" || load === "mix" ? 4 * count : count)
      return new Map([
        [`${where}: ${load}, pipelined`, perSecond],
        [`${where}: ${load}, processor time`, cpuMicroseconds],
      ])
    },
  })
  const single = singleStep(where, count, latencies)
  return [...(["set", "get", "mix"] as const).map(pipelined), single, pipelined("create")]
}

/** Measures loads of small requests. */
export const measureLoads = (cluster: Cluster, where: string, count: number): Promise<Figures> =>
  measureSteps(cluster, [warmUp(count), ...loadSteps(where, count)])
