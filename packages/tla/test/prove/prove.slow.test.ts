import { describe, expect, it } from "vitest"
import { TlaError } from "../../src/error.ts"
import { problemOf } from "../../src/prove/obligations.ts"
import { prove } from "../../src/prove/prove.ts"
import { textOfModule, modulesOf, solverForTests, theoryOf } from "./proving.ts"

const solver = solverForTests()

describe("prove", () => {
  it.each(["LockService", "TwoPhaseCommit", "Paxos"])("proves %s", async (name) => {
    const { gaps, proved } = await prove(await modulesOf(textOfModule(name)), solver)
    expect(gaps).toEqual([])
    expect(proved).toBeGreaterThan(5)
  })

  it("shows a state and a step that breaks a conjunct", async () => {
    const text = textOfModule("LockService").replace("/\\ isFree /\\ c \\in requested", "/\\ c \\in requested")
    const { gaps } = await prove(await modulesOf(text), solver)
    expect(gaps.map(({ step, conjunct }) => `${step?.name} ${conjunct.name}`)).toEqual(["Grant OneOwner", "Grant OnePlace"])
    const [before, after] = gaps[0]?.example?.trace ?? []
    const owners = (step: typeof before): number =>
      ["granted", "holders", "returned"].flatMap((name) => Object.values(step?.values[name] ?? {}).flat()).length
    expect(after?.action).toBe("Grant")
    expect([owners(before), owners(after)]).toEqual([1, 2])
  })

  it("shows an initial state that breaks a conjunct", async () => {
    const text = textOfModule("LockService").replace("granted = {}", "granted = Client")
    const { gaps } = await prove(await modulesOf(text), solver)
    const [gap] = gaps
    expect([gap?.step?.name, gap?.conjunct.name, gap?.example?.trace.length]).toEqual(["Init", "OneOwner", 1])
  })

  it("shows a state in which a property does not follow from the invariant", async () => {
    const text = textOfModule("TwoPhaseCommit").replace(" /\\ AbortedByDecision\n", "\n")
    const { gaps } = await prove(await modulesOf(text), solver)
    const [gap] = gaps
    expect([gap?.step, gap?.conjunct.name, gap?.example?.trace.length]).toEqual([null, "Atomic", 1])
  })
})

const module = (body: string): string => `---- MODULE Small ----
EXTENDS Naturals, Sequences, FiniteSets
CONSTANTS Server, Value
VARIABLE x
${body}
Spec == Init /\\ [][Next]_x
THEOREM Spec => []Inv
====`

/** A module with one formula in its invariant. */
const withInvariant = (formula: string): string =>
  module(`Init == x = [s \\in Server |-> {}]\nNext == UNCHANGED x\nInv == x \\in [Server -> SUBSET Value] /\\ ${formula}`)

const errorOf = async (text: string): Promise<string> => {
  try {
    problemOf(await theoryOf(text), true)
  } catch (error) {
    if (error instanceof TlaError) return error.format()
    throw error
  }
  return "no error"
}

describe("unsupported expressions", () => {
  it.each([
    ["Cardinality(Value) = 0", "Cardinality", "Quorum"],
    ["Len(<<>>) = 0", "Len", "constant set"],
    ["[a |-> 1].a = 1", "records", "one variable for each field"],
    ["(CHOOSE v \\in Value : TRUE) = 1", "CHOOSE", "\\E x"],
    ['x = "a"', "strings", "constant set"],
    ["\\A s \\in Server : x[s] \\in SUBSET Server", "another type", ""],
    ["\\A s \\in Server : s \\in x[s]", "an element of Value is expected", ""],
    ["1 + 1 = 2", "+", "later"],
  ])("%s: names the line and the nearest supported form", async (formula, what, remedy) => {
    const error = await errorOf(withInvariant(formula))
    expect(error).toMatch(/^Small\.tla:7:\d+: /)
    expect(error).toContain(what)
    expect(error).toContain(remedy)
  })

  it("asks for the type of a variable", async () => {
    expect(await errorOf(module("Init == x = 0\nNext == UNCHANGED x\nInv == TRUE"))).toMatch(
      /:4:10: the invariant gives no type for x\n.*x \\in/,
    )
  })

  it("asks for the next value of a variable", async () => {
    const text = module("Init == x = {}\nNext == x # {}\nInv == x \\subseteq Value")
    expect(await errorOf(text)).toMatch(/gives no value to x\n.*UNCHANGED x/)
  })

  it("asks for a theorem", async () => {
    expect(await errorOf("---- MODULE Small ----\n====")).toMatch(/no theorem .*\n.*THEOREM Spec => \[\]Inv/)
  })
})

/** Conjuncts that are not proved, skipped theorems, and whether the assumptions are possible. */
const proofOf = async (
  text: string,
): Promise<{ readonly gaps: readonly string[]; readonly skipped: number; readonly isPossible: boolean }> => {
  const { gaps, theory, isPossible } = await prove(await modulesOf(text), solver)
  return { gaps: gaps.map(({ step }) => step?.name ?? "consequence"), skipped: theory.theorems.skipped.length, isPossible }
}

describe("a theorem that is not true", () => {
  const sets = "Init == x = {}\nNext == \\E v \\in Value : x' = x \\cup {v}\nInv == x \\subseteq Value"

  it("is not proved if Init breaks a conjunct without variables", async () => {
    const { gaps } = await proofOf(module("Init == x = TRUE\nNext == x' = ~x\nInv == x \\in BOOLEAN /\\ FALSE"))
    expect(gaps).toContain("Init")
  })

  it("is not proved with the definition of another LET", async () => {
    const other = "Other == LET P(v) == \\A w \\in Value : w = w IN \\A v \\in Value : P(v)"
    const single = "Single == LET P(v) == \\A w \\in Value : w \\in x => w = v IN \\A v \\in Value : v \\in x => P(v)"
    const { gaps } = await proofOf(module(`${sets} /\\ Other /\\ Single`.replace("Init ==", `${other}\n${single}\nInit ==`)))
    expect(gaps).toContain("Next")
  })

  it("is skipped if it is about another behaviour, or follows from another formula than the invariants", async () => {
    const theorems = "Bad == Init /\\ [][x' = Value]_x\nType == x \\subseteq Value\nYes == TRUE\nTHEOREM Bad => []Type\n"
    const text = module(sets).replace("====", `${theorems}THEOREM Spec => []Type\nTHEOREM Type => Yes\n====`)
    expect(await proofOf(text)).toEqual({ gaps: [], skipped: 2, isPossible: true })
  })

  it("is reported if its assumptions contradict each other", async () => {
    const text = module(`ASSUME \\A a \\in Value : a # a\n${sets} /\\ x = {}`)
    expect((await proofOf(text)).isPossible).toBe(false)
    expect((await proofOf(module(sets))).isPossible).toBe(true)
  })

  it("shows a step that chooses any subset", async () => {
    const text = module("Init == x = {}\nNext == x' \\in SUBSET Value\nInv == x \\subseteq Value /\\ \\A v \\in Value : v \\notin x")
    const { gaps } = await prove(await modulesOf(text), solver)
    expect(gaps[0]?.example?.trace.map(({ values }) => Object.values(values["x"] ?? {}).flat().length > 0)).toEqual([false, true])
  })

  it.each([
    ["a variable outside of the subscript", module(sets).replace("VARIABLE x", "VARIABLES x, y"), "y can change in steps outside of Next"],
    ["sets of different types", withInvariant("Server \\subseteq Value"), "different types"],
    ["a constant with the name of a type", module(sets).replace("Value\n", "Value, Bool\n"), "Bool"],
    ["integers as an order with a first element", module(`ASSUME Value \\subseteq Int /\\ 0 \\in Value\n${sets}`), "Int"],
  ])("is an error with %s", async (_, text, message) => {
    expect(await errorOf(text)).toContain(message)
  })
})
