/**
 * The messages for one peer. At most one notification and one heartbeat wait, and a newer message replaces the waiting one of its kind. (Apache:
 * QuorumCnxManager.queueSendMap, lastMessageSent.)
 */
import type { ServerId } from "../../base/ensemble.ts"
import { type Heartbeat, heartbeatVersion, originVersion } from "../../protocol/extensions/messages.ts"
import type { Notification } from "../../protocol/zookeeper/election/notification.ts"
import { encodeHeartbeat } from "../../wire/heartbeat.ts"
import { encodeNotification, frame } from "../../wire/notification.ts"
import { withOrigin } from "../../wire/origin.ts"
import type { Connection } from "./connection.ts"
import type { Peer, PeerDependencies } from "./peer.ts"

/** Only `flush` and `writeLastTo` write to a connection. */
export type Outbox = {
  readonly putNotification: (notification: Notification) => void
  readonly hasNotification: () => boolean
  /** Queues the last notification again, unless a newer one waits. */
  readonly repeatNotification: () => void
  /** Writes the last notification to a connection that is not in use. */
  readonly writeLastTo: (other: Connection) => void
  readonly putHeartbeat: (heartbeat: Heartbeat) => void
  /** Queues the last heartbeat again. Returns false if the present connection has had none. */
  readonly repeatHeartbeat: () => boolean
  /** Must be called when the connection is replaced. */
  readonly dropHeartbeats: () => void
  /** Records that the peer has announced heartbeats on this connection. */
  readonly allowHeartbeats: (connection: Connection) => void
  readonly established: Peer["established"]
  /** Writes the next message, if the system has taken the one before. */
  readonly flush: () => void
}

/**
 * The rest of a long step that a repeated heartbeat announces with TLS, in ms. Node.js completes only one write to a TLS socket in each turn
 * of the event loop, so no further one can follow.
 */
const encryptedStepMs = 5000

/** Creates an empty outbox. `current` returns the peer's connection, and `sending` is called before each notification is written to it. */
export const outboxOf = (
  id: ServerId,
  { counters, origins, onHeartbeat, onEvent }: PeerDependencies,
  current: () => Connection | null,
  sending: () => void,
): Outbox => {
  let queued: Notification | null = null
  /** The last notification that was sent. */
  let last: Notification | null = null
  /** The connection on which the peer has announced heartbeats. A new one can lead to another version. */
  let announced: Connection | null = null
  /** The heartbeat that waits until the system has taken the last message. */
  let heartbeat: Heartbeat | null = null
  /** The last heartbeat that was written to the present connection. */
  let written: Heartbeat | null = null

  /** Encodes a notification when it is sent, because a repeated one needs the present origin. */
  const bytesOf = (notification: Notification): Uint8Array => {
    const version = onHeartbeat !== undefined ? heartbeatVersion : origins === undefined ? notification.version : originVersion
    const bytes = encodeNotification({ ...notification, version })
    return frame(origins === undefined ? bytes : withOrigin(bytes, origins.own()))
  }

  const flush = (): void => {
    const connection = current()
    if (connection === null || !connection.idle()) return
    if (queued !== null) {
      last = queued
      queued = null
      counters.sent += 1
      sending()
      connection.write(bytesOf(last), flush)
    } else if (heartbeat !== null && connection === announced) {
      const bytes = frame(encodeHeartbeat(heartbeat))
      written = heartbeat
      heartbeat = null
      connection.write(bytes, flush)
    }
  }

  return {
    putNotification: (notification) => {
      if (queued !== null) counters.overwritten += 1
      queued = notification
    },
    hasNotification: () => queued !== null,
    repeatNotification: () => {
      if (queued !== null || last === null) return
      queued = last
      counters.repeated += 1
      onEvent({ _tag: "Repeated", peer: id, notification: last })
    },
    writeLastTo: (other) => {
      if (last !== null) other.write(bytesOf(last), () => undefined)
    },
    putHeartbeat: (next) => {
      heartbeat = next
    },
    repeatHeartbeat: () => {
      const connection = current()
      // An answer would be outdated when this process reads it.
      const latest = heartbeat ?? (written && { ...written, asks: false })
      if (connection === null || latest === null) return false
      heartbeat = { ...latest, busyMs: Math.max(latest.busyMs, connection.isEncrypted ? encryptedStepMs : 0) }
      return true
    },
    dropHeartbeats: () => {
      heartbeat = null
      written = null
    },
    allowHeartbeats: (connection) => {
      announced = connection
    },
    established: (standing) => {
      // A connection without a notification would get no heartbeats.
      const instead = onHeartbeat === undefined ? null : standing
      if (last?.peerEpoch === 0) last = instead
      if (queued?.peerEpoch === 0) queued = instead
    },
    flush,
  }
}
