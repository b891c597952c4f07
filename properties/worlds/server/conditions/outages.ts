/** Only the faults of the condition `hangs`, for a long time each. */
import type { ConditionDefinition } from "../condition.ts"
import { openHangs } from "./hangs.ts"

export const outages = {
  about: "all faults are hangs and partial partitions, and last long enough to show if writes continue",
  campaigns: ["server", "service"],
  share: 0.03,
  replaces: ["hangs"],
  avoids: ["kerberos", "losses", "aimed", "removals"],
  // Long faults with busy clients would take most of the campaign's time.
  shape: ({ tickTimeMs }) => ({ isLong: true, faultKinds: 0, clients: 2, pauseMs: 2 * tickTimeMs }),
  open: (run) => openHangs(run, true),
} satisfies ConditionDefinition
