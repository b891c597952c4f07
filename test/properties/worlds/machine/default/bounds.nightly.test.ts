/** Explores the default server within the large bounds. `npm run explore` has the quick ones. */
import { expect, it } from "vitest"
import { type DefaultBoundName, largeBounds } from "../../../../../properties/worlds/machine/default/bounds.ts"
import { explore } from "../../../../../properties/worlds/machine/exploration.ts"
import { silence } from "../../../engine/explorer/quietly.ts"

it.each(Object.keys(largeBounds) as DefaultBoundName[])(
  "all properties hold within the bound %s",
  { timeout: 1_800_000 },
  async (bound) => {
    const limits = { maxStates: 5_000_000, timeoutSeconds: Number.POSITIVE_INFINITY }
    const { outcome } = await explore({ bound, mutant: undefined, properties: undefined }, limits, silence)
    expect(outcome).toEqual({ _tag: "Holds" })
  },
)
