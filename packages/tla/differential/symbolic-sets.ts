/** Compares the checker's symbolic sets, such as `SUBSET S` and `[S -> T]`, with the lists of their elements. */
import * as fc from "fast-check"
import { TlaError } from "../src/error.ts"
import { loadGrammar, loadSpec } from "../src/index.ts"
import { Choices, plans, type Plan } from "./plan.ts"

/** The type of the elements of a set. The checker refuses to compare values of different types. */
type Shape =
  | { readonly kind: "number" }
  | { readonly kind: "set" | "sequence" | "record"; readonly of: Shape }
  | { readonly kind: "function"; readonly from: Shape; readonly of: Shape }

/**
 * A set in TLA+, and its elements as texts in TLA+ that are equal for equal values. `Nat`, `Int` and the lengths of sequences end at `bound`.
 * No other number or length is above 2, so a set is finite if it has the same size with the bounds 2 and 3.
 */
type Described = { readonly text: string; readonly elements: (bound: number) => readonly string[] }

class TooLarge extends Error {}

const sizeMax = 600
const number: Shape = { kind: "number" }
const range = (low: number, high: number): readonly string[] => Array.from({ length: Math.max(0, high - low + 1) }, (_, i) => `${low + i}`)
const setText = (elements: readonly string[]): string => `{${[...new Set(elements)].toSorted().join(", ")}}`

const combinations = (parts: readonly (readonly string[])[]): readonly (readonly string[])[] => {
  if (parts.reduce((size, part) => size * part.length, 1) > sizeMax || parts.length > sizeMax) throw new TooLarge()
  if (parts.some((part) => part.length === 0)) return []
  return parts.reduce<readonly (readonly string[])[]>((rows, part) => rows.flatMap((row) => part.map((one) => [...row, one])), [[]])
}

/** All functions with these keys. `parts` has the possible values for each key. */
const functions = (keys: readonly string[], parts: readonly (readonly string[])[]): readonly string[] =>
  combinations(parts).map((row) =>
    row.length === 0
      ? "<<>>"
      : `(${row
          .map((one, i) => `(${keys[i]}) :> ${one}`)
          .toSorted()
          .join(" @@ ")})`,
  )

const shapeOf = (choices: Choices, depth: number): Shape => {
  const kind = depth === 0 ? "number" : choices.pick(["number", "function", "function", "sequence", "set", "record"] as const)
  if (kind === "number") return number
  const of = shapeOf(choices, depth - 1)
  return kind === "function" ? { kind, from: choices.pick<Shape>([number, number, { kind: "set", of: number }]), of } : { kind, of }
}

const described = (shape: Shape, plan: Plan, canBeInfinite: boolean): Described => {
  const choices = new Choices(plan)
  const part = (of: Shape): Described => described(of, choices.part(), canBeInfinite)
  const fixed = (text: string, elements: readonly string[]): Described => ({ text, elements: () => elements })
  const combined = (): Described => {
    const [a, b] = [part(shape), part(shape)]
    const both = (bound: number): readonly string[] => [...new Set([...a.elements(bound), ...b.elements(bound)])]
    const kept = (isInRight: boolean) => (bound: number) => {
      const right = new Set(b.elements(bound))
      return a.elements(bound).filter((one) => right.has(one) === isInRight)
    }
    return choices.pick([
      { text: `(${a.text} \\cup ${b.text})`, elements: both },
      { text: `(UNION {${a.text}, ${b.text}})`, elements: both },
      { text: `(${a.text} \\cap ${b.text})`, elements: kept(true) },
      { text: `(${a.text} \\ ${b.text})`, elements: kept(false) },
      { text: `Without(${a.text}, ${b.text})`, elements: kept(false) },
    ])
  }
  if (!choices.isLeaf && choices.below(3) === 1) return combined()
  if (choices.below(8) === 1) return fixed("{}", [])
  switch (shape.kind) {
    case "number": {
      const [low, high] = [choices.below(3), choices.below(3)]
      const infinite: readonly Described[] = [
        { text: "Nat", elements: (bound) => range(0, bound) },
        { text: "Int", elements: (bound) => range(1 - bound, bound) },
        fixed(`Below(${high})`, range(0, high - 1)),
      ]
      return choices.pick([
        fixed(`(${low}..${high})`, range(low, high)),
        fixed(`{${low}, ${high}}`, [...new Set([`${low}`, `${high}`])]),
        ...(canBeInfinite ? infinite : []),
      ])
    }
    case "set": {
      const base = part(shape.of)
      const subsets = (bound: number) =>
        combinations(base.elements(bound).map((one) => ["", one])).map((row) => setText(row.filter((one) => one !== "")))
      return { text: `(SUBSET ${base.text})`, elements: subsets }
    }
    case "record": {
      const [a, b, second] = [part(shape.of), part(shape.of), choices.pick(["b", "b", "c"])]
      return {
        text: `[a : ${a.text}, ${second} : ${b.text}]`,
        elements: (bound) => functions(['"a"', `"${second}"`], [a.elements(bound), b.elements(bound)]),
      }
    }
    case "sequence":
    case "function": {
      const to = part(shape.of)
      const onto = (keys: readonly string[], bound: number) =>
        functions(
          keys,
          keys.map(() => to.elements(bound)),
        )
      if (shape.kind === "function") {
        const from = part(shape.from)
        return { text: `[${from.text} -> ${to.text}]`, elements: (bound) => onto(from.elements(bound), bound) }
      }
      const [other, length] = [part(shape.of), choices.below(3)]
      const sequences: Described = {
        text: `Seq(${to.text})`,
        elements: (bound) => range(0, bound).flatMap((each) => onto(range(1, Number(each)), bound)),
      }
      return choices.pick<Described>([
        { text: `(${to.text} \\X ${other.text})`, elements: (bound) => functions(["1", "2"], [to.elements(bound), other.elements(bound)]) },
        { text: `[1..${length} -> ${to.text}]`, elements: (bound) => onto(range(1, length), bound) },
        ...(canBeInfinite ? [sequences] : []),
      ])
    }
  }
}

/** Expressions with their values. If `mayFail` is true, they contain infinite sets, and the checker can refuse to evaluate them. */
export type SetQuestions = { readonly questions: readonly (readonly [text: string, value: boolean])[]; readonly mayFail: boolean }

const questionsOf = (layout: Plan, left: Plan, right: Plan): SetQuestions => {
  const choices = new Choices(layout)
  const [shape, mayFail] = [shapeOf(choices, 2), choices.below(3) === 1]
  const [a, b] = [described(shape, left, mayFail), described(shape, right, mayFail)]
  const [inA, inB] = [new Set(a.elements(3)), new Set(b.elements(3))]
  const isSubset = [...inA].every((one) => inB.has(one))
  const isEqual = isSubset && inA.size === inB.size
  const isFinite = a.elements(2).length === inA.size
  const candidates = [...a.elements(2), ...b.elements(2)]
  const members = candidates.length === 0 ? [] : [choices.pick(candidates), choices.pick(candidates), choices.pick(candidates)]
  const isListed = isFinite && inA.size <= 30 && setText(a.elements(2)) === setText([...inA])
  return {
    mayFail,
    questions: [
      [`${a.text} = ${b.text}`, isEqual],
      [`${b.text} # ${a.text}`, !isEqual],
      [`${a.text} \\subseteq ${b.text}`, isSubset],
      [`${a.text} \\in SUBSET ${b.text}`, isSubset],
      [`${a.text} \\in {${b.text}}`, isEqual],
      [`${a.text} = {}`, inA.size === 0],
      [`IsFiniteSet(${a.text})`, isFinite],
      [`Cardinality(${a.text}) = ${inA.size}`, isFinite],
      ...(isListed ? [[`${a.text} = ${setText([...inA])}`, true] as const] : []),
      ...members.map((one) => [`${one} \\in ${a.text}`, inA.has(one)] as const),
    ],
  }
}

/** Questions about two random sets of one type. */
export const setQuestions: fc.Arbitrary<SetQuestions> = fc
  .tuple(plans(0), plans(2), plans(2))
  .map(([layout, left, right]) => {
    try {
      return questionsOf(layout, left, right)
    } catch (error) {
      if (error instanceof TooLarge) return { questions: [], mayFail: false }
      throw error
    }
  })
  .filter(({ questions }) => questions.length > 0)

/** @throws Error if the checker gives a wrong answer, or none for finite sets */
export const compareSets = async ({ questions, mayFail }: SetQuestions): Promise<"all answered" | "some refused"> => {
  await loadGrammar()
  const text = `---- MODULE Sets ----
EXTENDS Integers, Sequences, FiniteSets, TLC
Without(S, T) == {e \\in S : e \\notin T}
Below(k) == {n \\in Nat : n < k}
${questions.map(([question], index) => `Q${index} == ${question}`).join("\n")}
====`
  const spec = await loadSpec({ modules: new Map([["Sets", text]]), root: "Sets" })
  const answered = questions.filter(([question, value], index) => {
    let answer
    try {
      answer = spec.evaluate(`Q${index}`)
    } catch (cause) {
      if (mayFail && cause instanceof TlaError) return false
      throw new Error(`${question}\n  fails: ${String(cause)}`, { cause })
    }
    if (answer !== value) throw new Error(`${question}\n  is ${value}, but the checker says ${JSON.stringify(answer)}`)
    return true
  })
  return answered.length === questions.length ? "all answered" : "some refused"
}
