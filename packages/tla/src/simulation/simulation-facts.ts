// The facts about a simulation that TLCGet returns.
import type { Config } from "../config.ts"
import { recordOf } from "../library/records.ts"
import type { ActionFacts, RunFacts } from "../model/run-facts.ts"
import type { ValueTable } from "../value/value-table.ts"
import type { SimulationOptions, SimulationProgress } from "./simulation.ts"

type Current = Pick<RunFacts, "trace" | "action"> & {
  readonly progress: () => SimulationProgress
  /** The actions of the current behaviour. The action of the initial state is null. */
  readonly behaviour: () => readonly (ActionFacts | null)[]
}

/** The facts about a simulation with these options. */
export const simulationFacts = (
  valueTable: ValueTable,
  { checkDeadlock }: Config,
  { mode = "simulate", depth, maxBehaviours = -1, seed }: SimulationOptions,
  { progress, behaviour, trace, action }: Current,
): RunFacts => {
  const duration = (): number => Math.floor(progress().seconds)
  // TLC also counts the current behaviour.
  const traces = (): number => progress().behaviours + (behaviour().length > 0 ? 1 : 0)
  const counts = (): Readonly<Record<string, number>> => {
    const result: Record<string, number> = {}
    for (const step of behaviour()) if (step !== null) result[step.name] = (result[step.name] ?? 0) + 1
    return result
  }
  return {
    config: {
      mode,
      depth: Number.isFinite(depth) ? depth : -1,
      traces: maxBehaviours,
      deadlock: checkDeadlock !== false,
      seed,
      aril: "0",
      worker: 1,
      install: "",
      sched: "random",
    },
    numbers: { diameter: traces, duration },
    // TLC collects the numbers -1 only with a property of Java.
    stats: {
      traces,
      duration,
      generated: () => progress().states,
      behavior: () => recordOf(valueTable, { id: traces(), actions: recordOf(valueTable, counts()) }),
      worker: () => 0,
      distinct: () => -1,
      distinctvalues: () => -1,
      retries: () => -1,
      actions: () => recordOf(valueTable, {}),
      levelmean: () => Math.round(progress().meanLength),
      levelvariance: () => Math.round(progress().variance),
    },
    trace,
    action,
    countGenerated: () => undefined,
  }
}
