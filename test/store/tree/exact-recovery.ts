/** The property that a recovery from a fuzzy snapshot and a log is exact, and its mutants. */
import fc from "fast-check"
import { expect } from "vitest"
import { type TreeMutantName, treeMutants, type TreeRules } from "../../../properties/worlds/server/mutants/tree.ts"
import { contentText } from "./content-text.ts"
import { livedAndRecovered } from "./fuzzy-replay.ts"
import { arbitraryChoices, historyOf } from "./histories.ts"

export const arbitrarySchedule = fc.record({ begin: fc.nat(63), paces: fc.array(fc.nat(4), { minLength: 1, maxLength: 8 }) })

/** The expected result of a recovery: the state of the whole history, with the leader's digests. */
export const recoveryIsExact = (rules: TreeRules, transactions: number) =>
  fc.property(arbitraryChoices(transactions), arbitrarySchedule, (choices, schedule) => {
    const { straight, tree, outcomes } = livedAndRecovered(rules, historyOf(choices), schedule)
    expect(tree).toBeDefined()
    if (tree !== undefined) expect(contentText(tree)).toBe(contentText(straight))
    expect(outcomes.filter(({ digest }) => digest === "differs")).toEqual([])
  })
export const mutants = Object.entries(treeMutants) as [TreeMutantName, (typeof treeMutants)[TreeMutantName]][]
