import { expect, it } from "vitest"
import type { Step } from "../../../packages/tla/report/steps.ts"
import { traceStory } from "../../../src/cli/spec/story.ts"
import { shortValues } from "../../../src/cli/spec/short-values.ts"
import { drawn } from "../../../packages/viewer/diagram.ts"

const txn = (by: number): string => `[zxid |-> 33, by |-> ${by}]`

const step = (action: string | null, server: string, queue: string, log = ""): Step => ({
  action,
  parameters: [{ name: "s", value: server }],
  state: Object.entries({ channel: `<<<<<<>>, <<${queue}>>>>, <<<<>>, <<>>>>>>`, log: `<<<<>>, <<${log}>>>>` }),
})

const textOf = (last: Step, hasZxids = true): string => {
  const trace = [step(null, "", ""), step("Propose", "1", `[type |-> "PROPOSAL", txn |-> ${txn(1)}]`), last]
  return drawn(traceStory(trace, shortValues(trace, hasZxids ? 16 : undefined)), 100).lines.join("\n")
}

it("a run has the changed values, readable zxids and arrows", () => {
  expect(textOf(step("Hear", "2", "", txn(1)))).toMatch(/sends PROPOSAL 2.1 to 2\n +2 +Hear\(2\) +├─►● +gets PROPOSAL 2.1; log=\[2.1\]$/)
})

it("a crash does not receive a message", () => {
  expect(textOf(step("Crash", "2", ""))).toMatch(/│ +✗ +drops PROPOSAL 2.1 to 2$/)
})

it("two transactions with one zxid look different", () => {
  expect(textOf(step("Hear", "2", "", txn(2)))).toMatch(/2.1 by 1[^]*2.1 by 2/)
})

it("other numbers stay as they are", () => {
  expect(shortValues([], 16)("<<15, 16, 99>>")).toBe("[15, 1.0, 99]")
  expect(textOf(step("Hear", "2", ""), false)).toContain("PROPOSAL 33")
})
