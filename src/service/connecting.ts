/**
 * Session setup: a client gets a new session, or resumes the session of an earlier connection,
 * which may have been to another server. (Apache: ZooKeeperServer.processConnectRequest,
 * reopenSession, finishSessionInit.)
 */
import { format, type Zxid } from "../base/zxid.ts"
import { type ConnectRequest, readConnectRequest, writeConnectResponse } from "../request/connect.ts"
import { lastZxid } from "../store/tree/apply.ts"
import { heapExceeds } from "../store/tree/limits.ts"
import { clientRefusal } from "../store/tree/pool.ts"
import * as Jute from "../wire/jute.ts"
import type { SessionTimeout } from "../wire/quorum-packet-data.ts"
import { awaitsCommit, type Connection } from "./connection.ts"
import { heard } from "./expiring.ts"
import type { MoveAnswer } from "./guard.ts"
import { isPassword, passwordOf } from "./password.ts"
import { requestSession } from "./requests.ts"
import { continueReading } from "./pauses.ts"
import { beginFrame, closeConnection, ordersTransactions, send, type ServiceContext } from "./service-context.ts"
import { isReserved } from "./session-id.ts"
import type { Owner } from "./session-registry.ts"

const noPassword = new Uint8Array(16)

const respond = (
  context: ServiceContext,
  connection: Connection,
  sessionId: bigint,
  timeOut: number,
  passwd: Uint8Array,
): void => {
  const readOnly = connection.readOnly === undefined ? undefined : context.mode === "read-only"
  writeConnectResponse(beginFrame(context), { protocolVersion: 0, timeOut, sessionId, passwd, readOnly })
  send(context, connection)
}

/** Confirms the session to the client, and starts to read requests. */
export const openSession = (context: ServiceContext, connection: Connection): void => {
  connection.phase = "open"
  const { session, stats, transport } = connection
  if (transport.ticket !== undefined) transport.ticket.silentMsMax = stats.timeoutMs / 2
  stats.lastOperation = "SESS"
  connection.greeting = undefined
  if (!connection.isLocal)
    connection.transport.opened?.({ sessionId: session, timeoutMs: stats.timeoutMs }, connection.after)
  heard(context, connection)
  respond(context, connection, session, stats.timeoutMs, passwordOf(session))
  continueReading(context, connection)
}

/** Refuses a session. A client treats a response with timeout 0 as the end of its session. */
const refuseSession = (context: ServiceContext, connection: Connection, reason: string): void => {
  respond(context, connection, 0n, 0, noPassword)
  closeConnection(context, connection, reason)
}

/**
 * True if the client has seen a newer transaction than this server has. The server has all
 * committed transactions of earlier epochs. A client of a read-only server can have seen others,
 * which no server will have again. A zxid with counter 0 marks the beginning of an epoch and is no
 * transaction, so it is accepted up to the current epoch.
 */
const isClientAhead = (context: ServiceContext, { lastZxidSeen: { epoch, counter } }: ConnectRequest): boolean => {
  const { zxidHigh, zxidLow } = context.dependencies.tree()
  if (epoch < context.epoch || (counter === 0 && epoch === context.epoch)) return false
  return epoch > zxidHigh || (epoch === zxidHigh && counter > zxidLow >>> 0)
}

const refuseAhead = (context: ServiceContext, connection: Connection, { lastZxidSeen }: ConnectRequest): void => {
  const zxids = `the client has seen zxid ${format(lastZxidSeen)}, but this server has ${format(lastZxid(context.dependencies.tree()))}`
  closeConnection(
    context,
    connection,
    "client_zxid_ahead",
    `${zxids}; after a restore or a new installation, restart the client`,
  )
}

const startSession = (context: ServiceContext, connection: Connection): void => {
  const { sessions, dependencies, settings } = context
  const { limits, pool } = settings.prepare
  const why = heapExceeds(dependencies.tree(), limits, sessions.localTracker().size) ?? clientRefusal(pool, "session")
  if (why !== undefined) return closeConnection(context, connection, "no_memory_for_session", why)
  connection.session = sessions.next()
  connection.stats.session = connection.session
  context.bySession.set(connection.session, connection)
  const { timeoutMs } = connection.stats
  if (context.mode !== "read-only" && !settings.localSessions) {
    context.guard.attach(connection, false)
    return requestSession(context, connection.session, timeoutMs)
  }
  connection.isLocal = true
  sessions.beginLocal(connection.session, timeoutMs, dependencies.elapsedMs())
  openSession(context, connection)
}

/**
 * Moves a session to `owner`, which is this server or one of its learners. This fails if the
 * session is not open, or if two clients share its id, because each of them would close the other's
 * connection. Only earlier versions of zoocheck gave the same id to two clients.
 */
export const takeOverSession = (
  context: ServiceContext,
  { sessionId, timeoutMs }: SessionTimeout,
  owner: Owner,
  answer: MoveAnswer,
): void => {
  const { sessions, dependencies, guard, proposed } = context
  const hasMoved = sessions.tracker().owner(sessionId) !== owner
  const isValid =
    !dependencies.tree().shared.has(sessionId) &&
    sessions.revalidate(sessionId, owner, timeoutMs, dependencies.elapsedMs())
  guard.answerMove({ sessionId, owner, isValid, hasMoved, proposed }, answer)
}

/**
 * Handles the record that the session of a connection has moved to another server. A program can
 * pass its session to a second handle. If the first one were disconnected, it would return and take
 * the session back. So it stays until it writes, as on Apache's followers. A server without
 * extensions gets such records, too, from a leader that has them.
 */
export const sessionMoved = (context: ServiceContext, connection: Connection): void => {
  connection.hasMoved = true
  if (awaitsCommit(connection)) closeConnection(context, connection, "session_moved")
}

const resumeSession = (
  context: ServiceContext,
  connection: Connection,
  { sessionId, passwd }: ConnectRequest,
): void => {
  const { sessions, dependencies } = context
  context.counters.resumeRequests += 1
  // Close the session's former connection, before the password check as in ZooKeeper. The client
  // may have lost the former connection, although it is still open on this server.
  const former = context.bySession.get(sessionId)
  if (former !== undefined) closeConnection(context, former, "client_reconnect")
  if (!isPassword(sessionId, passwd)) return refuseSession(context, connection, "wrong_password")
  const why = clientRefusal(context.settings.prepare.pool, "return")
  if (why !== undefined) return closeConnection(context, connection, "no_memory_for_session", why)
  if (isReserved(sessionId)) return refuseSession(context, connection, "session_expired")
  connection.session = sessionId
  connection.stats.session = sessionId
  context.bySession.set(sessionId, connection)
  const { timeoutMs } = connection.stats
  if (sessions.isLocal(sessionId)) {
    connection.isLocal = true
    return openSession(context, connection)
  }
  // Only a leader knows if a global session is open, and a read-only server has no leader.
  if (context.mode === "read-only") return closeConnection(context, connection, "global_session_in_read_only_mode")
  context.guard.attach(connection, true)
  if (ordersTransactions(context))
    takeOverSession(context, { sessionId, timeoutMs }, context.settings.serverId, (isValid, proposed) =>
      finishMove(context, connection, isValid, proposed),
    )
  else {
    const unanswered = (context.revalidating.get(sessionId)?.unanswered ?? 0) + 1
    context.revalidating.set(sessionId, { connection, unanswered })
    dependencies.revalidate({ sessionId, timeoutMs })
  }
  context.guard.doubt(connection)
}

const finishMove = (context: ServiceContext, connection: Connection, isValid: boolean, proposed: Zxid): void => {
  if (connection.phase !== "connecting") return
  connection.after = proposed
  if (isValid) openSession(context, connection)
  else refuseSession(context, connection, "session_expired")
}

/**
 * Handles the leader's answer to `revalidate`. `proposed` is the leader's last proposal before the
 * answer.
 */
export const revalidated = (context: ServiceContext, sessionId: bigint, isValid: boolean, proposed: Zxid): void => {
  const revalidation = context.revalidating.get(sessionId)
  if (revalidation === undefined) return
  const { connection, unanswered } = revalidation
  // The leader answers in order. Only the last answer is for this connection; earlier ones are for
  // closed connections of the session.
  if (unanswered > 1) return void context.revalidating.set(sessionId, { connection, unanswered: unanswered - 1 })
  context.revalidating.delete(sessionId)
  finishMove(context, connection, isValid, proposed)
}

/** Asks for the session of a connection, or does so again in a new role. */
export const beginSession = (context: ServiceContext, connection: Connection): void => {
  const { greeting: request } = connection
  if (request === undefined) return
  if (context.bySession.get(connection.session) === connection) context.bySession.delete(connection.session)
  if (context.mode === "read-only" && request.readOnly !== true)
    return closeConnection(context, connection, "not_read_only_client")
  if (isClientAhead(context, request)) return refuseAhead(context, connection, request)
  if (request.sessionId === 0n) startSession(context, connection)
  else resumeSession(context, connection, request)
}

/** Handles the first frame of a connection. (Spec: Begin, Connect and LearnEnd in module Sessions.) */
export const connect = (context: ServiceContext, connection: Connection, reader: Jute.Reader): void => {
  const request = readConnectRequest(reader)
  if (Jute.isMalformed(request)) return closeConnection(context, connection, "malformed_connect_request")
  const kind = request.sessionId !== 0n ? "renewed" : context.settings.localSessions ? "local" : "global"
  if (!context.throttle(kind, context.dependencies.elapsedMs()))
    return closeConnection(context, connection, "connection_throttled")
  const { minSessionTimeoutMs, maxSessionTimeoutMs } = context.settings
  connection.readOnly = request.readOnly
  connection.stats.timeoutMs = Math.min(Math.max(request.timeOut, minSessionTimeoutMs), maxSessionTimeoutMs)
  connection.phase = "connecting"
  connection.stats.lastCxid = 0
  connection.heardAtMs = context.dependencies.elapsedMs()
  // Read no requests until the session is confirmed.
  connection.transport.pause()
  connection.greeting = { ...request, passwd: request.passwd.slice() }
  if (!context.guard.keepsConnections()) beginSession(context, connection)
}
