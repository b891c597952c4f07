// Evaluates the terms of a false formula, such as `Known(s)` and `committed` in `IsPrefix(Known(s), committed)`.
import { withoutParentheses } from "../resolve/expressions.ts"
import type { Expr } from "../syntax/ast.ts"
import { toText } from "../value/runtime.ts"
import type { CauseFinder, NamedValue, Subject } from "./cause.ts"

/** The variables that an expression reads, in either state. */
export const variablesIn = ({ model }: CauseFinder, { expr, place, wrap }: Subject): readonly string[] => {
  let bits = 0n
  model.compileFormula((builder) => {
    const { current, next } = builder.usage.of(wrap(expr), place(builder))
    bits = current | next
    return builder.formula({ kind: "boolean", value: true, at: expr.at }, "constant")
  }, [])
  return model.variables.filter((_, index) => ((bits >> BigInt(index)) & 1n) === 1n)
}

export const operandsOf = (expr: Expr): readonly Expr[] => {
  switch (expr.kind) {
    case "apply":
      return expr.args.filter((arg) => arg.kind !== "lambda")
    case "and":
    case "or":
      return expr.items
    case "quantifier":
    case "setMap":
      return [...expr.bounds.flatMap(({ set }) => set ?? []), expr.body]
    case "setFilter":
      return [expr.bound.set ?? [], expr.predicate].flat()
    case "if":
      return [expr.condition, expr.then, expr.else]
    case "tuple":
      return expr.elements
    case "field":
      return [expr.record]
    case "functionApplication":
      return [expr.function]
    default:
      return []
  }
}

/** `isComplete` is false if the values do not decide the formula, because other terms depend on a quantifier inside it. */
export const termsOf = (
  finder: CauseFinder,
  subject: Subject,
  terms = operandsOf(withoutParentheses(subject.expr)),
): { readonly values: readonly NamedValue[]; readonly isComplete: boolean } => {
  const values = new Map<string, string>()
  let isComplete = true
  const visit = (given: Expr): void => {
    const expr = withoutParentheses(given)
    const value = finder.attempt(() => toText(finder.value({ ...subject, expr })), undefined)
    const isTruth = value === "TRUE" || value === "FALSE"
    const isConnective = ["and", "or", "quantifier"].includes(expr.kind) || (expr.kind === "apply" && expr.fixity !== "call")
    if (value === undefined || (isTruth && !isConnective) || expr.kind === "setFilter") isComplete = false
    const text = finder.text(expr)
    if (value === undefined || (isTruth && isConnective)) operandsOf(expr).forEach(visit)
    else if (text !== value) values.set(text, value)
    if (expr.kind === "apply" && expr.name === "\\cap") {
      isComplete = false
      operandsOf(expr).forEach(visit)
    }
    // A size, or the result of a predicate, hides the values that it comes from.
    if (value !== undefined && expr.kind === "apply" && !isConnective && (isTruth || ["Len", "Cardinality"].includes(expr.name)))
      operandsOf(expr).forEach(visit)
  }
  terms.forEach(visit)
  return { values: Array.from(values, ([text, value]) => ({ text, value })), isComplete: isComplete && values.size > 0 }
}
