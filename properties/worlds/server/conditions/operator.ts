/** Runs with several ensembles and histories. They have their own servers, clients and checks, in operator/run.ts. */
import type { ConditionDefinition } from "../condition.ts"

export const operator = {
  about: "an operator restores backups, confuses volumes and addresses, removes old files, replaces pods, and changes the members",
  campaigns: ["server"],
  share: 0.06,
  replaces: "all",
} satisfies ConditionDefinition
