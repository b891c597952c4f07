// The facts about a run that TLCGet returns. Their names and forms are those of TLC.
import type { Config } from "../config.ts"
import type { SourceLocation } from "../error.ts"
import { recordOf } from "../library/records.ts"
import { makeSet, makeTuple } from "../value/runtime.ts"
import type { ValueTable } from "../value/value-table.ts"
import type { Value } from "../value/value.ts"

export type Fields = Readonly<Record<string, Value | string>>

/** A step of a behaviour, or its initial state. */
export type ActionFacts = {
  readonly name: string
  readonly at: SourceLocation
  readonly parameters: readonly { readonly name: string; readonly value: Value }[]
}

/** The facts about one search or one simulation. */
export type RunFacts = {
  /** The settings: `TLCGet("config")`. */
  readonly config: Fields
  /** The numbers with a name of their own, such as `TLCGet("distinct")`. */
  readonly numbers: Readonly<Record<string, () => number>>
  /** The level of the current state, if the context does not know it. */
  readonly level?: () => number
  /** The progress: `TLCGet("stats")`. */
  readonly stats: Readonly<Record<string, () => Value>>
  /** The states from the initial one to the current state; with the generated next state if `withNext` is true. */
  readonly trace: (withNext: boolean) => Value
  /** The action that led to the current state, or to the generated next state if `ofNext` is true. Null if it is unknown. */
  readonly action: (ofNext: boolean) => ActionFacts | null
  /** Counts a state that is not stored as a generated one. */
  readonly countGenerated: () => void
}

/** The settings of a search of all states. */
export const searchConfig = ({ checkDeadlock }: Pick<Config, "checkDeadlock">): Fields => ({
  mode: "bfs",
  worker: 1,
  deadlock: checkDeadlock !== false,
  seed: "0",
  fingerprint: "0",
  install: "",
})

/** The record for `fields`, in which texts become strings. */
export const recordOfFields = (valueTable: ValueTable, fields: Fields): Value =>
  recordOf(
    valueTable,
    Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, typeof value === "string" ? valueTable.string(value) : value])),
  )

/** The value of `TLCGet("action")`. `action` is null if the action is unknown. */
export const actionRecord = (valueTable: ValueTable, action: ActionFacts | null): Value => {
  const location = action === null ? nowhere : locationFields(action.at)
  const parameters = action?.parameters ?? []
  return recordOfFields(valueTable, {
    name: action?.name ?? "UnnamedAction",
    location: recordOfFields(valueTable, location),
    ...(parameters.length === 0
      ? {}
      : {
          context: recordOf(valueTable, Object.fromEntries(parameters.map(({ name, value }) => [name, value]))),
          parameters: makeTuple(parameters.map(({ name }) => valueTable.string(name))),
        }),
  })
}

/** The graph `[state |-> states, action |-> actions]`, with which TLC represents a counterexample. */
export const graphRecord = (valueTable: ValueTable, states: readonly Value[], actions: readonly Value[]): Value =>
  recordOf(valueTable, { action: makeSet([...actions]), state: makeSet([...states]) })

const nowhere: Fields = { beginLine: 0, beginColumn: 0, endLine: 0, endColumn: 0, module: "--TLA+ BUILTINS--" }

const locationFields = ({ file, line, column, endLine, endColumn }: SourceLocation): Fields => ({
  beginLine: line,
  beginColumn: column,
  endLine,
  endColumn: endColumn - 1,
  module: file.replace(/^.*[/\\]|\.tla$/g, ""),
})
