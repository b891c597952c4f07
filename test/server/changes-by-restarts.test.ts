/** The warnings about a membership change by restarts, on states that are set by hand. Server 1 follows, and lists the voters 1 to 3. */
import { expect, it } from "vitest"
import { nodeClock } from "../../src/platform/clock.ts"
import { identityAtStart } from "../../src/protocol/extensions/identity/state.ts"
import type { State } from "../../src/protocol/server/state.ts"
import { changeWarningsOf, haveDisjointMajorities } from "../../src/server/members/changes-by-restarts.ts"
import { standIn } from "./administration/stand-in.ts"

const subsetsOf = (ids: readonly number[]): readonly (readonly number[])[] =>
  Array.from({ length: 2 ** ids.length }, (_, bits) => ids.filter((_id, at) => (bits >> at) % 2 === 1))

it("finds disjoint majorities in exactly those lists of up to five servers that have them", () => {
  const majoritiesOf = (ids: readonly number[]) => subsetsOf(ids).filter(({ length }) => 2 * length > ids.length)
  const lists = subsetsOf([1, 2, 3, 4, 5]).slice(1)
  for (const one of lists)
    for (const other of lists) {
      const exist = majoritiesOf(one).some((first) => majoritiesOf(other).some((second) => !first.some((id) => second.includes(id))))
      expect(haveDisjointMajorities(one, other), `${one.join()} and ${other.join()}`).toBe(exist)
    }
})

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

it("warns at once if a server was replaced in one step, and not if one was added or removed", () => {
  expect(serverWith([1, 2, 4])(0)).toEqual([
    expect.stringContaining("lists the voters 1, 2, 3, but the ensemble has had the voters 1, 2, 4"),
  ])
  for (const voters of [[], [1, 2], [1, 2, 3], [1, 2, 3, 4]]) expect(serverWith(voters)(0)).toEqual([])
})

it("warns of a former voter that has been absent for longer than a restart, and repeats that rarely", () => {
  const after = serverWith([1, 2, 3], [1, 2])
  const line = expect.stringMatching(/server 2 did not restart .* voters-before-1-2 stays/)
  expect([0, 29_000, 1000, 60_000, 600_000].map(after)).toEqual([[], [], [line], [], [line]])
})
