// Generates applications of functions that are used as actions, such as `f[n]` after `f[i \in S] == IF i = 0 THEN x' = 1 ELSE f[i - 1]`. Like
// TLC, evaluates the text of the function as an action. So the function can assign variables, and each true alternative creates a successor.
import { withoutParentheses } from "../resolve/expressions.ts"
import type { DefinitionSymbol } from "../resolve/symbol.ts"
import type { Bound, Expr, ExprOf } from "../syntax/ast.ts"
import type { Block } from "./block.ts"
import { type ActionGenerator, calledActionCode, keyOfDefinition } from "./called-actions.ts"
import type { AssignedSet, Continuation } from "./continuation.ts"
import type { Environment } from "./environment.ts"
import { bindKey, domainCode, keyCode } from "./functions.ts"
import type { Generator } from "./generator.ts"
import { argumentLocal } from "./references.ts"
import { isEvaluatedOnce } from "./usage-flags.ts"

/** The text of a function. `symbol` is the definition that can use itself, or null. */
export type FunctionText = {
  readonly bounds: readonly Bound[]
  readonly body: Expr
  readonly env: Environment
  readonly symbol: DefinitionSymbol | null
}

/** The text of the function that `expr` stands for. Null if TLC uses a computed value instead. */
export const functionText = (g: Generator, expr: Expr, env: Environment): FunctionText | null => {
  const node = withoutParentheses(expr)
  if (node.kind === "functionLiteral") return { bounds: node.bounds, body: node.body, env, symbol: null }
  const reference = node.kind === "name" || node.kind === "apply" ? g.linker.resolution.reference(node) : null
  if (reference === null) return null
  const args = node.kind === "apply" ? node.args : []
  let target = g.linker.target(reference, env)
  while (target.kind === "local" && target.local.kind === "reference")
    target = g.linker.target(target.local.reference, target.local.env.usedIn(env))
  if (target.kind === "local") {
    const { local } = target
    return local.kind === "name" || local.kind === "need" ? functionText(g, local.expr, local.env.usedIn(env)) : null
  }
  if (target.kind !== "definition" || target.symbol.body === null) return null
  const { symbol } = target
  const { body } = target.symbol
  const home = symbol.params.reduce((result, param, i) => {
    const argument = args[i]
    return argument === undefined ? result : result.bind(param, argumentLocal(param, argument, env))
  }, target.env.withAssigned(env.assigned))
  if (body.kind === "function") return { bounds: body.bounds, body: body.expr, env: home, symbol }
  if (symbol.recursive) return null
  // TLC computes constant definitions before the search, except those of functions that can use themselves.
  const isComputed = !symbol.inLet && symbol.params.length === 0 && isEvaluatedOnce(g.usage.of(body.expr, home))
  return isComputed ? null : functionText(g, body.expr, home)
}

/** Generates `expr` as an action. */
export const functionActionCode = (
  g: Generator,
  expr: ExprOf<"functionApplication">,
  { bounds, body, env: home, symbol }: FunctionText,
  env: Environment,
  assigned: AssignedSet,
  block: Block,
  next: Continuation,
  generate: ActionGenerator,
): void => {
  const key = g.fresh("key")
  const action = {
    name: symbol?.name ?? "function",
    key: symbol === null ? key : keyOfDefinition(symbol, home),
    params: [key],
    args: (b: Block) => [`rt.checkedArgument(${domainCode(g, bounds, home, b)}, ${keyCode(g, expr.args, env, b)})`],
    body: (b: Block, done: Continuation) => {
      const inner = bindKey(g, bounds, key, home, b)
      const run = (): void => generate(g, body, inner, b, done)
      if (symbol === null) run()
      else g.inside(symbol, run)
    },
  }
  calledActionCode(g, expr, action, home, assigned, block, next)
}
