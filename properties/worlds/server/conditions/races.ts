/** Recipes in races. All containers must disappear in the end, also those whose client has failed before it created a child. */
import type { ConditionDefinition } from "../condition.ts"
import { removalTicks } from "../shape.ts"
import { recipes } from "./recipes.ts"

export const races = {
  ...recipes,
  about: "clients abort calls of recipes that share a transaction, delete nodes that caches read, and end watches beside others",
  campaigns: ["server", "soak"],
  share: 0.15,
  shape: (given, drawing) => {
    const shape = { ...given, ...recipes.shape(given, drawing) }
    return {
      ...shape,
      settings: [...shape.settings, `znode.container.maxNeverUsedIntervalMs=${shape.tickTimeMs}`],
      removalMs: removalTicks * shape.tickTimeMs,
    }
  },
} satisfies ConditionDefinition
