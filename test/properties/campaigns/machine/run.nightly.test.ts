/** Random runs of server state machines obey each rule of ZabCore, and find every mutant. */
import { describe, expect, it } from "vitest"
import { earlyCommitMutants } from "../../../../properties/worlds/machine/mutants/early-commit.ts"
import { repairMutantNames } from "../../../../properties/worlds/machine/mutants/all.ts"
import { serverMutantNames } from "../../../../properties/worlds/machine/mutants/server.ts"
import { coreRules } from "../../../../properties/worlds/zab/checks/core.ts"
import { firstViolating, serverRun } from "../../worlds/machine/runs.ts"

const seeds = Array.from({ length: 40 }, (_, seed) => seed + 1)

describe("a random run", () => {
  it("takes only steps that ZabCore allows", async () => {
    for (const rule of coreRules) {
      const runs = await Promise.all(seeds.map((seed) => serverRun(seed, { only: rule })))
      expect([rule, ...runs.map(({ violated }) => violated)]).toEqual([rule, ...seeds.map(() => undefined)])
    }
  })

  // `npm test` repeats a stored run of each of these mutants.
  it.each([...serverMutantNames, ...repairMutantNames, ...Object.keys(earlyCommitMutants)])("finds the mutant %s", async (name) => {
    expect(await firstViolating(2000, { mutant: name })).toBeDefined()
  })

  it.each(["MarkerEarly", "CountObserversInZab", "AckBeforeLog", "HeaderAdvances"])(
    "finds the mutant %s, which the simulations of elections or of Zab have as well",
    async (name) => {
      expect(await firstViolating(2000, { mutant: name })).toBeDefined()
    },
  )
})
