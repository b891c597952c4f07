import { expect, it } from "vitest"
import { partsToOmit } from "../../src/base/delta-debugging.ts"

it("proposes smaller and smaller parts, each size from the end", () => {
  expect([...partsToOmit(() => 4, 3)].join(" ")).toBe("1,4 0,1 3,4 2,3 1,2 0,1")
  expect([...partsToOmit(() => 3, 3, Math.ceil)].join(" ")).toBe("0,3 1,3 0,1 2,3 1,2 0,1")
  expect([...partsToOmit(() => 0, 1)]).toEqual([])
})

it("stays within a list that loses more than the proposed part", () => {
  let length = 8
  const parts = partsToOmit(() => length, 2)
  expect(parts.next().value).toEqual([6, 8])
  length = 3
  expect(parts.next().value).toEqual([1, 3])
})
