// The module FiniteSetsExt of the TLA+ community.
import { EvaluationFailure } from "../value/failure.ts"
import * as rt from "../value/runtime.ts"
import type { Value } from "../value/value.ts"
import { visited, wrongArgument } from "./arguments.ts"
import { binary, moduleOf, operator, operatorAndValue, type OperatorArgument, unary, valueAndOperator } from "./operator.ts"

/** `op(xn, … op(x2, op(x1, base)))` for the elements x1, x2, … of the set, in their order. */
const foldSet = (op: OperatorArgument, base: Value, set: Value): Value => visited(set).reduce((result, item) => op(item, result), base)

/** The element that is `before` all others, which must all be integers. */
const extremum = (set: Value, before: (a: Value, b: Value) => boolean, name: string): Value => {
  const items = rt.elements(set)
  if (items.length === 0) throw new EvaluationFailure(`Attempted to compute the ${name} of the empty set.`)
  return items.reduce((best, item) => (before(best, item) ? best : item), items[0]!)
}

/** The subsets with `size` elements. */
const subsetsOfSize = (size: Value, set: Value): Value => {
  const items = rt.elements(set)
  if (typeof size !== "number") throw wrongArgument("first", "kSubset", "natural number", size)
  if (size < 0 || size > items.length) return rt.emptySet
  const result: Value[] = []
  const choose = (from: number, chosen: readonly Value[]): void => {
    if (chosen.length === size) {
      result.push(rt.setFromSorted(chosen))
      return
    }
    for (let i = from; i <= items.length - size + chosen.length; i += 1) choose(i + 1, [...chosen, items[i]!])
  }
  choose(0, [])
  return rt.setFromSorted(result)
}

/** All sets that contain at least one element of each given set, and are the range of a function that chooses one element of each. */
const choices = (sets: Value): Value => {
  let chosen: readonly (readonly Value[])[] = [[]]
  for (const set of rt.elements(sets)) chosen = chosen.flatMap((before) => rt.elements(set).map((item) => [...before, item]))
  return rt.makeSet(chosen.map((items) => rt.makeSet([...items])))
}

const chooseUnique = (set: Value, test: OperatorArgument): Value => {
  const found = rt.elements(set).filter((item) => rt.bool(test(item)))
  if (found.length === 1) return found[0]!
  throw new EvaluationFailure(`ChooseUnique found ${found.length} elements that satisfy the predicate, but exactly one is needed.`)
}

const plus: OperatorArgument = (a, b) => rt.add(a, b)
const times: OperatorArgument = (a, b) => rt.multiply(a, b)

export const finiteSetsExt = moduleOf(
  ["Folds", "Functions"],
  [
    operator("FoldSet", [2, 0, 0], ([op, base, set]) => foldSet(op, base, set)),
    unary("SumSet", (set) => foldSet(plus, 0, set)),
    unary("ProductSet", (set) => foldSet(times, 1, set)),
    operator("ReduceSet", [2, 0, 0], ([op, set, base]) => foldSet(op, base, set)),
    operatorAndValue("MapThenSumSet", 1, (f, set) => rt.elements(set).reduceRight((total: Value, item) => rt.add(f(item), total), 0)),
    unary("FlattenSet", rt.bigUnion),
    binary("SymDiff", (a, b) => rt.union(rt.difference(a, b), rt.difference(b, a))),
    valueAndOperator("Quantify", 1, (set, test) => rt.elements(set).filter((item) => rt.bool(test(item))).length),
    binary("kSubset", subsetsOfSize),
    unary("Max", (set) => extremum(set, rt.ge, "maximum")),
    unary("Min", (set) => extremum(set, rt.le, "minimum")),
    unary("Choices", choices),
    valueAndOperator("ChooseUnique", 1, chooseUnique),
  ],
  { includes: ["Integers", "FiniteSets"], java: "FoldSet Quantify kSubset" },
)
