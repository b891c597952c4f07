/** Runs the embedded engine in a child process, and measures it. */
import { fileURLToPath } from "node:url"
import type { CheckOutcome } from "../src/index.ts"
import type { Measurement } from "./measurement.ts"
import type { BenchModel } from "./models.ts"
import { run } from "./process.ts"

/** The argument of the child process. */
export type SearchRequest = {
  readonly module: string
  readonly config: string
  readonly configText?: string
  readonly searchPath: readonly string[]
  /** The model's number of distinct states, to measure the memory of a nearly complete search; null to omit that measurement. */
  readonly expectedStates: number | null
}

/** The output of the child process, one line of JSON. */
export type SearchResult = {
  readonly outcome: CheckOutcome["_tag"]
  /** The violated invariant or property, or the error. */
  readonly detail: string
  readonly distinct: number
  readonly generated: number
  readonly diameter: number
  /** Seconds of the search. */
  readonly search: number
  /** Growth of the resident memory during the search, in bytes. */
  readonly rssGrowth: number
  /** Memory that remains after garbage collection. */
  readonly liveBytesPerState: number | null
}

const child = fileURLToPath(new URL("search-child.ts", import.meta.url))

/** Searches in a child process. @throws an error if the child fails */
export const searchInChild = async (
  request: SearchRequest,
): Promise<SearchResult & { readonly wall: number; readonly processor: number | null }> => {
  let output = ""
  const flags = request.expectedStates === null ? [] : ["--expose-gc"]
  const { code, stderr, wall, processor } = await run(
    process.execPath,
    [...flags, child, JSON.stringify(request)],
    (text) => (output += text),
  )
  if (code !== 0) throw new Error(`the embedded engine ended with exit code ${code} for ${request.module}\n${stderr}`)
  const result = JSON.parse(output) as SearchResult
  return { ...result, wall, processor }
}

export type EmbeddedMeasurement = Measurement & { readonly rssGrowth: number; readonly liveBytesPerState: number | null }

/** Checks a model with the embedded engine. @throws an error unless the model holds */
export const measureEmbedded = async (model: BenchModel, expectedStates: number | null = null): Promise<EmbeddedMeasurement> => {
  const { module, config, searchPath } = model
  const { outcome, detail, ...measured } = await searchInChild({ module, config, searchPath, expectedStates })
  if (outcome !== "Holds") throw new Error(`the embedded engine on ${model.name}: ${outcome}: ${detail}`)
  return measured
}
