/** The verdicts of the prover and of the checker for modules that are easy to misread. */
import { describe, expect, it } from "vitest"
import { checkOwn } from "../../differential/own-evaluator.ts"
import { exitCodeOf } from "../../cli/prove.ts"
import { TlaError } from "../../src/error.ts"
import { prove } from "../../src/prove/prove.ts"
import { modulesOf, solverForTests } from "./proving.ts"

const solver = solverForTests()

type Parts = {
  /** The text before the variable `x`. */
  readonly head?: string
  readonly init?: string
  readonly next?: string
  readonly spec?: string
  readonly inv?: string
  /** The text after the theorem about `Inv`. */
  readonly tail?: string
  /** The text of the module `Base`, which the module extends. */
  readonly base?: string
  /** The constants for the checker, besides `Node`. */
  readonly values?: string
}

const modulesFor = ({ head, init, next, spec, inv, tail, base }: Parts): ReadonlyMap<string, string> =>
  new Map([
    ["Base", `---- MODULE Base ----\nEXTENDS Naturals\nCONSTANT Node\nVARIABLE x\n${base ?? ""}\n====`],
    [
      "Case",
      `---- MODULE Case ----
EXTENDS Base
${head ?? ""}
Init == ${init ?? "x = {}"}
Next == ${next ?? "\\E n \\in Node : x' = x \\cup {n}"}
Spec == ${spec ?? "Init /\\ [][Next]_x"}
Inv == ${inv ?? "x \\subseteq Node"}
THEOREM Spec => []Inv
${tail ?? ""}
====`,
    ],
  ])

const proofOf = async (parts: Parts) => {
  const modules = modulesFor(parts)
  return prove(await modulesOf(modules.get("Case") ?? "", modules), solver)
}

/** The exit code, or the message that refuses the module. */
const verdictOf = (parts: Parts): Promise<string> =>
  proofOf(parts).then(
    (proof) => `exit code ${exitCodeOf(proof)}`,
    (error: unknown) => (error instanceof TlaError ? error.format() : Promise.reject(error as Error)),
  )

const checked = async (parts: Parts): Promise<string> => {
  const config = `SPECIFICATION Spec CONSTANTS Node = {n1, n2} ${parts.values ?? ""} INVARIANT Inv CHECK_DEADLOCK FALSE`
  return (await checkOwn(modulesFor(parts), "Case", config)).verdict
}

const atMostOne = "\\A a, b \\in x : a = b"
const table = "[a \\in Node |-> [b \\in Node |-> FALSE]]"
const isEmptyTable = "x \\in [Node -> [Node -> BOOLEAN]] /\\ \\A a, b \\in Node : ~x[a][b]"

describe("an invariant that the checker refutes is not proved", () => {
  it.each<readonly [string, string, Parts]>([
    [
      "a function on a subset",
      "the domain of a function must be all of Node",
      {
        head: "CONSTANT Voter\nASSUME Voter \\in SUBSET Node",
        init: "x = [n \\in Voter |-> TRUE]",
        next: "UNCHANGED x",
        inv: "x \\in [Node -> BOOLEAN]",
        values: "Voter = {n1}",
      },
    ],
    [
      "an operator as an argument",
      "does not support operators as arguments",
      {
        head: "CONSTANT Peer(_)\nASSUME \\A n \\in Node : Peer(n) \\in Node\nSame(F(_)) == \\A a, b \\in x : F(a) = F(b)\nSelf(n) == n",
        inv: "x \\subseteq Node /\\ Same(Peer)",
        values: "Peer <- Self",
      },
    ],
    [
      "a key with a comma",
      "functions with one argument",
      {
        init: `x = ${table}`,
        next: "\\E a, b \\in Node : x' = [x EXCEPT ![a][b] = TRUE, ![a, b] = FALSE]",
        inv: isEmptyTable,
      },
    ],
    [
      "@ in a LET, used inside another EXCEPT",
      "exit code 12",
      {
        init: "x = [n \\in Node |-> FALSE]",
        next: "\\E n \\in Node : x' = [x EXCEPT ![n] = LET old == @ IN [[m \\in Node |-> TRUE] EXCEPT ![n] = ~old][n]]",
        inv: "x \\in [Node -> BOOLEAN] /\\ \\A n \\in Node : ~x[n]",
      },
    ],
    [
      "a type with a condition",
      "the constant Spare has no type",
      {
        head: "CONSTANTS Down, Spare\nASSUME Down \\in SUBSET Node /\\ \\A n \\in Down : Spare \\in Node",
        init: "x = {Spare}",
        values: "Down = {} Spare = none",
      },
    ],
    [
      "a type for equal arguments only",
      "the constant Via has no type",
      {
        head: "CONSTANTS Via(_, _), None\nASSUME \\A n \\in Node : Via(n, n) \\in Node\nDirect(a, b) == IF a = b THEN a ELSE None",
        init: "x = {Via(a, b) : a, b \\in Node}",
        values: "Via <- Direct None = None",
      },
    ],
    [
      "definitions of two modules with one name",
      "exit code 12",
      {
        base: "LOCAL Fine(a) == \\A b \\in Node : b \\in x \\/ b \\notin x\nAllFine == \\A a \\in Node : Fine(a)",
        head: "Fine(a) == \\A b \\in x : a \\in x => a = b",
        inv: "x \\subseteq Node /\\ AllFine /\\ \\A a \\in Node : Fine(a)",
      },
    ],
    [
      "a parameter in both states",
      "exit code 12",
      {
        head: "Grows(s) == s \\subseteq s' /\\ s # s'",
        next: "x' \\in SUBSET Node /\\ Grows(x)",
        inv: "x \\subseteq Node /\\ x = {}",
      },
    ],
  ])("with %s", async (_, verdict, parts) => {
    expect(await checked(parts)).toBe("invariant")
    expect(await verdictOf(parts)).toContain(verdict)
  })

  it("with constant sets whose names begin with one letter, and their elements have different names", async () => {
    const { gaps } = await proofOf({ head: "CONSTANT Name", inv: `x \\subseteq Node /\\ ${atMostOne}` })
    expect(gaps[0]?.example?.constants).toEqual({
      Node: { "#set": [{ "#model": "Node_1" }, { "#model": "Node_2" }] },
      Name: { "#set": [{ "#model": "Name_1" }, { "#model": "Name_2" }] },
    })
  })
})

const phases = "CONSTANTS Phase, A, B, C, D\nASSUME A \\in Phase /\\ B \\in Phase /\\ C \\in Phase /\\ D \\in Phase"

describe("exit code 0", () => {
  it.each<readonly [string, Parts]>([
    ["fairness in the layout of PlusCal", { spec: "/\\ Init /\\ [][Next]_x\n        /\\ \\A n \\in Node : WF_x(Next)" }],
    [
      "an Init of several conjuncts",
      { spec: "[][Next]_x /\\ x \\in SUBSET Node /\\ Init", next: "UNCHANGED x", inv: "x \\subseteq Node /\\ x = {}" },
    ],
    [
      "a constant that is a subset of another one",
      {
        head: "CONSTANT Voter\nASSUME Voter \\subseteq Node",
        init: "x \\in Voter",
        next: "x' \\in Voter",
        inv: "x \\in Voter /\\ x \\in Node",
      },
    ],
    ["a constant with the name of an element", { head: "CONSTANT n1\nASSUME n1 \\in Node" }],
    [
      "an operator with a backslash",
      {
        head: "CONSTANT _ \\prec _\nASSUME \\A a, b \\in Node : (a \\prec b) \\in BOOLEAN /\\ ~(a \\prec a)",
        tail: "THEOREM Inv => \\A a \\in x : ~(a \\prec a)",
      },
    ],
    ["four different constants", { head: `${phases}\nASSUME A \\notin {B, C, D} /\\ B \\notin {C, D} /\\ C # D` }],
  ])("is the result for %s", async (_, parts) => {
    const proof = await proofOf(parts)
    expect([exitCodeOf(proof), proof.isPossible]).toEqual([0, true])
  })

  it("is the result for assumptions that need large sets", async () => {
    const proof = await proofOf({ head: "ASSUME \\A a, b, c \\in Node : \\E d \\in Node : d \\notin {a, b, c}" })
    expect([exitCodeOf(proof), proof.isPossible]).toEqual([0, false])
  })

  it.each<readonly [string, number, Parts]>([
    ["contradictory assumptions", 10, { head: "ASSUME \\A a, b \\in Node : a # b", inv: `x \\subseteq Node /\\ ${atMostOne}` }],
    ["an Init that is never true", 10, { init: "x = {} /\\ x = Node" }],
    [
      "two different sets with the same elements",
      10,
      {
        head: "CONSTANT Group\nASSUME Group \\subseteq SUBSET Node\nASSUME \\E p, q \\in Group : p # q /\\ p \\subseteq q /\\ q \\subseteq p",
      },
    ],
    [
      "a false consequence of two invariants",
      12,
      { head: "Type == x \\subseteq Node", inv: "Type", tail: `THEOREM Spec => []Type\nTHEOREM Inv => ${atMostOne}` },
    ],
    ["a consequence of one of two invariants", 255, { tail: "THEOREM Spec => [](x = x)\nTHEOREM Inv => x = x" }],
    [
      "an action that the invariant never enables",
      255,
      { next: "\\E n \\in Node : n \\in x /\\ x' = {}", inv: "x \\subseteq Node /\\ x = {}" },
    ],
    ["an action that can change nothing", 255, { next: "\\E n \\in x : x' = x \\cup {n}" }],
    ["an assignment beside UNCHANGED", 255, { next: "\\E n \\in Node : x' = x \\cup {n} /\\ UNCHANGED x" }],
    ["a theorem about liveness", 255, { tail: "THEOREM Spec => <>(x = Node)" }],
    ["a theorem with ASSUME and PROVE", 255, { tail: "THEOREM ASSUME Inv PROVE FALSE" }],
    [
      "a theorem about another Init",
      255,
      { head: "Safe == [][UNCHANGED x]_x", spec: "Init /\\ Safe", tail: "THEOREM x = Node /\\ Safe => []Inv" },
    ],
    ["a theorem of an extended module", 255, { base: "THEOREM FALSE" }],
    ["a theorem of an inner module", 255, { tail: "---- MODULE Inner ----\nTHEOREM FALSE\n====" }],
    ["a theorem of an inner module of an extended module", 255, { base: "---- MODULE Inner ----\nTHEOREM FALSE\n====" }],
    [
      "a theorem of an extended module that needs a later assumption",
      255,
      {
        base: "Small == \\A a, b \\in Node : a = b\nTyped == x \\subseteq Node\nTHEOREM Typed => Small",
        head: "ASSUME Small",
        inv: "Typed",
      },
    ],
  ])("is not the result for %s", async (_, code, parts) => {
    expect(await verdictOf(parts)).toBe(`exit code ${code}`)
  })
})

it.each([
  ["x # Node /\\ (Go \\/ Bad)", { name: "Bad", isBranch: false }],
  ["x # Node /\\ IF x = Node THEN Bad ELSE Go", { name: "Bad", isBranch: false }],
  ["x # Node /\\ (Go \\/ (x = Node /\\ x' = {}))", { name: "Next", isBranch: true }],
])("names the disabled part of %s", async (next, part) => {
  const head = "Go == \\E n \\in Node : x' = x \\cup {n}\nBad == \\E n \\in Node : n \\notin Node /\\ x' = {n}"
  const proof = await proofOf({ head, next })
  expect([exitCodeOf(proof), proof.idle]).toMatchObject([255, [part]])
})

it("the checker finds that two sets of functions on the empty set are equal", async () => {
  expect(await checked({ next: "UNCHANGED x", inv: "[x -> {1}] # [x -> {2}]" })).toBe("invariant")
})
