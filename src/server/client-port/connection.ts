/**
 * A client connection: passes requests to the service, and sends the answers. If the service is busy or the client reads too slowly,
 * further requests wait. (Apache: NIOServerCnxn, NettyServerCnxn.)
 */
import type { Socket } from "node:net"
import type { Identity } from "../../store/prepare/access.ts"
import { opCode } from "../../store/request/request.ts"
import type { ClientTransport } from "../../store/service/dependencies.ts"
import { writes } from "../../store/service/ordering.ts"
import { isTlsHandshake } from "../../store/wire/decoding.ts"
import { jobOf, type TimeSlices } from "../../platform/time-slices.ts"
import type { System } from "../system/system.ts"
import type { Reason } from "./connections.ts"
import { framesOf, headerBytes, lengthBytes } from "./frames.ts"
import type { RequestMemory, Sender } from "./request-memory.ts"
import { type Outgoing, writeBuffer } from "./write-buffer.ts"

/** The functions with which the service handles one client connection. */
export type Client = {
  /** Handles a request: the bytes from `from` up to `to`, without the length prefix. The array is overwritten after this call. */
  readonly frame: (bytes: Uint8Array, from: number, to: number) => void
  /** The most bytes by which the transaction exceeds this frame, which has the operation `type`. */
  readonly growthOf?: (type: number, bytes: Uint8Array, from: number, to: number) => number
  /** True if a large request for the leader may be read or handled now. Otherwise the service pauses the transport. */
  readonly admits?: (bytes: number, isComplete: boolean) => boolean
  /**
   * Called when a request must wait, and when the client reads answers while the server has stopped reading its requests. Both show that
   * the client is alive, so the service renews the client's session.
   */
  readonly heard: () => void
  /** Called when the connection has ended, unless the service has closed it. */
  readonly ended: () => void
}

type WordAnswer = string | Iterable<string>

/** The functions that serve the clients of a port. */
export type Serving = {
  /**
   * Accepts a client. Returns undefined while the server serves no clients. The port then calls this function again when the client's first
   * request arrives, and closes the connection if the result is still undefined.
   */
  readonly accept: (transport: ClientTransport) => Client | undefined
  /**
   * Returns the answer to a four-letter word: a string, or for a long answer, pieces that are created on demand. Returns undefined if the
   * word is unknown. The connection is closed after the answer. `rest` has the bytes that arrived with the word. (Apache: server.command.)
   */
  readonly fourLetterWord: (word: string, transport: ClientTransport, rest: Uint8Array) => WordAnswer | Promise<WordAnswer> | undefined
}

export type ConnectionOptions = {
  readonly system: System
  readonly socket: Socket
  readonly address: string
  readonly port: number
  readonly identities: readonly Identity[]
  readonly serving: Serving
  readonly frameBytesMax: number
  readonly outgoing: Outgoing
  /** Shares the processing time between all clients. */
  readonly slices: TimeSlices
  readonly incoming: RequestMemory
  /**
   * Called when the time limit for creating a session no longer applies: when the service sends its first answer, which confirms or refuses
   * the session, or when a long answer to a four-letter word begins.
   */
  readonly answered: () => void
  /**
   * Called when the connection begins to close. The server then processes no more requests. Some answers may still be unsent. `reason` is
   * set if the port closes the connection for one of the reasons in `Reason`, and undefined otherwise. `why` has details for the log.
   * `ofService` is the service's reason.
   */
  readonly closed: (reason?: Reason, why?: string, ofService?: string) => void
}

export type Connection = {
  /** Handles the first `count` of these bytes. The array may be overwritten after this call. */
  readonly receive: (bytes: Uint8Array, count: number) => void
  readonly close: (reason?: Reason) => void
}

/** A connection is closed if no part of a long answer to a four-letter word can be sent for this time, in ms. */
const answerSilenceMs = 10_000

/**
 * Converts a length prefix to the four-letter word with the same four bytes; undefined if these are not lower-case letters. A word cannot
 * be mistaken for a length, because its bytes are a number above the limit for requests.
 */
const wordOf = (length: number): string | undefined => {
  const word = String.fromCharCode(length >>> 24, (length >>> 16) & 0xff, (length >>> 8) & 0xff, length & 0xff)
  return /^[a-z]{4}$/.test(word) ? word : undefined
}

/**
 * True if the data is a single ping or small write. Handling it takes about as long as storing it. By its used time, a client that writes
 * steadily would wait behind thousands of others with one long answer each.
 */
const isCheap = (client: Client | undefined, bytes: Uint8Array, count: number, bytesMax: number): boolean => {
  if (count < headerBytes || count > bytesMax) return false
  const view = new DataView(bytes.buffer, bytes.byteOffset)
  const type = view.getInt32(headerBytes - lengthBytes)
  if (view.getInt32(0) !== count - lengthBytes) return false
  return type === opCode.ping || (writes.has(type) && count + (client?.growthOf?.(type, bytes, lengthBytes, count) ?? 0) <= bytesMax)
}

/** Creates a connection. The caller must pass the data of the socket to `receive`. */
export const connectionOver = ({
  system: { clock, sizes },
  socket,
  address,
  port,
  identities,
  serving,
  frameBytesMax,
  outgoing,
  slices,
  incoming,
  answered,
  closed,
}: ConnectionOptions): Connection => {
  const { turn } = outgoing
  const { smallWriteBytes } = sizes.store.service
  let client: Client | undefined
  let isClosed = false
  /** True while the service accepts no requests from this client. */
  let isPaused = false
  let isSocketPaused = false
  /** True if the client has closed its side. It may still wait for answers. */
  let isEnded = false
  /** True if the client has sent a request. */
  let wasHeard = false
  /** True if the service has sent an answer to the client. */
  let wasAnswered = false
  /** The rest of a long answer to a four-letter word. */
  let answer: Iterator<string> | undefined

  /** True while requests must wait. */
  const isBlocked = (): boolean => isClosed || isPaused || output.isBehind()

  /** Closes the connection after the last answers. Does not notify the service. */
  const finish = (reason?: Reason, why?: string, ofService?: string): void => {
    if (isClosed) return
    isClosed = true
    slices.cancel(job)
    output.finish()
    socket.end()
    // Data that still arrives is discarded until the client closes its side.
    socket.resume()
    closed(reason, why, ofService)
  }

  /** Closes the connection after the last answers, and notifies the service. */
  const close = (reason?: Reason, why?: string): void => {
    if (isClosed) return
    finish(reason, why)
    client?.ended()
  }

  const frames = framesOf({
    bytesMax: frameBytesMax,
    isHeld: () => isBlocked() || slices.isOver(),
    lacksRoom: (type, bytes, from, to, isComplete) => {
      const size = to - from + (isComplete ? (client?.growthOf?.(type, bytes, from, to) ?? 0) : 0)
      return size > smallWriteBytes && (writes.has(type) || type === opCode.sync) && client?.admits?.(size, isComplete) === false
    },
    frame: (bytes, from, to) => {
      wasHeard = true
      leaveRoom()
      client ??= serving.accept(transport)
      if (client === undefined) close("not_serving")
      else client.frame(bytes, from, to)
    },
    refused: (length, rest) => {
      const word = wasHeard ? undefined : wordOf(length)
      const reply = word === undefined ? undefined : serving.fourLetterWord(word, transport, rest)
      if (reply === undefined && !wasHeard && isTlsHandshake(length))
        return close("tls_handshake", "the client uses TLS, but this port does not; TLS needs secureClientPort or client.portUnification")
      if (reply === undefined) return close("frame_length")
      if (typeof reply !== "string") return answerLater(reply)
      output.send(Buffer.from(reply))
      close()
    },
  })

  /** Begins an answer to a four-letter word that is long, or not known yet. */
  const answerLater = (reply: Iterable<string> | Promise<WordAnswer>): void => {
    socket.setTimeout(answerSilenceMs, () => close("too_slow"))
    answered()
    const begin = (pieces: WordAnswer): void => {
      answer = (typeof pieces === "string" ? [pieces] : pieces)[Symbol.iterator]()
      isPaused = false
      wake()
    }
    if (!(reply instanceof Promise)) return begin(reply)
    // The client may close its side meanwhile, and still waits for the answer.
    answer = [].values()
    isPaused = true
    void reply.then(begin)
  }

  /** Sends the next pieces of a long answer. Returns true if the time slice is over, and pieces are left. */
  const sendPieces = (pieces: Iterator<string>): boolean => {
    while (!isBlocked()) {
      const { done, value } = pieces.next()
      if (done === true) {
        close()
        return false
      }
      output.send(Buffer.from(value))
      clock.read()
      if (slices.isOver()) return true
    }
    return false
  }

  /** The part of `incoming` that this client uses, in bytes. */
  let usedBytes = 0
  /** Defined while a large request arrives, or waits for room in `incoming`. */
  let sender: Sender | undefined
  const leaveRoom = (): void => {
    if (sender === undefined) return
    incoming.leave(sender)
    sender = undefined
    if (isSocketPaused) wake()
  }
  const closeAsSlow = (): void => {
    close("too_slow")
    frames.drop()
    updateMemory()
  }
  /** Updates `incoming`. Stops reading a request that lacks room there, and closes the connection if this client uses too much. */
  const updateMemory = (): void => {
    const before = usedBytes
    usedBytes = isClosed ? 0 : frames.length()
    if (usedBytes !== before && incoming.update(before, usedBytes, sender)) return closeAsSlow()
    const missing = isBlocked() ? 0 : frames.missing()
    // A request keeps its room until its last byte, or a client could stall shortly before that.
    if (missing <= (sender === undefined ? smallWriteBytes : 0) || missing > frameBytesMax) return leaveRoom()
    sender ??= {
      bytes: frames.length,
      admitted: wake,
      isDelayed: () => job.isWaiting,
      stalled: () => (isBlocked() ? updateMemory() : closeAsSlow()),
    }
    if (!incoming.admits(sender, missing)) pauseSocket()
    else if (isSocketPaused) wake()
  }

  const pauseSocket = (): void => {
    if (!isSocketPaused) socket.pause()
    isSocketPaused = true
  }

  /** Continues a long answer, or handles waiting requests. Returns true if the time slice is over, and work is left. */
  const continueWork = (): boolean => {
    if (answer === undefined) frames.release()
    // The first waiting bytes may have been a four-letter word with a long answer.
    if (answer !== undefined) return sendPieces(answer)
    if (isClosed) frames.drop()
    if (isBlocked()) return false
    if (slices.isOver() && frames.length() > 0) return true
    if (isEnded) close()
    else if (isSocketPaused) {
      isSocketPaused = false
      socket.resume()
    }
    return false
  }

  const job = jobOf(
    () => {
      turn.begin()
      const isLeft = continueWork()
      turn.end()
      updateMemory()
      return isLeft && !isClosed
    },
    () => frames.length() / sizes.waitingRequestBytesMax,
  )

  /**
   * Schedules the waiting work for a later turn of the event loop, because the service may call this function in the middle of an
   * operation.
   */
  const wake = (): void => {
    if (!isBlocked() && (frames.length() > 0 || isSocketPaused || isEnded || answer !== undefined)) slices.later(job)
  }

  /**
   * Leaves further data in the socket if enough waits here, or if a large request begins: thousands of clients can have one. Otherwise the
   * socket is not paused, because pausing and resuming it are system calls.
   */
  const limitReading = (): void => {
    if (frames.length() >= sizes.waitingRequestBytesMax || frames.missing() > smallWriteBytes) pauseSocket()
  }

  /** Stores requests that must wait. */
  const keep = (bytes: Uint8Array, count: number): void => {
    if (frames.keep(bytes, count)) client?.heard()
    limitReading()
    updateMemory()
    wake()
  }

  const output = writeBuffer(socket, outgoing, {
    caughtUp: wake,
    // While the socket is paused, the client's pings are not read. But a client that reads its answers is alive, too.
    progressed: () => {
      if (isSocketPaused) client?.heard()
    },
    tooSlow: () => {
      if (isClosed) return
      isClosed = true
      slices.cancel(job)
      socket.destroy()
      closed("too_slow")
      // Called later, because the service may be in the middle of sending an answer.
      process.nextTick(() => client?.ended())
    },
  })

  const transport: ClientTransport = {
    address,
    port,
    identities,
    send: (bytes) => {
      if (isClosed) return
      if (!wasAnswered) {
        wasAnswered = true
        answered()
      }
      output.send(bytes)
    },
    close: (reason, why) => finish(undefined, why, reason),
    pause: () => {
      isPaused = true
    },
    resume: () => {
      isPaused = false
      wake()
    },
  }

  client = serving.accept(transport)
  // Errors are handled by the `close` event, which follows each of them.
  socket.on("error", () => undefined)
  socket.once("end", () => {
    isEnded = true
    // Requests that wait are processed first, as in ZooKeeper, which reads all requests before it sees that the client has closed its side.
    // `continueWork` then closes the connection.
    const isWaiting = job.isWaiting || answer !== undefined || (isBlocked() && frames.length() > 0)
    if (!isWaiting) close()
  })
  socket.once("close", () => {
    close()
    output.forget()
    updateMemory()
  })

  return {
    receive: (bytes, count) => {
      if (isClosed || answer !== undefined) return
      if (job.isWaiting || isBlocked()) return keep(bytes, count)
      if (!slices.begin()) {
        if (wasHeard && frames.length() === 0 && isCheap(client, bytes, count, Math.min(smallWriteBytes, frameBytesMax)))
          client?.frame(bytes, lengthBytes, count)
        else keep(bytes, count)
        return
      }
      turn.begin()
      frames.arrived(bytes, count)
      turn.end()
      slices.end()
      if (isClosed) frames.drop()
      else if (isPaused) limitReading()
      else if (slices.isOver()) wake()
      updateMemory()
    },
    close,
  }
}
