/** The lines of a trace of leases and holds. (Format: spec/traces/README.md.) */
import type { traceFormat } from "../../protocol/trace/event.ts"

export type FailOverTraceHeader = {
  readonly trace: typeof traceFormat
  readonly protocol: "failover"
  readonly observed: readonly [number]
}

/** The fields of each action. Sessions are hexadecimal ids, and times are in ms. */
type Fields = {
  Start: object
  Serve: { role: "leader" | "learner"; epoch: number; allRecord: boolean; closes: readonly string[] }
  EndRole: { holds: boolean }
  Synced: object
  EndHold: object
  OpenSession: { session: string; timeout: number; resumedAfter?: number }
  HearClient: { session: string }
  PauseClient: { session: string }
  Submit: { session: string; kind: "write" | "end"; xid: number }
  Forward: { session: string; xid: number }
  Apply: { session: string; kind: "write" | "refusal" | "move" | "end"; xid: number; isLater: boolean }
  SendPacket: { session: string; isLast: boolean; result?: number }
  CloseConnection: { session: string }
  Forget: { session: string }
  Report: { sessions: readonly string[] }
  BeginProbe: { probe: number; isCheck: boolean }
  ExtendLease: { isCheck: boolean; isValid: boolean }
  Renew: { session: string; timeout: number; learner: number }
  HearProbe: { probe: number; isCheck: boolean; learner: number; process: number }
  AnswerProbe: { probe: number }
  SendPoll: { learner: number }
  HearEcho: { learner: number }
  LoseLearner: { learner: number }
  ProposeEnd: { session: string; timeout: number }
}

export type FailOverStep = { [Action in keyof Fields]: Readonly<{ action: Action } & Fields[Action]> }[keyof Fields]

/** A step with the first and the last time that the service has read in the surrounding call. */
export type FailOverEvent = FailOverStep & { readonly from: number; readonly to: number }
