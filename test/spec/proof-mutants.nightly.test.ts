/** The further mutants of ZabCore break its proof, and the controls do not. */
import { expect, it } from "vitest"
import { openObligations } from "../../packages/tla/src/prove/prove.ts"
import { expectBroken, faults, mutated, named, solver } from "./proof-mutant-check.ts"

it.each(faults.filter(([name, { run }]) => name !== "AdoptWithoutQuorum" && run !== null))(
  "%s breaks the invariant, and then a guarantee",
  expectBroken,
)

it.each(faults.filter(([, { run }]) => run === null))("%s is harmless", async (_, mutant) => {
  const theory = await mutated(mutant)
  // The other steps are those of the original.
  const { open } = await openObligations({ ...theory, steps: [named("Propose", theory.steps)] }, solver)
  expect(open).toEqual([])
})
