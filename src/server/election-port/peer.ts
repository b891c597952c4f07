/**
 * A peer: another server with which the election port exchanges notifications. Only one connection to a peer is in use at a time, and at
 * most one notification waits to be sent. A newer notification replaces the waiting one. If none waits when a new connection opens, the
 * last notification is sent again. (Spec: module Links. Apache: QuorumCnxManager.SendWorker, RecvWorker, queueSendMap, lastMessageSent.)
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
import { type Heartbeat, heartbeatVersion, type Origin, originVersion } from "../../protocol/extensions/messages.ts"
import type { Notification } from "../../protocol/zookeeper/election/notification.ts"
import type { Address } from "../../wire/address.ts"
import type { Refused } from "../../wire/decoding.ts"
import { decodeHeartbeat, encodeHeartbeat, isHeartbeat } from "../../wire/heartbeat.ts"
import { decodeNotification, encodeNotification, frame, takeFrame } from "../../wire/notification.ts"
import { originIn, withOrigin } from "../../wire/origin.ts"
import { callsOf } from "./calls.ts"
import type { Connection } from "./connection.ts"
import type { Origins, Settings } from "./election-port.ts"
import type { CountersInUse, ElectionPortEvent, Rejection } from "./events.ts"

/** Settings and callbacks that the peers of one port share. */
export type PeerDependencies = {
  readonly self: ServerId
  /** The election address of this server, which its handshakes contain. */
  readonly ownAddress: () => Address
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
  /** True if the peer is connected, or this server tries to connect to it. */
  readonly isUsed: () => boolean
  /** Sends a notification, now or when the peer is connected. Connects to the peer if it is a member and not connected. */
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
  /** Connects to the peer, unless it is connected or an attempt is in progress. */
  readonly call: (addresses: readonly Address[]) => void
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

/** The heartbeats and the time without an answer after which a connection is closed. The time alone would include pauses of this process. */
const unansweredMax = { count: 3, ms: 5000 }

/**
 * The rest of a long step that a repeated heartbeat announces with TLS, in ms. Node.js completes only one write to a TLS socket in each turn
 * of the event loop, so no further one can follow.
 */
const encryptedStepMs = 5000

/** Creates a peer without a connection. */
export const peerOf = (id: ServerId, configured: Address | null, dependencies: PeerDependencies): Peer => {
  const { settings, counters, origins, onNotification, onHeartbeat, onEvent, reject, unused } = dependencies
  const { clock } = settings.system
  let connection: Connection | null = null
  /** A second connection, on which no notification has arrived yet. */
  let claimant: { readonly connection: Connection; readonly openedBy: "us" | "peer" } | null = null
  /** The connection with which the peer has asked for a call, until a call succeeds or a notification arrives on it. */
  let request: { readonly connection: Connection; readonly expiry: NodeJS.Timeout } | null = null
  let queued: Notification | null = null
  /** The last notification that was sent. */
  let last: Notification | null = null
  /**
   * The time at which the oldest unanswered notification was sent; null if there is none. Every received notification counts as an answer.
   */
  let unansweredSinceMs: number | null = null
  /** The connection on which the peer has announced heartbeats. A new one can lead to another version. */
  let announced: Connection | null = null
  /** The last connection on which a notification has arrived. */
  let answering: Connection | null = null
  /** The heartbeat that waits until the system has taken the last message. */
  let heartbeat: Heartbeat | null = null
  /** The last heartbeat that was written to the present connection. */
  let written: Heartbeat | null = null
  /** The heartbeats since the last one of the peer. */
  let unanswered: { readonly count: number; readonly sinceMs: number; readonly isLeading: boolean } | null = null

  /** Encodes a notification when it is sent, because a repeated one needs the present origin. */
  const bytesOf = (notification: Notification): Uint8Array => {
    const version = onHeartbeat !== undefined ? heartbeatVersion : origins === undefined ? notification.version : originVersion
    const bytes = encodeNotification({ ...notification, version })
    return frame(origins === undefined ? bytes : withOrigin(bytes, origins.own()))
  }

  const flush = (): void => {
    if (connection === null || !connection.idle()) return
    if (queued !== null) {
      last = queued
      queued = null
      counters.sent += 1
      unansweredSinceMs ??= clock.now()
      connection.write(bytesOf(last), flush)
    } else if (heartbeat !== null && connection === announced) {
      const bytes = frame(encodeHeartbeat(heartbeat))
      written = heartbeat
      heartbeat = null
      connection.write(bytes, flush)
    }
  }

  const disconnect = (): void => {
    if (connection === null) return
    connection.close()
    connection = null
    onEvent({ _tag: "Disconnected", peer: id })
  }

  /**
   * Closes the second connection, on which no notification has arrived. A server that is asked for a call while its own is under way
   * opens such a connection, so only one from another host is a sign of a duplicate id. The quorum port finds duplicate learners on one host.
   */
  const closeClaimant = (): void => {
    if (claimant === null) return
    const { connection: silent, openedBy } = claimant
    claimant = null
    if (openedBy === "us") return silent.close()
    if (connection === null || connection.host === silent.host)
      return reject(silent, "ended", `an unused second connection of server ${id}`, id)
    const detail = `the caller sends no notification and claims to be server ${id}, which is connected from ${connection.remote}`
    reject(silent, "duplicate-id", detail, id)
  }

  /** Forgets the peer's request for a call, and returns its connection. */
  const takeRequest = (): Connection | undefined => {
    const taken = request
    request = null
    clock.clearTimeout(taken?.expiry)
    return taken?.connection
  }

  /**
   * Closes a connection whose notifications are not answered. A firewall may have dropped it silently, and TCP reports that only after many
   * minutes, in which no leader could be elected. Any live server answers a notification, or sends notifications of its own while it looks
   * for a leader. A new round does not restart the wait: the others can begin one every second while this server cannot hear them.
   */
  const disconnectIfSilent = (): void => {
    if (unansweredSinceMs !== null && clock.now() - unansweredSinceMs >= settings.connectTimeoutMs) disconnect()
  }

  const isUsed = (): boolean => connection !== null || calls.isCalling() || request !== null
  const checkUnused = (): void => {
    if (!isUsed()) unused(peer)
  }

  const callMember = (): void => {
    if (configured !== null) call([configured])
  }

  /** Closes a second connection that comes from another ensemble. The last notification tells the caller why, so that it does not insist. */
  const refuseForeign = (current: Connection): number => {
    if (last !== null) current.write(bytesOf(last), () => undefined)
    reject(
      current,
      "other-ensemble",
      `the caller is server ${id} of another ensemble, whose server lines have the address of this server`,
      id,
    )
    return 0
  }

  /** Reads notifications from a connection until it ends. */
  const readFrom = (current: Connection): void => {
    const refuse = ({ reason, detail }: Refused): number => {
      reject(current, reason, detail, id)
      return 0
    }
    current.enter({
      take: (bytes) => {
        const taking = takeFrame(bytes)
        if (taking._tag === "Incomplete") return 0
        if (taking._tag === "Refused") return refuse(taking)
        if (onHeartbeat !== undefined && connection === current && isHeartbeat(taking.value)) {
          const heard = decodeHeartbeat(taking.value)
          if (heard._tag === "Refused") return refuse(heard)
          unansweredSinceMs = null
          unanswered = null
          onHeartbeat(id, heard.value)
          return taking.taken
        }
        const decoding = decodeNotification(taking.value)
        if (decoding._tag === "Refused") return refuse(decoding)
        counters.received += 1
        if (connection === current) unansweredSinceMs = null
        const origin = originIn(taking.value, decoding.value.version)
        if (claimant?.connection === current) {
          const { openedBy } = claimant
          claimant = null
          if (origins?.isForeign(origin) === true) return refuseForeign(current)
          use(current, openedBy)
        } else if (request?.connection === current) {
          if (origins?.isForeign(origin) === true && connection !== null) return refuseForeign(current)
          takeRequest()
          calls.cancel()
          use(current, "peer")
        }
        if (connection === current) answering = current
        calls.answered()
        if (decoding.value.version === heartbeatVersion && connection === current) announced = current
        onNotification(id, decoding.value, origin)
        return taking.taken
      },
      closed: (left, byPeer) => {
        if (byPeer && left > 0) reject(current, "message-truncated", `the connection ended after ${left} bytes of a message`, id)
        if (claimant?.connection === current) closeClaimant()
        if (request?.connection === current) {
          takeRequest()
          checkUnused()
        }
        if (connection !== current) return
        if (claimant !== null) {
          const next = claimant
          claimant = null
          return use(next.connection, next.openedBy)
        }
        disconnect()
        // Without a new connection, the queued notification would wait for the next call of `send`.
        if (queued !== null) callMember()
        checkUnused()
      },
      // With TLS, the last packet of a login may still be unwritten when this phase begins.
      written: () => {
        if (connection === current) flush()
      },
    })
  }

  /** Makes `next` the peer's connection, and closes the former one. */
  const use = (next: Connection, openedBy: "us" | "peer"): void => {
    const old = connection
    connection = next
    unansweredSinceMs = null
    heartbeat = null
    written = null
    unanswered = null
    if (old !== null) {
      counters.replaced += 1
      old.close()
    }
    counters.connected += 1
    onEvent({ _tag: "Connected", peer: id, openedBy })
    if (queued === null && last !== null) {
      queued = last
      counters.repeated += 1
      onEvent({ _tag: "Repeated", peer: id, notification: last })
    }
    flush()
  }

  const establish = (next: Connection, openedBy: "us" | "peer"): void => {
    if (connection === null) use(next, openedBy)
    else {
      closeClaimant()
      claimant = { connection: next, openedBy }
    }
    readFrom(next)
  }

  const calls = callsOf(id, configured, dependencies, {
    isConnected: () => connection !== null,
    connected: (next, handshake) => {
      // With TLS, even an empty write can cause a `data` event, for which no phase has begun yet.
      if (handshake.length > 0) next.write(handshake, flush)
      establish(next, "us")
      takeRequest()?.close()
    },
    ended: checkUnused,
  })

  const call = (addresses: readonly Address[]): void => {
    if (connection === null) calls.start(addresses)
  }

  const peer: Peer = {
    id,
    configured,
    connected: () => connection !== null,
    isUsed,
    send: (notification) => {
      if (queued !== null) counters.overwritten += 1
      queued = notification
      disconnectIfSilent()
      flush()
      // While the system accepts no data, the notification waits, and cannot be answered either.
      if (connection !== null) unansweredSinceMs ??= clock.now()
      callMember()
    },
    sendHeartbeat: (next) => {
      if (connection === null) return
      const nowMs = clock.now()
      unanswered = { count: (unanswered?.count ?? 0) + 1, sinceMs: unanswered?.sinceMs ?? nowMs, isLeading: next.state === "LEADING" }
      if (unanswered.count > unansweredMax.count && nowMs - unanswered.sinceMs > unansweredMax.ms) return disconnect()
      heartbeat = next
      // A write would block a TLS socket for the rest of this turn, in which a long step may need it. A delayed process often finds a beat
      // and a transaction waiting together.
      if (connection.isEncrypted) clock.setImmediate(flush)
      else flush()
    },
    repeatHeartbeat: () => {
      // An answer would be outdated when this process reads it.
      const latest = heartbeat ?? (written && { ...written, asks: false })
      if (connection === null || latest === null) return
      heartbeat = { ...latest, busyMs: Math.max(latest.busyMs, connection.isEncrypted ? encryptedStepMs : 0) }
      flush()
    },
    establish,
    call,
    connectBack: (next, addresses) => {
      takeRequest()?.close()
      request = { connection: next, expiry: clock.setTimeout(next.close, settings.connectTimeoutMs) }
      calls.start(addresses)
      readFrom(next)
    },
    // A call can fail beside a connection that the peer has opened.
    obstacle: () => (connection !== null && connection === answering ? undefined : calls.obstacle()),
    lookingAgain: () => {
      unansweredSinceMs = null
      // A cut-off leader learns of its end when the network works again. TCP's next attempt on this connection can take as long as the
      // outage, while the clients of this server wait. Its vote opens a new one at once.
      if (unanswered?.isLeading === true && unanswered.count > unansweredMax.count) disconnect()
    },
    established: (standing) => {
      // A connection without a notification would get no heartbeats.
      const instead = onHeartbeat === undefined ? null : standing
      if (last?.peerEpoch === 0) last = instead
      if (queued?.peerEpoch === 0) queued = instead
    },
    close: () => {
      calls.close()
      takeRequest()?.close()
      closeClaimant()
      disconnect()
    },
  }
  return peer
}
