/** The generated models that combine each way to synchronize with each fault. */
import { readFileSync } from "node:fs"
import { basename, join } from "node:path"
import { describe, expect, it } from "vitest"
import { checkFiles } from "../../packages/tla/src/index.ts"
import { specFolder, specManifest } from "../../src/cli/spec/files.ts"
import { inputOf } from "../../src/cli/spec/load.ts"
import { faultModels } from "../../tools/fault-models/models.ts"

describe("the models of SyncFaults", () => {
  it("are those that npm run generate:faults writes", () => {
    const listed = specManifest().models.filter(({ module }) => module === "SyncFaults")
    const stored = listed.map(({ model, spec, bounds, config }) => [model, spec, bounds, readFileSync(join(specFolder, config), "utf8")])
    expect(stored).toEqual(faultModels.map(({ model, spec, bounds, text }) => [model, spec, bounds, text]))
  })

  const onePerWay = faultModels.filter((one) => one === faultModels.find(({ way }) => way === one.way))

  it.each(onePerWay.map((one) => [one.way.name, one] as const))("reach the way %s while the fault can still strike", async (_, model) => {
    const input = inputOf(model)
    const text = readFileSync(input.module, "utf8").replace(
      /^====/m,
      () => `Never == ~(~isOpening /\\ ~HasFailed /\\ ${model.way.sign})\n====`,
    )
    const moduleTexts = { [basename(model.spec, ".tla")]: text }
    const { outcome } = await checkFiles({ ...input, moduleTexts, checks: { invariants: ["Never"], properties: [] } })
    expect(outcome).toEqual({ _tag: "InvariantViolated", name: "Never" })
  })
})
