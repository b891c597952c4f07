// Checks the arguments of operators, and lists the elements of sets in the order in which TLC's Java code visits them.
import { EvaluationFailure } from "../value/failure.ts"
import * as rt from "../value/runtime.ts"
import { FilteredSet, FunctionLike, type FunctionValue, LazyUnion, SetValue, StringValue, type Value } from "../value/value.ts"

/** The error for an argument of the wrong kind. `position` is a word such as "first". */
export const wrongArgument = (position: string, operator: string, wanted: string, value: Value): EvaluationFailure =>
  new EvaluationFailure(
    `The ${position} argument of ${operator} should be a ${wanted}, but instead it is ${rt.kindName(value)} ${rt.toText(value)}.`,
  )

/** A function with all its values. */
export const functionGiven = (value: Value, position: string, operator: string): FunctionValue => {
  if (value instanceof FunctionLike) return value.force()
  throw wrongArgument(position, operator, "function", value)
}

/** The text of a string. */
export const textGiven = (value: Value, position: string, operator: string): string => {
  if (value instanceof StringValue) return value.text
  throw wrongArgument(position, operator, "string", value)
}

/** An integer that is not negative. */
export const naturalGiven = (value: Value, position: string, operator: string): number => {
  if (typeof value === "number" && value >= 0) return value
  throw wrongArgument(position, operator, "natural number", value)
}

/**
 * The elements of a set as TLC's Java code visits them. If TLC has not enumerated a union, such as `SUBSET S \cup SUBSET T`, this code visits
 * common elements twice.
 */
export const visited = (set: Value): readonly Value[] => {
  if (set instanceof LazyUnion && set.listed === null) return [...visited(set.left), ...visited(set.right)]
  if (set instanceof FilteredSet && set.listed === null) return visited(set.base).filter((item) => set.has(item))
  return rt.elements(set)
}

/** The elements that the function `given` has in its range. */
export const rangeOf = (given: Value, operator: string): SetValue => rt.makeSet(functionGiven(given, "first", operator).values.slice())

/** `<<a, b>>` */
export const pair = (a: Value, b: Value): Value => rt.makeTuple([a, b])
