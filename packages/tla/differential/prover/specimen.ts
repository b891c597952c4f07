/** Random modules for the prover, each with values for its constants and with some states. */
import * as fc from "fast-check"
import { dataText } from "../../src/formats/data-text.ts"
import type { PlainState } from "../../src/oracle.ts"
import type { Type } from "../../src/prove/types.ts"
import type { PlainData } from "../../src/value/plain.ts"
import { Choices, plans, type Plan } from "../plan.ts"
import { constants, functionOf, nearMisses, topLevel, truth, types, typeText, Writer, type Name, type NearMiss } from "./grammar.ts"

export type Specimen = {
  readonly nearMiss: NearMiss | null
  /** The texts by their names. The prover gets `Random`, and the checker gets `Finite`, which has the values of the constants. */
  readonly modules: ReadonlyMap<string, string>
  readonly config: string
  /** An operator is a function of its first argument, whose results are functions of the second one. */
  readonly constants: ReadonlyMap<string, PlainData>
  readonly states: readonly PlainState[]
  /** True if the solver is asked, which takes most of the time. */
  readonly hasProof: boolean
}

/** The definitions whose values are compared. */
export const probes = ["Fact", "Claim", "First", "Second"]

type Sorts = ReadonlyMap<string, readonly PlainData[]>

const model = (name: string): PlainData => ({ "#model": name })

const sortsOf = (servers: number, slots: number, choices: Choices): Sorts => {
  const all = ["s1", "s2", "s3"].slice(0, servers).map(model)
  const masks = new Set(Array.from({ length: slots }, () => choices.below(2 ** servers)))
  return new Map([
    ["Server", all],
    ["Slot", [0, 2, 5].slice(0, slots)],
    ["Quorum", [...masks].map((mask) => ({ "#set": all.filter((_, index) => (mask >> index) % 2 === 1) }))],
  ])
}

const countOf = (type: Type, sorts: Sorts): number => {
  const size = (sort: string): number => sorts.get(sort)?.length ?? 0
  if (type.kind === "function") return countOf(type.range, sorts) ** size(type.domain)
  return type.kind === "truth" ? 2 : type.kind === "set" ? 2 ** size(type.element) : size(type.sort)
}

const randomValue = (type: Type, sorts: Sorts, choices: Choices): PlainData => {
  const all = (sort: string): readonly PlainData[] => sorts.get(sort) ?? []
  if (type.kind === "function") return { "#fn": all(type.domain).map((key) => [key, randomValue(type.range, sorts, choices)]) }
  if (type.kind === "set") return { "#set": all(type.element).filter(() => choices.below(2) === 1) }
  return choices.pick(type.kind === "truth" ? [false, true] : all(type.sort))
}

/** The checker lists all states, and the comparison all choices of a step. */
const statesMax = 256

/** Values of the constants. Those whose assumption has a near miss can be outside of their types. */
const valuesOf = (nearMiss: NearMiss | null, sorts: Sorts, choices: Choices): ReadonlyMap<string, PlainData> => {
  const values = new Map<string, PlainData>([...sorts].map(([sort, elements]) => [sort, { "#set": elements }]))
  for (const { text, type, params = [] } of constants) {
    const curried = params.reduce((range) => functionOf("Server", range), type)
    values.set(text, randomValue(curried, sorts, choices))
  }
  const servers = sorts.get("Server") ?? []
  if (nearMiss === "same-letter") values.set("Site", { "#set": [model("none")] })
  if (nearMiss === "conditional-type") values.set("Voter", { "#set": [] }).set("Flag", false).set("Leader", model("none"))
  if (nearMiss === "partial-type")
    values.set("Via", { "#fn": servers.map((a) => [a, { "#fn": servers.map((b) => [b, a === b ? a : model("none")]) }]) })
  return values
}

const conditionalTypes = [
  "\\A v \\in Voter : Leader \\in Server",
  "\\A s \\in Server : \\A v \\in Voter : Leader \\in Server",
  "Flag => Leader \\in Server",
  "~Flag \\/ Leader \\in Server",
  "IF Flag THEN Leader \\in Server ELSE TRUE",
]

const partialTypes = [
  "\\A a \\in Server : Via(a, a) \\in Server",
  "\\A a, b \\in Server : Via(b, b) \\in Server",
  "\\A a, b \\in Server : a = b => Via(a, b) \\in Server",
  "\\A a \\in Server : \\A b \\in {a} : Via(a, b) \\in Server",
  "\\A a \\in Server : \\E b \\in Server : Via(a, b) \\in Server",
]

const contradictions = [
  "\\A a, b \\in Server : a # b",
  "Leader \\in Voter /\\ Voter = {}",
  "\\A a \\in Slot : \\E b \\in Slot : b < a",
  "\\E q, r \\in Quorum : q # r /\\ q \\subseteq r /\\ r \\subseteq q",
  "FALSE",
]

/** Together with the theorem about `Inv`, each of these is false if `Claim` is false in a state that can be reached. */
const otherTheorems = [
  "Claim",
  "TypeOK => Claim",
  "Spec => []Claim",
  "Init /\\ [][Next]_vars => []Claim",
  "Spec => [](Inv => Claim)",
  "ASSUME Inv PROVE Claim",
  "Inv /\\ TRUE => Claim",
]

/** Other layouts of `Spec`. */
const behaviours = ["/\\ Init /\\ [][Next]_vars\n        /\\ \\A s \\in Server : WF_vars(Next)", "[][Next]_vars /\\ Init"]

const instances = [
  "Named == INSTANCE Other WITH Leader <- Home[Leader]",
  "Given(s) == INSTANCE Other WITH Leader <- Via(s, s)",
  "INSTANCE Other WITH Leader <- Home[Leader]",
]

type Plans = Readonly<Record<"layout" | "assumption" | "init" | "next" | "fact" | "claim" | "first" | "second", Plan>>

const assumptionsOf = (nearMiss: NearMiss | null, choices: Choices): readonly string[] => [
  "Slot \\subseteq Nat /\\ 0 \\in Slot /\\ Quorum \\subseteq SUBSET Server",
  "Flag \\in BOOLEAN /\\ Main \\in Quorum /\\ Home \\in [Server -> Server]",
  choices.below(8) === 1 ? "Voter \\subseteq Server" : "Voter \\in SUBSET Server",
  "\\A a \\in Server : Rank(a) \\in Slot /\\ Peers(a) \\in SUBSET Server",
  nearMiss === "conditional-type" ? choices.pick(conditionalTypes) : "Leader \\in Server",
  choices.pick(
    nearMiss === "partial-type"
      ? partialTypes
      : ["\\A a, b \\in Server : Via(a, b) \\in Server", "\\A a \\in Server : \\A q \\in Quorum, b \\in Server : Via(b, a) \\in Server"],
  ),
  ...(nearMiss === "contradiction" ? [choices.pick(contradictions)] : []),
]

const moduleText = (name: string, lines: readonly string[]): readonly [string, string] => [
  name,
  `---- MODULE ${name} ----\n${lines.join("\n")}\n====\n`,
]

const specimenOf = (nearMiss: NearMiss | null, { layout, ...plan }: Plans): Specimen => {
  const choices = new Choices(layout)
  const variables = ["x", "y"].slice(0, 1 + choices.below(2)).map((text): Name => ({ text, type: choices.pick(types) }))
  const wanted = sortsOf(choices.pick([2, 2, 3, 3, 1]), choices.pick([2, 3, 1]), choices)
  const isSmall = variables.reduce((count, { type }) => count * countOf(type, wanted), 1) <= statesMax
  const sorts = isSmall ? wanted : sortsOf(2, 2, choices)
  const values = valuesOf(nearMiss, sorts, choices)

  const writer = new Writer(nearMiss, choices.below(3) === 1)
  const inState = (type: Type, each: Plan): string => writer.expression(type, topLevel(variables), each)
  const isAboutVerdict =
    nearMiss === "other-theorem" || nearMiss === "contradiction" || nearMiss === "same-name" || nearMiss === "same-letter"
  const assumptions = [
    ...assumptionsOf(nearMiss, choices),
    ...(choices.below(4) === 1 ? [writer.expression(truth, topLevel([]), plan.assumption)] : []),
  ]
  const typeOK = variables.map(({ text, type }) => `${text} \\in ${typeText(type)}`).join(" /\\ ")
  // A near miss in the invariant can refuse the whole module, but the solver sees only the invariant.
  const missedFact = nearMiss === "same-name" ? writer.miss([truth], topLevel(variables), plan.fact) : null
  const fact = missedFact ?? (choices.below(nearMiss === "other-theorem" ? 2 : 4) === 1 ? "TRUE" : inState(truth, plan.fact))
  const formulas = [
    `Fact == ${fact}`,
    `Claim == ${choices.below(4) === 1 ? "Fact" : inState(truth, plan.claim)}`,
    `First == ${writer.miss(types, topLevel(variables), plan.first) ?? inState(choices.pick(types), plan.first)}`,
    `Second == ${inState(choices.pick(types), plan.second)}`,
    `TypeOK == ${typeOK}`,
    "Inv == TypeOK /\\ Fact",
    // If Init is the invariant, the checker finds each step that breaks it.
    `Init == ${choices.below(2) === 0 ? writer.assignments(variables, false, topLevel([]), plan.init) : "Inv"}`,
    `Next == ${writer.assignments(variables, true, topLevel(variables), plan.next)}`,
    `vars == <<${variables.map(({ text }) => text).join(", ")}>>`,
    `Spec == ${choices.below(8) === 1 ? choices.pick(behaviours) : "Init /\\ [][Next]_vars"}`,
  ]
  const declared = [...values.keys()].map((text) => ({ text, params: constants.find((each) => each.text === text)?.params ?? [] }))
  const withParams = (text: string, params: readonly string[]): string => (params.length === 0 ? text : `${text}(${params.join(", ")})`)
  return {
    nearMiss,
    modules: new Map([
      moduleText("Base", [
        "EXTENDS Naturals",
        `CONSTANTS ${declared
          .map(({ text, params }) =>
            withParams(
              text,
              params.map(() => "_"),
            ),
          )
          .join(", ")}`,
        `VARIABLES ${variables.map(({ text }) => text).join(", ")}`,
        ...writer.baseDefinitions,
      ]),
      moduleText("Other", ["CONSTANT Leader", "IsLeader(s) == s = Leader"]),
      moduleText("Random", [
        "EXTENDS Base",
        ...(nearMiss === "instance" ? instances : []),
        ...writer.definitions,
        ...assumptions.map((text, index) => `ASSUME Assumed${index} == ${text}`),
        ...formulas,
        "THEOREM Spec => []Inv",
        `THEOREM ${nearMiss === "other-theorem" ? choices.pick(otherTheorems) : "Inv => Claim"}`,
      ]),
      moduleText("Finite", [
        "EXTENDS Random, TLC",
        "CONSTANTS s1, s2, s3, none",
        `Assumed == ${assumptions.map((_, index) => `Assumed${index}`).join(" /\\ ")}`,
        ...declared.map(({ text, params }) => {
          const names = params.map((_, index) => `a${index}`)
          return `${withParams(`The${text}`, names)} == ${dataText(values.get(text) ?? 0)}${names.map((name) => `[${name}]`).join("")}`
        }),
      ]),
    ]),
    config: `INIT Init NEXT Next INVARIANTS Inv Claim CHECK_DEADLOCK FALSE
CONSTANTS s1 = s1 s2 = s2 s3 = s3 none = none ${declared.map(({ text }) => `${text} <- The${text}`).join(" ")}`,
    constants: values,
    states: Array.from({ length: 4 }, () =>
      Object.fromEntries(variables.map(({ text, type }) => [text, randomValue(type, sorts, choices)])),
    ),
    hasProof: isAboutVerdict || choices.below(4) === 1,
  }
}

/** Random modules. Three quarters of them have one of these near misses. */
export const specimens = (misses: readonly NearMiss[] = nearMisses): fc.Arbitrary<Specimen> => {
  const deep = plans(3)
  const parts = fc.record({
    layout: plans(0),
    assumption: plans(2),
    init: deep,
    next: plans(4),
    fact: deep,
    claim: deep,
    first: deep,
    second: plans(4),
  })
  return fc
    .tuple(fc.noBias(fc.option(fc.constantFrom(...misses), { freq: 4 })), parts)
    .map(([nearMiss, each]) => specimenOf(nearMiss, each))
}

/** The module with its constants and states, for a report. */
export const specimenText = ({ modules, config, states }: Specimen): string =>
  [...modules.values(), config, ...states.map((state) => `state: ${dataText(state)}`)].join("\n")
