/**
 * ZooKeeper's service with leases, holds and early commits. They do not know each other: this file
 * calls them in a fixed order, and passes facts between them.
 *
 *     server ──► extended service ──► plain service ──► guard
 *                       └────────► extensions ◄───────────┘
 */
import { usualSizes } from "../../base/sizes.ts"
import * as Zxid from "../../base/zxid.ts"
import { txnType } from "../../store/tree/txn.ts"
import type { ServiceDependencies, Settings } from "../dependencies.ts"
import type { Guard } from "../guard.ts"
import { endRole } from "../leaving.ts"
import { type Parts, partsOf } from "../parts.ts"
import { ordersTransactions } from "../role.ts"
import { type Service, serviceOf, serviceOver } from "../service.ts"
import { entryPoints, readTime } from "../time.ts"
import {
  committed,
  countRoundTrip,
  createEarlyCommit,
  type EarlyCommit,
  endEarlyCommit,
  logged,
  type Timing,
  timingOf,
} from "./early-commit/early-commit.ts"
import {
  connectionClosed,
  delaysRead,
  delaysSession,
  delaySync,
  missedBy,
  reviewWaits,
  roleBegins,
  roleEnded,
  txnApplied,
  type Waiting,
  type WaitingDependencies,
  waitingOf,
} from "./early-commit/waiting.ts"
import { afterHold, beginHold, closeUnfit, endHold, giveUp } from "./holds/holding.ts"
import { type HoldDependencies, type Holds, holdsOf } from "./holds/holds.ts"
import { answerMove, beginMoves, endMoves, releaseMoves } from "./holds/moves.ts"
import { answerSyncsBefore } from "./holds/repeating.ts"
import { committing, leadConfirmed, whenCurrent } from "./leases/confirming.ts"
import {
  answerProbe,
  grantLease,
  holderLeft,
  noteHolder,
  permitExpiry,
  pollAnswered,
  sessionEnded,
} from "./leases/granting.ts"
import { endLeaseRole, leasesOf } from "./leases/leases.ts"
import {
  awaitedSinceMs,
  beginProbes,
  checkSession,
  isProbe,
  probeAnswered,
  probeSession,
  recountTimeouts,
  renewLease,
  requireLease,
  takeReport,
} from "./leases/probing.ts"
import type { LeaseDependencies, Leases } from "./leases/state.ts"
import { refusesClients, sendAway } from "./trouble.ts"

/** The functions of the surrounding server that the extensions need. */
export type FailOver = LeaseDependencies & HoldDependencies & WaitingDependencies

export type ExtendedDependencies = ServiceDependencies & {
  /** Undefined on a standalone server, and with `keepConnections=false`. */
  readonly failOver?: FailOver | undefined
}

/** The service's figures of early commits, for operators. */
export type EarlyCommitStatus = Pick<Waiting, "delayedReads" | "timeouts"> & {
  /** Defined while this leader sends no notices, because they would save too little time. */
  readonly timing: Timing | undefined
}

export type ExtendedService = Service & {
  /** Ends the role, but holds the connections for the next one if that is possible. */
  readonly suspend: () => void
  /** Notes that heartbeats show this server without a working leader, or no longer. */
  readonly cutOff: (isCutOff: boolean) => void
  /** True while connections wait for the next role. */
  readonly isHolding: () => boolean
  /**
   * Must be called before the tree is rebuilt or replaced, because the held connections would then
   * get wrong answers, and miss events.
   */
  readonly treeReplaced: () => void
  /** On a leader: handles the answer to `confirmLead`. */
  readonly leadConfirmed: () => void
  /** On a leader: must be called before a commit is sent to a learner, and before it is applied. */
  readonly committing: (zxid: Zxid.Zxid) => void
  /** On a leader: must be called after each flush of the log. Returns true if a notice should follow at once. */
  readonly logged: (zxid: Zxid.Zxid) => boolean
  readonly earlyCommits: () => EarlyCommitStatus
  /** Must be called with each transaction before it is applied to the tree. */
  readonly applying: (txn: Uint8Array) => void
  /** On a leader: must be called after `touched` if that report has answered a poll. */
  readonly polled: (learner: number) => void
}

const guardOf = (leases: Leases, holds: Holds, early: EarlyCommit, waiting: Waiting): Guard => ({
  send: leases.gate.send,
  close: (connection, last, close) => {
    connectionClosed(waiting, connection)
    const end = (isAnswered: boolean): void => {
      leases.gate.forget(connection, isAnswered)
      close()
    }
    if (last === "answer") afterHold(holds, end)
    else end(last === "refusal")
  },
  waitingBytes: leases.gate.withheldBytes,
  keepsConnections: () => holds.hold !== undefined,
  attach: (connection, isResumed) => requireLease(leases, connection, isResumed),
  doubt: (connection) => checkSession(leases, connection),
  applied: (txn, session) => {
    releaseMoves(holds, txn, session)
    if (txn.body.type === txnType.closeSession) sessionEnded(leases, session)
    committed(early)
    txnApplied(waiting, txn.zxidLow >>> 0)
  },
  trustsRole: false,
  whenCurrent: (server, done) => whenCurrent(leases, server, done),
  delaySync: (answerOldest) => {
    const notice = waiting.server.lastNotice()
    whenCurrent(leases, leases.parts.settings.serverId, () => delaySync(waiting, notice, answerOldest))
  },
  delaysSession: (connection, seen) => delaysSession(waiting, connection, seen),
  missedBy: (connection, type, bytes, from, to) => missedBy(waiting, connection, type, bytes, from, to),
  delaysRead: (connection, missed) => delaysRead(waiting, connection, missed),
  answerMove: (move, answer) => answerMove(holds, move, answer),
  servedBy: (learner, sessions) => noteHolder(leases, learner, sessions),
  permitExpiry: (expire) => permitExpiry(leases, expire),
})

const withExtensions = (
  parts: Parts,
  leases: Leases,
  holds: Holds,
  early: EarlyCommit,
  waiting: Waiting,
): ExtendedService => {
  const plain = serviceOver(parts)
  const { lease, gate } = leases
  const leaveRole = (): void => {
    endMoves(holds)
    endEarlyCommit(early)
    roleEnded(waiting)
    endLeaseRole(leases)
    endRole(parts)
  }
  const stop = (): void => {
    parts.role.mode = undefined
    giveUp(holds)
    leaveRole()
  }
  return {
    ...plain,
    accept: (transport) => (refusesClients(leases, holds) ? undefined : plain.accept(transport)),
    serve: (mode, epoch) => {
      const isSameEpoch = epoch === parts.role.epoch
      closeUnfit(holds, mode, epoch)
      roleBegins(waiting)
      beginMoves(holds, mode)
      // The registry forgets the sessions that were heard since the last report.
      takeReport(leases)
      plain.serve(mode, epoch)
      beginProbes(leases, isSameEpoch)
      endHold(holds, isSameEpoch)
    },
    stop,
    suspend: () => {
      if (parts.role.mode === undefined) return
      if (!holds.recordsMoves) return stop()
      beginHold(holds, awaitedSinceMs(lease))
      leaveRole()
    },
    owesAnswers: () =>
      plain.owesAnswers() ||
      (parts.role.mode !== undefined &&
        [...parts.connections.all].some((one) => gate.of(one).withheld?.hasAnswer === true)),
    cutOff: (isCutOff) => {
      lease.cutOffUntilMs = isCutOff ? Number.POSITIVE_INFINITY : readTime(parts.time)
    },
    isHolding: parts.guard.keepsConnections,
    treeReplaced: () => (holds.hold === undefined ? undefined : giveUp(holds)),
    leadConfirmed: () => leadConfirmed(leases),
    committing: (zxid) => committing(leases, zxid),
    forwarded: (learner, request) => {
      const before = parts.ordering.proposed
      plain.forwarded(learner, request)
      if (parts.ordering.proposed !== before) early.forwarded = parts.ordering.proposed
    },
    // A learner expects the answer to a sync or a move before it applies any later proposal.
    // (Spec: MayAnnounce in module Confirmation.) (Spec: MayAnnounce in module Holding.)
    logged: (zxid) =>
      logged(early, zxid) && parts.ordering.learnerSyncs.length === 0 && holds.moves.answers.length === 0,
    earlyCommits: () => ({ timing: timingOf(early), delayedReads: waiting.delayedReads, timeouts: waiting.timeouts }),
    applying: (txn) => answerSyncsBefore(parts, txn),
    applied: (result) => {
      if (parts.role.mode !== undefined) lease.contactAtMs = readTime(parts.time)
      plain.applied(result)
    },
    tick: () => {
      plain.tick()
      recountTimeouts(leases)
    },
    learnerLeft: (learner) => {
      plain.learnerLeft(learner)
      holderLeft(leases, learner)
    },
    polled: (learner) => pollAnswered(leases, learner),
    revalidate: (learner, session, respond) => {
      if (!isProbe(session.sessionId) || !ordersTransactions(parts.role))
        return plain.revalidate(learner, session, respond)
      grantLease(leases, learner, session.timeoutMs)
      answerProbe(leases, session.sessionId === probeSession, () => respond(true, Zxid.zero))
    },
    revalidated: (session, isValid, proposed) =>
      isProbe(session) ? probeAnswered(leases, session, isValid) : plain.revalidated(session, isValid, proposed),
    takeTouched: () => takeReport(leases),
    review: () => {
      reviewWaits(waiting)
      sendAway(leases, holds)
      renewLease(leases)
    },
  }
}

const ignore = (): void => undefined

const withoutExtensions = (plain: Service): ExtendedService => ({
  ...plain,
  suspend: plain.stop,
  isHolding: () => false,
  cutOff: ignore,
  treeReplaced: ignore,
  leadConfirmed: ignore,
  committing: ignore,
  logged: () => false,
  earlyCommits: () => ({ timing: undefined, delayedReads: 0, timeouts: 0 }),
  applying: ignore,
  polled: ignore,
  // The probes of other servers must not count as resumed sessions.
  revalidate: (learner, session, respond) =>
    isProbe(session.sessionId) ? respond(false, Zxid.zero) : plain.revalidate(learner, session, respond),
})

/** Creates a service that does not serve clients yet. Without `failOver`, it is the plain one. */
export const extendedServiceOf = (
  settings: Settings,
  dependencies: ExtendedDependencies,
  sizes = usualSizes,
): ExtendedService => {
  const { failOver } = dependencies
  if (failOver === undefined) return withoutExtensions(serviceOf(settings, dependencies, sizes))
  const parts = partsOf(settings, dependencies, sizes)
  const leases = leasesOf(parts, failOver, {
    // A leader that answers a check as valid also records moves.
    checkAnswered: (isValid) => void (holds.recordsMoves = isValid),
    quorumEchoed: (afterMs) => countRoundTrip(early, afterMs),
  })
  const { shut, open, of } = leases.gate
  const holds: Holds = holdsOf(parts, failOver, { shut, open, isResuming: (connection) => of(connection).isResuming })
  const early = createEarlyCommit(parts)
  const waiting = waitingOf(parts, failOver)
  Object.assign(parts.guard, guardOf(leases, holds, early, waiting))
  const service = withExtensions(parts, leases, holds, early, waiting)
  const entries = entryPoints(parts.time, service)
  return {
    ...entries,
    // A trace asks this within other calls, which must not cause further readings of the clock.
    isHolding: service.isHolding,
    // Each write causes several of these calls, and they rarely have work.
    committing: (zxid) => (leases.confirmations.answers.length === 0 ? undefined : entries.committing(zxid)),
    applying: (txn) => (holds.hold === undefined ? undefined : entries.applying(txn)),
  }
}
