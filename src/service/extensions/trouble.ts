/**
 * Limits the time for which a lease or a hold lets a client wait. A server in trouble disconnects its
 * clients while they can still keep their sessions on another server.
 */
import type { Connection } from "../connection.ts"
import { closeConnection } from "../connections.ts"
import { giveUp } from "./holds/holding.ts"
import type { Holds } from "./holds/holds.ts"
import { awaitedSinceMs } from "./leases/probing.ts"
import type { Leases } from "./leases/state.ts"

/**
 * The share of a client's timeout for which it stays on a server in trouble. With the interval of
 * `sendAway`, the client has a third for its move, as when it gives up a silent server by itself.
 */
const troubleShare = 0.6

/**
 * The share of a client's timeout for which its output may be withheld. A server that lags gets
 * commits all the time, so it is not in trouble, but each of its leases arrives too late.
 */
const withheldShare = 0.5

/** A server in trouble takes new clients for one tick, but at least for this time, in ms. */
const acceptsMinMs = 1000

/**
 * The time without a sign that the sessions reach a leader, in ms. Commits are such a sign, unless
 * heartbeats have shown since the last lease that the link works in only one direction. The
 * heartbeats of such a link end before its commits do.
 */
const troubleMsOf = ({ parts, lease }: Leases, { hold }: Holds): number => {
  const { cutOffUntilMs, contactAtMs } = lease
  const nowMs = parts.dependencies.elapsedMs()
  const silentMs = nowMs - (lease.beganAtMs < cutOffUntilMs ? lease.beganAtMs : contactAtMs)
  // After a pause of this process the silence is long, but the next probe may end it at once. So a
  // client stays until the server has really waited for a third of its timeout.
  const waitedMs = nowMs - (hold?.sinceMs ?? awaitedSinceMs(lease))
  return Math.min(silentMs, 3 * troubleShare * waitedMs)
}

/** The time in which a learner usually returns to its leader after a reset, in ms. */
const returnMs = 1500

/**
 * True if a working connection to the leader has ended, and stays down while the others serve. All
 * clients do better there. After a silence, the rule for trouble applies instead, because Apache's
 * servers keep their clients through most of it, too.
 */
const staysDisconnected = ({ parts: { role, dependencies }, hold, server }: Holds): boolean =>
  role.mode === undefined &&
  hold !== undefined &&
  hold.beganAtMs - hold.sinceMs < returnMs &&
  dependencies.elapsedMs() - hold.beganAtMs >= returnMs &&
  server.isLeftOut()

/** True if a client without a connection does better on another server. */
export const refusesClients = (leases: Leases, holds: Holds): boolean =>
  troubleMsOf(leases, holds) >= Math.max(leases.parts.settings.tickTimeMs, acceptsMinMs) || staysDisconnected(holds)

/** The test for the connections that must end now; undefined if there can be none. */
const riskOf = (leases: Leases, holds: Holds): ((connection: Connection) => boolean) | undefined => {
  const { parts, lease, gate } = leases
  const { settings, dependencies } = parts
  const { hold } = holds
  const troubleMs = staysDisconnected(holds) ? Number.POSITIVE_INFINITY : troubleMsOf(leases, holds)
  const refuses = refusesClients(leases, holds)
  if (!refuses && troubleMs < troubleShare * settings.minSessionTimeoutMs && gate.withheldBytes() === 0)
    return undefined
  const nowMs = dependencies.elapsedMs()
  // As above, a pause of this process alone is no reason.
  const waitedMs = nowMs - awaitedSinceMs(lease)
  // A local session cannot move, and needs no leader, so it stays while it is served.
  return (connection) => {
    const { phase, isLocal, stats } = connection
    const { isResuming, withheld } = gate.of(connection)
    return (
      (withheld !== undefined && Math.min(nowMs - withheld.sinceMs, 2 * waitedMs) >= withheldShare * stats.timeoutMs) ||
      (refuses && (phase === "connecting" || isResuming)) ||
      (troubleMs >= troubleShare * stats.timeoutMs && (!isLocal || hold !== undefined))
    )
  }
}

/** Disconnects the clients whose sessions are at risk on this server. A hold ends with the last one. */
export const sendAway = (leases: Leases, holds: Holds): void => {
  const { parts } = leases
  const isAtRisk = riskOf(leases, holds)
  if (isAtRisk === undefined) return
  for (const connection of parts.connections.all)
    if (connection.phase !== "new" && isAtRisk(connection))
      closeConnection(parts.connections, connection, "leader_silent")
  if (parts.role.mode === undefined && parts.connections.bySession.size === 0 && refusesClients(leases, holds))
    giveUp(holds)
}
