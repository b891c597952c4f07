// Values of TLA+ in first-order logic. Functions and sets are functions of TypeScript that return formulas, so the logic needs neither.
import type { DefinitionSymbol, Symbol } from "../resolve/symbol.ts"
import { call, type Call, type Formula } from "./logic.ts"
import type { Type } from "./types.ts"

export type Value =
  | { readonly kind: "element"; readonly term: Formula; readonly sort: string }
  | { readonly kind: "truth"; readonly formula: Formula }
  | { readonly kind: "function"; readonly domain: string; readonly at: (argument: Formula) => Value }
  /** `element` is null for the empty set `{}`, which has no type of its own. */
  | { readonly kind: "set"; readonly element: string | null; readonly has: (element: Formula) => Formula }

/** The values of the variables. */
export type State = ReadonlyMap<string, Value>

/** The meaning of the names in an expression. */
export type Scope = {
  readonly state: State
  /** The variables that already have a value in the next state. Null outside of actions. */
  readonly next: State | null
  readonly names: ReadonlyMap<Symbol, Value>
  /** `@` inside EXCEPT. */
  readonly previous?: Value
  /** Inside of `(…)'`: the names from outside. */
  readonly outside?: ReadonlyMap<Symbol, Value>
  /** Replaces calls of definitions, so that the solver knows them by name. Returns null to use the body of the definition. */
  readonly named?: (definition: DefinitionSymbol, args: readonly Value[], body: () => Formula) => Formula | null
}

/** The relation that orders a set of numbers. */
export const orderOf = (sort: string): string => `<= ${sort}`
/** The relation between the elements of a constant set of sets, and their elements. */
export const membershipIn = (sort: string): string => `in ${sort}`
/** The number 0 as an element of a constant set. */
export const zeroOf = (sort: string): Call => call(`0 ${sort}`, [], sort)

/** An arbitrary value of a type: the function `name` of the logic, applied to `args`. */
export const symbolic = (name: string, type: Type, args: readonly Formula[] = []): Value => {
  switch (type.kind) {
    case "truth":
      return { kind: "truth", formula: call(name, args, "Bool") }
    case "element":
      return { kind: "element", term: call(name, args, type.sort), sort: type.sort }
    case "set":
      return { kind: "set", element: type.element, has: (element) => call(name, [...args, element], "Bool") }
    case "function":
      return { kind: "function", domain: type.domain, at: (argument) => symbolic(name, type.range, [...args, argument]) }
  }
}
