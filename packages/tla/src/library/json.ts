// The module Json of the TLA+ tools: converts values to JSON text and back.
import { EvaluationFailure } from "../value/failure.ts"
import { functionOf } from "../value/function-building.ts"
import * as rt from "../value/runtime.ts"
import { FunctionLike, type FunctionValue, ModelValue, StringValue, type Value } from "../value/value.ts"
import type { ValueTable } from "../value/value-table.ts"
import { textGiven } from "./arguments.ts"
import { hostOf } from "./host.ts"
import { binary, impure, type LibraryContext, moduleOf, unary } from "./operator.ts"

/** The JSON text of a value. Sets become arrays. Functions that are no sequences become objects, whose keys are texts of TLA+ values. */
export const toJson = (value: Value): string => {
  if (typeof value === "number" || typeof value === "boolean") return String(value)
  if (value instanceof StringValue) return JSON.stringify(value.text)
  if (value instanceof ModelValue) return JSON.stringify(value.name)
  if (value instanceof FunctionLike) return functionToJson(value.force())
  return arrayToJson(value.elements())
}

const arrayToJson = (items: readonly Value[]): string => `[${items.map(toJson).join(",")}]`

const functionToJson = (value: FunctionValue): string => (value.domain.isSequence ? arrayToJson(value.values) : objectToJson(value))

const objectToJson = ({ domain, values }: FunctionValue): string => {
  const nameOf = (key: Value): string => (key instanceof StringValue ? key.text : rt.toText(key))
  return `{${domain.keys.map((key, i) => `${JSON.stringify(nameOf(key))}:${toJson(values[i]!)}`).join(",")}}`
}

/** The value for parsed JSON data. Arrays become sequences, and objects become records. */
const fromJson = (data: unknown, valueTable: ValueTable): Value => {
  if (typeof data === "boolean") return data
  if (typeof data === "string") return valueTable.string(data)
  if (typeof data === "number") {
    const integer = Math.trunc(data)
    if (integer === (integer | 0)) return integer | 0
    throw new EvaluationFailure(`The number ${data} in the JSON text is not a 32-bit integer.`)
  }
  if (Array.isArray(data)) return rt.makeTuple(data.map((item) => fromJson(item, valueTable)))
  if (typeof data !== "object" || data === null) throw new EvaluationFailure("JSON text with null has no value in TLA+.")
  const fields = Object.entries(data)
  return functionOf(
    fields.map(([name]) => valueTable.string(name)),
    fields.map(([, item]) => fromJson(item, valueTable)),
  )
}

const parsed = (text: string, path: string, valueTable: ValueTable): Value => {
  let data: unknown
  try {
    data = JSON.parse(text)
  } catch (error) {
    throw new EvaluationFailure(`The file ${path} is not valid JSON: ${error instanceof Error ? error.message : ""}`)
  }
  return fromJson(data, valueTable)
}

const reading = (name: string, read: (text: string, path: string, valueTable: ValueTable) => Value) =>
  unary(name, (path, context) => {
    const file = textGiven(path, "first", name)
    return read(hostOf(context, name).read(file), file, context.valueTable)
  })

/** Replaces the content of a file. */
const written = (path: Value, text: string, name: string, context: LibraryContext): Value => {
  hostOf(context, name).write(textGiven(path, "first", name), text, { create: true, append: false, truncate: true, folders: true })
  return true
}

/** One line of JSON for each item of a sequence. */
export const linesOfJson = (sequence: Value, operator: string, position: string): string =>
  rt
    .itemsOf(sequence, operator, position)
    .map((item) => `${toJson(item)}\n`)
    .join("")

const serialized = (path: Value, value: Value, context: LibraryContext): Value => {
  const isContainer = value instanceof FunctionLike && (value.force().domain.isSequence || value.force().domain.isRecord)
  if (!isContainer)
    throw new EvaluationFailure(
      `The second argument of JsonSerialize should be a sequence or a record, but instead it is ${rt.toText(value)}.`,
    )
  return written(path, toJson(value), "JsonSerialize", context)
}

/** With `ToJsonObject`, the items of a sequence get the keys 0, 1, …, as in TLC. */
const toObject = (value: Value): string => {
  if (!(value instanceof FunctionLike))
    throw new EvaluationFailure(`ToJsonObject needs a function, but its argument is ${rt.toText(value)}.`)
  const { domain, values } = value.force()
  return domain.isSequence ? `{${values.map((item, i) => `"${i}":${toJson(item)}`).join(",")}}` : objectToJson(value.force())
}

export const json = moduleOf(
  [],
  [
    unary("ToJson", (value, { valueTable }) => valueTable.string(toJson(value))),
    unary("ToJsonArray", (value, { valueTable }) => valueTable.string(toJson(value))),
    unary("ToJsonObject", (value, { valueTable }) => valueTable.string(toObject(value))),
    impure(binary("JsonSerialize", serialized)),
    impure(
      binary("ndJsonSerialize", (path, value, context) =>
        written(path, linesOfJson(value, "ndJsonSerialize", "second "), "ndJsonSerialize", context),
      ),
    ),
    reading("JsonDeserialize", parsed),
    reading("ndJsonDeserialize", (text, path, valueTable) =>
      rt.makeTuple(text.split("\n").flatMap((line) => (line.trim() === "" ? [] : [parsed(line, path, valueTable)]))),
    ),
  ],
  { java: "ToJson ToJsonArray ToJsonObject JsonSerialize ndJsonSerialize JsonDeserialize ndJsonDeserialize" },
)
