/** Renews and expires sessions. (Apache: ZooKeeperServer.touch and expire.) */
import type { Connection } from "./connection.ts"
import { orderRequest } from "./ordering.ts"
import { closeConnection, ordersTransactions, type ServiceContext } from "./service-context.ts"
import { readTime } from "./time.ts"

/** The state of one role. */
export type Expiry = {
  /** The time of the last tick. Sessions expire only up to it; see `startTicks` for the reason. */
  tickedAtMs: number
  /** The expired sessions whose end is not committed yet. */
  readonly ending: Set<bigint>
}

/** The state at the beginning of a role. */
export const noExpiry = (): Expiry => ({ tickedAtMs: Number.NEGATIVE_INFINITY, ending: new Set() })

/** Renews the session of a client that has shown that it is alive. Returns the current time. */
export const heard = (context: ServiceContext, connection: Connection): number => {
  const { settings, sessions } = context
  const { timeoutMs } = connection.stats
  const nowMs = readTime(context)
  const mayHaveExpired = nowMs - connection.heardAtMs >= timeoutMs
  connection.heardAtMs = nowMs
  const tick = Math.floor((nowMs + timeoutMs) / settings.tickTimeMs)
  // On the server that expires the session, a second renewal within a tick has no effect. A learner
  // must record each request, because each report clears its list.
  if (tick !== connection.touchedTick || !ordersTransactions(context))
    sessions.renew(connection.session, timeoutMs, nowMs)
  connection.touchedTick = tick
  if (mayHaveExpired) context.guard.doubt(connection)
  return nowMs
}

/**
 * Ends the next portion of the global sessions whose timeout was over at the last tick.
 * (Spec: Expire in module Sessions.)
 */
export const expireGlobal = (context: ServiceContext): void =>
  context.guard.permitExpiry((mayEnd) => {
    const { expiry, sessions, counters, dependencies } = context
    let nodesLeft = expiry.ending.size > 0 ? 0 : context.sizes.expiringNodesMax
    const expired = sessions.expireGlobal(expiry.tickedAtMs, (session) => {
      if (!mayEnd(session) || nodesLeft <= 0) return false
      nodesLeft -= 1 + (dependencies.tree().ephemerals.get(session.id)?.size ?? 0)
      expiry.ending.add(session.id)
      context.settings.expired(session.id, session.timeoutMs)
      dependencies.expiring?.(session.id)
      return true
    })
    counters.sessionsExpired += expired.length
    for (const session of expired)
      orderRequest(context, { session, cxid: 0, owner: "server", identities: [], request: { _tag: "closeSession" } })
  })

/** Ends the sessions whose clients were silent for too long. */
export const expireSessions = (context: ServiceContext): void => {
  const { sessions, counters, dependencies } = context
  if (context.mode === undefined) return
  // Pings may wait behind a request that this server delays.
  for (const connection of context.connections)
    if (connection.phase === "open" && connection.transport.isDelayed?.() === true) heard(context, connection)
  const nowMs = dependencies.elapsedMs()
  // A client that has moved may have left its connection open, and its session can last for any
  // time. So the connection is closed after one timeout of silence.
  for (const connection of context.connections)
    if (connection.hasMoved && nowMs - connection.heardAtMs > connection.stats.timeoutMs)
      closeConnection(context, connection, "session_moved")
  context.expiry.tickedAtMs = nowMs
  expireGlobal(context)
  const local = sessions.localTracker().expire(nowMs, ({ id, timeoutMs }) => {
    context.settings.expired(id, timeoutMs)
    return true
  })
  counters.sessionsExpired += local.length
  for (const session of local) {
    sessions.endLocal(session)
    const connection = context.bySession.get(session)
    if (connection !== undefined) closeConnection(context, connection, "session_expired")
  }
}
