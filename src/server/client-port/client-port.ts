/**
 * The ports for clients: one without TLS, which can accept both, and one that requires TLS. They also stay open while the server has no
 * leader and serves no clients.
 * (Apache: NIOServerCnxnFactory, NettyServerCnxnFactory.)
 */
import type { X509Certificate } from "node:crypto"
import type { AddressInfo, Socket } from "node:net"
import type { TlsOptions } from "node:tls"
import * as Data from "effect/Data"
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import type { Network } from "../../platform/network.ts"
import type { Identity } from "../../request/prepare/access.ts"
import { type Address, formatAddress, isLoopback, isWildcard } from "../../wire/address.ts"
import { bindFailure } from "../../platform/bind-failure.ts"
import type { ClientPortSettings, TlsSettings } from "../config/service-settings.ts"
import { remoteOf } from "../../platform/host-addresses.ts"
import { type TimeSlices, timeSlicesOf } from "../../platform/time-slices.ts"
import { readSystem, type Services } from "../system/services.ts"
import type { Serving } from "./connection.ts"
import { clientConnections, type ConnectionsOptions, type Counters } from "./connections.ts"
import { type SecureArrivals, secureArrivals, type SecureOptions } from "./secure-arrivals.ts"
import { secureBuffers } from "./secure-buffers.ts"
import type { CheckClientNames } from "../tls/client-names.ts"
import type { Renewals } from "../tls/renewal.ts"
import type { RevocationCheck } from "../tls/revocation.ts"

/** The server cannot listen on a client port. */
export class ClientPortError extends Data.TaggedError("ClientPortError")<{
  readonly key: "clientPort" | "secureClientPort"
  readonly address: Address
  /** The system's error code, such as EADDRINUSE. */
  readonly code: string
  readonly wrong: string
  readonly right: string
}> {
  override get message(): string {
    return `${this.key}: ${this.wrong}; ${this.right}`
  }
}

const errorOf = (key: ClientPortError["key"], address: Address, error: NodeJS.ErrnoException): ClientPortError => {
  const code = error.code ?? error.message
  const [why, right] = bindFailure("client", code) ?? [error.message, "give an address this server can listen on"]
  const wrong = `cannot listen for clients on ${formatAddress(address)}: ${why} (${code})`
  return new ClientPortError({ key, address, code, wrong, right })
}

/**
 * The default backlog. It is high, because all clients of a failed server reconnect at once. The operating system may have a lower limit.
 */
const backlogMax = 65_535

type ListenerOptions = {
  readonly network: Network
  /** The configuration key of the port. */
  readonly key: ClientPortError["key"]
  /** Port 0 selects a free port. */
  readonly address: Address
  readonly settings: Pick<ClientPortSettings, "listenBacklog" | "keepAlive">
  /** True if Node.js must not read from a socket before it is passed to `accepted`. */
  readonly pauseOnConnect: boolean
  readonly accepted: (socket: Socket) => void
}

/** An open port. */
type Listener = {
  /** The address on which the port listens. */
  readonly address: Address
  /** Stops listening. Calls `closed` when all sockets that were passed to `accepted` are closed. */
  readonly close: (closed: () => void) => void
}

/** Listens until `close` is called. If the effect is interrupted, the port is closed. */
const listen = ({
  network,
  key,
  address,
  settings: { listenBacklog, keepAlive },
  pauseOnConnect,
  accepted,
}: ListenerOptions): Effect.Effect<Listener, ClientPortError> =>
  Effect.callback<Listener, ClientPortError>((resume) => {
    const server = network.createServer({ pauseOnConnect, allowHalfOpen: true, noDelay: true, keepAlive })
    const close = (closed: () => void): void => void server.close(() => closed())
    const failed = (cause: NodeJS.ErrnoException): void => resume(Effect.fail(errorOf(key, address, cause)))
    server.once("error", failed)
    server.on("connection", accepted)
    const { host, port } = address
    // Without a host, Node listens on every IPv4 and IPv6 address, as Java does for 0.0.0.0.
    const backlog = listenBacklog > 0 ? listenBacklog : backlogMax
    server.listen({ port, backlog, ...(isWildcard(host) ? {} : { host }) }, () => {
      server.off("error", failed)
      // Ignores errors when the system cannot accept a connection, for example because too many files are open. The client connects again.
      server.on("error", () => undefined)
      const bound = server.address() as AddressInfo
      // A name can stand for a loopback address, which limits who can connect.
      resume(Effect.succeed({ address: { host: isLoopback(bound.address) ? bound.address : host, port: bound.port }, close }))
    })
    return Effect.callback<void>((closed) => close(() => closed(Effect.void)))
  })

/**
 * The buffer into which all connections without TLS are read. Node.js supports this only for outgoing connections (`onread` of net.connect).
 * For accepted connections, it allocates a buffer for each read, which takes about a third of the time of a small request. So `adopt` moves
 * the connection's handle from Node's socket to a new socket that uses this buffer.
 */
const readBuffer = new Uint8Array(65_536)

/** Its beginnings, by the power of two of their length. The service keeps its reader while the array stays the same. */
const readBuffers = Array.from({ length: 17 }, (_, power) => readBuffer.subarray(0, 2 ** power))

/** The private field in which Node.js stores the handle of a connection. */
type WithHandle = { _handle: object | null }

/**
 * Moves a connection to a new socket, and returns this socket. Must be called before any data is read from `accepted`. `receive` is called
 * with the shared buffer and the number of received bytes, and may use the buffer only during the call. `bytesMax` limits the
 * next read; its argument is true if the last one has filled its buffer. If this version of Node.js stores
 * the handle elsewhere, the connection stays on its socket.
 */
export const adopt = (
  accepted: Socket,
  receive: (bytes: Uint8Array, count: number) => void,
  network: Network,
  bytesMax = (_hasMore: boolean): number => readBuffer.length,
): Socket => {
  const withHandle = accepted as unknown as WithHandle
  const handle = withHandle._handle
  if (handle === null || typeof handle !== "object") return receiveData(accepted, receive).resume()
  withHandle._handle = null
  // The listening server then no longer counts the old socket as open. The connection stays open, because the old socket has no handle any
  // more.
  accepted.destroy()
  let hasMore = false
  const onread = {
    buffer: () => readBuffers[31 - Math.clz32(bytesMax(hasMore))] ?? readBuffer,
    callback: (count: number, bytes: Uint8Array): boolean => {
      hasMore = count === bytes.length
      receive(bytes, count)
      return true
    },
  }
  return network.newSocket({ handle, onread, allowHalfOpen: true })
}

/** Calls `receive` for the data of a socket, with a new buffer each time. */
const receiveData = (socket: Socket, receive: (bytes: Uint8Array, count: number) => void): Socket =>
  // Converts the Buffer to a Uint8Array, because the service copies parts of requests with `slice`. For a Buffer, `slice` does not copy the
  // data.
  socket.on("data", ({ buffer, byteOffset, length }: Buffer) => receive(new Uint8Array(buffer, byteOffset, length), length))

/** Settings for connections with TLS. */
export type Security = {
  readonly tls: TlsOptions
  /** Reports new keys and certificates. */
  readonly renewals?: Renewals | undefined
  readonly settings: Pick<TlsSettings, "detectionTimeoutMs">
  /** Checks that the certificates of clients are not revoked; null without a check. */
  readonly checkRevocation?: RevocationCheck | null
  /** Checks the names in the certificates of clients; null if any name is accepted. */
  readonly checkNames?: CheckClientNames | null
  /** Returns the identities of a client with this verified certificate. */
  readonly identify: (certificate: X509Certificate) => readonly Identity[]
}

export type ClientPortOptions = Pick<ConnectionsOptions, "refused" | "pool" | "outstandingMax"> & {
  readonly settings: ClientPortSettings
  /** Null if no port accepts TLS. */
  readonly security: Security | null
  readonly serving: Serving
  /** The time limit for sending the last answers when a connection is closed. */
  readonly flushTimeoutMs?: number
  /** Shares the processing time between all clients. */
  readonly slices?: TimeSlices
}

export type ClientPort = {
  /** The addresses on which the ports listen; null for a port that is not open. */
  readonly plain: Address | null
  readonly secure: Address | null
  /** The counters of both ports. The ports continue to update this object. */
  readonly counters: Counters
}

const defaults = { flushTimeoutMs: 5000 }

/**
 * Opens the ports until the scope closes. When the scope closes, clients still receive their last answers, if that takes no longer than
 * `flushTimeoutMs`.
 */
export const open = Effect.fnUntraced(function* ({
  settings,
  security,
  serving,
  ...others
}: ClientPortOptions): Effect.fn.Return<ClientPort, ClientPortError, Services | Scope.Scope> {
  const system = yield* readSystem
  // The service reads the clock for each request, so the last reading is recent.
  const slices = others.slices ?? timeSlicesOf({ clock: system.clock, lastReading: system.clock.lastReading })
  const connections = clientConnections({
    system,
    settings,
    serving,
    ...defaults,
    ...others,
    slices,
  })
  const { admit, keep, begin, refuse, counters } = connections

  const takePlain = (accepted: Socket): void => {
    const remote = admit(accepted)
    if (remote === undefined) return
    const socket = adopt(
      accepted,
      (bytes, count) => connection.receive(bytes, count),
      system.network,
      (hasMore): number => (hasMore ? connection.wantedBytes() : connections.firstReadBytes()),
    )
    keep(socket, remote)
    const connection = begin(socket, remote, [])
  }

  const limitBuffers = secureBuffers()

  /** Handles the connections of a port that accepts TLS. `plain` serves clients without TLS; null if the port requires TLS. */
  const arrivalsOf = (plain: SecureOptions["plain"]): SecureArrivals | null =>
    security === null
      ? null
      : secureArrivals({
          system,
          tls: security.tls,
          renewals: security.renewals,
          checkRevocation: security.checkRevocation ?? null,
          checkNames: security.checkNames ?? null,
          handshakeTimeoutMs: settings.sessionlessTimeoutMs,
          detectionTimeoutMs: security.settings.detectionTimeoutMs,
          secured: (socket, certificate, accepted) => {
            limitBuffers(socket)
            const identities = certificate === undefined ? [] : security.identify(certificate)
            const connection = begin(socket, remoteOf(socket), identities, accepted)
            receiveData(socket, connection.receive)
          },
          plain,
          refuse,
          counters,
        })
  const requiringTls = arrivalsOf(null)
  const acceptingBoth = !settings.tlsOnPlainPort
    ? null
    : arrivalsOf((socket, first) => {
        const connection = begin(socket, remoteOf(socket), [])
        connection.receive(new Uint8Array(first), first.length)
        receiveData(socket, connection.receive)
      })

  const listeners: Listener[] = []
  yield* Effect.addFinalizer(() =>
    Effect.callback<void>((resume) => {
      // `listener.close` calls back only after all sockets that the listener has accepted are closed. So listeners and connections are
      // closed at the same time.
      let left = listeners.length + 1
      const closed = (): void => {
        left -= 1
        if (left === 0) resume(Effect.void)
      }
      for (const listener of listeners) listener.close(closed)
      requiringTls?.close()
      acceptingBoth?.close()
      connections.close(closed)
    }),
  )
  /** Opens a port. `arrivals` handles the connections of a port that accepts TLS; null for one without. */
  const listenAt = (
    key: ClientPortError["key"],
    address: Address | null,
    arrivals: SecureArrivals | null,
  ): Effect.Effect<Address | null, ClientPortError> => {
    if (address === null) return Effect.succeed(null)
    const takeAny = (accepted: Socket): void => {
      const remote = admit(accepted)
      if (remote === undefined) return
      keep(accepted, remote)
      arrivals?.arrived(accepted)
    }
    const accepted = arrivals === null ? takePlain : takeAny
    return Effect.map(
      listen({ network: system.network, key, address, settings, pauseOnConnect: arrivals === null, accepted }),
      (listener) => {
        listeners.push(listener)
        return listener.address
      },
    )
  }
  const plain = yield* listenAt("clientPort", settings.plain, acceptingBoth)
  // Without keys, this port must stay closed, because it would serve clients without TLS.
  const secure = yield* listenAt("secureClientPort", requiringTls === null ? null : settings.secure, requiringTls)
  return { plain, secure, counters }
})
