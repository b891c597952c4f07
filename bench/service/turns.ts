/** Measures each load on the servers of two products in turns. The turns are short, because the speed of a shared machine changes within seconds. */
import { type Cluster, startCluster } from "../../properties/processes/tools/cluster.ts"
import type { Measured, Step } from "./measured.ts"
import { startRow, stepsOf, warmUpOf } from "./measurements.ts"
import type { Product } from "../../properties/processes/tools/product.ts"

/** The parts whose loads can be repeated on running servers. */
export const repeatedParts = ["standalone", "ensemble", "single", "java-client"] as const
export type RepeatedPart = (typeof repeatedParts)[number]

/** True if the loads of a part can be repeated on running servers. */
export const isRepeated = (part: string): part is RepeatedPart => (repeatedParts as readonly string[]).includes(part)

/** The sizes of the measurements. `firstRequests` is the size of the warm-up. */
export type Turns = { readonly rounds: number; readonly requests: number; readonly firstRequests?: number }

/** Measures a part with two products. Returns the results of each product, one for each round. The pauses of all rounds are in the first result. */
export const measureInTurns = async (
  part: RepeatedPart,
  products: readonly [Product, Product],
  { rounds, requests, firstRequests = requests }: Turns,
): Promise<readonly [readonly Measured[], readonly Measured[]]> => {
  const servers = part === "standalone" ? 1 : 3
  const figures = products.map(() => Array.from({ length: rounds }, () => new Map<string, number>()))
  /** Calls a function for both products in each round. The order alternates, so that neither product is always measured first. */
  const inTurns = async (measure: (product: 0 | 1) => Promise<ReadonlyMap<string, number>>): Promise<void> => {
    for (let round = 0; round < rounds; round += 1)
      for (const product of round % 2 === 0 ? ([0, 1] as const) : ([1, 0] as const))
        for (const [name, value] of await measure(product)) figures[product]?.[round]?.set(name, value)
  }
  if (part === "standalone")
    await inTurns(async (product) => {
      const cluster = await startCluster(products[product], servers)
      await cluster.stop()
      return new Map([[startRow, cluster.startedMs]])
    })
  const clusters: Cluster[] = []
  try {
    for (const product of products) clusters.push(await startCluster(product, servers))
    const run = async (cluster: Cluster | undefined, { load, run: measure }: Step): Promise<ReadonlyMap<string, number>> => {
      cluster?.during(load)
      return cluster === undefined ? new Map() : measure(cluster)
    }
    for (const cluster of clusters) await run(cluster, warmUpOf(part, firstRequests))
    for (const step of stepsOf(part, requests)) {
      process.stderr.write(`${part}: ${step.load}\n`)
      await inTurns((product) => run(clusters[product], step))
    }
    const pauses = await Promise.all(clusters.map((cluster) => cluster.pauses()))
    const resultsOf = (product: 0 | 1): readonly Measured[] =>
      (figures[product] ?? []).map((one, round) => ({ figures: one, pauses: round === 0 ? (pauses[product] ?? []) : [] }))
    return [resultsOf(0), resultsOf(1)]
  } finally {
    for (const cluster of clusters) await cluster.stop()
  }
}
