// Translates the temporal formulas of a specification. The result is a template: its predicates are compiled functions, and its quantifiers
// are expanded only when a check begins, because the sets can depend on the values of constants.
import { TlaError } from "../error.ts"
import type { SourceLocation } from "../error.ts"
import type { Environment, InstanceFrame } from "../compile/environment.ts"
import type { Formula } from "../compile/program.ts"
import { quantify } from "../compile/quantifier.ts"
import type { Linker } from "../compile/references.ts"
import { argumentLocal, bindLet } from "../compile/references.ts"
import type { Target } from "../compile/references.ts"
import { isConstant } from "../compile/usage-flags.ts"
import type { UsageAnalysis } from "../compile/usage.ts"
import { withoutParentheses } from "../resolve/expressions.ts"
import type { DefinitionSymbol } from "../resolve/symbol.ts"
import type { Argument, Expr, ExprOf } from "../syntax/ast.ts"

/**
 * A predicate of a state, or of a step (`isAction`). `key` names its function in the program. The arguments of this function are the values
 * that the surrounding quantifiers bind. `changes` is true for `<<A>>_v`, which is false for every step that changes no variable.
 */
export type PredicateTemplate = {
  readonly kind: "predicate"
  readonly key: string
  readonly isAction: boolean
  readonly changes: boolean
  readonly at: SourceLocation
}

/** A temporal formula with quantifiers. `key` in a quantifier is the function that returns the set of tuples to bind. */
export type Template =
  | PredicateTemplate
  | { readonly kind: "constant"; readonly key: string }
  | { readonly kind: "fairness"; readonly strong: boolean; readonly enabled: PredicateTemplate; readonly taken: PredicateTemplate }
  | { readonly kind: "not" | "always" | "eventually"; readonly body: Template }
  | { readonly kind: "and" | "or"; readonly items: readonly Template[] }
  | BindingTemplate

/** A quantifier, or with `call` the call of a recursive operator, which binds its arguments like a quantifier over one tuple. */
export type BindingTemplate = {
  readonly kind: "forall" | "exists"
  readonly key: string
  readonly count: number
  readonly body: Template
  readonly call?: Call
}

/** `key` then names the function that returns the arguments. The operator's body takes the first `outer` bound values, and then these. */
export type Call = { readonly name: string; readonly outer: number; readonly at: SourceLocation }

/** A recursive operator whose body is being translated. `body` is a function, because the body contains calls of itself. */
type OpenOperator = {
  readonly symbol: DefinitionSymbol
  readonly frame: InstanceFrame
  readonly outer: number
  readonly body: () => Template
}

/** The temporal formulas of a configuration: the fairness of its SPECIFICATION, and the parts of its properties that need this check. */
export type TemporalRoles = {
  readonly fairness: readonly Template[]
  readonly properties: readonly { readonly name: string; readonly formula: Template }[]
}

/** Translates formulas. `add` compiles a formula into the program, and returns its key. */
export class Translator {
  readonly #linker: Linker
  readonly #usage: UsageAnalysis
  readonly #add: (formula: Formula) => string
  readonly #open: OpenOperator[] = []

  constructor(linker: Linker, usage: UsageAnalysis, add: (formula: Formula) => string) {
    this.#linker = linker
    this.#usage = usage
    this.#add = add
  }

  /** @throws TlaError if the formula has a form that TLC does not check either */
  translate({ expr, env, forAll = [] }: Formula): Template {
    const params: string[] = []
    const keys = forAll.map(({ values, names }) => {
      const key = this.#add({ ...values, params: [...params] })
      params.push(...names)
      return { key, count: names.length }
    })
    return keys.reduceRight<Template>((body, { key, count }) => ({ kind: "forall", key, count, body }), this.#walk(expr, env, params))
  }

  #walk(given: Expr, env: Environment, params: readonly string[]): Template {
    const expr = withoutParentheses(given)
    const usage = this.#usage.of(expr, env)
    if (!usage.temporal) {
      return isConstant(usage)
        ? { kind: "constant", key: this.#add({ expr, env, params }) }
        : this.#predicate(expr, env, params, usage.next !== 0n)
    }
    const walk = (part: Expr): Template => this.#walk(part, env, params)
    switch (expr.kind) {
      case "and":
      case "or":
        return { kind: expr.kind, items: expr.items.map(walk) }
      case "if": {
        const condition = walk(expr.condition)
        return {
          kind: "or",
          items: [
            { kind: "and", items: [condition, walk(expr.then)] },
            { kind: "and", items: [{ kind: "not", body: condition }, walk(expr.else)] },
          ],
        }
      }
      case "let":
        return this.#walk(expr.body, bindLet(this.#linker.resolution, expr, env), params)
      case "quantifier":
        return this.#quantifier(expr, env, params)
      case "fairness": {
        const action: Expr = { kind: "actionSubscript", stutter: false, action: expr.action, subscript: expr.subscript, at: expr.at }
        const enabled: Expr = {
          kind: "apply",
          name: "ENABLED",
          path: [],
          args: [action],
          fixity: "prefix",
          nameAt: expr.at,
          at: expr.at,
        }
        return {
          kind: "fairness",
          strong: expr.strong,
          enabled: this.#predicate(enabled, env, params, false),
          taken: this.#predicate(action, env, params, true),
        }
      }
      case "name":
      case "apply": {
        const reference = this.#linker.resolution.reference(expr)
        if (reference === null) return this.#operator(expr, walk)
        return this.#target(expr, this.#linker.target(reference, env), expr.kind === "apply" ? expr.args : [], env, params)
      }
      default:
        throw unsupported(expr)
    }
  }

  #predicate(expr: Expr, env: Environment, params: readonly string[], isAction: boolean): PredicateTemplate {
    const changes = expr.kind === "actionSubscript" && !expr.stutter
    return { kind: "predicate", key: this.#add({ expr, env, params }), isAction, changes, at: expr.at }
  }

  #quantifier(expr: ExprOf<"quantifier">, env: Environment, params: readonly string[]): Template {
    const variable = expr.bounds.find(({ set }) => set === null || !isConstant(this.#usage.of(set, env)))
    if (variable !== undefined) {
      throw new TlaError(
        "semantic",
        variable.set === null
          ? "a quantifier around a temporal formula has no set"
          : "a quantifier around a temporal formula has a set that depends on the state",
        variable.at,
        "Use a set that is the same in all states, and move the condition into the formula: \\A x \\in S : [](x \\in T => …).",
      )
    }
    const { quantifier, inner } = quantify(this.#linker.resolution, expr.bounds, env, params.length)
    const { values, names } = quantifier
    return {
      kind: expr.quantifier,
      key: this.#add({ ...values, params }),
      count: names.length,
      body: this.#walk(expr.body, inner, [...params, ...names]),
    }
  }

  #operator(expr: ExprOf<"name" | "apply">, walk: (part: Expr) => Template): Template {
    const [first, second] = expr.kind === "apply" ? expr.args.flatMap((arg) => (arg.kind === "lambda" ? [] : [arg])) : []
    if (first === undefined) throw unsupported(expr)
    if (second === undefined) {
      if (expr.name === "~") return { kind: "not", body: walk(first) }
      if (expr.name === "[]") return { kind: "always", body: walk(first) }
      if (expr.name === "<>") return { kind: "eventually", body: walk(first) }
      throw unsupported(expr)
    }
    if (expr.name === "=>") return { kind: "or", items: [{ kind: "not", body: walk(first) }, walk(second)] }
    if (expr.name !== "~>") throw unsupported(expr)
    const follows: Template = { kind: "eventually", body: walk(second) }
    return { kind: "always", body: { kind: "or", items: [{ kind: "not", body: walk(first) }, follows] } }
  }

  #target(expr: Expr, target: Target, args: readonly Argument[], env: Environment, params: readonly string[]): Template {
    if (target.kind === "definition" && target.symbol.body?.kind === "expression") {
      const { symbol } = target
      if (symbol.recursive) {
        const key = this.#add({ expr: this.#tupleOf(symbol, args, env, expr.at), env, params })
        const { outer, body } = this.#recursive(symbol, target.symbol.body.expr, target.env, params)
        return {
          kind: "forall",
          key,
          count: args.length,
          call: { name: symbol.name, outer, at: expr.at },
          get body() {
            return body()
          },
        }
      }
      const inner = target.symbol.params.reduce((result, param, i) => {
        const argument = args[i]
        return argument === undefined ? result : result.bind(param, argumentLocal(param, argument, env))
      }, target.env)
      return this.#walk(target.symbol.body.expr, inner, params)
    }
    if (target.kind === "other" && target.symbol.kind === "fact" && target.symbol.expr !== null)
      return this.#walk(target.symbol.expr, target.env, params)
    if (target.kind === "local" && target.local.kind === "operatorArgument") {
      const { argument } = target.local
      const at = target.local.env.usedIn(env)
      if (argument.kind === "lambda") {
        const symbols = this.#linker.resolution.lambda(argument)
        const inner = symbols.reduce((result, param, i) => {
          const arg = args[i]
          return arg === undefined ? result : result.bind(param, argumentLocal(param, arg, env))
        }, at)
        return this.#walk(argument.body, inner, params)
      }
      const reference = this.#linker.resolution.reference(withoutParentheses(argument))
      if (reference !== null) return this.#target(expr, this.#linker.target(reference, at), args, env, params)
    }
    if (target.kind === "local" && target.local.kind === "reference")
      return this.#target(expr, this.#linker.target(target.local.reference, target.local.env.usedIn(env)), args, env, params)
    throw unsupported(expr)
  }

  /** The arguments of a recursive operator. They must be constants, because the recursion ends before the first state is known. */
  #tupleOf({ name, params }: DefinitionSymbol, args: readonly Argument[], env: Environment, at: SourceLocation): Expr {
    const elements = args.map((argument, i) => {
      if (argument.kind !== "lambda" && params[i]?.arity === 0 && isConstant(this.#usage.of(argument, env))) return argument
      throw new TlaError(
        "semantic",
        `this argument of the recursive temporal operator ${name} is not a constant value`,
        argument.at,
        `Pass only values that are the same in all states, and write the rest in the definition of ${name}.`,
      )
    })
    return { kind: "tuple", elements, at }
  }

  /** Translates the body of a recursive operator once for all the calls inside of it. */
  #recursive(symbol: DefinitionSymbol, expr: Expr, env: Environment, params: readonly string[]): OpenOperator {
    const known = this.#open.find((open) => open.symbol === symbol && open.frame === env.frame)
    if (known !== undefined) return known
    const names = symbol.params.map((_, i) => `q${params.length + i}`)
    const inner = symbol.params.reduce((result, param, i) => result.bindValue(param, names[i]!), env)
    const open: OpenOperator = { symbol, frame: env.frame, outer: params.length, body: () => body }
    this.#open.push(open)
    const body = this.#walk(expr, inner, [...params, ...names])
    this.#open.pop()
    return open
  }
}

const unsupported = (expr: Expr): TlaError => {
  const { kind } = expr
  const name = kind === "apply" ? `the operator ${expr.name}` : kind === "case" ? "CASE" : null
  return name === null
    ? new TlaError(
        "semantic",
        "this temporal formula cannot be checked",
        expr.at,
        "Temporal formulas cannot be arguments, elements or results of other operators. Write the formula without them.",
      )
    : new TlaError(
        "semantic",
        `${name} cannot be applied to temporal formulas in a check`,
        expr.at,
        "Use /\\, \\/, ~, =>, IF, \\A and \\E, and the temporal operators [], <>, ~>, WF_ and SF_.",
      )
}
