/** Puts together the faults of a run from those of its parts. The order in each list decides which faults a seed draws. */
import { setTimeout as sleep } from "node:timers/promises"
import { Random } from "../../../../src/base/random.ts"
import { pick } from "../../../engine/ensembles.ts"
import { changingKinds, faultKinds, faultsOf, noEnd, threatened } from "../../rounds/faults.ts"
import type { FaultLists, Part, Run } from "../condition.ts"
import { handOverFault } from "./fail-over.ts"
import { drawFaults, longFaults, type SimulatedFault, simulatedFaults } from "./faults.ts"
import { memberFault } from "./member-faults.ts"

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

/** `all` has the faults of the run, the frequent ones several times. */
export const faultListsOf = (
  { simulation, shape, seed, isMixed }: Run,
  parts: readonly Part[],
): FaultLists & { readonly all: readonly SimulatedFault[] } => {
  const changes = shape.reconfigures && shape.keepsMostVoters !== true
  const usual = [
    ...faultsOf(changes ? [...changingKinds, ...faultKinds.filter((kind) => !changingKinds.includes(kind))] : faultKinds),
    ...simulatedFaults(simulation, shape.tickTimeMs),
    handOverFault,
    ...(shape.hasLongFaults === true ? longFaults : []),
    ...parts.flatMap((part) => part.usualFaults ?? []),
    ...(shape.membersAtFirst === undefined ? [] : [memberFault(simulation.tree, shape.membersAtFirst)]),
  ]
  const drawn = parts.reduce<readonly SimulatedFault[]>(
    (some, part) => part.drawnFaults?.(some, usual) ?? some,
    [...drawFaults(new Random(seed), usual, shape.faultKinds), ...usual.filter(({ name }) => name === shape.certainFault)],
  )
  const scripts = parts.flatMap((part) => part.scripts ?? [])
  const lists = { usual, drawn, isScripted: scripts.length > 0 && !isMixed }
  const added = parts.flatMap((part) => part.faults?.(lists) ?? [])
  const frequent = parts.flatMap((part) => part.frequentFaults?.(usual, [...new Set(added)]) ?? [])
  const single = [...(lists.isScripted ? scripts : drawn), ...added]
  const all = [...single, ...single.flatMap(() => frequent)]
  const budget = { scripts: scriptsMax }
  return { ...lists, all: isMixed && scripts.length > 0 ? scripts.map((script) => amid(script, all, budget)) : all }
}
