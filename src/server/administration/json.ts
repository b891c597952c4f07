/**
 * Formats JSON as ZooKeeper's AdminServer does: indented, with exact 64-bit integers, and with a decimal point in every floating-point
 * number. (Apache: JsonOutputter.)
 */

/** A floating-point number. It is rounded to four decimals, and has a decimal point even if it is an integer. */
export type Decimal = { readonly _tag: "Decimal"; readonly value: number }

/** A JSON value. A Map becomes an object whose fields have the same order. */
export type Json =
  | string
  | number
  | bigint
  | boolean
  | null
  | Decimal
  | readonly Json[]
  | ReadonlyMap<string, Json>
  | { readonly [name: string]: Json }

/** A list with many members; see `longList`. */
export type LongList = { readonly _tag: "LongList"; readonly members: Iterable<Json> }
/** An object with many fields; see `longObject`. */
export type LongObject = { readonly _tag: "LongObject"; readonly fields: Iterable<readonly [name: string, value: FieldValue]> }

/** The value of a field in a response. */
export type FieldValue = Json | LongList | LongObject

/** Rounds a floating-point number to four decimals, and formats it like Java: `2.6667`, `0.0`. */
export const decimalText = (value: number): string => {
  const rounded = Math.round(value * 10_000) / 10_000
  return Number.isInteger(rounded) ? rounded.toFixed(1) : String(rounded)
}

/** Marks a number as a floating-point number. */
export const decimal = (value: number): Decimal => ({ _tag: "Decimal", value })

/** Creates a long list. Its members are created one by one while the list is written. */
export const longList = (members: Iterable<Json>): LongList => ({ _tag: "LongList", members })

/** Creates a long object. Its fields are created one by one while the object is written. */
export const longObject = (fields: Iterable<readonly [string, FieldValue]>): LongObject => ({ _tag: "LongObject", fields })

const isDecimal = (value: object): value is Decimal => "_tag" in value

const isList = (value: object): value is readonly Json[] => Array.isArray(value)

const fieldsOf = (value: ReadonlyMap<string, Json> | { readonly [name: string]: Json }): readonly (readonly [string, Json])[] =>
  value instanceof Map ? Array.from(value as ReadonlyMap<string, Json>) : Object.entries(value)

const indentation = "  "

/** Formats a value. `indent` is the indentation of the line on which it begins. */
export const jsonText = (value: Json, indent = ""): string => {
  if (typeof value === "bigint") return value.toString()
  if (typeof value !== "object" || value === null) return JSON.stringify(value)
  if (isDecimal(value)) return decimalText(value.value)
  if (isList(value)) return value.length === 0 ? "[ ]" : `[ ${value.map((one) => jsonText(one, indent)).join(", ")} ]`
  const inner = indent + indentation
  const fields = fieldsOf(value).map(([name, field]) => `${inner}${JSON.stringify(name)} : ${jsonText(field, inner)}`)
  return fields.length === 0 ? "{ }" : `{\n${fields.join(",\n")}\n${indent}}`
}

const isLong = (value: FieldValue): value is LongList | LongObject =>
  typeof value === "object" && value !== null && "_tag" in value && (value._tag === "LongList" || value._tag === "LongObject")

/** Formats a value in small pieces. `indent` is the indentation of the line on which it begins. */
export function* jsonPieces(value: FieldValue, indent = ""): Generator<string> {
  if (!isLong(value)) return yield jsonText(value, indent)
  const isLongList = value._tag === "LongList"
  const inner = indent + indentation
  let before = isLongList ? "[ " : "{\n"
  if (isLongList)
    for (const member of value.members) {
      yield before + jsonText(member, indent)
      before = ", "
    }
  else
    for (const [name, field] of value.fields) {
      yield `${before}${inner}${JSON.stringify(name)} : `
      yield* jsonPieces(field, inner)
      before = ",\n"
    }
  const isEmpty = before === "[ " || before === "{\n"
  yield isLongList ? (isEmpty ? "[ ]" : " ]") : isEmpty ? "{ }" : `\n${indent}}`
}
