/** The stored scenarios are complete and valid. The nightly tests replay them. */
import { existsSync, readdirSync, readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { familyNames, storedMutantsOf } from "../../../properties/campaigns/server/mutant-families.ts"
import { exemptions } from "../../../properties/engine/exemptions.ts"
import { edited } from "../../../properties/engine/mutants/loader.ts"
import { folderOf } from "../../../properties/engine/scenarios/stored.ts"
import { testsOfMutants } from "../../../properties/worlds/server/mutants/direct-tests.ts"
import { sourceMutants } from "../../../properties/worlds/server/mutants/sources.ts"
import type { Scenario } from "../../../properties/worlds/server/scenario.ts"
import { storedRuns } from "./replays.ts"

const witnesses = storedRuns.map(({ finding }) => finding.witness)
const paths = storedRuns.map(({ campaign, file }) => `${folderOf(campaign)}/${file}`)

it("each file of these campaigns is replayed", () => {
  const files = ["server", "leases"].flatMap((folder) => readdirSync(`properties/corpus/${folder}`).map((file) => `${folder}/${file}`))
  expect(paths).toEqual(expect.arrayContaining(files))
})

it("each run has a valid scenario, and names a witness", () => {
  for (const { campaign, file, finding } of storedRuns) {
    const { witness, scenario } = finding
    expect(() => campaign.read(scenario), file).not.toThrow()
    if ("mutant" in witness) expect(campaign.mutants, file).toContain(witness.mutant)
    expect("reaches" in witness ? witness.reaches : witness.property, file).not.toHaveLength(0)
  }
})

it("each run of full servers has early commits, as servers have by default", () => {
  const others = storedRuns.filter(
    ({ campaign, finding }) => campaign.folder === "server" && (finding.scenario as Scenario).earlyCommit !== true,
  )
  expect(others.map(({ file }) => file)).toEqual([])
})

it("each mutant of the full-server simulation has a run that finds it, unless another check does", () => {
  const found = new Set(witnesses.flatMap((witness) => ("mutant" in witness ? witness.mutant : [])))
  const missing = familyNames.flatMap(storedMutantsOf).filter((name) => !found.has(name))
  expect(missing, "npm run campaign -- mutants renew --mutant NAME stores a run").toEqual([])
})

it("the direct tests of mutants exist", () => {
  expect([...testsOfMutants].filter(([name, file]) => !(name in sourceMutants && existsSync(file)))).toEqual([])
})

it("each exemption of full servers has a run that needs it", () => {
  for (const [name, { run }] of Object.entries(exemptions).filter(([, one]) => one.run.startsWith("server/")))
    expect(witnesses[paths.indexOf(run)], run).toMatchObject({ without: name })
})

it.each(Object.entries(sourceMutants))("the mutant %s changes passages of the source", (_, { edits }) => {
  expect(edits).not.toEqual([])
  for (const edit of edits) {
    const source = readFileSync(`src/${edit.file}`, "utf8")
    expect(edited(edit, source)).not.toBe(source)
  }
})
