// Values of TLA+ in first-order logic. Functions and sets are functions of TypeScript that return formulas, so the logic needs neither.
//
// A term of a sort stands for an element of that constant set, and a function has a whole constant set as its domain. So every value has
// a type, and no expression of the logic is undefined. Values of different types are never compared, because constant sets can overlap.
import type { SourceLocation } from "../error.ts"
import { call, choose, type Call, type Formula } from "./logic.ts"
import type { Type } from "./types.ts"
import { wrong } from "./unsupported.ts"

export type Value =
  | { readonly kind: "element"; readonly term: Formula; readonly sort: string }
  | { readonly kind: "truth"; readonly formula: Formula }
  | { readonly kind: "function"; readonly domain: string; readonly at: (argument: Formula) => Value }
  /** `element` is null for the empty set `{}`, which has no type of its own. */
  | { readonly kind: "set"; readonly element: string | null; readonly has: (element: Formula) => Formula }

export type ValueOf<Kind extends Value["kind"]> = Extract<Value, { readonly kind: Kind }>

/** The values of the variables. */
export type State = ReadonlyMap<string, Value>

/** The relation that orders a set of numbers. */
export const orderOf = (sort: string): string => `<= ${sort}`
/** The relation between the elements of a constant set of sets, and their elements. */
export const membershipIn = (sort: string): string => `in ${sort}`
/** The number 0 as an element of a constant set. */
export const zeroOf = (sort: string): Call => call(`0 ${sort}`, [], sort)

/** An element for which only the type of a result matters. */
export const anyOf = (sort: string): Call => call(`any ${sort}`, [], sort)

/** A formula or a term as a value. */
export const truth = (formula: Formula): Value => ({ kind: "truth", formula })
export const element = (term: Formula, sort: string): Value => ({ kind: "element", term, sort })

/** An arbitrary value of a type: the function `name` of the logic, applied to `args`. */
export const symbolic = (name: string, type: Type, args: readonly Formula[] = []): Value => {
  switch (type.kind) {
    case "truth":
      return truth(call(name, args, "Bool"))
    case "element":
      return element(call(name, args, type.sort), type.sort)
    case "set":
      return { kind: "set", element: type.element, has: (one) => call(name, [...args, one], "Bool") }
    case "function":
      return { kind: "function", domain: type.domain, at: (argument) => symbolic(name, type.range, [...args, argument]) }
  }
}

/** True if the type contains the value. The type of a function's result is the same for all arguments, so one argument decides. */
export const hasType = (value: Value, type: Type): boolean => {
  switch (type.kind) {
    case "truth":
      return value.kind === "truth"
    case "element":
      return value.kind === "element" && value.sort === type.sort
    case "set":
      return value.kind === "set" && (value.element ?? type.element) === type.element
    case "function":
      return value.kind === "function" && value.domain === type.domain && hasType(value.at(anyOf(type.domain)), type.range)
  }
}

/** Gives the sort from its type to each `{}` in a value. */
export const withType = (value: Value, type: Type): Value => {
  if (value.kind === "set" && type.kind === "set") return { ...value, element: type.element }
  if (value.kind === "function" && type.kind === "function") return { ...value, at: (argument) => withType(value.at(argument), type.range) }
  return value
}

/** The sort of the elements of both sets. Null if both are `{}`. */
export const commonSort = (a: ValueOf<"set">, b: ValueOf<"set">, at: SourceLocation): string | null => {
  if (a.element !== null && b.element !== null && a.element !== b.element) throw wrong(at, "these sets have different types")
  return a.element ?? b.element
}

/** A function. Its result is computed once for any argument, so that a wrong one is refused even if the function is never applied. */
export const functionOn = (domain: string, at: (argument: Formula) => Value): Value => {
  at(anyOf(domain))
  return { kind: "function", domain, at }
}

/** IF … THEN … ELSE for two values of one type. The condition moves into sets and functions. */
export const chooseValue = (condition: Formula, a: Value, b: Value, at: SourceLocation): Value => {
  if (a.kind === "truth" && b.kind === "truth") return truth(choose(condition, a.formula, b.formula))
  if (a.kind === "element" && b.kind === "element" && a.sort === b.sort) return element(choose(condition, a.term, b.term), a.sort)
  if (a.kind === "function" && b.kind === "function" && a.domain === b.domain)
    return functionOn(a.domain, (argument) => chooseValue(condition, a.at(argument), b.at(argument), at))
  if (a.kind === "set" && b.kind === "set")
    return { kind: "set", element: commonSort(a, b, at), has: (one) => choose(condition, a.has(one), b.has(one)) }
  throw wrong(at, "the two values have different types")
}
