import * as fc from "fast-check"
import { expect, it } from "vitest"
import { compareSets, setQuestions } from "../../differential/symbolic-sets.ts"
import { specOf } from "../loading.ts"

const valueOf = async (text: string): Promise<unknown> => (await specOf(`E == ${text}`, "")).evaluate("E")

it("symbolic sets agree with the lists of their elements", async () => {
  const property = fc.asyncProperty(setQuestions, async (questions) => void (await compareSets(questions)))
  await fc.assert(property, { seed: 1, numRuns: 150 })
})

it.each([
  "[{} -> {1}] = [{} -> {2}]",
  "[{} -> Nat] = {<<>>}",
  "[{1} -> {}] = [{2} -> {}]",
  "[{1} -> Nat] # [{1} -> Int]",
  "[{1} -> {}] # [{} -> {}]",
  "[SUBSET (1..40) -> {1}] # [SUBSET (1..40) -> {2}]",
  "[a : [1..40 -> BOOLEAN]] # [b : [1..40 -> BOOLEAN]]",
  "(SUBSET (1..40)) \\X {1} # (SUBSET (1..40)) \\X {2}",
  "IsFiniteSet(Nat \\X {})",
  "~IsFiniteSet([{1} -> Nat \\ {0}])",
  "<<1>> \\notin [Nat -> {1}]",
])("%s", async (text) => {
  expect(await valueOf(text)).toBe(true)
})

it.each(["IsFiniteSet({n \\in Nat : n < 2})", "<<1>> \\in [{n \\in Nat : n = 1} -> {1}]", "{n \\in Nat : n < 0} \\X {1} = {} \\X {1}"])(
  "%s is true, and the checker says that it does not know",
  async (text) => {
    await expect(valueOf(text)).rejects.toThrow(/not known|not both finite/)
  },
)
