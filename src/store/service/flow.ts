/**
 * Flow control. Each unanswered request takes room in the server's *window*. If the window is full,
 * the server stops reading the connections that ask for more, and TCP slows their clients down.
 *
 * The window is about what the ensemble has answered in the last half second. So the queues behind
 * it stay that short, whether a link, a disk or a processor is the limit, and leases and ACKs do not
 * wait long behind data. A repeated write keeps its room. (Apache counts only the requests.)
 */
import type { Connection, Pending } from "./connection.ts"
import type { ServiceContext } from "./service-context.ts"

export type Flow = {
  /** The number and the size of the unanswered requests of all connections. */
  count: number
  bytes: number
  /** The size of the recently answered requests. Older ones count less. */
  answeredBytes: number
  reviewedAtMs: number
  /** The connections that wait for room, oldest first, each with the size of its next write if known. */
  readonly waiting: Map<Connection, number>
  /** The connections whose next write has got room, but has not arrived yet, and the sum of these sizes. */
  readonly invited: Map<Connection, number>
  invitedBytes: number
}

/** The state without requests. */
export const noFlow = (): Flow => ({
  count: 0,
  bytes: 0,
  answeredBytes: 0,
  reviewedAtMs: 0,
  waiting: new Map(),
  invited: new Map(),
  invitedBytes: 0,
})

/** The time for which a full window keeps the ensemble busy, in ms. */
const windowMs = 500

const windowOf = ({ flow, sizes, settings }: ServiceContext): number =>
  Math.min(sizes.busyOutstandingBytes + flow.answeredBytes, settings.outstandingBytesMax)

/** True if the unanswered requests take more than this share of the largest window. */
const exceeds = ({ flow, settings }: ServiceContext, share: number): boolean =>
  flow.count > share * settings.outstandingMax || flow.bytes > share * settings.outstandingBytesMax

/** A connection with large writes must slow down only itself. */
const isOverShare = ({ flow, sizes }: ServiceContext, connection: Connection): boolean =>
  connection.outstandingBytes > sizes.outstandingShareBytes && flow.bytes > sizes.busyOutstandingBytes

/** True while a connection is not read because of its own requests. Its pings may wait behind them. */
export const isThrottled = (context: ServiceContext, connection: Connection): boolean => {
  const nextBytes = context.flow.waiting.get(connection)
  return nextBytes === undefined ? isOverShare(context, connection) : nextBytes > 0 || connection.stats.outstanding > 0
}

/** Stops reading. New connections are still read, because they may send a four-letter word. */
export const pauseAll = ({ connections }: ServiceContext): void => {
  for (const { phase, transport } of connections) if (phase !== "new") transport.pause()
}

/** Reads a connection again, unless a reason against it remains. */
export const continueReading = (context: ServiceContext, connection: Connection): void => {
  const { flow, hold, isStopping, isGateFull, sizes } = context
  const { phase, awaitsLogin, withheld, transport } = connection
  if (phase !== "open" || awaitsLogin || hold !== undefined || isStopping) return
  if (isGateFull || (withheld?.bytes ?? 0) >= sizes.withheldBytesPaused) return
  if (!flow.waiting.has(connection) && !isOverShare(context, connection)) transport.resume()
}

const wait = ({ flow }: ServiceContext, connection: Connection, nextBytes: number): void => {
  flow.waiting.set(connection, nextBytes)
  connection.transport.pause()
}

const endInvitation = (flow: Flow, connection: Connection): void => {
  flow.invitedBytes -= flow.invited.get(connection) ?? 0
  flow.invited.delete(connection)
}

/**
 * Gives the free room to the waiting connections. By default it waits until half of the largest
 * window is free, because requests that arrive together share their flushes.
 */
export const resumeReading = (context: ServiceContext, share = 1 / 2): void => {
  const { flow } = context
  if (flow.waiting.size === 0 || exceeds(context, share)) return
  for (const [connection, nextBytes] of flow.waiting) {
    if (nextBytes > 0) {
      if (flow.bytes + flow.invitedBytes > windowOf(context)) continue
      flow.invited.set(connection, nextBytes)
      flow.invitedBytes += nextBytes
    }
    flow.waiting.delete(connection)
    continueReading(context, connection)
  }
}

/**
 * True if a large write may be read now. Otherwise it waits in its socket: one such write from each
 * of many connections would fill any queue.
 */
export const admits = (context: ServiceContext, connection: Connection, bytes: number): boolean => {
  const { flow } = context
  if (connection.phase !== "open" || flow.invited.has(connection)) return true
  if (flow.waiting.size === 0 && flow.bytes + flow.invitedBytes <= windowOf(context)) return true
  wait(context, connection, bytes)
  return false
}

/** Counts a request that must wait for its answer. */
export const addOutstanding = (context: ServiceContext, connection: Connection, { bytes }: Pending): void => {
  const { flow } = context
  flow.count += 1
  flow.bytes += bytes
  connection.outstandingBytes += bytes
  if (flow.invited.size > 0) endInvitation(flow, connection)
  // Large writes have asked for room before. They keep the window full, so small ones may exceed it.
  if (exceeds(context, 1)) wait(context, connection, 0)
  else if (isOverShare(context, connection)) connection.transport.pause()
}

/** Frees the room of a request that is answered or dropped. `connection` is undefined if it is closed. */
export const removeOutstanding = (context: ServiceContext, { bytes }: Pending, connection?: Connection): void => {
  const { flow, sizes } = context
  flow.count -= 1
  flow.bytes -= bytes
  if (connection === undefined) return
  flow.answeredBytes += bytes
  connection.outstandingBytes -= bytes
  if (connection.outstandingBytes + bytes > sizes.outstandingShareBytes) continueReading(context, connection)
}

/** Forgets a closed connection. */
export const leaveFlow = ({ flow }: ServiceContext, connection: Connection): void => {
  flow.waiting.delete(connection)
  endInvitation(flow, connection)
}

/** Lets the window follow the present speed, and takes the room back from clients that do not send their writes. */
export const reviewFlow = (context: ServiceContext): void => {
  const { flow, dependencies } = context
  const nowMs = dependencies.elapsedMs()
  flow.answeredBytes = Math.floor(flow.answeredBytes * Math.exp((flow.reviewedAtMs - nowMs) / windowMs))
  flow.reviewedAtMs = nowMs
  flow.invited.clear()
  flow.invitedBytes = 0
  resumeReading(context, 1)
}
