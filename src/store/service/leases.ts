/**
 * The lease of a server, which lets it answer its clients without asking the leader (gate.ts). The
 * server renews it all the time with *probes*. These use the packets of ZooKeeper, so that any
 * server can be at the other end:
 *
 *     learner: PING with the sessions that it has heard, ──► leader (granting.ts): confirms that
 *     REVALIDATE of `leaseSession`                           it leads, answers "valid"
 *
 * The leader expires a session only if its server has not heard the client for the whole timeout,
 * or has had no lease for so long. The server notices both by itself, and then withholds the output
 * until a *check* is answered. This is a probe whose answer follows the commits of all expiries.
 *
 * Apache's leaders answer both kinds with "invalid" at once. A lease then only shows that the
 * leader has got the sessions. (Spec: module Leases.)
 */
import type { SessionTimeout } from "../wire/quorum-packet-data.ts"
import type { Connection } from "./connection.ts"
import { answerProbe } from "./granting.ts"
import { ordersTransactions, type ServiceContext } from "./service-context.ts"
import { firstReserved } from "./session-id.ts"

/** The ids in a check, and in any other probe. */
export const probeSession = firstReserved
export const leaseSession = probeSession + 1n

/** True for the id in a probe of either kind. */
export const isProbe = (session: bigint): boolean => session === probeSession || session === leaseSession

/**
 * The number of probes within the shortest timeout of a server's clients. A lease is then nearly
 * new when a disturbance begins.
 */
export const probesPerTimeout = 16

/** The limit for unanswered probes. Each one delays the expiry of sessions, also if its answer is lost. */
const openProbesMax = 8

type Report = readonly SessionTimeout[]

type Probe = {
  readonly sentAtMs: number
  /** The reports since the probe before. Only the answer shows that they have arrived. */
  readonly reports: readonly Report[]
  readonly checked: Connection | undefined
}

/** The lease outlasts a role, because a new leader begins all timeouts again. */
export type Lease = {
  /** A positive number that tells this process from earlier ones of the same server. */
  readonly process: number
  /** The time at which the newest answered probe was sent. */
  beganAtMs: number
  /** The time at which the last probe was sent. */
  probedAtMs: number
  /** No connection with a global session has a shorter timeout. */
  shortestTimeoutMs: number
  /** The unanswered probes of each kind, oldest first. */
  readonly probes: Probe[]
  readonly checks: Probe[]
  /** The reports that no unanswered probe follows, and that may not have arrived. */
  reports: Report[]
  /** True if the leader does not know `leaseSession`. It may still confirm its lead for a check. */
  needsChecks: boolean
}

/** The state of a process that has never had a lease. */
export const noLease = (wallClockMs: number): Lease => ({
  process: 1 + (Math.floor(wallClockMs) % 0x7fff_ffff),
  beganAtMs: Number.MIN_SAFE_INTEGER,
  probedAtMs: Number.MIN_SAFE_INTEGER,
  shortestTimeoutMs: Number.POSITIVE_INFINITY,
  probes: [],
  checks: [],
  reports: [],
  needsChecks: false,
})

const needsLease = ({ leaseMs }: Connection): boolean => leaseMs !== Number.POSITIVE_INFINITY

const canProbe = ({ mode, dependencies }: ServiceContext): boolean =>
  dependencies.failOver !== undefined && mode !== undefined && mode !== "read-only"

/** The time at which the oldest unanswered probe was sent; infinite if there is none. */
export const awaitedSinceMs = ({ probes, checks }: Lease): number =>
  Math.min(probes[0]?.sentAtMs ?? Number.POSITIVE_INFINITY, checks[0]?.sentAtMs ?? Number.POSITIVE_INFINITY)

/** On a learner: returns the sessions that were heard since the last report. */
export const takeReport = ({ sessions, lease, dependencies }: ServiceContext): Report => {
  const report = sessions.takeTouched()
  if (report.length > 0 && dependencies.failOver !== undefined) lease.reports.push(report)
  return report
}

/** Asks for a lease that begins now. (Spec: BeginProbe in module Leases.) */
const sendProbe = (context: ServiceContext, sessionId: bigint, checked?: Connection): void => {
  const { lease, dependencies } = context
  const isCheck = sessionId === probeSession
  const unanswered = isCheck ? lease.checks : lease.probes
  const report = takeReport(context)
  lease.probedAtMs = dependencies.elapsedMs()
  unanswered.push({ sentAtMs: lease.probedAtMs, reports: lease.reports.splice(0), checked })
  if (ordersTransactions(context)) return answerProbe(context, isCheck, () => probeAnswered(context, sessionId, true))
  if (report.length > 0) dependencies.failOver?.report(report)
  dependencies.revalidate({ sessionId, timeoutMs: lease.process })
}

/** Withholds the output of a connection until the leader has shown that its session is still open. */
export const checkSession = (context: ServiceContext, connection: Connection): void => {
  if (!needsLease(connection)) return
  connection.openChecks += 1
  if (canProbe(context)) sendProbe(context, probeSession, connection)
}

/** Handles the answer to the oldest probe of a kind. (Spec: ExtendLease in module Leases.) */
export const probeAnswered = (context: ServiceContext, sessionId: bigint, isValid: boolean): void => {
  const { lease, connections, dependencies } = context
  const probe = (sessionId === probeSession ? lease.checks : lease.probes).shift()
  if (probe === undefined) return
  if (sessionId === probeSession) context.recordsMoves = isValid
  else if (!isValid) return void (lease.needsChecks = true)
  const { sentAtMs, checked } = probe
  context.contactAtMs = dependencies.elapsedMs()
  const formerAgeMs = context.contactAtMs - lease.beganAtMs
  lease.beganAtMs = Math.max(lease.beganAtMs, sentAtMs)
  if (checked !== undefined) {
    checked.openChecks -= 1
    checked.isResuming = false
  }
  if (formerAgeMs >= lease.shortestTimeoutMs) {
    const lapsed = [...connections].filter(
      (one) => one.phase === "open" && needsLease(one) && formerAgeMs >= one.stats.timeoutMs,
    )
    // A leader without followers answers each check at once, so all of them are counted first.
    for (const connection of lapsed) connection.openChecks += 1
    for (const connection of lapsed) sendProbe(context, probeSession, connection)
  }
  context.gate.review(checked)
}

/** Sends a probe if one is due. A server without clients needs them only to notice its trouble. */
export const renewLease = (context: ServiceContext): void => {
  const { lease, settings, dependencies } = context
  const intervalMs = Math.min(lease.shortestTimeoutMs / probesPerTimeout, settings.tickTimeMs / 2)
  // The caller's timer can end a little early.
  const isDue = dependencies.elapsedMs() - lease.probedAtMs >= 0.9 * intervalMs
  if (canProbe(context) && isDue && (lease.needsChecks ? lease.checks : lease.probes).length < openProbesMax)
    sendProbe(context, lease.needsChecks ? probeSession : leaseSession)
}

/** Lets the output of a connection depend on the lease, because a leader can end its session. */
export const requireLease = (context: ServiceContext, connection: Connection): void => {
  const { lease, dependencies } = context
  if (dependencies.failOver === undefined) return
  connection.leaseMs = connection.stats.timeoutMs / 3
  lease.shortestTimeoutMs = Math.min(lease.shortestTimeoutMs, connection.stats.timeoutMs)
  renewLease(context)
}

/** Lets the probes become rarer after the clients with the shortest timeout have left. */
export const recountTimeouts = ({ lease, connections }: ServiceContext): void => {
  lease.shortestTimeoutMs = Number.POSITIVE_INFINITY
  for (const connection of connections)
    if (needsLease(connection)) lease.shortestTimeoutMs = Math.min(lease.shortestTimeoutMs, connection.stats.timeoutMs)
}

/** Renews the session of a client that has shown that it is alive. Returns the current time. */
export const heard = (context: ServiceContext, connection: Connection): number => {
  const { dependencies, settings, sessions } = context
  const { timeoutMs } = connection.stats
  const nowMs = dependencies.elapsedMs()
  const mayHaveExpired = nowMs - connection.heardAtMs >= timeoutMs
  connection.heardAtMs = nowMs
  context.gate.setTime(nowMs)
  const tick = Math.floor((nowMs + timeoutMs) / settings.tickTimeMs)
  // On the server that expires the session, a second renewal within a tick has no effect. A learner
  // must record each request, because each report clears its list.
  if (tick !== connection.touchedTick || !ordersTransactions(context))
    sessions.renew(connection.session, timeoutMs, nowMs)
  connection.touchedTick = tick
  if (mayHaveExpired) checkSession(context, connection)
  return nowMs
}

/** Gives up the unanswered probes, because the role ends. */
export const endProbes = ({ lease }: ServiceContext): void => {
  const lost = [...lease.probes.splice(0), ...lease.checks.splice(0)]
  lease.reports = [...lost.flatMap(({ reports }) => reports), ...lease.reports]
  lease.needsChecks = false
}

/**
 * Sends the first probes of a role. A new leader must learn which sessions this server has. The
 * same leader has kept their timeouts, and gets only the reports that may be lost: a link that
 * fails again and again would otherwise keep the locks of dead clients.
 */
export const beginProbes = (context: ServiceContext, isSameEpoch: boolean): void => {
  const { lease, connections, sessions, dependencies } = context
  if (!canProbe(context)) return
  const nowMs = dependencies.elapsedMs()
  const lost = lease.reports.splice(0).flat()
  const open = [...connections].filter(({ phase }) => phase === "open")
  if (isSameEpoch) for (const { sessionId, timeoutMs } of lost) sessions.renew(sessionId, timeoutMs, nowMs)
  else for (const { session, stats } of open) sessions.renew(session, stats.timeoutMs, nowMs)
  const unchecked = open.filter(({ openChecks }) => openChecks > 0)
  for (const connection of connections) connection.openChecks = 0
  for (const connection of unchecked) connection.openChecks = 1
  // The answers to both kinds show what the leader can do.
  sendProbe(context, leaseSession)
  sendProbe(context, probeSession)
  for (const connection of unchecked) sendProbe(context, probeSession, connection)
}
