/**
 * A client connection: passes requests to the service, and sends the answers. If the service is busy or the client reads too slowly,
 * further requests wait. (Apache: NIOServerCnxn, NettyServerCnxn.)
 */
import type { Socket } from "node:net"
import { intAt } from "../../base/int-bytes.ts"
import type { Identity } from "../../request/prepare/access.ts"
import { opCode } from "../../request/request.ts"
import type { ClientTransport } from "../../service/dependencies.ts"
import * as Admission from "../../service/admission.ts"
import { writes } from "../../service/ordering/ordering.ts"
import type { Client } from "../../service/service.ts"
import { isTlsHandshake } from "../../wire/decoding.ts"
import type { TimeSlices } from "../../platform/time-slices.ts"
import type { System } from "../system/system.ts"
import type { Reason } from "./connections.ts"
import { headerBytes, lengthBytes } from "./frames.ts"
import { type Input, inputOf } from "./input.ts"
import { longAnswerOf } from "./long-answer.ts"
import { type Outgoing, writeBuffer } from "./write-buffer.ts"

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

type Closing = { readonly reason: string; readonly session: bigint }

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
  readonly admission: Admission.Admission
  /**
   * Called when the time limit for creating a session no longer applies: when the service sends its first answer, which confirms or refuses
   * the session, or when a long answer to a four-letter word begins.
   */
  readonly answered: () => void
  /**
   * Called when the connection begins to close. The server then processes no more requests. Some answers may still be unsent. `reason` is
   * set if the port closes the connection for one of the reasons in `Reason`, and undefined otherwise. `why` has details for the log.
   * `ofService` is the service's reason, and the session.
   */
  readonly closed: (reason?: Reason, why?: string, ofService?: Closing) => void
}

export type Connection = {
  /** Handles the first `count` of these bytes. The array may be overwritten after this call. */
  readonly receive: (bytes: Uint8Array, count: number) => void
  /** The most bytes that the next read from the socket should take. */
  readonly wantedBytes: () => number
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

const lengthText = (length: number, bytesMax: number): string => {
  const word = wordOf(length)
  if (word !== undefined) return `the four-letter word ${word} is unknown`
  if (length < 0) return "the data is no request of ZooKeeper's protocol"
  return `a request has ${length} bytes, but jute.maxbuffer is ${bytesMax}; send less, or raise it on all servers and clients`
}

/**
 * True if the data is a single ping or small write. Handling it takes about as long as storing it. By its used time, a client that writes
 * steadily would wait behind thousands of others with one long answer each.
 */
const isCheap = (client: Client, bytes: Uint8Array, count: number, bytesMax: number): boolean => {
  if (count < headerBytes || count > bytesMax || intAt(bytes, 0) !== count - lengthBytes) return false
  const type = intAt(bytes, headerBytes - lengthBytes)
  return type === opCode.ping || (writes.has(type) && client.costOf(bytes, lengthBytes, count).bytes <= bytesMax)
}

/** Creates a connection. The caller must pass the data of the socket to `receive`. */
export const connectionOver = (options: ConnectionOptions): Connection => {
  const { system, socket, address, port, identities, serving, frameBytesMax, outgoing, slices, admission, answered, closed } = options
  const { machine } = system
  const quickBytesMax = Math.min(system.sizes.store.service.smallWriteBytes, frameBytesMax)
  let client: Client | undefined
  let isClosed = false
  /** True while the service accepts no requests from this client. */
  let isPaused = false
  /** True if the client has sent a request. */
  let wasHeard = false
  /** True if the service has sent an answer to the client. */
  let wasAnswered = false

  /** True while requests must wait. */
  const isBlocked = (): boolean => isClosed || isPaused || ticket.line !== undefined || output.isBehind()

  const stop = (): void => {
    isClosed = true
    input.stop()
    Admission.leave(ticket)
  }

  const ticket = Admission.ticketOf(admission, {
    changed: () => input.admissionChanged(),
    close: (why) => {
      const wasOpen = !isClosed
      stop()
      socket.destroy()
      output.forget()
      if (!wasOpen) return
      closed("too_slow", why)
      // Called later, because the service may be in the middle of sending an answer.
      process.nextTick(() => client?.ended())
    },
  })

  /** Closes the connection after the last answers. Does not notify the service. */
  const finish = (reason?: Reason, why?: string, ofService?: Closing): void => {
    if (isClosed) return
    stop()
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

  /** Passes a request to the service. Returns false if it must wait for the admission. */
  const handle = (bytes: Uint8Array, from: number, to: number): boolean => {
    wasHeard = true
    client ??= serving.accept(transport)
    if (client === undefined) {
      close("not_serving")
      return true
    }
    const cost = client.costOf(bytes, from, to)
    if (!Admission.mayHandle(ticket, cost)) return false
    client.frame(bytes, from, to, cost)
    machine.noteTraffic(cost.bytes)
    return true
  }

  /** Handles a length prefix that no request can have. */
  const refused = (length: number, rest: Uint8Array): void => {
    const word = wasHeard ? undefined : wordOf(length)
    const reply = word === undefined ? undefined : serving.fourLetterWord(word, transport, rest)
    if (reply === undefined && !wasHeard && isTlsHandshake(length))
      return close("tls_handshake", "the client uses TLS, but this port does not; TLS needs secureClientPort or client.portUnification")
    if (reply === undefined) return close("frame_length", lengthText(length, frameBytesMax))
    if (typeof reply !== "string") return answerLater(reply)
    output.send(Buffer.from(reply))
    close()
  }

  /** Begins an answer to a four-letter word that is long, or not known yet. */
  const answerLater = (reply: Iterable<string> | Promise<WordAnswer>): void => {
    socket.setTimeout(answerSilenceMs, () => close("too_slow"))
    answered()
    const sending = { system, slices, isBlocked, send: output.send, close }
    const begin = (pieces: WordAnswer): void => {
      input.answerWith(longAnswerOf(typeof pieces === "string" ? [pieces] : pieces, sending))
      transport.resume()
    }
    if (!(reply instanceof Promise)) return begin(reply)
    // The client may close its side meanwhile, and still waits for the answer.
    input.answerWith(longAnswerOf([], sending))
    transport.pause()
    void reply.then(begin)
  }

  const input: Input = inputOf(options, ticket, {
    isBlocked,
    isBehind: () => output.isBehind(),
    isQuick: (bytes, count) => wasHeard && client !== undefined && isCheap(client, bytes, count, quickBytesMax),
    handle,
    refused,
    heard: () => client?.heard(),
    close,
  })

  const output = writeBuffer(socket, outgoing, ticket, {
    caughtUp: input.wake,
    // While the socket is paused, the client's pings are not read. But a client that reads its answers is alive, too.
    hasRead: () => {
      if (input.isSocketPaused()) client?.heard()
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
      machine.noteTraffic(bytes.length)
    },
    close: (reason, why, session = 0n) => finish(undefined, why, { reason, session }),
    ticket,
    isDelayed: () => ticket.line !== undefined || input.isWaiting(),
    pause: () => {
      isPaused = true
    },
    resume: () => {
      isPaused = false
      input.wake()
    },
  }

  client = serving.accept(transport)
  // Errors are handled by the `close` event, which follows each of them.
  socket.on("error", () => undefined)
  socket.once("end", input.ended)
  socket.once("close", () => {
    close()
    output.forget()
  })

  return { receive: input.receive, wantedBytes: input.wantedBytes, close }
}
