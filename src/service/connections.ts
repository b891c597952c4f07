/**
 * All connections of clients: their end, and the service's own reasons not to read them.
 * admission.ts has the reasons of load and memory.
 */
import type { Connection, PauseReason } from "./connection.ts"
import type { Guard, LastFrame } from "./guard.ts"
import type { Counters } from "./statistics/counters.ts"

export type Connections = {
  readonly all: Set<Connection>
  /** The connection of each session that is connected to this server. */
  readonly bySession: Map<bigint, Connection>
  /** The reasons for which no connection is read. */
  readonly pauses: Set<PauseReason>
  /** Lets the parts above this one forget a closed connection. */
  readonly closed: (connection: Connection) => void
  /** True while tasks of a connection are in the backlog (backlog.ts). */
  readonly isInBacklog: (connection: Connection) => boolean
  /** Removes the watches of a closed connection, and calls `end`. A last answer first waits for the events before it. */
  readonly afterEvents: (connection: Connection, last: LastFrame, end: (last: LastFrame) => void) => void

  readonly guard: Guard
  readonly counters: Counters
}

/** The reasons for closing a connection that the last answer tells the client. */
const reasonsWithAnswer: ReadonlySet<string> = new Set([
  "client_closed_session",
  "auth_failed",
  "authentication_required",
  "unknown_operation",
])

/**
 * Closes a connection after all queued data is sent, and removes its state. (Spec: Break in module
 * Sessions.)
 */
export const closeConnection = (
  connections: Connections,
  connection: Connection,
  reason: string,
  why?: string,
): void => {
  if (connection.phase === "closed") return
  const isConnecting = connection.phase === "connecting"
  connection.phase = "closed"
  connections.all.delete(connection)
  if (connections.bySession.get(connection.session) === connection) connections.bySession.delete(connection.session)
  connections.closed(connection)
  connection.pending = []
  connection.pendingFrom = 0
  connections.counters.closed.set(reason, (connections.counters.closed.get(reason) ?? 0) + 1)
  const last = reasonsWithAnswer.has(reason) ? "answer" : isConnecting ? "refusal" : "none"
  connections.afterEvents(connection, last, (sent) =>
    connections.guard.close(connection, sent, () => connection.transport.close(reason, why, connection.session)),
  )
}

/** Stops reading. New connections are still read, because they may send a four-letter word. */
export const pauseAll = ({ all, pauses }: Connections, reason: PauseReason): void => {
  pauses.add(reason)
  for (const { phase, transport } of all) if (phase !== "new") transport.pause()
}

/** Reads a connection again, unless a reason against it remains. */
export const continueReading = (connections: Connections, { phase, pauses, transport }: Connection): void => {
  if (phase === "open" && pauses.size === 0 && connections.pauses.size === 0) transport.resume()
}
