/** Audits the traffic of real ensembles while leaders are killed. The proxy must not disturb them, and there must be no false alarms. */
import { describe, expect, it } from "vitest"
import { parseFaultRule } from "../../../src/audit/wire/fault-rules.ts"
import { auditedEnsemble } from "./audited-ensemble.ts"
import { type Composition, expectAllowed, expectNoViolation, timeoutMs } from "./ensemble-checks.ts"

describe("an audited ensemble", () => {
  it.for<Composition>([{ kinds: ["Apache", "zoocheck", "Apache", "zoocheck", "Apache"], failOvers: 2, observers: [4, 5] }])(
    "violates nothing in $failOvers failovers ($kinds)",
    { timeout: timeoutMs },
    expectNoViolation,
  )

  it.for<Pick<Composition, "kinds">>([{ kinds: ["zoocheck", "zoocheck", "zoocheck"] }])(
    "does what the specification allows ($kinds)",
    { timeout: timeoutMs },
    expectAllowed,
  )

  it("can be partitioned by a fault, and recovers", { timeout: timeoutMs }, async () => {
    const faults = [
      parseFaultRule("partition COMMIT for 8s"),
      parseFaultRule("drop ACKEPOCH"),
      parseFaultRule("delay PROPOSAL to 1 for 20ms"),
    ]
    const ensemble = await auditedEnsemble(["zoocheck", "zoocheck", "zoocheck"], undefined, { faults })
    await ensemble.leader()
    for (let round = 0; round < 5; round += 1) {
      await ensemble.write(5)
      await ensemble.leader()
    }
    const result = await ensemble.close()
    expect(ensemble.events.filter(({ event }) => event === "violation")).toEqual([])
    const begun = ensemble.events.flatMap((event) => (event.event === "fault" ? [event.rule] : []))
    expect(begun).toEqual(expect.arrayContaining(["partition COMMIT for 8s", "drop ACKEPOCH"]))
    expect(result.violations).toBe(0)
  })
})
