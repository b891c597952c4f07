/** Checks traces with the embedded engine. It calculates the set of possible states after each event. The trace is rejected when that set is empty. */
import { loadFiles, type NativeState, type Oracle, type PlainState, type Spec } from "../../packages/tla/src/index.ts"
import { disabledOf, type FalseFormula } from "../../packages/tla/report/evidence.ts"
import type { Recorded, TraceFile } from "./reading.ts"
import { moduleFile, specFolder, specSearchPath } from "../../src/cli/spec/files.ts"
import { configurationText } from "../../src/cli/spec/configuration.ts"

export type Outcome =
  | { readonly _tag: "Allowed"; readonly events: number }
  /** `states` are the possible states before the rejected event. */
  | { readonly _tag: "Rejected"; readonly events: number; readonly event: Recorded; readonly states: readonly PlainState[] }
  | { readonly _tag: "TooMany"; readonly event: Recorded; readonly states: number }

/** Limit of simultaneously possible states. A trace that allows more has too few recorded fields. */
const statesMax = 20_000

/**
 * A parsed specification, and those that were compiled from it, each with the number of events that it was used for. The key has the
 * constants that are a part of the compiled code.
 */
type Parsed = { readonly spec: Spec; readonly recent: Map<string, { readonly spec: Spec; readonly events: number }> }

/** Enough for the traces of each server of a large ensemble. */
const recentMax = 8

const parsed = new Map<string, Promise<Parsed>>()

/** The files of a module and of a configuration in `spec/traces`, with the replacements that the header of the trace asks for. */
export const traceInput = ({ replacements = "" }: TraceFile, module: string, name: string): Parameters<typeof loadFiles>[0] => {
  const config = `${specFolder}traces/${name}.cfg`
  return { module: moduleFile(module), config, configText: configurationText(config) + replacements, searchPath: specSearchPath() }
}

type Compiled = { readonly spec: Spec; readonly oracle: Oracle; readonly position: number }

/** Returns a function that prepares the specification for a part of a trace. */
const compilerOf = async (trace: TraceFile, missing: number): Promise<(events: readonly Recorded[]) => Compiled> => {
  const { protocol, constants, observed } = trace
  const [module, config, chunkSize] = trace.specification
  const all = protocol === "election" ? { ...constants, Open: observed !== null, Missing: missing } : constants
  const variant = module + (trace.replacements ?? "")
  const loading =
    parsed.get(variant) ??
    loadFiles({ ...traceInput(trace, module, config), constants: { ...all, Trace: [] } }).then((spec): Parsed => ({
      spec,
      recent: new Map(),
    }))
  parsed.set(variant, loading)
  const loaded = await loading
  return (events) => {
    const own = { ...all, ...events[0]?.constants }
    const withTrace = { ...own, Trace: events.map(({ record }) => record) }
    const key = JSON.stringify(Object.entries(own).filter(([, value]) => typeof value !== "object"))
    const { spec, recent } = loaded
    const last = recent.get(key)
    // The compiled specification is used again, because compilation takes longer than the check of a short trace.
    const isReusable = last !== undefined && last.events + events.length <= chunkSize
    const compiled = isReusable ? last.spec.withSimilarConstants(withTrace) : spec.withConstants(withTrace)
    if (last === undefined && recent.size === recentMax) recent.clear()
    recent.set(key, { spec: compiled, events: (isReusable ? last.events : 0) + events.length })
    return { spec: compiled, oracle: compiled.oracle, position: compiled.variables.indexOf("position") }
  }
}

/** The possible states after event `index` in a part of the trace, and those before it. */
const advance = (
  { oracle, position }: Compiled,
  index: number,
  from: readonly NativeState[],
): { readonly before: readonly NativeState[]; readonly after: readonly NativeState[] } => {
  const before = new Map<string, NativeState>()
  const after = new Map<string, NativeState>()
  const add = (state: NativeState): unknown => (state[position] === index + 2 ? after : before).set(oracle.key(state).join(" "), state)
  from.forEach(add)
  // The loop also visits the states that are added meanwhile.
  for (const state of before.values()) {
    if (before.size > statesMax) break
    for (const successor of oracle.successors(state)) add(successor.state)
  }
  return { before: [...before.values()], after: [...after.values()] }
}

const chunksOf = function* (events: Iterable<Recorded>, size: number): Generator<readonly Recorded[]> {
  let chunk: Recorded[] = []
  for (const event of events) {
    if (chunk.length === size || (chunk[0] !== undefined && chunk[0].constants !== event.constants)) {
      yield chunk
      chunk = []
    }
    chunk.push(event)
  }
  if (chunk.length > 0) yield chunk
}

/**
 * The result for a rejected event. In an open trace, the specification's environment acts for the other servers. `states` are then only
 * those in which the environment has prepared the event (Spec: ready), if there are any.
 */
const rejected = (trace: TraceFile, oracle: Oracle, events: number, event: Recorded, before: readonly NativeState[]): Outcome => {
  const states = before.map((state) => oracle.plain(state))
  const prepared = trace.observed === null ? states : states.filter((state) => state["ready"] === true)
  return { _tag: "Rejected", events, event, states: prepared.length > 0 ? prepared : states }
}

/** Checks a trace. Up to `missing` steps may be unrecorded before each event; only traces of elections support this. */
export const checkEmbedded = async (trace: TraceFile, missing = 0): Promise<Outcome> => {
  const compile = await compilerOf(trace, missing)
  if (missing > 0) return checkWithMissing(trace, compile)
  let states: readonly PlainState[] | null = null
  let done = 0
  for (const chunk of chunksOf(trace.events(), trace.specification[2])) {
    const compiled = compile(chunk)
    const { oracle } = compiled
    let candidates: readonly NativeState[] =
      states === null ? oracle.initialStates() : states.map((state) => oracle.state({ ...state, position: 1 }))
    for (const [index, event] of chunk.entries()) {
      const { before, after } = advance(compiled, index, candidates)
      if (before.length > statesMax) return { _tag: "TooMany", event, states: before.length }
      if (after.length === 0) return rejected(trace, oracle, done, event, before)
      candidates = after
      done += 1
    }
    states = candidates.map((state) => oracle.plain(state))
  }
  return { _tag: "Allowed", events: done }
}

/** The false condition of the action that comes closest to the rejected event of a trace, and its false parts. Empty if no event is rejected. */
export const falseConditionsOf = async (trace: TraceFile): Promise<readonly FalseFormula[]> => {
  const outcome = await checkEmbedded(trace)
  if (outcome._tag !== "Rejected") return []
  const { spec } = (await compilerOf(trace, 0))([outcome.event])
  return disabledOf(spec, { ...outcome.states[0], position: 1 })[0]?.explain() ?? []
}

/** Limit of the states in a search with missing events. */
const searchedMax = 200_000

/** Searches for a run with the fewest unrecorded steps that explains all events. */
const checkWithMissing = (trace: TraceFile, compile: (events: readonly Recorded[]) => Compiled): Outcome => {
  const events = [...trace.events()]
  const { oracle, position } = compile(events)
  const seen = new Set<string>()
  // States by the number of unrecorded steps. The newest state of each list is explored first, so the search follows one run as far as
  // possible.
  const waiting: NativeState[][] = [[...oracle.initialStates()]]
  let furthest = 0
  let before: NativeState[] = []
  for (let unrecorded = 0; unrecorded < waiting.length; unrecorded++) {
    for (let state = waiting[unrecorded]?.pop(); state !== undefined; state = waiting[unrecorded]?.pop()) {
      const key = oracle.key(state).join(" ")
      if (seen.has(key)) continue
      seen.add(key)
      const passed = Number(state[position]) - 1
      if (passed === events.length) return { _tag: "Allowed", events: passed }
      if (passed > furthest) before = []
      furthest = Math.max(furthest, passed)
      if (passed === furthest) before.push(state)
      if (seen.size > searchedMax) return { _tag: "TooMany", event: events[furthest]!, states: seen.size }
      for (const successor of oracle.successors(state)) {
        const cost = unrecorded + (Number(successor.state[position]) - 1 > passed ? 0 : 1)
        ;(waiting[cost] ??= []).push(successor.state)
      }
    }
  }
  return rejected(trace, oracle, furthest, events[furthest]!, before)
}

/** The result for a simulated run: the number of allowed steps, and the text of the first rejected event. */
export type Validation = { readonly steps: number; readonly rejected: string | undefined }

/** Validates the trace of a simulated run: the specification must allow each step as the action that the trace names. */
export const validateTrace = async (trace: TraceFile): Promise<Validation> => {
  const outcome = await checkEmbedded(trace)
  if (outcome._tag === "TooMany")
    throw new RangeError(`the specification allows ${outcome.states} states after an event, although the trace contains all fields`)
  return { steps: outcome.events, rejected: outcome._tag === "Rejected" ? outcome.event.text : undefined }
}
