/** The witnesses against a tree. Server 1 leads, and its own digests match. */
import { expect, it } from "vitest"
import { heard, isContradicted, reportOf, treeReplaced } from "../../../src/protocol/extensions/digests/digests.ts"
import type { Comparisons } from "../../../src/protocol/extensions/messages.ts"
import type { State } from "../../../src/protocol/server/state.ts"
import { at, leading } from "./leading.ts"

const matches: Comparisons = { since: at(3, 1), until: at(3, 5), offset: 0 }
const differs: Comparisons = { ...matches, offset: 7 }

const stepIn = (state: State) => {
  const step = { state, ends: 0, beats: () => true, usesVotes: () => false }
  return Object.assign(step, {
    set: (changed: Partial<State>) => void (step.state = { ...step.state, ...changed }),
    endRole: () => void (step.ends += 1),
  }) as unknown as typeof step & Parameters<typeof heard>[0]
}

it("a copy counts only after a quorum of others has agreed with it", () => {
  const step = stepIn(leading)
  treeReplaced(step)
  const after = (from: number, report: Comparisons) => {
    heard(step, from, report, matches)
    return reportOf(step.state, matches)?.isCopy
  }
  const earlier = { ...matches, since: at(2, 1), until: at(2, 9) }
  expect([after(2, matches), after(3, differs), after(3, earlier), after(3, matches)]).toEqual([true, true, true, false])
})

it("a tree that begins to differ in an earlier epoch is a copy, also when it matches again, until a quorum agrees", () => {
  const isCopyAfter = (differedAt: Comparisons["since"]) => {
    const step = stepIn(leading)
    const own = { ...matches, differedAt }
    const before = reportOf(step.state, { ...differs, differedAt })?.isCopy
    return [before, ...[2, 3].map((from) => (heard(step, from, matches, own), reportOf(step.state, own)?.isCopy))]
  }
  expect([isCopyAfter(at(2, 9)), isCopyAfter(at(3, 1))]).toEqual([
    [true, true, false],
    [false, false, false],
  ])
})

it("a tree that is wrong again after its replacement only raises the alarm, until a digest has matched", () => {
  const step = stepIn(leading)
  const endsWith = (own: Comparisons, others: Comparisons): number => {
    step.ends = 0
    for (const from of [2, 3]) heard(step, from, others, own)
    return step.ends
  }
  expect([endsWith(differs, matches), isContradicted(step.state)]).toEqual([1, true])
  treeReplaced(step)
  expect([endsWith(differs, matches), endsWith(matches, matches), endsWith(differs, matches)]).toEqual([0, 0, 1])
})
