/**
 * Restores the byte streams of TCP connections from captured segments, in spite of retransmissions and changed order. A connection is lost
 * if the capture lacks its beginning, or a segment that the receiver has acknowledged.
 */
import type { Segment } from "./segments.ts"

/** A connection in a capture. */
export type TcpConnection = {
  /** The position in the order of opening. It is the same each time that the capture is read. */
  readonly index: number
  /** The addresses. If the beginning is missing, either side can be the caller. */
  readonly caller: string
  readonly called: string
  /** True if the capture contains the beginning. */
  readonly hasBeginning: boolean
}

export type TcpEvents = {
  readonly opened: (connection: TcpConnection) => void
  /** Called for each segment, before its data. */
  readonly segment?: (connection: TcpConnection, isCaller: boolean, timeMs: number) => void
  readonly data: (connection: TcpConnection, isCaller: boolean, bytes: Uint8Array, timeMs: number) => void
  /** The rest of the connection is unknown. */
  readonly lost: (connection: TcpConnection, timeMs: number) => void
  readonly closed: (connection: TcpConnection) => void
}

/**
 * One direction. `next` is the sequence number of the next byte; undefined before SYN. `last` is that of the last segment in the capture.
 */
type Flow = { next: number | undefined; last: number | undefined; waiting: Segment[]; hasEnded: boolean }
type Tracked = { readonly connection: TcpConnection; readonly caller: Flow; readonly called: Flow; isLost: boolean }

const newFlow = (next?: number): Flow => ({ next, last: next, waiting: [], hasEnded: false })

/** The distance between two sequence numbers, which are 32-bit numbers that start again at 0. */
const distance = (from: number, to: number): number => (to - from) | 0

/** The number of segments that can wait for an earlier one. */
const waitingMax = 10_000

/** The largest distance between the sequence numbers of segments that are on their way at the same time: a large receive window. */
const windowMax = 2 ** 24

/** Creates the reassembly of all connections in a capture. */
export const tcpStreams = (events: TcpEvents): ((segment: Segment) => void) => {
  const connections = new Map<string, Tracked>()
  /** The last sequence numbers of closed connections, by sender. */
  const ended = new Map<string, Readonly<Record<string, number | undefined>>>()
  let count = 0

  /** True for a segment of a closed connection. It was on its way when the other side sent RST, for example because a server was killed. */
  const isLate = (key: string, { from, sequence }: Segment): boolean => {
    const before = ended.get(key)
    if (before === undefined) return false
    const last = before[from]
    return last === undefined || Math.abs(distance(last, sequence)) < windowMax
  }

  const open = (key: string, caller: string, called: string, next: number | undefined): Tracked => {
    const hasBeginning = next !== undefined
    const connection = { index: count, caller, called, hasBeginning }
    count += 1
    const tracked: Tracked = { connection, caller: newFlow(next), called: newFlow(), isLost: !hasBeginning }
    connections.set(key, tracked)
    events.opened(connection)
    return tracked
  }
  const lose = (tracked: Tracked, timeMs: number): void => {
    if (!tracked.isLost) events.lost(tracked.connection, timeMs)
    tracked.isLost = true
  }
  const close = (key: string, { connection, caller, called }: Tracked): void => {
    connections.delete(key)
    ended.set(key, { [connection.caller]: caller.last, [connection.called]: called.last })
    events.closed(connection)
  }

  /** Delivers the new bytes of a segment, and of those that have waited for it. */
  const deliver = (tracked: Tracked, flow: Flow, segment: Segment): void => {
    const isCaller = flow === tracked.caller
    flow.waiting.push(segment)
    for (let found = true; found && flow.next !== undefined;) {
      found = false
      for (const [index, one] of flow.waiting.entries()) {
        const known = -distance(flow.next, one.sequence)
        if (known < 0) continue
        flow.waiting.splice(index, 1)
        found = true
        const bytes = one.payload.subarray(known)
        if (bytes.length > 0) {
          flow.next = (flow.next + bytes.length) >>> 0
          events.data(tracked.connection, isCaller, bytes, segment.timeMs)
        }
        if (one.isFin && !flow.hasEnded) {
          flow.hasEnded = true
          flow.next = (flow.next + 1) >>> 0
        }
        break
      }
    }
  }

  return (segment) => {
    const { from, to, timeMs, isSyn, isAck, isFin, isReset, payload, sequence } = segment
    const key = from < to ? `${from} ${to}` : `${to} ${from}`
    let tracked = connections.get(key)
    const next = (sequence + 1) >>> 0
    if (isSyn && !isAck) {
      const isRepeated = tracked?.connection.caller === from && tracked.caller.next === next
      if (isRepeated) return
      if (tracked !== undefined) close(key, tracked)
      tracked = open(key, from, to, next)
      return
    }
    if (tracked === undefined) {
      if (payload.length === 0 || isLate(key, segment)) return
      tracked = open(key, from, to, undefined)
    }
    const isCaller = from === tracked.connection.caller
    const [own, other] = isCaller ? [tracked.caller, tracked.called] : [tracked.called, tracked.caller]
    // An RST can have the sequence number 0.
    if (!isReset) own.last = sequence
    events.segment?.(tracked.connection, isCaller, timeMs)
    if (isSyn) own.next ??= next
    else if (!tracked.isLost && !isReset) {
      // The receiver has bytes that the capture lacks.
      const isMissing = isAck && (other.next === undefined || distance(other.next, segment.acknowledged) > 0)
      if (isMissing || segment.isCut || own.next === undefined || own.waiting.length > waitingMax) lose(tracked, timeMs)
      else if (payload.length > 0 || isFin) deliver(tracked, own, segment)
    }
    if (isReset || (tracked.caller.hasEnded && tracked.called.hasEnded)) close(key, tracked)
  }
}
