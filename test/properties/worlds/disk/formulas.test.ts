/** The formulas of module RecoveryProperties decide about a recovery. */
import { expect, it } from "vitest"
import { type Candidate, violatedFormula } from "../../../../properties/worlds/disk/formulas.ts"

const create = { type: "create", path: "/a", owner: 0, number: 1, paths: { "#set": [] } }

/** The transaction 17 creates a node, and 18 changes nothing. */
const constants = {
  Operations: {
    "#fn": [
      [17, [create]],
      [18, []],
    ],
  },
  Terms: [{ history: [17, 18] }],
  Parents: { "#fn": [["/a", "/"]] },
  Retain: 2,
}

const node = (zxid: number, fields: object) => ({ czxid: zxid, mzxid: zxid, pzxid: 17, version: 0, cversion: 0, owner: 0, ...fields })

const usual = { why: "", lost: 0, version: 0, acknowledged: 1, accepted: 1, window: [17], older: undefined as string | undefined }

/** A recovery up to the transaction 17. `older` is the result of a start from an older snapshot. */
const candidate = (changed: Partial<typeof usual>): Candidate => {
  const { why, lost, version, acknowledged, accepted, window, older } = { ...usual, ...changed }
  const nodes = {
    "#fn": [
      ["/", node(0, { cversion: 1 })],
      ["/a", node(17, { version })],
    ],
  }
  const found = { why, db: { nodes, sessions: { "#set": [] }, zxid: 17 }, base: 0, tail: [17] }
  const snaps = [...(older === undefined ? [] : [{ why: older }]), found].map((one, at) => ({ label: at + 1, there: "both", found: one }))
  return {
    constants,
    state: {
      disk: { snaps, accepted: { shown: accepted }, current: { shown: 1 }, window },
      promised: { epoch: 1, current: 1, term: 1, count: acknowledged },
      faults: { lost },
    },
  }
}

it.each([
  [{}, undefined],
  [{ why: "refused" }, "Restartable"],
  [{ why: "refused", lost: 1 }, undefined],
  [{ version: 1 }, "RecoveryIsPrefix"],
  [{ acknowledged: 2 }, "AckedIsDurable"],
  [{ accepted: 0 }, "EpochsAreSane"],
  [{ window: [18] }, "WindowHasNoGaps"],
  [{ older: "refused" }, "KeptSnapshotsSuffice"],
])("a recovery with %j violates %s", async (changed, property) => {
  expect((await violatedFormula([candidate(changed)]))?.property).toBe(property)
})

it("one of the possible histories is enough, but none is not", async () => {
  expect(await violatedFormula([candidate({}), candidate({ acknowledged: 2 })])).toBeUndefined()
  expect((await violatedFormula([]))?.property).toBe("RecoveryIsPrefix")
})
