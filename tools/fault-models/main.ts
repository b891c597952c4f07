/** `npm run generate:faults`: writes the configurations of SyncFaults, and their entries in the manifest and in spec/models.md. */
import { readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { manifestText, type Model } from "../../src/cli/check-model/manifest.ts"
import { withCounts } from "../../src/cli/check-model/update.ts"
import { specFolder, specManifest } from "../../src/cli/spec/files.ts"
import { faultModels } from "./models.ts"

const manifest = specManifest()
const former = manifest.models.filter(({ module }) => module === "SyncFaults")
for (const { config } of former) rmSync(join(specFolder, config), { force: true })
for (const { config, text } of faultModels) writeFileSync(join(specFolder, config), text)

const entries = faultModels.map(({ module, model, spec, config, bounds }): Model => {
  const known = former.find((one) => one.model === model)
  const expected = known?.expected ?? { verdict: "holds", property: null, distinct: 0, diameter: 0 }
  return { module, model, spec, config, bounds, mutant: null, profile: "quick", engines: ["embedded", "tlc"], expected, seconds: 1 }
})
const models = [...manifest.models.filter((model) => !former.includes(model)), ...entries]
writeFileSync(join(specFolder, "manifest.json"), manifestText({ ...manifest, models }))

const page = join(specFolder, "models.md")
const rows = entries.map(({ model, bounds }) => `| \`${model}\` | ${bounds} | holds | 0 | 0 |\n`).join("")
writeFileSync(page, withCounts(readFileSync(page, "utf8").replace(/(?:^\| `fault-.*\n)+/m, rows), models))

console.log(`Wrote ${entries.length} models. Renew their counts with: npm run check:model -- --module SyncFaults --update`)
