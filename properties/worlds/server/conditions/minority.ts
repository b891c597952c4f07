/** Faults that must cause no election. */
import type { ConditionDefinition } from "../condition.ts"
import { minorityFaults } from "../faults/minority-faults.ts"

export const minority = {
  about: "faults spare the leader and a quorum of its followers",
  campaigns: ["server", "service", "soak"],
  share: 0.05,
  avoids: ["kerberos", "losses", "aimed", "removals"],
  shape: ({ tls }) => ({ reconfigures: false, ...(tls && { tls: "always" }) }),
  open: ({ shape }) => ({
    drawnFaults: (drawn, usual) => minorityFaults([...new Set([...usual, ...drawn])], shape.participants, shape.tickTimeMs),
  }),
} satisfies ConditionDefinition
