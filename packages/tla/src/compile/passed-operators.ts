// Decides for each use of a definition if it applies a prime to an argument. That can depend on the operators that are passed to it.
import { withoutParentheses } from "../resolve/expressions.ts"
import type { Resolution } from "../resolve/resolution.ts"
import type { DefinitionSymbol, ParameterSymbol } from "../resolve/symbol.ts"
import type { Argument, Expr } from "../syntax/ast.ts"
import { children } from "./children.ts"
import type { Environment } from "./environment.ts"
import { idOf } from "./identities.ts"
import type { Operand } from "./operands.ts"
import type { PrimedParameters } from "./primed-parameters.ts"

/** The analysis of one specification. Caches the results for passed operators. */
export class PassedOperators {
  readonly #resolution: Resolution
  readonly #primed: PrimedParameters
  /** The results by operator and environment. */
  readonly #known = new Map<string, boolean>()

  constructor(resolution: Resolution, primed: PrimedParameters) {
    this.#resolution = resolution
    this.#primed = primed
  }

  /** True if `symbol` primes one of its parameters, either itself or through an operator in `operands`. `env` is the environment of its body. */
  primesOperand(symbol: DefinitionSymbol, operands: readonly Operand[], env: Environment): boolean {
    if (!this.#primed.of(symbol, true)) return false
    const isPriming = (operand: Operand): boolean => operand.kind === "argument" && this.primesArgument(operand.argument, operand.env)
    return (
      this.#primed.of(symbol, false) ||
      operands.some((operand, i) => symbol.params[i]?.arity !== 0 && isPriming(operand)) ||
      this.#usesOuterPriming(symbol, env)
    )
  }

  /** True if the operator `argument` primes what it is applied to. */
  primesArgument(argument: Argument, env: Environment): boolean {
    return this.#remembered(argument, env, () => this.#decide(argument, env))
  }

  #remembered(subject: object, env: Environment, decide: () => boolean): boolean {
    const key = `${idOf(subject)} ${idOf(env)}`
    const result = this.#known.get(key) ?? decide()
    this.#known.set(key, result)
    return result
  }

  #decide(argument: Argument, env: Environment): boolean {
    if (argument.kind !== "lambda") return this.#nameMayPrime(withoutParentheses(argument), env)
    const params = this.#resolution.lambda(argument)
    if (!this.#primed.ofLambda(argument.body, params, true)) return false
    return this.#primed.ofLambda(argument.body, params, false) || this.#usesPriming(argument.body, env)
  }

  #nameMayPrime(expr: Expr, env: Environment): boolean {
    const reference = expr.kind === "name" ? this.#resolution.reference(expr) : null
    if (reference === null) return false
    if (reference.through.length > 0) return true
    const { symbol } = reference
    if (symbol.kind === "parameter") return this.#parameterMayPrime(symbol, env)
    if (symbol.kind !== "definition" || !this.#primed.of(symbol, true)) return false
    const local = env.lookup(symbol)
    return this.#primed.of(symbol, false) || local?.kind !== "let" || this.#usesOuterPriming(symbol, local.env)
  }

  /** True if a passed operator may prime its arguments. Only such an operator is generated again at each use. */
  #parameterMayPrime(symbol: ParameterSymbol, env: Environment): boolean {
    const local = env.lookup(symbol)
    return local?.kind === "operatorArgument" && this.primesArgument(local.argument, local.env)
  }

  /** True if a LET definition uses a priming operator that was passed to the definition around it. `env` is the environment of the LET. */
  #usesOuterPriming(symbol: DefinitionSymbol, env: Environment): boolean {
    const { body } = symbol
    if (!symbol.inLet || body === null) return false
    return symbol.recursive || this.#remembered(symbol, env, () => this.#usesPriming(body.expr, env))
  }

  /** True if `expr` uses a passed operator that may prime its arguments. */
  #usesPriming(expr: Expr, env: Environment): boolean {
    const symbol = expr.kind === "name" || expr.kind === "apply" ? this.#resolution.reference(expr)?.symbol : undefined
    if (symbol?.kind === "parameter" && this.#parameterMayPrime(symbol, env)) return true
    if (symbol?.kind === "definition") {
      const local = env.lookup(symbol)
      if (local?.kind === "let" && this.#usesOuterPriming(symbol, local.env)) return true
    }
    const defined = expr.kind === "let" ? this.#resolution.let(expr) : []
    return (
      defined.some((each) => each.kind === "instance" || (each.body !== null && this.#usesPriming(each.body.expr, env))) ||
      children(expr).some((child) => this.#usesPriming(child, env))
    )
  }
}
