/** Tracks and counts all client connections until they are completely closed. */
import type { Socket } from "node:net"
import type { Identity } from "../../request/prepare/access.ts"
import type { ClientPortSettings } from "../config/service-settings.ts"
import { type Remote, remoteOf } from "../../platform/host-addresses.ts"
import type { TimeSlices } from "../../platform/time-slices.ts"
import { admissionOf, measureRoom, review, reviewMs, usedBytes } from "../../service/admission.ts"
import { clientRefusal, type Pool, roomBytes } from "../../store/tree/pool.ts"
import type { System } from "../system/system.ts"
import { type Connection, connectionOver, type Serving } from "./connection.ts"
import { connectionCountsOf, deadlinesOf } from "./limits.ts"
import { sharedOutgoing } from "./write-buffer.ts"

/** The reasons for which the port closes a connection. The service has reasons and counters of its own. */
export type Reason =
  /** The limit for connections from this address (`maxClientCnxns`) is reached. */
  | "too_many_from_address"
  /** The limit for all connections (`maxCnxns`) is reached, or the memory pool is full. */
  | "too_many"
  /** The client has sent a request while the server does not serve clients. */
  | "not_serving"
  /** The length of a request is negative or exceeds the limit. */
  | "frame_length"
  /** The client has not created a session within the time limit. */
  | "no_session_in_time"
  /**
   * The client has stopped sending or reading while others need its memory, or does not keep up with its events. Or it has stopped
   * reading a long answer to a four-letter word.
   */
  | "too_slow"
  | "tls_handshake"
  /** The client's certificate is not trusted. */
  | "certificate"
  /** The client's certificate is for another address or host name. */
  | "certificate_name"

export type Counters = {
  /** All incoming connections. */
  accepted: number
  /** The connections whose TLS handshake is incomplete. */
  handshakes: number
  /** The connections that the port has closed, by reason. */
  readonly closed: Record<Reason, number>
}

/** Counters that start at zero. */
export const newCounters = (): Counters => ({
  accepted: 0,
  handshakes: 0,
  closed: {
    too_many_from_address: 0,
    too_many: 0,
    not_serving: 0,
    frame_length: 0,
    no_session_in_time: 0,
    too_slow: 0,
    tls_handshake: 0,
    certificate: 0,
    certificate_name: 0,
  },
})

export type ConnectionsOptions = {
  readonly system: System
  readonly settings: ClientPortSettings
  readonly serving: Serving
  /** Called each time the port or the service closes a connection. `why` contains details, and may be empty. `session` is 0 if it is unknown. */
  readonly refused: (address: string, reason: string, why: string, session: bigint) => void
  readonly pool: Pool
  /** The limit for the number of unanswered requests (globalOutstandingLimit). */
  readonly outstandingMax: number
  /** The time limit for sending the last answers when a connection is closed. */
  readonly flushTimeoutMs: number
  /** Shares the processing time between all clients. */
  readonly slices: TimeSlices
}

type Connections = {
  readonly counters: Counters
  /** The most bytes that the first read of new data should take. All connections can get data at once, which may have to wait. */
  readonly firstReadBytes: () => number
  /** Counts a new connection, and returns the client's address. If a limit is reached, closes the connection and returns undefined. */
  readonly admit: (socket: Socket) => Remote | undefined
  /** Tracks an admitted connection until its socket is closed. */
  readonly keep: (socket: Socket, remote: Remote) => void
  /** Starts to serve the client. `kept` is the socket that was passed to `keep`, which differs from `socket` for a client with TLS. */
  readonly begin: (socket: Socket, remote: Remote, identities: readonly Identity[], kept?: Socket) => Connection
  /** Closes a connection that is not served yet. */
  readonly refuse: (socket: Socket, reason: Reason, why: string) => void
  /** Closes all connections after their last answers. Calls `closed` when the last one is closed. */
  readonly close: (closed: () => void) => void
}

/** The time limit for a client to close its side after the server has closed the connection, in ms. */
const lingerTimeoutMs = 1000

/** The measured memory of an idle connection with its socket, the part of it on the JavaScript heap, and the further memory for TLS, whose buffers stay after a long answer. */
const connectionBytes = 9 * 1024
const connectionHeapBytes = 8 * 1024
const tlsBytes = 55 * 1024

/** This many connections without a session are accepted beyond the pool, so that probes get their answers. */
const probesMax = 64

/** Creates a tracker without connections. */
export const clientConnections = ({
  system,
  settings,
  serving,
  refused,
  pool,
  outstandingMax,
  flushTimeoutMs,
  slices,
}: ConnectionsOptions): Connections => {
  const { clock, sizes } = system
  const counters = newCounters()
  const counts = connectionCountsOf(settings)
  const outgoing = sharedOutgoing(sizes)
  let reviewing: NodeJS.Timeout | undefined
  const admission = admissionOf({
    sizes: sizes.store.service,
    outstandingMax,
    outstandingBytesMax: sizes.outstandingBytesMax,
    readAheadBytesMax: sizes.waitingRequestBytesMax,
    smallOutputBytesMax: 4 * sizes.largeAnswerBytes,
    roomBytes: () => Math.min(roomBytes(pool), sizes.roomBytesMax),
    nowMs: clock.lastReading,
    planReview: () => {
      reviewing = clock.setTimeout(() => review(admission), reviewMs)
    },
  })
  /** The open sockets. Each has a function that removes its connection from `counts`. */
  const sockets = new Map<Socket, () => void>()
  const served = new Set<Connection>()
  /** The number of connections with TLS. */
  let secured = 0
  let emptied = (): void => undefined
  pool.lasting.connections = () => sockets.size * connectionBytes + (secured + counters.handshakes) * tlsBytes
  pool.onHeap.connections = () => sockets.size * connectionHeapBytes
  pool.transit.clients = () => usedBytes(admission)

  const destroy = (socket: Socket): void => void socket.destroy()
  const flushing = deadlinesOf(flushTimeoutMs, destroy, clock)
  const lingering = deadlinesOf(lingerTimeoutMs, destroy, clock)
  const sessionless = deadlinesOf<Connection>(settings.sessionlessTimeoutMs, (connection) => connection.close("no_session_in_time"), clock)

  const count = (address: string, reason: Reason, why: string): void => {
    counters.closed[reason] += 1
    refused(address, reason, why, 0n)
  }

  return {
    counters,
    firstReadBytes: () => (sockets.size * sizes.waitingRequestBytesMax < admission.roomBytes ? 4 : 1) * sizes.store.service.smallWriteBytes,
    admit: (socket) => {
      // Node.js accepts only one connection in each turn, and thousands can wait behind this one.
      slices.shortenTurn()
      counters.accepted += 1
      measureRoom(admission)
      const remote = remoteOf(socket)
      const { address } = remote
      const lack = sessionless.size() + counters.handshakes < probesMax ? undefined : clientRefusal(pool, "probe")
      // A connection without a remote address has already ended.
      const reason = address === "" ? undefined : lack === undefined ? counts.enter(address) : "too_many"
      if (address !== "" && reason === undefined) return remote
      socket.destroy()
      if (reason !== undefined) count(address, reason, lack ?? "")
    },
    keep: (socket, { address }) => {
      let isCounted = true
      const leave = (): void => {
        if (isCounted) counts.leave(address)
        isCounted = false
      }
      sockets.set(socket, leave)
      socket.once("close", () => {
        sockets.delete(socket)
        leave()
        if (sockets.size === 0) emptied()
      })
    },
    begin: (socket, { address, port }, identities, kept = socket) => {
      const connection = connectionOver({
        system,
        socket,
        address,
        port,
        identities: [{ scheme: "ip", id: address }, ...identities],
        serving,
        frameBytesMax: settings.frameBytesMax,
        outgoing,
        slices,
        admission,
        answered: () => sessionless.remove(connection),
        closed: (reason, why = "", ofService) => {
          served.delete(connection)
          sessionless.remove(connection)
          flushing.add(socket)
          // Removes the connection from the counts now, not when the socket is closed, because the client may reconnect as soon as it sees
          // the end.
          sockets.get(kept)?.()
          if (reason !== undefined) count(address, reason, why)
          else if (ofService !== undefined) refused(address, ofService.reason, why, ofService.session)
        },
      })
      served.add(connection)
      secured += Number(kept !== socket)
      sessionless.add(connection)
      socket.once("finish", () => {
        flushing.remove(socket)
        lingering.add(socket)
      })
      socket.once("close", () => {
        flushing.remove(socket)
        lingering.remove(socket)
        secured -= Number(kept !== socket)
      })
      return connection
    },
    refuse: (socket, reason, why) => {
      // Read now, because a closed socket has no address.
      const { address } = remoteOf(socket)
      socket.destroy()
      count(address, reason, why)
    },
    close: (closed) => {
      const done = (): void => {
        for (const deadlines of [flushing, lingering, sessionless]) deadlines.stop()
        clock.clearTimeout(reviewing)
        closed()
      }
      if (sockets.size === 0) return done()
      emptied = done
      for (const connection of served) connection.close()
    },
  }
}
