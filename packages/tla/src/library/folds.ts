// The module Folds of the TLA+ community: combines the elements of a set with an operator.
import * as rt from "../value/runtime.ts"
import type { Value } from "../value/value.ts"
import { moduleOf, operator, type OperatorArgument } from "./operator.ts"

/** `op(f(x1), op(f(x2), … op(f(xn), base)))`, where `choose` selects x1 from `set`, x2 from the rest, and so on. */
export const mapThenFoldSet = (op: OperatorArgument, base: Value, f: OperatorArgument, choose: OperatorArgument, set: Value): Value => {
  const chosen: Value[] = []
  for (let rest: Value = rt.asSet(set); rt.cardinality(rest) > 0; rest = rt.withoutElement(rest, chosen.at(-1)!)) {
    const next = choose(rest)
    // Without this check, a `choose` that returns other values would never end.
    if (!rt.member(next, rest))
      throw new rt.EvaluationFailure(`MapThenFoldSet chose ${rt.toText(next)}, which is not in ${rt.toText(rest)}.`)
    chosen.push(next)
  }
  return chosen.reduceRight((result, item) => op(f(item), result), base)
}

export const folds = moduleOf(
  [],
  [operator("MapThenFoldSet", [2, 0, 1, 1, 0], ([op, base, f, choose, set]) => mapThenFoldSet(op, base, f, choose, set))],
)
