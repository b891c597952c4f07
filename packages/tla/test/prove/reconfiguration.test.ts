/** Changes of the voters are proved to be safe, and each of their rules is needed. */
import { expect, it } from "vitest"
import { counterexampleTo } from "../../src/prove/counterexample.ts"
import { prove } from "../../src/prove/prove.ts"
import { modulesOf, solverForTests, textOfModule, theoryOf } from "./proving.ts"

const solver = solverForTests()
const proof = textOfModule("ReconfigurationProof")
const core = textOfModule("ReconfigurationCore")

it("changes of the voters are safe for every ensemble", async () => {
  const { gaps, isPossible, proved } = await prove(await modulesOf(proof), solver)
  expect(gaps.map(({ step, conjunct }) => [step?.name, conjunct.name])).toEqual([])
  expect({ isPossible, isProved: proved > 150 }).toEqual({ isPossible: true, isProved: true })
})

it.each([
  ["a candidate uses any configuration", "/\\ Elects(q, history[l])", "/\\ \\E h \\in History : Elects(q, h)", "Begin", "Elected"],
  ["quorums before and after a change share no server", "/\\ Near(log[e], h)", "/\\ TRUE", "Reconfigure", "ChangesOK"],
  ["changes overlap", "/\\ Settled(e)", "/\\ Established(e)", "Reconfigure", "ChangesOK"],
  ["the epoch is not established", "/\\ Settled(e)", "/\\ TRUE", "Reconfigure", "LogsOK"],
])("the invariant breaks if %s", async (_, rule, changed, step, conjunct) => {
  expect(core.split(rule)).toHaveLength(2)
  const theory = await theoryOf(proof, new Map([["ReconfigurationCore", core.replace(rule, () => changed)]]))
  const gap = { step: theory.steps.find(({ name }) => name === step), conjunct: theory.invariant.find(({ name }) => name === conjunct) }
  if (gap.step === undefined || gap.conjunct === undefined) throw new Error(`there is no ${step} or ${conjunct}`)
  const sizes = new Map([...theory.translator.constants.sorts.keys()].map((sort) => [sort, 3]))
  expect(await counterexampleTo(theory, { step: gap.step, conjunct: gap.conjunct }, sizes, solver)).not.toBeNull()
})
