/** Random runs of server state machines hold for the protocol, and repeat themselves. */
import { describe, expect, it } from "vitest"
import { emptyTally, firstViolating, playServers, serverRun } from "../../worlds/machine/runs.ts"

const seeds = Array.from({ length: 40 }, (_, seed) => seed + 1)

describe("a random run", () => {
  it("violates no property of the protocol, and ends with servers that serve", async () => {
    const runs = await Promise.all(seeds.map((seed) => serverRun(seed)))
    expect(runs.map(({ violated }) => violated)).toEqual(seeds.map(() => undefined))
    expect(runs.some(({ faulty, events }) => events.length > faulty)).toBe(true)
  })

  it("has the same events when its seed is repeated", async () => {
    const [one, again, other] = await Promise.all([7, 7, 8].map((seed) => serverRun(seed)))
    expect(again).toEqual(one)
    expect(other?.events).not.toEqual(one?.events)
  })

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
