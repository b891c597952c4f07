// Each bound that is named after a model has the initial state of this model, and the number of states and levels in spec/manifest.json.
import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { abstraction } from "../../../../../properties/worlds/zab/world/abstraction.ts"
import { protocol } from "../../../../../properties/worlds/zab/world/world.ts"
import { boundNamed, boundNames, firstWorld, isBoundName, isModel } from "../../../../../properties/worlds/zab/explorer/bounds.ts"
import { explore } from "../../../../../properties/worlds/zab/explorer/exploration.ts"
import { isDeep } from "../../../../deep.ts"
import { silence } from "../../../explorer/quietly.ts"
import { loadModelNamed } from "../../../../../src/cli/spec/load.ts"

type Model = {
  readonly model: string
  readonly mutant: string | null
  readonly expected: { readonly distinct: number; readonly diameter: number }
}

const manifest = JSON.parse(readFileSync(new URL("../../../../../spec/manifest.json", import.meta.url), "utf8")) as {
  readonly models: readonly Model[]
}
const quick = manifest.models.filter(({ model, mutant }) => mutant === null && (model === "sync" || model.startsWith("sync-")))
const limits = { maxStates: 1_000_000, timeoutSeconds: Number.POSITIVE_INFINITY }

describe("the bounds of Zab", () => {
  it("include all models of the specification", () => {
    const models = quick.map(({ model }) => model).filter(isBoundName)
    expect(models.toSorted()).toEqual(boundNames.filter(isModel).toSorted())
    expect(models.length).toBeGreaterThan(7)
  })

  it.each(boundNames.filter(isModel))("%s has the same initial state as its model", async (name) => {
    const { oracle } = await loadModelNamed(name)
    const [initial] = oracle.initialStates()
    expect(oracle.plain(initial ?? [])).toEqual(oracle.plain(oracle.state(abstraction(firstWorld(boundNamed(name), protocol)))))
  })

  // Larger explorations take too long for `npm test`.
  const explored = quick.filter(({ model, expected }) => isBoundName(model) && (isDeep || expected.distinct < 6_000))

  it("include enough small ones", () => {
    expect(explored.length).toBeGreaterThan(5)
  })

  it.each(explored)("$model has as many states and levels as its model", async ({ model, expected }) => {
    if (!isBoundName(model)) throw new Error(`${model} is a bound`)
    const { outcome, distinct, diameter } = await explore({ bound: model, mutant: undefined, properties: undefined }, limits, silence)
    expect({ outcome, distinct, diameter }).toEqual({
      outcome: { _tag: "Holds" },
      distinct: expected.distinct,
      diameter: expected.diameter,
    })
  })
})
