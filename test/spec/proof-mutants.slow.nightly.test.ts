import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { coreMutants, type CoreMutant } from "../../properties/worlds/mutants/core.ts"
import { edited } from "../../properties/worlds/mutants/edit.ts"
import { counterexampleTo } from "../../packages/tla/src/prove/counterexample.ts"
import type { Theory } from "../../packages/tla/src/prove/obligations.ts"
import { openObligations } from "../../packages/tla/src/prove/prove.ts"
import { runTo } from "../../packages/tla/src/prove/run.ts"
import { solverForTests, textOfModule, theoryOf } from "../../packages/tla/test/prove/proving.ts"
import { isNightly } from "../deep.ts"

const solver = solverForTests()

const mutated = ({ edits }: CoreMutant): Promise<Theory> => {
  const core = edits.reduce((text, edit) => edited(edit, text), textOfModule("ZabCore"))
  return theoryOf(textOfModule("ZabCoreProof"), new Map([["ZabCore", core]]))
}

/** The element with this name. */
const named = <T extends { readonly name: string }>(name: string, list: readonly T[]): T => {
  const found = list.find((each) => each.name === name)
  if (found === undefined) throw new Error(`there is no ${name}`)
  return found
}

const faults = Object.entries(coreMutants)

const tried = faults.filter(([name]) => isNightly || name === "AdoptWithoutQuorum")

it.each(tried.filter(([, { run }]) => run !== null))("%s breaks the invariant, and then a promise", async (_, mutant) => {
  const { breaks, run } = mutant
  if (breaks === null || run === null) throw new Error("this is a control")
  const theory = await mutated(mutant)
  const [step, conjunct] = breaks
  const sizes = (epochs: number, histories: number) => new Map(Object.entries({ Server: 3, Quorum: 3, Epoch: epochs, History: histories }))
  const gap = { step: named(step, theory.steps), conjunct: named(conjunct, theory.invariant) }
  expect(await counterexampleTo(theory, gap, sizes(3, 3), solver)).not.toBeNull()

  const script = run.steps.map((name) => named(name, theory.steps))
  const property = named(run.violates, theory.consequences)
  const found = await runTo(theory, script, property, sizes(run.epochs, run.histories), solver)
  expect(found?.trace.slice(1).map(({ action }) => action)).toEqual(run.steps)
})

it.each(tried.filter(([, { run }]) => run === null))("%s is harmless", async (_, mutant) => {
  const theory = await mutated(mutant)
  // The other steps are those of the original.
  const { open } = await openObligations({ ...theory, steps: [named("Propose", theory.steps)] }, solver)
  expect(open).toEqual([])
})

it("spec/proof.md lists all mutants with the parts that they break", () => {
  const page = readFileSync(new URL("../../spec/proof.md", import.meta.url), "utf8")
  const section = page.split("\n## ").find((text) => text.startsWith("Mutants")) ?? ""
  const rows = [...section.matchAll(/^\| `(\w+)` \| .*? \| (.*?) \| (.*?) \|/gm)].map(([, name, fault, part]) => [name, fault, part])
  expect(rows).toEqual(faults.map(([name, { description, breaks }]) => [name, description, breaks === null ? "" : `\`${breaks[1]}\``]))
})
