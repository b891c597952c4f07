/**
 * A peer: another server with which the election port exchanges notifications. Only one connection to a peer is in use at a time, and at
 * most one notification waits to be sent. A newer notification replaces the waiting one. If none waits when a new connection opens, the
 * last notification is sent again. (Spec: module Links. Apache: QuorumCnxManager.SendWorker, RecvWorker.)
 *
 * Any caller can claim the id of a peer in its handshake. So a second connection is used only after a notification has arrived on it. A
 * peer that has really lost its first connection always sends a notification on the second one.
 *
 * A server with a smaller id only asks for a call. That call fails while the name service still has the former address of the smaller
 * server. So the request stays open, and becomes the connection if no call arrives. (Apache closes it at both ends.)
 */
import type { Socket } from "node:net"
import type { ServerId } from "../../base/ensemble.ts"
import type { TimeSlices } from "../../platform/time-slices.ts"
import { type Heartbeat, heartbeatVersion, type Origin } from "../../protocol/extensions/messages.ts"
import type { Notification } from "../../protocol/zookeeper/election/notification.ts"
import { type Address, formatAddress } from "../../wire/address.ts"
import type { Refused } from "../../wire/decoding.ts"
import { decodeHeartbeat, isHeartbeat } from "../../wire/heartbeat.ts"
import { decodeNotification, takeFrame } from "../../wire/notification.ts"
import { originIn } from "../../wire/origin.ts"
import { callsOf } from "./calls.ts"
import { candidatesOf } from "./candidates.ts"
import type { Connection } from "./connection.ts"
import type { Origins, Settings } from "./election-port.ts"
import type { CountersInUse, ElectionPortEvent, Rejection } from "./events.ts"
import { outboxOf } from "./outbox.ts"
import { unansweredOf } from "./unanswered.ts"

/** Settings and callbacks that the peers of one port share. */
export type PeerDependencies = {
  readonly self: ServerId
  /** The election address of this server, which its handshakes contain. */
  readonly ownAddress: () => Address
  /** See `ElectionPortOptions`. */
  readonly reportedAddress: ((id: ServerId) => Address | undefined) | undefined
  readonly settings: Settings
  /** Shares the processing time between all connections. */
  readonly slices: TimeSlices
  readonly counters: CountersInUse
  readonly origins: Origins | undefined
  readonly onNotification: (from: ServerId, notification: Notification, origin: Origin | undefined) => void
  readonly onHeartbeat: ((from: ServerId, heartbeat: Heartbeat) => void) | undefined
  readonly onEvent: (event: ElectionPortEvent) => void
  /** Closes the connection and counts the reason. */
  readonly reject: (connection: Connection, reason: Rejection, detail: string, peer?: ServerId) => void
  /** Called for each socket with which this server connects to a peer. */
  readonly opened: (socket: Socket) => void
  /** Called when a peer is not connected, and this server does not try to connect to it. */
  readonly unused: (peer: Peer) => void
}

/** Another server, connected or not. */
export type Peer = {
  readonly id: ServerId
  /** The election address in the configuration; null for a server that is not a member. */
  readonly configured: Address | null
  readonly connected: () => boolean
  readonly host: () => string | undefined
  /** True if the peer is connected, or this server tries to connect to it. */
  readonly isUsed: () => boolean
  /** Sends a notification, now or when the peer is connected. Also does `call`. */
  readonly send: (notification: Notification) => void
  /** See `ElectionPort.sendHeartbeat`. */
  readonly sendHeartbeat: (heartbeat: Heartbeat) => void
  /** See `ElectionPort.repeatHeartbeats`. */
  readonly repeatHeartbeat: () => void
  /**
   * Handles a connection whose handshake is complete. If the peer is already connected, the new connection replaces the old one only after
   * a notification has arrived on the new one.
   */
  readonly establish: (connection: Connection, openedBy: "us" | "peer") => void
  /** Connects to the peer if it has a known address, unless it is connected or an attempt is in progress. */
  readonly call: () => void
  /** Connects to a peer that has asked for a call with the connection `request`, even if the peer seems to be connected. */
  readonly connectBack: (request: Connection, addresses: readonly Address[]) => void
  /** The result of the last attempt to connect, with the host and its address; undefined if the peer has sent a message since. */
  readonly obstacle: () => string | undefined
  /** Must be called when this server begins to look for a leader; see `ElectionPort.lookingAgain`. */
  readonly lookingAgain: () => void
  /** See `ElectionPort.established`. */
  readonly established: (standing: Notification) => void
  /** Closes the connection and prevents new ones. */
  readonly close: () => void
}

/** The first message in the received bytes. `taken` is its length. */
type Message =
  | { readonly _tag: "Incomplete" }
  | Refused
  | { readonly _tag: "Heartbeat"; readonly taken: number; readonly heartbeat: Heartbeat }
  | { readonly _tag: "Notification"; readonly taken: number; readonly notification: Notification; readonly origin: Origin | undefined }

const takeMessage = (bytes: Uint8Array, readsHeartbeats: boolean): Message => {
  const taking = takeFrame(bytes)
  if (taking._tag === "Incomplete" || taking._tag === "Refused") return taking
  const { value, taken } = taking
  if (readsHeartbeats && isHeartbeat(value)) {
    const heard = decodeHeartbeat(value)
    return heard._tag === "Refused" ? heard : { _tag: "Heartbeat", taken, heartbeat: heard.value }
  }
  const decoding = decodeNotification(value)
  if (decoding._tag === "Refused") return decoding
  return { _tag: "Notification", taken, notification: decoding.value, origin: originIn(value, decoding.value.version) }
}

const distinct = (addresses: readonly Address[]): readonly Address[] => [
  ...new Map(addresses.map((address) => [formatAddress(address), address])).values(),
]

/** Creates a peer without a connection. */
export const peerOf = (id: ServerId, configured: Address | null, dependencies: PeerDependencies): Peer => {
  const { settings, counters, origins, onNotification, onHeartbeat, onEvent, reject, unused } = dependencies
  let connection: Connection | null = null
  /** The last connection on which a notification has arrived. */
  let answering: Connection | null = null
  const unanswered = unansweredOf(settings)
  const outbox = outboxOf(id, dependencies, () => connection, unanswered.notificationSent)
  const candidates = candidatesOf(id, dependencies, () => connection)

  const disconnect = (): void => {
    if (connection === null) return
    connection.close()
    connection = null
    onEvent({ _tag: "Disconnected", peer: id })
  }

  const isUsed = (): boolean => connection !== null || calls.isCalling() || candidates.request() !== undefined
  const checkUnused = (): void => {
    if (!isUsed()) unused(peer)
  }

  const call = (): void => {
    if (connection !== null || calls.isCalling()) return
    const known = distinct([dependencies.reportedAddress?.(id), configured].flatMap((address) => address ?? []))
    return known.length === 0 ? checkUnused() : calls.start(known)
  }

  /** Closes a second connection that comes from another ensemble. The last notification tells the caller why, so that it does not insist. */
  const refuseForeign = (current: Connection): number => {
    outbox.writeLastTo(current)
    const detail = `the caller is server ${id} of another ensemble, whose server lines have the address of this server`
    reject(current, "other-ensemble", detail, id)
    return 0
  }

  /** Reads notifications from a connection until it ends. */
  const readFrom = (current: Connection): void => {
    current.enter({
      take: (bytes) => {
        const message = takeMessage(bytes, onHeartbeat !== undefined && connection === current)
        if (message._tag === "Refused") reject(current, message.reason, message.detail, id)
        if (message._tag === "Refused" || message._tag === "Incomplete") return 0
        if (message._tag === "Heartbeat") {
          unanswered.forgetAll()
          onHeartbeat?.(id, message.heartbeat)
          return message.taken
        }
        const { notification, origin } = message
        counters.received += 1
        if (connection === current) unanswered.forgetNotifications()
        const claimant = candidates.isClaimant(current) ? candidates.takeClaimant() : null
        if (claimant !== null) {
          if (origins?.isForeign(origin) === true) return refuseForeign(current)
          use(current, claimant.openedBy)
        } else if (candidates.request() === current) {
          if (origins?.isForeign(origin) === true && connection !== null) return refuseForeign(current)
          candidates.takeRequest()
          calls.cancel()
          use(current, "peer")
        }
        if (connection === current) answering = current
        calls.answered()
        if (notification.version === heartbeatVersion && connection === current) outbox.allowHeartbeats(current)
        onNotification(id, notification, origin)
        return message.taken
      },
      closed: (left, byPeer) => {
        if (byPeer && left > 0) reject(current, "message-truncated", `the connection ended after ${left} bytes of a message`, id)
        if (candidates.isClaimant(current)) candidates.closeClaimant()
        if (candidates.request() === current) {
          candidates.takeRequest()
          checkUnused()
        }
        if (connection !== current) return
        const next = candidates.takeClaimant()
        if (next !== null) return use(next.connection, next.openedBy)
        disconnect()
        // Without a new connection, the queued notification would wait for the next call of `send`.
        if (outbox.hasNotification()) call()
        checkUnused()
      },
      // With TLS, the last packet of a login may still be unwritten when this phase begins.
      written: () => {
        if (connection === current) outbox.flush()
      },
    })
  }

  /** Makes `next` the peer's connection, and closes the former one. */
  const use = (next: Connection, openedBy: "us" | "peer"): void => {
    const old = connection
    connection = next
    unanswered.forgetAll()
    outbox.dropHeartbeats()
    if (old !== null) {
      counters.replaced += 1
      old.close()
    }
    counters.connected += 1
    onEvent({ _tag: "Connected", peer: id, openedBy })
    outbox.repeatNotification()
    outbox.flush()
  }

  const establish = (next: Connection, openedBy: "us" | "peer"): void => {
    if (connection === null) use(next, openedBy)
    else candidates.keepClaimant({ connection: next, openedBy })
    readFrom(next)
  }

  const calls = callsOf(id, configured, dependencies, {
    isConnected: () => connection !== null,
    connected: (next, handshake) => {
      // With TLS, even an empty write can cause a `data` event, for which no phase has begun yet.
      if (handshake.length > 0) next.write(handshake, outbox.flush)
      establish(next, "us")
      candidates.takeRequest()?.close()
    },
    ended: checkUnused,
  })

  const peer: Peer = {
    id,
    configured,
    connected: () => connection !== null,
    host: () => connection?.host,
    isUsed,
    send: (notification) => {
      outbox.putNotification(notification)
      if (unanswered.isOverdue()) disconnect()
      outbox.flush()
      // While the system accepts no data, the notification waits, and cannot be answered either.
      if (connection !== null) unanswered.notificationSent()
      call()
    },
    sendHeartbeat: (next) => {
      if (connection === null) return
      if (unanswered.countHeartbeat(next)) return disconnect()
      outbox.putHeartbeat(next)
      // A write would block a TLS socket for the rest of this turn, in which a long step may need it. A delayed process often finds a beat
      // and a transaction waiting together.
      if (connection.isEncrypted) settings.system.clock.setImmediate(outbox.flush)
      else outbox.flush()
    },
    repeatHeartbeat: () => {
      if (outbox.repeatHeartbeat()) outbox.flush()
    },
    establish,
    call,
    connectBack: (next, addresses) => {
      candidates.keepRequest(next)
      calls.start(addresses)
      readFrom(next)
    },
    // A call can fail beside a connection that the peer has opened.
    obstacle: () => (connection !== null && connection === answering ? undefined : calls.obstacle()),
    lookingAgain: () => {
      unanswered.forgetNotifications()
      // A cut-off leader learns of its end when the network works again. TCP's next attempt on this connection can take as long as the
      // outage, while the clients of this server wait. Its vote opens a new one at once.
      if (unanswered.isLeaderCutOff()) disconnect()
    },
    established: outbox.established,
    close: () => {
      calls.close()
      candidates.takeRequest()?.close()
      candidates.closeClaimant()
      disconnect()
    },
  }
  return peer
}
