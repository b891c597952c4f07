/**
 * The traffic behind the leases of gate.ts, and the record of sessions that move. Both use the
 * packets of ZooKeeper, so that any server can be at the other end.
 *
 *     learner: PING with the sessions, ──► leader: renews, confirms that it leads,
 *     REVALIDATE of `probeSession`         answers "valid"
 *
 * Apache's leaders, and others without leases, answer "invalid" at once. A lease then only shows
 * that the leader has renewed the session.
 */
import * as Zxid from "../../base/zxid.ts"
import { lastZxid } from "../tree/apply.ts"
import { ordersTransactions, type ServiceContext } from "./service-context.ts"

/** An id that no session has, because it marks containers. */
export const probeSession = -(2n ** 63n)

/** Functions that wait until a transaction is applied, in the order of their zxids. */
export type CommitWaiters = { readonly after: Zxid.Zxid; readonly done: () => void }[]

/** Calls the functions that wait for no later transaction than `zxid`. */
export const releaseWaiters = (waiters: CommitWaiters, zxid: Zxid.Zxid): void => {
  if (waiters.length === 0) return
  const later = waiters.findIndex(({ after }) => Zxid.compare(after, zxid) > 0)
  for (const { done } of waiters.splice(0, later < 0 ? waiters.length : later)) done()
}

/** Calls `done` when the leader has applied this transaction. */
export const afterCommit = (
  context: ServiceContext,
  waiters: CommitWaiters,
  after: Zxid.Zxid,
  done: () => void,
): void => {
  waiters.push({ after, done })
  releaseWaiters(waiters, lastZxid(context.dependencies.tree()))
}

/** The part of the service's state that belongs to the leases of one role. */
export type Leases = {
  /** True if the leader of this role is known to record the moves of sessions. */
  recordsMoves: boolean
  /** On a learner: the functions that wait for the answers to its probes, oldest first. */
  readonly probes: (() => void)[]
  /** On a leader: the functions that wait for the open confirmation, and for the next one. */
  confirming: readonly (() => void)[] | undefined
  readonly waiting: (() => void)[]
  /** On a leader: the last transaction that expires a session. */
  lastExpiry: Zxid.Zxid
  readonly confirmed: CommitWaiters
  readonly moves: CommitWaiters
}

/** The state at the beginning of a role. */
export const noLeases = (): Leases => ({
  recordsMoves: false,
  probes: [],
  confirming: undefined,
  waiting: [],
  lastExpiry: Zxid.zero,
  confirmed: [],
  moves: [],
})

const beginConfirmation = ({ leases, dependencies }: ServiceContext): void => {
  if (leases.confirming !== undefined || leases.waiting.length === 0) return
  leases.confirming = leases.waiting.splice(0)
  dependencies.failOver?.confirmLead()
}

/** On a leader: calls `done` after a confirmation that begins now or later. */
export const whenConfirmed = (context: ServiceContext, done: () => void): void => {
  context.leases.waiting.push(done)
  beginConfirmation(context)
}

/**
 * On a leader: ends the open confirmation. A session that has expired could not be renewed, so its
 * server must learn of the end first.
 */
export const leadConfirmed = (context: ServiceContext): void => {
  const { leases } = context
  const { confirming = [] } = leases
  leases.confirming = undefined
  for (const done of confirming) afterCommit(context, leases.confirmed, leases.lastExpiry, done)
  beginConfirmation(context)
}

/**
 * Passes all renewals to the leader, and calls `done` when the leader has then confirmed that it
 * leads.
 */
export const confirmRenewals = (context: ServiceContext, done: () => void): void => {
  const { sessions, dependencies, leases } = context
  if (ordersTransactions(context)) return whenConfirmed(context, done)
  leases.probes.push(done)
  const renewed = sessions.takeTouched()
  if (renewed.length > 0) dependencies.failOver?.report(renewed)
  dependencies.revalidate({ sessionId: probeSession, timeoutMs: 0 })
}

/** On a learner: handles the answer to its oldest probe. */
export const probeAnswered = ({ leases }: ServiceContext, isValid: boolean): void => {
  leases.recordsMoves = isValid
  leases.probes.shift()?.()
}
