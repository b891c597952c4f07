/** Explains a rejected event: lists the steps that the specification allows for the same server, and their differences from the event. */
import { nobody } from "../../src/base/ensemble.ts"
import { loadFiles, type PlainState, type Successor } from "../../packages/tla/src/index.ts"
import type { Recorded, TraceFile } from "./reading.ts"
import { traceInput } from "./embedded.ts"

/** A field that has different values in the recorded event and in a step of the specification. */
export type Difference = { readonly field: string; readonly spec: unknown; readonly recorded: unknown }

/** An allowed step, with its differences from the recorded one. */
export type Alternative = { readonly action: string; readonly from: number | null; readonly differences: readonly Difference[] }

/** The state before a rejected event, and the steps that are allowed in this state. */
export type Diagnosis = {
  readonly server: number
  readonly before: object
  /** The undelivered messages to the server, by sender, the oldest first. */
  readonly underWay: { readonly [sender: string]: readonly object[] }
  /** The number of possible states. The other fields describe the state that allows the step most similar to the rejected event. */
  readonly states: number
  readonly allowed: readonly Alternative[]
}

/** A step: the server that takes it, the other server of a step between two servers, and the fields of its event. */
export type Taken = { readonly server: number; readonly other: number | null; readonly fields: Json }

/** Converts states and steps of a specification to the format of traces. */
export type Explainer = {
  /** The module of the protocol, and its configuration. */
  readonly module: string
  readonly config: string
  readonly serverIn: (state: PlainState, id: number) => object
  /** The undelivered messages from one server to another, the oldest first. */
  readonly messagesIn: (state: PlainState, from: number, to: number) => readonly object[]
  readonly taken: (step: Successor, before: PlainState, after: PlainState) => Taken
}

type Json = { readonly [key: string]: unknown }

const isObject = (value: unknown): value is Json => typeof value === "object" && value !== null && !Array.isArray(value)

/** If an event contains one of these tables, the table is complete. So an entry that is missing in the event is a difference. */
const tables = new Set(["sent", "after.received", "after.outside", "after.learners"])

/** Makes values comparable: Java's Long.MIN_VALUE becomes 0, as in the specification, and all zxids get the same format. */
const comparable = (value: unknown): unknown => {
  if (value === nobody || value === "0x8000000000000000" || value === "0x0") return 0
  return typeof value === "string" && value.startsWith("0x") ? value.toLowerCase().replace(/^0x0+(?=.)/, "0x") : value
}

const differencesIn = (field: string, spec: unknown, recorded: unknown): readonly Difference[] => {
  if (recorded === undefined) return []
  if (!isObject(recorded) || !isObject(spec))
    return comparable(spec) === comparable(recorded) || JSON.stringify(spec) === JSON.stringify(recorded) ? [] : [{ field, spec, recorded }]
  const names = Object.keys(tables.has(field) ? { ...recorded, ...spec } : recorded)
  return names.flatMap((name) =>
    tables.has(field) && recorded[name] === undefined
      ? [{ field: `${field}.${name}`, spec: spec[name], recorded: undefined }]
      : differencesIn(`${field}.${name}`, spec[name], recorded[name]),
  )
}

const alternativesMax = 6

/** Limit of examined states. The diagnosis describes the one that allows the most similar step. */
const statesMax = 50

/** Faults are possible in almost every state, so they explain nothing. */
const faults = new Set(["Crash", "PowerLoss", "Lose", "Cut", "Heal"])

/** Explains a rejected event. `possible` are the states before it. */
export const diagnose = async (trace: TraceFile, event: Recorded, possible: readonly PlainState[]): Promise<Diagnosis | null> => {
  const { explainer, constants, servers } = trace
  // A decision of the failover depends on its view, so the steps of the election would not explain it.
  if (explainer === undefined || "view" in event.record) return null
  const { serverIn, messagesIn, taken } = explainer
  const input = traceInput(trace, explainer.module, explainer.config)
  const { oracle, variables } = await loadFiles({ ...input, constants: { ...constants, ...event.constants } })
  const recorded = JSON.parse(event.text) as Json
  const server = Number(event.record["server"])
  const pairOf = (one: unknown, other: unknown): string => [Number(one), Number(other)].toSorted((a, b) => a - b).join()
  const pair = event.record["other"] === undefined ? undefined : pairOf(server, event.record["other"])

  /** The order of alternatives: the same action first, then the smallest number of differences. */
  const rankOf = (one: Alternative | undefined): number =>
    one === undefined ? Number.MAX_SAFE_INTEGER : one.differences.length + (one.action === recorded["action"] ? 0 : 1000)
  const allowedIn = (state: PlainState): readonly Alternative[] => {
    const known = new Map<string, Alternative>()
    for (const step of oracle.successors(oracle.state(state))) {
      const { action } = step
      const { server: own, other, fields } = taken(step, state, oracle.plain(step.state))
      if (pair === undefined ? own !== server || (faults.has(action) && action !== recorded["action"]) : pairOf(own, other) !== pair)
        continue
      const differences = Object.keys(fields).flatMap((field) => differencesIn(field, fields[field], recorded[field]))
      known.set(JSON.stringify([action, other, differences]), { action, from: other, differences })
    }
    return [...known.values()].toSorted((a, b) => rankOf(a) - rankOf(b)).slice(0, alternativesMax)
  }

  const [best] = possible
    .slice(0, statesMax)
    .map((full) => {
      // The modules of traces have further variables.
      const state = Object.fromEntries(Object.entries(full).filter(([name]) => variables.includes(name)))
      return { state, allowed: allowedIn(state) }
    })
    .toSorted((a, b) => rankOf(a.allowed[0]) - rankOf(b.allowed[0]))
  const { state = {}, allowed = [] } = best ?? {}
  const underWay = servers.map((from) => [String(from), messagesIn(state, from, server)] as const).filter(([, { length }]) => length > 0)
  return { server, before: serverIn(state, server), underWay: Object.fromEntries(underWay), states: possible.length, allowed }
}
