/**
 * The leader's side of probing.ts: it answers probes, and expires no session that a lease may cover.
 *
 * A learner answers a ping at once, and reports the session later. So the end of a timeout at the
 * leader proves nothing yet. The leader first *polls* the learners that have had the session. It
 * ends the session when each of them has answered without it, or has sent no probe for the whole
 * timeout. (Spec: module Leases.)
 */
import type { SessionTimeout } from "../../../wire/quorum-packet-data.ts"
import type { MayEnd } from "../../registry/session-tracker.ts"
import { expireGlobal } from "../../sessions/expiring.ts"
import { whenConfirmed } from "./confirming.ts"
import type { Grants, Holder, Leases } from "./state.ts"

/**
 * Calls `answer` when a probe may be answered. Only a check waits for a commit, so that reads go on
 * while the disks stall. (Spec: AnswerProbe in module Leases.)
 */
export const answerProbe = (leases: Leases, isCheck: boolean, answer: () => void): void => {
  const { grants } = leases
  const { expiry } = leases.parts.sessions
  const afterExpiries = (): void => (expiry.ending.size > 0 ? void grants.checks.push(answer) : answer())
  whenConfirmed(leases, isCheck ? afterExpiries : answer)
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
export const grantLease = (leases: Leases, learner: number, process: number): void => {
  const { parts, grants } = leases
  const { dependencies } = parts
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
  expireGlobal(parts.sessions)
}

/** Notes that a learner may answer the clients of these sessions. */
export const noteHolder = (leases: Leases, learner: number, held: readonly SessionTimeout[]): void => {
  const { grants } = leases
  const { registry } = leases.parts
  if (held.length === 0) return
  const holder = presentHolder(grants, learner) ?? addHolder(grants, learner)
  for (const { sessionId, timeoutMs } of held) {
    if (registry.tracker().stateOf(sessionId) === "open") holder.sessions.add(sessionId)
    holder.longestTimeoutMs = Math.max(holder.longestTimeoutMs, timeoutMs)
  }
}

/** Handles the end of a learner's connection. The learner keeps its lease. */
export const holderLeft = ({ grants }: Leases, learner: number): void => {
  const holder = presentHolder(grants, learner)
  if (holder === undefined) return
  holder.isConnected = false
  holder.polledAtMs = undefined
}

/**
 * Lets the sessions expire that no lease covers, and polls the holders of the others. (Spec:
 * ProposeEnd in module Leases.)
 */
export const permitExpiry = ({ parts, grants, server }: Leases, expire: (mayEnd: MayEnd) => void): void => {
  const { tickedAtMs } = parts.sessions.expiry
  const awaited = new Set<Holder>()
  expire(({ id, timeoutMs, expiresAtMs }) => {
    const covering = grants.holders.filter(
      (one) => one.sessions.has(id) && one.reportedUntilMs < expiresAtMs && tickedAtMs < one.grantedAtMs + timeoutMs,
    )
    for (const holder of covering) awaited.add(holder)
    return covering.length === 0
  })
  for (const holder of awaited) {
    if (!holder.isConnected || holder.polledAtMs !== undefined) continue
    holder.polledAtMs = parts.dependencies.elapsedMs()
    server.poll(holder.learner)
  }
}

/** Handles the commit of a session's end. */
export const sessionEnded = ({ parts, grants: { holders, checks } }: Leases, session: bigint): void => {
  for (const holder of holders) holder.sessions.delete(session)
  if (parts.sessions.expiry.ending.size === 0) for (const answer of checks.splice(0)) answer()
}

/** Handles the answer to a poll, after the sessions in it are renewed. */
export const pollAnswered = (leases: Leases, learner: number): void => {
  const holder = presentHolder(leases.grants, learner)
  if (holder?.polledAtMs === undefined) return
  holder.reportedUntilMs = holder.polledAtMs
  holder.polledAtMs = undefined
  expireGlobal(leases.parts.sessions)
}
