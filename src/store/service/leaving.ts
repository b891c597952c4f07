/**
 * Lets clients leave a server that is about to end, or that has lost contact with its leader. They
 * keep their sessions on another server.
 */
import { type Connection, isIdle } from "./connection.ts"
import { closeAll } from "./holding.ts"
import { awaitedSinceMs } from "./leases.ts"
import { pauseAll } from "./flow.ts"
import { closeConnection, type ServiceContext } from "./service-context.ts"

/** Reads no more requests. */
export const stopReading = (context: ServiceContext): void => {
  context.isStopping = true
  pauseAll(context)
}

/**
 * True while a request that was read has no answer, and the server has a role in which it can get
 * one.
 */
export const owesAnswers = ({ mode, connections }: ServiceContext): boolean =>
  mode !== undefined && [...connections].some((one) => !isIdle(one) || one.withheld?.hasAnswer === true)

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
const troubleMsOf = ({ hold, lease, cutOffUntilMs, contactAtMs, dependencies }: ServiceContext): number => {
  const nowMs = dependencies.elapsedMs()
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
const staysDisconnected = ({ mode, hold, dependencies }: ServiceContext): boolean =>
  mode === undefined &&
  hold !== undefined &&
  hold.beganAtMs - hold.sinceMs < returnMs &&
  dependencies.elapsedMs() - hold.beganAtMs >= returnMs &&
  dependencies.failOver?.isLeftOut() === true

/** True if a client without a connection does better on another server. */
export const refusesClients = (context: ServiceContext): boolean =>
  troubleMsOf(context) >= Math.max(context.settings.tickTimeMs, acceptsMinMs) || staysDisconnected(context)

/** The test for the connections that must end now; undefined if there can be none. */
const riskOf = (context: ServiceContext): ((connection: Connection) => boolean) | undefined => {
  const { mode, hold, gate, settings, dependencies } = context
  if (dependencies.failOver !== undefined) {
    const troubleMs = staysDisconnected(context) ? Number.POSITIVE_INFINITY : troubleMsOf(context)
    const refuses = refusesClients(context)
    if (!refuses && troubleMs < troubleShare * settings.minSessionTimeoutMs && gate.withheldBytes() === 0)
      return undefined
    const nowMs = dependencies.elapsedMs()
    // As above, a pause of this process alone is no reason.
    const waitedMs = nowMs - awaitedSinceMs(context.lease)
    // A local session cannot move, and needs no leader, so it stays while it is served.
    return ({ phase, isResuming, isLocal, withheld, stats }) =>
      (withheld !== undefined && Math.min(nowMs - withheld.sinceMs, 2 * waitedMs) >= withheldShare * stats.timeoutMs) ||
      (refuses && (phase === "connecting" || isResuming)) ||
      (troubleMs >= troubleShare * stats.timeoutMs && (!isLocal || hold !== undefined))
  }
  // Without probes, the only sign is the leader's PING in each half tick, so the limit is later.
  const silentMs = dependencies.elapsedMs() - context.contactAtMs
  if ((mode !== "follower" && mode !== "observer") || silentMs <= settings.tickTimeMs) return undefined
  return ({ phase, isLocal, stats: { timeoutMs } }) =>
    phase === "open" && !isLocal && silentMs > Math.max(timeoutMs - settings.tickTimeMs, (2 * timeoutMs) / 3)
}

/** Disconnects the clients whose sessions are at risk on this server. A hold ends with the last one. */
export const sendAway = (context: ServiceContext): void => {
  const isAtRisk = riskOf(context)
  if (isAtRisk === undefined) return
  for (const connection of context.connections)
    if (connection.phase !== "new" && isAtRisk(connection)) closeConnection(context, connection, "leader_silent")
  if (context.mode === undefined && context.bySession.size === 0 && refusesClients(context)) closeAll(context)
}
