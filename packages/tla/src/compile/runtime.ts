// The object `rt` of generated programs, with the operations on values, and functions that throw evaluation errors.
import { checkedArgument, EvaluationFailure, FilteredSet, LazyFunction } from "../value/value.ts"
import type { Value } from "../value/value.ts"
import * as operations from "../value/runtime.ts"

const fail = (message: string): never => {
  throw new EvaluationFailure(message)
}

/** Thrown by the code for ENABLED at the first next state that it finds, because one next state is sufficient. */
const found = Symbol("found")

export const runtime = {
  ...operations,
  found,
  /** Checks that the end of an interval is an integer. */
  int: (value: Value): number =>
    typeof value === "number" ? value : fail(`the ends of an interval must be integers, but one end is ${operations.toText(value)}`),
  filteredSet: (set: Value, accepts: (value: Value) => boolean): Value => new FilteredSet(operations.asSet(set), accepts),
  lazyFunction: (domain: Value, body: (argument: Value) => Value): Value => new LazyFunction(operations.asSet(domain), body),
  checkedArgument: (domain: Value, argument: Value): Value => checkedArgument(operations.asSet(domain), argument),
  noCase: (): never => fail("no condition of this CASE is true, and it has no OTHER"),
  noWitness: (): never => fail("CHOOSE found no element that satisfies the predicate"),
  unbounded: (names: string): never =>
    fail(`a quantifier or CHOOSE over ${names} has no set to range over, so it cannot be evaluated; write ${names} \\in S`),
  unassignedBetween: (name: string): never =>
    fail(`the action after \\cdot reads ${name}, to which the action before \\cdot assigns no value`),
  unassigned: (name: string): never =>
    fail(`the new value of ${name} is read before it is assigned; the conjuncts of an action are evaluated in the order of the text`),
} as const
