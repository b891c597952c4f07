import { expect, it } from "vitest"
import { distinctMutantNames } from "../../../../properties/campaigns/disk/mutants.ts"
import { exploreDisk } from "../../../../properties/commands/explore/disk.ts"
import { nightlyBounds } from "../../../../properties/worlds/disk/bounds.ts"
import { violatedBy } from "./search-checks.ts"

it.each(Object.keys(nightlyBounds))("all properties hold in the bound %s", { timeout: 1_800_000 }, async (name) => {
  const lines: string[] = []
  expect(await exploreDisk({ names: [name] }, (line) => lines.push(line)), lines.join("\n")).toBe("holds")
})

// Only the campaign lets system calls fail.
it.each(distinctMutantNames.filter((name) => name !== "ErrorIgnored"))("the quick bounds find the mutant %s", async (name) => {
  expect(await violatedBy(name)).toBeDefined()
})
