// Finds the variables that an expression reads, unprimed and primed. This determines the TLA+ level of the expression: constant, state,
// action or temporal.
import type { Argument, Bound, Expr } from "../syntax/ast.ts"
import type { DefinitionSymbol } from "../resolve/symbol.ts"
import { withoutParentheses } from "../resolve/expressions.ts"
import { CallChain } from "./call-chain.ts"
import type { Environment, Local } from "./environment.ts"
import { argumentKey, idOf } from "./identities.ts"
import { PassedOperators } from "./passed-operators.ts"
import type { Linker } from "./references.ts"
import { argumentLocal } from "./references.ts"
import { PrimedParameters } from "./primed-parameters.ts"
import { join, nothing, type Usage, usageKey } from "./usage-flags.ts"

/** The analysis of one specification with one configuration. Caches the results for definitions. */
export class UsageAnalysis {
  readonly #linker: Linker
  readonly #memo = new WeakMap<object, Map<string, Usage>>()
  readonly #primed: PrimedParameters
  readonly passed: PassedOperators
  /** The results for operators that are passed as arguments, by operator and environment. */
  readonly #arguments = new Map<string, Usage>()
  readonly #chain = new CallChain<object>()

  constructor(linker: Linker) {
    this.#linker = linker
    this.#primed = new PrimedParameters(linker.resolution)
    this.passed = new PassedOperators(linker.resolution, this.#primed)
  }

  /** The variables that `expr` reads in `env`. */
  of(expr: Expr, env: Environment): Usage {
    switch (expr.kind) {
      case "number":
      case "string":
      case "boolean":
      case "previous":
        return nothing
      case "name":
        return this.#reference(expr, [], env)
      case "apply":
        return this.#apply(expr, env)
      case "and":
      case "or":
        return this.#all(expr.items, env)
      case "quantifier":
      case "setMap":
      case "functionLiteral":
        return join(this.#bounds(expr.bounds, env), this.of(expr.body, env))
      case "temporalQuantifier":
        return { ...this.of(expr.body, env), temporal: true }
      case "choose":
        return join(this.#bounds([expr.bound], env), this.of(expr.body, env))
      case "setFilter":
        return join(this.#bounds([expr.bound], env), this.of(expr.predicate, env))
      case "setEnumeration":
      case "tuple":
        return this.#all(expr.elements, env)
      case "functionSet":
        return this.#all([expr.domain, expr.range], env)
      case "functionApplication":
        return this.#all([expr.function, ...expr.args], env)
      case "record":
      case "recordSet":
        return this.#all(
          expr.fields.map((field) => field.value),
          env,
        )
      case "field":
        return this.of(expr.record, env)
      case "product":
        return this.#all(expr.factors, env)
      case "except":
        return this.#all(
          [
            expr.base,
            ...expr.updates.flatMap((update) => [...update.path.flatMap((step) => (step.kind === "index" ? step.args : [])), update.value]),
          ],
          env,
        )
      case "if":
        return this.#all([expr.condition, expr.then, expr.else], env)
      case "case":
        return this.#all([...expr.arms.flatMap((arm) => [arm.condition, arm.value]), ...(expr.other === null ? [] : [expr.other])], env)
      case "let":
        return this.of(expr.body, this.bindLet(expr, env))
      case "actionSubscript": {
        const next = this.of(expr.subscript, env.primed() ?? env).current
        return join(this.of(expr.action, env), join(this.of(expr.subscript, env), { ...nothing, next }))
      }
      case "fairness":
        return { ...this.#all([expr.action, expr.subscript], env), temporal: true }
      case "parentheses":
      case "label":
        return this.of(expr.body, env)
    }
  }

  /** Binds the definitions of a LET for analyses, without generating code. */
  bindLet(expr: Extract<Expr, { kind: "let" }>, env: Environment): Environment {
    let result = env
    for (const symbol of this.#linker.resolution.let(expr)) {
      if (symbol.kind === "instance") result = result.bindInstance(symbol.instance, analysisScope)
      else result = result.bind(symbol, { kind: "let", env: result, scope: analysisScope })
    }
    return result
  }

  #all(exprs: readonly Expr[], env: Environment): Usage {
    return exprs.reduce((usage, expr) => join(usage, this.of(expr, env)), nothing)
  }

  #bounds(bounds: readonly Bound[], env: Environment): Usage {
    return bounds.reduce((usage, bound) => (bound.set === null ? usage : join(usage, this.of(bound.set, env))), nothing)
  }

  #apply(expr: Extract<Expr, { kind: "apply" }>, env: Environment): Usage {
    const reference = this.#linker.resolution.reference(expr)
    if (reference !== null) return this.#reference(expr, expr.args, env)
    const usageIn = (operandEnv: Environment): Usage => expr.args.reduce((all, arg) => join(all, this.argument(arg, operandEnv)), nothing)
    const usage = usageIn(env)
    switch (expr.name) {
      case "'":
      case "UNCHANGED": {
        const primed = env.mode.enabledIn === undefined ? usage : usageIn(env.primed() ?? env)
        return { ...usage, current: expr.name === "'" ? 0n : usage.current, next: primed.current | primed.next }
      }
      case "ENABLED":
        return { ...usage, next: 0n }
      case "\\cdot": {
        // The next state of the first action is the current state of the second one.
        const [first, second] = expr.args.map((arg) => this.argument(arg, env))
        return { ...usage, current: first?.current ?? 0n, next: second?.next ?? 0n }
      }
      case "[]":
      case "<>":
      case "~>":
      case "-+->":
        return { ...usage, temporal: true }
      default:
        return usage
    }
  }

  argument(arg: Argument, env: Environment): Usage {
    return arg.kind === "lambda" ? this.of(arg.body, env) : this.of(arg, env)
  }

  #reference(expr: Extract<Expr, { kind: "name" | "apply" }>, args: readonly Argument[], env: Environment): Usage {
    const reference = this.#linker.resolution.reference(expr)
    if (reference === null) return nothing
    const target = this.#linker.target(reference, env)
    const given = args.reduce((all, arg) => join(all, this.argument(arg, env)), nothing)
    switch (target.kind) {
      case "variable":
        return { ...nothing, current: 1n << BigInt(target.index) }
      case "constant":
        return given
      case "other":
        if (target.symbol.kind === "fact" && target.symbol.expr !== null) return join(given, this.of(target.symbol.expr, target.env))
        if (target.symbol.kind !== "library" || target.symbol.operator.constant) return given
        return target.symbol.name === "RandomElement" ? { ...given, random: true } : { ...given, impure: true }
      case "local":
        return join(given, target.local.kind === "operatorArgument" ? this.#applied(target.local, args, env) : this.#local(target.local))
      case "definition":
        return join(given, this.#definition(target.symbol, args, target.env, env))
    }
  }

  #local(local: Local): Usage {
    switch (local.kind) {
      case "value":
      case "thunk":
      case "operator":
        return nothing
      case "name":
      case "need":
        return this.#passed(local.expr, local.env)
      case "operatorArgument":
        return this.#passed(local.argument, local.env)
      case "reference": {
        const target = this.#linker.target(local.reference, local.env)
        if (target.kind === "variable") return { ...nothing, current: 1n << BigInt(target.index) }
        if (target.kind === "local") return this.#local(target.local)
        return target.kind === "definition" ? this.#definition(target.symbol, [], target.env, local.env) : nothing
      }
      case "let":
        return nothing
    }
  }

  /**
   * The variables that the operator `local` reads when it is applied to `args`. This operator was passed as an argument to another
   * operator. If it primes one of `args`, the variables in that argument count as read in the next state.
   */
  #applied(local: Extract<Local, { kind: "operatorArgument" }>, args: readonly Argument[], use: Environment): Usage {
    const { argument } = local
    if (!this.passed.primesArgument(argument, local.env)) return this.#passed(argument, local.env)
    if (argument.kind === "lambda") {
      const params = this.#linker.resolution.lambda(argument)
      const inner = params.reduce((result, param, i) => {
        const arg = args[i]
        return arg === undefined ? result : result.bind(param, argumentLocal(param, arg, use))
      }, local.env)
      return this.of(argument.body, inner)
    }
    const reference = this.#linker.resolution.reference(withoutParentheses(argument))
    if (reference === null) return nothing
    const target = this.#linker.target(reference, local.env)
    if (target.kind === "definition") return this.#definition(target.symbol, args, target.env, use)
    return target.kind === "local" && target.local.kind === "operatorArgument"
      ? this.#applied(target.local, args, use)
      : this.argument(argument, local.env)
  }

  /** The variables that an operator reads that is passed as an argument, without those in the arguments to which it is applied. */
  #passed(argument: Argument, env: Environment): Usage {
    const key = `${idOf(argument)} ${idOf(env)}`
    const known = this.#arguments.get(key)
    if (known !== undefined) return known
    const { result, isFinal } = this.#chain.follow({}, () => this.argument(argument, env))
    if (isFinal) this.#arguments.set(key, result)
    return result
  }

  #definition(symbol: DefinitionSymbol, args: readonly Argument[], env: Environment, use: Environment): Usage {
    const body = symbol.body
    if (body === null) return nothing
    if (this.#chain.isOpen(symbol)) return nothing
    // If an argument is primed in the body, the variables that the body reads depend on the argument itself. Otherwise they only depend on the
    // variables that a passed operator reads: the caller has already added those in all other arguments. The number of different arguments can
    // grow exponentially in a chain of definitions, but the number of different sets of variables cannot.
    const primes = this.passed.primesOperand(
      symbol,
      args.map((argument) => ({ kind: "argument", argument, env: use })),
      env,
    )
    const relevant = symbol.params.flatMap((param, i) => {
      const arg = args[i]
      return arg !== undefined && (primes || param.arity > 0) ? [{ param, arg }] : []
    })
    const { enabledIn, next } = env.mode
    const key = [
      env.frame.id,
      ...(enabledIn === undefined ? [] : [enabledIn.id, next === null]),
      ...relevant.map(({ arg }) => (primes ? argumentKey(this.#linker, arg, use) : usageKey(this.#passed(arg, use)))),
    ].join()
    // The body of a LET definition can use the names around the LET, so each binding of the LET has its own results.
    const owner = (symbol.inLet ? env.lookup(symbol) : null) ?? symbol
    const memo = this.#memo.get(owner) ?? new Map<string, Usage>()
    this.#memo.set(owner, memo)
    const known = memo.get(key)
    if (known !== undefined) return known
    const inner = relevant.reduce((result, { param, arg }) => result.bind(param, argumentLocal(param, arg, use)), env)
    const { result, isFinal } = this.#chain.follow(symbol, () =>
      join(body.kind === "function" ? this.#bounds(body.bounds, inner) : nothing, this.of(body.expr, inner)),
    )
    if (isFinal) memo.set(key, result)
    return result
  }

  /**
   * True if a parameter of `symbol` occurs under a prime, UNCHANGED, ENABLED or a temporal operator. An operator parameter counts as an operator
   * that primes its arguments.
   */
  primesParameter(symbol: DefinitionSymbol): boolean {
    return this.#primed.of(symbol, true)
  }
}

const analysisScope = {
  get block(): never {
    throw new Error("an analysis generates no code")
  },
  compiled: new Map<string, never>(),
  id: -2,
  isTop: false,
}
