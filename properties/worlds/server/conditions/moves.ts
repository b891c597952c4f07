/** Members that get other addresses from a reconfiguration. */
import type { ConditionDefinition } from "../condition.ts"
import { moveFaults } from "../faults/moves.ts"
import { defaultTickMs } from "../shape.ts"

export const moves = {
  about: "reconfigurations give members other ports, and the leader fails meanwhile",
  campaigns: ["server"],
  share: 0.1,
  // Other conditions know only the first ports of a server.
  replaces: "all",
  voters: "any",
  tickTimeMs: defaultTickMs,
  shape: () => ({ reconfigures: true, keepsMostVoters: true, observers: 0, faultMaxMs: defaultTickMs }),
  open: (run) => moveFaults(run),
} satisfies ConditionDefinition
