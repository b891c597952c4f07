/** Puts together the faults of a run from those of its parts. */
import { setTimeout as sleep } from "node:timers/promises"
import type { Random } from "../../../../src/base/random.ts"
import { pick } from "../../../engine/ensembles.ts"
import { changingKinds, faultKinds, faultsOf, noEnd, threatened } from "../../../rounds/faults.ts"
import type { FaultLists, Part } from "../condition.ts"
import { handOverFault } from "./failover.ts"
import { drawFaults, longFaults, type SimulatedFault, simulatedFaults } from "./faults.ts"
import { memberFault } from "./member-faults.ts"
import type { DrawnRun } from "../drawing.ts"
import type { Simulation } from "../ensemble.ts"
import type { Scenario } from "../scenario.ts"
import type { Shape } from "../shape.ts"

/** The most faults during one script, and the longest pause before each and duration of each, in ms. Most scripts first wait for five seconds. */
const companionsMax = 3
const companionMs = 10_000

/** The most scripts in a mixed run, because each takes long. */
const scriptsMax = 2

/** Plays a script while other faults begin and end, one after the other. */
const amid = ({ name, start }: SimulatedFault, others: readonly SimulatedFault[], budget: { scripts: number }): SimulatedFault => ({
  name,
  start: async (options) => {
    if (budget.scripts === 0) return undefined
    budget.scripts -= 1
    const { random, ensemble, count } = options
    const script = { isOver: false }
    const disturb = async (): Promise<void> => {
      for (let left = companionsMax; left > 0; left -= 1) {
        await sleep(random.between(0, companionMs))
        if (script.isOver) return
        // A script can kill any server, also one that is being stopped.
        for (const member of ensemble.members) threatened.add(member)
        const other = pick(random, others)
        ensemble.note(`meanwhile: ${other.name}`)
        const end = await other.start(options)
        if (end === undefined) continue
        count("faults during a script")
        await sleep(random.skewed(20, companionMs))
        await end()
      }
    }
    const disturbed = disturb()
    const end = await start(options)
    await end?.()
    script.isOver = true
    await disturbed
    for (const member of ensemble.members) threatened.delete(member)
    return noEnd
  },
})

type Catalog = Scenario["catalog"]

/** The faults from which a run can draw. */
const usualFaultsOf = (simulation: Simulation, shape: Shape, parts: readonly Part[]): readonly SimulatedFault[] => {
  const changes = shape.reconfigures && shape.keepsMostVoters !== true
  return [
    ...faultsOf(changes ? [...changingKinds, ...faultKinds.filter((kind) => !changingKinds.includes(kind))] : faultKinds),
    ...simulatedFaults(simulation, shape.tickTimeMs),
    handOverFault,
    ...(shape.hasLongFaults === true ? longFaults : []),
    ...parts.flatMap((part) => part.usualFaults ?? []),
    ...(shape.membersAtFirst === undefined || shape.keepsMostVoters === true ? [] : [memberFault(simulation.tree, shape.membersAtFirst)]),
  ]
}

/** `all` has the faults of the run, the frequent ones several times. `among` selects those that exist in this run. */
const listsOf = (
  usual: readonly SimulatedFault[],
  catalog: Catalog,
  parts: readonly Part[],
  isMixed: boolean,
  among: (faults: readonly SimulatedFault[]) => readonly SimulatedFault[],
) => {
  const weighted = Object.entries(catalog).flatMap(([name, weight]) => {
    const fault = usual.find((one) => one.name === name)
    return fault === undefined ? [] : Array.from({ length: weight }, () => fault)
  })
  const drawn = among(parts.reduce<readonly SimulatedFault[]>((some, part) => part.drawnFaults?.(some, usual) ?? some, weighted))
  const scripts = among(parts.flatMap((part) => part.scripts ?? []))
  const lists = { usual, drawn, isScripted: scripts.length > 0 && !isMixed }
  const added = among(parts.flatMap((part) => part.faults?.(lists) ?? []))
  const frequent = among(parts.flatMap((part) => part.frequentFaults?.(usual, [...new Set(added)]) ?? []))
  const single = [...(lists.isScripted ? scripts : drawn), ...added]
  const all = [...single, ...single.flatMap(() => frequent)]
  const budget = { scripts: scriptsMax }
  return { ...lists, scripts, all: isMixed && scripts.length > 0 ? scripts.map((script) => amid(script, all, budget)) : all }
}

/** The faults of a run with this catalog, in the order of the catalog. */
export const faultListsOf = (
  { shape, isMixed }: DrawnRun,
  simulation: Simulation,
  parts: readonly Part[],
  catalog: Catalog,
): FaultLists & { readonly all: readonly SimulatedFault[] } => {
  const among = (faults: readonly SimulatedFault[]): readonly SimulatedFault[] =>
    Object.keys(catalog).flatMap((name) => faults.filter((one) => one.name === name))
  return listsOf(among(usualFaultsOf(simulation, shape, parts)), catalog, parts, isMixed, among)
}

/** Draws the catalog of a new run. `names` has the faults for its schedule, the frequent ones several times. */
export const drawCatalog = ({ shape, isMixed }: DrawnRun, simulation: Simulation, parts: readonly Part[], random: Random) => {
  const usual = usualFaultsOf(simulation, shape, parts)
  const catalog: Record<string, number> = Object.fromEntries(usual.map(({ name }) => [name, 0]))
  for (const { name } of drawFaults(random, usual, shape.faultKinds)) catalog[name]! += 1
  if (shape.certainFault !== undefined && shape.certainFault in catalog) catalog[shape.certainFault]! += 1
  const { all, scripts } = listsOf(usual, catalog, parts, isMixed, (faults) => {
    for (const { name } of faults) catalog[name] ??= 0
    return faults
  })
  return { catalog: catalog as Catalog, names: all.map(({ name }) => name), hasScripts: scripts.length > 0 }
}
