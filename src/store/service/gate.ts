/**
 * Withholds the output to a client while the server cannot guarantee its session. A client takes
 * each packet as the sign that it has its session for another two thirds of the timeout. No leader
 * expires the session within a whole timeout after the beginning of the server's lease
 * (leases.ts). So output passes while the lease is younger than a third of the timeout.
 *
 * During a hold the gate is shut, because the tree can then contain transactions that are never
 * committed. (Spec: SendPacket in module Leases.)
 */
import type { Connection } from "./connection.ts"

/** The output that waits for the gate. */
export type Withheld = { readonly sinceMs: number; readonly frames: Uint8Array[]; bytes: number; hasAnswer: boolean }

export type GateOptions = {
  readonly elapsedMs: () => number
  readonly lease: { readonly beganAtMs: number }
  /** Called when the amount of a connection's withheld output has changed. */
  readonly changed: (connection: Connection) => void
}

export type Gate = {
  /**
   * Tells the gate the time. The gate does not read the clock for each frame, because that would
   * take as long as a small request.
   */
  readonly setTime: (nowMs: number) => void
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

/** Creates an open gate. */
export const gateOf = ({ elapsedMs, lease, changed }: GateOptions): Gate => {
  let isShut = false
  let nowMs = 0
  let totalBytes = 0
  /**
   * The connections with withheld output. Those that await a check are left out, or each of
   * thousands of moving clients would cause a visit of all others.
   */
  const waiting = new Set<Connection>()

  const passes = ({ isResuming, openChecks, leaseMs }: Connection): boolean =>
    !isShut && !isResuming && openChecks === 0 && nowMs - lease.beganAtMs < leaseMs

  const release = (connection: Connection, isSent: boolean): void => {
    const { withheld } = connection
    if (withheld === undefined) return
    waiting.delete(connection)
    connection.withheld = undefined
    totalBytes -= withheld.bytes
    if (isSent) for (const frame of withheld.frames) connection.transport.send(frame)
    changed(connection)
  }

  const review = (checked?: Connection): void => {
    nowMs = elapsedMs()
    if (checked?.withheld !== undefined) waiting.add(checked)
    for (const connection of waiting)
      if (passes(connection)) release(connection, true)
      else if (connection.openChecks > 0) waiting.delete(connection)
  }

  return {
    setTime: (atMs) => {
      nowMs = atMs
    },
    send: (connection, frame, isAnswer) => {
      if (connection.withheld === undefined && passes(connection)) return connection.transport.send(frame)
      if (connection.phase === "closed") return
      const withheld = (connection.withheld ??= { sinceMs: elapsedMs(), frames: [], bytes: 0, hasAnswer: false })
      withheld.frames.push(frame.slice())
      withheld.bytes += frame.length
      withheld.hasAnswer ||= isAnswer
      totalBytes += frame.length
      waiting.add(connection)
      changed(connection)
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
