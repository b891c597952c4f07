/** Reads the bytes between servers as handshakes, packets and notifications. */
import type { Notification } from "../../protocol/zookeeper/election/notification.ts"
import { type Decoding, type StreamDecoding, viewOf } from "../../wire/decoding.ts"
import { type Handshake, takeHandshake } from "../../wire/handshake.ts"
import { isHeartbeat } from "../../wire/heartbeat.ts"
import { decodeNotification, takeFrame } from "../../wire/notification.ts"
import { snapshotScanner } from "../../wire/packet-stream-snapshot.ts"
import type { PacketSender } from "../../wire/quorum-packet.ts"
import { frequentPacketAt, readContents, type WirePacket } from "../../wire/quorum-packet-contents.ts"
import { takeRawPacket } from "../../wire/quorum-packet-reading.ts"
import { packetLimits } from "../packet-limits.ts"

/** The result of reading a piece: undefined, or the reason why the stream cannot be read from here on. */
type Unreadable = { readonly what: string; readonly isEncrypted: boolean }

export type StreamReader<A> = {
  /** Reads bytes, and calls `each` for each complete item with its end, as a position in the stream. */
  readonly read: (bytes: Uint8Array, each: (item: A, end: number) => void) => Unreadable | undefined
}

/** The first byte of a TLS connection: the type of a handshake record. */
const tlsHandshake = 0x16

/** The error for a connection that is encrypted. */
const encrypted: Unreadable = {
  what: "the connection is encrypted; set sslQuorum=false in all configuration files",
  isEncrypted: true,
}

/** True for the beginning of an encrypted connection. */
export const isTls = (bytes: Uint8Array): boolean => bytes[0] === tlsHandshake

/** The first bytes of each authentication packet (QuorumAuth.QUORUM_AUTH_MAGIC_NUMBER). */
const magic = [0x5f, 0x24, 0x35, 0x01, 0x35, 0x01, 0xed, 0xcc] as const
const authHeaderBytes = 16

/**
 * The length of the authentication packets (QuorumAuthPacket) at the beginning of a stream. `isComplete` is true if the protocol continues
 * after them.
 */
export const authenticationIn = (bytes: Uint8Array): { readonly length: number; readonly isComplete: boolean } => {
  let at = 0
  while (at < bytes.length) {
    const rest = bytes.subarray(at)
    if (magic.some((byte, index) => index < rest.length && rest[index] !== byte)) return { length: at, isComplete: true }
    if (rest.length < authHeaderBytes) break
    const end = authHeaderBytes + Math.max(0, viewOf(rest).getInt32(12))
    if (rest.length < end) break
    at += end
  }
  return { length: at, isComplete: false }
}

const noBytes = new Uint8Array(0)

/**
 * Creates the reader for one direction of a connection to a quorum port, including the authentication before the first packet. The
 * snapshot after a SNAP packet is skipped.
 */
export const quorumReader = (from: PacketSender): StreamReader<WirePacket> => {
  const source = { from, ...packetLimits }
  /** The pieces of an incomplete packet, and the number of bytes that it needs at least. */
  let pieces: Uint8Array[] = []
  let received = 0
  let needed = 1
  /** The number of bytes before the current packet. */
  let before = 0
  let hasBegun = false
  let scan: ReturnType<typeof snapshotScanner> | undefined

  return {
    read: (piece, each) => {
      pieces.push(piece)
      received += piece.length
      if (received < needed) return undefined
      const bytes = pieces.length === 1 ? piece : Buffer.concat(pieces, received)
      let at = 0
      const keep = (more: number): undefined => {
        before += at
        const rest = at === bytes.length ? noBytes : bytes.subarray(at)
        pieces = rest.length === 0 ? [] : [rest]
        received = rest.length
        needed = more
        return undefined
      }
      if (!hasBegun) {
        if (isTls(bytes)) return encrypted
        const { length, isComplete } = authenticationIn(bytes)
        at = length
        if (!isComplete) return keep(1)
        hasBegun = true
      }
      while (at < bytes.length) {
        if (scan !== undefined) {
          const scanned = scan(bytes.subarray(at))
          if (scanned._tag === "Violated") return { what: scanned.detail, isEncrypted: false }
          at += scanned.end
          if (scanned.complete) scan = undefined
          continue
        }
        const frequent = frequentPacketAt(bytes, at, source)
        if (frequent !== undefined) {
          at += frequent.length
          each(frequent.packet, before + at)
          continue
        }
        const taken = takeRawPacket(bytes.subarray(at), source)
        if (taken._tag === "Incomplete") return keep(taken.needed)
        const packet = taken._tag === "Taken" ? readContents(taken.packet) : taken
        if (packet._tag === "Violated") return { what: packet.detail, isEncrypted: false }
        at += taken._tag === "Taken" ? taken.taken : 0
        if (packet._tag === "SNAP") scan = snapshotScanner(packetLimits.dataBytesMax)
        each(packet, before + at)
      }
      return keep(1)
    },
  }
}

type ElectionItem =
  | { readonly _tag: "Handshake"; readonly handshake: Handshake }
  /** The notification can be invalid, because only the frame is needed to find the next one. */
  | { readonly _tag: "Notification"; readonly notification: Decoding<Notification> }
  | { readonly _tag: "Heartbeat" }

/** Creates the reader for one direction of a connection to an election port: the handshake of the caller, then notifications. */
export const electionReader = (isCaller: boolean): StreamReader<ElectionItem> => {
  let rest: Uint8Array = new Uint8Array(0)
  let before = 0
  let stage: "handshake" | "authentication" | "notifications" = isCaller ? "handshake" : "authentication"
  return {
    read: (piece, each) => {
      let bytes: Uint8Array = rest.length === 0 ? piece : Buffer.concat([rest, piece])
      const take = (length: number): void => {
        bytes = bytes.subarray(length)
        before += length
      }
      const next = <A>(taken: StreamDecoding<A>): A | undefined | { readonly what: string; readonly isEncrypted: false } => {
        if (taken._tag === "Refused") return { what: taken.detail, isEncrypted: false }
        if (taken._tag === "Incomplete") return undefined
        take(taken.taken)
        return taken.value
      }
      const keep = (): undefined => {
        rest = bytes
        return undefined
      }
      if (stage === "handshake") {
        if (isTls(bytes)) return encrypted
        const handshake = next(takeHandshake(bytes))
        if (handshake === undefined) return keep()
        if ("what" in handshake) return handshake
        each({ _tag: "Handshake", handshake }, before)
        stage = "authentication"
      }
      if (stage === "authentication") {
        if (isTls(bytes)) return encrypted
        const { length, isComplete } = authenticationIn(bytes)
        take(length)
        if (!isComplete) return keep()
        stage = "notifications"
      }
      for (;;) {
        const frame = next(takeFrame(bytes))
        if (frame === undefined) return keep()
        if ("what" in frame) return frame
        if (isHeartbeat(frame)) each({ _tag: "Heartbeat" }, before)
        else each({ _tag: "Notification", notification: decodeNotification(frame) }, before)
      }
    },
  }
}
