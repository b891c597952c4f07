/** The large bounds of `npm run explore -- failover`. `.ci/run` runs the quick ones. */
import { expect, it } from "vitest"
import { exploreFailover } from "../../../../properties/commands/explore/failover.ts"
import { largeBounds } from "../../../../properties/worlds/failover/bounds.ts"

it.each(Object.keys(largeBounds))("the ensemble serves from the situations of %s", { timeout: 1_800_000 }, async (bound) => {
  const lines: string[] = []
  expect(await exploreFailover([bound], undefined, (line) => lines.push(line)), lines.join("\n")).toBe("holds")
})
