// Resolves the names in expressions: assigns a symbol to each use of a name and to each name that an expression binds, and checks all
// arities.
import type { SourceLocation } from "../error.ts"
import { formatLocation, TlaError } from "../error.ts"
import { counted } from "../plural.ts"
import type { Argument, Bound, Expr, ExprOf, InstanceStep, Lambda, PartStep } from "../syntax/ast.ts"
import { builtinArity } from "./builtin.ts"
import { withoutParentheses } from "./nodes.ts"
import { Parts } from "./parts.ts"
import type { Resolution } from "./resolution.ts"
import { nearest } from "./nearest.ts"
import { direct, Scope } from "./scope.ts"
import type { BoundSymbol, InstanceSymbol, ModuleScope, ParameterSymbol, Reference, ScopeEntry } from "./symbol.ts"

export { withoutParentheses } from "./nodes.ts"

/**
 * Resolves the definitions of a LET into `scope`. The module resolver provides this function, because that resolver also handles all other
 * definitions and instances.
 */
export type LetResolver = (node: ExprOf<"let">, scope: Scope) => void

/** Resolves the expressions of one specification into one `Resolution`. */
export class ExpressionResolver {
  readonly #resolution: Resolution
  readonly #resolveLet: LetResolver
  readonly #parts: Parts
  readonly #module: () => ModuleScope
  /** The locations of the names that the current module declares or defines, to recognise a name that is used before its definition. */
  unitsByName: ReadonlyMap<string, SourceLocation> = new Map()

  /** `module` returns the module that is being resolved. */
  constructor(resolution: Resolution, resolveLet: LetResolver, module: () => ModuleScope) {
    this.#resolution = resolution
    this.#parts = new Parts(resolution)
    this.#module = module
    this.#resolveLet = resolveLet
  }

  /** Resolves all names in `expr`, which must be a value or a formula. */
  expression(expr: Expr, scope: Scope): void {
    switch (expr.kind) {
      case "number":
      case "string":
      case "boolean":
      case "previous":
        return
      case "name":
        return this.#name(expr, scope, 0)
      case "apply":
        return this.#apply(expr, scope)
      case "and":
      case "or":
        return this.#all(expr.items, scope)
      case "quantifier":
        return this.expression(expr.body, this.bounds(expr.bounds, scope))
      case "temporalQuantifier": {
        const inner = new Scope(scope)
        for (const name of expr.names) inner.declare(name.name, direct({ kind: "bound", name: name.name, arity: 0, at: name.at }), name.at)
        return this.expression(expr.body, inner)
      }
      case "choose":
        return this.expression(expr.body, this.bounds([expr.bound], scope))
      case "setEnumeration":
        return this.#all(expr.elements, scope)
      case "setFilter":
        return this.expression(expr.predicate, this.bounds([expr.bound], scope))
      case "setMap":
      case "functionLiteral":
        return this.expression(expr.body, this.bounds(expr.bounds, scope))
      case "functionSet":
        return this.#all([expr.domain, expr.range], scope)
      case "functionApplication":
        return this.#all([expr.function, ...expr.args], scope)
      case "record":
      case "recordSet":
        rejectDuplicates(expr.fields, "field")
        return this.#all(
          expr.fields.map((field) => field.value),
          scope,
        )
      case "field":
        return this.expression(expr.record, scope)
      case "tuple":
        return this.#all(expr.elements, scope)
      case "product":
        return this.#all(expr.factors, scope)
      case "except":
        this.expression(expr.base, scope)
        for (const update of expr.updates) {
          for (const step of update.path) if (step.kind === "index") this.#all(step.args, scope)
          this.expression(update.value, scope)
        }
        return
      case "if":
        return this.#all([expr.condition, expr.then, expr.else], scope)
      case "case":
        for (const arm of expr.arms) this.#all([arm.condition, arm.value], scope)
        if (expr.other !== null) this.expression(expr.other, scope)
        return
      case "let": {
        const inner = new Scope(scope)
        this.#resolveLet(expr, inner)
        return this.expression(expr.body, inner)
      }
      case "actionSubscript":
      case "fairness":
        return this.#all([expr.action, expr.subscript], scope)
      case "parentheses":
      case "label":
        return this.expression(expr.body, scope)
    }
  }

  #all(exprs: readonly Expr[], scope: Scope): void {
    for (const expr of exprs) this.expression(expr, scope)
  }

  /**
   * Declares the names of `bounds` in a new scope, and returns this scope. As TLA+ requires, the sets of the bounds cannot use these names.
   */
  bounds(bounds: readonly Bound[], scope: Scope): Scope {
    const inner = new Scope(scope)
    for (const bound of bounds) {
      if (bound.set !== null) this.expression(bound.set, scope)
    }
    for (const bound of bounds) {
      const symbols = bound.names.map((name): BoundSymbol => ({ kind: "bound", name: name.name, arity: 0, at: name.at }))
      for (const symbol of symbols) inner.declare(symbol.name, direct(symbol), symbol.at)
      this.#resolution.setBound(bound, symbols)
    }
    return inner
  }

  #apply(expr: ExprOf<"apply">, scope: Scope): void {
    const builtin = expr.path.length === 0 ? builtinArity.get(expr.name) : undefined
    if (builtin !== undefined) {
      this.#checkCount(expr.name, expr.args.length, builtin, expr.nameAt)
      for (const arg of expr.args) this.argument(arg, 0, scope)
      return
    }
    const reference = this.#find(expr, expr.nameAt, scope)
    this.#resolution.setReference(expr, reference)
    const arities = parameterArities(reference)
    if (arities === null) throw notAnOperator(expr.name, reference, expr.nameAt)
    this.#checkCount(expr.name, expr.args.length, arities.length, expr.nameAt)
    expr.args.forEach((arg, i) => this.argument(arg, arities[i] ?? 0, scope))
  }

  /** Resolves an argument for a parameter of this arity: a value, or an operator with that many arguments. */
  argument(arg: Argument, arity: number, scope: Scope): void {
    if (arg.kind === "lambda") {
      if (arity === 0) throw new TlaError("semantic", "a LAMBDA is used where a value is expected", arg.at)
      if (arg.params.length !== arity) {
        throw new TlaError(
          "semantic",
          `this LAMBDA takes ${count(arg.params.length, "argument")}, but an operator with ${count(arity, "argument")} is expected here`,
          arg.at,
        )
      }
      return this.#lambda(arg, scope)
    }
    if (arity === 0) return this.expression(arg, scope)
    const name = withoutParentheses(arg)
    if (name.kind !== "name")
      throw new TlaError(
        "semantic",
        `an operator with ${count(arity, "argument")} is expected here`,
        arg.at,
        "Give the name of an operator, or a LAMBDA.",
      )
    this.#name(name, scope, arity)
  }

  #lambda(lambda: Lambda, scope: Scope): void {
    const inner = new Scope(scope)
    const params = lambda.params.map((param): ParameterSymbol => ({ kind: "parameter", name: param.name, arity: 0, at: param.at }))
    for (const param of params) inner.declare(param.name, direct(param), param.at)
    this.#resolution.setLambda(lambda, params)
    this.expression(lambda.body, inner)
  }

  #name(expr: ExprOf<"name">, scope: Scope, wantedArity: number): void {
    if (wantedArity > 0 && expr.path.length === 0 && builtinArity.get(expr.name) === wantedArity) return
    const reference = this.#find(expr, expr.at, scope)
    this.#resolution.setReference(expr, reference)
    const arities = parameterArities(reference)
    if (arities === null) throw notAnOperator(expr.name, reference, expr.at)
    if (arities.length === wantedArity) return
    const has = `'${expr.name}' takes ${count(arities.length, "argument")}`
    const wanted = wantedArity === 0 ? "is used without any" : `an operator with ${count(wantedArity, "argument")} is expected here`
    throw new TlaError("semantic", `${has}, but ${wanted}`, expr.at)
  }

  #find(expr: ExprOf<"apply" | "name">, at: SourceLocation, scope: Scope): Reference {
    const through: { instance: InstanceSymbol["instance"]; args: readonly Argument[] }[] = []
    const parts = expr.parts ?? []
    let lookup = (name: string): ScopeEntry | null => scope.lookup(name)
    let names: () => Iterable<string> = () => scope.names()
    let owner: string | null = null
    for (const [i, step] of expr.path.entries()) {
      const entry = lookup(step.name)
      if (entry === null) throw this.#unknown(step.name, owner, names(), step.at)
      const { symbol } = entry.reference
      if (symbol.kind === "definition" && step.args.length === 0) {
        // The names after a definition are labels in it.
        const labels = [...expr.path.slice(i + 1), { name: expr.name, at }].map((label): PartStep => ({ kind: "label", ...label }))
        return this.#part(through, entry.reference, [...labels, ...parts])
      }
      if (symbol.kind !== "instance")
        throw new TlaError(
          "semantic",
          `'${step.name}' is not an instance of a module`,
          step.at,
          `Define it as ${step.name} == INSTANCE … to use ${step.name}!….`,
        )
      this.#checkCount(step.name, step.args.length, symbol.instance.params.length, step.at)
      this.#instanceArguments(step, symbol, scope)
      through.push(...entry.reference.through, { instance: symbol.instance, args: step.args })
      const { entries, name } = symbol.instance.module
      lookup = (inner) => visible(entries.get(inner))
      names = () => entries.keys()
      owner = name
    }
    const entry = lookup(expr.name)
    if (entry === null) throw this.#unknown(expr.name, owner, names(), at)
    return this.#part(through, entry.reference, parts)
  }

  /** The reference through some instances, or to a part of the definition that it leads to. */
  #part(through: Reference["through"], reference: Reference, parts: readonly PartStep[]): Reference {
    const all = { through: [...through, ...reference.through], symbol: reference.symbol }
    const [first] = parts
    if (first === undefined) return all
    if (all.symbol.kind !== "definition" && all.symbol.kind !== "fact")
      throw new TlaError("semantic", `'${all.symbol.name}' has no definition whose parts could be named`, first.at)
    return { ...all, symbol: this.#parts.definition(all.symbol, parts, this.#module()) }
  }

  #instanceArguments(step: InstanceStep, symbol: InstanceSymbol, scope: Scope): void {
    step.args.forEach((arg, i) => this.argument(arg, symbol.instance.params[i]?.arity ?? 0, scope))
  }

  #unknown(name: string, owner: string | null, names: Iterable<string>, at: SourceLocation): TlaError {
    const guess = nearest(name, names)
    if (owner !== null) {
      return new TlaError(
        "semantic",
        `module '${owner}' has no operator '${name}' that other modules can use`,
        at,
        guess === null ? null : `Did you mean '${guess}'?`,
      )
    }
    return new TlaError(
      "semantic",
      `unknown operator or name '${name}'`,
      at,
      this.#laterHint(name, at) ?? (guess !== null ? `Did you mean '${guess}'?` : defineFirst),
    )
  }

  #laterHint(name: string, at: SourceLocation): string | null {
    const unit = this.unitsByName.get(name)
    if (unit === undefined) return null
    const isInside = at.line >= unit.line && at.line <= unit.endLine
    return isInside
      ? `A definition that uses itself needs a declaration before it, such as RECURSIVE ${name}(_).`
      : `It is defined further down, at ${formatLocation(unit)}; a definition must come before its use.`
  }

  #checkCount(name: string, given: number, wanted: number, at: SourceLocation): void {
    if (given === wanted) return
    throw new TlaError(
      "semantic",
      `'${name}' takes ${count(wanted, "argument")}, but ${given === 0 ? "none is" : given === 1 ? "1 is" : `${given} are`} given`,
      at,
    )
  }
}

const defineFirst = "Declare or define it before this use, or EXTEND the module that does."

const visible = (entry: ScopeEntry | undefined): ScopeEntry | null => (entry === undefined || entry.local ? null : entry)

const count = (n: number, noun: string): string => (n === 0 ? `no ${noun}s` : counted(n, noun))

const notAnOperator = (name: string, reference: Reference, at: SourceLocation): TlaError =>
  reference.symbol.kind === "instance"
    ? new TlaError("semantic", `'${name}' is an instance of a module, not an operator`, at, `Write ${name}!Operator.`)
    : new TlaError("semantic", `'${name}' names a theorem that cannot be evaluated, such as an ASSUME/PROVE statement`, at)

/** The arity of each parameter of the referenced symbol. Null for an instance, and for a theorem that cannot be evaluated. */
const parameterArities = ({ symbol }: Reference): readonly number[] | null => {
  switch (symbol.kind) {
    case "variable":
    case "bound":
    case "primitive":
      return []
    case "constant":
    case "parameter":
      return Array.from({ length: symbol.arity }, () => 0)
    case "library":
      return symbol.operator.params
    case "definition":
      return symbol.params.map((param) => param.arity)
    case "fact":
      return symbol.expr === null ? null : []
    case "instance":
      return null
  }
}

/** Throws an error if two entries have the same name. */
export const rejectDuplicates = (items: readonly { readonly name: string; readonly at: SourceLocation }[], what: string): void => {
  const seen = new Set<string>()
  for (const item of items) {
    if (seen.has(item.name)) throw new TlaError("semantic", `the ${what} '${item.name}' is given twice`, item.at)
    seen.add(item.name)
  }
}
