/** Passes on the packets that arrive on a channel, and shares the event loop with other connections. Unread data stays in the socket. */
import * as Zxid from "../../base/zxid.ts"
import { packetStream } from "../../wire/packet-stream.ts"
import type { PacketLimits } from "../../wire/quorum-packet.ts"
import type { WirePacket } from "../../wire/quorum-packet-contents.ts"
import { plain } from "../../wire/quorum-packet-reading.ts"
import type { EndingReason } from "./connection.ts"
import type { ChannelOptions } from "./channel.ts"

export type PacketReader = {
  /** Handles data from the socket. */
  readonly arrived: (bytes: Uint8Array) => void
  /** Handles the end of the data. The packets before it are still passed on. */
  readonly finish: () => void
  readonly isFinished: () => boolean
  /** Sets the size limits for all packets after the current one. */
  readonly limit: (limits: PacketLimits) => void
  /** Stops reading until each call is followed by `resume`. */
  readonly pause: () => void
  /** Undoes one `pause`. Returns true if it was the last one. The caller must then call `deliver`. */
  readonly resume: () => boolean
  readonly isPaused: () => boolean
  /** Passes on received packets until none is left, or the reader is paused or closed. */
  readonly deliver: () => void
  readonly close: () => void
}

type PacketReaderOptions = Pick<ChannelOptions, "system" | "socket" | "from" | "limits" | "receive"> & {
  /** Called when the data is invalid, or has ended. */
  readonly end: (reason: EndingReason, detail: string) => void
}

/**
 * The time after which a channel lets heartbeats and other connections have their turn, in ms. One read can bring thousands of requests, and
 * Node.js reads a busy socket many times in a row.
 */
const turnMs = 20

/** Reading the clock takes as long as a small packet, so a channel reads it only after this number of them. */
const packetsPerReading = 8

/** A channel measures the time of each request or transaction of this size, because one read brings only a few of them. */
const timedBytesMin = 2048

/** The same for a request with this number of identities, which multiply the entries of its access control lists. */
const timedIdentitiesMin = 16

/** Creates a reader without data. */
export const packetReaderOf = ({ system: { clock, sizes }, socket, from, limits, receive, end }: PacketReaderOptions): PacketReader => {
  const stream = packetStream({ from, ...limits }, sizes.store.wire)
  let closed = false
  let pauses = 0
  let delivering = false
  let finished = false
  /** The time for packets in this turn of the event loop, in ms. */
  let usedMs = 0

  const take = (): ReturnType<typeof stream.next> => (closed || pauses > 0 || usedMs >= turnMs ? null : stream.next())

  let lastLargeZxid: Zxid.Zxid | undefined
  /** True for a large packet, and for a COMMIT that may apply one. */
  const mayTakeLong = (packet: WirePacket): boolean => {
    const { _tag } = packet
    if (_tag === "REQUEST") return packet.body.request.length >= timedBytesMin || (packet.body.authinfo?.length ?? 0) >= timedIdentitiesMin
    if (_tag === "COMMIT") return lastLargeZxid !== undefined && Zxid.compare(packet.zxid, lastLargeZxid) <= 0
    if ((_tag !== "PROPOSAL" && _tag !== "INFORM") || packet.txn.payload.length < timedBytesMin) return false
    lastLargeZxid = packet.txn.zxid
    return true
  }

  const deliver = (): void => {
    if (delivering || usedMs >= turnMs) return
    delivering = true
    let count = 0
    let readAtMs: number | undefined
    for (let next = take(); next !== null; next = take()) {
      if (next._tag === "Violated") {
        end(next.reason, `${next.detail} (${next.field} at byte ${next.offset})`)
        break
      }
      const isTimed = next._tag === "Packet" && mayTakeLong(next.packet)
      if (isTimed) readAtMs ??= clock.now()
      receive(next)
      count += 1
      if (!isTimed && count % packetsPerReading !== 0) continue
      const nowMs = clock.now()
      const tookMs = nowMs - (readAtMs ?? nowMs)
      // A sum over several turns would interrupt short batches, and each part would need a flush of its own.
      if (usedMs === 0 && tookMs > 0) clock.setImmediate(nextTurn)
      usedMs += tookMs
      readAtMs = nowMs
    }
    delivering = false
    if (closed || pauses > 0 || usedMs >= turnMs) return
    if (finished) {
      if (stream.atBoundary()) end("ended", "the other side closed the connection")
      else end("truncated", "the other side closed the connection within a packet or a snapshot")
    } else socket.resume()
  }
  const nextTurn = (): void => {
    usedMs = 0
    deliver()
  }

  return {
    arrived: (bytes) => {
      stream.push(plain(bytes))
      deliver()
      // Further data stays in the system's buffer until this data is processed.
      if (pauses > 0 || usedMs >= turnMs) socket.pause()
    },
    finish: () => {
      finished = true
      deliver()
    },
    isFinished: () => finished,
    limit: stream.limit,
    pause: () => {
      pauses += 1
    },
    resume: () => {
      if (pauses === 0 || closed) return false
      pauses -= 1
      return pauses === 0
    },
    isPaused: () => pauses > 0,
    deliver,
    close: () => {
      closed = true
    },
  }
}
