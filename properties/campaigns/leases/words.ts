/** The explanations in reports of the campaign `leases`. */
import type { Term } from "../../../src/cli/report/layout.ts"

/** The properties that spec/properties.md does not describe for this campaign. */
export const sentences: Readonly<Record<string, string>> = {
  ServersKeepRunning: "No server ends by itself",
  FailOverTrace: "The specification of leases, held connections and sync allows each step of a server",
  RequestsAreAnswered: "After the last fault, all servers serve, and all requests get a reply",
  IdAwaitsVoters: "A leader draws the ensemble ID only when all voters are connected to it",
  ReadPrecedesWrite: "A read does not show a write that its client has sent after it",
  SyncIsLatest: "After a sync, a client sees every transaction that any client had seen before the sync was sent",
}

/** The steps of a trace whose names do not explain them. */
export const terms: readonly Term[] = [
  [/BeginProbe|ExtendLease/, "BeginProbe: asks the leader for a lease, or a leader asks its quorum; ExtendLease: the answer"],
  [/isCheck/, "a check is a probe that also confirms the sessions"],
  [/HearProbe|AnswerProbe/, "HearProbe, AnswerProbe: the leader's side of a learner's probe"],
  [/SendPoll|HearEcho/, "SendPoll, HearEcho: the leader asks a learner for its active sessions"],
  [/Report\b|Renew\b/, "Report, Renew: a learner tells the leader which sessions are active"],
  [/EndRole|EndHold/, "a hold keeps clients connected from EndRole to EndHold"],
  [/Submit|Forward/, "Submit: accepts a write; Forward: sends it to the leader"],
  [/Synced/, "Synced: the leader has answered the sync that precedes repeated writes"],
  [/ProposeEnd/, "ProposeEnd: expires a session"],
  [/SendPacket/, "SendPacket: sends to a client"],
  [/\be\.\w/, "e: the rejected step, with times by the server's clock"],
]
