// The formulas that a solver must confirm: Init implies the invariant, each step preserves it, and its consequences follow from it.
import type { SourceLocation } from "../error.ts"
import { withoutParentheses } from "../resolve/nodes.ts"
import type { Resolution, ResolvedSpec } from "../resolve/resolution.ts"
import type { DefinitionSymbol } from "../resolve/symbol.ts"
import type { Expr } from "../syntax/ast.ts"
import { readSteps, type Step, unchanged } from "./actions.ts"
import { and, call, declarations, implies, not, or, partsOf, textOf, type Call, type Formula } from "./logic.ts"
import { factsOf, markOf, unmarked, withPatterns } from "./patterns.ts"
import { findTheorems, type Theorems } from "./theorems.ts"
import { definedAs, readConstants, readVariables, symbolOf, type Type } from "./types.ts"
import { Translator, withName, type Scope } from "./translator.ts"
import { wrong } from "./unsupported.ts"
import { element, orderOf, symbolic, zeroOf, type State, type Value } from "./value.ts"

/** A named part of an invariant, or of a formula that follows from it. */
export type Conjunct = { readonly name: string; readonly at: SourceLocation; readonly expr: Expr }

/** A module in the form that the prover needs. */
export type Theory = {
  readonly translator: Translator
  readonly theorems: Theorems
  readonly types: ReadonlyMap<string, Type>
  /** Each variable as a function of the logic. */
  readonly state: State
  readonly initial: readonly Step[]
  readonly steps: readonly Step[]
  readonly invariant: readonly Conjunct[]
  readonly consequences: readonly Conjunct[]
  /** The formulas of the last theorem. */
  readonly promises: readonly Conjunct[]
  /** The assumptions about constants, and the order of numbers. */
  readonly assumptions: readonly Formula[]
}

/** A formula to prove. */
export type Obligation = {
  /** The step that must preserve the conjunct. Null if the conjunct must follow from the invariant. */
  readonly step: Step | null
  readonly conjunct: Conjunct
  readonly goal: Formula
}

/** Divides a formula at its named parts. */
const conjunctsIn = (resolution: Resolution, expr: Expr, name: string): readonly Conjunct[] => {
  const node = withoutParentheses(expr)
  const symbol = symbolOf(resolution, node)
  const defined = definedAs(resolution, node)
  const isNamed = symbol?.kind === "definition" && defined !== null
  const body = withoutParentheses(defined ?? node)
  const ownName = isNamed ? symbol.name : name
  const items = body.kind === "and" ? body.items : []
  return items.some((item) => symbolOf(resolution, item)?.kind === "definition")
    ? items.flatMap((item) => conjunctsIn(resolution, item, ownName))
    : [{ name: ownName, at: isNamed ? symbol.at : node.at, expr: node }]
}

/** The rules for the order of a set of numbers. */
const orderRules = (translator: Translator, sort: string, hasZero: boolean): readonly Formula[] => {
  const [a, b, c] = [translator.variable("a", sort), translator.variable("b", sort), translator.variable("c", sort)]
  const atMost = (x: Formula, y: Formula): Call => call(orderOf(sort), [x, y], "Bool")
  const rule = (variables: readonly Call[], body: Formula, pattern: readonly Formula[]): Formula => ({
    kind: "all",
    variables,
    body,
    patterns: [pattern],
  })
  const zero = zeroOf(sort)
  return [
    rule([a], atMost(a, a), [atMost(a, a)]),
    rule([a, b], implies(and([atMost(a, b), atMost(b, a)]), { kind: "equal", left: a, right: b }), [atMost(a, b), atMost(b, a)]),
    rule([a, b, c], implies(and([atMost(a, b), atMost(b, c)]), atMost(a, c)), [atMost(a, b), atMost(b, c)]),
    rule([a, b], or([atMost(a, b), atMost(b, a)]), [atMost(a, b)]),
    ...(hasZero ? [rule([a], atMost(zero, a), [atMost(zero, a)])] : []),
  ]
}

/** Reads the root module of a specification. */
export const readTheory = (spec: ResolvedSpec): Theory => {
  const theorems = findTheorems(spec)
  const kept = unchanged(spec.resolution, theorems.subscript)
  const free = spec.root.variables.find(({ name }) => !kept.includes(name))
  if (free !== undefined)
    throw wrong(theorems.subscript.at, `${free.name} can change in steps outside of Next`, "Name all variables in [][Next]_vars.")
  const constants = readConstants(spec)
  const types = readVariables(spec, constants.sorts, theorems.invariants)
  const translator = new Translator(spec, constants)
  const state: State = new Map([...types].map(([name, type]) => [name, symbolic(name, type)]))
  const outside: Scope = { state: new Map(), next: null, names: new Map() }
  const conjuncts = (formulas: readonly Expr[]): readonly Conjunct[] =>
    formulas.flatMap((formula) => conjunctsIn(spec.resolution, formula, `the formula in line ${formula.at.line}`))
  return {
    translator,
    theorems,
    types,
    state,
    initial: readSteps({ translator, types, isAction: false }, theorems.init, new Map()),
    steps: readSteps({ translator, types, isAction: true }, theorems.next, state),
    invariant: conjuncts(theorems.invariants),
    consequences: conjuncts(theorems.consequences),
    promises: conjuncts(theorems.consequences.length === 0 ? theorems.invariants : theorems.consequences.slice(-1)),
    assumptions: [
      ...constants.facts.map((expr) => translator.formula(expr, outside)).filter(({ kind }) => kind !== "true"),
      ...[...constants.sorts].flatMap(([sort, { isOrdered, hasZero }]) => (isOrdered ? orderRules(translator, sort, hasZero) : [])),
    ],
  }
}

/** The formula of a conjunct in a state. */
export const formulaIn = ({ translator }: Theory, { expr }: Conjunct, state: State, named?: Scope["named"]): Formula =>
  translator.formula(expr, { state, next: null, names: new Map(), ...(named === undefined ? {} : { named }) })

const variablesIn = (formula: Formula, known: State, found: Set<string> = new Set()): ReadonlySet<string> => {
  if (formula.kind === "call" && known.has(formula.name)) found.add(formula.name)
  for (const part of partsOf(formula)) variablesIn(part, known, found)
  return found
}

const termsOf = (values: readonly Value[]): readonly Formula[] | null => {
  const terms = values.flatMap((value) => (value.kind === "element" ? [value.term] : []))
  return terms.length === values.length ? terms : null
}

/** The obligations of a module as text for the solver. */
export type Problem = {
  readonly obligations: readonly Obligation[]
  /** The text for some obligations. `lemmas` are already proved for the same steps. The solver answers `unsat` for each proved one. */
  readonly text: (obligations: readonly Obligation[], lemmas: readonly Obligation[]) => string
}

/** Lists the obligations. With `hasRelations`, the solver gets some definitions as relations with a name. */
export const problemOf = (theory: Theory, hasRelations: boolean): Problem => {
  const { translator, state, invariant, consequences, initial, steps } = theory
  // The invariant uses some definitions often, such as "a quorum has acknowledged this". The solver gets them as relations with a name, and looks at
  // their bodies only for the objects of the goal.
  const relations = new Map<DefinitionSymbol, readonly string[]>()
  const sortsOf = (values: readonly Value[]): readonly string[] => values.flatMap((value) => (value.kind === "element" ? [value.sort] : []))
  /** True if the relation of this definition has other arguments. */
  const isOther = (definition: DefinitionSymbol, values: readonly Value[]): boolean =>
    (relations.get(definition) ?? sortsOf(values)).join() !== sortsOf(values).join()
  /** Two modules can have different definitions with the same name. */
  const nameOf = (definition: DefinitionSymbol): string => `${definition.name} of ${definition.module.name}:${definition.at.line}`
  const asRelation: Scope["named"] = (definition, values) => {
    const { params, body } = definition
    const terms = termsOf(values)
    const inner = body === null ? null : withoutParentheses(body.expr)
    // A definition in a LET can use names that are bound around it.
    if (!hasRelations || definition.inLet || params.length === 0 || terms === null || isOther(definition, values)) return null
    if (inner?.kind !== "quantifier" || inner.quantifier !== "forall") return null
    relations.set(definition, sortsOf(values))
    return call(nameOf(definition), terms, "Bool")
  }
  const markOfRelation = (name: string, terms: readonly Formula[]): Call => call(`seen ${name}`, terms, "Bool")
  const withMarks: Scope["named"] = (definition, values, body) => {
    const terms = termsOf(values)
    return terms === null || !relations.has(definition) || isOther(definition, values)
      ? null
      : { kind: "marked", mark: markOfRelation(nameOf(definition), terms), body: body() }
  }
  const inductive = invariant.flatMap((conjunct) => factsOf(formulaIn(theory, conjunct, state, asRelation)))
  const definitions = [...relations].flatMap(([definition, sorts]): readonly Formula[] => {
    const variables = sorts.map((sort, index) => translator.variable(definition.params[index]?.name ?? "", sort))
    const relation = call(nameOf(definition), variables, "Bool")
    const seen = markOfRelation(nameOf(definition), variables)
    const scope = definition.params.reduce<Scope>(
      (outer, param, index) => {
        const term = variables[index]
        return term === undefined ? outer : withName(outer, param, element(term, term.sort))
      },
      { state, next: null, names: new Map() },
    )
    const body = definition.body === null ? relation : translator.formula(definition.body.expr, scope)
    const both = and([implies(relation, withPatterns(body, true)), implies(withPatterns(body, false), relation)])
    return [
      { kind: "all", variables, body: seen, patterns: [[relation]] },
      { kind: "all", variables, body: both, patterns: [[seen]] },
    ]
  })
  const constants = [...translator.constants.signatures].flatMap(([name, { args, range }]) =>
    args.length === 0 && range.kind === "element" ? [markOf(call(name, [], range.sort))] : [],
  )
  const zeros = [...translator.constants.sorts].flatMap(([sort, { hasZero }]) => (hasZero ? [markOf(zeroOf(sort))] : []))
  const background = [...theory.assumptions.flatMap(factsOf), ...constants, ...zeros, ...definitions]

  const partsIn = (formula: Formula): readonly Formula[] =>
    formula.kind === "and" ? formula.items.flatMap(partsIn) : formula.kind === "true" ? [] : [formula]
  const goals = (conjuncts: readonly Conjunct[], step: Step | null): readonly Obligation[] =>
    conjuncts.flatMap((conjunct) => {
      const read = variablesIn(formulaIn(theory, conjunct, state), state)
      // A step preserves every conjunct whose variables it does not change. Init has no state before it.
      const isSame = step !== null && !initial.includes(step) && [...read].every((name) => step.next.get(name) === state.get(name))
      return isSame ? [] : partsIn(formulaIn(theory, conjunct, step?.next ?? state, withMarks)).map((goal) => ({ step, conjunct, goal }))
    })
  const obligations = [
    ...initial.flatMap((step) => goals(invariant, step)),
    ...steps.flatMap((step) => goals(invariant, step)),
    ...goals(consequences, null),
  ]

  /**
   * True if a lemma helps to prove an obligation. A consequence of the invariant holds before each step, and can use the consequences above it. Other
   * lemmas are about the same step.
   */
  const isKnown = (lemma: Obligation, { step, ...own }: Obligation): boolean => {
    if (lemma.step !== null) return lemma.step === step
    if (step !== null) return !initial.includes(step)
    return consequences.indexOf(lemma.conjunct) < consequences.indexOf(own.conjunct)
  }

  const assert = (formula: Formula): string => `(assert ${textOf(formula)})`
  const text = (chosen: readonly Obligation[], lemmas: readonly Obligation[]): string => {
    const checks = chosen.map((obligation) => {
      const { step, goal } = obligation
      return [
        ...(step === null || !initial.includes(step) ? inductive : []),
        ...(step === null ? [] : [...factsOf(step.condition), ...step.parameters.map(markOf)]),
        ...lemmas.filter((lemma) => isKnown(lemma, obligation)).flatMap((lemma) => factsOf(unmarked(lemma.goal))),
        withPatterns(not(goal), true),
      ]
    })
    return [
      ...[...translator.constants.sorts.keys()].map((sort) => `(declare-sort |.${sort}| 0)`),
      ...declarations([...background, ...checks.flat()]),
      ...background.map(assert),
      ...checks.flatMap((formulas) => ["(push)", ...formulas.map(assert), "(check-sat)", "(pop)"]),
    ].join("\n")
  }
  return { obligations, text }
}
