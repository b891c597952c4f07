// Explains a step that violates `[Next]_vars` of another module: the abstract states, and the abstract action that comes closest to the step.
import { withoutParentheses } from "../resolve/expressions.ts"
import { toText } from "../value/runtime.ts"
import type { CauseFinder, NamedValue, Subject } from "./cause.ts"
import { operandsOf, termsOf } from "./terms.ts"

export type AbstractVariable = { readonly name: string; readonly before: string; readonly after: string }

/** A conjunct of an action that the step does not satisfy: a condition, or the next value of a variable. */
export type Miss =
  | { readonly condition: string; readonly values: readonly NamedValue[] }
  | { readonly variable: string; readonly required: string; readonly actual: string }

export type Refinement = {
  readonly variables: readonly AbstractVariable[]
  /** The closest action with its arguments. Null if `Next` names no action. */
  readonly action: string | null
  readonly misses: readonly Miss[]
}

type Distance = { readonly cost: number; readonly action?: string | undefined; readonly misses: () => readonly Miss[] }

/**
 * Measures a formula for the present values of the bound names. Compiling is slow, so each formula is compiled once for all values, and a
 * measurement ends as soon as its cost exceeds `limit`.
 */
type Measure = (limit: number) => Distance

/** An action that must not change a variable is further from the step than one that gives it another value. */
const costs = { condition: 3, value: 2, unchanged: 4 }

const none: Distance = { cost: 0, misses: () => [] }

const isUnchanged = ({ expr }: Subject): boolean => expr.kind === "apply" && expr.name === "UNCHANGED"

/** The evaluated variables of each finder, by their declarations. */
const evaluated = new WeakMap<CauseFinder, Map<unknown, AbstractVariable>>()

const nearest = (all: readonly Distance[]): Distance => all.reduce((best, one) => (one.cost < best.cost ? one : best))

/** The variables of a tuple such as `vars`, through definitions and inner tuples. */
const variablesOf = (finder: CauseFinder, subject: Subject): readonly AbstractVariable[] => {
  const { expr } = subject
  if (expr.kind === "tuple") return expr.elements.flatMap((element) => variablesOf(finder, { ...subject, expr: element }))
  const definition = expr.kind === "name" ? finder.inner(subject) : null
  if (definition !== null) return variablesOf(finder, definition)
  const known = evaluated.get(finder) ?? evaluated.set(finder, new Map()).get(finder)!
  const key = expr.kind === "name" ? finder.model.spec.resolution.reference(expr)?.symbol : expr
  if (!known.has(key)) {
    const program = finder.program(subject)
    known.set(key, { name: finder.text(expr), before: toText(finder.run(program)), after: toText(finder.run(program, finder.states.next)) })
  }
  return [known.get(key)!]
}

const leafMeasure = (finder: CauseFinder, subject: Subject): Measure => {
  const { expr } = subject
  const [left, right] = operandsOf(expr)
  const isAssignment = expr.kind === "apply" && expr.name === "=" && left?.kind === "apply" && left.name === "'" && right !== undefined
  const assigned = isAssignment ? finder.attempt(() => finder.program({ ...subject, expr: right }), undefined) : undefined
  const keepsValue = (): boolean =>
    toText(finder.run(assigned!)) === variablesOf(finder, { ...subject, expr: operandsOf(left!)[0]! })[0]?.before
  return () => {
    const bound = [...finder.bound]
    const misses = (): readonly Miss[] => {
      Object.assign(finder.bound, bound)
      const condition = { condition: finder.text(expr), values: termsOf(finder, subject).values }
      if (!isAssignment) return [condition]
      const textOf = (side: Subject["expr"]): string => toText(finder.value({ ...subject, expr: side }))
      const variable = finder.text(left).slice(0, -1)
      return [finder.attempt<Miss>(() => ({ variable, required: textOf(right), actual: textOf(left) }), condition)]
    }
    return { cost: !isAssignment ? costs.condition : finder.attempt(keepsValue, true) ? costs.unchanged : costs.value, misses }
  }
}

/** Measures a formula that is not true, by its parts. `isChoice` is true for the alternatives of `Next`, which are all false. */
const partsMeasure = (finder: CauseFinder, subject: Subject, isChoice: boolean): Measure => {
  const { expr } = subject
  const parts = operandsOf(expr).map((part) => ({ ...subject, expr: part }))
  const measures = parts.map((part) => measureOf(finder, part, isChoice && expr.kind === "or"))
  if (expr.kind === "or") return (limit) => nearest(measures.map((measure) => measure(limit)))
  if (expr.kind === "and") {
    // UNCHANGED needs no compilation, and rules out most actions.
    const order = [...parts.keys()].toSorted((one, other) => Number(isUnchanged(parts[other]!)) - Number(isUnchanged(parts[one]!)))
    return (limit) =>
      order.reduce((sum, at): Distance => {
        if (sum.cost > limit) return sum
        const { cost, misses } = measures[at]!(limit - sum.cost)
        return { cost: sum.cost + cost, misses: () => [...sum.misses(), ...misses()] }
      }, none)
  }
  if (expr.kind === "if") {
    const condition = finder.program(parts[0]!)
    return (limit) => measures[finder.run(condition) === true ? 1 : 2]!(limit)
  }
  if (expr.kind === "quantifier" && expr.quantifier === "exists") {
    const { body, some } = finder.quantified(subject, expr)
    const measure = measureOf(finder, body, isChoice)
    return (limit) => {
      const all: Distance[] = []
      some(() => all.push(measure(limit)) === 0)
      return nearest(all)
    }
  }
  if (isUnchanged(subject)) {
    const changed = variablesOf(finder, parts[0]!).filter(({ before, after }) => before !== after)
    const misses = changed.map(({ name, before, after }) => ({ variable: name, required: before, actual: after }))
    return () => ({ cost: costs.unchanged * misses.length, misses: () => misses })
  }
  if (expr.kind === "let") return measureOf(finder, finder.inner(subject)!, isChoice)
  const isCall = (expr.kind === "name" || expr.kind === "apply") && finder.model.spec.resolution.reference(expr) !== null
  const start = finder.bound.length
  const definition = isCall ? finder.inner(subject) : null
  if (definition === null) return leafMeasure(finder, subject)
  const args = parts.map((part) => finder.program(part))
  const measure = measureOf(finder, definition, false)
  return (limit) => {
    const values = args.map((arg) => finder.run(arg))
    finder.bound.splice(start, values.length, ...values)
    const action = `${definition.definition.name}${values.length === 0 ? "" : `(${values.map((value) => toText(value)).join(", ")})`}`
    return { ...measure(limit), action: isChoice ? action : undefined }
  }
}

/** A part that cannot be evaluated, such as a choice from an empty set, can hide several wrong values. */
const unknownCost = 6

const measureOf = (finder: CauseFinder, given: Subject, isChoice: boolean): Measure => {
  const subject = { ...given, expr: withoutParentheses(given.expr) }
  let program: ReturnType<CauseFinder["program"]> | undefined
  let byParts: Measure | undefined
  const isComposite = isChoice || isUnchanged(subject) || ["and", "or", "let"].includes(subject.expr.kind)
  return (limit) => {
    if (!isComposite && finder.attempt(() => finder.run((program ??= finder.program(subject))) === true, false)) return none
    const distance = finder.attempt(() => (byParts ??= partsMeasure(finder, subject, isChoice))(limit), undefined)
    return distance ?? { ...leafMeasure(finder, subject)(limit), cost: unknownCost }
  }
}

/** Explains the cause that `finder` has found. Null unless it is the whole choice of actions in `[Next]_vars`. */
export const refinementOf = (finder: CauseFinder): Refinement | null => {
  const { path } = finder
  const at = path.findIndex(({ expr }) => expr.kind === "actionSubscript")
  const [step, choice] = [path[at], path.at(-1)]
  if (step?.expr.kind !== "actionSubscript" || choice === undefined) return null
  const names = path.slice(at + 1, -1)
  if (names.length === 0 || names.some(({ expr }) => expr.kind !== "name") || !["or", "quantifier"].includes(choice.expr.kind)) return null
  const measure = measureOf(finder, choice, true)
  let limit = costs.value
  while (measure(limit).cost > limit) limit *= 2
  const { action = null, misses } = measure(limit)
  return { variables: variablesOf(finder, { ...step, expr: step.expr.subscript }), action, misses: misses() }
}
