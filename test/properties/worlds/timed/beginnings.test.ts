/** The modules Bootstrap and StartingAnew judge generated runs. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { runScenario } from "../../../../properties/engine/walk/walk.ts"
import { inputMutants } from "../../../../properties/worlds/machine/mutants/all.ts"
import { beginningScenarios } from "../../../../properties/campaigns/invariants/timed/scenarios.ts"
import { timedWalk } from "../../../../properties/campaigns/invariants/timed/walk.ts"

// About every tenth run shows the rarer mutant.
it.each(Object.entries(inputMutants))("a module refuses the mutant %s, and allows the correct server", async (mutant, { breaks: only }) => {
  for (const scenario of fc.sample(beginningScenarios, { seed: 1, numRuns: 100, unbiased: true })) {
    expect((await runScenario(timedWalk, { only, mutant: undefined, validate: 0 }, scenario)).violated).toBeUndefined()
    if ((await runScenario(timedWalk, { only, mutant, validate: 0 }, scenario)).violated === only) return
  }
  expect.fail(`no run violates ${only}`)
})
