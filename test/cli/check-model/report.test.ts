import { describe, expect, it } from "vitest"
import { withoutSearch } from "../../../packages/tla/report/run-result.ts"
import { judge, type Outcome } from "../../../src/cli/check-model/judge.ts"
import { report } from "../../../src/cli/check-model/report.ts"
import { jsonLine, table } from "../../../src/cli/check-model/table.ts"
import { outcome, broken, held, model, mutant } from "../outcomes.ts"

const text = (outcomes: readonly Outcome[]): string =>
  report(outcomes, judge(outcomes), {
    width: 90,
    tableWidth: undefined,
    reproduce: ({ model: of }) => `again ${of.model}`,
    propertiesOf: ({ model: name }) => ({ live: ["L"], cut: ["A", "B", "D"] })[name] ?? ["A", "B", "C"],
    notes: [],
  }).join("\n")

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
    const object = JSON.parse(jsonLine(outcome(broken, mutant), judge([]))) as Record<string, unknown>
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
    expect(JSON.parse(jsonLine(outcome(withoutSearch("error", "boom")), judge([])))).toMatchObject({
      distinct: null,
      generated: null,
      detail: "boom",
    })
  })
})

describe("report", () => {
  it("ends differently for a violation and for changed counts", () => {
    expect(text([outcome(broken)])).toMatch(/the specification violates OrderIsTotal\.$/)
    expect(text([outcome({ ...held, distinct: 7 })])).toMatch(/No property is violated, .* --update\.$/)
  })

  it("claims for each model only its own properties, and counts the mutants", () => {
    const holding = ["one", "cut", "live"].map((name) => outcome(held, model({ model: name })))
    expect(
      text([...holding, outcome(broken, mutant)])
        .split("\n")
        .slice(1, -1),
    ).toEqual([
      "Election keeps A, B, C within these bounds:",
      "  one   3 servers",
      "  cut   3 servers; also D; without C",
      "  live  3 servers; only L",
      "",
      "Mutants that violate the expected property: 1 of 1.",
    ])
  })

  it("shows complete error messages", () => {
    const shown = text([outcome(held), outcome(withoutSearch("error", "line one\nline two"), mutant)])
    expect(shown).toContain("  line one\n  line two")
    expect(shown.split("\n").at(-1)).toBe("Undecided: some models could not be checked.")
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
