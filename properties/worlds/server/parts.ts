/** Opens the conditions of a run. */
import { countOmitted } from "../../engine/exemptions.ts"
import type { Facts } from "./checks/standard.ts"
import type { Part } from "./condition.ts"
import type { DrawnRun } from "./drawing.ts"
import type { Simulation } from "./ensemble.ts"

export const openParts = ({ conditions, shape }: DrawnRun, simulation: Simulation, facts: Facts): readonly Part[] =>
  conditions.map(({ definition: { open, unlessMixed = [] }, drawing }) => {
    const part = open?.({ ...drawing, ...facts, shape, simulation }) ?? {}
    if (!drawing.isMixed) return part
    return {
      ...part,
      wrong: () => {
        countOmitted("MixedFaults", unlessMixed.length)
        return part.wrong?.().filter(({ property }) => !unlessMixed.includes(property)) ?? []
      },
    }
  })
