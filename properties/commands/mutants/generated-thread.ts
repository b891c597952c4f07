/** The thread that runs the properties of the campaign `invariants` with one generated mutant. */
import { parentPort, workerData } from "node:worker_threads"
import { plantGenerated } from "./generated-hook.ts"
import type { Message } from "./generated.ts"

const { seed } = workerData as { readonly seed: number }

plantGenerated()

const tell = (message: Message): void => parentPort?.postMessage(message)

function* numbers(): Generator<number> {
  for (let number = 0; ; number++) yield number
}

const { counters, invariantNames, searchInvariants } = await import("../../campaigns/invariants/search.ts")
const tally = counters.empty()

await searchInvariants({
  options: { seed, mutant: undefined, only: undefined, names: invariantNames.filter((name) => name !== "RecoveryIsPrefix") },
  numbers: numbers(),
  tally: () => tally,
  isOver: () => {
    tell({})
    return false
  },
  violated: (violated) => tell({ violated }),
})
