/** State and functions that all parts of the service share. */
import type { Sizes } from "../base/sizes.ts"
import type { Zxid } from "../base/zxid.ts"
import type { Preparation } from "../request/prepare/prepare.ts"
import type { Tree } from "../store/tree/tree.ts"
import type { Expiry } from "./expiring.ts"
import { dequeued } from "./admission.ts"
import type { PauseReason } from "./pauses.ts"
import type { Guard } from "./guard.ts"
import type { LoadCounter } from "./load.ts"
import type { MemberChange } from "./ordering.ts"
import type { CopyRequest } from "./request-copies.ts"
import type { Watches } from "./watch/watches.ts"
import type { Connection, Pending } from "./connection.ts"
import { type Counters, countLatency, countResponse, type Mode } from "./statistics.ts"
import type { SessionRegistry } from "./session-registry.ts"
import type { ServiceDependencies, Settings } from "./dependencies.ts"
import type { Throttle } from "./throttle.ts"
import { writeReplyHeader } from "../request/reply.ts"
import { clear, writeInt, type Writer, writerOf, writtenView } from "../wire/jute-writer.ts"

/** The state of the service. */
export type ServiceContext = {
  readonly throttle: Throttle
  readonly settings: Settings
  readonly sizes: Sizes["service"]
  readonly dependencies: ServiceDependencies
  /** Undefined while no clients are served. */
  mode: Mode | undefined
  /** The epoch of the current or last role; 0 on a standalone server. */
  epoch: number
  /** Extensions replace it before the first call. */
  guard: Guard
  /** See time.ts. */
  nowMs: number | undefined
  /** The time of the last answer. All answers of a millisecond share one reading of the wall clock. */
  answered: { readonly atMs: number; readonly wallMs: number }
  /** The reasons for which no connection is read. */
  readonly pauses: Set<PauseReason>
  /** On a learner: the time of the leader's last PING, or of the role's beginning. */
  pingedAtMs: number
  expiry: Expiry
  readonly connections: Set<Connection>
  /** The connection of each session that is connected to this server. */
  readonly bySession: Map<bigint, Connection>
  readonly watches: Watches<Connection>
  readonly counters: Counters
  /** Undefined unless an operator measures the load. */
  load: LoadCounter | undefined
  readonly sessions: SessionRegistry
  readonly preparation: Preparation
  readonly copyRequest: CopyRequest
  /** The buffer for all frames to clients, which are written one after the other. */
  frame: Writer
  /** The number of unanswered requests, with the abandoned ones. */
  outstanding: number
  /** The sum of `identitiesBytes` of all connections. */
  identitiesBytes: number
  /**
   * Writes whose connection closed before their transactions were applied, by session, oldest
   * first. Without this record, the service could mistake such a transaction for the result of a
   * later write, if the session's next connection uses the same xid.
   */
  readonly abandoned: Map<bigint, Pending[]>
  /**
   * Sessions that the leader has not confirmed yet, each with its newest connection. `unanswered`
   * is the number of REVALIDATE requests for the session that the leader has not answered.
   */
  readonly revalidating: Map<bigint, { readonly connection: Connection; readonly unanswered: number }>
  /**
   * Syncs that were sent to the leader and are not answered yet, oldest first. Each function is
   * called with true when the leader has answered, and with false if the role ends before.
   */
  readonly syncs: ((isAnswered: boolean) => void)[]
  /** The unfinished request of this server itself. */
  ordered: { readonly cxid: number; readonly done: (outcome: OrderOutcome) => void } | undefined
  /**
   * The zxid of the last transaction that this server has proposed in its current role; zero if
   * there is none.
   */
  proposed: Zxid
  /** Unfinished reconfig requests, by session, on the server that orders transactions. */
  readonly memberChanges: Map<bigint, MemberChange>
  /** Syncs of learners, in order. Each waits for a confirmation, and for the commit of `after`. */
  learnerSyncs: { readonly learner: number; readonly after: Zxid; isConfirmed: boolean }[]
}

/**
 * The end of a request of the server itself. `decided`: its transaction is applied, which can be an
 * error. `unsupported`: the leader does not know such requests. `ended`: this server no longer has
 * the same role.
 */
export type OrderOutcome = "decided" | "unsupported" | "ended"

/** True if this server orders transactions itself. */
export const ordersTransactions = ({ mode }: ServiceContext): boolean => mode === "leader" || mode === "standalone"

/** Ends the count of a request that is answered or dropped. */
export const removeOutstanding = (context: ServiceContext, { ticket, cost }: Pending, isAnswered = false): void => {
  context.outstanding -= 1
  if (ticket !== undefined) dequeued(ticket, cost, isAnswered)
}

/**
 * Drops the requests of a closed connection. Its writes still count as unanswered until their
 * transactions are applied.
 */
const abandon = (context: ServiceContext, { session, pending, pendingFrom }: Connection): void => {
  const left = pending.slice(pendingFrom)
  const writes = left.filter(({ awaits }) => awaits === "commit")
  if (writes.length > 0) context.abandoned.set(session, [...(context.abandoned.get(session) ?? []), ...writes])
  for (const one of left) if (one.awaits !== "commit") removeOutstanding(context, one)
}

/**
 * Returns true if the transaction with this session and xid is the result of a write whose
 * connection has closed. In this case, also removes the write from `abandoned`.
 * (Apache: CommitProcessor, whose queues outlive connections.)
 */
export const isAbandoned = (context: ServiceContext, session: bigint, xid: number): boolean => {
  const writes = context.abandoned.get(session)
  const oldest = writes?.[0]
  if (writes === undefined || oldest?.xid !== xid) return false
  writes.shift()
  if (writes.length === 0) context.abandoned.delete(session)
  removeOutstanding(context, oldest)
  return true
}

/**
 * Removes the record of an ended session's abandoned writes, and no longer counts them as
 * unanswered. The record is only needed while the session can have another connection.
 */
export const forgetAbandoned = (context: ServiceContext, session: bigint): void => {
  for (const write of context.abandoned.get(session) ?? []) removeOutstanding(context, write)
  context.abandoned.delete(session)
}

/** The reasons for closing a connection that the last answer tells the client. */
const reasonsWithAnswer: ReadonlySet<string> = new Set([
  "client_closed_session",
  "auth_failed",
  "authentication_required",
  "unknown_operation",
])

/**
 * Closes a connection after all queued data is sent, and removes its state. (Spec: Break in module
 * Sessions.)
 */
export const closeConnection = (
  context: ServiceContext,
  connection: Connection,
  reason: string,
  why?: string,
): void => {
  if (connection.phase === "closed") return
  const isConnecting = connection.phase === "connecting"
  connection.phase = "closed"
  context.connections.delete(connection)
  if (context.bySession.get(connection.session) === connection) context.bySession.delete(connection.session)
  context.watches.forget(connection)
  context.identitiesBytes -= connection.identitiesBytes
  abandon(context, connection)
  connection.pending = []
  connection.pendingFrom = 0
  context.counters.closed.set(reason, (context.counters.closed.get(reason) ?? 0) + 1)
  const last = reasonsWithAnswer.has(reason) ? "answer" : isConnecting ? "refusal" : "none"
  context.guard.close(connection, last, () => connection.transport.close(reason, why, connection.session))
}

/** Gives up a large buffer. A transport may have kept it. */
const dropLargeFrame = (context: ServiceContext): void => {
  if (context.frame.bytes.length > context.sizes.keptFrameBytes) context.frame = writerOf(context.sizes.firstFrameBytes)
}

/** Starts a frame. Write its fields into the returned writer. */
export const beginFrame = (context: ServiceContext): Writer => {
  dropLargeFrame(context)
  const { frame } = context
  clear(frame)
  writeInt(frame, 0)
  return frame
}

/**
 * Starts a response with the tree's last zxid in its header. Write the body into the returned
 * writer.
 */
export const beginReply = (context: ServiceContext, tree: Tree, xid: number, err = 0): Writer => {
  const writer = beginFrame(context)
  writeReplyHeader(writer, xid, tree.zxidHigh, tree.zxidLow, err)
  return writer
}

/** Starts a response to auth or sasl, which has zxid 0. */
export const beginBareReply = (context: ServiceContext, xid: number, err: number): Writer => {
  const writer = beginFrame(context)
  writeReplyHeader(writer, xid, 0, 0, err)
  return writer
}

/** The length prefix of a frame. */
const lengthBytes = 4

/** Sends the frame that was started last. `isAnswer` is false for a watch event. */
export const send = (context: ServiceContext, connection: Connection, isAnswer = true): void => {
  const frame = writtenView(context.frame)
  const bytes = frame.length
  context.frame.view.setInt32(0, bytes - lengthBytes)
  connection.stats.sent += 1
  context.guard.send(connection, frame, isAnswer)
  dropLargeFrame(context)
  context.counters.sent += 1
  context.counters.bytesSent += bytes
  countResponse(context.counters, bytes - lengthBytes)
}

/** Records the latency of a response, and the session's last xid and zxid. */
export const countAnswer = (
  context: ServiceContext,
  connection: Connection,
  tree: Tree,
  xid: number,
  receivedAtMs: number,
  isWrite: boolean,
): void => {
  const nowMs = context.dependencies.elapsedMs()
  if (nowMs !== context.answered.atMs) context.answered = { atMs: nowMs, wallMs: context.dependencies.wallClockMs() }
  const tookMs = Math.round(nowMs - receivedAtMs)
  const { stats } = connection
  countLatency(context.counters.latency, tookMs)
  countLatency(isWrite ? context.counters.updateLatency : context.counters.readLatency, tookMs)
  countLatency(stats.latency, tookMs)
  stats.lastCxid = xid
  stats.lastZxidHigh = tree.zxidHigh
  stats.lastZxidLow = tree.zxidLow
  stats.lastResponseAtMs = context.answered.wallMs
}
