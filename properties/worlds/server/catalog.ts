/** Finds the faults that a run can have, without playing it. */
import { Random } from "../../../src/base/random.ts"
import { routeIn } from "./addresses.ts"
import { standardChecks } from "./checks/standard.ts"
import { drawRun } from "./drawing.ts"
import { drawCatalog } from "./faults/lists.ts"
import { procedures } from "./operator/procedures.ts"
import { openParts } from "./parts.ts"
import type { Setup } from "./scenario.ts"
import { fileTree } from "./system/file-tree.ts"
import { networkOf } from "./system/network.ts"
import { worldOf } from "./system/world.ts"

/** `names` has the faults for a schedule, the frequent ones several times. `maxMs` is the longest duration of a fault. */
export const catalogOf = (setup: Setup): ReturnType<typeof drawCatalog> & { readonly maxMs: number } => {
  if ("operator" in setup.conditions) {
    const names = Object.keys(procedures)
    return { catalog: Object.fromEntries(names.map((name) => [name, 1])), names, hasScripts: true, maxMs: 0 }
  }
  const run = drawRun(setup)
  // The conditions create their faults for a simulation. This one never starts.
  const world = worldOf({ seed: 0, failed: () => undefined })
  const simulation = { world, tree: fileTree(), network: networkOf(world, routeIn(world.machineAt), {}) }
  const parts = openParts(run, simulation, standardChecks(simulation, setup, run.shape, []).facts)
  return { ...drawCatalog(run, simulation, parts, new Random(setup.shapeSeed)), maxMs: run.shape.faultMaxMs }
}
