/**
 * Tests the differential campaign without TLC: generated specifications, their text, the parser of TLC's output, the comparison, and the
 * command.
 */
import { spawnSync } from "node:child_process"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import { compareExpression, compareOutcome, outcomeOf } from "../../differential/comparison.ts"
import { bullets, formula, leaf, number, tla } from "../../differential/generator/node.ts"
import { print } from "../../differential/generator/print.ts"
import { boolean, integer } from "../../differential/generator/type.ts"
import { canonical, parseValue } from "../../differential/value.ts"

const truth = leaf(boolean, "TRUE")

describe("printing", () => {
  it("writes only the necessary parentheses", () => {
    const sum = tla(integer)`${number(1)} + ${tla(integer)`${number(2)} * ${number(3)}`}`
    expect(print(sum)).toBe("1 + 2 * 3")
    expect(print(tla(integer)`${sum} * ${number(4)}`)).toBe("(1 + 2 * 3) * 4")
    expect(print(tla(integer)`${number(1)} - ${tla(integer)`${number(2)} - ${number(3)}`}`)).toBe("1 - (2 - 3)")
    expect(print(tla(integer)`-${tla(integer)`-${number(1)}`}`)).toBe("-(-1)")
  })

  it("writes parentheses around constructs without an end, except at the end of the text", () => {
    const conditional = tla(integer)`IF ${truth} THEN ${number(1)} ELSE ${number(2)}`
    expect(print(tla(integer)`${conditional} + ${conditional}`)).toBe("(IF TRUE THEN 1 ELSE 2) + IF TRUE THEN 1 ELSE 2")
  })

  it("aligns the bullets of a list", () => {
    const list = bullets("/\\", [truth, bullets("\\/", [leaf(boolean, "FALSE"), truth])])
    expect(print(formula`${truth} => ${list}`)).toBe("TRUE => /\\ TRUE\n        /\\ \\/ FALSE\n           \\/ TRUE")
  })
})

describe("values", () => {
  it("are equal for any order of elements, and for any notation of a function", () => {
    expect(canonical({ "#set": [2, 1, 2] })).toBe(canonical({ "#set": [1, 2] }))
    expect(
      canonical({
        "#fn": [
          [2, "b"],
          [1, "a"],
        ],
      }),
    ).toBe(canonical(["a", "b"]))
    expect(canonical({ "#fn": [["k", 1]] })).toBe(canonical({ k: 1 }))
    expect(canonical({ "#set": [1] })).not.toBe(canonical([1]))
  })

  it("are read from TLC's output", () => {
    const text = '[a |-> <<1, -2>>, b |-> {TRUE, FALSE}, c |-> (5 :> "x\\"y" @@ 7 :> s1), d |-> 1..3]'
    expect(parseValue(text)).toEqual({
      a: [1, -2],
      b: { "#set": [true, false] },
      c: {
        "#fn": [
          [5, 'x"y'],
          [7, { "#model": "s1" }],
        ],
      },
      d: { "#set": [1, 2, 3] },
    })
    expect(() => parseValue("SUBSET 1..20")).toThrow(/not (a|one) printed value/)
  })
})

describe("comparison", () => {
  const value = (data: number, text = String(data)) => ({ _tag: "Value", data, text }) as const

  it("distinguishes values, errors and printed texts", () => {
    const tlc = { ...value(1), exceptOnMissing: false }
    expect(compareExpression(tlc, value(1))).toBeUndefined()
    expect(compareExpression(tlc, value(2))).toMatch(/TLC: 1, ours: 2/)
    expect(compareExpression(tlc, value(1, "2"))).toMatch(/prints/)
    expect(compareExpression(tlc, { _tag: "Error", message: "no" })).toMatch(/error: no/)
    expect(compareExpression({ _tag: "Error", kind: "", message: "no" }, value(1))).toMatch(/TLC: error/)
    expect(compareExpression({ _tag: "Error", kind: "", message: "no" }, { _tag: "Error", message: "other words" })).toBeUndefined()
    expect(compareExpression({ _tag: "Error", kind: "", message: "no" }, { _tag: "Broken", message: "a fault of ours" })).toMatch(/fails/)
  })

  it("compares all counts of complete searches, and the length of counterexamples", () => {
    const holds = { verdict: "holds", name: "", generated: 5, distinct: 4, diameter: 3, trace: 0 } as const
    expect(compareOutcome(holds, holds)).toBeUndefined()
    for (const part of ["generated", "distinct", "diameter"] as const)
      expect(compareOutcome(holds, { ...holds, [part]: 9 })).toMatch(/counts/)
    const violated = { ...holds, verdict: "invariant", name: "Inv", trace: 3 } as const
    expect(compareOutcome(violated, { ...violated, distinct: 99 })).toBeUndefined()
    expect(compareOutcome(violated, { ...violated, trace: 4 })).toMatch(/length/)
    expect(compareOutcome(violated, { ...violated, name: "Other" })).toMatch(/violated/)
    expect(compareOutcome(violated, holds)).toMatch(/verdict/)
  })

  it("reads TLC's messages", () => {
    const messages = [
      { severity: 0, code: 2189, text: "Computing initial states..." },
      { severity: 0, code: 2110, text: "Invariant Inv is violated." },
      { severity: 0, code: 2217, text: "1: <Initial predicate>\nx = 0\n" },
      { severity: 0, code: 2217, text: "2: <Next line 5>\nx = 1\n" },
      { severity: 0, code: 2199, text: "1,234 states generated, 56 distinct states found, 7 states left on queue." },
      { severity: 0, code: 2194, text: "The depth of the complete state graph search is 2." },
    ]
    expect(outcomeOf({ exit: 12, timeout: false, output: { messages, otherLines: [] } })).toEqual({
      verdict: "invariant",
      name: "Inv",
      generated: 1234,
      distinct: 56,
      diameter: 2,
      trace: 2,
    })
    expect(outcomeOf({ exit: 151, timeout: false, output: { messages: [], otherLines: [] } })).toBeUndefined()
  })
})

describe("npm run campaign -- differential", () => {
  const run = (arguments_: readonly string[], jar: string) =>
    spawnSync(
      process.execPath,
      [fileURLToPath(new URL("../../../../properties/commands/campaign/main.ts", import.meta.url)), "differential", ...arguments_],
      {
        encoding: "utf8",
        env: { ...process.env, TLA2TOOLS_JAR: jar },
      },
    )

  it("ends with exit code 2 if TLC is missing, and explains the installation", () => {
    const { status, stdout, stderr } = run(["--seed", "5"], "/nowhere/tla2tools.jar")
    expect(status).toBe(2)
    expect(stdout).toContain("seed 5")
    expect(stderr).toMatch(/TLA2TOOLS_JAR/)
  })

  it("ends with exit code 2 for unknown options", () => {
    expect(run(["--expressions", "many"], "").status).toBe(2)
    expect(run(["--unknown", "1"], "")).toMatchObject({ status: 2, stderr: expect.stringMatching(/^unknown option --unknown\n--help/) })
  })
})
