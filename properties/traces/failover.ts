/** Reads the trace of a server's leases and holds, for module FailOverTrace. */
import type { FailOverStep } from "../../src/server/tracing/failover-event.ts"
import * as Read from "./fields.ts"
import { type EventReader, type Header, headerFields, type TraceFile, traceFrom } from "./reading.ts"

const session: Read.Reading = (key, value) =>
  typeof value === "string" && /^0x[0-9a-f]{1,16}$/.test(value) ? value : Read.wrong(key, "an id like 0x100000a0001 is expected", value)
const sessions: Read.Reading = (key, value) => ({ "#set": Read.listIn(key, value).map((one) => session(key, one)) })
const int: Read.Reading = (key, value) =>
  typeof value === "number" && (value | 0) === value ? value : Read.wrong(key, "an integer of 32 bits is expected", value)
/** Only equality matters for these numbers, and they can exceed the integers of the specification. */
const name: Read.Reading = (key, value) => (Number.isInteger(value) ? String(value) : Read.wrong(key, "an integer is expected", value))
const { wholeIn: whole, booleanIn: flag, among } = Read

const readings: Readonly<Record<FailOverStep["action"], Read.Readings>> = {
  Start: {},
  Serve: { role: among("leader", "learner"), epoch: whole, allRecord: flag, closes: sessions },
  EndRole: { holds: flag },
  Synced: {},
  EndHold: {},
  OpenSession: { session, timeout: int, resumedAfter: whole },
  HearClient: { session },
  PauseClient: { session },
  Submit: { session, kind: among("write", "end"), xid: name },
  Forward: { session, xid: name },
  Apply: { session, kind: among("write", "refusal", "move", "end"), xid: name, isLater: flag },
  SendPacket: { session, isLast: flag, result: name },
  CloseConnection: { session },
  Forget: { session },
  Report: { sessions },
  BeginProbe: { probe: whole, isCheck: flag },
  ExtendLease: { isCheck: flag, isValid: flag },
  Renew: { session, timeout: int, learner: name },
  HearProbe: { probe: whole, isCheck: flag, learner: name, process: int },
  AnswerProbe: { probe: whole },
  SendPoll: { learner: name },
  HearEcho: { learner: name },
  LoseLearner: { learner: name },
  ProposeEnd: { session, timeout: int },
}

const optional = new Set(["resumedAfter", "result"])
const fieldsOf = new Map(Object.entries(readings).map(([action, own]) => [action, new Set(["action", "from", "to", ...Object.keys(own)])]))

/** Converts a line to a record of the module. */
export const eventIn: EventReader = (value) => {
  const { action, fields } = Read.actionIn(value, fieldsOf)
  const all = { from: whole, to: whole, ...readings[action as FailOverStep["action"]] }
  const required = Object.keys(all).filter((field) => !optional.has(field))
  return { action, ...Read.convertedIn(fields, all, required) }
}

const headerIn = (value: unknown): Header => {
  const { observed } = headerFields(value, "failover", ["observed"])
  const servers = Read.listIn("observed", observed).map((id) => whole("observed", id, Number.MAX_SAFE_INTEGER))
  if (servers.length !== 1) Read.wrong("observed", "a list with one server is expected", observed)
  return { protocol: "failover", specification: ["FailOverTrace", "failover-trace", 5_000], servers, observed: servers[0]!, constants: {} }
}

/** Opens a trace of leases and holds. @throws TraceError if the file or its header is invalid */
export const openFailOverTrace = (file: string, bytes?: Uint8Array): TraceFile => traceFrom(file, bytes, headerIn, () => eventIn)
