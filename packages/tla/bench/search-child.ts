/** The child process of `embedded.ts`: runs one search, and prints its result as a line of JSON. */
import { checkFiles } from "../src/files.ts"
import type { CheckOutcome, CheckProgress } from "../src/index.ts"
import type { SearchRequest, SearchResult } from "./embedded.ts"

const request = JSON.parse(process.argv[2] ?? "") as SearchRequest

const liveBytes = (): number => {
  // The second collection frees the objects that finalizers have released during the first.
  globalThis.gc?.()
  globalThis.gc?.()
  const { heapUsed, arrayBuffers } = process.memoryUsage()
  return heapUsed + arrayBuffers
}

/** The memory is measured when this share of the states is found, and the successors of almost all of them are generated. */
const nearlyAll = 0.99

let before: number | null = null
let liveBytesPerState: number | null = null
const measureMemory = (progress: CheckProgress): void => {
  const { expectedStates } = request
  if (expectedStates === null || liveBytesPerState !== null) return
  before ??= liveBytes()
  if (progress.distinct < nearlyAll * expectedStates || progress.queue > (1 - nearlyAll) * expectedStates) return
  liveBytesPerState = (liveBytes() - before) / progress.distinct
}

const detailOf = (outcome: CheckOutcome): string => {
  switch (outcome._tag) {
    case "InvariantViolated":
    case "PropertyViolated":
    case "PostconditionViolated":
      return outcome.name
    case "NotFinished":
      return outcome.reason
    case "Failed":
      return outcome.error.format()
    case "Holds":
    case "Deadlock":
    case "AssumptionViolated":
      return ""
  }
}

const rssBefore = process.memoryUsage.rss()
const { module, config, configText, searchPath, expectedStates } = request
const options = expectedStates === null ? {} : { onProgress: measureMemory, progressEveryMs: 0 }
const { outcome, distinct, generated, diameter, seconds } = await checkFiles({ module, config, configText, searchPath }, options)
const result: SearchResult = {
  outcome: outcome._tag,
  detail: detailOf(outcome),
  distinct,
  generated,
  diameter,
  search: seconds,
  rssGrowth: process.memoryUsage.rss() - rssBefore,
  liveBytesPerState,
}
process.stdout.write(`${JSON.stringify(result)}\n`)
