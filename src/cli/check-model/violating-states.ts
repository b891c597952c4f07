/** Evaluates changed properties in the states and steps of `vacuity.json`, which must violate them. These stand in for missing mutants. */
import { existsSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { loadFiles, type PlainState } from "../../../packages/tla/src/index.ts"
import type { Job } from "../engines/engine.ts"
import { configurationText } from "../spec/configuration.ts"
import type { Model } from "./manifest.ts"

type Entry = Pick<Model, "spec" | "config"> & { readonly why: string; readonly state: PlainState }

type Plan = {
  readonly invariants: readonly (Entry & { readonly invariant: string })[]
  readonly steps: readonly (Entry & { readonly property: string; readonly next: PlainState })[]
}

/** A gap for each entry that no longer violates its property. @throws Error if an entry does not fit its model */
export const weakenedProperties = async (
  changed: ReadonlySet<string>,
  { specDirectory, library }: Pick<Job, "specDirectory" | "library">,
): Promise<readonly string[]> => {
  const file = join(specDirectory, "vacuity.json")
  if (changed.size === 0 || !existsSync(file)) return []
  const { invariants, steps } = JSON.parse(readFileSync(file, "utf8")) as Plan
  const searchPath = library.map((folder) => join(specDirectory, folder))
  const gaps: string[] = []
  for (const entry of [...invariants, ...steps]) {
    const name = "invariant" in entry ? entry.invariant : entry.property
    if (!changed.has(name)) continue
    const [module, config] = [join(specDirectory, entry.spec), join(specDirectory, entry.config)]
    const { oracle } = await loadFiles({ module, config, configText: configurationText(config), searchPath })
    const state = oracle.state(entry.state)
    const isViolated =
      "next" in entry ? oracle.violatedSteps(state, oracle.state(entry.next)).includes(name) : oracle.evaluate(name, state) === false
    if (!isViolated) gaps.push(`Weakened: ${name} now accepts its violating example in vacuity.json, in which ${entry.why}.`)
  }
  return gaps
}
