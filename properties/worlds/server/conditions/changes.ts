/** Changes of the members beside frozen servers. Their checks need heartbeats and leases, and a tick that is much longer than a failover. */
import type { ConditionDefinition } from "../condition.ts"
import { memberChanges } from "../faults/member-changes.ts"
import { defaultTickMs } from "../shape.ts"

export const changes = {
  about: "the members change while followers are frozen, or before the leader freezes",
  campaigns: ["members"],
  share: 0.12,
  tolerates: [],
  unlessMixed: ["HealthyServersAnswer", "FailOverIsBrief"],
  tickTimeMs: defaultTickMs,
  shape: () => ({
    settings: ["preAllocSize=16", "standaloneEnabled=false"],
    clients: 2,
    pauseMs: defaultTickMs,
    faultMaxMs: defaultTickMs,
  }),
  open: ({ simulation, timeLimits }) => memberChanges(simulation, timeLimits),
} satisfies ConditionDefinition
