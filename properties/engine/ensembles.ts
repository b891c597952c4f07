/** Random ensembles for simulations. */
import type { Member } from "../../src/base/ensemble.ts"
import type { Random } from "../../src/base/random.ts"

export type Shape = { readonly voters: number; readonly observers: number; readonly weighting: "even" | "weightless" | "heavy" | "groups" }

export const pick = <T>(random: Random, from: readonly T[]): T => from[random.between(0, from.length - 1)]!

/** The members of an ensemble. Ids begin with 1, and observers have the greatest ones. */
export const membersOf = ({ voters, observers, weighting }: Shape): readonly Member[] =>
  Array.from({ length: voters + observers }, (_, at): Member => {
    if (at >= voters) return { id: at + 1, role: "observer", weight: 0, group: 0 }
    // With "heavy", the second server outweighs all others, so that a majority of the voters need not be a quorum.
    const weight = weighting === "weightless" && at === voters - 1 ? 0 : weighting === "heavy" && at === 1 ? voters : 1
    return { id: at + 1, role: "participant", weight, group: weighting === "groups" ? at % 3 : 0 }
  })
