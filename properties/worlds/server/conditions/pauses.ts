/** Paused holders of leases. No server fails or restarts, and no epoch ends. */
import { pick } from "../../../engine/ensembles.ts"
import type { ConditionDefinition } from "../condition.ts"
import { recipes } from "./recipes.ts"

export const pauses = {
  ...recipes,
  about: "clients with leases are paused until their sessions expire, while servers have no faults",
  campaigns: ["server"],
  share: 0.03,
  avoids: ["outages", "minority", "standalone", "credentials", "kerberos", "scrubbing", "losses", "counters", "hangs", "aimed", "removals"],
  shape: (shape, drawing) => ({
    ...recipes.shape(shape, drawing),
    timeoutsMs: [2 * shape.tickTimeMs, 5 * shape.tickTimeMs],
    faultKinds: 0,
    certainFault: pick(drawing.randomOf(9005), ["slow clients", "deaf clients", "silent clients"]),
    reconfigures: false,
    ...(shape.tls && { tls: "always" }),
  }),
} satisfies ConditionDefinition
