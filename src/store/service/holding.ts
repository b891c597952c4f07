/**
 * Keeps the clients of a server connected while the ensemble elects a leader. (Apache closes all
 * connections.)
 *
 *     role ends ──► hold: read nothing, ──► next epoch: send what was withheld,
 *                   send nothing            repeat the unanswered requests
 *                     └──► too late, or the tree was replaced ──► close all connections
 *
 * In service.ts, `suspend` begins a hold, `serve` ends it, and `releaseUnreported` and
 * `treeReplaced` give it up.
 *
 * During a hold, the server applies the rest of its log and the transactions of the new leader.
 * Their answers and events wait behind the gate (gate.ts). If the log was neither truncated nor
 * replaced, all these transactions are committed when the epoch is established. A write that has no
 * transaction by then can never be committed, so it is safe to repeat.
 *
 * A client may have moved to another server unnoticed, and a write of its former connection must
 * not overtake its later requests. A new leader does not know the owners of sessions. So leaders
 * record each move as a transaction, and a server holds only if it has seen all of them.
 */
import { opCode } from "../request/request.ts"
import { type Connection, isIdle } from "./connection.ts"
import { beginSession } from "./connecting.ts"
import { leaseMsOf } from "./gate.ts"
import { repeatRequests } from "./requests.ts"
import {
  closeConnection,
  continueReading,
  ordersTransactions,
  removeOutstanding,
  resumeReading,
  type ServiceContext,
} from "./service-context.ts"
import type { Mode } from "./statistics.ts"

export type Hold = {
  /** The epoch of the role that has ended. */
  readonly epoch: number
  /** The time until which the connections are held. */
  readonly endsAtMs: number
  /**
   * Ends the connections whose last answer, such as that to closeSession, waits for the next role.
   * The argument is true to send it first.
   */
  readonly closing: ((isAnswered: boolean) => void)[]
}

/**
 * The time for which connections are held: one tick, but at least this, in ms. Later, the clients
 * do better to try another server.
 */
const holdMinMs = 1000

/**
 * Begins to hold all connections, if the role that has just ended permits it. (Spec: BeginHold in
 * module Holding.)
 */
export const beginHold = (context: ServiceContext): void => {
  const { settings, dependencies, leases, epoch } = context
  if (!leases.recordsMoves) return
  context.hold = { epoch, closing: [], endsAtMs: dependencies.elapsedMs() + Math.max(settings.tickTimeMs, holdMinMs) }
  context.gate.shut()
  // A leader answers pings before earlier requests. From a learner, such an answer would keep a
  // client whose write is stuck from moving. This server may become a learner, so it gives up the
  // connections with withheld answers.
  if (ordersTransactions(context))
    for (const connection of context.connections)
      if (connection.withheld?.hasAnswer === true) closeConnection(context, connection, "server_stops_serving")
  // New connections are still read, because they may send a four-letter word.
  for (const { phase, transport } of context.connections) if (phase !== "new") transport.pause()
}

/** Closes all connections, and drops all requests. (Spec: GiveUp in module Holding.) */
export const closeAll = (context: ServiceContext): void => {
  for (const connection of context.connections) closeConnection(context, connection, "server_stops_serving")
  for (const end of context.hold?.closing ?? []) end(false)
  context.hold = undefined
  context.gate.shut()
  context.abandoned.clear()
  context.outstanding = 0
  context.outstandingBytes = 0
}

/**
 * True if the held connections can continue in this role. They cannot if an epoch lies between the
 * two roles, because sessions can have moved in it without a record.
 */
export const canContinue = ({ hold, dependencies }: ServiceContext, mode: Mode, epoch: number): boolean =>
  hold !== undefined &&
  epoch <= hold.epoch + 1 &&
  mode !== "read-only" &&
  (mode !== "leader" || dependencies.failOver?.leaderServes === true)

/** True if the state of a connection's session, or the result of one of its requests, is not known. */
const isUncertain = ({ dependencies }: ServiceContext, connection: Connection, isSameEpoch: boolean): boolean => {
  // A deposed leader can have confirmed the session, and the next one may then know another owner.
  if (connection.leaseEndsAtMs === 0) return true
  // The transaction that makes a local session global can be lost, too.
  if (!connection.isLocal && !dependencies.tree().sessions.has(connection.session)) return true
  if (isIdle(connection)) return false
  const unanswered = connection.pending.slice(connection.pendingFrom)
  return unanswered.some(({ awaits, type }) => awaits === "commit" && (isSameEpoch || type === opCode.reconfig))
}

/**
 * The time after a client's last packet in which the return to the same leader may still renew its
 * session, in ticks.
 */
const renewsWithinTicks = 0.75

/**
 * Prepares the return to the same leader in the same epoch. This leader has kept the writes and the
 * timeouts of the sessions.
 */
const rejoin = (context: ServiceContext): void => {
  const { connections, abandoned, bySession, sessions, dependencies, settings } = context
  const recentMs = dependencies.elapsedMs() - renewsWithinTicks * settings.tickTimeMs
  for (const connection of connections) {
    // Only the confirmed renewals are known to have reached the leader.
    connection.renewedAtMs = Math.min(connection.renewedAtMs, connection.leaseEndsAtMs - leaseMsOf(connection))
    // An answer needs a renewal. If each return renewed the session, a dead client would keep it.
    // So only a client that was heard recently gets its answer.
    const needsRenewal =
      connection.phase === "connecting" || !isIdle(connection) || connection.withheld?.hasAnswer === true
    if (needsRenewal && !connection.isLocal && connection.heardAtMs < recentMs)
      closeConnection(context, connection, "server_stops_serving")
  }
  // The leader can still commit these writes, and the next connection can use their xids again. The
  // leader tells only a global session which transactions belong to its earlier connections, so a
  // local one ends, as it does with each role in ZooKeeper.
  for (const session of abandoned.keys()) {
    if (!sessions.isLocal(session)) continue
    sessions.endLocal(session)
    const connection = bySession.get(session)
    if (connection !== undefined) closeConnection(context, connection, "session_expired")
  }
}

/**
 * Continues with the held connections, after the service has got its new role. (Spec: EndHold in
 * module Holding.)
 */
export const endHold = (context: ServiceContext): void => {
  const { hold, connections, abandoned, sessions, dependencies } = context
  const isSameEpoch = hold?.epoch === context.epoch
  context.hold = undefined
  for (const connection of connections)
    if (connection.phase === "open" && isUncertain(context, connection, isSameEpoch))
      closeConnection(context, connection, "server_stops_serving")
  if (isSameEpoch) rejoin(context)
  else {
    // A new leader begins all timeouts again, but the leases also rely on later renewals, which are
    // lost with the former role. So every open session is renewed now.
    const nowMs = dependencies.elapsedMs()
    for (const { phase, session, stats } of connections)
      if (phase === "open") sessions.renew(session, stats.timeoutMs, nowMs)
  }
  for (const writes of abandoned.values()) for (const write of writes) removeOutstanding(context, write)
  abandoned.clear()
  context.gate.open(connections)
  for (const end of hold?.closing ?? []) end(true)
  for (const connection of connections) {
    if (connection.phase !== "open") continue
    repeatRequests(context, connection)
    continueReading(context, connection)
  }
  // A resumed session closes its former connection. The writes of that one count as abandoned, so
  // they must have been repeated before.
  for (const connection of connections) if (connection.phase === "connecting") beginSession(context, connection)
  resumeReading(context)
}
