/** Audits the traffic of further compositions of real servers, with more failovers. */
import { describe, it } from "vitest"
import { type Composition, expectAllowed, expectNoViolation, timeoutMs } from "./ensemble-checks.ts"

describe("an audited ensemble", () => {
  it.for<Composition>([
    { kinds: ["zoocheck", "zoocheck", "zoocheck"], failOvers: 2 },
    { kinds: ["zoocheck", "Apache", "zoocheck"], failOvers: 2 },
    { kinds: ["Apache", "Apache", "Apache"], failOvers: 200 },
  ])("violates nothing in $failOvers failovers ($kinds)", { timeout: timeoutMs }, expectNoViolation)

  it.for<Pick<Composition, "kinds">>([{ kinds: ["Apache", "Apache", "Apache"] }])(
    "does what the specification allows ($kinds)",
    { timeout: timeoutMs },
    expectAllowed,
  )
})
