/** Measures the time until the embedded engine finds the bug ZOOKEEPER-1419: a vote order that is not total. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import * as Result from "effect/Result"
import { parseManifest } from "../../../src/cli/check-model/manifest.ts"
import { searchInChild } from "./embedded.ts"
import { specSearchPath } from "../../../src/cli/spec/files.ts"

const mutant = "VoteOrderNotTotal"
const specDirectory = fileURLToPath(new URL("../../../spec", import.meta.url))

export type MutantMeasurement = {
  readonly model: string
  readonly expected: string
  readonly found: string
  readonly states: number
  /** From the start of the process to the counterexample. */
  readonly seconds: number
}

/** Checks all models of the manifest with this mutant. @throws an error if the manifest is unreadable or has no such model */
export const measureMutants = async (): Promise<readonly MutantMeasurement[]> => {
  const file = join(specDirectory, "manifest.json")
  const manifest = parseManifest("spec/manifest.json", readFileSync(file, "utf8"))
  if (Result.isFailure(manifest)) throw new Error(manifest.failure.message)
  const models = manifest.success.models.filter((model) => model.mutant === mutant && model.engines.includes("embedded"))
  if (models.length === 0) throw new Error(`spec/manifest.json: no model has the mutant ${mutant}`)
  const measurements: MutantMeasurement[] = []
  for (const model of models) {
    const request = {
      module: join(specDirectory, model.spec),
      config: join(specDirectory, model.config),
      searchPath: specSearchPath(),
      expectedStates: null,
    }
    const result = await searchInChild(request)
    const isViolation = result.outcome === "InvariantViolated" || result.outcome === "PropertyViolated"
    measurements.push({
      model: `${model.module} ${model.model}`,
      expected: model.expected.property ?? model.expected.verdict,
      found: isViolation ? result.detail : `${result.outcome} ${result.detail}`.trim(),
      states: result.distinct,
      seconds: result.wall,
    })
  }
  return measurements
}
