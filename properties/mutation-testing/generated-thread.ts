/** The thread that runs the properties with one generated mutant. Node.js gets the changed source when it loads the file. */
import * as nodeModule from "node:module"
import { parentPort, workerData } from "node:worker_threads"
import type { Message, Mutant } from "./generated.ts"

const { mutant, seed } = workerData as { readonly mutant: Mutant | undefined; readonly seed: number }

type Loaded = { readonly source?: unknown }
type Load = (url: string, context: object, nextLoad: (url: string, context: object) => Loaded) => Loaded

/** The installed type definitions are older than this function. */
const registerHooks = Reflect.get(nodeModule, "registerHooks") as (hooks: { readonly load: Load }) => void

const changed = (source: string, { start, end, replacement }: Mutant): string => {
  const before = source.slice(0, start)
  // A statement that begins with a parenthesis would continue the one before it.
  const isStatement = /[\w)\]}"`]\s*\n\s*$/.test(before.replaceAll(/^\s*\/\/.*$/gm, "")) && replacement.startsWith("(")
  return `${before}${isStatement ? ";" : ""}${replacement}${source.slice(end)}`
}

registerHooks({
  load: (url, context, nextLoad) => {
    const loaded = nextLoad(url, context)
    const isChanged = mutant !== undefined && url === new URL(`../../${mutant.file}`, import.meta.url).href
    return isChanged ? { ...loaded, source: changed(String(loaded.source), mutant) } : loaded
  },
})

const tell = (message: Message): void => parentPort?.postMessage(message)

function* numbers(): Generator<number> {
  for (let number = 0; ; number++) yield number
}

const { counters, invariantNames, searchInvariants } = await import("../protocol/invariants/search.ts")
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
