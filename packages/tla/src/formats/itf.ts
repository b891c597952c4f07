// Writes and reads traces in the Informal Trace Format (ITF), which Apalache, Quint and trace viewers use.
import type { TraceStep } from "../explore/result.ts"
import type { PlainData } from "../value/plain.ts"
import { shapeOf } from "./data-text.ts"

/** A value in ITF. Integers are written as text, because they can be larger than the numbers of JSON. */
type ItfValue = string | boolean | readonly ItfValue[] | { readonly [key: string]: ItfValue | readonly (readonly ItfValue[])[] }

/** A trace in ITF. */
export type ItfTrace = {
  readonly "#meta": { readonly format: "ITF"; readonly "format-description": string; readonly source: string }
  readonly params: readonly string[]
  readonly vars: readonly string[]
  readonly states: readonly { readonly [name: string]: unknown }[]
  readonly loop?: number
}

const itfValue = (data: PlainData): ItfValue => {
  const shape = shapeOf(data)
  switch (shape.kind) {
    case "atom":
      return typeof shape.value === "number" ? { "#bigint": String(shape.value) } : shape.value
    case "modelValue":
      return shape.name
    case "sequence":
      return shape.items.map(itfValue)
    case "set":
      return { "#set": shape.items.map(itfValue) }
    case "record":
      return Object.fromEntries(shape.fields.map(([name, value]) => [name, itfValue(value)]))
    case "function":
      return { "#map": shape.pairs.map(([key, value]) => [itfValue(key), itfValue(value)]) }
  }
}

const actionOf = ({ action, parameters }: TraceStep): string =>
  parameters.length === 0 ? (action ?? "") : `${action}(${parameters.map(({ value }) => value).join(",")})`

/** Converts a counterexample. `source` is the file of the specification. */
export const toItf = (trace: readonly TraceStep[], loopsTo: number | null, source: string): ItfTrace => ({
  "#meta": { format: "ITF", "format-description": "https://apalache-mc.org/docs/adr/015adr-trace.html", source },
  params: [],
  vars: Object.keys(trace[0]?.values ?? {}),
  states: trace.map((step, index) => ({
    "#meta": step.action === null ? { index } : { index, action: actionOf(step) },
    ...Object.fromEntries(Object.entries(step.values).map(([name, value]) => [name, itfValue(value)])),
  })),
  ...(loopsTo === null ? {} : { loop: loopsTo }),
})

const isObject = (data: unknown): data is { readonly [key: string]: unknown } => typeof data === "object" && data !== null

/** The text of a value in TLA+. */
const textOf = (data: unknown): string => {
  if (typeof data === "boolean") return data ? "TRUE" : "FALSE"
  if (Array.isArray(data)) return `<<${data.map(textOf).join(", ")}>>`
  if (!isObject(data)) return JSON.stringify(data)
  const { "#bigint": integer, "#tup": tuple, "#set": set } = data
  if (typeof integer === "string") return integer
  if (Array.isArray(tuple)) return `<<${tuple.map(textOf).join(", ")}>>`
  if (Array.isArray(set)) return `{${set.map(textOf).join(", ")}}`
  const fields = Object.entries(data).map(([name, value]) => `${name} |-> ${textOf(value)}`)
  return `[${fields.join(", ")}]`
}

/** The name of a function's argument in the JSON of a program: a text as it is, and any other value as in TLA+. */
const nameOf = (argument: unknown): string => (typeof argument === "string" ? argument : textOf(argument))

/**
 * Converts a value in ITF to the JSON that a program would log: sets and tuples become arrays, and functions objects. Any other JSON stays as it
 * is.
 */
export const fromItfValue = (data: unknown): unknown => {
  if (Array.isArray(data)) return data.map(fromItfValue)
  if (!isObject(data)) return data
  const { "#bigint": integer, "#tup": tuple, "#set": set, "#map": pairs } = data
  if (typeof integer === "string") return Number(integer)
  if (Array.isArray(tuple)) return tuple.map(fromItfValue)
  if (Array.isArray(set)) return set.map(fromItfValue)
  if (Array.isArray(pairs)) return Object.fromEntries(pairs.map((pair: readonly unknown[]) => [nameOf(pair[0]), fromItfValue(pair[1])]))
  return Object.fromEntries(Object.entries(data).map(([name, value]) => [name, fromItfValue(value)]))
}

/** The states of a trace in ITF as objects with the variables. Null for other data. */
export const itfStates = (data: unknown): readonly unknown[] | null => {
  if (!isObject(data) || !Array.isArray(data["states"]) || !Array.isArray(data["vars"])) return null
  return data["states"].map((state: unknown) =>
    isObject(state)
      ? Object.fromEntries(Object.entries(state).flatMap(([name, value]) => (name === "#meta" ? [] : [[name, fromItfValue(value)]])))
      : state,
  )
}
