/**
 * Keeps the clients of a server connected while the ensemble elects a leader. (Apache closes all connections.)
 *
 *     role ends ──► hold: read nothing, send nothing ──► next epoch: send what was withheld, repeat the unanswered requests
 *                          └──► too late, or the tree was replaced ──► close all connections
 *
 * In service.ts, `suspend` begins a hold, `serve` ends it, and `releaseUnreported` and `treeReplaced` give it up.
 *
 * During a hold, the server applies the rest of its log and the transactions of the new leader. Their answers and events wait behind the gate
 * (gate.ts). If the log was neither truncated nor replaced, all these transactions are committed when the epoch is established. A write that
 * has no transaction by then can never be committed, so it is safe to repeat.
 *
 * A client may have moved to another server unnoticed, and a write of its former connection must not overtake its later requests. A new leader
 * does not know the owners of sessions. So leaders record each move as a transaction, and a server holds only if it has seen all of them.
 */
import { opCode } from "../request/request.ts"
import { type Connection, isIdle } from "./connection.ts"
import { beginSession } from "./connecting.ts"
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

/** The epoch of the role that has ended, and the time until which its connections are held. */
export type Hold = { readonly epoch: number; readonly endsAtMs: number }

/** The time for which connections are held: one tick, but at least this, in ms. Later, the clients do better to try another server. */
const holdMinMs = 1000

/** Begins to hold all connections, if the role that has just ended permits it. (Spec: BeginHold in module Holding.) */
export const beginHold = (context: ServiceContext): void => {
  const { settings, dependencies, leases, epoch } = context
  if (!leases.recordsMoves) return
  context.hold = { epoch, endsAtMs: dependencies.elapsedMs() + Math.max(settings.tickTimeMs, holdMinMs) }
  context.gate.shut()
  // A leader answers pings before earlier requests. From a learner, such an answer would keep a client whose write is stuck from moving.
  if (ordersTransactions(context))
    for (const connection of context.connections)
      if (connection.withheld?.hasAnswer === true) closeConnection(context, connection, "server_stops_serving")
  // A new connection may still send a four-letter word.
  for (const { phase, transport } of context.connections) if (phase !== "new") transport.pause()
}

/** Closes all connections, and drops all requests. (Spec: GiveUp in module Holding.) */
export const closeAll = (context: ServiceContext): void => {
  for (const connection of context.connections) closeConnection(context, connection, "server_stops_serving")
  context.hold = undefined
  context.gate.shut()
  context.abandoned.clear()
  context.outstanding = 0
  context.outstandingBytes = 0
}

/** True if the held connections can continue in this role. Sessions can have moved in an epoch between the two, under any leader. */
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

/** Continues with the held connections, after the service has got its new role. (Spec: EndHold in module Holding.) */
export const endHold = (context: ServiceContext): void => {
  const { hold, connections, abandoned, sessions, dependencies } = context
  const isSameEpoch = hold?.epoch === context.epoch
  context.hold = undefined
  for (const connection of connections)
    if (connection.phase === "open" && isUncertain(context, connection, isSameEpoch))
      closeConnection(context, connection, "server_stops_serving")
  for (const writes of abandoned.values()) for (const write of writes) removeOutstanding(context, write)
  abandoned.clear()
  // The renewals that this server had not reported are lost with its role.
  const nowMs = dependencies.elapsedMs()
  for (const { phase, session, stats } of connections) if (phase === "open") sessions.renew(session, stats.timeoutMs, nowMs)
  context.gate.open(connections)
  for (const connection of connections) {
    if (connection.phase === "connecting") beginSession(context, connection)
    else if (connection.phase === "open") {
      repeatRequests(context, connection)
      continueReading(context, connection)
    }
  }
  resumeReading(context)
}
