/** Renews and expires sessions. (Apache: ZooKeeperServer.touch and expire.) */
import { advance } from "../../base/progress.ts"
import type { Connection } from "../connection.ts"
import { closeConnection } from "../connections.ts"
import { orderRequest } from "../ordering/ordering.ts"
import { ordersTransactions } from "../role.ts"
import { readTime } from "../time.ts"
import type { Sessions } from "./state.ts"

/** Renews the session of a client that has shown that it is alive. Returns the current time. */
export const heard = (sessions: Sessions, connection: Connection): number => {
  const { settings, registry } = sessions
  const { timeoutMs } = connection.stats
  const nowMs = readTime(sessions.time)
  const mayHaveExpired = nowMs - connection.heardAtMs >= timeoutMs
  connection.heardAtMs = nowMs
  const tick = Math.floor((nowMs + timeoutMs) / settings.tickTimeMs)
  // On the server that expires the session, a second renewal within a tick has no effect. A learner
  // must record each request, because each report clears its list.
  if (tick !== connection.touchedTick || !ordersTransactions(sessions.role))
    registry.renew(connection.session, timeoutMs, nowMs)
  connection.touchedTick = tick
  if (mayHaveExpired) sessions.guard.doubt(connection)
  return nowMs
}

/**
 * Ends the next portion of the global sessions whose timeout was over at the last tick.
 * (Spec: Expire in module Sessions.)
 */
export const expireGlobal = (sessions: Sessions): void =>
  sessions.guard.permitExpiry((mayEnd) => {
    const { expiry, registry, counters, dependencies } = sessions
    let nodesLeft = expiry.ending.size > 0 ? 0 : sessions.sizes.expiringNodesMax
    const expired = registry.expireGlobal(expiry.tickedAtMs, (session) => {
      advance(sessions.output.progress)
      if (!mayEnd(session) || nodesLeft <= 0) return false
      nodesLeft -= 1 + (dependencies.tree().ephemerals.get(session.id)?.size ?? 0)
      expiry.ending.add(session.id)
      sessions.settings.expired(session.id, session.timeoutMs)
      dependencies.expiring?.(session.id)
      return true
    })
    counters.sessionsExpired += expired.length
    for (const session of expired)
      orderRequest(sessions.ordering, {
        session,
        cxid: 0,
        owner: "server",
        identities: [],
        request: { _tag: "closeSession" },
      })
  })

/** Ends the sessions whose clients were silent for too long. */
export const expireSessions = (sessions: Sessions): void => {
  const { registry, counters, dependencies } = sessions
  if (sessions.role.mode === undefined) return
  // Pings may wait behind a request that this server delays. The C client sends none while it waits for an answer.
  for (const connection of sessions.connections.all)
    if (
      connection.phase === "open" &&
      (connection.transport.isDelayed?.() === true || sessions.connections.isInBacklog(connection))
    )
      heard(sessions, connection)
  const nowMs = dependencies.elapsedMs()
  // A client that has moved may have left its connection open, and its session can last for any
  // time. So the connection is closed after one timeout of silence.
  for (const connection of sessions.connections.all)
    if (connection.hasMoved && nowMs - connection.heardAtMs > connection.stats.timeoutMs)
      closeConnection(sessions.connections, connection, "session_moved")
  sessions.expiry.tickedAtMs = nowMs
  expireGlobal(sessions)
  const local = registry.localTracker().expire(nowMs, ({ id, timeoutMs }) => {
    sessions.settings.expired(id, timeoutMs)
    return true
  })
  counters.sessionsExpired += local.length
  for (const session of local) {
    registry.endLocal(session)
    const connection = sessions.connections.bySession.get(session)
    if (connection !== undefined) closeConnection(sessions.connections, connection, "session_expired")
  }
}

/** On a learner: notes the leader's PING, or the beginning of a role. */
export const leaderHeard = (sessions: Sessions): void => {
  sessions.pingedAtMs = readTime(sessions.time)
}

/**
 * On a learner: disconnects the clients whose sessions are at risk, because the leader's PING of
 * each half tick is missing.
 */
export const sendAway = (sessions: Sessions): void => {
  const { mode } = sessions.role
  const { settings, dependencies } = sessions
  const silentMs = dependencies.elapsedMs() - sessions.pingedAtMs
  if ((mode !== "follower" && mode !== "observer") || silentMs <= settings.tickTimeMs) return
  for (const connection of sessions.connections.all) {
    const { phase, isLocal, stats } = connection
    const limitMs = Math.max(stats.timeoutMs - settings.tickTimeMs, (2 * stats.timeoutMs) / 3)
    if (phase === "open" && !isLocal && silentMs > limitMs)
      closeConnection(sessions.connections, connection, "leader_silent")
  }
}
