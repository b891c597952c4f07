/** Describes the members of an ensemble. */
import type { Member } from "../../../src/base/ensemble.ts"

/** The roles, weights and groups of the members. */
export const membersText = (members: readonly Member[]): string =>
  members
    .map(({ id, role, weight, group }) => `server ${id}${role === "observer" ? " observes" : ` has weight ${weight} in group ${group}`}`)
    .join(", ")
