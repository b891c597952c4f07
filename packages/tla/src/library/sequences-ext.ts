// The module SequencesExt of the TLA+ community.
import { EvaluationFailure } from "../value/failure.ts"
import * as rt from "../value/runtime.ts"
import { LazyUnion, type SetValue, type Value } from "../value/value.ts"
import { functionGiven, pair, rangeOf, wrongArgument } from "./arguments.ts"
import { foldFunction } from "./functions.ts"
import { binary, type LibraryOperator, moduleOf, operator, type OperatorArgument, ternary, unary, valueAndOperator } from "./operator.ts"
import { subsequences } from "./subsequences.ts"
import { sortSeq } from "./tlc.ts"

const emptyTuple = rt.emptyTuple

const toBag = (s: Value): Value => {
  const { values } = functionGiven(s, "first", "ToBag")
  const domain = rt.domainOfSet(rangeOf(s, "ToBag"))
  return rt.makeFunction(
    domain,
    domain.keys.map((key) => values.filter((value) => rt.eq(value, key)).length),
  )
}

const setToSeq = (set: Value): Value => rt.makeTuple(rt.elements(set))

/** All orders of the items, in ascending order if the items are sorted. */
const ordersOf = (items: readonly Value[]): readonly (readonly Value[])[] =>
  items.length === 0 ? [[]] : items.flatMap((item, i) => ordersOf(items.toSpliced(i, 1)).map((rest) => [item, ...rest]))

/** The largest set for which all orders are built. TLC's limit of a million elements allows 9, too. */
const orderedMax = 9

const setToSeqs = (set: Value): readonly Value[] => {
  const items = rt.elements(set)
  if (items.length > orderedMax) throw new EvaluationFailure(`A set of ${items.length} elements has too many orders to be enumerated.`)
  return ordersOf(items).map((order) => rt.makeTuple(order))
}

/** The sequences of up to `longest` elements of `set`. */
const seqOf = (set: Value, longest: Value): Value => {
  let result: SetValue = rt.makeSet([emptyTuple])
  const lengths = rt.elements(rt.interval(0, longest))
  if (lengths.length === 0) return rt.emptySet
  for (const length of lengths.slice(1)) result = new LazyUnion(result, rt.asSet(rt.functionSet(rt.interval(1, length), set)))
  return result
}

const isSorted = (s: Value, before: OperatorArgument): boolean => {
  const items = rt.itemsOf(s, "IsSorted", "first ")
  return items.every((item, i) => items.slice(i + 1).every((later) => rt.bool(before(item, later))))
}

const itemAt = (s: Value, index: Value): Value => rt.apply(s, index)

const mapped = (s: Value, change: (item: Value, index: number) => Value): Value =>
  rt.makeTuple(Array.from({ length: rt.len(s) }, (_, i) => change(itemAt(s, i + 1), i)))

const reversed = (s: Value): Value => {
  const length = rt.len(s)
  return rt.makeTuple(Array.from({ length }, (_, i) => itemAt(s, length - i)))
}

const insertedAt = (s: Value, index: Value, item: Value): Value =>
  rt.concat(rt.concat(rt.subSeq(s, 1, rt.subtract(index, 1)), rt.makeTuple([item])), rt.subSeq(s, index, rt.len(s)))

const replacedAt = (s: Value, index: Value, item: Value): Value => {
  const f = functionGiven(s, "first", "ReplaceAt")
  const position = rt.indexForUpdate(f, index)
  return position < 0 ? f : rt.updated(f, position, item)
}

const removedAt = (s: Value, index: Value): Value =>
  rt.concat(rt.subSeq(s, 1, rt.subtract(index, 1)), rt.subSeq(s, rt.add(index, 1), rt.len(s)))

/** The items without the first one that satisfies the test. */
const withoutFirst = (items: readonly Value[], test: (item: Value) => boolean): Value => {
  const index = items.findIndex(test)
  return rt.makeTuple(index < 0 ? items : items.toSpliced(index, 1))
}

/**
 * Creates an operator that finds the first or the last item that satisfies a test. Its value is the position of the item in the whole
 * sequence, or 0.
 */
const search = (name: string, isLast: boolean): LibraryOperator =>
  valueAndOperator(name, 1, (s, test) => {
    const items = rt.itemsOf(s, name, "first ")
    const satisfies = (item: Value): boolean => rt.bool(test(item))
    return 1 + (isLast ? items.findLastIndex(satisfies) : items.findIndex(satisfies))
  })

/** Like `search`, but searches only the positions from the second to the third argument. */
const searchWithin = (name: string, isLast: boolean): LibraryOperator =>
  operator(name, [0, 0, 0, 1], ([s, from, to, test]) => {
    const items = rt.itemsOf(s, name, "first ")
    if (typeof from !== "number") throw wrongArgument("second", name, "natural number", from)
    if (typeof to !== "number") throw wrongArgument("third", name, "natural number", to)
    if (from > to) return 0
    const outside = from < 1 || from > items.length ? from : to > items.length ? to : null
    if (outside !== null) throw new EvaluationFailure(`${name} got the position ${outside}, which is not in the sequence ${rt.toText(s)}.`)
    const satisfies = (item: Value): boolean => rt.bool(test(item))
    const part = items.slice(from - 1, to)
    const index = isLast ? part.findLastIndex(satisfies) : part.findIndex(satisfies)
    return index < 0 ? 0 : from + index
  })

const modulo = (a: Value, b: Value): Value => {
  const rest = rt.modulo(a, b)
  return rest === 0 ? b : rest
}

const flattened = (sequences: Value): Value => {
  const count = rt.len(sequences)
  if (count === 0) return sequences
  return Array.from({ length: count }, (_, i) => itemAt(sequences, i + 1)).reduce((result, part) => rt.concat(result, part))
}

const zip = (s: Value, t: Value): Value =>
  rt.makeTuple(Array.from({ length: Math.min(rt.len(s), rt.len(t)) }, (_, i) => pair(itemAt(s, i + 1), itemAt(t, i + 1))))

const interleaved = (s: Value, t: Value): Value => {
  const [length, other] = [rt.len(s), rt.len(t)]
  if (length !== other)
    throw new EvaluationFailure(`Interleave needs sequences of the same length, but their lengths are ${length} and ${other}.`)
  if (length === 0) return pair(emptyTuple, emptyTuple)
  return rt.makeTuple(Array.from({ length }, (_, i) => [rt.makeTuple([itemAt(s, i + 1)]), rt.makeTuple([itemAt(t, i + 1)])]).flat())
}

const folds: readonly LibraryOperator[] = [
  operator("FoldSeq", [2, 0, 0], ([op, base, s]) => foldFunction(op, base, s)),
  operator("FoldLeft", [2, 0, 0], ([op, base, s]) => rt.itemsOf(s, "FoldLeft", "third ").reduce((result, item) => op(result, item), base)),
  operator("FoldRight", [2, 0, 0], ([op, s, base]) =>
    rt.itemsOf(s, "FoldRight", "second ").reduceRight((result, item) => op(item, result), base),
  ),
  operator("FoldLeftDomain", [2, 0, 0], ([op, base, s]) =>
    rt.itemsOf(s, "FoldLeftDomain", "third ").reduce((result, _item, i) => op(result, i + 1), base),
  ),
  operator("FoldRightDomain", [2, 0, 0], ([op, s, base]) =>
    rt.itemsOf(s, "FoldRightDomain", "second ").reduceRight((result, _item, i) => op(i + 1, result), base),
  ),
]

export const sequencesExt = moduleOf(
  [],
  [
    unary("ToSet", (s) => rangeOf(s, "ToSet")),
    unary("ToBag", toBag),
    unary("SetToSeq", setToSeq),
    unary("SetToSeqs", (set) => rt.setFromSorted(setToSeqs(set))),
    valueAndOperator("SetToSortSeq", 2, (set, before) => sortSeq(setToSeq(set), before)),
    unary("SetToAllKPermutations", (set) => rt.makeSet(rt.elements(rt.powerSet(set)).flatMap(setToSeqs))),
    binary("TupleOf", (set, length) => rt.functionSet(rt.interval(1, length), set)),
    binary("SeqOf", seqOf),
    binary("BoundedSeq", seqOf),
    binary("Contains", (s, item) => rt.itemsOf(s, "Contains").some((other) => rt.eq(other, item))),
    valueAndOperator("IsSorted", 2, isSorted),
    unary("Reverse", reversed),
    binary("Remove", (s, item) => rt.selectSeq(s, (other) => !rt.eq(other, item))),
    ternary("ReplaceAll", (s, old, item) => mapped(s, (other) => (rt.eq(other, old) ? item : other))),
    search("SelectInSeq", false),
    searchWithin("SelectInSubSeq", false),
    search("SelectLastInSeq", true),
    searchWithin("SelectLastInSubSeq", true),
    ternary("InsertAt", insertedAt),
    ternary("ReplaceAt", replacedAt),
    binary("RemoveAt", removedAt),
    binary("RemoveFirst", (s, item) => withoutFirst(rt.itemsOf(s, "RemoveFirst", "first "), (other) => rt.eq(other, item))),
    valueAndOperator("RemoveFirstMatch", 1, (s, test) =>
      withoutFirst(rt.itemsOf(s, "RemoveFirstMatch", "first "), (item) => rt.bool(test(item))),
    ),
    binary("Cons", (item, s) => rt.concat(rt.makeTuple([item]), s)),
    binary("Snoc", (item, s) => rt.append(s, item)),
    unary("Front", (s) => rt.subSeq(s, 1, rt.len(s) - 1)),
    unary("Last", (s) => itemAt(s, rt.len(s))),
    binary("SeqMod", modulo),
    ...folds,
    unary("FlattenSeq", flattened),
    binary("Zip", zip),
    binary("Interleave", interleaved),
    ...subsequences,
  ],
  {
    includes: ["Sequences", "Naturals", "FiniteSets", "FiniteSetsExt", "Folds", "Functions", "Bags", "TLC"],
    java:
      "SetToSeq SetToSeqs Contains LongestCommonPrefix FoldSeq FoldLeft FoldRight FoldLeftDomain FoldRightDomain ReplaceFirstSubSeq " +
      "ReplaceAllSubSeqs IsPrefix SelectInSeq SelectInSubSeq SelectLastInSeq SelectLastInSubSeq RemoveFirst RemoveFirstMatch Suffixes AllSubSeqs",
  },
)
