/** TLS between the servers. */
import type { ConditionDefinition } from "../condition.ts"
import { tlsChange } from "../faults/tls-change.ts"

export const tls = {
  about: "servers connect to each other with TLS, and some ensembles switch it on while they run",
  campaigns: ["server", "service", "soak", "members"],
  share: 0.2,
  shape: ({ participants, reconfigures, isOrdinary }, { randomOf }) => ({
    // A server that can be reconfigured writes its zoo.cfg itself.
    tls: !reconfigures && isOrdinary !== true && randomOf(4, 2 + participants).chance(0.5) ? "switched on" : "always",
  }),
  open: ({ shape }) => ({ faults: () => (shape.tls === "switched on" ? [tlsChange()] : []) }),
} satisfies ConditionDefinition
