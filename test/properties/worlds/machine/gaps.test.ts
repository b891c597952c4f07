import { expect, it } from "vitest"
import { afterOpeningEvent, confirms, reconfigures, writes } from "../../../../properties/worlds/machine/default/openings.ts"
import { beginningOf, type Task } from "../../../../properties/worlds/machine/exploration.ts"
import { gapsOf } from "../../../../properties/worlds/machine/gaps.ts"

const taskOf = (bound: Task["bound"]): Task => ({ bound, mutant: undefined, properties: undefined })

it("an event of an opening happens only if the leader accepts it", () => {
  const world = beginningOf(taskOf("member-leaves"))
  const events = [writes(2), writes(1), confirms(2), confirms(1), reconfigures(2, 0), reconfigures(1, 0)]
  expect(events.map((event) => afterOpeningEvent(world, event) !== undefined)).toEqual([true, false, true, false, true, false])
  // The first change is still open.
  expect(afterOpeningEvent(afterOpeningEvent(world, reconfigures(2, 0))!, reconfigures(2, 1))).toBeUndefined()
})

it.each([
  ["change-add", ["HearCommit"], ['no step uses the feature "membership change"']],
  ["change-add", ["ChangeMembers"], []],
  ["join-trunc", ["HearSnap"], ["no step takes the action HearTrunc"]],
  ["write-crash", ["Finalize"], ["no step takes the action Propose"]],
  ["start", ["Start"], ["no server has completed an election or a transaction"]],
] as const)("the bound %s with the actions %j has the gaps %j", (bound, actions, gaps) => {
  expect(gapsOf(taskOf(bound), new Set(actions))).toEqual(gaps)
})
