/** Plants the generated mutant of this thread. Node.js gets the changed source for each later `import()`. */
import * as nodeModule from "node:module"
import { workerData } from "node:worker_threads"
import type { Mutant } from "./generated.ts"

const { generated: mutant } = workerData as { readonly generated: Mutant | undefined }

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

export const plantGenerated = (): void =>
  registerHooks({
    load: (url, context, nextLoad) => {
      const loaded = nextLoad(url, context)
      const isChanged = mutant !== undefined && url === new URL(`../../../${mutant.file}`, import.meta.url).href
      return isChanged ? { ...loaded, source: changed(String(loaded.source), mutant) } : loaded
    },
  })
