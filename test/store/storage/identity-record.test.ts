import { expect, it } from "vitest"
import { identityIn, recordIdentity } from "../../../src/store/storage/identity-record.ts"

const records = ["ensemble-00c0ffee", "voters-0-2-30"]

it("the records count beside an epoch file", () => {
  expect(identityIn([...records, "currentEpoch"])).toEqual({ id: 0xc0ffee, voters: [0, 2, 30] })
})

it.each([
  ["without epoch files", records, { id: 0, voters: [] }],
  ["beside another id", [...records, "ensemble-00000001", "currentEpoch"], { id: 0, voters: [] }],
])("a record does not count %s, and a start removes it", (_, names, identity) => {
  expect(identityIn(names)).toEqual(identity)
  expect(recordIdentity(names, identity)).toContainEqual({ _tag: "Unlink", file: { folder: "data", name: records[0] } })
})

it("voters that are too many for a name are not recorded", () => {
  expect(recordIdentity([], { id: 0, voters: Array.from({ length: 100 }, (_, at) => 1000 + at) })).toEqual([])
})

it.each([
  ["former", "voters-before-0-2-30"],
  ["joint", "voters-joint-0-2-30"],
])("the %s voters are durable before the new ones replace them", (list, name) => {
  const identity = { id: 0xc0ffee, voters: [0, 2, 4, 30], [list]: [0, 2, 30] }
  const steps = recordIdentity(records, identity)
  expect(steps.map(({ _tag }) => _tag)).toEqual(["Create", "SyncDirectory", "Rename", "SyncDirectory"])
  expect(steps[0]).toMatchObject({ file: { name } })
  expect(identityIn(["ensemble-00c0ffee", "voters-0-2-4-30", name, "currentEpoch"])).toEqual(identity)
})

it("the weights of both lists are read as they were written", () => {
  const identity = { id: 0xc0ffee, voters: [1, 2], joint: [1, 2], weights: "1x3x0-2x1x1", jointWeights: "1x1x0-2x2x0" }
  const names = recordIdentity([], identity).flatMap((step) => (step._tag === "Create" ? step.file.name : []))
  expect(identityIn([...names, "currentEpoch"])).toEqual(identity)
})
