// Lists the parts of an expression.
import type { Bound, Expr } from "../syntax/ast.ts"

/** The direct subexpressions of a node, without the definitions of a LET. */
export const children = (expr: Expr): readonly Expr[] => {
  const ofBounds = (bounds: readonly Bound[]): readonly Expr[] => bounds.flatMap((bound) => (bound.set === null ? [] : [bound.set]))
  switch (expr.kind) {
    case "number":
    case "string":
    case "boolean":
    case "previous":
    case "name":
      return []
    case "apply":
      return expr.args.map((arg) => (arg.kind === "lambda" ? arg.body : arg))
    case "and":
    case "or":
      return expr.items
    case "quantifier":
    case "setMap":
    case "functionLiteral":
      return [...ofBounds(expr.bounds), expr.body]
    case "choose":
      return [...ofBounds([expr.bound]), expr.body]
    case "setFilter":
      return [...ofBounds([expr.bound]), expr.predicate]
    case "setEnumeration":
    case "tuple":
      return expr.elements
    case "functionSet":
      return [expr.domain, expr.range]
    case "functionApplication":
      return [expr.function, ...expr.args]
    case "record":
    case "recordSet":
      return expr.fields.map((field) => field.value)
    case "field":
      return [expr.record]
    case "product":
      return expr.factors
    case "except":
      return [
        expr.base,
        ...expr.updates.flatMap((update) => [...update.path.flatMap((step) => (step.kind === "index" ? step.args : [])), update.value]),
      ]
    case "if":
      return [expr.condition, expr.then, expr.else]
    case "case":
      return [...expr.arms.flatMap((arm) => [arm.condition, arm.value]), ...(expr.other === null ? [] : [expr.other])]
    case "actionSubscript":
    case "fairness":
      return [expr.action, expr.subscript]
    case "temporalQuantifier":
    case "parentheses":
    case "label":
    case "let":
      return [expr.body]
  }
}
