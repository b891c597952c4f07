/** The location and the description of a value that does not match its schema. */
import * as Schema from "effect/Schema"
import { expect, it } from "vitest"
import { createCheck, expecting } from "../../src/platform/mismatch.ts"

const even = Schema.Number.check(expecting("an even number", (value: number) => value % 2 === 0))
const step = Schema.TaggedUnion({ Move: { by: even }, Stop: {} })
const check = createCheck(
  Schema.Struct({ side: Schema.Literals(["left", "right"]), steps: Schema.optional(Schema.NullOr(Schema.Array(step))) }),
)

it("accepts unknown keys, missing optional keys and inherited getters", () => {
  expect(check({ side: "left", other: 1 })).toBeUndefined()
  expect(check({ side: "left", steps: [{ _tag: "Stop" }] })).toBeUndefined()
  expect(check(Object.create({ side: "right" }))).toBeUndefined()
})

it.each([
  [[], [], [], "an object"],
  [{}, ["side"], undefined, "one of left, right"],
  [{ side: "left", steps: {} }, ["steps"], {}, "a list"],
  [{ side: "left", steps: [3] }, ["steps", 0], 3, "an object"],
  [{ side: "left", steps: [{ _tag: "Jump" }] }, ["steps", 0, "_tag"], "Jump", "one of Move, Stop"],
  [{ side: "left", steps: [{ _tag: "Stop" }, { _tag: "Move", by: 3 }] }, ["steps", 1, "by"], 3, "an even number"],
  [{ side: "left", steps: [{ _tag: "Move", by: "2" }] }, ["steps", 0, "by"], "2", "an even number"],
])("locates the mismatch in %j", (given, path, value, expected) => {
  expect(check(given)).toEqual({ path, value, expected })
})
