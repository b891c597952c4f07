/**
 * Sends and receives packets on one TCP connection between leader and learner. Closes the connection if no data arrives for too long.
 * src/protocol/zookeeper/zab checks the order of the packets. (Apache: LearnerHandler, Learner.readPacket, writePacket.)
 */
import type { Socket } from "node:net"
import { assert } from "../../base/assert.ts"
import { unpooledCopy } from "../../platform/buffers.ts"
import { bytesIn } from "../../protocol/zookeeper/zab/txn-list.ts"
import { clear, writeBytes, writerOf, written } from "../../wire/jute-writer.ts"
import type { Arrival } from "../../wire/packet-stream.ts"
import { isSentBy, type PacketLimits, type PacketSender } from "../../wire/quorum-packet.ts"
import { encodePacket, type WirePacket } from "../../wire/quorum-packet-contents.ts"
import type { TxnBytes } from "../../wire/quorum-packet-data.ts"
import { diskBytesPerMs } from "../disk/file-waits.ts"
import type { System } from "../system/system.ts"
import type { ChannelCounters, Ending, EndingReason, Traffic } from "./connection.ts"
import { type PutPacket, putterFor } from "./packet-order.ts"
import { packetReaderOf } from "./packet-reader.ts"
import { sendQueue, type SnapshotPieces } from "./send-queue.ts"
import { silenceTimerOf } from "./silence-timer.ts"

export type ChannelOptions = {
  readonly system: System
  readonly socket: Socket
  /** The role of the other side. */
  readonly from: PacketSender
  readonly limits: PacketLimits
  /** Returns the limit for the bytes that wait to be sent. The synchronization of a learner does not count. */
  readonly queueBytesMax: () => number
  /**
   * Returns the current size of the tree, in bytes. Until the learner has caught up, the queue may exceed `queueBytesMax` by this size. See
   * `Settings`.
   */
  readonly treeBytes: () => number
  readonly catchUpBytesMax?: () => number
  /** The longest time without data from the other side, in ms. */
  readonly silenceMs: number
  readonly counters: ChannelCounters
  /** Called for each received packet and each piece of a snapshot, in order. A piece is a view of a larger buffer. */
  readonly receive: (arrival: Arrival) => void
  /** Called once when the connection has ended, unless `close` has ended it. `receive` is not called after that. */
  readonly ended: (ending: Ending) => void
}

export type Channel = {
  /** The address of the other side, for log lines. */
  readonly remote: string
  /** Live counters. */
  readonly traffic: Readonly<Traffic>
  /** Sends a packet. If too many bytes wait to be sent, the connection ends with the reason `slow`. */
  readonly send: (packet: WirePacket) => void
  /** Sends a snapshot. Its SNAP packet must be sent first. Reads each piece only when the socket has taken the one before. */
  readonly sendSnapshot: (pieces: SnapshotPieces) => void
  /** Sends PROPOSAL and COMMIT for each transaction. Encodes them only when the socket has taken the packets before. */
  readonly sendHistory: (txns: readonly TxnBytes[]) => void
  /** The number of bytes that wait to be sent. */
  readonly queued: () => number
  /** The part of them that no other channel shares, and that exceeds the room for catching up. */
  readonly copiedBytes: () => number
  /** Ends the connection with the reason `slow`. */
  readonly endSlow: (detail: string) => void
  /** Sets the size limits for all packets after the current one. */
  readonly limit: (limits: PacketLimits) => void
  /** See `SendQueue.flush`. */
  readonly flush: () => void
  /** Must be called when NEWLEADER is acknowledged. From then on, `silenceMs` is the longest allowed time without data. */
  readonly synchronized: (silenceMs: number) => void
  /**
   * Stops reading until each call is followed by `resume`, so that further packets wait on the other side. Until `synchronized`, silence does
   * not count meanwhile.
   */
  readonly pause: () => void
  readonly resume: () => void
  /** Ends the connection and counts the reason. */
  readonly close: (ending: Ending) => void
}

/** The last packet that a channel has sent, and its bytes. A leader sends the same packet to several learners, and encodes it once. */
const last: { packet: WirePacket | undefined; bytes: Uint8Array } = { packet: undefined, bytes: new Uint8Array(0) }
const encoded = writerOf(1024)

/** Encodes a packet. A result that is smaller than a block is only valid until the next call. */
const bytesOf = (packet: WirePacket, blockBytes: number): Uint8Array => {
  if (packet !== last.packet) {
    last.bytes = encodePacket(packet, encoded)
    last.packet = packet
  }
  if (last.bytes.length >= blockBytes && last.bytes.buffer === encoded.bytes.buffer) last.bytes = unpooledCopy(last.bytes)
  return last.bytes
}

/** The remote address of an open connection, for log lines. */
export const remoteOf = ({ remoteAddress, remotePort }: Socket): string => `${remoteAddress ?? "unknown"}:${remotePort ?? "?"}`

/** Creates a channel on a connected socket. The caller must not have read data from the socket. */
export const channelOver = ({
  system,
  socket,
  from,
  limits,
  queueBytesMax,
  treeBytes,
  catchUpBytesMax = () => Number.POSITIVE_INFINITY,
  silenceMs,
  counters,
  receive,
  ended,
}: ChannelOptions): Channel => {
  const { clock, sizes } = system
  const speaker = from === "leader" ? "learner" : "leader"
  const traffic: Traffic = { establishedAtMs: clock.wallMs(), packetsReceived: 0, packetsSent: 0, requests: 0 }
  let allowedMs = silenceMs
  let closed = false
  /**
   * The size of the synchronization that was sent or received. While the learner writes it to its disk, later packets wait in the queue. So
   * the queue may exceed its limit by this many bytes until the learner has caught up.
   */
  let synchronizationBytes = 0
  /** The size of the transactions of a long DIFF, which stay in memory until all are sent. */
  let historyBytes = 0
  /** True on a leader until it sends NEWLEADER. */
  let isSynchronizing = from === "learner"
  /**
   * True on a leader until the learner has caught up. Until then, the learner may send nothing for a long time, so the progress of the
   * queue counts as a sign of life.
   */
  let isCatchingUp = from === "learner"
  /** True on a leader until the socket has taken the whole synchronization, which ends with NEWLEADER. */
  let isSendingSynchronization = from === "learner"
  /** True on a leader that has sent INFORM. An observer answers only PINGs, which can wait behind these transactions for any time. */
  let isToObserver = false
  /** True after NEWLEADER is acknowledged. */
  let isSynchronized = false

  const stop = (reason: EndingReason): void => {
    closed = true
    reader.close()
    silence.stop()
    counters.ended[reason] += 1
    queue.close()
    socket.destroy()
  }
  /** Ends the connection. Calls `ended` later, because the caller of `send` may not expect a callback during the call. */
  const end = (reason: EndingReason, detail: string, more?: Pick<Ending, "silentMs">): void => {
    if (closed) return
    stop(reason)
    clock.setImmediate(() => ended({ reason, detail, ...more }))
  }

  const queue = sendQueue({
    system,
    socket,
    progressed: (snapshotBytes, hasMore) => {
      synchronizationBytes += snapshotBytes
      // The system takes a few new transactions at once, also if the connection is broken. So they count only if the queue is longer.
      if (isCatchingUp && (isSendingSynchronization || hasMore)) recordSign()
      else if (isToObserver && hasMore && queue.length() > sizes.caughtUpBytes) recordSign()
      if (!isSynchronizing && !hasMore) isSendingSynchronization = false
      if (!isSynchronized || queue.length() > sizes.caughtUpBytes) return
      isCatchingUp = false
      synchronizationBytes = 0
    },
    failed: (why) => end("snapshot-failed", `cannot read the snapshot to send: ${why instanceof Error ? why.message : String(why)}`),
  })

  let put: PutPacket = queue.put

  const silenceLimitMs = (): number | undefined => {
    // A synchronized learner pauses while its disk is behind, and serves clients meanwhile. So its time limit continues.
    if (closed || (reader.isPaused() && !isSynchronized)) return undefined
    // A learner is silent while it writes the leader's snapshot, or while it reads its own files again after TRUNC.
    return isSynchronized ? allowedMs : allowedMs + Math.ceil(synchronizationBytes / diskBytesPerMs)
  }
  const silence = silenceTimerOf(clock, silenceLimitMs, (silentMs) =>
    end("silent", `received nothing for ${silentMs} ms${reader.isPaused() ? ", because the disk is behind" : ""}`, { silentMs }),
  )
  /** Records a sign of life from the other side. */
  const recordSign = (): void => (isSynchronized ? silence.refresh() : silence.restart())

  const catchingUpBytes = (): number => (isCatchingUp ? Math.min(Math.max(synchronizationBytes, treeBytes()), catchUpBytesMax()) : 0)

  const received = (arrival: Arrival): void => {
    if (arrival._tag === "Packet") {
      counters.packetsReceived += 1
      traffic.packetsReceived += 1
      if (traffic.packetsReceived === 1) put = putterFor(arrival.packet, queue)
      if (arrival.packet._tag === "REQUEST") traffic.requests += 1
      if (arrival.packet._tag === "TRUNC") synchronizationBytes += treeBytes()
    }
    receive(arrival)
  }
  const reader = packetReaderOf({ system, socket, from, limits, receive: received, end })

  socket.on("data", (bytes: Uint8Array) => {
    if (closed) return
    if (from === "leader" && !isSynchronized) synchronizationBytes += bytes.length
    recordSign()
    counters.bytesReceived += bytes.length
    system.machine.noteTraffic(bytes.length)
    reader.arrived(bytes)
  })
  socket.on("end", reader.finish)
  socket.on("error", (error: NodeJS.ErrnoException) => end("broken", `connection failed: ${error.code ?? error.message}`))
  socket.once("close", () => {
    // After a regular end, received packets may still wait for `resume`. The reader then ends the connection.
    if (!reader.isFinished()) end("broken", "the connection was closed")
  })
  silence.restart()
  socket.resume()

  function* historyPieces(txns: readonly TxnBytes[]): Generator<Uint8Array, void, undefined> {
    const piece = writerOf(sizes.packetBlockBytes)
    for (const txn of txns) {
      writeBytes(piece, bytesOf({ _tag: "PROPOSAL", txn }, Number.POSITIVE_INFINITY))
      writeBytes(piece, bytesOf({ _tag: "COMMIT", zxid: txn.zxid }, Number.POSITIVE_INFINITY))
      if (piece.at < sizes.packetBlockBytes && txn !== txns.at(-1)) continue
      counters.bytesSent += piece.at
      yield written(piece)
      clear(piece)
    }
    historyBytes = 0
  }

  return {
    remote: remoteOf(socket),
    traffic,
    send: (packet) => {
      if (!isSentBy(speaker, packet._tag)) assert(false, `a ${speaker} cannot send ${packet._tag}`)
      if (closed) return
      const bytes = bytesOf(packet, sizes.packetBlockBytes)
      put(bytes, packet)
      counters.packetsSent += 1
      traffic.packetsSent += 1
      counters.bytesSent += bytes.length
      if (isSynchronizing) synchronizationBytes += bytes.length
      if (packet._tag === "TRUNC") synchronizationBytes += treeBytes()
      if (packet._tag === "INFORM") isToObserver = true
      if (packet._tag === "NEWLEADER") isSynchronizing = false
      // Computing the limit takes longer than sending a small packet.
      if (queue.length() <= sizes.caughtUpBytes) return
      const bytesMax = queueBytesMax() + catchingUpBytes()
      if (queue.length() > bytesMax) end("slow", `more than ${bytesMax} bytes wait to be sent`)
    },
    sendSnapshot: queue.putSnapshot,
    sendHistory: (txns) => {
      counters.packetsSent += 2 * txns.length
      traffic.packetsSent += 2 * txns.length
      historyBytes = bytesIn(txns)
      queue.putSnapshot(historyPieces(txns))
    },
    queued: () => queue.length() + historyBytes,
    copiedBytes: () => Math.max(queue.copiedBytes() - Math.max(catchingUpBytes(), 0), 0),
    endSlow: (detail) => end("slow", detail),
    limit: reader.limit,
    flush: queue.flush,
    synchronized: (milliseconds) => {
      isSynchronized = true
      allowedMs = milliseconds
      silence.restart()
    },
    pause: () => {
      reader.pause()
      if (!isSynchronized) silence.stop()
    },
    resume: () => {
      if (!reader.resume()) return
      silence.restart()
      clock.setImmediate(reader.deliver)
    },
    close: ({ reason }) => {
      if (!closed) stop(reason)
    },
  }
}
