/** The trace checker decides correctly about all changes of a trace; altered.slow.test.ts tries a tenth of them. */
import { describe, it } from "vitest"
import { alterations, expectAllowedUpToChange, expectChangesRejected, samples } from "./alterations.ts"

describe("a changed trace is allowed up to the first impossible event", () => {
  it.each(alterations)("%s", { timeout: 900_000 }, (_, altered) => expectAllowedUpToChange(altered, 1))
})

describe("an event is rejected", () => {
  it.each(samples)("if any single value of %s is changed", (_, at) => expectChangesRejected(at, 1))
})
