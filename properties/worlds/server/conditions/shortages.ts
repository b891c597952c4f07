/** The loss of files on a majority. */
import { isExempt } from "../../../engine/exemptions.ts"
import type { ConditionDefinition } from "../condition.ts"
import { loseOf } from "../faults/losses.ts"
import { shortagesOf } from "../faults/shortages.ts"

export const shortages = {
  about: "at the end, too few servers are intact: first all are present, and then an operator continues without the leader",
  campaigns: ["server", "service"],
  share: 0.12,
  // Both are the end of a run.
  replaces: ["administration"],
  voters: "any",
  shape: () => ({ reconfigures: false }),
  open: ({ simulation, shape, durability, repairs, givesUpData, acceptLostCommits }) => {
    const continues = (): void => {
      givesUpData()
      repairs().continues()
      if (isExempt("OperatorContinues")) acceptLostCommits()
    }
    const { opening, closing } = shortagesOf(simulation, { ...shape, lose: loseOf(simulation, durability, repairs), continues })
    return { ...(shape.serviceClients && { opening: () => opening }), closing: () => closing }
  },
} satisfies ConditionDefinition
