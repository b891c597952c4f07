import { expect, it } from "vitest"
import { nodeMachine } from "../../src/platform/machine.ts"
import { logRefusals, treeLimits, treeLimitsFor } from "../../src/server/tree-limits.ts"
import { largestTree } from "../../src/store/tree/limits.ts"

const gibibyte = 2 ** 30

it("the limit of the tree leaves a quarter of the memory for everything else", () => {
  const { nodeBytesMax, heapBytesMax } = treeLimitsFor(8 * gibibyte, 4 * gibibyte)
  expect(nodeBytesMax / gibibyte).toBeCloseTo(5.9, 1)
  expect(heapBytesMax).toBe(gibibyte)
})

it("the limit of the tree has a minimum for small machines, and a maximum for the data structures", () => {
  expect(treeLimitsFor(gibibyte / 10, gibibyte / 20).nodeBytesMax).toBe(gibibyte / 16)
  expect(treeLimitsFor(1000 * gibibyte, 100 * gibibyte)).toEqual(largestTree)
  expect(treeLimits(nodeMachine).nodeBytesMax).toBeGreaterThanOrEqual(gibibyte / 16)
})

it("the limit for the number of nodes is higher if there is memory to copy their rows", () => {
  expect([8, 32].map((gibibytes) => treeLimitsFor(gibibytes * gibibyte, gibibyte).nodesMax)).toEqual([33_000_000, 66_000_000])
})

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
