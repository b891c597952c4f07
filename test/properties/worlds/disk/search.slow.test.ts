import { expect, it } from "vitest"
import { bugs } from "./bugs.ts"
import { violatedBy } from "./search-checks.ts"

it.each(bugs.map(([bound, bug]) => [bound, bug.description, bug] as const))("the bound %s finds that %s", async (bound, _, bug) => {
  expect(await violatedBy(bug, [bound])).toBeDefined()
})
