// Checks random temporal formulas in small random state graphs. The expected results come from an enumeration of all lassos.
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { loadGrammar, loadSpec } from "../../src/index.ts"
import type { CheckOptions, CheckResult } from "../../src/index.ts"
import { graphs, moduleOf, shortestViolation, violates } from "./graphs.ts"
import type { Graph } from "./graphs.ts"

const check = async (module: string, options: CheckOptions = {}, more = ""): Promise<CheckResult> => {
  await loadGrammar()
  const config = `SPECIFICATION Spec\nPROPERTY Property\nCHECK_DEADLOCK FALSE\n${more}`
  return (await loadSpec({ modules: new Map([["M", module]]), root: "M", config, configName: "M.cfg" })).check(options)
}

/** The same graph with a second variable, which counts up at any time, and on which the properties do not depend. */
const withCounter = (graph: Graph): string =>
  moduleOf(graph)
    .replace("VARIABLE x", "VARIABLES x, count")
    .replace(/^(Init == .*)$/m, "$1 /\\ count = 0")
    .replace(/^Next == (.*)$/m, "Next == ($1 /\\ count' = count) \\/ (count < 300 /\\ count' = count + 1 /\\ x' = x)")
    .replace("[Next]_x", "[Next]_<<x, count>>")

describe("the liveness check", () => {
  it("finds a shortest fair violation in random graphs if and only if there is one", async () => {
    const seen = { holds: 0, lasso: 0, safety: 0 }
    for (const graph of fc.sample(graphs, { seed: 20, numRuns: 200 })) {
      const text = moduleOf(graph)
      const { outcome, trace, loopsTo } = await check(text)
      const shortest = shortestViolation(graph, 7)
      if (outcome._tag === "Holds") {
        seen.holds++
        expect(shortest, text).toBeNull()
        continue
      }
      expect(outcome, text).toMatchObject({ _tag: "PropertyViolated", name: "Property" })
      // An invariant, an initial predicate or a step is violated, which does not depend on the fairness.
      if (loopsTo === null) {
        seen.safety++
        continue
      }
      seen.lasso++
      const states = trace.map(({ state }) => Number(state.get("x")!.text))
      expect(violates(graph, { states, loopsTo }), `${text}${states.join(" ")}, back to position ${loopsTo}`).toBe(true)
      expect(states.length, text).toBe(shortest)
    }
    expect(seen.holds).toBeGreaterThan(40)
    expect(seen.lasso).toBeGreaterThan(20)
    expect(seen.safety).toBeGreaterThan(20)
  })

  it.each(["", "VIEW Both"])("has the same result if it also runs during the search %s", async (view) => {
    const seen = { early: 0, late: 0, holds: 0 }
    for (const graph of fc.sample(graphs, { seed: 21, numRuns: 60 })) {
      const text = withCounter(graph).replace("====", "Both == <<x, count>>\n====")
      let now = 0
      const { outcome, queue, loopsTo } = await check(text, { nowMs: () => (now += 1e6) }, view)
      expect(outcome._tag, text).toBe((await check(moduleOf(graph))).outcome._tag)
      seen[outcome._tag === "Holds" ? "holds" : queue > 0 && loopsTo !== null ? "early" : "late"]++
    }
    expect(seen.holds).toBeGreaterThan(10)
    expect(seen.early).toBeGreaterThan(2)
  })
})
