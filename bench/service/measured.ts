/** The result of a part of the benchmark `service`, and the loads that several parts have. */
import { percentile } from "../statistics.ts"
import type { Cluster, LoadPause } from "./cluster.ts"
import { latencies, measure, prepare } from "./load.ts"
import type { Figures } from "./rows.ts"

/** The figures of a part, and the pauses of the event loop that happened meanwhile. */
export type Measured = { readonly figures: Figures; readonly pauses: readonly LoadPause[] }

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
    for (const load of ["create", "set", "get"] as const) await measure(cluster, load, Math.ceil(count / 2))
    return nothing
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
      const { perSecond, cpuMicroseconds } = await measure(cluster, load, load === "get" ? 4 * count : count)
      return new Map([
        [`${where}: ${load}, pipelined`, perSecond],
        [`${where}: ${load}, processor time`, cpuMicroseconds],
      ])
    },
  })
  const single: Step = {
    load: "single writes",
    run: async (cluster) => {
      // With 5000 writes, 50 are above p99.
      const times = await latencies(cluster, Math.min(count, 5000))
      return new Map([
        [`${where}: a single write, p50`, percentile(times, 0.5)],
        [`${where}: a single write, p99`, percentile(times, 0.99)],
      ])
    },
  }
  return [...(["set", "get", "mix"] as const).map(pipelined), single, pipelined("create")]
}

/** Measures loads of small requests. */
export const measureLoads = (cluster: Cluster, where: string, count: number): Promise<Figures> =>
  measureSteps(cluster, [warmUp(count), ...loadSteps(where, count)])
