/**
 * The types of generated expressions. TLA+ itself has no types, but without them most random expressions would be errors. Functions have
 * one of a few fixed domains, so most applications are valid.
 */
import type { Random } from "./random.ts"

/** The fixed domain of a function: its text, its elements as literals, and their type. */
export type Domain = { readonly text: string; readonly keys: readonly string[]; readonly type: Type }

export type Type =
  /** A model value has the tag Model. Operators are not values, but can be arguments. */
  | { readonly _tag: "Integer" | "Boolean" | "String" | "Bag" | "Model" | "Operator" }
  | { readonly _tag: "Set" | "Sequence"; readonly of: Type }
  | { readonly _tag: "Tuple"; readonly of: readonly Type[] }
  | { readonly _tag: "Record"; readonly fields: readonly (readonly [string, Type])[] }
  | { readonly _tag: "Function"; readonly domain: Domain; readonly to: Type }

export const integer: Type = { _tag: "Integer" }
export const boolean: Type = { _tag: "Boolean" }
export const string: Type = { _tag: "String" }
/** Bags of integers. */
export const bag: Type = { _tag: "Bag" }
export const operator: Type = { _tag: "Operator" }
export const setOf = (of: Type): Type => ({ _tag: "Set", of })
export const sequenceOf = (of: Type): Type => ({ _tag: "Sequence", of })
export const tupleOf = (...of: readonly Type[]): Type => ({ _tag: "Tuple", of })
export const recordOf = (fields: Readonly<Record<string, Type>>): Type => ({ _tag: "Record", fields: Object.entries(fields) })

/**
 * Together, these domains lead to every form in which TLC prints a function: `<<…>>`, `[a |-> …]` and `(k :> …)`. One domain contains
 * pairs, for functions with two arguments, and one domain contains sets.
 */
export const domains: readonly Domain[] = [
  { text: "1..2", keys: ["1", "2"], type: integer },
  { text: "0..2", keys: ["0", "1", "2"], type: integer },
  { text: "{5, 7}", keys: ["5", "7"], type: integer },
  { text: '{"a", "b"}', keys: ['"a"', '"b"'], type: string },
  { text: "BOOLEAN", keys: ["TRUE", "FALSE"], type: boolean },
  { text: '((1..2) \\X {"a"})', keys: ['<<1, "a">>', '<<2, "a">>'], type: tupleOf(integer, string) },
  { text: "{{}, {1}}", keys: ["{}", "{1}"], type: setOf(integer) },
]

/** The type of the elements of a set or a sequence. */
export const elementOf = ({ type }: { readonly type: Type }): Type => {
  if (type._tag !== "Set" && type._tag !== "Sequence") throw new Error("not a type of sets or sequences")
  return type.of
}

export const sameType = (a: Type, b: Type): boolean => a === b || (a._tag === b._tag && JSON.stringify(a) === JSON.stringify(b))

const simplest = {
  Integer: "0",
  Boolean: "TRUE",
  String: '"a"',
  Set: "{}",
  Sequence: "<<>>",
  Bag: "EmptyBag",
  // No literal exists for a model value, so this text chooses any of them.
  Model: "(CHOOSE anyServer \\in Server : TRUE)",
  Operator: "Unused",
} as const

/** The simplest expression of a type that refers to no variables. */
export const literalOf = (type: Type, nesting = 0): string => {
  switch (type._tag) {
    case "Tuple":
      return `<<${type.of.map((of) => literalOf(of, nesting)).join(", ")}>>`
    case "Record":
      return `[${type.fields.map(([name, of]) => `${name} |-> ${literalOf(of, nesting)}`).join(", ")}]`
    case "Function":
      return `[anyKey${nesting} \\in ${type.domain.text} |-> ${literalOf(type.to, nesting + 1)}]`
    default:
      return simplest[type._tag]
  }
}

/** A random type with at most this nesting. */
export const randomType = (random: Random, depth: number): Type => {
  if (depth <= 0 || random.chance(0.3)) return random.pick([integer, integer, boolean, string])
  const inner = (): Type => randomType(random, depth - 1)
  return random.choose<Type>(
    [3, () => setOf(inner())],
    [2, () => sequenceOf(inner())],
    [1, () => tupleOf(inner(), inner())],
    [1, () => recordOf({ a: inner(), b: inner() })],
    [1, () => ({ _tag: "Function", domain: random.pick(domains), to: inner() })],
    [1, () => bag],
  )
}

/** True if the order in which TLC enumerates values of this type does not depend on its internal table of strings. */
export const isOrdered = (type: Type): boolean =>
  type._tag === "Integer" ||
  type._tag === "Boolean" ||
  ((type._tag === "Set" || type._tag === "Sequence") && isOrdered(type.of)) ||
  (type._tag === "Tuple" && type.of.every(isOrdered))
