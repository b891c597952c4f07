/** Reads typed fields of JSON objects. Errors name the field and the expected value. */
import * as Zxid from "../../src/base/zxid.ts"
import { nobody } from "../../src/base/ensemble.ts"
import type { PlainData } from "../../packages/tla/src/index.ts"

/** An invalid value, without its position in the file. */
export class FieldError extends Error {
  override readonly name = "FieldError"
}

export type Fields = { readonly [key: string]: unknown }

const shown = (value: unknown): string => {
  const text = JSON.stringify(value) ?? "missing"
  return text.length > 40 ? `${text.slice(0, 40)}…` : text
}

/** Throws an error with the expected value. */
export const wrong = (key: string, right: string, value: unknown): never => {
  throw new FieldError(value === undefined ? `'${key}' is missing: ${right}` : `'${key}' is ${shown(value)}: ${right}`)
}

/** Checks that a value is a JSON object with only these keys. */
export const objectIn = (key: string, value: unknown, keys: ReadonlySet<string> | null): Fields => {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return wrong(key, "an object is expected", value)
  const fields = value as Fields
  if (keys !== null) {
    for (const name in fields)
      if (!keys.has(name)) throw new FieldError(`'${name}' is not a field of ${key}; its fields are ${[...keys].join(", ")}`)
  }
  return fields
}

export const listIn = (key: string, value: unknown): readonly unknown[] =>
  Array.isArray(value) ? (value as readonly unknown[]) : wrong(key, "a list is expected", value)

/** The greatest integer of TLC minus one, so that it can still be incremented. */
export const largest = 2 ** 31 - 2

/** Limit of epochs. The specification encodes epoch and counter as one integer of TLC: see Zxid in module Votes. */
export const largestEpoch = 2 ** 26

export const wholeIn = (key: string, value: unknown, top = largest): number =>
  Number.isInteger(value) && Number(value) >= 0 && Number(value) <= top
    ? Number(value)
    : wrong(key, `a whole number from 0 to ${top} is expected`, value)

export const booleanIn = (key: string, value: unknown): boolean =>
  typeof value === "boolean" ? value : wrong(key, "true or false is expected", value)

/** Reads one of these names or numbers. */
export const among =
  <const T extends string | number>(...values: readonly T[]) =>
  (key: string, value: unknown): T =>
    values.find((one) => one === value) ?? wrong(key, `one of ${values.join(", ")} is expected`, value)

/** The epoch or the leader of a vote. Long.MIN_VALUE, which observers send, is 0 in the specification. */
export const orNobody = (key: string, value: unknown, top: number): number => (value === nobody ? 0 : wholeIn(key, value, top))

/** The verdict on a server's files at its start. */
export const lossIn = among("possible", "certain")

export const zxidIn = (key: string, value: unknown): Zxid.Zxid => {
  const zxid = typeof value === "string" ? Zxid.parse(value) : undefined
  if (zxid === undefined) return wrong(key, "a zxid like 0x100000003 is expected", value)
  if (zxid.epoch >= 0 && zxid.epoch <= largestEpoch) return zxid
  if (Zxid.equal(zxid, Zxid.none)) return Zxid.zero
  return wrong(key, `the epoch in the high half of a zxid is expected to be from 0 to ${largestEpoch}`, value)
}

/** Converts a value of a trace to a value of the specification. `key` is the name of the value in errors. */
export type Reading = (key: string, value: unknown) => PlainData

export const listOf =
  (read: Reading): Reading =>
  (key, value) =>
    listIn(key, value).map((one) => read(key, one))

/** The fields of an object: for each one, the function that converts it, after its name in the specification if that is another one. */
export type Readings = Readonly<Record<string, Reading | readonly [name: string, read: Reading]>>

/** Converts the fields that an object has, and those that are required. `path` is the text before their names in errors. */
export const convertedIn = (
  fields: Fields,
  readings: Readings,
  required: readonly string[] = [],
  path = "",
): Readonly<Record<string, PlainData>> => {
  const record: Record<string, PlainData> = {}
  for (const field in readings) {
    if (fields[field] === undefined && !required.includes(field)) continue
    const reading = readings[field]!
    const [name, read] = typeof reading === "function" ? [field, reading] : reading
    record[name] = read(path + field, fields[field])
  }
  return record
}

/** Converts objects with some of these fields, or with all. In TLA+, a record without fields is the empty function. */
export const recordOf = (readings: Readings, { isComplete = false, except = "" } = {}): Reading => {
  const names = Object.keys(readings)
  const keys = new Set(names)
  const required = isComplete ? names.filter((name) => name !== except) : []
  return (key, value) => {
    const record = convertedIn(objectIn(key, value, keys), readings, required, `${key}.`)
    return Object.keys(record).length === 0 ? { "#fn": [] } : record
  }
}

/** Converts tables that have an entry for some of these servers or clients. */
export const tableOf = (ids: readonly (number | string)[], read: Reading): Reading => {
  const names = new Map(ids.map((id) => [String(id), id]))
  const keys = new Set(names.keys())
  return (key, value) => {
    const fields = objectIn(key, value, keys)
    return { "#fn": Object.keys(fields).map((name): [PlainData, PlainData] => [names.get(name)!, read(`${key}.${name}`, fields[name])]) }
  }
}

/** Converts the id of one of these servers. */
export const serverOf =
  (servers: readonly number[]) =>
  (key: string, value: unknown): number =>
    servers.find((id) => id === value) ?? wrong(key, `one of the members ${servers.join(", ")} is expected`, value)

/** The two different servers of a Cut or Heal, in ascending order. */
export const pairIn = ({ a, b }: Fields, server: (key: string, value: unknown) => number): readonly [number, number] => {
  const [one, other] = [server("a", a), server("b", b)]
  if (one === other) wrong("b", `a server other than ${one} is expected`, other)
  return [Math.min(one, other), Math.max(one, other)]
}

/** The fields of an event, and its action. `fieldsOf` has the names of the possible fields of each action. */
export const actionIn = (
  value: unknown,
  fieldsOf: ReadonlyMap<string, ReadonlySet<string>>,
): { readonly action: string; readonly fields: Fields } => {
  const { action } = objectIn("the event", value, null)
  const known = typeof action === "string" ? fieldsOf.get(action) : undefined
  if (typeof action !== "string" || known === undefined)
    return wrong("action", `one of these actions is expected: ${[...fieldsOf.keys()].join(", ")}`, action)
  return { action, fields: objectIn(action, value, known) }
}
