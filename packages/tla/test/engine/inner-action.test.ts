import { expect, it } from "vitest"
import { loadGrammar, loadSpec } from "../../src/index.ts"

const moduleWith = (relation: string) => String.raw`---- MODULE Wrapped ----
EXTENDS Integers
VARIABLES x, y, steps
Init == x = 0 /\ y = 0 /\ steps = 0
Set(n) == x' = n
Add(n) == Set(x + n) /\ UNCHANGED y
Reset == Set(-1) /\ y' = 1
Next == (\E n \in 1..2 : Add(n)) \/ Reset
Counts == steps' = steps + 1
Counted == Next /\ Counts
First(isDue, Step(_), Rest) == IF isDue THEN Step(3) ELSE Rest
Both(n) == Add(n) /\ Counts
Relation == ${relation}
====
`

it.each([
  ["Next /\\ Counts", ["Add 1", "Add 2", "Reset"]],
  ["(Add(7) \\/ Reset) /\\ Counts", ["Add 7", "Reset"]],
  ["First(TRUE, Both, Counted)", ["Both 3"]],
  ["First(FALSE, Both, First(FALSE, Both, Counted))", ["Add 1", "Add 2", "Reset"]],
  ["Both(1) \\/ Both(2)", ["Both 1", "Both 2"]],
  ["Set(1) /\\ y' = 1 /\\ Counts", ["Relation"]],
])("the steps of %s are %j", async (relation, expected) => {
  await loadGrammar()
  const { oracle } = await loadSpec({
    modules: new Map([["Wrapped", moduleWith(relation)]]),
    root: "Wrapped",
    config: "INIT Init\nNEXT Relation\n",
  })
  const from = oracle.initialStates()[0]!
  const steps = oracle.successors(from).map((step) => oracle.innerAction(step.action, from, step.state) ?? step)
  expect(steps.map(({ action, parameters }) => [action, ...parameters.map(({ value }) => value)].join(" "))).toEqual(expected)
})
