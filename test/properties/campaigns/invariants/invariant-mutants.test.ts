/** Each property of properties/invariants.ts fails for a mutant. */
import { describe, it } from "vitest"
import { expectBroken, type Row } from "./invariant-mutant-check.ts"

describe("a mutant", () => {
  it.each<Row>([["PrefixAgreement", "HeaderAdvances", /VIOLATED: PrefixAgreement [^]* is false for:/]])(
    "breaks the guarantee %s: %s",
    expectBroken,
  )
})
