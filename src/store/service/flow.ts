/**
 * Flow control. If a server has too many unanswered requests, it stops reading the connections that
 * ask for more, and TCP slows their clients down.
 *
 * Large writes ask before they are read, and share a *window*: about what the ensemble has answered
 * in the last half second. So the queues behind it stay that short, whether a link, a disk or a
 * processor is the limit, and PINGs and ACKs do not wait long behind data. A repeated write keeps
 * its room. (Apache counts only the requests.)
 */
import { opCode } from "../request/request.ts"
import { treeBytesOf } from "../tree/limits.ts"
import type { Connection, Pending } from "./connection.ts"
import type { ServiceContext } from "./service-context.ts"

export type Flow = {
  /** The number and the size of the unanswered requests of all connections. */
  count: number
  bytes: number
  /** The expected size of their large answers. */
  answerBytes: number
  /** The part of `bytes` in the window. */
  largeBytes: number
  /** The size of the recently answered requests. Older ones count less. */
  answeredBytes: number
  reviewedAtMs: number
  /** The connections that have sent a request beyond the limits. */
  readonly paused: Set<Connection>
  /** The connections whose large write waits for room, oldest first, each with its size. */
  readonly waiting: Map<Connection, number>
  /** The connections whose large write is arriving, each with its reserved room, and the sum of that. */
  readonly invited: Map<Connection, number>
  invitedBytes: number
}

/** The state without requests. */
export const noFlow = (): Flow => ({
  count: 0,
  bytes: 0,
  answerBytes: 0,
  largeBytes: 0,
  answeredBytes: 0,
  reviewedAtMs: 0,
  paused: new Set(),
  waiting: new Map(),
  invited: new Map(),
  invitedBytes: 0,
})

/** The time for which a full window keeps the ensemble busy, in ms. */
const windowMs = 500

/** The free part of the window, without regard to reservations. Negative if the window is exceeded. */
const roomOf = ({ flow, sizes, settings }: ServiceContext): number =>
  Math.min(sizes.busyOutstandingBytes + flow.answeredBytes, settings.outstandingBytesMax) - flow.largeBytes

/** True if the unanswered requests take more than this share of their limits. */
const exceeds = ({ flow, settings }: ServiceContext, share: number): boolean =>
  flow.count > share * settings.outstandingMax || flow.bytes > share * settings.outstandingBytesMax

/**
 * A connection with large writes must slow down only itself. So must one with large reads behind a
 * write: they are all answered at its commit, and must then fit into the buffer for answers.
 */
const isOverShare = ({ flow, sizes, settings, dependencies }: ServiceContext, connection: Connection): boolean =>
  (connection.outstandingBytes > sizes.outstandingShareBytes && flow.bytes > sizes.busyOutstandingBytes) ||
  (connection.answerBytes > sizes.outstandingShareBytes &&
    flow.answerBytes > settings.answerBytesMax(treeBytesOf(dependencies.tree())) / 4)

/** True while a connection is not read because of its own requests. Its pings may wait behind them. */
export const isThrottled = (context: ServiceContext, connection: Connection): boolean =>
  context.flow.waiting.has(connection) ||
  (context.flow.paused.has(connection) && connection.stats.outstanding > 0) ||
  isOverShare(context, connection)

/** A reason not to read requests: the process ends, a token is being checked, or the guard cannot take more. */
export type PauseReason = "stopping" | "login" | "between roles" | "output waits"

/** Stops reading. New connections are still read, because they may send a four-letter word. */
export const pauseAll = ({ connections, pauses }: ServiceContext, reason: PauseReason): void => {
  pauses.add(reason)
  for (const { phase, transport } of connections) if (phase !== "new") transport.pause()
}

/** Reads a connection again, unless a reason against it remains. */
export const continueReading = (context: ServiceContext, connection: Connection): void => {
  const { flow } = context
  const { phase, pauses, transport } = connection
  if (phase !== "open" || pauses.size > 0 || context.pauses.size > 0) return
  if (flow.paused.has(connection) || flow.waiting.has(connection) || isOverShare(context, connection)) return
  transport.resume()
}

const endInvitation = (flow: Flow, connection: Connection): void => {
  flow.invitedBytes -= flow.invited.get(connection) ?? 0
  flow.invited.delete(connection)
}

/**
 * Continues with the paused connections, and then with the waiting writes. By default, it waits
 * until half of the limits are free, because requests that arrive together share their flushes.
 */
export const resumeReading = (context: ServiceContext, share = 1 / 2): void => {
  const { flow } = context
  if (flow.paused.size === 0 ? flow.waiting.size === 0 : exceeds(context, share)) return
  for (const connection of flow.paused) {
    flow.paused.delete(connection)
    continueReading(context, connection)
  }
  for (const [connection, bytes] of flow.waiting) {
    if (roomOf(context) < flow.invitedBytes) return
    flow.waiting.delete(connection)
    flow.invited.set(connection, bytes)
    flow.invitedBytes += bytes
    continueReading(context, connection)
  }
}

/**
 * True if a large write may be read, or be handled if it is complete. Otherwise it waits in its
 * socket: one such write from each of many connections would fill any queue.
 */
export const admits = (
  context: ServiceContext,
  connection: Connection,
  bytes: number,
  isComplete: boolean,
): boolean => {
  const { flow } = context
  if (connection.phase !== "open") return true
  const reserved = flow.invited.get(connection)
  // The reserved room can belong to slow clients, so a complete write does not wait for them.
  const isAdmitted = isComplete
    ? (reserved ?? 0) >= bytes || roomOf(context) >= 0
    : reserved !== undefined || (flow.waiting.size === 0 && roomOf(context) >= flow.invitedBytes)
  if (isComplete) endInvitation(flow, connection)
  if (isAdmitted) return true
  flow.waiting.set(connection, bytes)
  connection.transport.pause()
  return false
}

/** True for a request that has asked for room. Others take none, or they could keep the window full. */
const isInWindow = ({ sizes }: ServiceContext, { length, growth, awaits, type }: Pending): boolean =>
  length + growth > sizes.smallWriteBytes && (awaits === "commit" || type === opCode.sync)

/** Counts a request that must wait for its answer. */
export const addOutstanding = (context: ServiceContext, connection: Connection, pending: Pending): void => {
  const { flow } = context
  const { bytes, answerBytes } = pending
  flow.count += 1
  flow.bytes += bytes
  flow.answerBytes += answerBytes
  if (isInWindow(context, pending)) flow.largeBytes += bytes
  connection.outstandingBytes += bytes
  connection.answerBytes += answerBytes
  if (pending.awaits === "commit") connection.longestWrite = Math.max(connection.longestWrite, pending.length)
  const isBeyondLimits = exceeds(context, 1)
  if (isBeyondLimits) flow.paused.add(connection)
  if (isBeyondLimits || isOverShare(context, connection)) connection.transport.pause()
}

/** Frees the room of a request that is answered or dropped. `connection` is undefined if it is closed. */
export const removeOutstanding = (context: ServiceContext, pending: Pending, connection?: Connection): void => {
  const { flow, sizes } = context
  const { bytes, answerBytes } = pending
  flow.count -= 1
  flow.bytes -= bytes
  flow.answerBytes -= answerBytes
  if (isInWindow(context, pending)) flow.largeBytes -= bytes
  if (connection === undefined) return
  flow.answeredBytes += bytes
  connection.outstandingBytes -= bytes
  connection.answerBytes -= answerBytes
  if (answerBytes > 0 || connection.outstandingBytes + bytes > sizes.outstandingShareBytes)
    continueReading(context, connection)
}

/** Forgets a closed connection. */
export const leaveFlow = ({ flow }: ServiceContext, connection: Connection): void => {
  flow.paused.delete(connection)
  flow.waiting.delete(connection)
  endInvitation(flow, connection)
}

/** Lets the window follow the present speed, and takes the room back from slow clients, which are still read. */
export const reviewFlow = (context: ServiceContext): void => {
  const { flow, dependencies } = context
  const nowMs = dependencies.elapsedMs()
  flow.answeredBytes = Math.floor(flow.answeredBytes * Math.exp((flow.reviewedAtMs - nowMs) / windowMs))
  flow.reviewedAtMs = nowMs
  for (const connection of flow.invited.keys()) flow.invited.set(connection, 0)
  flow.invitedBytes = 0
  resumeReading(context, 1)
}
