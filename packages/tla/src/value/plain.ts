// Values as plain data (JSON), the external form of states.
//
//   <<1, 2>>            [1, 2]                      {1, 2}     {"#set": [1, 2]}
//   [a |-> 1]           {"a": 1}                    s1         {"#model": "s1"}
//   (1 :> 2 @@ 5 :> 6)  {"#fn": [[1, 2], [5, 6]]}   1, TRUE    1, true
//
// A record with a field that begins with `#`, or is `__proto__`, is written as `#fn` with strings as keys, so that it can be read again.
import { ModelValue, StringValue } from "./atom.ts"
import { type Domain, makeFunction, makeTuple, recordDomain } from "./domain.ts"
import { EvaluationFailure } from "./failure.ts"
import { makeSet } from "./finite-set.ts"
import { functionOf } from "./function-building.ts"
import { FunctionLike, type FunctionValue, type Value } from "./shape.ts"
import { toText } from "./text.ts"
import type { ValueTable } from "./value-table.ts"

/** A value as plain data, safe for JSON. */
export type PlainData = number | boolean | string | readonly PlainData[] | { readonly [key: string]: PlainData }

/** The error for plain data that is not a valid value. */
export class PlainDataError extends Error {
  override readonly name = "PlainDataError"
  /** The path to the invalid part, beginning with the root `$`, such as `$.votes[2].leader`. */
  readonly path: string
  /** The message without the path. */
  readonly detail: string

  constructor(detail: string, path = "$") {
    super(`${path}: ${detail}`)
    this.detail = detail
    this.path = path
  }
}

/** Converts a value to plain data. Fails for infinite sets and functions. */
export const toPlain = (value: Value): PlainData => {
  if (typeof value === "number" || typeof value === "boolean") return value
  if (value instanceof StringValue) return value.text
  if (value instanceof ModelValue) return { "#model": value.name }
  if (value instanceof FunctionLike) return functionToPlain(value.force())
  return { "#set": value.elements().map(toPlain) }
}

const functionToPlain = ({ domain, values }: FunctionValue): PlainData => {
  if (domain.isSequence) return values.map(toPlain)
  const keys = domain.keys
  if (domain.isRecord && keys.every((key) => key instanceof StringValue && isPlainField(key.text))) {
    const record: Record<string, PlainData> = {}
    for (let i = 0; i < keys.length; i += 1) {
      const key = keys[i]
      if (key instanceof StringValue) record[key.text] = toPlain(values[i]!)
    }
    return record
  }
  return { "#fn": keys.map((key, index) => [toPlain(key), toPlain(values[index]!)]) }
}

const isPlainField = (name: string) => name[0] !== "#" && name !== "__proto__"

/** The maximum nesting depth. More than any specification needs, and small enough for the stack. */
const depthLimit = 500

/** A cache from frozen plain data to its value, so that frozen data is decoded only once. */
export type Decoded = WeakMap<object, Value>

/**
 * Converts plain data that is used repeatedly. Stores the values of frozen data, and of frozen elements of arrays, in `known`. Everything
 * inside a frozen object or array must be frozen too.
 */
export const fromFrozen = (data: unknown, valueTable: ValueTable, known: Decoded): Value => {
  if (typeof data !== "object" || data === null) return fromPlain(data, valueTable)
  const found = known.get(data)
  if (found !== undefined) return found
  const value = Array.isArray(data) ? makeTuple(data.map((part) => fromFrozen(part, valueTable, known))) : fromPlain(data, valueTable)
  if (Object.isFrozen(data)) known.set(data, value)
  return value
}

/**
 * Converts plain data to a value. Throws a `PlainDataError` for data that does not have the form described at the beginning of this file.
 */
export const fromPlain = (data: unknown, valueTable: ValueTable): Value => {
  try {
    return decode(data, valueTable, 0)
  } catch (error) {
    throw located(data, valueTable, "$", error)
  }
}

const decode = (data: unknown, valueTable: ValueTable, depth: number): Value => {
  if (typeof data === "number") {
    if (data === (data | 0)) return data | 0
    throw new PlainDataError(`${data} is not a 32-bit integer`)
  }
  if (typeof data === "string") return valueTable.string(data)
  if (typeof data === "boolean") return data
  if (depth > depthLimit) throw new PlainDataError(`the data is nested more than ${depthLimit} levels deep`)
  if (Array.isArray(data)) return makeTuple(decodeAll(data, valueTable, depth))
  if (typeof data === "object" && data !== null) return decodeObject(data, valueTable, depth)
  throw new PlainDataError(`a number, boolean, string, array or object is needed, but the value is ${describe(data)}`)
}

const describe = (data: unknown) => (data === null ? "null" : typeof data)

const decodeAll = (data: readonly unknown[], valueTable: ValueTable, depth: number): Value[] => {
  const values: Value[] = []
  for (let i = 0; i < data.length; i += 1) values.push(decode(data[i], valueTable, depth + 1))
  return values
}

const decodeObject = (data: object, valueTable: ValueTable, depth: number): Value => {
  const names = Object.keys(data)
  if (names.length === 0) return makeTuple([])
  if (names.length === 1 && names[0]!.startsWith("#")) return decodeTagged(names[0]!, data, valueTable, depth)
  const { domain, order } = shapeOf(names, valueTable)
  const values: Value[] = []
  for (let i = 0; i < order.length; i += 1) {
    values.push(decode(property(data, names[order[i]!]!), valueTable, depth + 1))
  }
  return makeFunction(domain, values)
}

const property = (data: object, name: string): unknown => Reflect.get(data, name)

/**
 * The mapping of an object's fields to a record's domain: the object's field `names[order[i]]` contains the value of the record's key
 * `domain.keys[i]`.
 */
type Shape = { readonly names: readonly string[]; readonly domain: Domain; readonly order: readonly number[] }

const shapes = new WeakMap<ValueTable, Map<string, Shape[]>>()

const shapeOf = (names: readonly string[], valueTable: ValueTable): Shape => {
  let known = shapes.get(valueTable)
  if (known === undefined) shapes.set(valueTable, (known = new Map()))
  let candidates = known.get(names[0]!)
  if (candidates === undefined) known.set(names[0]!, (candidates = []))
  for (const shape of candidates) if (sameNames(shape.names, names)) return shape
  const wrong = names.find((name) => name.startsWith("#"))
  if (wrong !== undefined) {
    throw new PlainDataError(
      `the key ${JSON.stringify(wrong)} must be the only key of its object; a record with a field that begins with # must be written as "#fn"`,
    )
  }
  const strings = names.map((name) => valueTable.string(name))
  const domain = recordDomain(strings)
  const order = names.map(() => 0)
  strings.forEach((name, index) => {
    order[domain.indexOf(name)] = index
  })
  const shape = { names, domain, order }
  candidates.push(shape)
  return shape
}

const sameNames = (left: readonly string[], right: readonly string[]): boolean => {
  if (left.length !== right.length) return false
  for (let i = 0; i < left.length; i += 1) if (left[i] !== right[i]) return false
  return true
}

const decodeTagged = (tag: string, data: object, valueTable: ValueTable, depth: number): Value => {
  const content = property(data, tag)
  if (tag === "#set") return makeSet(decodeAll(listOf(content, tag), valueTable, depth + 1))
  if (tag === "#model") return decodeModelValue(content, valueTable)
  if (tag === "#fn") return decodeFunction(listOf(content, tag), valueTable, depth + 1)
  throw new PlainDataError(`the key ${JSON.stringify(tag)} is unknown; the known keys are "#set", "#fn" and "#model"`)
}

const listOf = (content: unknown, tag: string): readonly unknown[] => {
  if (Array.isArray(content)) return content
  throw new PlainDataError(`${JSON.stringify(tag)} needs an array, but its value has the type ${describe(content)}`)
}

const decodeModelValue = (name: unknown, valueTable: ValueTable): Value => {
  if (typeof name !== "string") throw new PlainDataError(`"#model" needs a string, but its value has the type ${describe(name)}`)
  const value = valueTable.knownModelValue(name)
  if (value === undefined) throw new PlainDataError(`the configuration declares no model value ${JSON.stringify(name)}`)
  return value
}

const decodeFunction = (pairs: readonly unknown[], valueTable: ValueTable, depth: number): Value => {
  const keys: Value[] = []
  const values: Value[] = []
  for (const pair of pairs) {
    if (!Array.isArray(pair) || pair.length !== 2) {
      throw new PlainDataError('"#fn" needs an array of pairs [key, value]')
    }
    keys.push(decode(pair[0], valueTable, depth + 1))
    values.push(decode(pair[1], valueTable, depth + 1))
  }
  const result = functionOf(keys, values)
  if (result.values.length !== keys.length) {
    throw new PlainDataError(`"#fn" gives a key more than once; without the duplicates, the value is ${toText(result)}`)
  }
  return result
}

/** Finds the invalid part after an error, by decoding the parts one by one, which is slow. */
const located = (data: unknown, valueTable: ValueTable, path: string, error: unknown): unknown => {
  if (!(error instanceof PlainDataError || error instanceof EvaluationFailure)) return error
  const parts = typeof data === "object" && data !== null ? Object.entries(data) : []
  const detail = error instanceof PlainDataError ? error.detail : error.message
  if (path.length > 4 * depthLimit) return new PlainDataError(detail, path)
  for (const [name, part] of parts) {
    const below = Array.isArray(data) ? `${path}[${name}]` : `${path}.${name}`
    try {
      decode(part, valueTable, 0)
    } catch (failure) {
      return located(part, valueTable, below, failure)
    }
  }
  return new PlainDataError(detail, path)
}
