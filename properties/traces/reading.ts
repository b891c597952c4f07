/** Reads a trace file: its header, and its events as records of the specification. */
import { traceFormat } from "../../src/protocol/trace/event.ts"
import type { PlainData } from "../../packages/tla/src/index.ts"
import type { Explainer } from "./diagnosis.ts"
import { among, type Fields, FieldError, listIn, objectIn, wholeIn, wrong } from "./fields.ts"
import { jsonIn, linesOf, readBytes, TraceError } from "./lines.ts"

/** An event as a record of the specification. */
export type EventRecord = { readonly [field: string]: PlainData }

/** Converts an event. The events of a trace are converted in order. */
export type EventReader = (value: unknown) => EventRecord

export type Recorded = {
  readonly line: number
  readonly text: string
  readonly record: EventRecord
  /** The constants that an earlier event has changed, such as the members. */
  readonly constants?: Header["constants"]
}

export type Header = {
  readonly protocol: "election" | "zab" | "sessions" | "failover"
  /**
   * The module that defines allowed traces, its configuration, and the number of events in a part of a trace. A compiled specification never
   * frees its values, so each part of a long trace gets a new one.
   */
  readonly specification: readonly [module: string, config: string, chunkSize: number]
  /** Further lines of the configuration, which replace operators. */
  readonly replacements?: string
  /** The ids of all members, in ascending order. */
  readonly servers: readonly number[]
  /** The server whose steps an open trace contains; null for a closed trace. */
  readonly observed: number | null
  readonly constants: { readonly [name: string]: PlainData }
  /** Explains rejected events; undefined if the protocol has no explanations. */
  readonly explainer?: Explainer
}

/** A trace with its header. `events` has the events in order, and throws a TraceError at the first invalid line. */
export type TraceFile = Header & { readonly file: string; readonly events: () => Generator<Recorded> }

/** The fields of a header, which must have this protocol, and no other fields than `keys`. */
export const headerFields = (value: unknown, protocol: Header["protocol"], keys: readonly string[]): Fields => {
  const fields = objectIn("the header", value, null)
  if (fields["trace"] !== traceFormat)
    wrong("trace", `the first line of a trace is its header, with "trace":"${traceFormat}"`, fields["trace"])
  objectIn("the header", value, new Set(["trace", "protocol", ...keys, "at"]))
  among(protocol)("protocol", fields["protocol"])
  return fields
}

const memberKeys = new Set(["id", "role", "weight", "group"])

const memberIn = (value: unknown) => {
  const { id, role, weight = 1, group = 0 } = objectIn("members", value, memberKeys)
  const votes = among("participant", "observer")("role", role) === "participant"
  if (id === 0) wrong("id", "ids of servers begin with 1", id)
  return { id: wholeIn("id", id), votes, weight: wholeIn("weight", weight), group: wholeIn("group", group) }
}

/** The members with ascending ids, their ids, and the constants of the specification that describe them. */
export const membersIn = (value: unknown) => {
  const members = listIn("members", value)
    .map(memberIn)
    .toSorted((a, b) => a.id - b.id)
  const servers = members.map(({ id }) => id)
  const twice = servers.find((id, index) => servers.indexOf(id) !== index)
  if (twice !== undefined) wrong("members", `server ${twice} is in the list twice`, servers)
  const voters = members.filter(({ votes }) => votes)
  if (!voters.some(({ weight }) => weight > 0)) wrong("members", "at least one participant with a weight above 0 is expected", value)
  return {
    members,
    servers,
    constants: {
      Server: { "#set": servers },
      Voter: { "#set": voters.map(({ id }) => id) },
      Weight: { "#fn": voters.map(({ id, weight }) => [id, weight]) },
      Group: { "#fn": voters.map(({ id, group }) => [id, group]) },
    },
  }
}

/** Opens a trace. `readerOf` creates the function that converts its events. @throws TraceError if the file or its header is invalid */
export const traceFrom = <A extends Header>(
  file: string,
  bytes: Uint8Array = readBytes(file),
  headerIn: (value: unknown) => A,
  readerOf: (header: A) => EventReader,
): TraceFile => {
  const at = <T>(line: number, read: () => T): T => {
    try {
      return read()
    } catch (error) {
      throw error instanceof FieldError ? new TraceError(file, line, error.message) : error
    }
  }
  const first = linesOf(bytes).next()
  if (first.done === true) throw new TraceError(file, 1, "the file is empty; the first line of a trace is its header")
  const header = at(1, () => headerIn(jsonIn(file, first.value)))
  return {
    file,
    ...header,
    *events() {
      const read = readerOf(header)
      let isEmpty = true
      for (const line of linesOf(bytes)) {
        if (line.number === 1) continue
        isEmpty = false
        yield { line: line.number, text: line.text, record: at(line.number, () => read(jsonIn(file, line))) }
      }
      if (isEmpty) throw new TraceError(file, 1, "the trace ends with its header; events are expected after it")
    },
  }
}
