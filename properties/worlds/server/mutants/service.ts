/** The mutants of the service for clients. Each one changes passages of `src/service` or `src/request/prepare`. */
import { mutant, type SourceMutants } from "./edit.ts"

/** Leases and recorded moves hide some faults, and a third of the runs with `settings` have neither. */
const withoutLeases = { conditions: ["settings"] } as const

const withSessions = { conditions: ["sessions"] } as const
const withAmounts = { conditions: ["amounts"] } as const
const withCrowds = { conditions: ["crowds"] } as const
const withZones = { conditions: ["zones"] } as const
const withOverload = { conditions: ["overload"] } as const
const withNeighbours = { conditions: ["neighbours"] } as const
const withDisturbances = { conditions: ["disturbances"] } as const

export const serviceMutants: SourceMutants = {
  WatchAfterReply: mutant("watch events are sent after the next reply")`
service/watches/watching.ts
-const sendEvent = (
+const sendEvent = (...event): void => void (event[1].late ??= []).push(() => sendLate(...event))
+const sendLate = (
service/statistics/statistics.ts
-  stats.lastResponseAtMs = statistics.answered.wallMs
+  stats.lastResponseAtMs = statistics.answered.wallMs
+  for (const sendLate of connection.late?.splice(0) ?? []) sendLate()`,
  AnswerOvertakesBacklog: mutant("an answer does not wait for the events in the backlog", withAmounts)`
service/backlog.ts
- || backlog.watches.bytesFor(connection) > 0`,
  EventsOvertakeBacklog: mutant("a transaction fires its watches before those of older ones in the backlog", withCrowds)`
service/watches/watching.ts
-  if (hasBacklog(backlog))
+  if (changeCount < 0)`,
  WatchOvertakesBacklog: mutant("an older transaction in the backlog fires a new watch", withCrowds)`
service/watches/watching.ts
-  if (hasBacklog(watching.output.backlog)) return addWatchLater(watching, connection, path, kind)`,
  WatchesOnlyRegistered: mutant("after a reconnection, missed watch events are not sent")`
service/watches/watching.ts
-(rows[at] as number) > epoch || (rows[at] === epoch && (rows[at + 1] as number) >>> 0 > counter)
+false`,
  ReadAnsweredFirst: mutant("a read is answered before the preceding write")`
service/requests/requests.ts
-missed === undefined && isIdle(connection))
+missed === undefined)`,
  ReadOvertakesWrite: mutant("a read is executed before the preceding write, and answered after it")`
service/requests/requests.ts
-    create2Parts: parts,
-  }
+    create2Parts: parts,
+    early: undefined,
+  }
+  const { transport } = connection
+  connection.transport = { ...transport, send: (answer) => (pending.early = answer.slice()) }
+  if (reads.has(type)) answerRequest(requests, connection, pending, reader)
+  connection.transport = transport
service/requests/requests.ts
-    answerRequest(requests, connection, next, readerOfCopy(next))
+    if (next.early) connection.transport.send(next.early)
+    else answerRequest(requests, connection, next, readerOfCopy(next))`,
  ConnectIgnoresLastZxid: mutant("a server accepts clients that have seen a later zxid than the server", withoutLeases)`
service/sessions/connecting.ts
-isClientAhead(sessions, request)
+false`,
  MovedSessionNotRefused: mutant("the former server of a session may still write for it")`
service/registry/session-registry.ts
-present === undefined || present === owner ? errorCode.ok : errorCode.sessionMoved
+errorCode.ok`,
  ClosingAcceptsCreate: mutant("a session that is being ended may still create nodes", { issues: [1208] })`
service/registry/session-registry.ts
-if (state === "closing") return errorCode.sessionExpired
+if (state === "closing") return errorCode.ok
service/ordering/ordering.ts
-registry.tracker().stateOf(session) !== "open"
+registry.tracker().stateOf(session) === "unknown"`,
  ChecksApplied: mutant("a leader accepts the creation of a node that another client is already creating")`
request/prepare/creating.ts
-import { crcOfPath, type NodeState } from "../../store/tree/node-state.ts"
+import { crcOfPath, type NodeState, stateAt } from "../../store/tree/node-state.ts"
request/prepare/creating.ts
-if (nodeAt(draft, path) !== undefined)
+if (stateAt(draft.tree, path) !== undefined)`,
  VersionIgnored: mutant("a leader executes setData although the expected version is wrong")`
request/prepare/changing.ts
-  if (isBadVersion(version, node.version)) return errorCode.badVersion
-  const { writer, zxidHigh, zxidLow, timeHigh, timeLow } = draft
+  const { writer, zxidHigh, zxidLow, timeHigh, timeLow } = draft`,
  AnswersProposals: mutant("a leader answers its clients before the commit")`
service/requests/requests.ts
-  enqueue(requests, connection, pending)
-  submit(requests, connection, pending)
+  enqueue(requests, connection, pending)
+  submit(requests, connection, pending)
+  if (!ordersTransactions(requests.role) || pending.type !== opCode.delete || firstPending(connection) !== pending) return
+  dequeue(requests, connection, pending)
+  writeReplyHeader(beginFrame(requests.output), pending.xid, requests.ordering.proposed.epoch, requests.ordering.proposed.counter, errorCode.ok)
+  send(requests.output, connection)`,
  WriteMadeTwice: mutant("a held write is repeated although the new history contains it", { conditions: ["counters"] })`
service/applied.ts
-        if (!wasAbandoned) answer(connection, dependencies.tree(), result)
+        if (!wasAbandoned && !guard.keepsConnections()) answer(connection, dependencies.tree(), result)`,
  AnswersUncommitted: mutant("a server applies the rest of its log when its role ends, and answers from it", withDisturbances)`
server/extensions/holds/deliveries.ts
-overridesHold || !isHolding()
+true
service/extensions/leases/gate.ts
-      isShut = true`,
  HeldMissesEvent: mutant("a held client gets no events for the transactions of the synchronization", { conditions: ["counters"] })`
service/applied.ts
-    sendEvents(watching, result)
+    if (!guard.keepsConnections()) sendEvents(watching, result)`,
  ReadsLeftBehind: mutant("a read that has waited for a write is answered only when the next write is answered")`
service/applied.ts
-    const pending = firstPending(connection)
+    answerReady(requests, connection)
+    const pending = firstPending(connection)
service/applied.ts
-closeConnection(connections, connection, "client_closed_session")
-    else answerReady(requests, connection)
+closeConnection(connections, connection, "client_closed_session")`,
  TouchesForgotten: mutant("learners do not report active sessions to the leader", withoutLeases)`
service/service.ts
-return registry.takeTouched()
+return []`,
  OnlyOwnersReturn: mutant("only the first learner that resumes a session may resume it again")`
service/registry/session-registry.ts
-      if (!global.touch(session, nowMs, timeoutMs)) return false
+      if (![undefined, owner].includes(global.owner(session)) || !global.touch(session, nowMs, timeoutMs)) return false`,
  SequenceRepeats: mutant("a sequential node does not change its parent's cversion")`
request/prepare/creating.ts
-(parent.cversion + 1) | 0
+isSequential(request.flags) ? parent.cversion : (parent.cversion + 1) | 0`,
  VersionSkipped: mutant("setData increases the version twice")`
request/prepare/changing.ts
-const after = newVersion ?? versionAfter(node.version)
+const after = newVersion ?? versionAfter(versionAfter(node.version))`,
  RemovesAlone: mutant("a server deletes ephemeral nodes itself when a client disconnects")`
service/service.ts
-import { type Applied, compactChunks } from "../store/tree/apply.ts"
+import { type Applied, applyBytes, compactChunks, lastZxid } from "../store/tree/apply.ts"
+import { sendEvents } from "./watches/watching.ts"
+import { encodeTxn } from "../store/tree/txn-codec.ts"
service/service.ts
-        ended: () =>
-          closeConnection(connections, connection, connection.phase === "new" ? "left_without_session" : "client_left"),
+        ended: () => {
+          const { session } = connection
+          closeConnection(connections, connection, "client_left")
+          const tree = dependencies.tree()
+          const header = { clientId: session, cxid: 0, zxid: lastZxid(tree), time: 0n }
+          const txn = { _tag: "closeSession", paths: null }
+          if (tree.ephemerals.has(session)) sendEvents(watching, applyBytes(tree, encodeTxn({ header, txn, digest: null, rest: new Uint8Array(0) })))
+        },`,
  ExpiryForgotten: mutant("leaders do not expire sessions")`
service/service.ts
-      expireSessions(sessions)`,
  RevalidatedForgetsZxid: mutant(
    "after a client has moved, its new server answers requests with the results of older requests with the same number",
    withoutLeases,
  )`
service/service.ts
-revalidated(sessions, session, isValid, proposed)
+revalidated(sessions, session, isValid, Zxid.zero)`,
  SyncForgotten: mutant("a leader does not answer the syncs of learners")`
service/ordering/learner-syncs.ts
-  ordering.learnerSyncs.push(sync)`,
  SyncNotConfirmed: mutant("a leader answers the syncs of learners without asking a quorum", { ...withZones, issues: [2136] })`
service/ordering/learner-syncs.ts
-  ordering.learnerSyncs.push(sync)
+  ordering.learnerSyncs.push({ ...sync, isConfirmed: true })
+  answerLearnerSyncs(ordering)`,
  RefusalNotConfirmed: mutant("a leader reports an unknown session as expired without asking a quorum", withZones)`
service/extensions/holds/moves.ts
-parts.guard.whenCurrent(owner, refuse)
+refuse()`,
  SignedClientZxid: mutant("the zxid of a reconnecting client is compared as a signed number")`
service/sessions/connecting.ts
-counter > zxidLow >>> 0
+counter > zxidLow`,
  SignedWatchZxid: mutant("after a reconnection, changes are compared with the client's last zxid as signed numbers")`
service/watches/watching.ts
-(rows[at + 1] as number) >>> 0 > counter
+(rows[at + 1] as number) > counter`,
  DeleteChecksNode: mutant("the permission DELETE is checked at the deleted node, and not at its parent")`
request/prepare/changing.ts
-  if (!isPermitted(draft, parent.acl, permission.delete)) return errorCode.noAuth
-  const node = nodeAt(draft, path)
-  if (node === undefined) return errorCode.noNode
+  const node = nodeAt(draft, path)
+  if (node === undefined) return errorCode.noNode
+  if (!isPermitted(draft, node.acl, permission.delete)) return errorCode.noAuth`,
  IdentitiesNotForwarded: mutant("a learner forwards writes without the identities of the client")`
service/requests/requests.ts
-    authinfo: pending.identities,
+    authinfo: pending.identities.slice(-1),`,
  EventsForAll: mutant("clients receive watch events of nodes that they may not read")`
service/watches/watching.ts
-    if (!hasPermission(acl, permission.read, connection.identities, watching.settings.prepare)) return
+    if (!hasPermission(acl, permission.read, connection.identities, watching.settings.prepare) && type < 0) return`,
  MissedEventsForAll: mutant("after a reconnection, clients receive watch events of nodes that they may not read")`
service/watches/watching.ts
-  if (hasPermissionAt(tree, row, permission.read, connection.identities, watching.settings.prepare))
+  if (row !== Row.none)`,
  LateLoginLosesEvents: mutant("a client that authenticates after setWatches does not receive the events that it has missed")`
service/logins/logins.ts
-  sendWithheldEvents(logins.watching, connection)
+  logins.watching.watches.takeWithheld(connection)`,
  ReadOnlyAcceptsAll: mutant("a server without a quorum serves clients that do not accept a read-only server")`
service/sessions/connecting.ts
-  if (sessions.role.mode === "read-only" && request.readOnly !== true)
-    return closeConnection(sessions.connections, connection, "not_read_only_client")`,
  ReadOnlySyncs: mutant("a server without a quorum answers sync, although it has no leader")`
service/requests/requests.ts
-if (type === opCode.sync && requests.role.mode !== "read-only") {
+if (type === opCode.sync) {`,
  SessionTimeoutUnlimited: mutant("maxSessionTimeout has no effect")`
service/sessions/connecting.ts
-Math.min(Math.max(request.timeOut, minSessionTimeoutMs), maxSessionTimeoutMs)
+Math.max(request.timeOut, Math.min(minSessionTimeoutMs, maxSessionTimeoutMs))`,
  QuotaAllowsOneMore: mutant("a hard quota allows one node more than it should")`
request/prepare/limits.ts
-used.count + count > limits.count
+used.count >= limits.count + count`,
  UnusedNodesStay: mutant("a leader searches only once for containers and TTL nodes to remove")`
service/ordering/node-removal.ts
-let from: number | undefined
+let from: number | undefined = 0
service/ordering/node-removal.ts
-      from ??= 0
-      pathsMax
+      pathsMax`,
  SyncAnsweredEarly: mutant("a learner answers sync without waiting for the leader")`
service/requests/requests.ts
-requests.role.mode === "read-only" || trustsOwnTree ? "turn" : "sync"
+"turn"`,
  FullBlockReused: mutant("a full block of waiting requests is used again, although some of them are not answered yet")`
service/requests/request-copies.ts
-      block = writerOf(copyBlockBytes)
-      reader = readerOf(block.bytes, 0, 0, lengthMax)
+      block.at = 0`,
  LocalSessionKeepsWrites: mutant("a hold ends although the leader can still commit the writes of closed connections", withSessions)`
service/extensions/holds/holding.ts
-parts.requests.abandoned.size > 0 || `,
  RepeatsWithLaterIdentities: mutant("a repeated write has the identities that the client has added after it", withSessions)`
service/extensions/holds/repeating.ts
-if (pending.awaits === "commit") submit(parts.requests, connection, pending)
+if (pending.awaits === "commit") submit(parts.requests, connection, { ...pending, identities: connection.identities })`,
  ReadsWithLaterIdentities: mutant("a read that has waited has the identities that the client has added after it", withSessions)`
service/requests/requests.ts
-xid, type, reader, identities)
+xid, type, reader, connection.identities)`,
  HeldCloseUnanswered: mutant("a server drops the answer to a closeSession that it applies between two roles", withSessions)`
service/extensions/holds/holding.ts
-hold.closing.push(end)
+end(false)`,
  MoveClosesFirstHandle: mutant("the former server of a session disconnects an idle client", withSessions)`
service/sessions/connecting.ts
-if (awaitsCommit(connection)) closeConnection
+closeConnection`,
  MovedHandleWrites: mutant("the former connection of a session takes the results of the new one for its own", withSessions)`
service/requests/requests.ts
-  if (connection.hasMoved) return closeConnection(requests.connections, connection, "session_moved")`,
  ReturnRenewsSessions: mutant("a learner renews all its sessions each time it returns to its leader", withSessions)`
service/extensions/extended-service.ts
-beginProbes(leases, isSameEpoch)
+beginProbes(leases, false)`,
  ExpiresBeforeLapse: mutant("a leader expires the sessions of a silent server after half of its lease", withDisturbances)`
service/extensions/leases/granting.ts
-one.grantedAtMs + timeoutMs
+one.grantedAtMs + timeoutMs / 2`,
  LeaseNeverLapses: mutant("a leader waits for ever for a server that does not answer its poll", withSessions)`
service/extensions/leases/granting.ts
-one.grantedAtMs + timeoutMs
+Infinity`,
  ProbesAwaitCommits: mutant("each lease waits for the commits of the proposed expiries", withDisturbances)`
service/extensions/leases/granting.ts
-whenConfirmed(leases, isCheck ?
+whenConfirmed(leases, true ?`,
  RepeatsWithoutBarrier: mutant("a learner that returns to its leader repeats writes that this leader can still commit", withSessions)`
service/extensions/holds/holding.ts
-!isSameEpoch || !hasWrites
+true`,
  TailAppliedAtOnce: mutant("a server that holds its clients applies transactions that may be truncated", withDisturbances)`
server/extensions/holds/deliveries.ts
-overridesHold || !isHolding()
+true`,
  LostSyncHidesWrite: mutant("a write behind a sync whose answer was lost does not get its result", withDisturbances)`
service/extensions/extended-service.ts
-answerSyncsBefore(parts, txn)
+void txn`,
  SendsAwayEarly: mutant("a server in trouble disconnects its clients after a quarter of their timeout", withDisturbances)`
service/extensions/trouble.ts
-troubleShare = 0.6
+troubleShare = 0.25`,
  SendsAwayLate: mutant("a server in trouble leaves its clients no time to move", withDisturbances)`
service/extensions/trouble.ts
-troubleShare = 0.6
+troubleShare = 0.9`,
  NoShareOfWrites: mutant("a connection may have any amount of unanswered writes", withNeighbours)`
service/admission.ts
-(bytes > sizes.outstandingShareBytes
+(false`,
  RepeatsForEver: mutant("a write that ends the connection to the leader is repeated without a limit", withOverload)`
service/extensions/holds/holding.ts
-else if (hasFailedTooOften(holds, connection))
+else if (false)`,
  SmallWritesFillWindow: mutant("small writes keep a large one out of the window", withOverload)`
service/admission.ts
-return all.largeBytes <=
+return all.bytes <=`,
  ReadsNeedNoRoom: mutant("a read is executed although its answer has no room", withOverload)`
service/requests/cost.ts
-return sum > sizes.smallWriteBytes ? sum : 0
+return 0
service/admission.ts
-all.unsentBytes - all.sharedBytes
+all.unsentBytes`,
  WaitingExpires: mutant("a session expires while the server lets its request wait", withOverload)`
server/client-port/connection.ts
-ticket.line !== undefined || input.isWaiting()
+false`,
  LaggingStaysMute: mutant("a server whose leases arrive too late keeps its clients", withOverload)`
service/extensions/trouble.ts
-withheldShare = 0.5
+withheldShare = Infinity`,
  ExpiresAllAtOnce: mutant("a leader ends all expired sessions before the next write", withNeighbours)`
service/sessions/expiring.ts
-nodesLeft <= 0
+false`,
  WatchesFillMemory: mutant("the memory of watches has no limit", withOverload)`
service/watches/watching.ts
-if (why === undefined || watches.has(connection, path, kind)) return false
+if (bytes >= 0) return false`,
  EndlessTurns: mutant("a server answers all waiting reads before it handles packets of other servers", withNeighbours)`
platform/time-slices.ts
-turnMs = 10,
+turnMs = Infinity,`,
}
