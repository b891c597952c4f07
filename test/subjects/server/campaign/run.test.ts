/** Random runs of complete servers hold for the protocol, and find every mutant. The runs of the corpus are repeated. */
import { describe, expect, it } from "vitest"
import { serverMutantNames } from "../../../../properties/mutants/server.ts"
import { coreRules } from "../../../../properties/subjects/zab/checks/core.ts"
import { emptyTally, findings, firstViolating, playServers, serverRun } from "../runs.ts"

const seeds = Array.from({ length: 40 }, (_, seed) => seed + 1)

describe("a random run", () => {
  it("violates no property of the protocol, and ends with servers that serve", async () => {
    const runs = await Promise.all(seeds.map((seed) => serverRun(seed)))
    expect(runs.map(({ violated }) => violated)).toEqual(seeds.map(() => undefined))
    expect(runs.some(({ faulty, events }) => events.length > faulty)).toBe(true)
  })

  it("takes only steps that ZabCore allows", async () => {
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

  it.each(serverMutantNames)("finds the mutant %s", async (name) => {
    expect(await firstViolating(2000, { mutant: name })).toBeDefined()
  })

  it.each(["MarkerEarly", "CountObserversInZab", "AckBeforeLog", "HeaderAdvances"] as const)(
    "finds the mutant %s, which the simulations of elections or of Zab have as well",
    async (name) => {
      expect(await firstViolating(2000, { mutant: name })).toBeDefined()
    },
  )

  it("ignores all other properties if only one is checked", async () => {
    const tally = emptyTally()
    const finding = await playServers(1, tally, { mutant: "VoteKeepsEpoch", only: "AnswersWithItsEpoch" })
    expect(finding).toMatchObject({ property: "AnswersWithItsEpoch", mutant: "VoteKeepsEpoch", seed: 1 })
    expect(tally.steps).toBe(finding?.found)
    expect(await playServers(1, tally, { mutant: "VoteKeepsEpoch", only: "TypeOK" })).toBeUndefined()
  })
})

describe("the corpus", () => {
  const corpus = findings.readCorpus()

  it("has a run for every mutant", () => {
    expect(new Set(corpus.map(({ finding }) => finding.mutant))).toEqual(new Set(serverMutantNames))
  })

  it.each(corpus)("$file violates its property for a mutant, and passes for the protocol", async ({ finding }) => {
    expect(await findings.violatesAgain(finding)).toBe(true)
    expect(await findings.violatesAgain({ ...finding, mutant: undefined })).toBe(false)
  })
})
