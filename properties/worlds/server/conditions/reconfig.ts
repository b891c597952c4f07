/** Changes of the members among all other faults. A tenth of the runs of the campaign `server` have them anyway. */
import type { ConditionDefinition } from "../condition.ts"

export const reconfig = {
  about: "members are removed, become observers, and return",
  campaigns: ["server"],
  share: 0.05,
  // These rely on fixed voters, prepare no logins for new ones, or need access control, which these runs switch off.
  replaces: ["standalone", "minority", "pauses", "shortages", "kerberos", "successors", "sessions"],
  shape: () => ({ reconfigures: true, certainFault: "change a member" }),
} satisfies ConditionDefinition
