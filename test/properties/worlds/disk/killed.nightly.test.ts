import { describe, expect, it } from "vitest"
import { usualAttempts } from "../../../../properties/engine/scenarios/stored.ts"
import { properties } from "../../../../properties/worlds/disk/judging.ts"
import { killOf, storedKills } from "../../../../properties/campaigns/disk/mutants.ts"

describe("the mutants of the storage", () => {
  const kills = storedKills()

  it.each(Object.entries(kills))("%s is found by its stored test", async (name, kill) => {
    // A change of the code can shift the timing of the stored seed.
    const others = Array.from({ length: usualAttempts - 1 }, (_, at) => ({ ...kill, seed: kill.seed + at + 1 }))
    expect((await killOf(name, [kill, ...others], kill.property))?.property).toBe(kill.property)
  })

  it("violate every property at least once", () => {
    expect(new Set(Object.values(kills).map(({ property }) => property))).toEqual(new Set(Object.keys(properties)))
  })
})
