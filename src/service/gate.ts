/**
 * Withholds the output to a client while the server cannot stand for it. A client takes each packet as the sign that it has its session for
 * another two thirds of the timeout. So the output needs a *lease*: within the last third of the timeout, a leader has renewed the session, and
 * has then confirmed that it still leads. No leader, old or new, can then expire the session while the client believes in it.
 *
 * One confirmation covers all connections that need it. An active client never waits, because its lease is extended when half of it is over.
 *
 * Between two roles the gate is shut, because the tree then contains transactions that may never be committed.
 */
import type { Connection } from "./connection.ts"

/** The output that waits for the gate. */
export type Withheld = { readonly frames: Uint8Array[]; bytes: number; hasAnswer: boolean }

export type GateOptions = {
  readonly elapsedMs: () => number
  /** Renews these sessions on the leader, and calls `done` after a confirmation that has begun later; never if the role ends first. */
  readonly confirm: (renewed: readonly Connection[], done: () => void) => void
  /** Called when the amount of withheld output has changed. `totalBytes` is that of all connections. */
  readonly changed: (connection: Connection, totalBytes: number) => void
}

export type Gate = {
  /** Tells the gate the time. Reading the clock for each frame would take as long as a small request. */
  readonly setTime: (nowMs: number) => void
  /** Notes a request, which may extend the lease. */
  readonly heard: (connection: Connection, nowMs: number) => void
  /** Sends a frame, now or later. `isAnswer` is false for a watch event. */
  readonly send: (connection: Connection, frame: Uint8Array, isAnswer: boolean) => void
  /** Forgets a connection that is about to be closed. Output that ends with a refusal claims nothing, so it needs no lease. */
  readonly forget: (connection: Connection, isRefused: boolean) => void
  readonly shut: () => void
  /** Opens the gate, because all transactions in the tree are committed. */
  readonly open: (connections: Iterable<Connection>) => void
}

/** The length of a connection's leases, in ms. */
export const leaseMsOf = ({ stats }: Connection): number => stats.timeoutMs / 3

export const gateOf = ({ elapsedMs, confirm, changed }: GateOptions): Gate => {
  let isShut = false
  let nowMs = 0
  let totalBytes = 0
  /** The connections of the open confirmation, with true for those whose sessions it renews. */
  let confirming: Map<Connection, boolean> | undefined
  /** The connections for the next confirmation, with true for those whose clients have shown that they are alive. */
  let waiting = new Map<Connection, boolean>()

  const release = (connection: Connection, isSent: boolean): void => {
    const { withheld } = connection
    if (withheld === undefined) return
    connection.withheld = undefined
    totalBytes -= withheld.bytes
    if (isSent) for (const frame of withheld.frames) connection.transport.send(frame)
    changed(connection, totalBytes)
  }

  const confirmed = (connections: ReadonlyMap<Connection, boolean>, beganAtMs: number): void => {
    nowMs = elapsedMs()
    for (const [connection, isRenewed] of connections) {
      const endsAtMs = beganAtMs + leaseMsOf(connection)
      if (isRenewed) connection.leaseEndsAtMs = Math.max(connection.leaseEndsAtMs, endsAtMs)
      const { withheld } = connection
      if (withheld === undefined) continue
      // Events renew no session, or they would keep that of a dead client alive. They only wait for the contact with a quorum.
      if (nowMs < (withheld.hasAnswer ? connection.leaseEndsAtMs : endsAtMs)) release(connection, true)
      else waiting.set(connection, withheld.hasAnswer || waiting.get(connection) === true)
    }
    confirming = undefined
    if (waiting.size > 0) begin()
  }

  const begin = (): void => {
    const connections = waiting
    const beganAtMs = elapsedMs()
    confirming = connections
    waiting = new Map()
    const renewed = Array.from(connections).flatMap(([connection, isRenewed]) => (isRenewed ? [connection] : []))
    confirm(renewed, () => (confirming === connections ? confirmed(connections, beganAtMs) : undefined))
  }

  const needConfirmation = (connection: Connection, isRenewed: boolean): void => {
    if (isShut || confirming?.get(connection) === true || (!isRenewed && confirming?.has(connection) === true)) return
    waiting.set(connection, isRenewed || waiting.get(connection) === true)
    if (confirming === undefined) begin()
  }

  return {
    setTime: (atMs) => {
      nowMs = atMs
    },
    heard: (connection, atMs) => {
      nowMs = atMs
      if (connection.leaseEndsAtMs - atMs < leaseMsOf(connection) / 2) needConfirmation(connection, true)
    },
    send: (connection, frame, isAnswer) => {
      if (!isShut && connection.withheld === undefined && nowMs < connection.leaseEndsAtMs) return connection.transport.send(frame)
      if (connection.phase === "closed") return
      const withheld = (connection.withheld ??= { frames: [], bytes: 0, hasAnswer: false })
      withheld.frames.push(frame.slice())
      withheld.bytes += frame.length
      withheld.hasAnswer ||= isAnswer
      totalBytes += frame.length
      needConfirmation(connection, isAnswer)
      changed(connection, totalBytes)
    },
    forget: (connection, isRefused) => {
      waiting.delete(connection)
      confirming?.delete(connection)
      release(connection, isRefused && !isShut)
    },
    shut: () => {
      isShut = true
      confirming = undefined
      waiting = new Map()
    },
    open: (connections) => {
      isShut = false
      nowMs = elapsedMs()
      for (const connection of connections)
        if (nowMs < connection.leaseEndsAtMs) release(connection, true)
        else if (connection.withheld !== undefined) needConfirmation(connection, connection.withheld.hasAnswer)
    },
  }
}
