/** Faults that begin at events of the protocol. */
import type { ConditionDefinition } from "../condition.ts"
import { aimsOf } from "../faults/aims.ts"

export const aimed = {
  about: "a second fault begins at an event to which the first one leads, such as a promise, a truncation or a handover",
  campaigns: ["server", "service", "soak", "members"],
  share: 0.4,
  open: ({ simulation, shape, isUnderRepair }) => {
    const aims = aimsOf(simulation.world, { tickTimeMs: shape.tickTimeMs, isUnderRepair })
    return { packetSent: aims.sent, frequentFaults: (usual, added) => [aims.fault(usual, added)] }
  },
} satisfies ConditionDefinition
