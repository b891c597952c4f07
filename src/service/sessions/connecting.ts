/**
 * Session setup: a client gets a new session, or resumes the session of an earlier connection,
 * which may have been to another server. (Apache: ZooKeeperServer.processConnectRequest,
 * reopenSession, finishSessionInit.)
 */
import { format, type Zxid } from "../../base/zxid.ts"
import { type ConnectRequest, readConnectRequest, writeConnectResponse } from "../../request/connect.ts"
import { lastZxid } from "../../store/tree/apply.ts"
import { heapExceeds } from "../../store/tree/limits.ts"
import { clientRefusal } from "../../store/tree/pool.ts"
import { isKeyInUse } from "../../store/tree/session-key.ts"
import * as Jute from "../../wire/jute.ts"
import type { SessionTimeout } from "../../wire/quorum-packet-data.ts"
import { awaitsCommit, type Connection } from "../connection.ts"
import { closeConnection, continueReading } from "../connections.ts"
import type { MoveAnswer } from "../guard.ts"
import { requestSession } from "../ordering/ordering.ts"
import { reviewKey } from "../ordering/own-writes.ts"
import { beginFrame, send } from "../output.ts"
import { isPassword, issuePassword } from "../registry/password.ts"
import { isReserved } from "../registry/session-id.ts"
import type { Owner } from "../registry/session-registry.ts"
import { ordersTransactions } from "../role.ts"
import { heard } from "./expiring.ts"
import type { Sessions } from "./state.ts"

const noPassword = new Uint8Array(16)

const respond = (
  sessions: Sessions,
  connection: Connection,
  sessionId: bigint,
  timeOut: number,
  passwd: Uint8Array,
): void => {
  const readOnly = connection.readOnly === undefined ? undefined : sessions.role.mode === "read-only"
  writeConnectResponse(beginFrame(sessions.output), { protocolVersion: 0, timeOut, sessionId, passwd, readOnly })
  send(sessions.output, connection)
}

/** Confirms the session to the client, and starts to read requests. */
const openSession = (sessions: Sessions, connection: Connection): void => {
  connection.phase = "open"
  const { session, stats, transport } = connection
  if (transport.ticket !== undefined) transport.ticket.silentMsMax = stats.timeoutMs / 2
  stats.lastOperation = "SESS"
  connection.greeting = undefined
  if (!connection.isLocal)
    connection.transport.opened?.({ sessionId: session, timeoutMs: stats.timeoutMs }, connection.after)
  heard(sessions, connection)
  respond(sessions, connection, session, stats.timeoutMs, issuePassword(sessions.passwords, session))
  continueReading(sessions.connections, connection)
}

/** Refuses a session. A client treats a response with timeout 0 as the end of its session. */
const refuseSession = (sessions: Sessions, connection: Connection, reason: string): void => {
  respond(sessions, connection, 0n, 0, noPassword)
  closeConnection(sessions.connections, connection, reason)
}

/**
 * True if the client has seen a newer transaction than this server has. The server has all
 * committed transactions of earlier epochs. A client of a read-only server can have seen others,
 * which no server will have again. A zxid with counter 0 marks the beginning of an epoch and is no
 * transaction, so it is accepted up to the current epoch.
 */
const isClientAhead = (sessions: Sessions, { lastZxidSeen: { epoch, counter } }: ConnectRequest): boolean => {
  const { zxidHigh, zxidLow } = sessions.dependencies.tree()
  if (epoch < sessions.role.epoch || (counter === 0 && epoch === sessions.role.epoch)) return false
  return epoch > zxidHigh || (epoch === zxidHigh && counter > zxidLow >>> 0)
}

const refuseAhead = (sessions: Sessions, connection: Connection, { lastZxidSeen }: ConnectRequest): void => {
  const zxids = `the client has seen zxid ${format(lastZxidSeen)}, but this server has ${format(lastZxid(sessions.dependencies.tree()))}`
  closeConnection(
    sessions.connections,
    connection,
    "client_zxid_ahead",
    `${zxids}; after a restore or a new installation, restart the client`,
  )
}

/** True if a local session would get a public password, although a new leader may just have proposed the key. */
const mayGetKey = ({ settings, role, dependencies, keyAwaitedIn }: Sessions): boolean =>
  settings.localSessions &&
  role.mode !== "read-only" &&
  keyAwaitedIn !== role.epoch &&
  dependencies.secrets?.isEnabled === true &&
  !isKeyInUse(dependencies.tree())

const startSession = (sessions: Sessions, connection: Connection): void => {
  const { registry, dependencies, settings } = sessions
  const { limits, pool } = settings.prepare
  const why = heapExceeds(dependencies.tree(), limits, registry.localTracker().size) ?? clientRefusal(pool, "session")
  if (why !== undefined) return closeConnection(sessions.connections, connection, "no_memory_for_session", why)
  if (mayGetKey(sessions))
    return sessions.sync((isDone) => {
      if (!isDone) return
      sessions.keyAwaitedIn = sessions.role.epoch
      if (connection.phase === "connecting") startSession(sessions, connection)
    })
  connection.session = registry.next()
  connection.stats.session = connection.session
  sessions.connections.bySession.set(connection.session, connection)
  const { timeoutMs } = connection.stats
  if (sessions.role.mode !== "read-only" && !settings.localSessions) {
    sessions.guard.attach(connection, false)
    return requestSession(sessions.ordering, connection.session, timeoutMs)
  }
  connection.isLocal = true
  registry.beginLocal(connection.session, timeoutMs, dependencies.elapsedMs())
  openSession(sessions, connection)
}

/**
 * Moves a session to `owner`, which is this server or one of its learners. This fails if the
 * session is not open, or if two clients share its id, because each of them would close the other's
 * connection. Only earlier versions of zoocheck gave the same id to two clients.
 */
export const takeOverSession = (
  sessions: Sessions,
  { sessionId, timeoutMs }: SessionTimeout,
  owner: Owner,
  answer: MoveAnswer,
): void => {
  const { registry, dependencies, guard } = sessions
  // The client may get a public password now, which all servers must then accept.
  reviewKey(sessions.ordering)
  const { proposed } = sessions.ordering
  const hasMoved = registry.tracker().owner(sessionId) !== owner
  const isValid =
    !dependencies.tree().shared.has(sessionId) &&
    registry.revalidate(sessionId, owner, timeoutMs, dependencies.elapsedMs())
  guard.answerMove({ sessionId, owner, isValid, hasMoved, proposed }, answer)
}

/**
 * Handles the record that the session of a connection has moved to another server. A program can
 * pass its session to a second handle. If the first one were disconnected, it would return and take
 * the session back. So it stays until it writes, as on Apache's followers. A server without
 * extensions gets such records, too, from a leader that has them.
 */
export const sessionMoved = (sessions: Sessions, connection: Connection): void => {
  connection.hasMoved = true
  if (awaitsCommit(connection)) closeConnection(sessions.connections, connection, "session_moved")
}

const resumeSession = (sessions: Sessions, connection: Connection, sessionId: bigint): void => {
  const { registry, dependencies } = sessions
  // The client may have lost the former connection, although it is still open on this server.
  const former = sessions.connections.bySession.get(sessionId)
  if (former !== undefined) closeConnection(sessions.connections, former, "client_reconnect")
  const why = clientRefusal(sessions.settings.prepare.pool, "return")
  if (why !== undefined) return closeConnection(sessions.connections, connection, "no_memory_for_session", why)
  if (isReserved(sessionId)) return refuseSession(sessions, connection, "session_expired")
  connection.session = sessionId
  connection.stats.session = sessionId
  sessions.connections.bySession.set(sessionId, connection)
  const { timeoutMs } = connection.stats
  if (registry.isLocal(sessionId)) {
    connection.isLocal = true
    return openSession(sessions, connection)
  }
  // Only a leader knows if a global session is open, and a read-only server has no leader.
  if (sessions.role.mode === "read-only")
    return closeConnection(sessions.connections, connection, "global_session_in_read_only_mode")
  sessions.guard.attach(connection, true)
  if (ordersTransactions(sessions.role))
    takeOverSession(sessions, { sessionId, timeoutMs }, sessions.settings.serverId, (isValid, proposed) =>
      finishMove(sessions, connection, isValid, proposed),
    )
  else {
    const unanswered = (sessions.revalidating.get(sessionId)?.unanswered ?? 0) + 1
    sessions.revalidating.set(sessionId, { connection, unanswered })
    dependencies.revalidate({ sessionId, timeoutMs })
  }
  sessions.guard.doubt(connection)
}

/**
 * Resumes a session if the password is right. Until then nothing touches the session, whereas
 * ZooKeeper first closes its connection. A refusal ends the session for its client, so it needs a
 * current tree: another server may already use a key that this one lacks.
 */
const checkPassword = (sessions: Sessions, connection: Connection, request: ConnectRequest, isSynced = false): void => {
  const { sessionId, passwd } = request
  if (isPassword(sessions.passwords, sessionId, passwd)) return resumeSession(sessions, connection, sessionId)
  if (sessions.registry.isLocal(sessionId) || (isSynced && sessions.dependencies.tree().sessions.has(sessionId)))
    return refuseSession(sessions, connection, "wrong_password")
  if (isSynced) return refuseSession(sessions, connection, "session_expired")
  if (sessions.role.mode === "read-only")
    return closeConnection(sessions.connections, connection, "global_session_in_read_only_mode")
  sessions.sync((isDone) => {
    if (isDone && connection.phase === "connecting") checkPassword(sessions, connection, request, true)
  })
}

const finishMove = (sessions: Sessions, connection: Connection, isValid: boolean, proposed: Zxid): void => {
  if (connection.phase !== "connecting") return
  connection.after = proposed
  if (isValid) openSession(sessions, connection)
  else refuseSession(sessions, connection, "session_expired")
}

/**
 * Handles the leader's answer to `revalidate`. `proposed` is the leader's last proposal before the
 * answer.
 */
export const revalidated = (sessions: Sessions, sessionId: bigint, isValid: boolean, proposed: Zxid): void => {
  const revalidation = sessions.revalidating.get(sessionId)
  if (revalidation === undefined) return
  const { connection, unanswered } = revalidation
  // The leader answers in order. Only the last answer is for this connection; earlier ones are for
  // closed connections of the session.
  if (unanswered > 1) return void sessions.revalidating.set(sessionId, { connection, unanswered: unanswered - 1 })
  sessions.revalidating.delete(sessionId)
  finishMove(sessions, connection, isValid, proposed)
}

/** Asks for the session of a connection, or does so again in a new role. */
export const beginSession = (sessions: Sessions, connection: Connection): void => {
  const { greeting: request } = connection
  if (request === undefined) return
  if (sessions.connections.bySession.get(connection.session) === connection)
    sessions.connections.bySession.delete(connection.session)
  if (sessions.role.mode === "read-only" && request.readOnly !== true)
    return closeConnection(sessions.connections, connection, "not_read_only_client")
  if (isClientAhead(sessions, request)) {
    if (!sessions.guard.delaysSession(connection, request.lastZxidSeen)) refuseAhead(sessions, connection, request)
  } else if (request.sessionId === 0n) startSession(sessions, connection)
  else {
    sessions.counters.resumeRequests += 1
    checkPassword(sessions, connection, request)
  }
}

/** Handles the first frame of a connection. (Spec: Begin, Connect and LearnEnd in module Sessions.) */
export const connect = (sessions: Sessions, connection: Connection, reader: Jute.Reader): void => {
  const request = readConnectRequest(reader)
  if (Jute.isMalformed(request)) return closeConnection(sessions.connections, connection, "malformed_connect_request")
  const kind = request.sessionId !== 0n ? "renewed" : sessions.settings.localSessions ? "local" : "global"
  if (!sessions.throttle(kind, sessions.dependencies.elapsedMs()))
    return closeConnection(sessions.connections, connection, "connection_throttled")
  const { minSessionTimeoutMs, maxSessionTimeoutMs } = sessions.settings
  connection.readOnly = request.readOnly
  connection.stats.timeoutMs = Math.min(Math.max(request.timeOut, minSessionTimeoutMs), maxSessionTimeoutMs)
  connection.phase = "connecting"
  connection.stats.lastCxid = 0
  connection.heardAtMs = sessions.dependencies.elapsedMs()
  // Read no requests until the session is confirmed.
  connection.transport.pause()
  connection.greeting = { ...request, passwd: request.passwd.slice() }
  if (!sessions.guard.keepsConnections()) beginSession(sessions, connection)
}

/** Handles the commit of a new session. */
export const addSession = (sessions: Sessions, session: bigint, timeoutMs: number): void => {
  sessions.registry.add(session, timeoutMs, sessions.dependencies.elapsedMs())
  const connection = sessions.connections.bySession.get(session)
  if (connection?.phase === "connecting" && connection.greeting?.sessionId === 0n) openSession(sessions, connection)
}
