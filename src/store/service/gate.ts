/**
 * Withholds the output to a client while the server cannot guarantee its session. A client takes
 * each packet as the sign that it has its session for another two thirds of the timeout. So the
 * output needs a *lease*: within the last third of the timeout, a leader has renewed the session,
 * and has then confirmed that it still leads. No leader, old or new, can then expire the session
 * while the client believes in it.
 *
 * One confirmation covers all connections that need it. An active client never waits, because its
 * lease is extended when half of it is over.
 *
 * Between two roles the gate is shut, because the tree then contains transactions that may never be
 * committed. (Spec: SendPacket in module Leases.)
 */
import type { Connection } from "./connection.ts"

/** The output that waits for the gate. */
export type Withheld = { readonly frames: Uint8Array[]; bytes: number; hasAnswer: boolean }

export type GateOptions = {
  readonly elapsedMs: () => number
  /** Renews the session of a connection on this server, which sets `renewedAtMs`. */
  readonly renew: (connection: Connection) => void
  /**
   * Passes all renewals to the leader, and calls `done` after a confirmation that has begun later;
   * never if the role ends first.
   */
  readonly confirm: (done: () => void) => void
  /** Called when the amount of withheld output has changed. `totalBytes` is that of all connections. */
  readonly changed: (connection: Connection, totalBytes: number) => void
}

export type Gate = {
  /**
   * Tells the gate the time. The gate does not read the clock for each frame, because that would
   * take as long as a small request.
   */
  readonly setTime: (nowMs: number) => void
  /** Must be called when a request has renewed the session. */
  readonly heard: (connection: Connection) => void
  /** Sends a frame, now or later. `isAnswer` is false for a watch event. */
  readonly send: (connection: Connection, frame: Uint8Array, isAnswer: boolean) => void
  /**
   * Forgets a connection that is about to be closed. Output that ends with a refusal claims
   * nothing, so it needs no lease.
   */
  readonly forget: (connection: Connection, isRefused: boolean) => void
  readonly shut: () => void
  /** Opens the gate, because all transactions in the tree are committed. */
  readonly open: (connections: Iterable<Connection>) => void
}

/** The length of a connection's leases, in ms. */
export const leaseMsOf = ({ stats }: Connection): number => stats.timeoutMs / 3

/** Creates an open gate. */
export const gateOf = ({ elapsedMs, renew, confirm, changed }: GateOptions): Gate => {
  let isShut = false
  let nowMs = 0
  let totalBytes = 0
  /** The connections of the open confirmation, with the ends of the leases that it grants. */
  let confirming: Map<Connection, number> | undefined
  /** The connections for the next confirmation. */
  const waiting = new Set<Connection>()

  const release = (connection: Connection, isSent: boolean): void => {
    const { withheld } = connection
    if (withheld === undefined) return
    connection.withheld = undefined
    totalBytes -= withheld.bytes
    if (isSent) for (const frame of withheld.frames) connection.transport.send(frame)
    changed(connection, totalBytes)
  }

  const begin = (): void => {
    if (confirming !== undefined || waiting.size === 0) return
    const granted = new Map(
      Array.from(waiting, (connection) => [connection, connection.renewedAtMs + leaseMsOf(connection)]),
    )
    waiting.clear()
    confirming = granted
    confirm(() => {
      if (confirming !== granted) return
      confirming = undefined
      for (const [connection, endsAtMs] of granted)
        connection.leaseEndsAtMs = Math.max(connection.leaseEndsAtMs, endsAtMs)
      review(granted.keys())
    })
  }

  /**
   * Lists a connection for the next confirmation. A client that waits for an answer cannot get one
   * for its pings, so the answer renews its session, until the client must have given up. An event
   * does not, or it would keep the session of a dead client alive: it waits for the client's next
   * request.
   */
  const request = (connection: Connection): void => {
    if (isShut || confirming?.has(connection) === true) return
    const isOld = (share: number): boolean => nowMs >= connection.renewedAtMs + share * leaseMsOf(connection)
    const isAwaited =
      connection.withheld?.hasAnswer === true && nowMs < connection.heardAtMs + 2 * leaseMsOf(connection)
    if (isAwaited && isOld(0.5)) renew(connection)
    if (!isOld(1)) waiting.add(connection)
  }

  /** Sends the output of the connections that have a lease, and asks for one for the others. */
  const review = (connections: Iterable<Connection>): void => {
    nowMs = elapsedMs()
    for (const connection of connections)
      if (nowMs < connection.leaseEndsAtMs) release(connection, true)
      else if (connection.withheld !== undefined) request(connection)
    begin()
  }

  return {
    setTime: (atMs) => {
      nowMs = atMs
    },
    heard: (connection) => {
      nowMs = connection.renewedAtMs
      if (connection.leaseEndsAtMs - nowMs >= leaseMsOf(connection) / 2) return
      request(connection)
      begin()
    },
    send: (connection, frame, isAnswer) => {
      if (!isShut && connection.withheld === undefined && nowMs < connection.leaseEndsAtMs)
        return connection.transport.send(frame)
      if (connection.phase === "closed") return
      const withheld = (connection.withheld ??= { frames: [], bytes: 0, hasAnswer: false })
      withheld.frames.push(frame.slice())
      withheld.bytes += frame.length
      withheld.hasAnswer ||= isAnswer
      totalBytes += frame.length
      request(connection)
      changed(connection, totalBytes)
      begin()
    },
    forget: (connection, isRefused) => {
      waiting.delete(connection)
      confirming?.delete(connection)
      release(connection, isRefused && !isShut)
    },
    shut: () => {
      isShut = true
      confirming = undefined
      waiting.clear()
    },
    open: (connections) => {
      isShut = false
      review(connections)
    },
  }
}
