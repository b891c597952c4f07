// Writes a counterexample as TLC does with `-dumpTrace`: as JSON, and as a module.
import type { CheckResult, TraceStep } from "../explore/result.ts"
import type { PlainData } from "../value/plain.ts"
import { dataText, shapeOf } from "./data-text.ts"

/** The step from the last state to the beginning of a loop. */
type LoopStep = CheckResult["loopStep"]

type Json = number | boolean | string | readonly Json[] | { readonly [key: string]: Json }

/** Values in JSON as in TLC: sets become arrays, and model values strings. */
const jsonValue = (data: PlainData): Json => {
  const shape = shapeOf(data)
  switch (shape.kind) {
    case "atom":
      return shape.value
    case "modelValue":
      return shape.name
    case "sequence":
    case "set":
      return shape.items.map(jsonValue)
    case "record":
      return Object.fromEntries(shape.fields.map(([name, value]) => [name, jsonValue(value)]))
    case "function":
      return Object.fromEntries(shape.pairs.map(([key, value]) => [typeof key === "string" ? key : dataText(key), jsonValue(value)]))
  }
}

/** An action, as plain data. */
const actionOf = ({ action, at, parameters }: NonNullable<LoopStep>): { readonly [key: string]: PlainData } => ({
  name: action ?? "",
  location: {
    beginLine: at?.line ?? 0,
    beginColumn: at?.column ?? 0,
    endLine: at?.endLine ?? 0,
    endColumn: (at?.endColumn ?? 1) - 1,
    module: (at?.file ?? "").replace(/^.*[\\/]/, "").replace(/\.tla$/, ""),
  },
  ...(parameters.length === 0
    ? {}
    : { context: Object.fromEntries(parameters.map(({ name, data }) => [name, data])), parameters: parameters.map(({ name }) => name) }),
})

/** The states with their numbers, and the steps between them. `back` is the step from the last state to the beginning of a loop. */
const counterexample = (trace: readonly TraceStep[], loopsTo: number | null, back: LoopStep) => {
  const states = trace.map((step, index) => [index + 1, step.values] as const)
  const following = trace.slice(1).map((step, index) => [states[index], actionOf(step), states[index + 1]] as const)
  const first = loopsTo === null ? undefined : states[loopsTo]
  const loop = first === undefined ? [] : [[states.at(-1), actionOf(back ?? trace[0]!), first] as const]
  return { states, steps: [...following, ...loop] }
}

/** The counterexample as TLC's JSON. */
export const toTlcJson = (trace: readonly TraceStep[], loopsTo: number | null, back: LoopStep): string => {
  const { states, steps } = counterexample(trace, loopsTo, back)
  const numbered = (state: (typeof states)[number] | undefined): Json => (state === undefined ? [] : [state[0], jsonValue(state[1])])
  const action = steps.map(([from, by, to]) => [numbered(from), jsonValue(by), numbered(to)])
  return JSON.stringify({ counterexample: { action, state: states.map(numbered) }, vars: Object.keys(trace[0]?.values ?? {}) })
}

/** The states of a counterexample in TLC's JSON, as objects with the variables. Null for other data. */
export const tlcStates = (data: unknown): readonly unknown[] | null => {
  const field = (from: unknown, name: string): unknown => (typeof from === "object" && from !== null ? Reflect.get(from, name) : null)
  const states = field(field(data, "counterexample"), "state")
  return Array.isArray(states) ? states.map((numberedState: unknown) => field(numberedState, "1")) : null
}

/** The counterexample as the definition `CounterExample` in a module. */
export const toTlaModule = (trace: readonly TraceStep[], loopsTo: number | null, back: LoopStep, name: string): string => {
  const { states, steps } = counterexample(trace, loopsTo, back)
  const state = (each: (typeof states)[number] | undefined): string =>
    each === undefined ? "<<>>" : `<<${each[0]}, ${dataText(each[1])}>>`
  const action = steps.map(([from, by, to]) => `<<${state(from)}, ${dataText(by)}, ${state(to)}>>`)
  return `---- MODULE ${name} ----
LOCAL INSTANCE TLC

CounterExample ==
  [action |-> {${action.join(",\n    ")}},
   state |-> {${states.map(state).join(",\n    ")}}]

====
`
}
