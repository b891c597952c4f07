/** The beginning and the end of a hold. */
import { assert } from "../../../base/assert.ts"
import { opCode } from "../../../request/request.ts"
import { awaitsCommit, type Connection } from "../../connection.ts"
import { closeConnection, continueReading, pauseAll } from "../../connections.ts"
import { closeAll } from "../../leaving.ts"
import { requestSession } from "../../ordering/ordering.ts"
import { syncSelf } from "../../requests/own-requests.ts"
import { forgetAbandoned } from "../../requests/state.ts"
import type { Mode } from "../../role.ts"
import { beginSession } from "../../sessions/connecting.ts"
import type { Holds } from "./holds.ts"
import { hasFailedTooOften, repeatRequests } from "./repeating.ts"

/**
 * True if a connection cannot continue with another leader. A deposed leader can have accepted a
 * resumed session, while the next one knows another owner. A reconfig can be half done.
 */
const isUncertain = ({ gate }: Holds, connection: Connection): boolean =>
  gate.isResuming(connection) ||
  connection.pending.slice(connection.pendingFrom).some(({ type }) => type === opCode.reconfig)

/**
 * Begins to hold all connections, because the role ends. `awaitedSinceMs` is the time of the oldest
 * question that the leader has not answered. (Spec: BeginHold in module Holding.)
 */
export const beginHold = (holds: Holds, awaitedSinceMs: number): void => {
  const { parts } = holds
  assert(holds.recordsMoves, "a server holds only after a leader that records moves")
  const beganAtMs = parts.dependencies.elapsedMs()
  holds.hold ??= { closing: [], beganAtMs, sinceMs: Math.min(awaitedSinceMs, beganAtMs) }
  holds.gate.shut()
  pauseAll(parts.connections, "between roles")
}

/** Calls `end` with true when a connection's last answer may be sent, or with false if it never may. */
export const afterHold = ({ hold }: Holds, end: (isAnswered: boolean) => void): void => {
  if (hold === undefined) end(true)
  else hold.closing.push(end)
}

/** Closes all connections, and drops all requests. (Spec: GiveUp in module Holding.) */
export const giveUp = (holds: Holds): void => {
  const { parts } = holds
  closeAll(parts)
  for (const end of holds.hold?.closing ?? []) end(false)
  holds.hold = undefined
  parts.connections.pauses.delete("between roles")
  holds.gate.shut()
}

/**
 * Closes the held connections that cannot continue in this role. None can if an epoch lies between
 * the two roles whose leader may have moved sessions without a record.
 */
export const closeUnfit = (holds: Holds, mode: Mode, epoch: number): void => {
  const { parts, server } = holds
  if (holds.hold === undefined) return
  const knowsAllMoves = epoch <= parts.role.epoch + 1 || server.allRecordMoves()
  if (!knowsAllMoves || mode === "read-only" || (mode === "leader" && !server.leaderServes)) return giveUp(holds)
  for (const connection of parts.connections.all)
    if (connection.phase === "open" && isUncertain(holds, connection))
      closeConnection(parts.connections, connection, "server_stops_serving")
    else if (hasFailedTooOften(holds, connection))
      closeConnection(
        parts.connections,
        connection,
        "repeated_too_often",
        "the leader was lost each time that its request was sent; check that all servers have the same jute.maxbuffer",
      )
}

/** Continues with the held connections. No write of the former role can take effect any more. */
const release = (holds: Holds): void => {
  const { parts, hold } = holds
  const { connections, dependencies } = parts
  assert(parts.role.mode !== undefined, "a hold ends in a role")
  holds.hold = undefined
  parts.connections.pauses.delete("between roles")
  for (const session of parts.requests.abandoned.keys()) forgetAbandoned(parts.requests, session)
  holds.gate.open()
  for (const end of hold?.closing ?? []) end(true)
  for (const connection of connections.all) {
    const { phase, isLocal, session, stats } = connection
    if (phase !== "open") continue
    // The transaction that makes a local session global can be lost, too.
    if (!isLocal && !dependencies.tree().sessions.has(session)) requestSession(parts.ordering, session, stats.timeoutMs)
    repeatRequests(holds, connection)
    continueReading(parts.connections, connection)
  }
  // A resumed session closes its former connection. The writes of that one count as abandoned, so
  // they must have been repeated before.
  for (const connection of connections.all)
    if (connection.phase === "connecting") beginSession(parts.sessions, connection)
}

/** Ends the hold, now or soon, after the service has got its new role. (Spec: EndHold in module Holding.) */
export const endHold = (holds: Holds, isSameEpoch: boolean): void => {
  const { parts } = holds
  const hasWrites = parts.requests.abandoned.size > 0 || [...parts.connections.all].some(awaitsCommit)
  if (!isSameEpoch || !hasWrites) return release(holds)
  syncSelf(parts.requests, (isSynced) => {
    if (isSynced) release(holds)
  })
}
