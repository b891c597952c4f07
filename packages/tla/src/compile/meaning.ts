// Finds the expression that a name stands for.
import { withoutParentheses } from "../resolve/expressions.ts"
import type { Expr } from "../syntax/ast.ts"
import type { Environment } from "./environment.ts"
import type { Generator } from "./generator.ts"
import type { Target } from "./references.ts"

/** The expression that a name without arguments stands for, and its target. Follows definitions, parameters and substitutions. */
export const definitionOf = (
  g: Generator,
  expr: Expr,
  env: Environment,
): { readonly node: Expr; readonly env: Environment; readonly target: Target | null } => {
  const node = withoutParentheses(expr)
  if (node.kind === "let") return definitionOf(g, node.body, g.usage.bindLet(node, env))
  const reference = node.kind === "name" ? g.linker.resolution.reference(node) : null
  let target = reference === null ? null : g.linker.target(reference, env)
  while (target?.kind === "local" && target.local.kind === "reference")
    target = g.linker.target(target.local.reference, target.local.env.usedIn(env))
  if (target?.kind === "local" && (target.local.kind === "name" || target.local.kind === "need"))
    return definitionOf(g, target.local.expr, target.local.env.usedIn(env))
  if (target?.kind !== "definition" || target.symbol.recursive || target.symbol.params.length > 0) return { node, env, target }
  const { body } = target.symbol
  return body?.kind === "expression" ? definitionOf(g, body.expr, target.env) : { node, env, target }
}
