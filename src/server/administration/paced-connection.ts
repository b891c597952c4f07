/**
 * Reads HTTP requests from a connection, and passes them one at a time to the HTTP server of Node.js. A client may send a thousand requests
 * without waiting for responses (pipelining), and Node.js would handle all of them in one turn of the event loop. All other clients would
 * have to wait for that. (RFC 9112, section 9.3.2.)
 */
import type { Socket } from "node:net"
import { Duplex } from "node:stream"
import { jobOf, type TimeSlices } from "../../platform/time-slices.ts"
import type { ServerSizes } from "../system/sizes.ts"

export type PacedConnection = {
  /** The connection for the HTTP server. */
  readonly stream: Duplex
  /** Must be called when the HTTP server has received a request. The next request waits until `answered` is called. */
  readonly asked: () => void
  /** Must be called when the response is complete. */
  readonly answered: () => void
}

const [lineFeed, carriageReturn] = [0x0a, 0x0d]

/** Wraps a connection. Must be called before any data is read from the socket. */
export const pacedConnection = (socket: Socket, slices: TimeSlices, sizes: ServerSizes): PacedConnection => {
  let waiting: Buffer = Buffer.alloc(0)
  /** True while a request is being answered. */
  let isBusy = false
  let isEnded = false
  /** True if a line feed would now end an empty line. Carriage returns do not count. */
  let isAtLineStart = false

  /**
   * Removes and returns the bytes up to the next empty line, because another request may begin after it. Returns all bytes if there is no
   * empty line.
   */
  const take = (): Buffer => {
    let end = 0
    for (let isEmptyLine = false; end < waiting.length && !isEmptyLine; end += 1) {
      const byte = waiting[end]
      isEmptyLine = byte === lineFeed && isAtLineStart
      if (byte !== carriageReturn) isAtLineStart = byte === lineFeed && !isEmptyLine
    }
    const taken = waiting.subarray(0, end)
    waiting = waiting.subarray(end)
    return taken
  }

  const reading = jobOf(() => {
    if (isBusy || stream.destroyed) return false
    // During this call, the HTTP server may receive a request, and even answer it.
    if (waiting.length > 0) stream.push(take())
    if (isBusy || stream.destroyed) return false
    if (waiting.length > 0) return true
    if (isEnded) stream.push(null)
    else socket.resume()
    return false
  })

  const stream = new Duplex({
    // Does nothing, because `reading` passes on the data.
    read: () => undefined,
    write: (bytes: Buffer, _encoding, done) => void socket.write(bytes, done),
    writev: (chunks, done) => {
      socket.cork()
      for (const [index, { chunk }] of chunks.entries()) socket.write(chunk as Buffer, index === chunks.length - 1 ? done : undefined)
      socket.uncork()
    },
    final: (done) => {
      socket.destroySoon()
      done()
    },
    destroy: (_error, done) => {
      slices.cancel(reading)
      socket.destroy()
      done(null)
    },
  })
  socket.on("data", (bytes: Buffer) => {
    waiting = waiting.length === 0 ? bytes : Buffer.concat([waiting, bytes])
    if (waiting.length >= sizes.waitingHttpBytesMax) socket.pause()
    if (!isBusy) slices.later(reading)
  })
  socket.on("end", () => {
    isEnded = true
    if (!isBusy) slices.later(reading)
  })
  // Errors are handled by the `close` event, which follows each of them.
  socket.on("error", () => undefined)
  socket.once("close", () => void stream.destroy())

  return {
    stream,
    asked: () => {
      isBusy = true
    },
    answered: () => {
      isBusy = false
      slices.later(reading)
    },
  }
}
