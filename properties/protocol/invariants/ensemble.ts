/** Runs the state machines of an ensemble for properties/invariants.ts, and evaluates formulas of the specification in their states. */
import { stateOf } from "../../campaign/formulas.ts"
import type { Scenario } from "../../campaign/walk/scenarios.ts"
import { type Run, runScenario, type Step } from "../../campaign/walk/walk.ts"
import type { Bound } from "../machine/bounds.ts"
import { machineWalk } from "../machine/campaign/walk.ts"
import type { Event } from "../machine/events.ts"
import type { World } from "../machine/world.ts"
import { asZabWorld, zabWorldAfter } from "../machine/zab-checks.ts"
import { specificationFor } from "../zab/checks/specification.ts"
import { variables } from "../zab/world/abstraction.ts"

/** The options of a run in which the checks of the campaign `machine` are off. */
const unchecked = { mutant: undefined, only: "none", validate: 0 }

/** An ensemble, and a schedule with writes and faults. The formulas do not hold if a server loses files, and with the seed 1 none does. */
export const scenarios = machineWalk.scenarios(unchecked, 1)

export type EnsembleRun = Run<Event, Bound> & { readonly first: World; readonly steps: readonly Step<World, Event>[] }

export type Ensemble = {
  /** Plays the schedule, and continues without faults until all servers serve. */
  readonly run: (scenario: Scenario<World, Event, Bound>) => Promise<EnsembleRun>
}

/** Servers with the correct state machine, or with a mutant of it. `onRun` gets each run. */
export const ensembleWith = (mutant: string | undefined, onRun: (run: EnsembleRun) => void): Ensemble => ({
  run: async (scenario) => {
    const options = { ...unchecked, mutant }
    const steps: Step<World, Event>[] = []
    const played = await runScenario(machineWalk, options, scenario, (step) => steps.push(step))
    const run = { ...played, steps, first: steps[0]?.before ?? machineWalk.beginning(played.constants, options) }
    onRun(run)
    return run
  },
})

/** An invariant of module SyncProperties, as a function of the states of the runs that begin with `first`. */
export const formulaIn = async (first: World, name: string): Promise<(world: World) => boolean> => {
  let [before, zab, holds] = [first, asZabWorld(first), true]
  const { inspector } = await specificationFor(zab.stage, name)
  return (world) => {
    const next = zabWorldAfter(before, zab, world)
    before = world
    // Most steps of elections change no variable of the module.
    if (next === zab) return holds
    zab = next
    const { value } = stateOf(inspector.variables, (variable) => variables[variable]?.(next))
    return (holds = inspector.inspections.every((part) => inspector.inspect(part, value).holds))
  }
}
