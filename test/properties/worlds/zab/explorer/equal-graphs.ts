/** Compares a state graph of Zab with that of the specification. */
import { expect } from "vitest"
import { compare } from "../../../../../properties/commands/explore/drift/compare.ts"
import { driftText } from "../../../../../properties/commands/explore/drift/text.ts"
import { zabSides } from "../../../../../properties/commands/explore/drift/zab.ts"
import type { ZabMutantName } from "../../../../../properties/worlds/zab/mutants/zab.ts"
import type { BoundName } from "../../../../../properties/worlds/zab/explorer/bounds.ts"

export const expectEqualGraphs = async (bound: BoundName): Promise<void> => {
  const { states, steps, drift } = compare(await zabSides(bound))
  expect(driftText(drift)).toBe("")
  expect(states).toBeGreaterThan(4_000)
  expect(steps).toBeGreaterThan(10_000)
}

export const expectEqualWithLargeQuorum = async (bound: BoundName): Promise<void> => {
  const { actions, drift } = compare(await zabSides(bound))
  expect(driftText(drift)).toBe("")
  expect(actions).toContain(bound.endsWith("commit") ? "HearCommit" : "HearUptodate")
}

export const expectDrift = async (name: ZabMutantName, bound: BoundName): Promise<void> => {
  expect(compare(await zabSides(bound, name)).drift).toBeDefined()
}
