/** The large state graphs of the election are equal to those of the specification. graph-equality.test.ts explains the comparison. */
import { describe, expect, it } from "vitest"
import { mutantNamed } from "../../../../../properties/worlds/elections/mutants/election.ts"
import type { BoundName } from "../../../../../properties/worlds/elections/bounds/bounds.ts"
import { equalSteps, expectEqualGraphs } from "./equal-graphs.ts"

describe("the state graph of the code", () => {
  it.each<BoundName>(["crash", "observer", "established", "cut", "mixed-disks", "loss"])(
    "is equal to that of the model %s",
    expectEqualGraphs,
  )

  it.each(["NoFinalizeWait"] as const)("is equal to that of the specification with the mutant %s", async (name) => {
    expect(await equalSteps(mutantNamed(name).bound, name)).toBeGreaterThan(10_000)
  })
})
