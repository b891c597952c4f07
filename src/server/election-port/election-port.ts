/** The election port of one server: exchanges notifications with other servers. (Apache: QuorumCnxManager. Spec: module Links.) */
import type { Socket } from "node:net"
import * as Data from "effect/Data"
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { assert } from "../../base/assert.ts"
import type { ServerId } from "../../base/ensemble.ts"
import { bindFailure } from "../../platform/bind-failure.ts"
import { type TimeSlices, timeSlicesOf } from "../../platform/time-slices.ts"
import type { Heartbeat, Origin } from "../../protocol/extensions/messages.ts"
import type { Notification } from "../../protocol/zookeeper/election/notification.ts"
import { type Address, formatAddress } from "../../wire/address.ts"
import type { PeerSecurity } from "../peer-security/peer-security.ts"
import { readSystem, type Services } from "../system/services.ts"
import type { System } from "../system/system.ts"
import { callers } from "./callers.ts"
import { type Connection, connectionOver } from "./connection.ts"
import { type Counters, type ElectionPortEvent, newCounters, type Rejection } from "./events.ts"
import { listenerOf } from "./listener.ts"
import { peersOf } from "./peers.ts"

export type Settings = {
  readonly system: System
  /** True if the server listens on all addresses of the machine (`quorumListenOnAllIPs`). */
  readonly listenOnAllAddresses: boolean
  /** The number of attempts to listen on the port; 0 for no limit (`electionPortBindRetry`). */
  readonly bindAttempts: number
  /** The pause between two attempts to listen on the port. */
  readonly bindPauseMs: number
  /**
   * The time limit for connecting to a server, for all its addresses together (`cnxTimeout`). Also the time after which a connection is
   * closed if the other server does not answer notifications.
   */
  readonly connectTimeoutMs: number
  /** The time limit for the handshake of an incoming connection (`quorumCnxnTimeoutMs`, or else tickTime times syncLimit). */
  readonly handshakeTimeoutMs: number
  /** True if TCP checks idle connections (`tcpKeepAlive`). */
  readonly keepAlive: boolean
  /** Limit for connections with an incomplete handshake. Above it, the oldest one is closed. */
  readonly handshakesMax: number
  /** Limit for connected servers that are not members, such as observers that are not in the configuration. */
  readonly nonMembersMax: number
  /** TLS between servers; null without TLS. */
  readonly security: PeerSecurity | null
}

/**
 * The defaults. They are the same as in ZooKeeper, for all settings that ZooKeeper also has. `handshakeTimeoutMs` is 5 ticks of 2 seconds.
 */
export const defaultSettings: Omit<Settings, "system"> = {
  listenOnAllAddresses: false,
  bindAttempts: 3,
  bindPauseMs: 1000,
  connectTimeoutMs: 5000,
  handshakeTimeoutMs: 10_000,
  keepAlive: false,
  handshakesMax: 128,
  nonMembersMax: 64,
  security: null,
}

/** The open sockets of a port, which end with it. A socket leaves the set when it is closed. */
type Sockets = {
  readonly add: (socket: Socket) => void
  /** Closes all sockets. Calls `closed` when the last one is closed. */
  readonly close: (closed: () => void) => void
}

/** Creates an empty set. */
const socketSet = (): Sockets => {
  const open = new Set<Socket>()
  let emptied = (): void => undefined
  return {
    add: (socket) => {
      open.add(socket)
      socket.once("close", () => {
        open.delete(socket)
        if (open.size === 0) emptied()
      })
    },
    close: (closed) => {
      if (open.size === 0) return closed()
      emptied = closed
      for (const socket of open) socket.destroy()
    },
  }
}

/**
 * An attempt to listen on the election port has failed. `listen` fails with this error only after the last attempt. (Apache exits with code
 * 14.)
 */
export class ElectionPortError extends Data.TaggedError("ElectionPortError")<{
  readonly serverId: ServerId
  /** The configuration key of the address. */
  readonly key: string
  readonly host: string
  readonly port: number
  /** The system's error code, such as EADDRINUSE. */
  readonly code: string
  readonly wrong: string
  readonly right: string
}> {
  override get message(): string {
    return `${this.key}: ${this.wrong}; ${this.right}`
  }
}

const errorOf = (self: ServerId, own: Address, { listenOnAllAddresses }: Settings, error: NodeJS.ErrnoException): ElectionPortError => {
  const code = error.code ?? error.message
  const [why, right] = bindFailure("election", code) ?? [error.message, "give an election address this server can listen on"]
  const where = listenOnAllAddresses ? `*:${own.port}` : formatAddress(own)
  const wrong = `cannot listen on the election port ${where}: ${why} (${code})`
  return new ElectionPortError({ serverId: self, key: `server.${self}`, ...own, code, wrong, right })
}

/** A server with its election address. */
type Elector = { readonly id: ServerId; readonly host: string; readonly electionPort: number }

/** The origin for this server's notifications, and the test for those of others. */
export type Origins = { readonly own: () => Origin; readonly isForeign: (origin: Origin | undefined) => boolean }

export type ElectionPortOptions = {
  readonly self: ServerId
  /** All servers of the configuration, including this one. */
  readonly members: readonly Elector[]
  /** The address at which other servers call a server. Calls try it before the one in `members`. */
  readonly reportedAddress?: (id: ServerId) => Address | undefined
  /**
   * Called for each notification. It must not throw, and must limit the memory for what it stores. (Apache keeps 100 messages and drops the
   * oldest.) The sender may be an observer that is not in the configuration.
   */
  readonly onNotification: (from: ServerId, notification: Notification, origin: Origin | undefined) => void
  /** Without this, notifications have no origin, like those of Apache's servers. */
  readonly origins?: Origins
  /** Called for each heartbeat. Without it, the port announces none, and refuses them. */
  readonly onHeartbeat?: ((from: ServerId, heartbeat: Heartbeat) => void) | undefined
  readonly onEvent?: (event: ElectionPortEvent) => void
  readonly settings?: Partial<Omit<Settings, "system">>
  /** Shares the processing time between all connections. */
  readonly slices?: TimeSlices
}

export type ElectionPort = {
  /** The address on which the port listens. */
  readonly address: Address
  /**
   * Sends a notification to another server. Connects to that server if it is not connected. A newer notification replaces one
   * that still waits to be sent. Notifications to servers that are not members are dropped unless these are connected or being called.
   */
  readonly send: (to: ServerId, notification: Notification) => void
  /**
   * Sends a heartbeat if the other server has announced them on the present connection. That server sends its own at least every few seconds, so
   * a connection that stays silent is closed.
   */
  readonly sendHeartbeat: (to: ServerId, heartbeat: Heartbeat) => void
  /**
   * Sends the last heartbeat of each connection again, as a sign of life. It can be called in the middle of any step: it writes at once,
   * and reports no event.
   */
  readonly repeatHeartbeats: () => void
  /** The connected servers. */
  readonly connected: () => readonly ServerId[]
  /** The result of the last attempt to connect to a server, with its host and address; undefined if it has sent a message since. */
  readonly obstacle: (id: ServerId) => string | undefined
  /** The IP address of a connected server. */
  readonly hostOf: (id: ServerId) => string | undefined
  /** Connects to a member, or to a server with a reported address, unless it is connected. The last notification is sent again on the new connection. */
  readonly call: (id: ServerId) => void
  /**
   * Must be called when this server has led or followed in an established epoch, and looks for a leader again. The others had no reason to
   * answer the last notification of the earlier election, so the wait for their answers starts again. After a role without an established
   * epoch, the wait continues: otherwise, a server that follows a wrong leader every second would never notice a silent connection.
   */
  readonly lookingAgain: () => void
  /**
   * Must be called when an epoch is established. The votes that have founded the ensemble are no longer sent on new connections, because a
   * server that has lost its files would take the ensemble for a new one. `standing` is the present vote of this server.
   */
  readonly established: (standing: Notification) => void
  /** Replaces the members. The port continues to listen on the same address. */
  readonly configure: (members: readonly Elector[]) => void
  /** Replaces the further addresses at which the port listens, as far as this machine has them. */
  readonly listenAlsoAt: (addresses: readonly Address[]) => void
  /** Live counters. */
  readonly counters: Counters
}

const addressesOf = (members: readonly Elector[]): ReadonlyMap<ServerId, Address> =>
  new Map(members.map(({ id, host, electionPort }): [ServerId, Address] => [id, { host, port: electionPort }]))

/**
 * Opens the election port. When the scope closes, all connections end. If invalid data arrives, the port closes the connection and counts
 * the reason. The data has no other effect.
 */
export const open = Effect.fnUntraced(function* ({
  self,
  members,
  onNotification,
  onHeartbeat,
  onEvent = () => undefined,
  settings: given = {},
  ...others
}: ElectionPortOptions): Effect.fn.Return<ElectionPort, ElectionPortError, Services | Scope.Scope> {
  const addresses = addressesOf(members)
  const own = addresses.get(self)
  assert(own !== undefined, "a server is a member of its own configuration")
  const settings: Settings = { ...defaultSettings, ...given, system: yield* readSystem }
  const { slices = timeSlicesOf({ clock: settings.system.clock }) } = others
  const counters = newCounters()
  const sockets = socketSet()
  let address = own
  let closing = false

  const reject = (connection: Connection, reason: Rejection, detail: string, peer?: ServerId): void => {
    connection.close()
    // Connections that end because the port closes are not counted as rejected.
    if (closing) return
    counters.rejected[reason] += 1
    onEvent({ _tag: "Rejected", reason, detail, remote: connection.remote, peer })
  }
  const peers = peersOf(addresses, {
    self,
    ownAddress: () => address,
    settings,
    slices,
    counters,
    origins: others.origins,
    reportedAddress: others.reportedAddress,
    onNotification,
    onHeartbeat,
    onEvent,
    reject,
    opened: sockets.add,
  })
  const readHandshake = callers({ settings, introduced: peers.introduced, reject })
  const secured = settings.security?.accept({
    handshakeTimeoutMs: settings.handshakeTimeoutMs,
    pendingMax: settings.handshakesMax,
    beginsWithLogin: false,
    accepted: (socket) => readHandshake(connectionOver(socket, slices)),
    refused: (remote, detail) => {
      if (closing) return
      counters.rejected.security += 1
      onEvent({ _tag: "Rejected", reason: "security", detail, remote, peer: undefined })
    },
  })
  const listener = listenerOf({
    own,
    settings,
    socketOptions: { noDelay: true, keepAlive: settings.keepAlive },
    errorOf: (cause) => errorOf(self, own, settings, cause),
    retrying: ({ message }) => onEvent({ _tag: "Retrying", why: message }),
    accepted: (socket) => {
      counters.accepted += 1
      sockets.add(socket)
      if (secured === undefined) readHandshake(connectionOver(socket, slices))
      else secured.arrived(socket)
    },
    acceptFailed: () => {
      counters.acceptFailed += 1
    },
  })

  yield* Effect.addFinalizer(() =>
    Effect.callback<void>((resume) => {
      closing = true
      secured?.close()
      peers.close()
      // `listener.close` calls back only after all accepted connections have ended. So the sockets are closed now, and not only in its
      // callback.
      listener.close(() => sockets.close(() => resume(Effect.void)))
      sockets.close(() => undefined)
    }),
  )
  address = { host: own.host, port: yield* listener.listen }
  const { send, sendHeartbeat, repeatHeartbeats, connected, obstacle, hostOf, call, lookingAgain, established } = peers
  return {
    address,
    send,
    sendHeartbeat,
    repeatHeartbeats,
    connected,
    obstacle,
    hostOf,
    call,
    lookingAgain,
    established,
    configure: (now) => peers.configure(addressesOf(now)),
    listenAlsoAt: listener.listenAlsoAt,
    counters,
  }
})
