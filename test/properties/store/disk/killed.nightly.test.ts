import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { properties } from "../../../../properties/worlds/disk/judging.ts"
import { disk, diskMutantNamed, distinctMutantNames, killOf, storedKills } from "../../../../properties/campaigns/disk/main.ts"
import { edited } from "../../../../properties/worlds/mutants/edit.ts"

describe("the mutants of the storage", () => {
  const kills = storedKills()

  it("are all in the stored results", () => {
    expect(Object.keys(kills).toSorted()).toEqual(distinctMutantNames.toSorted())
  })

  it.each(distinctMutantNames)("%s changes passages that exist", (name) => {
    for (const edit of diskMutantNamed(name).edits) {
      const source = readFileSync(new URL(`../../../../src/${edit.file}`, import.meta.url), "utf8")
      expect(edited(edit, source)).not.toBe(source)
    }
  })

  it.each(Object.entries(kills))("%s is found by its stored test", async (name, kill) => {
    expect((await killOf(name, [kill]))?.property).toBe(kill.property)
  })

  it("violate every property at least once", () => {
    expect(new Set(Object.values(kills).map(({ property }) => property))).toEqual(new Set(Object.keys(properties)))
  })
})

describe("npm run campaign -- disk", () => {
  it("refuses unknown mutants and options", async () => {
    expect(await disk(["--mutant", "Nobody"])).toBe(2)
    expect(await disk(["--seconds", "0"])).toBe(2)
    expect(await disk(["--fast"])).toBe(2)
  })

  it("shows how a mutant is found", async () => {
    expect(await disk(["--mutant", "EpochInPlace"])).toBe(1)
  })
})
