/** Explores server state machines within a bound, and checks the number of states. */
import { expect } from "vitest"
import type { BoundName } from "../../../../properties/worlds/machine/bounds.ts"
import { explore } from "../../../../properties/worlds/machine/exploration.ts"
import { silence } from "../../engine/explorer/quietly.ts"

export const limits = { maxStates: 1_000_000, timeoutSeconds: Number.POSITIVE_INFINITY }

export const expectHolds = async (bound: BoundName, states: number): Promise<void> => {
  const { outcome, distinct } = await explore({ bound, mutant: undefined, properties: undefined }, limits, silence)
  expect({ outcome, distinct }).toEqual({ outcome: { _tag: "Holds" }, distinct: states })
}
