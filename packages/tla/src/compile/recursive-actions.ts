// Generates recursive operators that are used as actions.
import { TlaError } from "../error.ts"
import type { DefinitionSymbol } from "../resolve/symbol.ts"
import type { Expr } from "../syntax/ast.ts"
import type { Block } from "./block.ts"
import { type ActionGenerator, calledActionCode, keyOfDefinition } from "./called-actions.ts"
import type { AssignedSet, Continuation } from "./continuation.ts"
import { argumentText } from "./definitions.ts"
import type { Environment } from "./environment.ts"
import type { Generator } from "./generator.ts"
import type { Operand } from "./operands.ts"

/** Generates the use of a recursive operator whose body creates successors. `env` is the environment of the body, without parameters. */
export const recursiveActionCode = (
  g: Generator,
  expr: Expr,
  symbol: DefinitionSymbol,
  env: Environment,
  operands: readonly Operand[],
  assigned: AssignedSet,
  block: Block,
  next: Continuation,
  generate: ActionGenerator,
): void => {
  const { body } = symbol
  if (body === null) throw new TlaError("semantic", `'${symbol.name}' is used before it is defined`, expr.at)
  if (!isCallable(g, symbol, operands))
    throw new TlaError(
      "semantic",
      `the recursive operator '${symbol.name}' is used as an action, and primes a parameter or takes an action as an argument`,
      expr.at,
      "This is not supported; write it without recursion.",
    )
  const strict = g.strictness.ofDefinition(symbol)
  const lazy = symbol.params.map((param) => param.arity === 0 && !strict.has(param))
  const params = symbol.params.map((param) => g.fresh(param.name))
  const inner = symbol.params.reduce((result, param, i) => {
    const js = params[i] ?? ""
    if (param.arity > 0) return result.bind(param, { kind: "operator", js })
    return lazy[i] === true ? result.bind(param, { kind: "thunk", js }) : result.bindValue(param, js)
  }, env.withAssigned(assigned))
  const action = {
    name: symbol.name,
    key: keyOfDefinition(symbol, env),
    params,
    args: (b: Block) => symbol.params.map((param, i) => argumentText(g, param, operands[i], lazy[i] === true, b, expr)),
    body: (b: Block, done: Continuation) => g.inside(symbol, () => generate(g, body.expr, inner, b, done)),
  }
  calledActionCode(g, expr, action, env, assigned, block, next)
}

/** True if a recursive operator can become a JavaScript function that creates successors. */
export const isCallable = (g: Generator, symbol: DefinitionSymbol, operands: readonly Operand[]): boolean =>
  !g.usage.primesParameter(symbol) && !takesAction(g, symbol, operands)

/** True if an operator that is passed as an argument refers to the next state. */
export const takesAction = (g: Generator, symbol: DefinitionSymbol, operands: readonly Operand[]): boolean =>
  operands.some(
    (operand, i) =>
      operand.kind === "argument" && symbol.params[i]?.arity !== 0 && g.usage.argument(operand.argument, operand.env).next !== 0n,
  )
