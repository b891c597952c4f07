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
  afterCommit,
  committed,
  createEarlyCommit,
  type EarlyCommit,
  type EarlyCommitDependencies,
  endEarlyCommit,
  logged,
} from "./early-commit/early-commit.ts"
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
export type FailOver = LeaseDependencies & HoldDependencies & EarlyCommitDependencies

export type ExtendedDependencies = ServiceDependencies & {
  /** Undefined on a standalone server, and with `keepConnections=false`. */
  readonly failOver?: FailOver | undefined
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
  /** Must be called with each transaction before it is applied to the tree. */
  readonly applying: (txn: Uint8Array) => void
  /** On a leader: must be called after `touched` if that report has answered a poll. */
  readonly polled: (learner: number) => void
}

const guardOf = (leases: Leases, holds: Holds, early: EarlyCommit, { lastNotice }: FailOver): Guard => ({
  send: leases.gate.send,
  close: (connection, last, close) => {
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
  },
  trustsRole: false,
  whenCurrent: (server, done) => {
    const notice = lastNotice()
    whenCurrent(leases, server, () => afterCommit(early, notice, done))
  },
  awaitsCommit: (zxid, done) => {
    if (Zxid.compare(zxid, lastNotice()) > 0) return false
    afterCommit(early, zxid, done)
    return true
  },
  answerMove: (move, answer) => answerMove(holds, move, answer),
  servedBy: (learner, sessions) => noteHolder(leases, learner, sessions),
  permitExpiry: (expire) => permitExpiry(leases, expire),
})

const withExtensions = (parts: Parts, leases: Leases, holds: Holds, early: EarlyCommit): ExtendedService => {
  const plain = serviceOver(parts)
  const { lease, gate } = leases
  const leaveRole = (): void => {
    endMoves(holds)
    endEarlyCommit(early)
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
    // (Spec: MayAnnounce and SendNotice in module Confirmation.)
    logged: (zxid) =>
      logged(early, zxid) && parts.ordering.learnerSyncs.length === 0 && holds.moves.answers.length === 0,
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
  // A leader that answers a check as valid also records moves.
  const leases = leasesOf(parts, failOver, (isValid) => void (holds.recordsMoves = isValid))
  const { shut, open, of } = leases.gate
  const holds: Holds = holdsOf(parts, failOver, { shut, open, isResuming: (connection) => of(connection).isResuming })
  const early = createEarlyCommit(parts)
  Object.assign(parts.guard, guardOf(leases, holds, early, failOver))
  const service = withExtensions(parts, leases, holds, early)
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
