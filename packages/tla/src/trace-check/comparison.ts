// Compares logged data with a value of the specification. Programs log plain JSON, which has no sets and no model values.
import { elements, toText } from "../value/runtime.ts"
import { FunctionLike, ModelValue, SetValue, StringValue } from "../value/value.ts"
import type { Value } from "../value/value.ts"
import { ObservationError } from "./observation.ts"

/** A part of a variable that has another value in the trace. `path` names it, such as `log[s1][2]`. */
export type Difference = { readonly path: string; readonly logged: string; readonly specified: string }

const jsonText = (data: unknown): string => JSON.stringify(data) ?? "nothing"

const keyText = (key: Value): string => (key instanceof StringValue ? key.text : toText(key))

const stepTo = (key: Value): string => (key instanceof StringValue && /^[A-Za-z_]\w*$/.test(key.text) ? `.${key.text}` : `[${toText(key)}]`)

const isObject = (data: unknown): data is { readonly [key: string]: unknown } => typeof data === "object" && data !== null

/** False for data that consists only of objects, because the keys that an object lacks can have any value. */
export const hasValue = (logged: unknown): boolean => !isObject(logged) || Array.isArray(logged) || Object.values(logged).some(hasValue)

/**
 * The differences between logged data and a value. An array equals a sequence, or a set with the same elements in any order. An object equals
 * a record or a function; keys that it lacks can have any value. A string equals a string or a model value.
 *
 * @throws ObservationError for `null`, which has no meaning in TLA+
 */
export const differencesBetween = (path: string, logged: unknown, specified: Value): readonly Difference[] => {
  const whole = [{ path, logged: jsonText(logged), specified: toText(specified) }]
  if (logged === null || logged === undefined)
    throw new ObservationError(`${path} is null; log the value that stands for nothing in the specification, or leave the variable out`)
  if (typeof logged === "number" || typeof logged === "boolean") return logged === specified ? [] : whole
  if (typeof logged === "string") {
    const text = specified instanceof StringValue ? specified.text : specified instanceof ModelValue ? specified.name : null
    return text === logged ? [] : whole
  }
  if (!isObject(logged)) return whole
  if (Array.isArray(logged))
    return specified instanceof SetValue
      ? equalsSet(path, logged, specified)
        ? []
        : whole
      : (listDifferences(path, logged, specified) ?? whole)
  return objectDifferences(path, logged, specified) ?? whole
}

const equalsSet = (path: string, logged: readonly unknown[], set: SetValue): boolean => {
  const rest = [...elements(set)]
  if (rest.length !== logged.length) return false
  return logged.every((item) => {
    const index = rest.findIndex((element) => differencesBetween(path, item, element).length === 0)
    if (index >= 0) rest.splice(index, 1)
    return index >= 0
  })
}

const listDifferences = (path: string, logged: readonly unknown[], specified: Value): readonly Difference[] | null => {
  if (!(specified instanceof FunctionLike)) return null
  const { domain, values } = specified.force()
  if (!domain.isSequence || values.length !== logged.length) return null
  return values.flatMap((value, index) => differencesBetween(`${path}[${index + 1}]`, logged[index], value))
}

const objectDifferences = (path: string, logged: { readonly [key: string]: unknown }, specified: Value): readonly Difference[] | null => {
  if (!(specified instanceof FunctionLike)) return null
  const { domain, values } = specified.force()
  return Object.entries(logged).flatMap(([name, data]) => {
    const index = domain.keys.findIndex((key) => keyText(key) === name)
    const [key, value] = [domain.keys[index], values[index]]
    return key === undefined || value === undefined
      ? [{ path: `${path}[${name}]`, logged: jsonText(data), specified: "not in the domain" }]
      : differencesBetween(`${path}${stepTo(key)}`, data, value)
  })
}
