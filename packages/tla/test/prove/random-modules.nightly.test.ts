/** A short run of `npm run campaign -- prover`. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { compareProver, type Agreement } from "../../differential/prover/comparison.ts"
import { nearMisses } from "../../differential/prover/grammar.ts"
import { specimens } from "../../differential/prover/specimen.ts"
import { solverForTests } from "./proving.ts"

const solver = solverForTests()

/** On a busy machine, each question waits for the solver's thread. */
const timeout = 1_800_000

it(
  "prover and checker agree on random modules",
  async () => {
    const results: { readonly nearMiss: string | null; readonly agreement: Agreement }[] = []
    const property = fc.asyncProperty(specimens(), async (specimen) => {
      results.push({ nearMiss: specimen.nearMiss, agreement: await compareProver(specimen, solver) })
    })
    await fc.assert(property, { seed: 1, numRuns: 300 })

    // A prover that refuses everything would agree, too.
    const plain = results.filter(({ nearMiss }) => nearMiss === null)
    expect(plain.filter(({ agreement }) => agreement === "refused").length).toBeLessThan(plain.length / 4)
    for (const kind of ["proved", "refuted"]) expect(results.filter(({ agreement }) => agreement === kind).length).toBeGreaterThan(10)
    expect(new Set(results.map(({ nearMiss }) => nearMiss))).toEqual(new Set([null, ...nearMisses]))
  },
  timeout,
)
