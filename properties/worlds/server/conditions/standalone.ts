/** A standalone server at the beginning of a run. */
import type { ConditionDefinition } from "../condition.ts"
import { growthOf } from "../faults/growth.ts"

export const standalone = {
  about: "a standalone server becomes the ensemble, while its clients continue",
  campaigns: ["server", "service"],
  share: 0.08,
  // A standalone server begins with the counter 1.
  replaces: ["counters"],
  // The members change by restarts.
  shape: ({ settings }) => ({ reconfigures: false, settings: [...settings, "reconfigEnabled=false"] }),
  open: ({ simulation, shape: { participants }, randomOf, repairs, beginAgain }) => ({
    opening: ({ usual }) => growthOf(simulation, { participants, shrinks: randomOf(9001).chance(0.3), faults: usual, repairs, beginAgain }),
  }),
} satisfies ConditionDefinition
