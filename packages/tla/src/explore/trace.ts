// Builds counterexamples: the path to a state, with the action and parameters of each step. The search stores only the states, so the
// steps are generated again.
import { TlaError } from "../error.ts"
import type { LivenessViolation } from "../liveness/violation.ts"
import type { Model } from "../model/model.ts"
import { type ActionFacts, actionRecord, graphRecord } from "../model/run-facts.ts"
import type { StateSet } from "../store/state-set.ts"
import { makeTuple, toText } from "../value/runtime.ts"
import { toPlain } from "../value/plain.ts"
import type { PlainData } from "../value/plain.ts"
import type { Value } from "../value/value.ts"
import { recordOfState, shownStates } from "./shown-states.ts"
import type { CheckResult, Parameter, TraceStep, Transition, ValueView } from "./result.ts"

/**
 * The end of a trace. `last` is the index of a stored state, or -1 if no state of the trace is stored. `successor` is the state after
 * `last`, or null if the trace ends with `last`. `subaction` is the index in `program.subactions` of the action that created the last state
 * of the trace, or -1 if this action is unknown.
 */
export type TraceEnd = { readonly last: number; readonly successor: readonly Value[] | null; readonly subaction: number }

/** A behaviour to show. `loopsTo` is the index of the state that follows the last one, or null. See `TraceEnd` for `subaction`. */
export type Behavior = { readonly states: readonly (readonly Value[])[]; readonly loopsTo: number | null; readonly subaction: number }

/** A counterexample in the form of a `CheckResult`. */
export type Trace = Pick<CheckResult, "trace" | "loopsTo" | "loopStep">

/**
 * The shortest trace with this end. If the ALIAS cannot be evaluated, the trace shows the variables instead, and `warnings` gets a new
 * entry.
 */
export const traceTo = (model: Model, store: StateSet, { last, successor, subaction }: TraceEnd, warnings: string[]): Trace => {
  const states = pathTo(store, last).map((index) => stateAt(model, store, index))
  if (successor !== null) states.push(successor)
  return traceOf(model, { states, loopsTo: null, subaction: successor === null ? -1 : subaction }, warnings)
}

/** The trace of a behaviour that repeats its last states for ever. */
export const loopingTrace = (model: Model, { store, states, loopsTo }: LivenessViolation, warnings: string[]): Trace =>
  traceOf(
    model,
    {
      states: reachedStates(
        model,
        states.map((index) => stateAt(model, store, index)),
      ),
      loopsTo,
      subaction: -1,
    },
    warnings,
  )

/**
 * With a VIEW, the steps of a liveness check lead to any state with the stored view. Replaces the stored states by those that the steps really
 * reach.
 */
const reachedStates = (model: Model, states: readonly (readonly Value[])[]): readonly (readonly Value[])[] => {
  const { program, roles, valueTable } = model
  const view = roles.view === null ? undefined : program.evaluate.get(roles.view)
  if (view === undefined) return states
  const reached: (readonly Value[])[] = []
  for (const state of states) {
    program.loadNext(state)
    const wanted = valueTable.encode(view())
    const before = reached.at(-1)
    const next = before === undefined ? state : nextState(model, before, () => valueTable.encode(view()) === wanted)
    reached.push(next ?? state)
  }
  return reached
}

/** The first successor of a state that `isWanted` accepts, or null. */
const nextState = (model: Model, from: readonly Value[], isWanted: () => boolean): readonly Value[] | null => {
  const { program } = model
  let found: readonly Value[] | null = null
  program.setEmit(() => {
    if (found === null && isWanted()) found = model.withoutLazyValues(program.next())
  })
  program.load(from)
  program.generate.get("Next")?.()
  return found
}

/** The trace of a behaviour. */
export const traceOf = (model: Model, behavior: Behavior, warnings: string[]): Trace => {
  // The search has already printed the output of these steps.
  model.context.isSilent = true
  try {
    return buildTrace(model, behavior, true)
  } catch (error) {
    const explained = model.program.explain(error)
    if (!(explained instanceof TlaError) || model.roles.alias === null) throw explained
    warnings.push(`the ALIAS cannot be evaluated: ${explained.message}`)
    return buildTrace(model, behavior, false)
  } finally {
    model.context.isSilent = false
  }
}

const buildTrace = (model: Model, { states, loopsTo, subaction }: Behavior, withAlias: boolean): Trace => {
  const steps = states.map((state, i) => {
    const before = states[i - 1]
    return before === undefined ? null : findStep(model, before, state, i === states.length - 1 ? subaction : -1)
  })
  const { views, records } = shownStates(model, { states, loopsTo, steps }, withAlias)
  const trace = states.map((state, i) => {
    const before = states[i - 1]
    const changed = before === undefined ? [] : model.variables.filter((_, v) => !sameValue(model, before[v], state[v]))
    const values = Object.fromEntries(model.variables.map((name, v) => [name, toPlain(state[v] ?? false)]))
    return { ...shownStep(steps[i] ?? null), state: views[i] ?? new Map<string, ValueView>(), values, changed }
  })
  const [last, first] = [states.at(-1), loopsTo === null ? undefined : states[loopsTo]]
  const returns = last !== undefined && first !== undefined && last !== first
  const loopStep = returns ? findStep(model, last, first, -1) : null
  model.context.onCounterExample = () => graphOf(model, records, [...steps.slice(1), ...(loopsTo === null ? [] : [loopStep])], loopsTo)
  return { trace, loopsTo, loopStep: returns ? shownStep(loopStep) : null }
}

/** A counterexample as a graph. Its nodes are pairs of a number and a state, and its edges are triples of a node, an action and a node. */
const graphOf = (model: Model, states: readonly Value[], steps: readonly (ActionFacts | null)[], loopsTo: number | null): Value => {
  const nodes = states.map((state, i) => makeTuple([i + 1, state]))
  const edges = steps.map((step, i) =>
    makeTuple([nodes[i] ?? false, actionRecord(model.valueTable, step), nodes[i + 1] ?? nodes[loopsTo ?? 0] ?? false]),
  )
  return graphRecord(model.valueTable, nodes, edges)
}

const shownStep = (step: ActionFacts | null): Pick<TraceStep, "action" | "parameters" | "at"> => ({
  action: step?.name ?? null,
  parameters: (step?.parameters ?? []).map(({ name, value }) => ({ name, value: toText(value), data: dataOf(value) })),
  at: step?.at ?? null,
})

const sameValue = (model: Model, a: Value | undefined, b: Value | undefined): boolean =>
  a !== undefined && b !== undefined && model.valueTable.encode(a) === model.valueTable.encode(b)

const stateAt = (model: Model, store: StateSet, index: number): readonly Value[] => {
  const row = new Int32Array(model.variables.length)
  store.row(index, row)
  return Array.from(row, (id) => model.valueTable.decode(id))
}

const stepFound = Symbol("step found")

const findStep = (model: Model, from: readonly Value[], to: readonly Value[], wantedSubaction: number): ActionFacts | null => {
  const { program } = model
  const wanted = to.map((value) => model.valueTable.encode(value))
  let found: ActionFacts | null = null
  program.setEmit((subaction) => {
    if (wantedSubaction >= 0 && subaction !== wantedSubaction) return
    if (!program.next().every((value, i) => model.valueTable.encode(value) === wanted[i])) return
    found = actionAt(model, subaction)
    // Stops the program, because its remaining code could fail or take long.
    throw stepFound
  })
  program.load(from)
  try {
    program.generate.get("Next")?.()
  } catch (error) {
    if (error !== stepFound) throw error
  }
  return found
}

/** The plain data of a parameter, or its text if it is an infinite set. */
const dataOf = (value: Value): PlainData => {
  try {
    return toPlain(value)
  } catch {
    return toText(value)
  }
}

const parametersAt = (model: Model, subaction: number): readonly { readonly name: string; readonly value: Value }[] => {
  const values = model.program.parameters(subaction)
  return (model.program.subactions[subaction]?.parameters ?? []).flatMap((name, i) => {
    const value = values[i]
    return value === undefined ? [] : [{ name, value }]
  })
}

/** A subaction with its parameters. Call this function only inside the callback of `program.setEmit`, because later steps replace them. */
export const actionAt = (model: Model, subaction: number): ActionFacts | null => {
  const action = model.program.subactions[subaction]
  return action === undefined ? null : { name: action.name, at: action.at, parameters: parametersAt(model, subaction) }
}

/**
 * The name and the parameters of a subaction. Call this function only inside the callback of `program.setEmit`, because later steps replace
 * the parameters.
 */
export const stepAt = (
  model: Model,
  subaction: number,
): { readonly name: string; readonly parameters: readonly Omit<Parameter, "data">[] } => ({
  name: model.program.subactions[subaction]?.name ?? "",
  parameters: parametersAt(model, subaction).map(({ name, value }) => ({ name, value: toText(value) })),
})

/**
 * The step that the program has just created. `index` is the result of `StateSet.add` for the state after the step. Call this function only
 * inside the callback of `program.setEmit`.
 */
export const transitionOf = (model: Model, subaction: number, predecessor: number, index: number): Transition => ({
  from: predecessor < 0 ? null : predecessor,
  to: index < 0 ? -1 - index : index,
  isNew: index >= 0,
  action: () => {
    const { name, parameters } = stepAt(model, subaction)
    return parameters.length === 0 ? name : `${name}(${parameters.map(({ value }) => value).join(",")})`
  },
  state: () => {
    const values = model.program.next()
    return model.variables.map((name, i) => [name, toText(values[i] ?? false)] as const)
  },
})

/** The states from an initial one to the stored state `last`, as records. If `withNext` is true, the generated next state follows. */
export const recordsTo = (model: Model, store: StateSet, last: number, withNext: boolean): Value => {
  const states = pathTo(store, last).map((index) => stateAt(model, store, index))
  if (withNext) states.push(model.withoutLazyValues(model.program.next()))
  return recordsOf(model, states)
}

/** A sequence of states as records. */
export const recordsOf = (model: Model, states: readonly (readonly Value[])[]): Value =>
  makeTuple(states.map((state) => recordOfState(model, state)))

/** The level of a stored state. Initial states are on level 1. */
export const levelOf = (store: StateSet, index: number): number => pathTo(store, index).length

const pathTo = (store: StateSet, last: number): readonly number[] => {
  const path: number[] = []
  for (let index = last; index >= 0; index = store.predecessor(index)) path.push(index)
  return path.reverse()
}

/** Formats a stored state as `variable = value` lines. */
export const stateText = (model: Model, store: StateSet, index: number): string => valuesText(model, stateAt(model, store, index))

/** Formats a state as `variable = value` lines. */
export const valuesText = (model: Model, state: readonly Value[]): string =>
  state.map((value, i) => `${model.variables[i]} = ${toText(value)}`).join("\n")
