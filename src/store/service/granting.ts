/**
 * The leader's side of leases.ts: it answers probes, and expires no session that a lease may cover.
 *
 * A learner answers a ping at once, and reports the session later. So the end of a timeout at the
 * leader proves nothing yet. The leader first *polls* the learners that have had the session. It
 * ends the session when each of them has answered without it, or has sent no probe for the whole
 * timeout. (Spec: module Leases.)
 */
import * as Zxid from "../../base/zxid.ts"
import { lastZxid } from "../tree/apply.ts"
import type { SessionTimeout } from "../wire/quorum-packet-data.ts"
import { whenConfirmed } from "./confirming.ts"
import { orderRequest } from "./ordering.ts"
import type { ServiceContext } from "./service-context.ts"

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

/** One process of a learner. The next process does not know which clients this one has answered. */
type Holder = {
  readonly learner: number
  /** The number in its probes; undefined before the first one. */
  process: number | undefined
  /** The open sessions that it has created, resumed or reported, and their longest timeout. */
  readonly sessions: Set<bigint>
  longestTimeoutMs: number
  /** The arrival of its last probe. None of its leases has begun later. */
  grantedAtMs: number
  /** True if the learner's present connection is known to lead to this process. */
  isConnected: boolean
  /** The time of the unanswered poll. */
  polledAtMs: number | undefined
  /** The process has reported all clients that it has heard before this time. */
  reportedUntilMs: number
}

/** The state of one role as leader. */
export type Grants = {
  /** The last entry of a learner is its present process. */
  holders: Holder[]
  /** The time of the last tick. Sessions expire only up to it; see `startTicks` for the reason. */
  tickedAtMs: number
  /** The expired sessions whose end is not committed yet, and the checks that wait for them. */
  readonly expiring: Set<bigint>
  readonly checks: (() => void)[]
  readonly moves: CommitWaiters
  /** The refusals that wait for the commit of a session's end. */
  readonly refusals: Map<bigint, (() => void)[]>
}

/** The state at the beginning of a role. */
export const noGrants = (): Grants => ({
  holders: [],
  tickedAtMs: Number.NEGATIVE_INFINITY,
  expiring: new Set(),
  checks: [],
  moves: [],
  refusals: new Map(),
})

/**
 * Calls `answer` when a probe may be answered. Only a check waits for a commit, so that reads go on
 * while the disks stall. (Spec: AnswerProbe in module Leases.)
 */
export const answerProbe = (context: ServiceContext, isCheck: boolean, answer: () => void): void => {
  const { grants } = context
  const afterExpiries = (): void => (grants.expiring.size > 0 ? void grants.checks.push(answer) : answer())
  whenConfirmed(context, isCheck ? afterExpiries : answer)
}

const addHolder = ({ holders }: Grants, learner: number): Holder => {
  const holder: Holder = {
    learner,
    process: undefined,
    sessions: new Set(),
    longestTimeoutMs: 0,
    grantedAtMs: Number.NEGATIVE_INFINITY,
    isConnected: false,
    polledAtMs: undefined,
    reportedUntilMs: Number.NEGATIVE_INFINITY,
  }
  holders.push(holder)
  return holder
}

const presentHolder = ({ holders }: Grants, learner: number): Holder | undefined =>
  holders.findLast((one) => one.learner === learner)

/** Notes the arrival of a probe. Learners that lease each session by itself send the process 0. */
export const grantLease = (context: ServiceContext, learner: number, process: number): void => {
  const { grants, dependencies } = context
  if (process === 0) return
  const known = presentHolder(grants, learner)
  const holder = known !== undefined && (known.process ?? process) === process ? known : addHolder(grants, learner)
  holder.process = process
  holder.grantedAtMs = dependencies.elapsedMs()
  if (holder.isConnected) return
  holder.isConnected = true
  grants.holders = grants.holders.filter(
    (one) => one === holder || one.learner !== learner || holder.grantedAtMs < one.grantedAtMs + one.longestTimeoutMs,
  )
  // A learner that is away at each tick would never be polled, and its lease would never end.
  expireGlobal(context)
}

/** Notes that a learner may answer the clients of these sessions. */
export const noteHolder = (context: ServiceContext, learner: number, held: readonly SessionTimeout[]): void => {
  const { grants, sessions, dependencies } = context
  if (dependencies.failOver === undefined || held.length === 0) return
  const holder = presentHolder(grants, learner) ?? addHolder(grants, learner)
  for (const { sessionId, timeoutMs } of held) {
    if (sessions.tracker().stateOf(sessionId) === "open") holder.sessions.add(sessionId)
    holder.longestTimeoutMs = Math.max(holder.longestTimeoutMs, timeoutMs)
  }
}

/** Handles the end of a learner's connection. The learner keeps its lease. */
export const holderLeft = ({ grants }: ServiceContext, learner: number): void => {
  const holder = presentHolder(grants, learner)
  if (holder === undefined) return
  holder.isConnected = false
  holder.polledAtMs = undefined
}

/**
 * Ends the next portion of the global sessions whose timeout was over at the last tick, or polls
 * their holders. (Spec: ProposeEnd in module Leases, Expire in module Sessions.)
 */
export const expireGlobal = (context: ServiceContext): void => {
  const { grants, sessions, counters, dependencies } = context
  const awaited = new Set<Holder>()
  let nodesLeft = grants.expiring.size > 0 ? 0 : context.sizes.expiringNodesMax
  const expired = sessions.expireGlobal(grants.tickedAtMs, ({ id, timeoutMs, expiresAtMs }) => {
    const covering = grants.holders.filter(
      (one) =>
        one.sessions.has(id) && one.reportedUntilMs < expiresAtMs && grants.tickedAtMs < one.grantedAtMs + timeoutMs,
    )
    for (const holder of covering) awaited.add(holder)
    if (covering.length > 0 || nodesLeft <= 0) return false
    nodesLeft -= 1 + (dependencies.tree().ephemerals.get(id)?.size ?? 0)
    grants.expiring.add(id)
    return true
  })
  counters.sessionsExpired += expired.length
  for (const session of expired)
    orderRequest(context, { session, cxid: 0, owner: "server", identities: [], request: { _tag: "closeSession" } })
  for (const holder of awaited) {
    if (!holder.isConnected || holder.polledAtMs !== undefined) continue
    holder.polledAtMs = dependencies.elapsedMs()
    dependencies.failOver?.poll(holder.learner)
  }
}

/**
 * Calls `refuse` when the end of a closing session is committed. A leader that hands over does not
 * even propose this end, and its successor keeps the session.
 */
export const afterEnd = ({ grants: { refusals } }: ServiceContext, session: bigint, refuse: () => void): void => {
  const waiting = refusals.get(session)
  if (waiting === undefined) refusals.set(session, [refuse])
  else waiting.push(refuse)
}

/** Handles the commit of a session's end. */
export const sessionEnded = (context: ServiceContext, session: bigint): void => {
  const { holders, expiring, checks, refusals } = context.grants
  for (const refuse of refusals.get(session) ?? []) refuse()
  refusals.delete(session)
  for (const holder of holders) holder.sessions.delete(session)
  if (!expiring.delete(session) || expiring.size > 0) return
  for (const answer of checks.splice(0)) answer()
  expireGlobal(context)
}

/** Handles the answer to a poll, after the sessions in it are renewed. */
export const pollAnswered = (context: ServiceContext, learner: number): void => {
  const holder = presentHolder(context.grants, learner)
  if (holder?.polledAtMs === undefined) return
  holder.reportedUntilMs = holder.polledAtMs
  holder.polledAtMs = undefined
  expireGlobal(context)
}
