/** The thread that runs the properties of the campaign `invariants` with one generated mutant. */
import { parentPort, workerData } from "node:worker_threads"
import { plant } from "../../engine/mutants/loader.ts"
import type { Message, Trial } from "./generated.ts"

const { edits, seed } = workerData as Trial

plant(edits)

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
  isStopped: () => false,
  violated: (violated) => tell({ violated }),
})
