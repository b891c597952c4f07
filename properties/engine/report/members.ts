/** Describes the members of an ensemble. */
import type { Member } from "../../../src/base/ensemble.ts"

/** The roles of the members. Weights and groups appear only if they matter. */
export const membersText = (members: readonly Member[]): string => {
  const voters = members.filter(({ role }) => role !== "observer")
  const observers = members.filter(({ role }) => role === "observer").map(({ id }) => id)
  const isMajority = voters.every(({ weight, group }) => weight === 1 && group === voters[0]?.group)
  const listed = voters.map(({ id, weight, group }) => (isMajority ? id : `${id} (weight ${weight}, group ${group})`))
  return `Voters: ${listed.join(", ")}${observers.length === 0 ? "" : `; observers: ${observers.join(", ")}`}`
}
