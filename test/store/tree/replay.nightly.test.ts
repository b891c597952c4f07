/** Random histories that reveal a mutant of the tree shrink well. */
import fc from "fast-check"
import { describe, expect, it } from "vitest"
import { treeRules } from "../../../properties/worlds/server/mutants/tree.ts"
import { historyOf } from "./histories.ts"
import { mutants, recoveryIsExact } from "./exact-recovery.ts"

describe("a mutant of the tree", () => {
  it.each(mutants)("%s has a history that shrinks to few transactions", (_, { decorate }) => {
    const { failed, counterexample } = fc.check(recoveryIsExact(decorate(treeRules), 40), { numRuns: 2000, seed: 1 })
    expect(failed).toBe(true)
    expect(historyOf(counterexample?.[0] ?? []).entries.length).toBeLessThan(12)
  })
})
