/** Steps that take seconds, because they concern many nodes or watches. */
import { pick } from "../../../engine/ensembles.ts"
import type { ConditionDefinition } from "../condition.ts"
import { chargeWork, crowdConstants, crowdFaults } from "../faults/crowds.ts"
import { defaultTickMs, ordinary } from "../shape.ts"

export const crowds = {
  about: "sessions have so many nodes or watches that a single step takes seconds, while no server may lose its role",
  campaigns: ["service"],
  share: 0.1,
  // Other faults would make the servers load such a tree, which takes longer than their time limits allow.
  replaces: "all",
  tickTimeMs: defaultTickMs,
  shape: (shape, drawing) => {
    const usual = ordinary(shape, drawing)
    const listsNodes = `closeSessionTxn.enabled=${pick(drawing.randomOf(9480), [true, false])}`
    return {
      ...usual,
      settings: [...(usual.settings ?? []), listsNodes],
      clients: 1,
      pauseMs: defaultTickMs,
      timeoutsMs: [12_000, 16_000],
      constants: crowdConstants,
    }
  },
  open: ({ simulation, shape }) => ({
    ...crowdFaults(simulation, shape.tickTimeMs, shape.settings.includes("closeSessionTxn.enabled=true")),
    install: (ensemble) => chargeWork(simulation.world, ensemble),
  }),
} satisfies ConditionDefinition
