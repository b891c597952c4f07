/**
 * The write buffer of one client. Merges the answers of one turn of the event loop into one write. A client is behind while the operating
 * system does not accept more data for it. Its requests then wait until it has read its answers. If the unsent answers to all such clients
 * use too much memory, the server disconnects the clients whose unsent answers have at least the average size.
 */
import type { Socket } from "node:net"
import type { ServerSizes } from "../system/sizes.ts"

/** A pool of buffers for answers that wait to be written. Reusing buffers is faster than allocating new ones. */
type BufferPool = {
  /** Returns an unused buffer. */
  readonly take: () => Buffer
  /** Puts a buffer back into the pool. */
  readonly give: (block: Buffer) => void
}

/** Creates a pool for buffers of `bytes` bytes. It keeps up to `keptMax` unused buffers. */
const bufferPool = (bytes: number, keptMax: number): BufferPool => {
  const kept: Buffer[] = []
  return {
    take: () => kept.pop() ?? Buffer.allocUnsafeSlow(bytes),
    give: (block) => {
      if (kept.length < keptMax) kept.push(block)
    },
  }
}

/** Delays writes to the end of a turn of the event loop, so that all answers that a client gets in this turn are sent with one write. */
type Turn = {
  /** Calls `flush` at the end of the current turn. */
  readonly atEnd: (flush: () => void) => void
  /** Makes the turn last until `end` is called. Otherwise, it ends when the current callback of the event loop returns. */
  readonly begin: () => void
  readonly end: () => void
}

/** Creates a turn without pending writes. */
export const newTurn = (): Turn => {
  let waiting: (() => void)[] = []
  let isOpen = false
  let isScheduled = false

  const flushAll = (): void => {
    isScheduled = false
    const flushes = waiting
    if (flushes.length === 0) return
    waiting = []
    // The answer to a write follows the events that the write causes, which can go to thousands of other clients. So the last one is sent first.
    for (let flush = flushes.pop(); flush !== undefined; flush = flushes.pop()) flush()
  }

  return {
    atEnd: (flush) => {
      waiting.push(flush)
      if (isOpen || isScheduled) return
      isScheduled = true
      process.nextTick(flushAll)
    },
    begin: () => {
      isOpen = true
    },
    end: () => {
      isOpen = false
      flushAll()
    },
  }
}

/** The data that the write buffers of all clients share. */
export type Outgoing = {
  readonly sizes: ServerSizes
  readonly turn: Turn
  readonly small: BufferPool
  readonly large: BufferPool
  /** Limit for the unsent bytes of all clients that are behind. */
  readonly behindBytesMax: () => number
  /** The number of clients that are behind. */
  behind: number
  /** The unsent bytes of all clients that are behind. */
  behindBytes: number
}

/** Creates the shared data, without unsent bytes. */
export const sharedOutgoing = (behindBytesMax: () => number, sizes: ServerSizes): Outgoing => ({
  sizes,
  turn: newTurn(),
  small: bufferPool(sizes.smallAnswerBytes, 2048),
  large: bufferPool(sizes.largeAnswerBytes, 64),
  behindBytesMax,
  behind: 0,
  behindBytes: 0,
})

type WriteBuffer = {
  /** Sends bytes at the end of the turn. The array may be overwritten after this call. */
  readonly send: (bytes: Uint8Array) => void
  /** Writes the bytes of this turn now. */
  readonly flush: () => void
  /** Passes all unsent bytes to the socket. The caller can then close the socket. */
  readonly finish: () => void
  /** True while the client is behind: the operating system has not accepted all earlier answers to it. */
  readonly isBehind: () => boolean
  /** Discards unsent bytes after the connection has ended. */
  readonly forget: () => void
}

type WriteBufferOptions = {
  /** Called when a client that was behind has caught up. */
  readonly caughtUp: () => void
  /** Called when a client has read some data, but is still behind. */
  readonly progressed: () => void
  /** Called when the client must be disconnected, because its unsent answers use too much memory. */
  readonly tooSlow: () => void
}

/** Creates the write buffer of an open socket. */
export const writeBuffer = (socket: Socket, outgoing: Outgoing, { caughtUp, progressed, tooSlow }: WriteBufferOptions): WriteBuffer => {
  const { turn, small, large } = outgoing
  const { smallAnswerBytes: smallBytes, largeAnswerBytes: largeBytes, answerPieceBytes: pieceBytes } = outgoing.sizes
  /** The buffer with the answers of this turn, and the number of its used bytes. */
  let block: Buffer | null = null
  let end = 0
  /** The unsent bytes of this client in `outgoing.behindBytes`; 0 if the client is not behind. */
  let unsentBytes = 0
  /** Data that was not passed to the socket yet, because the client is behind. */
  let waiting: Buffer[] = []
  let waitingBytes = 0

  const giveBack = (one: Buffer): void => (one.length === smallBytes ? small : large).give(one)

  const setUnsentBytes = (bytes: number): void => {
    outgoing.behind += Number(bytes > 0) - Number(unsentBytes > 0)
    outgoing.behindBytes += bytes - unsentBytes
    unsentBytes = bytes
  }

  const forget = (): void => {
    waiting = []
    waitingBytes = 0
    setUnsentBytes(0)
  }

  /** Writes waiting data in pieces, until the socket accepts no more. Returns false in that case, and true if all data was written. */
  const writePieces = (): boolean => {
    let isReady = true
    while (isReady && waiting.length > 0) {
      socket.cork()
      for (let left = pieceBytes; left > 0 && waiting.length > 0;) {
        const first = waiting[0] as Buffer
        const part = first.subarray(0, left)
        if (part.length === first.length) waiting.shift()
        else waiting[0] = first.subarray(left)
        left -= part.length
        waitingBytes -= part.length
        isReady = socket.write(part)
      }
      socket.uncork()
      isReady ||= socket.writableLength === 0
    }
    return isReady
  }

  const write = (bytes: Buffer): void => {
    if (socket.destroyed) return
    if (unsentBytes === 0 && bytes.length <= pieceBytes) {
      if (socket.write(bytes) || socket.writableLength === 0) return
    } else {
      waiting.push(bytes)
      waitingBytes += bytes.length
      if (unsentBytes === 0 && writePieces()) return
    }
    setUnsentBytes(waitingBytes + socket.writableLength)
    // Only a client with at least the average number of unsent bytes is disconnected.
    if (outgoing.behindBytes > outgoing.behindBytesMax() && unsentBytes * outgoing.behind >= outgoing.behindBytes) tooSlow()
  }

  const flush = (): void => {
    if (block === null) return
    const bytes = block
    const written = bytes.subarray(0, end)
    block = null
    end = 0
    if (unsentBytes > 0 || socket.writableLength > 0) {
      // The data must wait, so it is copied to a buffer of its exact size, and the block can be reused.
      write(Buffer.from(written))
      return giveBack(bytes)
    }
    write(written)
    // If the operating system has not taken all bytes, the socket still needs the block.
    if (socket.writableLength === 0) giveBack(bytes)
  }

  /** Returns a block with space for `count` more bytes; null if they do not fit into the largest block. */
  const blockFor = (count: number): Buffer | null => {
    if (block !== null && end + count <= largeBytes) {
      const grown = large.take()
      block.copy(grown, 0, 0, end)
      giveBack(block)
      return grown
    }
    flush()
    if (count > largeBytes) return null
    turn.atEnd(flush)
    return count > smallBytes ? large.take() : small.take()
  }

  socket.on("drain", () => {
    if (writePieces()) {
      setUnsentBytes(0)
      caughtUp()
    } else {
      setUnsentBytes(waitingBytes + socket.writableLength)
      progressed()
    }
  })

  return {
    send: (bytes) => {
      if (block === null || end + bytes.length > block.length) {
        const next = blockFor(bytes.length)
        if (next === null) return write(Buffer.from(bytes))
        block = next
      }
      block.set(bytes, end)
      end += bytes.length
    },
    flush,
    finish: () => {
      flush()
      if (!socket.destroyed) for (const bytes of waiting) socket.write(bytes)
      waiting = []
      waitingBytes = 0
    },
    isBehind: () => unsentBytes > 0,
    forget,
  }
}
