// Generates the JavaScript code for UNCHANGED in an action. This code copies the current value of each variable to the next state.
import { TlaError } from "../error.ts"
import { withoutParentheses } from "../resolve/expressions.ts"
import type { Expr } from "../syntax/ast.ts"
import type { AssignedSet, Continuation } from "./continuation.ts"
import type { Block } from "./block.ts"
import type { Environment } from "./environment.ts"
import type { Generator } from "./generator.ts"
import { variableName } from "./operands.ts"
import type { Target } from "./references.ts"

/**
 * Generates `UNCHANGED subject`. The code assigns each variable that `subject` names, also in tuples and definitions. If a variable already
 * has a value, or if a part of `subject` is another expression, the code checks that the value is the same in both states.
 */
export const unchangedCode = (
  g: Generator,
  expr: Expr,
  subject: Expr,
  env: Environment,
  before: AssignedSet,
  block: Block,
  next: Continuation,
): void => {
  const parts = unchangedParts(g, subject, env)
  const assigned = new Set(before)
  const guards: string[] = []
  const { building, current } = env.mode
  for (const part of parts) {
    if (part.kind === "variable") {
      const [slot, old] = [variableName(building ?? "", part.index), variableName(current, part.index)]
      if (assigned.has(part.index)) guards.push(`${g.mark(expr)}rt.eq(${slot}, ${old})`)
      else block.push(`${slot} = ${old};`)
      assigned.add(part.index)
    } else if (part.kind === "enabled") {
      const slot = variableName(building ?? "", part.index)
      const old = g.value(part.expr, part.env.usedIn(env.withAssigned(new Set(assigned))), block)
      if (assigned.has(part.index)) guards.push(`${g.mark(expr)}rt.eq(${slot}, ${old})`)
      else block.push(`${slot} = ${old};`)
      assigned.add(part.index)
    } else {
      const inner = part.env.usedIn(env.withAssigned(new Set(assigned)))
      const primed = inner.primed()
      if (primed === null) throw new TlaError("semantic", "UNCHANGED is used where only the current state is known", expr.at)
      guards.push(`${g.mark(expr)}rt.eq(${g.value(part.expr, inner, block)}, ${g.value(part.expr, primed, block)})`)
    }
  }
  if (guards.length === 0) return next.run(assigned, block)
  block.push(`if (${guards.join(" && ")}) {`)
  next.run(assigned, block.nested())
  block.push("}")
}

type UnchangedPart =
  | { readonly kind: "variable"; readonly index: number }
  /** A variable of the next state of an ENABLED. Its current value is `expr`, because an INSTANCE can replace it by an expression. */
  | { readonly kind: "enabled"; readonly index: number; readonly expr: Expr; readonly env: Environment }
  | { readonly kind: "expression"; readonly expr: Expr; readonly env: Environment }

const unchangedParts = (g: Generator, expr: Expr, env: Environment): readonly UnchangedPart[] => {
  const node = withoutParentheses(expr)
  if (node.kind === "tuple") return node.elements.flatMap((element) => unchangedParts(g, element, env))
  const reference = node.kind === "name" ? g.linker.resolution.reference(node) : null
  if (reference === null) return [{ kind: "expression", expr: node, env }]
  const primed = env.mode.enabledIn === undefined ? null : env.primed()
  const next = primed === null ? null : g.linker.target(reference, primed)
  if (next?.kind === "variable") return [{ kind: "enabled", index: next.index, expr: node, env }]
  return unchangedTarget(g, g.linker.target(reference, env), node, env)
}

const unchangedTarget = (g: Generator, target: Target, node: Expr, env: Environment): readonly UnchangedPart[] => {
  if (target.kind === "variable") return [{ kind: "variable", index: target.index }]
  if (target.kind === "definition" && target.symbol.params.length === 0 && target.symbol.body?.kind === "expression") {
    return unchangedParts(g, target.symbol.body.expr, target.env)
  }
  if (target.kind === "local") {
    const { local } = target
    if (local.kind === "name" || local.kind === "need") return unchangedParts(g, local.expr, local.env.usedIn(env))
    if (local.kind === "reference") {
      const inner = local.env.usedIn(env)
      return unchangedTarget(g, g.linker.target(local.reference, inner), node, inner)
    }
  }
  return [{ kind: "expression", expr: node, env }]
}
