// The module BagsExt of the TLA+ community.
import { EvaluationFailure } from "../value/failure.ts"
import { functionOf } from "../value/function-building.ts"
import * as rt from "../value/runtime.ts"
import type { Value } from "../value/value.ts"
import { functionGiven } from "./arguments.ts"
import { mapThenFoldSet } from "./folds.ts"
import { binary, moduleOf, operator, type OperatorArgument, unary } from "./operator.ts"

/** The bag with another number of copies of one element. An element without copies is removed. */
const withCopies = (bag: Value, item: Value, change: (copies: Value) => Value, name: string): Value => {
  const { domain, values } = functionGiven(bag, "first", name)
  const index = domain.indexOf(item)
  const copies = change(index < 0 ? 0 : values[index]!)
  if (index < 0) return copies === 0 ? bag : functionOf([...domain.keys, item], [...values, copies])
  if (copies === 0) return rt.makeFunction(rt.domainOfKeys(domain.keys.toSpliced(index, 1)), values.toSpliced(index, 1))
  return rt.makeFunction(domain, values.with(index, copies))
}

/** `op(… op(op(base, x1), x1) …, xn)`, with each element as often as the bag contains it. */
const foldBag = (op: OperatorArgument, base: Value, bag: Value): Value => {
  const { domain, values } = functionGiven(bag, "third", "FoldBag")
  let result = base
  domain.keys.forEach((key, i) => {
    const copies = values[i]!
    if (typeof copies !== "number" || copies <= 0)
      throw new EvaluationFailure(`FoldBag needs a bag, but the function has the value ${rt.toText(copies)} for ${rt.toText(key)}.`)
    for (let copy = 0; copy < copies; copy += 1) result = op(result, key)
  })
  return result
}

const mapThenFoldBag = (op: OperatorArgument, base: Value, f: OperatorArgument, bag: Value): Value => {
  const copiesOf = (item: Value): number => {
    const copies = rt.apply(bag, item)
    if (typeof copies === "number" && copies > 0) return copies
    throw new EvaluationFailure(`MapThenFoldBag needs a bag, but the function has the value ${rt.toText(copies)} for ${rt.toText(item)}.`)
  }
  const combined: OperatorArgument = (item) => {
    let result = base
    for (let copy = copiesOf(item); copy > 0; copy -= 1) result = op(result, f(item))
    return result
  }
  return mapThenFoldSet(op, base, combined, (set) => rt.elements(set)[0]!, rt.domainOf(bag))
}

export const bagsExt = moduleOf(
  [],
  [
    binary("BagAdd", (bag, item) => withCopies(bag, item, (copies) => rt.add(copies, 1), "BagAdd")),
    binary("BagRemove", (bag, item) => withCopies(bag, item, (copies) => (copies === 0 ? 0 : rt.subtract(copies, 1)), "BagRemove")),
    binary("BagRemoveAll", (bag, item) => withCopies(bag, item, () => 0, "BagRemoveAll")),
    operator("MapThenFoldBag", [2, 0, 1, 1, 0], ([op, base, f, , bag]) => mapThenFoldBag(op, base, f, bag)),
    operator("FoldBag", [2, 0, 0], ([op, base, bag]) => foldBag(op, base, bag)),
    unary("SumBag", (bag) => foldBag((a, b) => rt.add(a, b), 0, bag)),
    unary("ProductBag", (bag) => foldBag((a, b) => rt.multiply(a, b), 1, bag)),
  ],
  { java: "FoldBag" },
)
