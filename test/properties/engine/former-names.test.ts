/** Scripts and regression cases of earlier versions have other names than the reports. */
import { expect, it } from "vitest"
import { presentSpellingOf, withReleasedNames } from "../../../properties/engine/former-names.ts"

const result = { campaign: "zab", violations: [], missing: [] }

it("writes the released keys and values into the JSON of a campaign", () => {
  const present = {
    ...result,
    points: { failover: 1, "two leaders": 2 },
    violations: [{ kind: "guarantee" }],
    missing: ["stop or handover", { kind: "coverage point", name: "two leaders" }],
  }
  expect(withReleasedNames(present)).toEqual({
    campaign: "zab",
    sometimes: { "fail-over": 1, "two leaders": 2 },
    violations: [{ kind: "promise" }],
    missing: ["stop or hand-over", { kind: "sometimes", name: "two leaders" }],
  })
  const ofLog = { ...result, campaign: "log", points: { Leaders: 1 } }
  expect(withReleasedNames(ofLog)).toHaveProperty("situations", { Leaders: 1 })
})

it.each(["fail-over: hand-over without a KDC", "hand-over of the leader", "write answered after a fail-over"])(
  "reads and writes the name %s",
  (name) => {
    const present = { ...result, counts: { [presentSpellingOf(name)]: 1 } }
    expect(Object.keys(present.counts).join()).not.toContain("-over")
    expect(withReleasedNames(present)).toHaveProperty("counts", { [name]: 1 })
  },
)
