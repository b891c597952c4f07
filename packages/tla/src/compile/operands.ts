// Generates the arguments of operators: as values, as JavaScript functions, or bound to the parameters of an inlined definition.
import { TlaError } from "../error.ts"
import { withoutParentheses } from "../resolve/expressions.ts"
import type { ParameterSymbol } from "../resolve/symbol.ts"
import type { Argument, Expr, ExprOf } from "../syntax/ast.ts"
import { anyCode, Block } from "./block.ts"
import type { Code } from "./block.ts"
import type { Environment, Local, CodeScope } from "./environment.ts"
import type { Generator } from "./generator.ts"
import type { Usage } from "./usage-flags.ts"

/** An argument for a parameter: an expression with its environment, or generated code. */
export type Operand =
  | { readonly kind: "argument"; readonly argument: Argument; readonly env: Environment }
  | { readonly kind: "code"; readonly code: Code }

/**
 * The name of the JavaScript variable for the TLA+ variable with this index. Each state has a family of JavaScript variables (see `Mode`).
 */
export const variableName = (family: string, index: number): string => `${family}_${index}`

/** Generates one operand as a value. */
export const operandCode = (g: Generator, operand: Operand, block: Block): Code => {
  if (operand.kind === "code") return operand.code
  if (operand.argument.kind === "lambda") throw new TlaError("semantic", "a LAMBDA is used where a value is expected", operand.argument.at)
  return g.expression(operand.argument, operand.env, block)
}

/** Generates a JavaScript function for an operator that is passed as an argument. */
export const operatorFunction = (g: Generator, argument: Argument, arity: number, env: Environment, at: Expr): string => {
  const params = Array.from({ length: arity }, () => g.fresh("a"))
  const body = new Block()
  const operands = params.map((js): Operand => ({ kind: "code", code: anyCode(js) }))
  const code = g.applied(at, argument, env, operands, env, body)
  return `((${params.join(", ")}) => {${body.toString()}\nreturn (${code.js}); })`
}

/**
 * Binds a parameter for an operator body that is generated inline in `env`. The argument is
 *
 * - generated again at each use if `primed` is true (usually because the body primes a parameter), or if its value can still change
 * - otherwise evaluated immediately if the body always needs it (`strict`), or if its evaluation cannot fail
 * - otherwise evaluated at its first use
 */
export const bindOperand = (
  g: Generator,
  env: Environment,
  param: ParameterSymbol,
  operand: Operand | undefined,
  block: Block,
  strict: boolean,
  primed: boolean,
): Environment => {
  if (operand === undefined) throw new Error(`no argument for ${param.name}`)
  if (operand.kind === "code") return env.bindValue(param, operand.code.js, operand.code.type)
  const { argument } = operand
  if (param.arity > 0 || argument.kind === "lambda")
    return env.bind(param, { kind: "operatorArgument", argument, env: operand.env, scope: localScope(g, block) })
  const node = withoutParentheses(argument)
  const local = node.kind === "name" ? localOf(g, node, operand.env) : null
  if (local !== null) return env.bind(param, local)
  if (primed || node.kind === "number" || node.kind === "string" || node.kind === "boolean" || isVolatile(g, argument, operand.env)) {
    return env.bind(param, { kind: "name", expr: argument, env: operand.env })
  }
  if (strict || g.isSafe(argument, operand.env)) {
    const code = g.expression(argument, operand.env, block)
    const js = g.fresh(param.name)
    block.push(`const ${js} = ${code.js};`)
    return env.bindValue(param, js, code.type)
  }
  return env.bind(param, { kind: "need", expr: argument, env: operand.env, scope: localScope(g, block) })
}

/** The existing binding of a bare name, which can be passed on without new code. */
const localOf = (g: Generator, node: ExprOf<"name">, env: Environment): Local | null => {
  const reference = g.linker.resolution.reference(node)
  if (reference === null || reference.through.length > 0) return null
  const local = env.lookup(reference.symbol)
  return local !== null && (local.kind === "value" || local.kind === "need") ? local : null
}

/** True if the value of `expr` can change while the current action assigns variables. */
export const isVolatile = (g: Generator, expr: Expr, env: Environment): boolean => {
  if (env.assigned === null) return false
  const usage = g.usage.of(expr, env)
  return readsNewState(usage, env) || usage.impure || usage.random
}

/** True if an expression with this usage reads variables of the state that the current action creates. */
export const readsNewState = ({ current, next }: Usage, { assigned, mode }: Environment): boolean =>
  assigned !== null && ((mode.building === mode.next && next !== 0n) || (mode.building === mode.current && current !== 0n))

/** Creates a scope at the current end of `block`. */
export const localScope = (g: Generator, block: Block): CodeScope => ({
  block: block.nested(),
  compiled: new Map(),
  id: Number(g.fresh("").slice(1)),
  isTop: false,
})
