/** Applications that load the ensemble beside ordinary writers. */
import type { ConditionDefinition } from "../condition.ts"
import { answerCostMs, neighbourFaults } from "../faults/neighbours.ts"
import { neighbourConstants } from "../system/constants.ts"
import { disturbances } from "./disturbances.ts"

export const neighbours = {
  ...disturbances,
  about: "other applications send large writes or many reads, or lose many sessions at once, while ordinary writers must not wait",
  campaigns: ["service"],
  share: 0.02,
  unlessMixed: ["WritesAreFair"],
  shape: (given, drawing) => {
    const shape = { ...given, ...disturbances.shape(given, drawing) }
    // The latency of the links lets the writes queue up.
    return { ...shape, distancesMs: Array.from({ length: shape.participants + shape.observers }, () => 15), constants: neighbourConstants }
  },
  open: ({ simulation, shape }) => ({
    ...neighbourFaults(simulation, shape.tickTimeMs),
    sent: ({ remote }, bytes) => (remote.address === "clients" ? simulation.world.block(answerCostMs(bytes.length)) : undefined),
  }),
} satisfies ConditionDefinition
