// Explains why a behaviour cannot continue in a state: finds the first false condition of each action, and the goal that the state misses.
import { definitionNamed } from "../model/binding.ts"
import { behaviorOf, referenceTo } from "../model/formulas.ts"
import type { Model } from "../model/model.ts"
import { withoutParentheses } from "../resolve/expressions.ts"
import { dividedText } from "../syntax/print.ts"
import { toText } from "../value/runtime.ts"
import type { Value } from "../value/value.ts"
import { CauseFinder, type NamedValue, type Subject, unwrapped } from "./cause.ts"
import { operandsOf, termsOf } from "./terms.ts"

/** A false formula with the values of its terms. `definition` has the text of an operator whose body cannot be evaluated in parts. */
export type FalseFormula = {
  readonly name: string | null
  readonly text: string
  /** True for a part that should be false. */
  readonly isTrue: boolean
  readonly values: readonly NamedValue[]
  readonly definition?: string
}

export type Disabled = {
  /** The innermost named action around the condition, and its arguments. */
  readonly action: string | null
  readonly args: readonly string[]
  /** The number of true conditions before the false one. */
  readonly passed: number
  /** The false conjunct, followed by its false part in each definition that it uses. */
  readonly explain: () => readonly FalseFormula[]
}

/** `passed` counts the true conditions of an enabled alternative, and is undefined if there is none. */
type Outcome = { readonly passed: number | undefined; readonly disabled: readonly Disabled[] }

/** Evaluates the conditions of a formula. Compiling is slow, so one guard serves all values of the bound names. */
type Guard = () => Outcome

const enabled = (passed: number): Outcome => ({ passed, disabled: [] })

const depthMax = 60

/** The whole text of an expression. `finder.text` shortens it. */
const textOf = (finder: CauseFinder, { at }: Subject["expr"]): string => dividedText(at, at, finder.sourceAt(at)).part

const definitionOf = (finder: CauseFinder, { expr }: Subject): string | undefined => {
  const symbol = expr.kind === "apply" ? finder.model.spec.resolution.reference(expr)?.symbol : undefined
  if (symbol?.kind !== "definition" || symbol.body?.kind !== "expression") return undefined
  if (finder.model.config.overrides.some(({ name }) => name === symbol.name)) return undefined
  return `${symbol.name}(${symbol.params.map(({ name }) => name).join(", ")}) ==\n${textOf(finder, symbol.body.expr)}`
}

/** For a false predicate of a filtered set, such as a test for a quorum: the filter for the first element that it excludes. */
const excludedIn = (finder: CauseFinder, subject: Subject, set: Subject["expr"] | undefined): Subject | null => {
  if (set?.kind !== "setFilter" || subject.isTrue) return null
  const all = { kind: "quantifier", quantifier: "forall", bounds: [set.bound], body: set.predicate, at: set.at } as const
  const filter = finder.witness(subject, all)
  // As a definition of its own, it is shown after the predicate.
  return filter && { ...filter, definition: { ...filter.definition } }
}

/** The part that decides a false formula. An operator that only passes on the truth of its argument is skipped. */
const innerOf = (finder: CauseFinder, subject: Subject): Subject | null => {
  const [argument, ...others] = subject.expr.kind === "apply" && subject.expr.fixity === "call" ? operandsOf(subject.expr) : []
  const isPassedOn = argument !== undefined && others.length === 0 && finder.value({ ...subject, expr: argument }) === subject.isTrue
  const inner = isPassedOn ? { ...subject, expr: argument } : (excludedIn(finder, subject, argument) ?? finder.inner(subject))
  return inner !== null && finder.value(inner) === inner.isTrue ? { ...inner, expr: withoutParentheses(inner.expr) } : null
}

/** A false formula, and its false part in each definition below it. */
const falseFormulasOf = (finder: CauseFinder, subject: Subject): readonly FalseFormula[] => {
  const path = [subject]
  for (let inner; path.length < depthMax && (inner = finder.attempt(() => innerOf(finder, path.at(-1)!), null));) path.push(inner)
  return path.flatMap((part, at): FalseFormula | readonly [] => {
    const isLast = at === path.length - 1
    if (!isLast && path[at + 1]!.definition === part.definition) return []
    const outer = path.find(({ definition }) => definition === part.definition)!
    const before = path[path.indexOf(outer) - 1]
    const isFilter = before?.definition.at === part.definition.at
    // The call shows the arguments, so only quantified names are new.
    const terms = [...part.bindings.slice(isFilter ? before.bindings.length : outer.bindings.length), ...termsOf(finder, part).values]
    const definition = isLast ? definitionOf(finder, part) : undefined
    // The premise of an implication says when its conclusion is required.
    const shown = outer.expr.kind === "apply" && outer.expr.name === "=>" ? outer : part
    return {
      name: part.definition.name,
      text: textOf(finder, shown.expr),
      isTrue: shown.isTrue,
      values: terms.filter(({ text }, index) => terms.findIndex((first) => first.text === text) === index),
      ...(definition !== undefined && { definition }),
    }
  })
}

const readsNextState = ({ model }: CauseFinder, { expr, place, wrap }: Subject): boolean => {
  let bits = 0n
  model.compileFormula((builder) => {
    bits = builder.usage.of(wrap(expr), place(builder)).next
    return builder.formula({ kind: "boolean", value: true, at: expr.at }, "constant")
  }, [])
  return bits !== 0n
}

const blockedBy = (finder: CauseFinder, explain: Disabled["explain"]): Outcome => {
  const bound = [...finder.bound]
  const restored = (): readonly FalseFormula[] => {
    Object.assign(finder.bound, bound)
    return explain()
  }
  return { passed: undefined, disabled: [{ action: null, args: [], passed: 0, explain: restored }] }
}

const anyOf = (outcomes: readonly Outcome[]): Outcome => ({
  passed: outcomes.find(({ passed }) => passed !== undefined)?.passed,
  disabled: outcomes.flatMap(({ disabled }) => disabled),
})

const allOf = (guards: readonly Guard[]): Outcome => {
  let passed = 0
  const disabled: Disabled[] = []
  for (const guard of guards) {
    const outcome = guard()
    // Unnamed alternatives inside an enabled action are only its other cases.
    const own = outcome.disabled.filter(({ action }) => outcome.passed === undefined || action !== null)
    disabled.push(...own.map((one) => ({ ...one, passed: passed + one.passed })))
    if (outcome.passed === undefined) return { passed: undefined, disabled }
    passed += outcome.passed
  }
  return { passed, disabled }
}

const guardOfParts = (finder: CauseFinder, subject: Subject): Guard => {
  const { expr } = subject
  if (!readsNextState(finder, subject)) {
    const program = finder.program(subject)
    // A conjunction counts with each of its conditions.
    if (expr.kind !== "and")
      return () => (finder.run(program) === true ? enabled(1) : blockedBy(finder, () => falseFormulasOf(finder, subject)))
  }
  const parts = operandsOf(expr).map((part) => ({ ...subject, expr: part }))
  const guards = parts.map((part) => guardOf(finder, part))
  if (expr.kind === "or") return () => anyOf(guards.map((guard) => guard()))
  if (expr.kind === "and") return () => allOf(guards)
  if (expr.kind === "if") {
    const condition = finder.program(parts[0]!)
    return () => guards[finder.run(condition) === true ? 1 : 2]!()
  }
  if (expr.kind === "quantifier" && expr.quantifier === "exists") {
    const { body, some } = finder.quantified(subject, expr)
    const guard = guardOf(finder, body)
    const sets = parts.slice(0, -1).map((set) => finder.text(set.expr))
    const isEmpty = { name: subject.definition.name, text: `${sets.join(" \\X ")} # {}`, isTrue: false, values: [] }
    return () => {
      const results: Outcome[] = []
      some(() => results.push(guard()) === 0)
      return results.length === 0 ? blockedBy(finder, () => [isEmpty]) : anyOf(results)
    }
  }
  if (expr.kind === "let") return guardOf(finder, finder.inner(subject)!)
  const isCall = (expr.kind === "name" || expr.kind === "apply") && finder.model.spec.resolution.reference(expr) !== null
  const start = finder.bound.length
  const definition = isCall ? finder.inner(subject) : null
  if (definition === null) return () => enabled(0)
  const programs = parts.map((part) => finder.program(part))
  const guard = guardOf(finder, definition)
  return () => {
    const values = programs.map((program) => finder.run(program))
    finder.bound.splice(start, values.length, ...values)
    const { passed, disabled } = guard()
    const call = { action: definition.definition.name, args: values.map((value) => toText(value)) }
    return { passed, disabled: disabled.flatMap((one) => (one.action !== null ? one : passed === undefined ? { ...one, ...call } : [])) }
  }
}

/** A part that cannot be evaluated without the next state counts as true. */
const guardOf = (finder: CauseFinder, given: Subject): Guard => {
  let guard: Guard | undefined
  const subject = { ...given, expr: withoutParentheses(given.expr) }
  return () =>
    finder.attempt(
      () =>
        (guard ??= finder.attempt(
          () => guardOfParts(finder, subject),
          () => enabled(0),
        ))(),
      enabled(0),
    )
}

const subjectAt = (expr: Subject["expr"], place: Subject["place"]): Subject => ({
  expr,
  place,
  wrap: unwrapped,
  isTrue: false,
  bindings: [],
  within: [],
  definition: { name: null, at: expr.at },
})

/** The instances of the actions that a false condition disables in this state. */
export const disabledIn = (model: Model, state: readonly Value[]): readonly Disabled[] => {
  const finder = new CauseFinder(model, { current: state, next: state })
  const place: Subject["place"] = (builder) => {
    const { expr, env } = behaviorOf(model.spec, model.config, builder).actions.get("Next")!
    return env.withMode(builder.formula(expr, "step").env.mode)
  }
  let relation: Subject["expr"] | undefined
  model.compileFormula((builder) => {
    relation = behaviorOf(model.spec, model.config, builder).actions.get("Next")?.expr
    return builder.formula({ kind: "boolean", value: true, at: model.spec.root.module.at }, "constant")
  }, [])
  if (relation === undefined) return []
  return guardOf(finder, subjectAt(relation, place))().disabled
}

/** The conditions on single states in a temporal formula. Of a premise and its conclusion, only the conclusion is a goal. */
const goalsIn = (finder: CauseFinder, given: Subject): readonly FalseFormula[] => {
  const subject = { ...given, expr: withoutParentheses(given.expr) }
  const { expr } = subject
  const value = finder.attempt(() => finder.value(subject), undefined)
  if (value !== undefined) return value === false ? falseFormulasOf(finder, subject) : []
  if (expr.kind === "quantifier") {
    const { body, some, bindings } = finder.quantified(subject, expr)
    let found: readonly FalseFormula[] = []
    some(() => (found = goalsIn(finder, body)).length > 0)
    return found.map((one, at) => (at === 0 ? { ...one, values: [...bindings(), ...one.values] } : one))
  }
  const isCall = (expr.kind === "name" || expr.kind === "apply") && finder.model.spec.resolution.reference(expr) !== null
  const inner = isCall || expr.kind === "let" ? finder.inner(subject) : null
  const parts = expr.kind === "apply" ? operandsOf(expr).slice(-1) : operandsOf(expr)
  const all = inner === null ? parts.map((part) => ({ ...subject, expr: part })) : [inner]
  return all.map((part) => goalsIn(finder, part)).find(({ length }) => length > 0) ?? []
}

/** The goal of a temporal property that is false in this state. Empty if there is none, or if it cannot be evaluated. */
export const missedGoalIn = (model: Model, name: string, state: readonly Value[]): readonly FalseFormula[] => {
  const finder = new CauseFinder(model, { current: state, next: state })
  const property = model.config.properties.find((one) => one.name === name)
  if (property === undefined) return []
  const expr = referenceTo(definitionNamed(model.spec, property), model.spec)
  return finder.attempt(
    () =>
      goalsIn(
        finder,
        subjectAt(expr, (builder) => builder.formula(expr, "state").env),
      ),
    [],
  )
}
