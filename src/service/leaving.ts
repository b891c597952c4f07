/**
 * Lets clients leave a server that is about to end, or that has lost contact with its leader. They
 * keep their sessions on another server.
 */
import * as Zxid from "../base/zxid.ts"
import { isIdle } from "./connection.ts"
import { noExpiry } from "./expiring.ts"
import { pauseAll } from "./pauses.ts"
import { leaveOwn } from "./own-requests.ts"
import { closeConnection, forgetAbandoned, type ServiceContext } from "./service-context.ts"

/** Reads no more requests. */
export const stopReading = (context: ServiceContext): void => pauseAll(context, "stopping")

/**
 * True while a request that was read has no answer, and the server has a role in which it can get
 * one.
 */
export const owesAnswers = ({ mode, connections }: ServiceContext): boolean =>
  mode !== undefined && [...connections].some((one) => !isIdle(one))

/** Closes all connections, and drops all requests. */
export const closeAll = (context: ServiceContext): void => {
  for (const connection of context.connections) closeConnection(context, connection, "server_stops_serving")
  for (const session of context.abandoned.keys()) forgetAbandoned(context, session)
}

/** Forgets everything that belongs to the role, except the connections. */
export const endRole = (context: ServiceContext): void => {
  context.mode = undefined
  context.expiry = noExpiry()
  context.revalidating.clear()
  leaveOwn(context)
  context.learnerSyncs.length = 0
  context.proposed = Zxid.zero
  context.memberChanges.clear()
  context.preparation.forget()
}

/**
 * On a learner: disconnects the clients whose sessions are at risk, because the leader's PING of
 * each half tick is missing.
 */
export const sendAway = (context: ServiceContext): void => {
  const { mode, settings, dependencies } = context
  const silentMs = dependencies.elapsedMs() - context.pingedAtMs
  if ((mode !== "follower" && mode !== "observer") || silentMs <= settings.tickTimeMs) return
  for (const connection of context.connections) {
    const { phase, isLocal, stats } = connection
    const limitMs = Math.max(stats.timeoutMs - settings.tickTimeMs, (2 * stats.timeoutMs) / 3)
    if (phase === "open" && !isLocal && silentMs > limitMs) closeConnection(context, connection, "leader_silent")
  }
}
