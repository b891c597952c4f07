/** Ends the work of all parts, because the role or the process ends. Clients keep their sessions. */
import { abortEndings } from "./backlog.ts"
import { isIdle } from "./connection.ts"
import { closeConnection, pauseAll } from "./connections.ts"
import { endOrdering } from "./ordering/ordering.ts"
import type { Parts } from "./parts.ts"
import { leaveOwn } from "./requests/own-requests.ts"
import { forgetAbandoned } from "./requests/state.ts"
import { endSessionRole } from "./sessions/state.ts"

/** Reads no more requests. */
export const stopReading = (parts: Parts): void => pauseAll(parts.connections, "stopping")

/**
 * True while a request that was read has no answer, and the server has a role in which it can get
 * one.
 */
export const owesAnswers = ({ role, connections, output }: Parts): boolean =>
  role.mode !== undefined &&
  (output.backlog.bytesByConnection.size > 0 || [...connections.all].some((one) => !isIdle(one)))

/** Closes all connections, and drops all requests. */
export const closeAll = (parts: Pick<Parts, "connections" | "requests">): void => {
  for (const connection of parts.connections.all) closeConnection(parts.connections, connection, "server_stops_serving")
  abortEndings(parts.requests.output.backlog)
  for (const session of parts.requests.abandoned.keys()) forgetAbandoned(parts.requests, session)
}

/** Forgets everything that belongs to the role, except the connections. */
export const endRole = (parts: Parts): void => {
  parts.role.mode = undefined
  endSessionRole(parts.sessions)
  leaveOwn(parts.requests)
  endOrdering(parts.ordering)
}
