/** Changes of the voters and losses of disks are proved to be safe, and each proof fails without any one of its rules. */
import { basename } from "node:path"
import { describe, expect, it } from "vitest"
import type { MutantWithRun } from "../properties/worlds/zab/mutants/core-runs.ts"
import { edited } from "../../properties/engine/mutants/loader.ts"
import { changingMutants } from "../properties/worlds/zab/mutants/reconfiguration-core.ts"
import { repairMutants } from "../properties/worlds/zab/mutants/repair-core.ts"
import { counterexampleTo } from "../../packages/tla/src/prove/counterexample.ts"
import { prove } from "../../packages/tla/src/prove/prove.ts"
import { modulesOf, solverForTests, textOfModule, theoryOf } from "../../packages/tla/test/prove/proving.ts"

const solver = solverForTests()

describe.each([
  ["ReconfigurationProof", changingMutants],
  ["RepairProof", repairMutants],
])("%s", (module, mutants) => {
  const proof = textOfModule(module)

  it("holds for every ensemble", async () => {
    const { gaps, isPossible, proved } = await prove(await modulesOf(proof), solver)
    expect(gaps.map(({ step, conjunct }) => [step?.name, conjunct.name])).toEqual([])
    expect({ isPossible, isProved: proved > 150 }).toEqual({ isPossible: true, isProved: true })
  })

  it.each(Object.entries<MutantWithRun>(mutants))("%s breaks the invariant", async (_, { edits, breaks: [step, conjunct], run }) => {
    const modules = new Map<string, string>()
    for (const edit of edits) {
      const name = basename(edit.file, ".tla")
      modules.set(name, edited(edit, modules.get(name) ?? textOfModule(name)))
    }
    const theory = await theoryOf(proof, modules)
    const gap = { step: theory.steps.find(({ name }) => name === step), conjunct: theory.invariant.find(({ name }) => name === conjunct) }
    if (gap.step === undefined || gap.conjunct === undefined) throw new Error(`there is no ${step} or ${conjunct}`)
    const sizes = new Map([...theory.translator.constants.sorts.keys()].map((sort) => [sort, 3])).set("Server", Math.max(3, run.servers))
    expect(await counterexampleTo(theory, { step: gap.step, conjunct: gap.conjunct }, sizes, solver)).not.toBeNull()
  })
})
