/** Tests the generator of random expressions and specifications for the differential campaign. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { write } from "../../differential/generator/module.ts"
import { shrinks, size } from "../../differential/generator/node.ts"
import { expression } from "../../differential/generator/place.ts"
import { neededPrelude, prelude } from "../../differential/generator/prelude.ts"
import { print } from "../../differential/generator/print.ts"
import { specification } from "../../differential/generator/specification.ts"
import { checkOwn, evaluateAll } from "../../differential/own-evaluator.ts"

describe("random expressions", () => {
  it("are equal for the same seed", () => {
    const texts = (seed: number): string[] => fc.sample(expression(), { seed, numRuns: 50 }).map(print)
    expect(texts(7)).toEqual(texts(7))
    expect(texts(7)).not.toEqual(texts(8))
  })

  it("include every kind of construct", () => {
    const texts = fc.sample(expression(), { seed: 11, numRuns: 3000 }).map((node) => print(node))
    const wanted = [
      /EXCEPT !(?:\.\w|\[\w+\]){2,} = /,
      /@/,
      /CHOOSE \w \\in [^{]/,
      /CASE .* \[\] OTHER -> /,
      /CASE FALSE -> /,
      /LET \w+\[\w \\in 0\.\.3\] == /,
      /LET RECURSIVE /,
      /LET op\((.*) IN .*op\(/i,
      /LAMBDA/,
      /Fold\(/,
      /\\[AE] <</,
      /\{.* : \w \\in /,
      /\{<<\w, \w>> \\in /,
      /SUBSET/,
      /UNION/,
      /\\X/,
      /\[BOOLEAN -> /,
      /\[a : .*, b : /,
      /\\in (?:Nat|Int|Seq)/,
      /\/\\ .*\n *\/\\ /,
      /-\d/,
      /2147483647 \+ 1/,
      /1 = "a"/,
      /\[\d, "a"\]/,
      /SelectSeq/,
      /SortSeq/,
      /\(\+\)/,
      /@@/,
    ]
    expect(wanted.filter((construct) => texts.filter((text) => construct.test(text)).length < 3)).toEqual([])
  })

  it("shrink to smaller or equal trees of the same type", () => {
    for (const node of fc.sample(expression(), { seed: 3, numRuns: 40 })) {
      let looked = 0
      for (const simpler of shrinks(node)) {
        expect(size(simpler)).toBeLessThanOrEqual(size(node))
        if (++looked > 30) break
      }
    }
  })

  it("are accepted by the evaluator, like random specifications", async () => {
    const bodies = fc.sample(expression(), { seed: 5, numRuns: 100 }).map(print)
    expect((await evaluateAll(prelude, bodies)).filter(({ _tag }) => _tag === "Broken")).toEqual([])
    for (const value of fc.sample(specification(), { seed: 5, numRuns: 10 })) {
      const { modules, root, config } = write(value, prelude)
      expect(await checkOwn(modules, root, config)).toHaveProperty("verdict")
    }
  })

  it("include specifications with fairness and a temporal property", async () => {
    const verdicts = new Set<string>()
    for (const value of fc.sample(specification(), { seed: 9, numRuns: 60 })) {
      if (value.temporal === undefined) continue
      const { modules, root, config } = write(value, prelude)
      expect(config).toContain("PROPERTY Lives")
      verdicts.add((await checkOwn(modules, root, config)).verdict)
    }
    expect([...verdicts]).toEqual(expect.arrayContaining(["holds", "liveness"]))
  })

  it("are printed with the necessary operators only", () => {
    expect(neededPrelude("E == Turn(1, 2, 3)")).toContain("F(a, b) == 10 * a + b")
    expect(neededPrelude("E == Turn(1, 2, 3)")).not.toContain("Factorial")
    expect(neededPrelude("E == Odd(3)")).toContain("RECURSIVE Even(_), Odd(_)")
  })
})
