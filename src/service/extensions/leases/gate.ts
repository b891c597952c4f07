/**
 * Withholds the output to a client while the server cannot guarantee its session. A client takes
 * each packet as the sign that it has its session for another two thirds of the timeout. No leader
 * expires the session within a whole timeout after the beginning of the server's lease
 * (probing.ts). So output passes while the lease is younger than a third of the timeout.
 *
 * Between two roles the gate is shut, because the tree can then contain transactions that are
 * never committed. (Spec: SendPacket in module Leases.)
 */
import { freeBytes } from "../../../store/tree/pool.ts"
import type { Connection } from "../../connection.ts"
import { closeConnection, continueReading, pauseAll } from "../../connections.ts"
import type { Parts } from "../../parts.ts"
import { readTime, timeOfCall } from "../../time.ts"

export type GateParts = Pick<Parts, "settings" | "sizes" | "time" | "connections">

/** The output that waits for the gate. */
type Withheld = { readonly sinceMs: number; readonly frames: Uint8Array[]; bytes: number; hasAnswer: boolean }

/** The state of a connection at the gate. */
type Passage = {
  /** The age up to which the server's lease lets output pass; infinite if the session needs none. */
  leaseMs: number
  /** The number of unanswered checks of the session; see probing.ts. */
  openChecks: number
  /** True until the first check of a resumed session is answered. */
  isResuming: boolean
  withheld: Withheld | undefined
}

export type Gate = {
  readonly of: (connection: Connection) => Passage
  /** Sends a frame, now or later. `isAnswer` is false for a watch event. */
  readonly send: (connection: Connection, frame: Uint8Array, isAnswer: boolean) => void
  /** Sends the output that may pass now. Must be called after each answer to a probe. */
  readonly review: (checked?: Connection) => void
  /**
   * Forgets a connection that is about to be closed. Output that ends with a refusal claims
   * nothing, so it needs no lease.
   */
  readonly forget: (connection: Connection, isRefused: boolean) => void
  readonly shut: () => void
  /** Opens the gate, because all transactions in the tree are committed. */
  readonly open: () => void
  /** The size of the withheld output of all connections. */
  readonly withheldBytes: () => number
}

/**
 * Limits the withheld output, after that of a connection has changed to `bytes`. The server first
 * stops reading one connection, and then all. Events and queued reads can still add output, so a
 * connection with much of it is closed at last.
 */
const limitWithheld = (parts: GateParts, connection: Connection, bytes: number, totalBytes: number): void => {
  const { withheldBytesPaused, allWithheldBytesPaused } = parts.sizes
  const isLong = bytes >= withheldBytesPaused
  if (isLong) connection.pauses.add("output waits")
  else connection.pauses.delete("output waits")
  if (totalBytes > allWithheldBytesPaused) {
    if (!parts.connections.pauses.has("output waits")) pauseAll(parts.connections, "output waits")
  } else if (parts.connections.pauses.delete("output waits"))
    for (const one of parts.connections.all) continueReading(parts.connections, one)
  if (bytes === 0) return continueReading(parts.connections, connection)
  if (!isLong) return
  if (totalBytes > freeBytes(parts.settings.prepare.pool))
    closeConnection(parts.connections, connection, "too_much_withheld")
  else connection.transport.pause()
}

/** Creates an open gate. */
export const gateOf = (parts: GateParts, lease: { readonly beganAtMs: number }): Gate => {
  let isShut = false
  let totalBytes = 0
  /**
   * The connections with withheld output. Those that await a check are left out, or each of
   * thousands of moving clients would cause a visit of all others.
   */
  const waiting = new Set<Connection>()
  const passages = new WeakMap<Connection, Passage>()

  const of = (connection: Connection): Passage => {
    const known = passages.get(connection)
    if (known !== undefined) return known
    const passage = { leaseMs: Number.POSITIVE_INFINITY, openChecks: 0, isResuming: false, withheld: undefined }
    passages.set(connection, passage)
    return passage
  }

  const passes = ({ isResuming, openChecks, leaseMs }: Passage): boolean =>
    !isShut && !isResuming && openChecks === 0 && timeOfCall(parts.time) - lease.beganAtMs < leaseMs

  const release = (connection: Connection, isSent: boolean): void => {
    const passage = of(connection)
    const { withheld } = passage
    if (withheld === undefined) return
    waiting.delete(connection)
    passage.withheld = undefined
    totalBytes -= withheld.bytes
    if (isSent) for (const frame of withheld.frames) connection.transport.send(frame)
    limitWithheld(parts, connection, 0, totalBytes)
  }

  const review = (checked?: Connection): void => {
    readTime(parts.time)
    if (checked !== undefined && of(checked).withheld !== undefined) waiting.add(checked)
    for (const connection of waiting)
      if (passes(of(connection))) release(connection, true)
      else if (of(connection).openChecks > 0) waiting.delete(connection)
  }

  return {
    of,
    send: (connection, frame, isAnswer) => {
      const passage = of(connection)
      if (passage.withheld === undefined && passes(passage)) return connection.transport.send(frame)
      if (connection.phase === "closed" && !parts.connections.isInBacklog(connection)) return
      const withheld = (passage.withheld ??= { sinceMs: readTime(parts.time), frames: [], bytes: 0, hasAnswer: false })
      withheld.frames.push(frame.length > parts.sizes.keptFrameBytes ? frame : frame.slice())
      withheld.bytes += frame.length
      withheld.hasAnswer ||= isAnswer
      totalBytes += frame.length
      waiting.add(connection)
      limitWithheld(parts, connection, withheld.bytes, totalBytes)
    },
    review,
    forget: (connection, isRefused) => release(connection, isRefused && !isShut),
    shut: () => {
      isShut = true
    },
    open: () => {
      isShut = false
      review()
    },
    withheldBytes: () => totalBytes,
  }
}
