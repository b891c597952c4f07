/** Single failures. The limits for the pauses of clients hold for one failure at a time, ordinary settings and sizes, and fast links. */
import type { ConditionDefinition } from "../condition.ts"
import { failOverFaults } from "../faults/failover.ts"
import { defaultTickMs, ordinary } from "../shape.ts"

export const failover = {
  about: "single failures of a leader or a link, in which clients must stay connected and wait only briefly",
  campaigns: ["server", "service"],
  share: 0.07,
  tolerates: ["acl", "tls", "scrubbing", "losses", "shortages"],
  unlessMixed: ["FailOverIsBrief"],
  voters: "any",
  tickTimeMs: defaultTickMs,
  shape: ordinary,
  open: ({ simulation, shape }) => failOverFaults(simulation, shape.participants, shape.tickTimeMs),
} satisfies ConditionDefinition
