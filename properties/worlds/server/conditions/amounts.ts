/** Low values for the sizes in the code, except those that another condition has set for its load. */
import type { ConditionDefinition } from "../condition.ts"
import { lowConstantsIn } from "../system/constants.ts"

export const amounts = {
  about: "buffers, blocks and other amounts in the code are so small that a few requests fill them",
  campaigns: ["server", "service", "soak", "members"],
  share: 0.2,
  shape: ({ constants }, { randomOf }) => ({ constants: { ...lowConstantsIn(randomOf(9000)), ...constants }, removesSlowly: true }),
} satisfies ConditionDefinition
