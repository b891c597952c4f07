// Selects the formulas to compile: the behaviour, invariants, properties and other definitions that the configuration names.
import type { Config, Warning } from "../config.ts"
import { formatLocation, TlaError } from "../error.ts"
import type { SourceLocation } from "../error.ts"
import { Environment } from "../compile/environment.ts"
import type { InstanceFrame, Mode } from "../compile/environment.ts"
import type { Entries, Formula } from "../compile/program.ts"
import type { Linker } from "../compile/references.ts"
import type { UsageAnalysis } from "../compile/usage.ts"
import { partsOf } from "../explore/properties.ts"
import { Translator } from "../liveness/template.ts"
import type { Template, TemporalRoles } from "../liveness/template.ts"
import type { ResolvedSpec } from "../resolve/resolution.ts"
import type { DefinitionSymbol } from "../resolve/symbol.ts"
import type { Expr, Identifier } from "../syntax/ast.ts"
import { definitionNamed, replacementNamed } from "./binding.ts"
import { checkLevels } from "./levels.ts"
import { weakInvariant, weakLiveness, weakProperty, weakSubscript } from "./weak-checks.ts"

/** The JavaScript variables that each kind of formula reads and assigns (see `Mode`). */
const modes = {
  constant: { current: "v", next: null, building: null },
  /** State predicates are evaluated in the next state, which the search has just generated. */
  state: { current: "n", next: null, building: null },
  step: { current: "v", next: "n", building: null },
  init: { current: "n", next: null, building: "n" },
  next: { current: "v", next: "n", building: "n" },
} satisfies Record<string, Mode>

export type ModeName = keyof typeof modes

/** Creates a formula from an expression of the root module. `mode` is the kind of the formula. */
export const formulaIn = (frame: InstanceFrame, expr: Expr, mode: ModeName): Formula => ({
  expr,
  env: new Environment(frame, modes[mode], modes[mode].building === null ? null : new Set()),
})

/** Creates formulas, and analyses the names and variables in them. */
export type FormulaBuilder = {
  readonly formula: (expr: Expr, mode: ModeName) => Formula
  readonly linker: Linker
  readonly usage: UsageAnalysis
}

/**
 * The keys of the compiled formulas, by their role in the configuration. A key has the form `kind:name`. A property can consist of several
 * formulas, so its keys also have a suffix. `initially` contains the keys of formulas for initial states, `always` for all states, and
 * `steps` for steps.
 */
export type Roles = {
  readonly assumptions: readonly { readonly name: string; readonly at: SourceLocation }[]
  readonly invariants: readonly string[]
  readonly constraints: readonly string[]
  readonly actionConstraints: readonly string[]
  readonly initially: readonly string[]
  readonly always: readonly string[]
  readonly steps: readonly string[]
  readonly view: string | null
  readonly symmetry: string | null
  readonly alias: string | null
  readonly postconditions: readonly string[]
  /** The formulas of the liveness check; null if no property needs this check. */
  readonly temporal: TemporalRoles | null
}

/** The formulas of a configuration. */
export type SelectedFormulas = { readonly entries: Entries; readonly roles: Roles; readonly warnings: readonly Warning[] }

/** Finds every formula that the configuration names. Fails if one is missing or has the wrong level. */
export const selectFormulas = (spec: ResolvedSpec, config: Config, builder: FormulaBuilder): SelectedFormulas => {
  const { formula, usage } = builder
  const { env } = formula({ kind: "boolean", value: true, at: spec.root.module.at }, "step")
  checkLevels(spec, usage, env)
  checkOverrides(spec, config, usage, env)
  const values = new Map<string, Formula>()
  const predicate = (identifier: Identifier, what: string, mode: PredicateMode): string => {
    const key = `${what}:${identifier.name}`
    values.set(key, predicateNamed(spec, builder, identifier, what, mode))
    return key
  }
  const optional = (identifier: Identifier | null, what: string, mode: PredicateMode): string | null =>
    identifier === null ? null : predicate(identifier, what, mode)
  const { actions, fairness, step } = behaviorOf(spec, config, builder)
  // Like TLC, does not evaluate an AXIOM. It often refers to infinite sets.
  const evaluated = spec.root.assumptions.filter(({ isAxiom }) => !isAxiom)
  const assumptions = evaluated.map(({ expr }, i) => {
    values.set(`assumption:${i}`, formula(expr, "constant"))
    return { name: `assumption:${i}`, at: expr.at }
  })
  const properties = { initially: [] as string[], always: [] as string[], step: [] as string[] }
  const temporal: { readonly name: string; readonly formula: Formula }[] = []
  const warnings: Warning[] = step === null ? [] : [...weakSubscript(config, step, builder)]
  for (const property of config.properties) {
    const parts = partsOf(formula(bodyOf(spec, property, "property"), "step"), builder.linker, usage)
    warnings.push(...weakProperty(property, parts, fairness, builder))
    for (const part of parts) {
      if (part.kind === "temporal") {
        temporal.push({ name: property.name, formula: part.formula })
        continue
      }
      const keys = properties[part.kind]
      const key = `property:${property.name}:${part.kind}:${keys.length}`
      const inMode = part.kind === "step" ? part.formula.env : part.formula.env.withMode(modes.state)
      values.set(key, { ...part.formula, env: inMode.withAssigned(null) })
      keys.push(key)
    }
  }
  const roles: Roles = {
    assumptions,
    invariants: config.invariants.map((each) => predicate(each, "invariant", "state")),
    constraints: config.constraints.map((each) => predicate(each, "constraint", "state")),
    actionConstraints: config.actionConstraints.map((each) => predicate(each, "action constraint", "step")),
    initially: properties.initially,
    always: properties.always,
    steps: properties.step,
    view: optional(config.view, "view", "state"),
    symmetry: optional(config.symmetry, "symmetry set", "constant"),
    alias: optional(config.alias, "alias", "step"),
    postconditions: config.postconditions.map((each) => predicate(each, "postcondition", "constant")),
    temporal: temporal.length === 0 ? null : temporalRoles(fairness, temporal, builder, values),
  }
  if (temporal.length > 0) warnings.push(...weakLiveness(config))
  for (const invariant of config.invariants) {
    const found = values.get(`invariant:${invariant.name}`)
    if (found !== undefined) warnings.push(...weakInvariant(invariant, found, builder))
  }
  return { entries: { actions, values }, roles, warnings }
}

/** Translates the fairness and the temporal properties, and adds their predicates to `values`. */
const temporalRoles = (
  fairness: readonly Formula[],
  properties: readonly { readonly name: string; readonly formula: Formula }[],
  { linker, usage }: FormulaBuilder,
  values: Map<string, Formula>,
): TemporalRoles => {
  const translator = new Translator(linker, usage, (formula) => {
    const key = `temporal:${values.size}`
    values.set(key, formula)
    return key
  })
  const inStep = (env: Environment): Environment => env.withMode(modes.step).withAssigned(null)
  const translate = ({ expr, env, forAll = [] }: Formula): Template =>
    translator.translate({
      expr,
      env: inStep(env),
      forAll: forAll.map(({ values: set, names }) => ({ values: { ...set, env: inStep(set.env) }, names })),
    })
  return { fairness: fairness.map(translate), properties: properties.map(({ name, formula }) => ({ name, formula: translate(formula) })) }
}

type PredicateMode = "state" | "step" | "constant"

/** A reference to a definition that the configuration names. */
const bodyOf = (spec: ResolvedSpec, identifier: Identifier, what: string): Expr => {
  const symbol = definitionNamed(spec, identifier)
  if (symbol.params.length === 0) return referenceTo(symbol, spec)
  throw new TlaError(
    "config",
    `the ${what} '${identifier.name}' takes arguments (${formatLocation(symbol.at)})`,
    identifier.at,
    "Name a definition without parameters.",
  )
}

const predicateNamed = (
  spec: ResolvedSpec,
  { formula, usage }: FormulaBuilder,
  identifier: Identifier,
  what: string,
  mode: PredicateMode,
): Formula => {
  const found = formula(bodyOf(spec, identifier, what), mode)
  const { temporal, current, next } = usage.of(found.expr, found.env)
  const where = `It is defined at ${formatLocation(definitionNamed(spec, identifier).at)}`
  if (mode === "constant" && current !== 0n)
    throw new TlaError(
      "config",
      `the ${what} '${identifier.name}' refers to variables`,
      identifier.at,
      `${where}; it can refer to constants only.`,
    )
  if (!temporal && (mode === "step" || next === 0n)) return found
  const advice =
    mode === "step"
      ? "it can refer to one step only"
      : what === "invariant"
        ? "give it under PROPERTY"
        : what === "constraint" && !temporal
          ? "give it under ACTION_CONSTRAINT"
          : "it can refer to one state only"
  throw new TlaError(
    "config",
    `the ${what} '${identifier.name}' contains ${temporal ? "temporal operators" : "primes"}`,
    identifier.at,
    `${where}; ${advice}.`,
  )
}

/**
 * The behaviour of a specification: the actions `Init` and `Next`, and the conjuncts that describe fairness. There are no actions if the
 * configuration names no behaviour. `step` is the conjunct `[Next]_vars` of a SPECIFICATION.
 */
type Behavior = { readonly actions: ReadonlyMap<string, Formula>; readonly fairness: readonly Formula[]; readonly step: Formula | null }

/** The behaviour, from SPECIFICATION or from INIT and NEXT. */
export const behaviorOf = (spec: ResolvedSpec, config: Config, builder: FormulaBuilder): Behavior => {
  const { specification, init, next } = config
  if (specification !== null) return specificationBehavior(spec, specification, builder)
  if (init === null && next === null) return { actions: new Map(), fairness: [], step: null }
  if (init === null || next === null) {
    throw new TlaError(
      "config",
      init === null ? "NEXT is given without INIT" : "INIT is given without NEXT",
      (init ?? next)?.at ?? null,
      "Give both, or a SPECIFICATION.",
    )
  }
  const initial = builder.formula(bodyOf(spec, init, "initial predicate"), "init")
  if (builder.usage.of(initial.expr, initial.env).next !== 0n) throw primedInit(definitionNamed(spec, init).at)
  const relation = builder.formula(bodyOf(spec, next, "next-state relation"), "next")
  return {
    actions: new Map([
      ["Init", initial],
      ["Next", relation],
    ]),
    fairness: [],
    step: null,
  }
}

const specificationBehavior = (spec: ResolvedSpec, specification: Identifier, { formula, linker, usage }: FormulaBuilder): Behavior => {
  const found = partsOf(formula(bodyOf(spec, specification, "specification"), "next"), linker, usage)
  const initial = found.flatMap((part) => (part.kind === "initially" ? [part.formula] : []))
  const steps = found.flatMap((part) => (part.kind === "step" ? [part.formula] : []))
  const [first] = initial
  const [step] = steps
  const wrong = (what: string): TlaError =>
    new TlaError(
      "config",
      `the specification '${specification.name}' has ${what}`,
      specification.at,
      "It should have the form Init /\\ [][Next]_vars.",
    )
  if (first === undefined) throw wrong("no initial predicate")
  if (step === undefined) throw wrong("no next-state relation")
  if (steps.length > 1) throw wrong("several next-state relations")
  if (found.some(({ kind }) => kind === "always")) throw wrong("a conjunct []P, which restricts the states")
  if (initial.some(({ env }) => env.frame !== first.env.frame)) throw wrong("initial predicates of several instances")
  for (const { expr, env } of initial) if (usage.of(expr, env).next !== 0n) throw primedInit(expr.at)
  const all: Expr = { kind: "and", items: initial.map(({ expr }) => expr), bulleted: false, at: first.expr.at }
  // `[Next]_vars` also allows steps that change no variable. They lead to no new states, so the search uses only `Next`.
  const action = step.expr.kind === "actionSubscript" ? step.expr.action : step.expr
  return {
    actions: new Map([
      ["Init", { expr: initial.length === 1 ? first.expr : all, env: first.env.withMode(modes.init).withAssigned(new Set()) }],
      ["Next", { expr: action, env: step.env }],
    ]),
    fairness: found.flatMap((part) => (part.kind === "temporal" ? [part.formula] : [])),
    step,
  }
}

const primedInit = (at: SourceLocation): TlaError =>
  new TlaError(
    "semantic",
    "the initial predicate has primes",
    at,
    "It describes the first state, before any step; write x = … without a prime.",
  )

/**
 * Checks that constants are not replaced by definitions that depend on variables, because a constant has the same value in every
 * state. Like TLC, allows any replacement for constants that take arguments.
 */
const checkOverrides = (spec: ResolvedSpec, config: Config, usage: UsageAnalysis, env: Environment): void => {
  for (const { name, at, definition, module } of config.overrides) {
    const symbol = spec.root.entries.get(name)?.reference.symbol
    if (module !== null || symbol?.kind !== "constant" || symbol.arity > 0) continue
    const { current, next, temporal } = usage.of(referenceTo(replacementNamed(spec, { name: definition, at }), spec), env)
    if (current === 0n && next === 0n && !temporal) continue
    throw new TlaError(
      "config",
      `the constant '${name}' is replaced by '${definition}', which refers to variables`,
      at,
      "Replace a constant by a definition without variables.",
    )
  }
}

/** Creates a reference to a definition of the root module, as if its name occurred in the specification. */
export const referenceTo = (symbol: DefinitionSymbol, spec: ResolvedSpec): Expr => {
  const node: Expr = { kind: "name", name: symbol.name, path: [], at: symbol.at }
  spec.resolution.setReference(node, spec.root.entries.get(symbol.name)?.reference ?? { through: [], symbol })
  return node
}
