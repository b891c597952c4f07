/** Checks with the embedded TLA+ engine if the specification allows the packets between servers. (Spec: module WireTrace.) */
import type { Ensemble } from "../../base/ensemble.ts"
import type { ObservedRun, Passed } from "../../audit/wire/observed-run.ts"
import { type SpecifiedRun, specifiedRun } from "../../audit/wire/run-events.ts"
import { loadFiles, type NativeState, type Oracle, type PlainData, type PlainState, type Spec } from "../../../packages/tla/src/index.ts"
import { specFolder, specSearchPath } from "../spec/files.ts"

/** The result for a run. `index` is the position of an event. */
export type Verdict =
  | { readonly _tag: "Allowed" }
  /** No behaviour of the specification continues with this event. `states` are the possible states before it. */
  | { readonly _tag: "Refused"; readonly index: number; readonly states: readonly PlainState[] }
  /** Too many states are possible before this event. */
  | { readonly _tag: "TooMany"; readonly index: number }

/** The maximum number of states that are possible at the same time. */
const statesMax = 5000

/** The number of events in a part. A compiled specification never frees its values, so it is compiled again after so many events. */
const partLength = 5000

const limits = { txn: 2 ** 30, crash: 2 ** 30, leave: 2 ** 30, cut: 2 ** 30 }
const common = { MaxEpoch: 2000, MaxCounter: 2 ** 20 - 1, Budget: limits }

/** Placeholders for loading the specification. Each run sets its own constants. */
const anything = {
  ...common,
  Server: { "#set": [1] },
  Voter: { "#set": [1] },
  Weight: [1],
  Group: [0],
  InitialDisk: [],
  OldMarkers: { "#set": [] },
  Trace: [],
}

/** The specification, and its last compiled copy with the number of events that it was used for. */
export type WireTrace = { readonly loaded: Spec; compiled?: { readonly spec: Spec; readonly events: number } }

/** Reads the specification. */
export const loadWireTrace = async (): Promise<WireTrace> => ({
  loaded: await loadFiles({
    module: `${specFolder}traces/WireTrace.tla`,
    config: `${specFolder}traces/wire-trace.cfg`,
    searchPath: specSearchPath(),
    constants: anything,
  }),
})

/** The specification with these constants and events. */
const specWith = (trace: WireTrace, constants: SpecifiedRun["constants"], events: readonly PlainData[]): Spec => {
  const all = { ...common, ...constants, Trace: events } as Record<string, PlainData>
  const last = trace.compiled
  const isReusable = last !== undefined && last.events + events.length <= partLength
  const spec = isReusable ? last.spec.withSimilarConstants(all) : trace.loaded.withConstants(all)
  trace.compiled = { spec, events: (isReusable ? last.events : 0) + events.length }
  return spec
}

/** A set of states that keeps their order. */
const stateSet = (oracle: Oracle) => {
  const states = new Map<string, NativeState>()
  return { states, add: (state: NativeState) => void states.set(oracle.key(state).join(" "), state) }
}

/** The possible states after the event at `position`, which counts from 1. Undefined if there are too many. */
const statesAfter = (
  oracle: Oracle,
  place: number,
  position: number,
  before: Iterable<NativeState>,
): { readonly before: readonly NativeState[]; readonly after: readonly NativeState[] } | undefined => {
  const waiting = stateSet(oracle)
  const done = stateSet(oracle)
  for (const state of before) waiting.add(state)
  // The loop also visits the states that it adds.
  for (const state of waiting.states.values()) {
    for (const { state: next } of oracle.successors(state)) (next[place] === position ? waiting : done).add(next)
    if (waiting.states.size + done.states.size > statesMax) return undefined
  }
  return { before: [...waiting.states.values()], after: [...done.states.values()] }
}

/** Checks a run. */
export const checkRun = (trace: WireTrace, { constants, events }: SpecifiedRun): Verdict => {
  let plain: readonly PlainState[] | undefined
  for (let from = 0; from < events.length; from += partLength) {
    const part = events.slice(from, from + partLength)
    const spec = specWith(
      trace,
      constants,
      part.map(({ record }) => record),
    )
    const { oracle } = spec
    const place = spec.variables.indexOf("position")
    let states: readonly NativeState[] = plain?.map((state) => oracle.state({ ...state, position: 1 })) ?? oracle.initialStates()
    for (const at of part.keys()) {
      const found = statesAfter(oracle, place, at + 1, states)
      if (found === undefined) return { _tag: "TooMany", index: from + at }
      if (found.after.length === 0) return { _tag: "Refused", index: from + at, states: found.before.map((state) => oracle.plain(state)) }
      states = found.after
    }
    plain = states.map((state) => oracle.plain(state))
  }
  return { _tag: "Allowed" }
}

/** The result for the packets of a run. */
export type RunVerdict =
  | { readonly _tag: "Allowed" }
  /** No behaviour of the specification contains this packet after the packets before it. */
  | { readonly _tag: "Refused"; readonly packet: Passed; readonly before: readonly Passed[] }
  | { readonly _tag: "Undecided"; readonly reason: string }

/** The number of packets before a refused one that a result lists. */
const listedMax = 8

/** Checks the packets of a run. */
export const judgeRun = (trace: WireTrace, run: ObservedRun, ensemble: Ensemble): RunVerdict => {
  const { passed } = run
  const verdictTo = (end: number): { readonly verdict: Verdict; readonly given: SpecifiedRun } | string => {
    const given = specifiedRun({ ...run, passed: passed.slice(0, end) }, ensemble)
    return typeof given === "string" ? given : { verdict: checkRun(trace, given), given }
  }
  const found = verdictTo(passed.length)
  if (typeof found === "string") return { _tag: "Undecided", reason: found }
  const { verdict, given } = found
  if (verdict._tag === "TooMany") return { _tag: "Undecided", reason: `more than ${statesMax} states are possible` }
  if (verdict._tag === "Allowed")
    return run.isCut
      ? { _tag: "Undecided", reason: `only the first ${passed.length.toLocaleString("en-US")} packets are checked` }
      : verdict
  // An event contains facts that later packets show. The first packet without which the run is allowed is the wrong one.
  const event = given.events[verdict.index]
  const suspects = [...new Set([event?.index ?? 0, ...(event?.shownBy ?? [])])].toSorted((a, b) => a - b)
  const wrong =
    suspects.find((index, place) => {
      if (place === suspects.length - 1) return true
      const shorter = verdictTo(index + 1)
      return typeof shorter !== "string" && shorter.verdict._tag === "Refused"
    }) ?? 0
  const packet = passed[wrong] as Passed
  const isNear = ({ connection }: Passed): boolean => connection.leader === packet.connection.leader
  return { _tag: "Refused", packet, before: passed.slice(0, wrong).filter(isNear).slice(-listedMax) }
}
