import { describe, expect, it } from "vitest"
import { withoutSearch } from "../../../packages/tla/report/run-result.ts"
import { judge, type Outcome } from "../../../src/cli/check-model/judge.ts"
import { report } from "../../../src/cli/check-model/report.ts"
import { jsonLine, table } from "../../../src/cli/check-model/table.ts"
import { outcome, broken, held, model, mutant } from "../outcomes.ts"

const text = (outcomes: readonly Outcome[], expectedTraces = false): string =>
  report(outcomes, judge(outcomes), { width: 90, tableWidth: 200, expectedTraces, reproduce: ({ model: of }) => `again ${of.model}` }).join(
    "\n",
  )

describe("table", () => {
  it("shows model, engine, result and expected result", () => {
    const lines = table([outcome(held), outcome(broken, mutant, "tlc")])
    expect(lines).toEqual([
      "module    model            bounds     engine    verdict                 distinct  diameter  seconds  expected",
      "--------  ---------------  ---------  --------  ----------------------  --------  --------  -------  --------------------------------",
      "Election  three-servers    3 servers  embedded  holds                        120         9      1.3  holds, 120, 9",
      "Election  order-not-total  3 servers  tlc       violated: OrderIsTotal        17         2      1.3  violated: OrderIsTotal, 2 states",
    ])
  })

  it("shortens only the bounds on a narrow screen", () => {
    const bounds = "3 servers with 3 different histories"
    const [, rule, line] = table([outcome(held, model({ bounds }))], 110)
    expect(rule?.length).toBeLessThanOrEqual(110)
    expect(line).toMatch(/^Election {2}three-servers {2}3 servers with.*… +embedded +holds +120 +9 +1\.3 +holds, 120, 9$/)
  })

  it("marks a result that differs from the manifest", () => {
    expect(table([outcome({ ...held, distinct: 7 })])[2]).toContain("<- differs")
  })

  it("marks a model that the manifest assigns to another engine", () => {
    expect(table([outcome(withoutSearch("not checked", ""))])[2]).toMatch(/not checked by this engine +- +- +-/)
  })
})

describe("jsonLine", () => {
  it("begins with the ten documented keys in their order", () => {
    const object = JSON.parse(jsonLine(outcome(broken, mutant))) as Record<string, unknown>
    expect(Object.keys(object).slice(0, 10)).toEqual([
      "module",
      "model",
      "engine",
      "verdict",
      "distinct",
      "generated",
      "diameter",
      "seconds",
      "expectedDistinct",
      "mutant",
    ])
    expect(object).toMatchObject({
      module: "Election",
      model: "order-not-total",
      engine: "embedded",
      verdict: "violated",
      distinct: 17,
      mutant: "VoteOrderNotTotal",
      expectedDistinct: null,
    })
  })

  it("has null as counts if there was no search", () => {
    expect(JSON.parse(jsonLine(outcome(withoutSearch("error", "boom"))))).toMatchObject({
      distinct: null,
      generated: null,
      detail: "boom",
    })
  })
})

describe("report", () => {
  it("shows an unexpected violation with its diagram and the command that reproduces it", () => {
    const shown = text([outcome(broken)])
    expect(shown).toContain("Invariant OrderIsTotal is violated.")
    expect(shown).toContain("The shortest counterexample has 2 states.")
    expect(shown).toMatch(/1 +Lead\(2\) +│ +● role = "LEADING"/)
    expect(shown).toContain("again three-servers")
    expect(shown.split("\n").at(-1)).toBe("Some results are not as expected.")
  })

  it("shows an expected counterexample only on request", () => {
    expect(text([outcome(broken, mutant)])).not.toContain("Lead(2)")
    expect(text([outcome(broken, mutant)])).toContain("1 violation was expected")
    expect(text([outcome(broken, mutant)], true)).toContain("Lead(2)")
  })

  it("shows complete error messages", () => {
    const shown = text([outcome(held), outcome(withoutSearch("error", "line one\nline two"), mutant)])
    expect(shown).toContain("  line one\n  line two")
    expect(shown.split("\n").at(-1)).toBe("Some models could not be checked.")
  })

  it("shows warnings", () => {
    expect(text([outcome({ ...held, warnings: ["a constant is not used"] })])).toContain(
      "warning     Election three-servers (embedded): a constant is not used",
    )
  })

  it("counts the verdicts that are as expected", () => {
    expect(
      text([outcome(held), outcome(broken, mutant)])
        .split("\n")
        .at(-1),
    ).toBe("All as expected: 2 of 2 verdicts.")
  })
})
