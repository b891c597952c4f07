// Within a bound, the code has exactly the steps of the specification: both have the same initial states, states and steps, with the same
// action names and parameters. The states of the code are compared as the specification's variables. Steps that change none of these
// variables are compared, too.
import { describe, expect, it } from "vitest"
import { compare } from "../../../../../properties/commands/explore/drift/compare.ts"
import { driftText } from "../../../../../properties/commands/explore/drift/text.ts"
import { electionSides } from "../../../../../properties/commands/explore/drift/elections.ts"
import { mutantNamed, type MutantName } from "../../../../../properties/worlds/mutants/registry.ts"
import type { BoundName } from "../../../../../properties/worlds/elections/bounds/bounds.ts"
import { deep, isSlow, nightly, quick, slow } from "../../../../deep.ts"

const equalSteps = async (bound: BoundName, mutant?: MutantName): Promise<number> => {
  const { drift, steps } = compare(await electionSides(bound, mutant))
  expect(driftText(drift)).toBe("")
  return steps
}

describe("the state graph of the code", () => {
  it.each<BoundName>([
    ...quick<BoundName>("weighted"),
    ...slow<BoundName>("send-queues"),
    ...nightly<BoundName[]>("crash", "send-queues", ...deep<BoundName>("observer", "established", "cut", "mixed-disks", "loss")),
  ])("is equal to that of the model %s", async (bound) => {
    expect(await equalSteps(bound)).toBeGreaterThan(10_000)
  })

  it.each(nightly<MutantName[]>("NoFinalizeWait"))("is equal to that of the specification with the mutant %s", async (name) => {
    expect(await equalSteps(mutantNamed(name).bound, name)).toBeGreaterThan(10_000)
  })

  it.skipIf(isSlow)("differs from that of the model if a rule is changed", async () => {
    expect(driftText(compare(await electionSides("weighted", "StaleVoteEpoch")).drift)).toContain("has different results")
  })
})
