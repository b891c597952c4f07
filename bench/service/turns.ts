/** Measures each load on the servers of two products in turns. The turns are short, because the speed of a shared machine changes within seconds. */
import type { Cluster, LoadPause } from "../../properties/campaigns/processes/tools/cluster.ts"
import { type Measured, measureSteps } from "./measured.ts"
import { measureOnNewServers, startFor, stepsOf, warmUpOf } from "./measurements.ts"
import type { Product } from "../../properties/campaigns/processes/tools/product.ts"
import type { Figures, RepeatedPart } from "./rows.ts"

type Side = { readonly part: RepeatedPart; readonly product: 0 | 1 }

/** The sizes of the measurements. `firstRequests` is the size of the warm-up. */
export type Turns = { readonly rounds: number; readonly requests: number; readonly firstRequests?: number }

/**
 * Measures parts with two products. Each part has its own servers, and all take turns, so that the parts can be compared with each other, too. Returns
 * the results of each product, one for each round. The pauses of all rounds are in the first result.
 */
export const measureInTurns = async (
  parts: readonly RepeatedPart[],
  products: readonly [Product, Product],
  { rounds, requests, firstRequests = requests }: Turns,
): Promise<readonly [readonly Measured[], readonly Measured[]]> => {
  const figures = products.map(() => Array.from({ length: rounds }, () => new Map<string, number>()))
  const sides = parts.flatMap((part) => ([0, 1] as const).map((product) => ({ part, product })))
  /** Calls a function for each side in each round. The order alternates, so that no side is always measured first. */
  const inTurns = async <One extends Side>(all: readonly One[], measure: (side: One) => Promise<Figures>): Promise<void> => {
    for (let round = 0; round < rounds; round += 1)
      for (const side of round % 2 === 0 ? all : all.toReversed())
        for (const [name, value] of await measure(side)) figures[side.product]?.[round]?.set(name, value)
  }
  await inTurns(sides, ({ part, product }) => measureOnNewServers(part, products[product]))
  const running: (Side & { readonly cluster: Cluster })[] = []
  try {
    for (const side of sides) running.push({ ...side, cluster: await startFor(side.part, products[side.product]) })
    for (const { part, cluster } of running) await measureSteps(cluster, [warmUpOf(part, firstRequests)])
    const longest = Math.max(...parts.map((part) => stepsOf(part, requests).length))
    for (let step = 0; step < longest; step += 1) {
      const nextOf = (part: RepeatedPart) => stepsOf(part, requests).slice(step, step + 1)
      for (const part of parts) for (const { load } of nextOf(part)) process.stderr.write(`${part}: ${load}\n`)
      await inTurns(running, ({ part, cluster }) => measureSteps(cluster, nextOf(part)))
    }
    const resultsOf = async (product: 0 | 1): Promise<readonly Measured[]> => {
      const pauses: LoadPause[] = []
      for (const { part, cluster } of running.filter((side) => side.product === product))
        pauses.push(...(await cluster.pauses()).map((pause) => ({ ...pause, part })))
      return (figures[product] ?? []).map((one, round) => ({ figures: one, pauses: round === 0 ? pauses : [] }))
    }
    return [await resultsOf(0), await resultsOf(1)]
  } finally {
    for (const { cluster } of running) await cluster.stop()
  }
}
