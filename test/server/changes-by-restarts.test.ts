/** The warning about a membership change by restarts, on states that are set by hand. Server 1 follows, and lists the voters 1 to 3. */
import { expect, it } from "vitest"
import { nodeClock } from "../../src/platform/clock.ts"
import { identityAtStart } from "../../src/protocol/extensions/identity/state.ts"
import type { State } from "../../src/protocol/server/state.ts"
import { changeWarningsOf } from "../../src/server/members/changes-by-restarts.ts"
import { standIn } from "./administration/stand-in.ts"

/** Returns a function that lets time pass, and returns the new lines of the log. */
const serverWith = (voters: readonly number[], former?: readonly number[]) => {
  const usual = standIn({ id: 1, mode: "follower" }).ensemble?.state() as State
  const state: State = { ...usual, identity: identityAtStart({ id: 1, newId: 1, mayBeRestored: false, voters, former }, true) }
  const lines: string[] = []
  let nowMs = 0
  const warnings = changeWarningsOf({ ...nodeClock, now: () => nowMs }, (_, text) => void lines.push(text))
  return (ms: number): readonly string[] => {
    nowMs += ms
    warnings.step({ input: { _tag: "HalfTick" }, before: state, state, outputs: [], action: "Ignore" })
    return lines.splice(0)
  }
}

it("warns of a former voter that has been absent for longer than a restart, and repeats that rarely", () => {
  const after = serverWith([1, 2, 3], [1, 2])
  const line = expect.stringMatching(/the lines of server 2 may differ .* voters-before-1-2 stays/)
  expect([0, 29_000, 1000, 60_000, 600_000].map(after)).toEqual([[], [], [line], [], [line]])
})
