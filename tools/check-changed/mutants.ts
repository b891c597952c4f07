/** Uses the mutants of the full-server simulation as a map: the case or the test that finds a mutant reaches the rare paths around its passage. */
import { readdirSync, readFileSync } from "node:fs"
import type { StoredRun } from "../../properties/engine/scenarios/stored.ts"
import { testsOfMutants } from "../../properties/worlds/server/mutants/direct-tests.ts"
import { sourceMutants } from "../../properties/worlds/server/mutants/sources.ts"
import type { Edit } from "./edits.ts"

/** From 0 for a mutant of another file, over 1 for a distant passage of the edited one, to 2 for the edited line. */
export const nearnessOfMutant = (name: string | undefined, { file, before, targets }: Edit): number => {
  const passages = (sourceMutants[name ?? ""]?.edits ?? []).filter((edit) => `src/${edit.file}` === file)
  const lines = passages.map(({ from }) => before.slice(0, Math.max(0, before.indexOf(from))).split("\n").length)
  return Math.max(0, ...lines.flatMap((line) => targets.map((target) => 1 + 20 / (20 + Math.abs(line - target.line)))))
}

export const nearnessByMutants = (test: string, edit: Edit): number =>
  Math.max(0, ...[...testsOfMutants].map(([mutant, own]) => (own === test ? nearnessOfMutant(mutant, edit) : 0)))

export type RegressionCase = { readonly file: string; readonly name: string; readonly text: string; readonly mutant: string | undefined }

export const regressionCases = (): readonly RegressionCase[] =>
  ["server", "leases"].flatMap((folder) =>
    readdirSync(new URL(`../../properties/corpus/${folder}`, import.meta.url)).map((name) => {
      const file = `properties/corpus/${folder}/${name}`
      const { about, witness } = JSON.parse(readFileSync(new URL(`../../${file}`, import.meta.url), "utf8")) as StoredRun
      const mutant = "mutant" in witness ? witness.mutant : undefined
      return { file, name, mutant, text: JSON.stringify([about, witness, sourceMutants[mutant ?? ""]]) }
    }),
  )
