import { expect, it } from "vitest"
import type { Step } from "../../../packages/tla/report/steps.ts"
import { runText } from "../../../src/cli/spec/run-text.ts"
import { shortValues } from "../../../src/cli/spec/short-values.ts"

const txn = (by: number): string => `[zxid |-> 33, by |-> ${by}]`

const step = (action: string | null, server: string, queue: string, log = ""): Step => ({
  action,
  parameters: [{ name: "s", value: server }],
  state: Object.entries({ channel: `<<<<<<>>, <<${queue}>>>>, <<<<>>, <<>>>>>>`, log: `<<<<>>, <<${log}>>>>` }),
})

const textOf = (last: Step, hasZxids = true): string => {
  const trace = [step(null, "", ""), step("Propose", "1", `[type |-> "PROPOSAL", txn |-> ${txn(1)}]`), last]
  return runText(trace, shortValues(trace, hasZxids), 100).join("\n")
}

it("a run has the changed values, readable zxids and arrows", () => {
  expect(textOf(step("Hear", "2", "", txn(1)))).toMatch(
    /⇒ 1: sends PROPOSAL 2.1 to 2\n2 +Hear\(2\) +⇒ 2: log=\[2.1\]\n[^]*├─ PROPOSAL 2.1 ─+►●$/,
  )
})

it("a crash does not receive a message", () => {
  expect(textOf(step("Crash", "2", ""))).toMatch(/1 → 2 loses PROPOSAL 2.1$/)
})

it("two transactions with one zxid look different", () => {
  expect(textOf(step("Hear", "2", "", txn(2)))).toMatch(/2.1 by 1[^]*2.1 by 2/)
})

it("other numbers stay as they are", () => {
  expect(shortValues([], true)("<<15, 16, 99>>")).toBe("[15, 1.0, 99]")
  expect(textOf(step("Hear", "2", ""), false)).toContain("PROPOSAL 33")
})
