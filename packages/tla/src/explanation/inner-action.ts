// Finds the action inside a wrapper such as `MemoryNext == Next /\ Remembers`. Like TLC, a search gives all such steps the wrapper's name.
import type { ActionCall } from "../compile/action-trail.ts"
import type { Model } from "../model/model.ts"
import { withoutParentheses } from "../resolve/expressions.ts"
import type { Expr } from "../syntax/ast.ts"
import { toText } from "../value/text.ts"
import type { Value } from "../value/value.ts"

export type NamedAction = { readonly action: string; readonly parameters: readonly { readonly name: string; readonly value: string }[] }

const isChoice = (given: Expr): boolean => {
  const expr = withoutParentheses(given)
  if (expr.kind === "let") return isChoice(expr.body)
  return ["or", "if", "case"].includes(expr.kind) || (expr.kind === "quantifier" && expr.quantifier === "exists")
}

/** A definition without parameters that only calls an operator leaves the choice to that operator. */
const chooses = ({ symbol: { body, params } }: ActionCall): boolean =>
  body?.kind === "expression" && (isChoice(body.expr) || (params.length === 0 && body.expr.kind === "apply" && body.expr.fixity === "call"))

const takesOperators = ({ symbol }: ActionCall): boolean => symbol.params.some(({ arity }) => arity > 0)

/** A wrapper adds at most a few variables to its action. An ordinary action also uses others, but only for parts of its effect. */
const wraps = (outer: ActionCall, inner: ActionCall, isRelation: boolean): boolean => {
  if (chooses(outer) && inner.assigned === outer.assigned) return true
  const wrapsRelation = outer.symbol.params.length + inner.symbol.params.length === 0 && chooses(inner)
  return (isRelation || wrapsRelation || takesOperators(outer)) && 2 * inner.assigned >= outer.assigned
}

const innerOf = (calls: readonly ActionCall[], wrapper: string): NamedAction | undefined => {
  const first = calls.findIndex((call, at) => call.symbol.name === wrapper && (at === 0 || takesOperators(call)))
  if (first === -1) return undefined
  const { symbol, args } = calls.find((call, at) => at >= first && (at === calls.length - 1 || !wraps(call, calls[at + 1]!, at === 0)))!
  return { action: symbol.name, parameters: args().map((value, at) => ({ name: symbol.params[at]!.name, value: toText(value) })) }
}

/** Returns a function that names the step from a state to a wanted one. Its result is undefined if `name` is no wrapper. */
export const innerActions = (model: Model) => {
  const trail: ActionCall[] = []
  const program = model.compileNext(trail)
  return (name: string, from: readonly Value[], isWanted: (state: readonly Value[]) => boolean): NamedAction | undefined => {
    let found: NamedAction | undefined
    trail.length = 0
    program.setEmit(() => {
      if (found === undefined && isWanted(program.next())) found = innerOf(trail.toReversed(), name)
    })
    program.load(from)
    try {
      program.generate.get("Next")?.()
    } catch (error) {
      throw program.explain(error)
    }
    return found
  }
}
