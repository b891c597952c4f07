/**
 * Keeps the clients of a server connected while it has no leader. (Apache closes all connections.)
 *
 *     role ends ──► hold: read nothing, ──► next role: send what was withheld,
 *                   send nothing            repeat the unanswered requests
 *                     └──► the tree is replaced ──► close all connections
 *
 * A hold can outlast several elections. Meanwhile, leaving.ts sends each client away when its
 * session is at risk.
 *
 * Before its next role, the server applies the transactions that it has missed. Their answers and
 * events wait behind the gate (gate.ts). In a new epoch, a write that has no transaction by then can
 * never be committed, so it is safe to repeat. The same leader can still commit it, so there the
 * hold lasts until the leader has answered a sync.
 *
 * A client may have moved to another server unnoticed, and a write of its former connection must
 * not overtake its later requests. A new leader does not know the owners of sessions. So leaders
 * record each move as a transaction, and a server holds only if it has seen all of them.
 */
import { assert } from "../../base/assert.ts"
import { opCode } from "../request/request.ts"
import { awaitsCommit, type Connection } from "./connection.ts"
import { beginSession } from "./connecting.ts"
import { awaitedSinceMs } from "./leases.ts"
import { syncSelf } from "./own-requests.ts"
import { repeatRequests, requestSession } from "./requests.ts"
import { continueReading, noFlow, pauseAll, removeOutstanding, resumeReading } from "./flow.ts"
import { closeConnection, type ServiceContext } from "./service-context.ts"
import type { Mode } from "./statistics.ts"

export type Hold = {
  /** The time since which this server has waited for a leader's answer. */
  readonly sinceMs: number
  /** The time at which the role has ended. */
  readonly beganAtMs: number
  /**
   * Ends the connections whose last answer, such as that to closeSession, waits for the next role.
   * The argument is true to send it first.
   */
  readonly closing: ((isAnswered: boolean) => void)[]
}

/**
 * True if a connection cannot continue with another leader. A deposed leader can have accepted a
 * resumed session, while the next one knows another owner. A reconfig can be half done.
 */
const isUncertain = ({ isResuming, pending, pendingFrom }: Connection): boolean =>
  isResuming || pending.slice(pendingFrom).some(({ type }) => type === opCode.reconfig)

/** The number of times that a large write, and any other one, is repeated. */
const largeRepetitionsMax = 1
const repetitionsMax = 8

/**
 * True if a write may itself have ended the roles in which it was sent. For example, a leader closes
 * the connection of a learner whose request exceeds its `jute.maxbuffer`.
 */
const hasFailedTooOften = ({ sizes }: ServiceContext, { pending, pendingFrom }: Connection): boolean =>
  pending
    .slice(pendingFrom)
    .some(
      ({ awaits, bytes, repetitions = 0 }) =>
        awaits !== "turn" &&
        repetitions >= (bytes > sizes.outstandingShareBytes ? largeRepetitionsMax : repetitionsMax),
    )

/** Begins to hold all connections, because the role ends. (Spec: BeginHold in module Holding.) */
export const beginHold = (context: ServiceContext): void => {
  const { lease, dependencies } = context
  assert(context.recordsMoves, "a server holds only after a leader that records moves")
  const beganAtMs = dependencies.elapsedMs()
  context.hold ??= { closing: [], beganAtMs, sinceMs: Math.min(awaitedSinceMs(lease), beganAtMs) }
  context.gate.shut()
  pauseAll(context)
}

/** Closes all connections, and drops all requests. (Spec: GiveUp in module Holding.) */
export const closeAll = (context: ServiceContext): void => {
  for (const connection of context.connections) closeConnection(context, connection, "server_stops_serving")
  for (const end of context.hold?.closing ?? []) end(false)
  context.hold = undefined
  context.gate.shut()
  context.abandoned.clear()
  context.flow = noFlow()
}

/**
 * Closes the held connections that cannot continue in this role. None can if an epoch lies between
 * the two roles whose leader may have moved sessions without a record.
 */
export const closeUnfit = (context: ServiceContext, mode: Mode, epoch: number): void => {
  const { failOver } = context.dependencies
  if (context.hold === undefined || failOver === undefined) return
  const knowsAllMoves = epoch <= context.epoch + 1 || failOver.allRecordMoves()
  if (!knowsAllMoves || mode === "read-only" || (mode === "leader" && !failOver.leaderServes)) return closeAll(context)
  for (const connection of context.connections)
    if (connection.phase === "open" && isUncertain(connection))
      closeConnection(context, connection, "server_stops_serving")
    else if (hasFailedTooOften(context, connection))
      closeConnection(
        context,
        connection,
        "repeated_too_often",
        "the leader was lost each time that its request was sent; check that all servers have the same jute.maxbuffer",
      )
}

/** Continues with the held connections. No write of the former role can take effect any more. */
const release = (context: ServiceContext): void => {
  const { hold, connections, abandoned, dependencies } = context
  assert(context.mode !== undefined, "a hold ends in a role")
  context.hold = undefined
  for (const writes of abandoned.values()) for (const write of writes) removeOutstanding(context, write)
  abandoned.clear()
  context.gate.open()
  for (const end of hold?.closing ?? []) end(true)
  for (const connection of connections) {
    const { phase, isLocal, session, stats } = connection
    if (phase !== "open") continue
    // The transaction that makes a local session global can be lost, too.
    if (!isLocal && !dependencies.tree().sessions.has(session)) requestSession(context, session, stats.timeoutMs)
    repeatRequests(context, connection)
    continueReading(context, connection)
  }
  // A resumed session closes its former connection. The writes of that one count as abandoned, so
  // they must have been repeated before.
  for (const connection of connections) if (connection.phase === "connecting") beginSession(context, connection)
  resumeReading(context)
}

/** Ends the hold, now or soon, after the service has got its new role. (Spec: EndHold in module Holding.) */
export const endHold = (context: ServiceContext, isSameEpoch: boolean): void => {
  const hasWrites = context.abandoned.size > 0 || [...context.connections].some(awaitsCommit)
  if (!isSameEpoch || !hasWrites) return release(context)
  syncSelf(context, (isSynced) => {
    if (isSynced) release(context)
  })
}
