// The module Relation of the TLA+ community. A relation is a function from pairs to booleans, or an operator with two arguments.
import * as rt from "../value/runtime.ts"
import type { Value } from "../value/value.ts"
import { pair } from "./arguments.ts"
import { binary, type LibraryOperator, moduleOf, operatorAndValue } from "./operator.ts"

type Related = (a: Value, b: Value) => boolean
type Property = (related: Related, items: readonly Value[]) => boolean

const isReflexive: Property = (related, items) => items.every((x) => related(x, x))
const isIrreflexive: Property = (related, items) => items.every((x) => !related(x, x))
const isSymmetric: Property = (related, items) => items.every((x) => items.every((y) => related(x, y) === related(y, x)))
const isAntiSymmetric: Property = (related, items) =>
  items.every((x) => items.every((y) => !(related(x, y) && related(y, x)) || rt.eq(x, y)))
const isAsymmetric: Property = (related, items) => items.every((x) => items.every((y) => !(related(x, y) && related(y, x))))
const isTransitive: Property = (related, items) =>
  items.every((x) => items.every((y) => items.every((z) => !(related(x, y) && related(y, z)) || related(x, z))))
const isStrictPartialOrder: Property = (related, items) =>
  isIrreflexive(related, items) && isAntiSymmetric(related, items) && isTransitive(related, items)
const isPartialOrder: Property = (related, items) =>
  isReflexive(related, items) && isAntiSymmetric(related, items) && isTransitive(related, items)
const isStrictTotalOrder: Property = (related, items) =>
  isStrictPartialOrder(related, items) && items.every((x) => items.every((y) => rt.eq(x, y) || related(x, y) || related(y, x)))
const isTotalOrder: Property = (related, items) =>
  isPartialOrder(related, items) && items.every((x) => items.every((y) => related(x, y) || related(y, x)))

/** The operators for a property: one for a relation that is a function, and one for an operator. */
const both = (name: string, property: Property): readonly LibraryOperator[] => [
  binary(name, (relation, set) => property((a, b) => rt.bool(rt.apply(relation, pair(a, b))), rt.elements(set))),
  operatorAndValue(`${name}Under`, 2, (related, set) => property((a, b) => rt.bool(related(a, b)), rt.elements(set))),
]

/** For each pair of items, true if a chain of related items leads from the first to the second one. Uses Warshall's algorithm. */
export const reachability = (items: readonly Value[], related: Related): boolean[][] => {
  const matrix = items.map((x) => items.map((y) => related(x, y)))
  for (let via = 0; via < items.length; via += 1)
    for (const row of matrix) if (row[via] === true) matrix[via]!.forEach((reached, to) => (row[to] ||= reached))
  return matrix
}

/** The function from pairs of elements of `set` to the booleans in the matrix. */
export const relationOf = (set: Value, matrix: readonly (readonly boolean[])[]): Value =>
  rt.makeFunction(rt.domainOfSet(rt.product([set, set])), matrix.flat())

const closure = (relation: Value, set: Value, isReflexiveToo: boolean): boolean[][] => {
  const matrix = reachability(rt.elements(set), (a, b) => rt.bool(rt.apply(relation, pair(a, b))))
  if (isReflexiveToo) matrix.forEach((row, i) => (row[i] = true))
  return matrix
}

export const relation = moduleOf(
  [],
  [
    ...both("IsReflexive", isReflexive),
    ...both("IsIrreflexive", isIrreflexive),
    ...both("IsSymmetric", isSymmetric),
    ...both("IsAntiSymmetric", isAntiSymmetric),
    ...both("IsAsymmetric", isAsymmetric),
    ...both("IsTransitive", isTransitive),
    ...both("IsStrictlyPartiallyOrdered", isStrictPartialOrder),
    ...both("IsPartiallyOrdered", isPartialOrder),
    ...both("IsStrictlyTotallyOrdered", isStrictTotalOrder),
    ...both("IsTotallyOrdered", isTotalOrder),
    binary("TransitiveClosure", (related, set) => relationOf(set, closure(related, set, false))),
    binary("ReflexiveTransitiveClosure", (related, set) => relationOf(set, closure(related, set, true))),
    binary("IsConnected", (related, set) => closure(related, set, true).every((row) => row.every(Boolean))),
  ],
  { includes: ["Naturals", "FiniteSets"] },
)
