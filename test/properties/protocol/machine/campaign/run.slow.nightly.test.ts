/** Random runs of complete servers hold for the protocol, and find every mutant. */
import { describe, expect, it } from "vitest"
import { repairMutantNames } from "../../../../../properties/worlds/mutants/machine.ts"
import { serverMutantNames } from "../../../../../properties/worlds/mutants/server.ts"
import { coreRules } from "../../../../../properties/worlds/zab/checks/core.ts"
import { emptyTally, firstViolating, playServers, serverRun } from "../runs.ts"
import { isNightly, nightly } from "../../../../deep.ts"

const seeds = Array.from({ length: 40 }, (_, seed) => seed + 1)

describe("a random run", () => {
  it("violates no property of the protocol, and ends with servers that serve", async () => {
    const runs = await Promise.all(seeds.map((seed) => serverRun(seed)))
    expect(runs.map(({ violated }) => violated)).toEqual(seeds.map(() => undefined))
    expect(runs.some(({ faulty, events }) => events.length > faulty)).toBe(true)
  })

  // The first test checks these rules together with all other properties.
  it.runIf(isNightly)("takes only steps that ZabCore allows", async () => {
    for (const rule of coreRules) {
      const runs = await Promise.all(seeds.map((seed) => serverRun(seed, { only: rule })))
      expect([rule, ...runs.map(({ violated }) => violated)]).toEqual([rule, ...seeds.map(() => undefined)])
    }
  })

  it("has the same events when its seed is repeated", async () => {
    const [one, again, other] = await Promise.all([7, 7, 8].map((seed) => serverRun(seed)))
    expect(again).toEqual(one)
    expect(other?.events).not.toEqual(one?.events)
  })

  // `npm test` repeats a stored run of each of these mutants.
  it.each(nightly(...serverMutantNames, ...repairMutantNames))("finds the mutant %s", async (name) => {
    expect(await firstViolating(2000, { mutant: name })).toBeDefined()
  })

  it.each(nightly("MarkerEarly", "CountObserversInZab", "AckBeforeLog", "HeaderAdvances"))(
    "finds the mutant %s, which the simulations of elections or of Zab have as well",
    async (name) => {
      expect(await firstViolating(2000, { mutant: name })).toBeDefined()
    },
  )

  it("ignores all other properties if only one is checked", async () => {
    const mutant = "VoteKeepsEpoch"
    const seed = (await firstViolating(2000, { mutant, only: "AnswersWithItsEpoch" })) ?? 0
    const tally = emptyTally()
    const finding = await playServers(seed, tally, { mutant, only: "AnswersWithItsEpoch" })
    expect(finding).toMatchObject({ property: "AnswersWithItsEpoch", mutant })
    expect(tally.runs).toBe(1)
    expect(await playServers(seed, tally, { mutant, only: "TypeOK" })).toBeUndefined()
  })
})
