/** Finds the gap in the proof of ZabCore that a mutant opens, and a run through it. */
import { expect } from "vitest"
import { coreMutants, type CoreMutant } from "../properties/worlds/zab/mutants/core.ts"
import { edited } from "../../properties/engine/mutants/loader.ts"
import { counterexampleTo } from "../../packages/tla/src/prove/counterexample.ts"
import type { Theory } from "../../packages/tla/src/prove/obligations.ts"
import { runTo } from "../../packages/tla/src/prove/run.ts"
import { solverForTests, textOfModule, theoryOf } from "../../packages/tla/test/prove/proving.ts"

export const solver = solverForTests()

export const mutated = ({ edits }: CoreMutant): Promise<Theory> => {
  const core = edits.reduce((text, edit) => edited(edit, text), textOfModule("ZabCore"))
  return theoryOf(textOfModule("ZabCoreProof"), new Map([["ZabCore", core]]))
}

/** The element with this name. */
export const named = <T extends { readonly name: string }>(name: string, list: readonly T[]): T => {
  const found = list.find((each) => each.name === name)
  if (found === undefined) throw new Error(`there is no ${name}`)
  return found
}

export const faults = Object.entries(coreMutants)

export const expectBroken = async (_name: string, mutant: CoreMutant): Promise<void> => {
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
}
