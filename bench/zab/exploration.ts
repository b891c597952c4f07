/** Measures the distinct states of Zab that a thread explores per second. */
import type { BoundName } from "../../properties/worlds/zab/explorer/bounds.ts"
import { explore as exploreBound } from "../../properties/worlds/zab/explorer/exploration.ts"
import { cpuSecondsOf, type Rate } from "../election/rate.ts"
import { median } from "../statistics.ts"

/** The measured bounds. Each limits the states of an exploration, for example by the number of faults. The first search is slower than the others, because Node.js compiles the code meanwhile. */
const measured: readonly { readonly bound: BoundName; readonly properties: readonly string[] | undefined; readonly remark: string }[] = [
  { bound: "sync-crash", properties: undefined, remark: "every invariant" },
  { bound: "write-crash-three-epochs", properties: undefined, remark: "every invariant" },
  { bound: "write-crash-two-txns", properties: undefined, remark: "every invariant" },
  { bound: "write-crash-two-txns", properties: [], remark: "no invariant" },
]

const target = 100_000

const explore = async (bound: BoundName, properties: readonly string[] | undefined): Promise<{ distinct: number; perSecond: number }> => {
  let distinct = 0
  const seconds = await cpuSecondsOf(async () => {
    const found = await exploreBound(
      { bound, mutant: undefined, properties },
      { maxStates: 20_000_000, timeoutSeconds: Number.POSITIVE_INFINITY },
      { nowMs: () => 0, pause: async () => undefined, report: () => undefined, isInterrupted: () => false },
    )
    if (found.outcome._tag !== "Holds") throw new Error(`unexpected result for ${bound}: ${JSON.stringify(found.outcome)}`)
    distinct = found.distinct
  })
  return { distinct, perSecond: distinct / seconds }
}

/** Measures the exploration. Each rate is the median of several searches in this process, each of which also reads the specification. */
export const zabExplorationRates = async (rounds: number): Promise<readonly Rate[]> => {
  const rates: Rate[] = []
  for (const { bound, properties, remark } of measured) {
    const runs: Awaited<ReturnType<typeof explore>>[] = []
    for (let round = 0; round < rounds; round++) runs.push(await explore(bound, properties))
    const first = Math.round(runs[0]?.perSecond ?? 0).toLocaleString("en-US")
    rates.push({
      what: `exploration of ${bound}`,
      unit: "distinct states",
      perSecond: median(runs.map(({ perSecond }) => perSecond)),
      target: properties === undefined ? target : undefined,
      remark: `${(runs[0]?.distinct ?? 0).toLocaleString("en-US")} states; ${remark}; first run ${first}`,
    })
  }
  return rates
}
