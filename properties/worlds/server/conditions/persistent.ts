/** Faults that would end the term of every next leader in the same way. */
import type { ConditionDefinition } from "../condition.ts"
import { persistentFaults } from "../faults/persistent.ts"
import { defaultTickMs, ordinary } from "../shape.ts"

export const persistent = {
  about: "faults that outlast elections: links that carry heartbeats but no data, slow transfers, and a pause of every new leader",
  campaigns: ["server"],
  share: 0.05,
  tolerates: ["acl", "scrubbing"],
  unlessMixed: ["EnsembleRecovers"],
  voters: "any",
  tickTimeMs: defaultTickMs,
  shape: (shape, drawing) => ({ ...ordinary(shape, drawing), isLong: true }),
  open: persistentFaults,
} satisfies ConditionDefinition
