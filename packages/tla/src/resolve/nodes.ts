// Looks through the nodes that have no meaning of their own.
import type { Expr } from "../syntax/ast.ts"

/** Removes parentheses and labels around an expression. */
export const withoutParentheses = (expr: Expr): Expr =>
  expr.kind === "parentheses" || expr.kind === "label" ? withoutParentheses(expr.body) : expr
