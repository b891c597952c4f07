/** The connections between servers as the audit sees them, and their packets and notifications as lines of text. */
import type { ServerId } from "../../base/ensemble.ts"
import type { Notification } from "../../protocol/zookeeper/election/notification.ts"
import type { Handshake } from "../../wire/handshake.ts"
import type { WirePacket } from "../../wire/quorum-packet-contents.ts"
import { numberOf, zxidText } from "../live/clients/history.ts"

/** A message between two servers. An id is undefined until that server has introduced itself. */
export type Message = { readonly from: ServerId | undefined; readonly to: ServerId | undefined } & (
  | { readonly _tag: "Packet"; readonly packet: WirePacket }
  | { readonly _tag: "Handshake"; readonly handshake: Handshake }
  | { readonly _tag: "Notification"; readonly notification: Notification }
  | { readonly _tag: "Heartbeat" }
)

/**
 * Decides when a message reaches its receiver. `end` is the position in the stream at its end. A gate that returns false must call `deliver`
 * when it forwards the message.
 */
export type Gate = (message: Message, end: number, deliver: () => void) => boolean

/** One connection. The caller is the server that has opened it. */
export type ObservedConnection = {
  /**
   * Reads bytes that one side has sent. Returns false if the messages of this side cannot be found any more; then the gate is not called,
   * either.
   */
  readonly read: (isCaller: boolean, bytes: Uint8Array, timeMs: number, gate?: Gate) => boolean
  /** The next bytes are missing, so the rest of the connection cannot be checked. */
  readonly lost: () => void
  readonly closed: () => void
}

/** The number of messages that a violation lists. */
const listedMax = 8

/** The name of a server in messages. */
export const nameOf = (server: ServerId | undefined): string => (server === undefined ? "an unknown server" : `server ${server}`)

/** Keeps the last messages of a connection, so that a violation can list them. */
export const lastMessages = <A>(
  text: (message: A) => string,
): { readonly add: (message: A) => void; readonly list: () => readonly string[] } => {
  const last: A[] = []
  let count = 0
  return {
    add: (message) => {
      last[count % listedMax] = message
      count += 1
    },
    list: () => [...last.slice(count % listedMax), ...last.slice(0, count % listedMax)].map(text),
  }
}

/** The type of a packet with its most important fields. */
export const packetText = (packet: WirePacket): string => {
  switch (packet._tag) {
    case "FOLLOWERINFO":
    case "OBSERVERINFO":
      return `${packet._tag} acceptedEpoch ${packet.acceptedEpoch}`
    case "LEADERINFO":
    case "NEWLEADER":
      return `${packet._tag} epoch ${packet.epoch}`
    case "ACKEPOCH":
      return `${packet._tag} currentEpoch ${packet.epoch}, last ${zxidText(numberOf(packet.lastZxid))}`
    case "PROPOSAL":
    case "INFORM":
    case "INFORMANDACTIVATE":
      return `${packet._tag} ${zxidText(numberOf(packet.txn.zxid))}`
    case "REQUEST":
      return `${packet._tag} of session 0x${packet.body.sessionId.toString(16)}, operation ${packet.body.opcode}`
    case "REVALIDATE":
      return `${packet._tag} session 0x${packet.body.sessionId.toString(16)}`
    case "UPTODATE":
    case "SYNC":
    case "PING":
      return packet._tag
    default:
      return `${packet._tag} ${zxidText(numberOf(packet.zxid))}`
  }
}

/** The state and the vote in a notification. */
export const notificationText = ({ state, leader, zxid, peerEpoch, electionEpoch }: Notification): string => {
  const vote = leader < 0 ? "no vote" : `vote for server ${leader} with ${zxidText(numberOf(zxid))} of epoch ${peerEpoch}`
  return `${state}, ${vote}, round ${electionEpoch}`
}

/** A message with its sender and receiver. */
export const messageText = (message: Message): string => {
  const text =
    message._tag === "Packet"
      ? packetText(message.packet)
      : message._tag === "Notification"
        ? `notification: ${notificationText(message.notification)}`
        : message._tag.toLowerCase()
  return `${nameOf(message.from)} to ${nameOf(message.to)}: ${text}`
}
