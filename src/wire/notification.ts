/**
 * The encoding of notifications, in three formats. (Apache: FastLeaderElection.buildMsg, WorkerReceiver.) The next line shows each field
 * after its offset in bytes.
 *
 *     0 state | 4 leader | 12 zxid | 20 electionEpoch | 28 peerEpoch | 36 version | 40 length | 44 configuration
 *
 * A message of 28 bytes ends before the peerEpoch; the epoch of the zxid replaces it. A message of 40 bytes ends after the version, which
 * then always counts as 0. Only versions above 1 have a configuration.
 */
import { assert } from "../base/assert.ts"
import type { Notification, ServerState } from "../protocol/zookeeper/election/notification.ts"
import {
  decoded,
  type Decoding,
  incomplete,
  longText,
  readLong,
  readZxid,
  refused,
  type StreamDecoding,
  taken,
  viewOf,
  writeLong,
  writeZxid,
} from "./decoding.ts"
import { decodeUtf8, encodeUtf8 } from "./utf8.ts"

/** The longest message, in bytes (QuorumCnxManager.PACKETMAXSIZE). */
export const messageBytesMax = 524_288

const lengthBytes = 4

/**
 * Creates a frame of the election port: the length of a message as an int, then the message. (Apache: QuorumCnxManager.SendWorker,
 * RecvWorker.)
 */
export const frame = (message: Uint8Array): Uint8Array => {
  assert(message.length > 0, "a message is not empty")
  assert(message.length <= messageBytesMax, "a message fits into a frame")
  const bytes = new Uint8Array(lengthBytes + message.length)
  viewOf(bytes).setInt32(0, message.length)
  bytes.set(message, lengthBytes)
  return bytes
}

/**
 * Reads the first message of a stream, as a view of the given bytes. For an incomplete frame, the result contains the minimum length of the
 * stream for the next attempt: that of the length field, or of the whole frame.
 */
export const takeFrame = (bytes: Uint8Array): StreamDecoding<Uint8Array> => {
  if (bytes.length < lengthBytes) return incomplete(lengthBytes)
  const length = viewOf(bytes).getInt32(0)
  if (length <= 0 || length > messageBytesMax) {
    return refused("frame-length", `the message length is ${length}; it must be between 1 and ${messageBytesMax}`)
  }
  const end = lengthBytes + length
  return bytes.length < end ? incomplete(end) : taken(bytes.subarray(lengthBytes, end), end)
}

/** The server states in the order of their numbers. */
export const serverStates: readonly ServerState[] = ["LOOKING", "FOLLOWING", "LEADING", "OBSERVING"]

const shortBytes = 28
const middleBytes = 40

/** The length of a notification before its configuration. */
export const headerBytes = 44

/** The longest configuration in a notification, in bytes. */
export const configurationBytesMax = messageBytesMax - headerBytes

/** The first version with a configuration. */
const firstVersionWithConfiguration = 2

/** Encodes a notification. Versions below 2 cannot have a configuration, and version 0 is written in the format of 40 bytes. */
export const encodeNotification = (notification: Notification): Uint8Array => {
  const { version } = notification
  assert((version | 0) === version, "the version of a notification is a signed 32-bit number")
  assert(version >= firstVersionWithConfiguration || notification.configuration === "", "only a version above 1 carries a configuration")
  const text = encodeUtf8(notification.configuration)
  assert(text.length <= configurationBytesMax, "a notification with its configuration fits into a message")
  const bytes = new Uint8Array(version === 0 ? middleBytes : headerBytes + text.length)
  const view = viewOf(bytes)
  view.setInt32(0, serverStates.indexOf(notification.state))
  writeLong(view, 4, notification.leader)
  writeZxid(view, 12, notification.zxid)
  writeLong(view, 20, notification.electionEpoch)
  writeLong(view, 28, notification.peerEpoch)
  view.setInt32(36, version)
  if (version !== 0) {
    view.setInt32(40, text.length)
    bytes.set(text, headerBytes)
  }
  return bytes
}

const configurationOf = (bytes: Uint8Array, version: number): Decoding<string> => {
  if (bytes.length < headerBytes)
    return refused("notification-length", `${bytes.length} bytes are too few for a notification with a configuration`)
  const length = viewOf(bytes).getInt32(40)
  const present = bytes.length - headerBytes
  if (length < 0 || length > present) {
    return refused("configuration-length", `the length of the configuration is ${length}, but ${present} bytes follow`)
  }
  // Later versions can have more fields; version 2 ends with its configuration.
  if (version === firstVersionWithConfiguration && length < present) {
    return refused("trailing-bytes", `${present - length} bytes follow the configuration`)
  }
  const text = decodeUtf8(bytes.subarray(headerBytes, headerBytes + length))
  return typeof text === "string"
    ? decoded(text)
    : refused("configuration-text", `the configuration is not valid UTF-8 at byte ${text.invalidAt}`)
}

const outOfRange = (field: string, view: DataView, offset: number): Decoding<never> =>
  refused("notification-range", `the ${field} ${longText(view, offset)} is not a safe integer`)

/** Decodes a notification from one message. Apache ignores invalid messages and keeps the connection. */
export const decodeNotification = (bytes: Uint8Array): Decoding<Notification> => {
  if (bytes.length < shortBytes || (bytes.length > shortBytes && bytes.length < middleBytes)) {
    return refused("notification-length", `a notification has ${shortBytes}, ${middleBytes} or more bytes, not ${bytes.length}`)
  }
  const view = viewOf(bytes)
  const state = serverStates[view.getInt32(0)]
  if (state === undefined) return refused("notification-state", `the server state is ${view.getInt32(0)}; it must be between 0 and 3`)
  const leader = readLong(view, 4)
  if (leader === undefined) return outOfRange("leader", view, 4)
  const zxid = readZxid(view, 12)
  const electionEpoch = readLong(view, 20)
  if (electionEpoch === undefined) return outOfRange("electionEpoch", view, 20)
  const short = bytes.length === shortBytes
  const peerEpoch = short ? zxid.epoch : readLong(view, 28)
  if (peerEpoch === undefined) return outOfRange("peerEpoch", view, 28)
  const version = bytes.length > middleBytes ? view.getInt32(36) : 0
  const configuration = version >= firstVersionWithConfiguration ? configurationOf(bytes, version) : decoded("")
  if (configuration._tag === "Refused") return configuration
  return decoded({ leader, zxid, peerEpoch, state, electionEpoch, version, configuration: configuration.value })
}
