/** ZooKeeper's election, with its rounds and borrowed configurations. */
import type { ConditionDefinition } from "../condition.ts"

export const votes = {
  about: "the servers have keepConnections=false, and so use ZooKeeper's election",
  campaigns: ["server", "service", "members"],
  share: 0,
  shape: ({ settings }) => ({ settings: [...settings, "keepConnections=false"] }),
} satisfies ConditionDefinition
