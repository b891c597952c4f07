import { expect, it } from "vitest"
import { logRefusals } from "../../src/server/tree-limits.ts"

it("rejected requests are logged once a minute with their number", () => {
  const lines: string[] = []
  let now = 1000
  const refused = logRefusals(
    (level, text) => void lines.push(`${level} ${text}`),
    () => now,
  )
  for (let index = 0; index < 10; index += 1) refused("the tree has 5 nodes")
  now += 60_000
  refused("the tree has 5 nodes")
  expect(lines).toEqual(["WARN refused a request: the tree has 5 nodes", "WARN refused 10 requests: the tree has 5 nodes"])
})
