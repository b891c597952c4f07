/** The mutants for the campaign `leases`. It also finds many of those in service.ts. */
import { mutant, type SourceMutants } from "./edit.ts"

export const leasesMutants: SourceMutants = {
  LeaseFromAnswer: mutant("a lease begins with the answer to its probe")`
service/extensions/leases/probing.ts
-Math.max(lease.beganAtMs, sentAtMs)
+lease.contactAtMs`,
  ReportNotRepeated: mutant("a learner that returns to its leader does not repeat the reports that may be lost")`
service/extensions/leases/probing.ts
-lease.reports.splice(0).flat()
+lease.reports.splice(0).slice(0, 0)`,
  ProbeNotConfirmed: mutant("a leader grants leases without asking a quorum")`
service/extensions/leases/granting.ts
-whenConfirmed(leases, isCheck ? afterExpiries : answer)
+isCheck ? whenConfirmed(leases, afterExpiries) : answer()`,
  ExpiresWithoutPoll: mutant("a leader expires a session without asking its connected servers")`
service/extensions/leases/granting.ts
-one.reportedUntilMs < expiresAtMs
+!one.isConnected`,
  LateClientUnchecked: mutant("a server answers a client at once that was silent for its whole timeout")`
service/sessions/expiring.ts
-  if (mayHaveExpired) sessions.guard.doubt(connection)`,
  CheckOvertakesExpiry: mutant("a leader answers a check before the proposed expiries are committed")`
service/extensions/leases/granting.ts
-whenConfirmed(leases, isCheck ?
+whenConfirmed(leases, false ?`,
  WriteNotRepeated: mutant("a hold ends without the repetition of the unanswered requests")`
service/extensions/holds/holding.ts
-    repeatRequests(holds, connection)`,
  OpenRoundConfirms: mutant("an answer shares the confirmation that is already open")`
service/extensions/leases/confirming.ts
-  leases.confirmations.next.push(done)
+  ;(leases.confirmations.open ?? leases.confirmations.next).push(done)`,
  LeaderTrustsRole: mutant("a leader answers all syncs without asking a quorum", { issues: [2136] })`
service/extensions/leases/confirming.ts
-leases.server.isQuorumWith(server)
+true`,
  CommitOvertakesSync: mutant("a sync waits for its confirmation while later writes are committed")`
server/replication/outgoing.ts
-    if (_tag === "COMMIT" || _tag === "COMMITANDACTIVATE") clients.committing(packet.zxid)
server/replication/outgoing.ts
-    if (_tag === "INFORM" || _tag === "INFORMANDACTIVATE") clients.committing(packet.txn.zxid)`,
  EarlierCommitConfirms: mutant("the commit of a proposal confirms a leader for a sync that has arrived after it")`
service/extensions/leases/confirming.ts
-Zxid.compare(answers[0].after, zxid) < 0
+Zxid.compare(answers[0].after, zxid) <= 0`,
  LearnerSyncUnconfirmed: mutant("a leader answers the sync of a learner at its next commit, without a confirmation")`
service/ordering/learner-syncs.ts
-isConfirmed: false
+isConfirmed: true`,
  SyncOvertakesEarlyCommit: mutant("a leader answers a sync before it has applied the writes that a follower may have answered")`
service/extensions/extended-service.ts
-() => delaySync(waiting, notice, answerOldest)
+answerOldest`,
  ReadOvertakesEarlyCommit: mutant("a server answers a read before it has applied a noticed change of its node")`
service/requests/requests.ts
-    if (next.missed !== undefined && requests.guard.delaysRead(connection, next.missed)) return`,
  HeldReadIsForgotten: mutant("a read still waits after its noticed transaction was applied in a hold")`
service/extensions/early-commit/waiting.ts
-  endWaits(waiting, woken)
+  if (parts.role.mode !== undefined) endWaits(waiting, woken)`,
  NoticeOvertakesSync: mutant("a leader sends notices while the sync of a follower waits")`
service/extensions/extended-service.ts
-parts.ordering.learnerSyncs.length === 0
+true`,
  ExpiresEarly: mutant("a leader ends sessions after a quarter of their timeout, without a poll")`
service/extensions/leases/granting.ts
-covering.length === 0
+true
service/registry/session-tracker.ts
-(nowMs + timeoutMs)
+(nowMs + timeoutMs / 4)`,
  QuorumDraws: mutant("a leader draws the id of its ensemble while a voter is absent")`
protocol/extensions/identity/origins.ts
-hasVoters && hasOthers ? newId : noId
+newId`,
  LearnerDrawsId: mutant("a learner stores an id of its own instead of the leader's")`
protocol/extensions/identity/identity.ts
-store(step, { id })
+store(step, { id: step.state.identity.newId })`,
  PingWithoutRenewal: mutant("a server answers without a lease")`
service/extensions/leases/gate.ts
- && timeOfCall(parts.time) - lease.beganAtMs < leaseMs`,
}
