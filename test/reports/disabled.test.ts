/** A report says why an action is not enabled, and which goal a stalled behaviour misses. */
import { expect, it } from "vitest"
import { disabledOf, missedGoalOf } from "../../packages/tla/report/evidence.ts"
import { loadWith } from "../../properties/worlds/elections/checks/specification.ts"
import { conditionText } from "../../src/cli/check-model/standstill.ts"

const text = String.raw`---- MODULE Stall ----
EXTENDS Naturals
VARIABLES up, epoch
IsRecent(age, limit) == age >= 0 /\ age < limit
Lead(s) == /\ s \in up
           /\ IsRecent(epoch + s, 2)
           /\ epoch' = epoch + 1 /\ UNCHANGED up
Stop(s) == s \in up /\ up' = up \ {s} /\ UNCHANGED epoch
Init == up = {2} /\ epoch = 0
Next == \E s \in {1, 2} : Lead(s) \/ Stop(s)
Spec == Init /\ [][Next]_<<up, epoch>>
Elects == up # {} ~> epoch > 0
====`

const spec = await loadWith(
  { root: { file: "Stall.tla", text }, config: "SPECIFICATION Spec", checks: { invariants: [], properties: ["Elects"] } },
  {},
)
const state = { up: { "#set": [2] }, epoch: 0 }

it("finds the first false conjunct of each disabled action, and begins with the closest one", () => {
  expect(
    disabledOf(spec, state).map(({ action, args, explain }) => `${action}(${args.join()}): ${conditionText(explain(), String)}`),
  ).toEqual([
    "Lead(2): `IsRecent(epoch + s, 2)` is false, because `age < limit` is false, with age = 2, limit = 2",
    "Lead(1): `s in up` is false, with s = 1, up = {2}",
    "Stop(1): `s in up` is false, with s = 1, up = {2}",
  ])
})

it("finds the false conclusion of a temporal property", () => {
  expect(conditionText(missedGoalOf(spec, "Elects", state), String)).toBe("`epoch > 0` is false, with epoch = 0")
})
