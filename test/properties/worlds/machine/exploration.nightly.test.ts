/** Explores server state machines within the large bounds, and finds a shortest run for each mutant. */
import { describe, expect, it } from "vitest"
import { serverMutantNamed, serverMutantNames } from "../../../../properties/worlds/machine/mutants/server.ts"
import type { BoundName } from "../../../../properties/worlds/machine/bounds.ts"
import { explore, replay } from "../../../../properties/worlds/machine/exploration.ts"
import { silence } from "../../engine/explorer/quietly.ts"
import { expectHolds, limits } from "./exploration-check.ts"

describe("server state machines", () => {
  it.each<[BoundName, number]>([
    ["start-lagging", 3700],
    ["write-leave", 19_457],
    ["write-crash", 86_146],
    ["write-power", 118_984],
    ["early-start-delays", 168_736],
    ["start-crash", 244_167],
    ["pauses", 480_447],
    ["notices-leave", 691_577],
    ["early-end", 846_049],
  ])("hold all properties within the bound %s", expectHolds)

  it("are explored by two threads as by one", async () => {
    // The levels of this bound are large enough that the threads exchange states.
    const task = { bound: "early-start-delays", mutant: undefined, properties: [] } as const
    const alone = await explore(task, limits, silence)
    const together = await explore(task, limits, silence, 2)
    expect(together).toEqual(alone)
  })
})

// `npm test` repeats a stored run of each mutant.
describe("the mutants of server state machines", () => {
  it.each(serverMutantNames)("%s violates its property in the last state of a shortest run", async (mutant) => {
    const { bound, breaks, steps } = serverMutantNamed(mutant)
    const task = { bound, mutant, properties: [breaks] }
    const { outcome } = await explore(task, limits, silence)
    if (outcome._tag !== "Violated") throw new Error(`${mutant} was not found: ${outcome._tag}`)
    expect(outcome.properties).toEqual([breaks])
    expect(outcome.path).toHaveLength(steps)
    expect(replay(task, outcome.path).length).toBeGreaterThanOrEqual(steps)
  })
})
