/** Compares a state graph of the election with that of the specification. */
import { expect } from "vitest"
import { compare } from "../../../../../properties/commands/explore/drift/compare.ts"
import { driftText } from "../../../../../properties/commands/explore/drift/text.ts"
import { electionSides } from "../../../../../properties/commands/explore/drift/elections.ts"
import type { MutantName } from "../../../../../properties/worlds/elections/mutants/election.ts"
import type { BoundName } from "../../../../../properties/worlds/elections/bounds/bounds.ts"

export const equalSteps = async (bound: BoundName, mutant?: MutantName): Promise<number> => {
  const { drift, steps } = compare(await electionSides(bound, mutant))
  expect(driftText(drift)).toBe("")
  return steps
}

export const expectEqualGraphs = async (bound: BoundName): Promise<void> => {
  expect(await equalSteps(bound)).toBeGreaterThan(10_000)
}
