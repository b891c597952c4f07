/**
 * Lets clients wait for noticed transactions, because another server may have answered them already.
 *
 * - A read waits for the last one that would change its answer. That transaction is chosen when the
 *   read arrives, so later writes cannot starve it. (Spec: module EarlyReads.)
 * - A new connection waits if its client has seen one. (Spec: DelaysSession in module EarlyReads.)
 * - A sync at the leader waits for all of them. (Spec: HasEarlyCommits in module Confirmation.)
 *
 * The lists have at most one entry for each open connection, and one for each notice.
 */
import * as Zxid from "../../../base/zxid.ts"
import { awaitsCommit, type Connection, firstPending } from "../../connection.ts"
import type { Missed } from "../../guard.ts"
import type { Parts } from "../../parts.ts"
import { answerReady } from "../../requests/requests.ts"
import { beginSession } from "../../sessions/connecting.ts"
import { entryPoint, readTime } from "../../time.ts"
import { type Changes, indexUpTo, isApplied, noChanges, type Proposals } from "./changes.ts"
import { findMissed } from "./missed.ts"

/** The functions of the surrounding server. */
export type WaitingDependencies = {
  /** The last notice that this server has sent or received in its role, or zero. */
  readonly lastNotice: () => Zxid.Zxid
  readonly proposals: () => Proposals
}

export type Waiting = {
  readonly parts: Pick<Parts, "dependencies" | "sizes" | "time" | "role" | "requests" | "sessions">
  readonly server: WaitingDependencies
  changes: Changes
  /** The connections whose oldest request waits, by the counter of its transaction. */
  readonly connections: Map<number, Set<Connection>>
  /** The connections whose wait is over, and whose reads are answered in the next turns of the event loop. */
  readonly due: Set<Connection>
  isTurnPlanned: boolean
  /** The size of the answers that were made at once. Only such a turn resets it, so a light load needs hardly any. */
  answeredBytes: number
  /** The number of the leader's own syncs after each notice, oldest first. */
  readonly syncs: { readonly notice: Zxid.Zxid; count: number; readonly answerOldest: () => void }[]
  /** No read waits for a transaction up to this one, because it is overdue, or from an earlier role. */
  waived: Zxid.Zxid
  /** The number of reads that have waited, and of the times that all waits were given up. */
  delayedReads: number
  timeouts: number
}

/**
 * The longest wait of a read with this session timeout, in ms. A commit needs only a round trip, and
 * a learner's pings wait behind the read.
 */
export const readWaitMsOf = (timeoutMs: number): number => Math.min(500, Math.floor(timeoutMs / 5))

/** The state of a new process. */
export const waitingOf = (parts: Waiting["parts"], server: WaitingDependencies): Waiting => ({
  parts,
  server,
  changes: noChanges(parts.sizes.noticedChangesMax),
  connections: new Map(),
  due: new Set(),
  isTurnPlanned: false,
  answeredBytes: 0,
  syncs: [],
  waived: Zxid.zero,
  delayedReads: 0,
  timeouts: 0,
})

/** The transaction for which a read must wait, if it arrives now. (Spec: Awaited in module EarlyReads.) */
export const missedBy = (
  { parts, server, changes, waived }: Waiting,
  { session }: Connection,
  type: number,
  bytes: Uint8Array,
  from: number,
  to: number,
): Missed | undefined => {
  const notice = server.lastNotice()
  const tree = parts.dependencies.tree()
  if (isApplied(tree, notice)) return undefined
  // Commits are stalled, so each read would wait in vain.
  if (waived.epoch === notice.epoch && !isApplied(tree, waived)) return undefined
  if (Zxid.compare(notice, changes.indexed) > 0) indexUpTo(changes, tree, server.proposals(), notice)
  return findMissed(changes, tree, session, type, bytes, from, to)
}

const add = ({ connections }: Waiting, connection: Connection, { counter }: Zxid.Zxid): void => {
  const others = connections.get(counter)
  if (others === undefined) connections.set(counter, new Set([connection]))
  else others.add(connection)
}

/** True if the oldest request of a connection must still wait for this transaction. */
export const delaysRead = (waiting: Waiting, connection: Connection, missed: Zxid.Zxid): boolean => {
  if (isApplied(waiting.parts.dependencies.tree(), missed) || Zxid.compare(missed, waiting.waived) <= 0) return false
  if (waiting.connections.get(missed.counter)?.has(connection) !== true) waiting.delayedReads += 1
  add(waiting, connection, missed)
  return true
}

/** True if a new connection waits, because a notice covers the zxid that its client has seen. */
export const delaysSession = (waiting: Waiting, connection: Connection, seen: Zxid.Zxid): boolean => {
  const notice = waiting.server.lastNotice()
  if (Zxid.compare(seen, notice) > 0) return false
  add(waiting, connection, notice)
  return true
}

/** Calls `answerOldest` as soon as this leader has applied the transactions of a notice. */
export const delaySync = ({ parts, syncs }: Waiting, notice: Zxid.Zxid, answerOldest: () => void): void => {
  const last = syncs.at(-1)
  if (last === undefined && isApplied(parts.dependencies.tree(), notice)) answerOldest()
  else if (last !== undefined && Zxid.equal(last.notice, notice)) last.count += 1
  else syncs.push({ notice, count: 1, answerOldest })
}

/** Answers the reads of a connection, and returns their share of a turn. Even a small answer costs a system call. */
const answerReads = ({ parts: { requests, sizes } }: Waiting, connection: Connection): number => {
  const before = requests.counters.bytesSent
  answerReady(requests, connection)
  return Math.max(requests.counters.bytesSent - before, sizes.smallWriteBytes)
}

/** Answers the oldest due reads in the next turn. (Spec: AnswerDue in module EarlyReads.) */
const planTurn = (waiting: Waiting): void => {
  const { parts, due } = waiting
  if (waiting.isTurnPlanned || due.size === 0) return
  waiting.isTurnPlanned = true
  const takeTurn = (): void => {
    waiting.isTurnPlanned = false
    waiting.answeredBytes = 0
    let bytes = 0
    for (const connection of due) {
      due.delete(connection)
      bytes += answerReads(waiting, connection)
      if (bytes >= parts.sizes.turnAnswerBytesMax) break
    }
    planTurn(waiting)
  }
  parts.dependencies.nextTurn?.(entryPoint(parts.time, takeTurn))
}

/**
 * Ends the wait of these connections. A read takes no time slice while it waits, so thousands of long
 * answers can become due together, and would stop the server. (Spec: MayPostpone in module EarlyReads.)
 */
const endWaits = (waiting: Waiting, connections: Iterable<Connection>): void => {
  const { parts, due } = waiting
  const bytesMax = parts.dependencies.nextTurn === undefined ? Number.POSITIVE_INFINITY : parts.sizes.turnAnswerBytesMax
  for (const connection of connections) {
    if (connection.phase !== "open") continue
    if (waiting.answeredBytes >= bytesMax && !awaitsCommit(connection)) due.add(connection)
    else waiting.answeredBytes += answerReads(waiting, connection)
  }
  planTurn(waiting)
}

/** Continues all that has waited for this transaction. Must be called before the tree changes again. */
export const txnApplied = (waiting: Waiting, counter: number): void => {
  const { parts, connections, syncs } = waiting
  for (
    let oldest = syncs[0];
    oldest !== undefined && isApplied(parts.dependencies.tree(), oldest.notice);
    oldest = syncs[0]
  ) {
    syncs.shift()
    for (let left = oldest.count; left > 0; left -= 1) oldest.answerOldest()
  }
  const woken = connections.size === 0 ? undefined : connections.get(counter)
  if (woken === undefined) return
  connections.delete(counter)
  endWaits(waiting, woken)
  // The end of a hold repeats the connection requests.
  for (const connection of woken)
    if (connection.phase === "connecting" && parts.role.mode !== undefined) beginSession(parts.sessions, connection)
}

/** Forgets a closed connection. */
export const connectionClosed = ({ connections, due }: Waiting, connection: Connection): void => {
  due.delete(connection)
  for (const [counter, all] of connections) if (all.delete(connection) && all.size === 0) connections.delete(counter)
}

/** Answers all waiting reads from the present tree. */
const waive = (waiting: Waiting): void => {
  const { connections, changes } = waiting
  if (Zxid.compare(changes.indexed, waiting.waived) > 0) waiting.waived = changes.indexed
  const readers = [...connections.values()].flatMap((all) => [...all]).filter(({ phase }) => phase === "open")
  for (const connection of readers) connectionClosed(waiting, connection)
  endWaits(waiting, readers)
}

/**
 * Ends the wait of all reads if one has reached its limit. ZooKeeper allows a stale answer, and gives
 * it while disks or links hang. A hold has its own limit, and withholds the answers anyway.
 * (Spec: StopWaiting in module EarlyReads.)
 */
export const reviewWaits = (waiting: Waiting): void => {
  const { parts, connections } = waiting
  if (connections.size === 0 || parts.role.mode === undefined) return
  const nowMs = readTime(parts.time)
  const isOverdue = (connection: Connection): boolean =>
    nowMs - (firstPending(connection)?.receivedAtMs ?? nowMs) >= readWaitMsOf(connection.stats.timeoutMs)
  if (![...connections.values()].some((all) => [...all].some(isOverdue))) return
  waiting.timeouts += 1
  waive(waiting)
}

/** Drops the syncs, because a hold repeats them. Held reads wait on, because the next leader usually has their transactions. */
export const roleEnded = (waiting: Waiting): void => void (waiting.syncs.length = 0)

/** Answers the held reads whose transactions the new role lacks. (Spec: ServeAgain in module EarlyReads.) */
export const roleBegins = (waiting: Waiting): void => {
  waive(waiting)
  waiting.connections.clear()
  waiting.changes = noChanges(waiting.parts.sizes.noticedChangesMax)
}
