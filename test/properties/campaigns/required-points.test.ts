/** The campaigns of full servers pass only after runs that have checked the selected property. */
import { expect, it } from "vitest"
import { pointsOfRun, requiredIn } from "../../../properties/campaigns/server/required-points.ts"
import { scenarioOf } from "../../../properties/campaigns/server/scenarios.ts"
import type { Condition } from "../../../properties/worlds/server/campaigns.ts"
import { emptyOutcome, type Outcome } from "../../../properties/worlds/server/outcome.ts"

const checks = (only: string, conditions: readonly Condition[], outcome: Partial<Outcome> = {}): boolean =>
  `runs that check ${only}` in pointsOfRun(scenarioOf({ seed: 1, seconds: 0, conditions }), { ...emptyOutcome(), ...outcome }, only)

it("counts only the runs that have the check of the property", () => {
  expect([checks("FailOverIsBrief", ["failover"]), checks("FailOverIsBrief", [])]).toEqual([true, false])
  expect(checks("FailOverIsBrief", ["failover", "hangs"], { counts: { "mixed runs": 1 } })).toBe(false)
  expect([checks("LinksStay", []), checks("LinksStay", ["operator"])]).toEqual([true, false])
  const coverage = { ...emptyOutcome().coverage, judged: { LeasesHold: 1 } }
  expect([checks("LeasesHold", [], { coverage }), checks("LeasesHold", [])]).toEqual([true, false])
})

it("requires such a run", () => {
  expect(requiredIn("server", undefined, "FailOverIsBrief")).toContain("runs that check FailOverIsBrief")
})

it("refuses options with which no search could pass", () => {
  expect(() => requiredIn("server", [], "TicketsDecide")).toThrow("it needs the condition kerberos")
  expect(() => requiredIn("members", undefined, "WritesAreFair")).toThrow("no run of members checks WritesAreFair")
  expect(() => requiredIn("server", ["standalone", "counters"], undefined)).toThrow("no run would have counters")
})
