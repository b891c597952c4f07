/** Measures the distinct states of elections that a thread explores per second. */
import type { BoundName } from "../../properties/worlds/elections/bounds/bounds.ts"
import { search } from "../../properties/engine/explorer/search.ts"
import { alone } from "../../properties/engine/explorer/team.ts"
import { prepare } from "../../properties/worlds/elections/explorer/exploration.ts"
import { median } from "../statistics.ts"
import { cpuSecondsOf, type Rate } from "./rate.ts"

/** The measured bounds. Each limits the states of an exploration, for example by the number of faults. The first search is slower than the others, because Node.js compiles the code meanwhile. */
const measured: readonly { readonly bound: BoundName; readonly properties: readonly string[] | undefined; readonly remark: string }[] = [
  { bound: "crash", properties: undefined, remark: "every invariant and step property" },
  { bound: "two-rounds", properties: undefined, remark: "every invariant and step property" },
  { bound: "two-rounds", properties: [], remark: "no property" },
  { bound: "crash-untimely", properties: undefined, remark: "every invariant and step property" },
  {
    bound: "send-queues-untimely",
    properties: undefined,
    remark: "every invariant and step property; about 16 possible steps in each state",
  },
]

/** The target for three servers, in distinct states per second. */
const target = 100_000

const explore = async (bound: BoundName, properties: readonly string[] | undefined): Promise<{ distinct: number; perSecond: number }> => {
  const { space, checks, first } = await prepare({ bound, mutant: undefined, properties })
  const team = alone(space, checks, first)
  let distinct = 0
  const seconds = await cpuSecondsOf(async () => {
    const found = await search(
      team,
      { maxStates: 10_000_000, timeoutSeconds: Number.POSITIVE_INFINITY },
      { nowMs: () => 0, pause: async () => undefined, report: () => undefined, isInterrupted: () => false },
    )
    if (found.outcome._tag !== "Holds") throw new Error(`unexpected result for ${bound}: ${JSON.stringify(found.outcome)}`)
    distinct = found.distinct
  })
  return { distinct, perSecond: distinct / seconds }
}

/** Measures the exploration. Each rate is the median of several searches in this process. */
export const explorationRates = async (rounds: number): Promise<readonly Rate[]> => {
  const rates: Rate[] = []
  for (const { bound, properties, remark } of measured) {
    const runs: Awaited<ReturnType<typeof explore>>[] = []
    for (let round = 0; round < rounds; round++) runs.push(await explore(bound, properties))
    const first = Math.round(runs[0]?.perSecond ?? 0).toLocaleString("en-US")
    const distinct = (runs[0]?.distinct ?? 0).toLocaleString("en-US")
    rates.push({
      what: `exploration of ${bound}`,
      unit: "distinct states",
      perSecond: median(runs.map(({ perSecond }) => perSecond)),
      target: properties === undefined ? target : undefined,
      remark: `${distinct} states; ${remark}; first run ${first}`,
    })
  }
  return rates
}
