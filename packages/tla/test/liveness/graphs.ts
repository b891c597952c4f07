// Random state graphs with random temporal formulas, and the shortest counterexamples by enumeration of all lassos.
import * as fc from "fast-check"

/** A formula over a variable `x` with small natural numbers. `sets` and `steps` are conditions for a state and for a step. */
export type Temporal =
  | { readonly kind: "in"; readonly states: readonly number[] }
  | { readonly kind: "not" | "always" | "eventually"; readonly of: Temporal }
  | { readonly kind: "and" | "or" | "leadsTo"; readonly left: Temporal; readonly right: Temporal }
  | { readonly kind: "weak" | "strong" | "often" | "finally"; readonly steps: Steps }

/** For each state, the states to which an action leads. */
export type Steps = readonly (readonly number[])[]

export type Graph = {
  readonly initial: readonly number[]
  readonly next: Steps
  readonly fairness: readonly Temporal[]
  readonly property: Temporal
}

/** The states of a counterexample, and the position to which it returns. */
export type Word = { readonly states: readonly number[]; readonly loopsTo: number }

const size = 5
const states = fc.subarray([...Array(size).keys()])
const steps: fc.Arbitrary<Steps> = fc.array(fc.subarray([...Array(size).keys()], { maxLength: 2 }), { minLength: size, maxLength: size })

const withoutActions = fc.letrec<{ formula: Temporal }>((tie) => ({
  formula: fc.oneof(
    { maxDepth: 3, depthSize: "small" },
    fc.record({ kind: fc.constant("in" as const), states }),
    fc.record({ kind: fc.constantFrom("not" as const, "always" as const, "eventually" as const), of: tie("formula") }),
    fc.record({ kind: fc.constantFrom("and" as const, "or" as const, "leadsTo" as const), left: tie("formula"), right: tie("formula") }),
  ),
})).formula

const fair: fc.Arbitrary<Temporal> = fc.record({ kind: fc.constantFrom("weak" as const, "strong" as const), steps })
const withActions: fc.Arbitrary<Temporal> = fc.record({ kind: fc.constantFrom("weak", "strong", "often", "finally"), steps })

export const graphs: fc.Arbitrary<Graph> = fc.record({
  initial: fc.subarray([...Array(size).keys()], { minLength: 1, maxLength: 2 }),
  next: steps,
  fairness: fc.array(fair, { maxLength: 3 }),
  property: fc.oneof(
    { weight: 3, arbitrary: withoutActions },
    { weight: 1, arbitrary: withActions },
    {
      weight: 1,
      arbitrary: fc.record({ kind: fc.constantFrom("and" as const, "or" as const), left: withActions, right: withoutActions }),
    },
  ),
})

const set = (elements: readonly number[]): string => `{${elements.join(", ")}}`
const table = (all: Steps): string => `<<${all.map(set).join(", ")}>>[x + 1]`

const text = (formula: Temporal): string => {
  switch (formula.kind) {
    case "in":
      return `(x \\in ${set(formula.states)})`
    case "not":
      return `~${text(formula.of)}`
    case "always":
      return `[]${text(formula.of)}`
    case "eventually":
      return `<>${text(formula.of)}`
    case "and":
      return `(${text(formula.left)} /\\ ${text(formula.right)})`
    case "or":
      return `(${text(formula.left)} \\/ ${text(formula.right)})`
    case "leadsTo":
      return `(${text(formula.left)} ~> ${text(formula.right)})`
    case "weak":
      return `WF_x(x' \\in ${table(formula.steps)})`
    case "strong":
      return `SF_x(x' \\in ${table(formula.steps)})`
    case "often":
      return `[]<><<x' \\in ${table(formula.steps)}>>_x`
    case "finally":
      return `<>[][x' \\in ${table(formula.steps)}]_x`
  }
}

/** The module `M` with the formulas `Spec` and `Property`. */
export const moduleOf = ({ initial, next, fairness, property }: Graph): string => `---- MODULE M ----
EXTENDS Integers, Sequences
VARIABLE x
Init == x \\in ${set(initial)}
Next == x' \\in ${table(next)}
Spec == Init /\\ [][Next]_x${fairness.map((each) => ` /\\ ${text(each)}`).join("")}
Property == ${text(property)}
====
`

/** The truth of a formula at each position of an infinite behaviour. */
const truths = (formula: Temporal, word: Word): readonly boolean[] => {
  const { states: path, loopsTo } = word
  const last = path.length - 1
  /** The positions that follow each position, including itself. */
  const later = (position: number): readonly number[] => path.map((_, i) => i).filter((i) => i >= Math.min(position, loopsTo))
  const always = (all: readonly boolean[]): boolean[] => path.map((_, i) => later(i).every((j) => all[j]))
  const eventually = (all: readonly boolean[]): boolean[] => path.map((_, i) => later(i).some((j) => all[j]))
  const taken = (action: Steps): boolean[] =>
    path.map((state, i) => {
      const next = path[i === last ? loopsTo : i + 1]!
      return next !== state && action[state]!.includes(next)
    })
  switch (formula.kind) {
    case "in":
      return path.map((state) => formula.states.includes(state))
    case "not":
      return truths(formula.of, word).map((truth) => !truth)
    case "always":
      return always(truths(formula.of, word))
    case "eventually":
      return eventually(truths(formula.of, word))
    case "and":
    case "or":
    case "leadsTo": {
      const left = truths(formula.left, word)
      const right = truths(formula.right, word)
      if (formula.kind === "and") return left.map((truth, i) => truth && right[i]!)
      if (formula.kind === "or") return left.map((truth, i) => truth || right[i]!)
      const answered = eventually(right)
      return always(left.map((truth, i) => !truth || answered[i]!))
    }
    case "weak":
    case "strong": {
      const enabled = path.map((state) => formula.steps[state]!.some((next) => next !== state))
      const often = always(eventually(taken(formula.steps)))
      const disabled = enabled.map((truth) => !truth)
      const excused = formula.kind === "weak" ? always(eventually(disabled)) : eventually(always(disabled))
      return often.map((truth, i) => truth || excused[i]!)
    }
    case "often":
      return always(eventually(taken(formula.steps)))
    case "finally": {
      const allowed = path.map((state, i) => {
        const next = path[i === last ? loopsTo : i + 1]!
        return next === state || formula.steps[state]!.includes(next)
      })
      return eventually(always(allowed))
    }
  }
}

/** True if the word is a behaviour of the graph that is fair and violates the property. */
export const violates = ({ initial, next, fairness, property }: Graph, word: Word): boolean => {
  const { states: path, loopsTo } = word
  const last = path.length - 1
  return (
    initial.includes(path[0]!) &&
    path.every((state, i) => i === last || next[state]!.includes(path[i + 1]!)) &&
    (loopsTo === last || next[path[last]!]!.includes(path[loopsTo]!)) &&
    fairness.every((each) => truths(each, word)[0]) &&
    !truths(property, word)[0]
  )
}

/** The length of the shortest violation with at most `longest` states; null if there is none. */
export const shortestViolation = (graph: Graph, longest: number): number | null => {
  let paths = graph.initial.map((state) => [state])
  for (let length = 1; length <= longest; length++) {
    for (const path of paths)
      for (let loopsTo = 0; loopsTo < length; loopsTo++) if (violates(graph, { states: path, loopsTo })) return length
    paths = paths.flatMap((path) => graph.next[path.at(-1)!]!.filter((state) => state !== path.at(-1)).map((state) => [...path, state]))
  }
  return null
}
