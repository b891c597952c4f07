import { describe, expect, it } from "vitest"
import { withoutSearch } from "../../../packages/tla/report/run-result.ts"
import { differencesFromManifest, disagreements, judge } from "../../../src/cli/check-model/judge.ts"
import { outcome, broken, held, model, mutant } from "../outcomes.ts"

describe("differencesFromManifest", () => {
  it("finds none if the result is as expected", () => {
    expect(differencesFromManifest(outcome(held))).toEqual([])
    expect(differencesFromManifest(outcome(broken, mutant))).toEqual([])
  })

  it.each([
    ["distinct states", { ...held, distinct: 119 }, "119 distinct states, expected 120"],
    ["diameter", { ...held, diameter: 10 }, "diameter 10, expected 9"],
    ["verdict", broken, "verdict violated (OrderIsTotal), expected holds"],
  ])("finds a different %s", (_, result, difference) => {
    expect(differencesFromManifest(outcome(result))).toEqual([difference])
  })

  it("finds a mutant that holds, one that violates another property, and a longer counterexample", () => {
    expect(differencesFromManifest(outcome(held, mutant))).toEqual(["verdict holds, expected violated"])
    expect(differencesFromManifest(outcome({ ...broken, property: "TypeOK" }, mutant))).toEqual(["violates TypeOK, expected OrderIsTotal"])
    expect(differencesFromManifest(outcome({ ...broken, diameter: 3 }, mutant))).toEqual(["a counterexample of 3 states, expected 2"])
  })

  it("does not compare a property that the engine does not name", () => {
    expect(differencesFromManifest(outcome({ ...broken, property: null }, mutant))).toEqual([])
  })
})

describe("disagreements", () => {
  const one = model()
  it("finds none if the engines agree", () => {
    expect(disagreements([outcome(held, one, "embedded"), outcome({ ...held, seconds: 9 }, one, "tlc")])).toEqual([])
  })

  it.each([
    ["verdict", broken, "verdict: holds and violated"],
    ["distinct states", { ...held, distinct: 121 }, "distinct states: 120 and 121"],
    ["diameter", { ...held, diameter: 8 }, "diameter: 9 and 8"],
  ])("finds a different %s", (_, result, difference) => {
    expect(disagreements([outcome(held, one, "embedded"), outcome(result, one, "tlc")])).toEqual([
      `Election three-servers: embedded and tlc disagree on the ${difference}`,
    ])
  })

  it("compares only verdicts for the same model", () => {
    const unfinished = { ...held, verdict: "not finished" as const, distinct: 3 }
    expect(disagreements([outcome(held, one), outcome(unfinished, one, "tlc")])).toEqual([])
    expect(disagreements([outcome(held, one), outcome(broken, mutant, "tlc")])).toEqual([])
  })
})

describe("judge", () => {
  it("returns exit code 0 if every verdict is as expected", () => {
    expect(judge([outcome(held), outcome(broken, mutant)]).verdict).toBe("holds")
  })

  it("returns exit code 1 if a result differs, even if another model could not be checked", () => {
    const judgement = judge([outcome({ ...held, distinct: 1 }), outcome(withoutSearch("error", "boom"), mutant)])
    expect(judgement.verdict).toBe("violated")
    expect(judgement.changed).toEqual(["Election three-servers (embedded): 1 distinct states, expected 120"])
    expect(judgement.unchecked).toEqual(["Election order-not-total (embedded): error: boom"])
  })

  it("returns exit code 2 for a reached limit, for an error, and if nothing was checked", () => {
    expect(judge([outcome({ ...held, verdict: "not finished", detail: "limit" })]).verdict).toBe("undecided")
    expect(judge([outcome(withoutSearch("error", "boom"))]).verdict).toBe("undecided")
    expect(judge([outcome(withoutSearch("not checked", ""))]).verdict).toBe("undecided")
    expect(judge([outcome({ ...held, distinct: 0 })], true).verdict).toBe("undecided")
    expect(judge([outcome(held)], false, ["an action"]).verdict).toBe("undecided")
    expect(judge([]).verdict).toBe("undecided")
  })

  it("ignores a model of another engine if other models were checked", () => {
    expect(judge([outcome(held), outcome(withoutSearch("not checked", ""), mutant)]).verdict).toBe("holds")
  })
})
