// The formulas see only running servers.
import { expect, it } from "vitest"
import { serverIn } from "../../../../properties/worlds/log/world.ts"
import { after, propose, worldOf } from "./scripted.ts"

it.each([
  [[1, 2], undefined],
  [
    [2, 1],
    [2, 1],
  ],
])("a server that delivers %j and fails in the same step shows %j to the formulas", (values, shown) => {
  const world = worldOf((input) => {
    if (input._tag !== "Propose") return []
    if (input.value < 3) return [{ _tag: "Deliver", value: input.value }]
    return [...values.map((value) => ({ _tag: "Deliver", value }) as const), { _tag: "Fail", why: "panic" }]
  })
  const { process, failure } = serverIn(after(world, propose(1), propose(1), propose(2)), 2)
  expect([process?.delivered, failure]).toEqual([shown, "panic"])
})
