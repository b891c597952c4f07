/** The quick bounds of the default server reveal each mutant of an extension. */
import { expect, it } from "vitest"
import { boundsOfMutants } from "../../../../../properties/worlds/machine/default/bounds.ts"
import { explore } from "../../../../../properties/worlds/machine/exploration.ts"
import { earlyCommitMutants } from "../../../../../properties/worlds/machine/mutants/early-commit.ts"
import { inputMutants, repairMutants } from "../../../../../properties/worlds/machine/mutants/all.ts"
import { silence } from "../../../engine/explorer/quietly.ts"
import { limits } from "../exploration-check.ts"

it.each(Object.keys({ ...repairMutants, ...inputMutants, ...earlyCommitMutants }))("%s violates a property", async (mutant) => {
  const { outcome } = await explore({ bound: boundsOfMutants[mutant]!, mutant, properties: undefined }, limits, silence)
  expect(outcome._tag).toBe("Violated")
})
