/** Measures the time until the embedded engine finds the bug ZOOKEEPER-1419: a vote order that is not total. */
import { searchInChild } from "../packages/tla/bench/embedded.ts"
import type { MutantMeasurement } from "../packages/tla/bench/report.ts"
import { specManifest } from "../src/cli/spec/files.ts"
import { inputOf } from "../src/cli/spec/load.ts"

const mutant = "VoteOrderNotTotal"

/** Checks all models of the manifest with this mutant. @throws an error if the manifest is unreadable or has no such model */
export const measureMutants = async (): Promise<readonly MutantMeasurement[]> => {
  const models = specManifest().models.filter((model) => model.mutant === mutant && model.engines.includes("embedded"))
  if (models.length === 0) throw new Error(`spec/manifest.json: no model has the mutant ${mutant}`)
  const measurements: MutantMeasurement[] = []
  for (const model of models) {
    const result = await searchInChild({ ...inputOf(model), expectedStates: null })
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
