/**
 * The send queue of a connection. Merges packets into blocks, so that there are fewer writes. Reads a snapshot piece by piece during the
 * transfer, to save memory. Packets after the snapshot wait until it is complete. (Apache: LearnerHandler.startSendingPackets, whose queue
 * is unbounded.)
 */
import type { Socket } from "node:net"
import { batchEnds, nextTurn } from "../../platform/batching.ts"
import { unpooledCopy } from "../../platform/buffers.ts"
import type { System } from "../system/system.ts"

/** The pieces of a snapshot in order. A piece must not change after it was yielded. `return` is called if not all pieces are sent. */
export type SnapshotPieces = (Iterable<Uint8Array> | AsyncIterable<Uint8Array>) & { readonly return?: (value: undefined) => unknown }

export type SendQueueOptions = {
  readonly system: System
  readonly socket: Socket
  /**
   * Called when the socket has taken a block of packets or a piece of a snapshot. `snapshotBytes` is the length of the piece, and 0 for a
   * block. `hasMore` is true if more data waits.
   */
  readonly progressed: (snapshotBytes: number, hasMore: boolean) => void
  /** Called if the rest of a snapshot cannot be read. */
  readonly failed: (why: unknown) => void
}

export type SendQueue = {
  /** Adds a copy of the bytes to the queue. Bytes that fill a block are not copied, and must not change. */
  readonly put: (bytes: Uint8Array) => void
  /** Adds a snapshot, or a long DIFF, to the queue. The queue later reads all pieces, or calls `pieces.return` if it is closed first. */
  readonly putSnapshot: (pieces: SnapshotPieces) => void
  /** Keeps a place in the queue. Later bytes wait until the returned function has filled it. */
  readonly reserve: () => (bytes: Uint8Array) => void
  /**
   * The number of bytes that wait to be sent, including those in the socket's buffer. The pieces of a snapshot count only while they are in
   * this buffer.
   */
  readonly length: () => number
  /** The part of them in blocks, which no other queue shares. */
  readonly copiedBytes: () => number
  /** Writes the packets that wait only for the end of their batch. It can be called in the middle of a step, because it reads no snapshot. */
  readonly flush: () => void
  /** Drops the queue and stops reading snapshots. */
  readonly close: () => void
}

type Item =
  | { readonly _tag: "Block" | "Packet"; readonly bytes: Uint8Array }
  | { readonly _tag: "Snapshot"; readonly pieces: SnapshotPieces }

type Reserved = { readonly _tag: "Reserved" }

const noBlock = Buffer.alloc(0)

/** Creates an empty queue. */
export const sendQueue = ({ system: { clock, sizes }, socket, progressed, failed }: SendQueueOptions): SendQueue => {
  const { packetBlockBytes: blockBytes, firstPacketBlockBytes: firstBlockBytes } = sizes
  const items: (Item | Reserved)[] = []
  /** The block being filled, which is not in `items` yet. */
  let block: Uint8Array = noBlock
  let filled = 0
  let waiting = 0
  let copied = 0
  /** The number of items that wait for the end of their batch. */
  let batched = 0
  let sending = false
  /** The bytes that the running loop has written since its last pause. */
  let turnBytes = 0
  let closed = false
  let wake = (): void => undefined

  const endBlock = (): void => {
    const bytes = block.subarray(0, filled)
    // A view keeps its whole block in memory, so one that must wait is copied if it leaves much unused.
    if (filled > 0) items.push({ _tag: "Block", bytes: items.length > 0 && filled < 0.75 * block.length ? unpooledCopy(bytes) : bytes })
    copied += filled
    block = noBlock
    filled = 0
  }

  const drained = (): Promise<void> =>
    new Promise((resolve) => {
      wake = resolve
    })

  /**
   * Writes bytes. Returns a promise if the next write must wait, for the socket or for the next turn of the event loop. A wait for the socket
   * is no substitute for a turn: if the system takes a large write at once, Node.js emits `drain` before any timer or other socket.
   */
  const write = (bytes: Uint8Array): Promise<unknown> | undefined => {
    const waited = socket.write(bytes) ? undefined : drained()
    turnBytes += bytes.length
    if (turnBytes < sizes.sentTurnBytes) return waited
    turnBytes = 0
    return Promise.all([waited, nextTurn(clock)])
  }

  const sendPieces = async (pieces: SnapshotPieces): Promise<void> => {
    try {
      for await (const piece of pieces) {
        if (closed) return
        await write(piece)
        if (closed) return
        progressed(piece.length, true)
      }
    } catch (error) {
      if (!closed) failed(error)
    }
  }

  /** Removes and returns the first item, unless its place is only reserved. */
  const next = (): Item | undefined => {
    if (items.length === 0) endBlock()
    const [first] = items
    if (first?._tag === "Reserved") return undefined
    items.shift()
    return first
  }

  /** Sends until the queue is empty. At most one such loop runs. */
  const send = async (): Promise<void> => {
    sending = true
    turnBytes = 0
    for (let item = next(); item !== undefined; item = next()) {
      if (item._tag === "Snapshot") await sendPieces(item.pieces)
      else {
        waiting -= item.bytes.length
        if (item._tag === "Block") copied -= item.bytes.length
        await write(item.bytes)
        if (!closed) progressed(0, items.length > 0 ? items[0]?._tag !== "Reserved" : filled > 0)
      }
    }
    sending = false
  }

  const atEndOfBatch = batchEnds(clock, sizes.singleBatchesMin, () => batched)
  const sendBatch = (): void => {
    batched = 0
    if (!sending && !closed) void send()
  }
  const schedule = (): void => {
    if (sending || closed) return
    batched += 1
    if (batched === 1) atEndOfBatch(sendBatch)
  }

  socket.on("drain", () => wake())
  return {
    put: (bytes) => {
      if (closed) return
      waiting += bytes.length
      if (filled + bytes.length > blockBytes) endBlock()
      if (bytes.length >= blockBytes) items.push({ _tag: "Packet", bytes })
      else {
        if (filled + bytes.length > block.length) {
          const mustWait = sending || items.length > 0
          const size = !mustWait && filled + bytes.length <= firstBlockBytes ? firstBlockBytes : blockBytes
          // The pool of Node.js is quicker than new memory, but a waiting block would keep its whole slab. Only the filled part is sent.
          const grown = mustWait ? Buffer.allocUnsafeSlow(size) : Buffer.allocUnsafe(size)
          grown.set(block.subarray(0, filled))
          block = grown
        }
        block.set(bytes, filled)
        filled += bytes.length
      }
      schedule()
    },
    putSnapshot: (pieces) => {
      if (closed) return void pieces.return?.(undefined)
      endBlock()
      items.push({ _tag: "Snapshot", pieces })
      schedule()
    },
    reserve: () => {
      const place: Reserved = { _tag: "Reserved" }
      endBlock()
      items.push(place)
      return (bytes) => {
        if (closed) return
        waiting += bytes.length
        items[items.indexOf(place)] = { _tag: "Packet", bytes: unpooledCopy(bytes) }
        schedule()
      }
    },
    length: () => waiting + socket.writableLength,
    copiedBytes: () => copied,
    flush: () => {
      if (items.length === 0 && filled > 0) sendBatch()
    },
    close: () => {
      closed = true
      for (const item of items) if (item._tag === "Snapshot") item.pieces.return?.(undefined)
      items.length = 0
      filled = 0
      waiting = 0
      copied = 0
      wake()
    },
  }
}
