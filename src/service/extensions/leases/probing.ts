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
import type { Connection } from "../../connection.ts"
import { firstReserved } from "../../registry/session-id.ts"
import { ordersTransactions } from "../../role.ts"
import { timeOfCall } from "../../time.ts"
import { answerProbe } from "./granting.ts"
import type { Lease, Leases, Report } from "./state.ts"

/**
 * The ids in a check (-2^63), and in any other probe. The timeout field of a probe identifies the
 * learner's process. The PING with the heard sessions has the zxid -1.
 */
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

const needsLease = ({ gate }: Leases, connection: Connection): boolean =>
  gate.of(connection).leaseMs !== Number.POSITIVE_INFINITY

const canProbe = ({ parts: { role } }: Leases): boolean => role.mode !== undefined && role.mode !== "read-only"

/** The time at which the oldest unanswered probe was sent; infinite if there is none. */
export const awaitedSinceMs = ({ probes, checks }: Lease): number =>
  Math.min(probes[0]?.sentAtMs ?? Number.POSITIVE_INFINITY, checks[0]?.sentAtMs ?? Number.POSITIVE_INFINITY)

/** On a learner: returns the sessions that were heard since the last report. */
export const takeReport = ({ parts: { registry }, lease }: Leases): Report => {
  const report = registry.takeTouched()
  if (report.length > 0) lease.reports.push(report)
  return report
}

/** Asks for a lease that begins now. (Spec: BeginProbe in module Leases.) */
const sendProbe = (leases: Leases, sessionId: bigint, checked?: Connection): void => {
  const { parts, lease } = leases
  const { dependencies } = parts
  const isCheck = sessionId === probeSession
  const unanswered = isCheck ? lease.checks : lease.probes
  const report = takeReport(leases)
  lease.probedAtMs = dependencies.elapsedMs()
  unanswered.push({ sentAtMs: lease.probedAtMs, reports: lease.reports.splice(0), checked })
  if (ordersTransactions(parts.role)) return answerProbe(leases, isCheck, () => probeAnswered(leases, sessionId, true))
  if (report.length > 0) leases.server.report(report)
  dependencies.revalidate({ sessionId, timeoutMs: lease.process })
}

/** Withholds the output of a connection until the leader has shown that its session is still open. */
export const checkSession = (leases: Leases, connection: Connection): void => {
  if (!needsLease(leases, connection)) return
  leases.gate.of(connection).openChecks += 1
  if (canProbe(leases)) sendProbe(leases, probeSession, connection)
}

/** Handles the answer to the oldest probe of a kind. (Spec: ExtendLease in module Leases.) */
export const probeAnswered = (leases: Leases, sessionId: bigint, isValid: boolean): void => {
  const { lease } = leases
  const { connections, dependencies } = leases.parts
  const probe = (sessionId === probeSession ? lease.checks : lease.probes).shift()
  if (probe === undefined) return
  if (sessionId === probeSession) leases.checkAnswered(isValid)
  else if (!isValid) return void (lease.needsChecks = true)
  const { sentAtMs, checked } = probe
  lease.contactAtMs = dependencies.elapsedMs()
  if (sessionId === leaseSession && ordersTransactions(leases.parts.role))
    leases.quorumEchoed(lease.contactAtMs - sentAtMs)
  const formerAgeMs = lease.contactAtMs - lease.beganAtMs
  lease.beganAtMs = Math.max(lease.beganAtMs, sentAtMs)
  if (checked !== undefined) {
    leases.gate.of(checked).openChecks -= 1
    leases.gate.of(checked).isResuming = false
  }
  if (formerAgeMs >= lease.shortestTimeoutMs) {
    const lapsed = [...connections.all].filter(
      (one) => one.phase === "open" && needsLease(leases, one) && formerAgeMs >= one.stats.timeoutMs,
    )
    // A leader without followers answers each check at once, so all of them are counted first.
    for (const connection of lapsed) leases.gate.of(connection).openChecks += 1
    for (const connection of lapsed) sendProbe(leases, probeSession, connection)
  }
  leases.gate.review(checked)
}

/** Sends a probe if one is due. A server without clients needs them only to notice its trouble. */
export const renewLease = (leases: Leases): void => {
  const { lease } = leases
  const { settings, dependencies } = leases.parts
  const intervalMs = Math.min(lease.shortestTimeoutMs / probesPerTimeout, settings.tickTimeMs / 2)
  // The caller's timer can end a little early.
  const isDue = dependencies.elapsedMs() - lease.probedAtMs >= 0.9 * intervalMs
  if (canProbe(leases) && isDue && (lease.needsChecks ? lease.checks : lease.probes).length < openProbesMax)
    sendProbe(leases, lease.needsChecks ? probeSession : leaseSession)
}

/** Lets the output of a connection depend on the lease, because a leader can end its session. */
export const requireLease = (leases: Leases, connection: Connection, isResumed: boolean): void => {
  const { lease } = leases
  leases.gate.of(connection).leaseMs = connection.stats.timeoutMs / 3
  lease.shortestTimeoutMs = Math.min(lease.shortestTimeoutMs, connection.stats.timeoutMs)
  renewLease(leases)
  // A move may cause no commit, so only a check shows that this leader is not a deposed one.
  if (isResumed) leases.gate.of(connection).isResuming = true
}

/** Lets the probes become rarer after the clients with the shortest timeout have left. */
export const recountTimeouts = (leases: Leases): void => {
  const { lease } = leases
  const { connections } = leases.parts
  lease.shortestTimeoutMs = Number.POSITIVE_INFINITY
  for (const connection of connections.all)
    if (needsLease(leases, connection))
      lease.shortestTimeoutMs = Math.min(lease.shortestTimeoutMs, connection.stats.timeoutMs)
}

/** Gives up the unanswered probes, because the role ends. */
export const endProbes = ({ lease }: Leases): void => {
  const lost = [...lease.probes.splice(0), ...lease.checks.splice(0)]
  lease.reports = [...lost.flatMap(({ reports }) => reports), ...lease.reports]
  lease.needsChecks = false
}

/**
 * Sends the first probes of a role. A new leader must learn which sessions this server has. The
 * same leader has kept their timeouts, and gets only the reports that may be lost: a link that
 * fails again and again would otherwise keep the locks of dead clients.
 */
export const beginProbes = (leases: Leases, isSameEpoch: boolean): void => {
  const { parts, lease } = leases
  const { connections, registry, dependencies } = parts
  lease.cutOffUntilMs = Number.NEGATIVE_INFINITY
  lease.contactAtMs = timeOfCall(parts.time)
  if (!canProbe(leases)) return
  const nowMs = dependencies.elapsedMs()
  const lost = lease.reports.splice(0).flat()
  const open = [...connections.all].filter(({ phase }) => phase === "open")
  if (isSameEpoch) for (const { sessionId, timeoutMs } of lost) registry.renew(sessionId, timeoutMs, nowMs)
  else for (const { session, stats } of open) registry.renew(session, stats.timeoutMs, nowMs)
  const unchecked = open.filter((one) => leases.gate.of(one).openChecks > 0)
  for (const connection of connections.all) leases.gate.of(connection).openChecks = 0
  for (const connection of unchecked) leases.gate.of(connection).openChecks = 1
  // The answers to both kinds show what the leader can do.
  sendProbe(leases, leaseSession)
  sendProbe(leases, probeSession)
  for (const connection of unchecked) sendProbe(leases, probeSession, connection)
}
