/** Tracks and counts all client connections until they are completely closed. */
import type { Socket } from "node:net"
import type { Identity } from "../../store/prepare/access.ts"
import type { ClientPortSettings } from "../config/service-settings.ts"
import { type Remote, remoteOf } from "../../platform/host-addresses.ts"
import type { TimeSlices } from "../../platform/time-slices.ts"
import { connectionBytes } from "../system/budget.ts"
import type { System } from "../system/system.ts"
import { type Connection, connectionOver, type Serving } from "./connection.ts"
import { admissionOf, deadlinesOf } from "./limits.ts"
import { requestMemoryOf } from "./request-memory.ts"
import { sharedOutgoing } from "./write-buffer.ts"

/** The reasons for which the port closes a connection. The service has reasons and counters of its own. */
export type Reason =
  /** The limit for connections from this address (`maxClientCnxns`) is reached. */
  | "too_many_from_address"
  /** The limit for all connections (`maxCnxns`, or that of the memory budget) is reached. */
  | "too_many"
  /** The client has sent a request while the server does not serve clients. */
  | "not_serving"
  /** The length of a request is negative or exceeds the limit. */
  | "frame_length"
  /** The client has not created a session within the time limit. */
  | "no_session_in_time"
  /**
   * The memory for all clients was exhausted, and this client used too much of it for unread answers or unprocessed requests. Or the client
   * stopped reading a long answer to a four-letter word.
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
  /** The memory of the connections, their unread answers and their incomplete requests, in bytes. */
  readonly memoryBytes: () => number
  /** The connections that the port has closed, by reason. */
  readonly closed: Record<Reason, number>
}

/** Counters that start at zero. */
export const newCounters = (memoryBytes = () => 0): Counters => ({
  memoryBytes,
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

type ConnectionsOptions = {
  readonly system: System
  readonly settings: ClientPortSettings
  readonly serving: Serving
  /** Called each time the port closes a connection for one of the reasons in `Reason`. `why` contains details, and may be empty. */
  readonly refused: (address: string, reason: string, why: string) => void
  /**
   * Limit for the unsent answers to all clients that read too slowly, in bytes. A separate limit of the same size applies to the incomplete
   * and waiting requests of all clients.
   */
  readonly behindBytesMax: () => number
  /** The number of connections for which the server has memory. */
  readonly affordable: () => number
  /** The time limit for sending the last answers when a connection is closed. */
  readonly flushTimeoutMs: number
  /** Shares the processing time between all clients. */
  readonly slices: TimeSlices
}

type Connections = {
  readonly counters: Counters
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

/** Creates a tracker without connections. */
export const clientConnections = ({
  system,
  settings,
  serving,
  refused,
  behindBytesMax,
  affordable,
  flushTimeoutMs,
  slices,
}: ConnectionsOptions): Connections => {
  const { clock, sizes } = system
  const counters = newCounters((): number => served.size * connectionBytes + outgoing.behindBytes + incoming.bytes())
  const admission = admissionOf(settings, affordable)
  const outgoing = sharedOutgoing(behindBytesMax, sizes)
  const incoming = requestMemoryOf(behindBytesMax, system)
  /** The open sockets. Each has a function that removes its connection from the counts in `admission`. */
  const sockets = new Map<Socket, () => void>()
  const served = new Set<Connection>()
  let emptied = (): void => undefined

  const destroy = (socket: Socket): void => void socket.destroy()
  const flushing = deadlinesOf(flushTimeoutMs, destroy, clock)
  const lingering = deadlinesOf(lingerTimeoutMs, destroy, clock)
  const sessionless = deadlinesOf<Connection>(settings.sessionlessTimeoutMs, (connection) => connection.close("no_session_in_time"), clock)

  const count = (address: string, reason: Reason, why: string): void => {
    counters.closed[reason] += 1
    refused(address, reason, why)
  }

  return {
    counters,
    admit: (socket) => {
      // Node.js accepts only one connection in each turn, and thousands can wait behind this one.
      slices.shortenTurn()
      counters.accepted += 1
      const remote = remoteOf(socket)
      const { address } = remote
      // A connection without a remote address has already ended.
      const reason = address === "" ? undefined : admission.enter(address)
      if (address !== "" && reason === undefined) return remote
      socket.destroy()
      if (reason !== undefined) count(address, reason, "")
    },
    keep: (socket, { address }) => {
      let isCounted = true
      const leave = (): void => {
        if (isCounted) admission.leave(address)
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
        incoming,
        answered: () => sessionless.remove(connection),
        closed: (reason, why = "", ofService) => {
          served.delete(connection)
          sessionless.remove(connection)
          flushing.add(socket)
          // Removes the connection from the counts now, not when the socket is closed, because the client may reconnect as soon as it sees
          // the end.
          sockets.get(kept)?.()
          if (reason !== undefined) count(address, reason, why)
          else if (why !== "") refused(address, ofService === "repeated_too_often" ? ofService : "authentication", why)
        },
      })
      served.add(connection)
      sessionless.add(connection)
      socket.once("finish", () => {
        flushing.remove(socket)
        lingering.add(socket)
      })
      socket.once("close", () => {
        flushing.remove(socket)
        lingering.remove(socket)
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
        closed()
      }
      if (sockets.size === 0) return done()
      emptied = done
      for (const connection of served) connection.close()
    },
  }
}
