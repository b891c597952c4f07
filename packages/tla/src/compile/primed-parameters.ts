// Finds operators that use a parameter under a prime. Their arguments cannot be evaluated before the call.
import { withoutParentheses } from "../resolve/expressions.ts"
import type { Resolution } from "../resolve/resolution.ts"
import type { DefinitionSymbol, ParameterSymbol, Reference } from "../resolve/symbol.ts"
import type { Argument, Expr } from "../syntax/ast.ts"
import { CallChain } from "./call-chain.ts"
import { children } from "./children.ts"

const priming = new Set(["'", "UNCHANGED", "ENABLED", "[]", "<>", "~>"])

/** One search for primed parameters in the body of an operator. */
type Search = {
  readonly params: ReadonlySet<object>
  /**
   * True if an operator parameter counts as an operator that primes its arguments. The passed operator is known only where a definition is
   * generated inline. Recursive definitions cannot be generated inline, so for them the analysis assumes the opposite.
   */
  readonly assumesPrimes: boolean
  /** The LET definitions that were searched already: outside of a prime, and under a prime. */
  readonly seen: readonly [Set<DefinitionSymbol>, Set<DefinitionSymbol>]
}

/** The analysis of one specification. Caches the results for definitions. */
export class PrimedParameters {
  readonly #resolution: Resolution
  /** The results without and with `assumesPrimes`. */
  readonly #known = [new Map<DefinitionSymbol, boolean>(), new Map<DefinitionSymbol, boolean>()] as const
  readonly #chain = new CallChain<DefinitionSymbol>()

  constructor(resolution: Resolution) {
    this.#resolution = resolution
  }

  /** True if a parameter of `symbol` occurs under a prime, UNCHANGED, ENABLED or a temporal operator. */
  of(symbol: DefinitionSymbol, assumesPrimes: boolean): boolean {
    return this.#definition(symbol, assumesPrimes && !symbol.recursive)
  }

  /** True if `body` primes one of the parameters of its LAMBDA. */
  ofLambda(body: Expr, params: readonly ParameterSymbol[], assumesPrimes: boolean): boolean {
    return this.#primes(body, false, searchFor(params, assumesPrimes))
  }

  #definition(symbol: DefinitionSymbol, assumesPrimes: boolean): boolean {
    if (symbol.body === null || symbol.params.length === 0) return false
    const known = this.#known[assumesPrimes ? 1 : 0]
    const stored = known.get(symbol)
    if (stored !== undefined) return stored
    if (this.#chain.isOpen(symbol)) return false
    const { expr } = symbol.body
    const { result, isFinal } = this.#chain.follow(symbol, () => this.#primes(expr, false, searchFor(symbol.params, assumesPrimes)))
    if (result || isFinal) known.set(symbol, result)
    return result
  }

  #primes(expr: Expr, under: boolean, search: Search): boolean {
    const node = withoutParentheses(expr)
    if (node.kind === "name" || node.kind === "apply") {
      const reference = this.#resolution.reference(node)
      const symbol = reference?.symbol
      if (under && symbol !== undefined && search.params.has(symbol)) return true
      // The instantiated module can use its substitutions under a prime, so the analysis assumes that it does.
      if (reference?.through.some((step) => this.#substitutes(step, search)) === true) return true
      if (node.kind === "apply") {
        const passesOn =
          (symbol?.kind === "parameter" && search.assumesPrimes) ||
          (symbol?.kind === "definition" && this.#definition(symbol, search.assumesPrimes && !symbol.recursive))
        const inside = under || priming.has(node.name) || passesOn
        if (node.args.some((arg) => this.#primes(bodyOf(arg), inside, search))) return true
      }
      if (symbol?.kind !== "definition" || !symbol.inLet || symbol.body === null) return false
      const seen = search.seen[under ? 1 : 0]
      if (seen.has(symbol)) return false
      seen.add(symbol)
      return this.#primes(symbol.body.expr, under, search)
    }
    const inside = under || node.kind === "actionSubscript" || node.kind === "fairness"
    return children(node).some((child) => this.#primes(child, inside, search))
  }

  /** True if the arguments or substitutions of an instance mention a parameter. */
  #substitutes({ instance, args }: Reference["through"][number], search: Search): boolean {
    const mentions = (arg: Argument): boolean => this.#primes(bodyOf(arg), true, search)
    return (
      args.some(mentions) ||
      [...instance.substitutions.values()].some((given) =>
        given.kind === "argument" ? mentions(given.value) : search.params.has(given.reference.symbol),
      )
    )
  }
}

const searchFor = (params: readonly ParameterSymbol[], assumesPrimes: boolean): Search => ({
  params: new Set(params),
  assumesPrimes,
  seen: [new Set(), new Set()],
})

const bodyOf = (arg: Argument): Expr => (arg.kind === "lambda" ? arg.body : arg)
