/**
 * A TCP connection of the election port. It has two phases: first the handshake, then notifications. Received bytes go to the handler of
 * the current phase.
 */
import type { Socket } from "node:net"
import { formatAddress } from "../../wire/address.ts"
import { handshakeFailure } from "../client-port/secure-arrivals.ts"
import { jobOf, type TimeSlices } from "../../platform/time-slices.ts"
import { receiveBuffer } from "../../platform/receive-buffer.ts"

/** The handler of a phase. */
type Phase = {
  /** Handles the message at the beginning of the received bytes. Returns its length, or 0 if it is incomplete. */
  readonly take: (bytes: Uint8Array) => number
  /**
   * Called once when the connection has ended for any reason. `left` is the number of bytes that belong to an incomplete message. `byPeer`
   * is false if this server has closed the connection.
   */
  readonly closed: (left: number, byPeer: boolean) => void
  /** Called each time the operating system has taken written bytes, also those of the phase before. */
  readonly written?: () => void
}

/** A connection. Its functions never throw. */
export type Connection = {
  /** The address of the other side, for log lines. */
  readonly remote: string
  /** The IP address of the other side. */
  readonly host: string
  /** True with TLS. */
  readonly isEncrypted: boolean
  /** Begins a phase. If the connection has already ended, calls `closed` of this phase at once. */
  readonly enter: (phase: Phase) => void
  /** True if the connection is open, and the operating system has taken all written bytes. */
  readonly idle: () => boolean
  /** Writes bytes. Calls `written` when the operating system has taken them. */
  readonly write: (bytes: Uint8Array, written: () => void) => void
  readonly close: () => void
}

/**
 * Creates a connection on a connected socket. `slices` shares the processing time between all connections of the port. With TLS 1.3, the other side
 * can refuse this server's certificate only after the handshake; `refused` then gets the reason.
 */
export const connectionOver = (socket: Socket, slices: TimeSlices, refused?: (why: string) => void): Connection => {
  const buffer = receiveBuffer()
  let phase: Phase | null = null
  let closedByUs = false
  let isClosed = false
  /** True when the socket is closed, and its messages are handled. */
  let hasEnded = false
  // Read now, because a closed socket has no address.
  const host = socket.remoteAddress ?? "unknown"
  const remote = formatAddress({ host, port: socket.remotePort ?? 0 })
  /** Handles messages until no complete one is left, or until the time slice is over. Returns true if the slice is over. */
  const take = (): boolean => {
    for (;;) {
      // Checked each time, because a message may close the connection or begin another phase.
      const current = phase
      const count = closedByUs || current === null ? 0 : current.take(buffer.pending())
      // A phase can also end without a message. The next phase then gets the same bytes.
      if (count === 0 && phase === current) return false
      buffer.drop(count)
      if (slices.isOver()) return true
    }
  }
  const reading = jobOf(() => {
    if (take()) return true
    if (isClosed) end()
    else socket.resume()
    return false
  })
  socket.on("data", (bytes: Uint8Array) => {
    if (closedByUs) return
    buffer.append(bytes)
    if (reading.isWaiting) return
    const isBegun = slices.begin()
    const isLeft = !isBegun || take()
    if (isBegun) slices.end()
    if (!isLeft) return
    // A peer that sends more than fits into a time slice must wait for the other connections.
    socket.pause()
    slices.later(reading)
  })
  // All other errors are handled by the `close` event, which follows each of them.
  socket.on("error", (error) => ("library" in error ? refused?.(handshakeFailure(error)) : undefined))
  const reportEnd = (): void => phase?.closed(buffer.pending().length, !closedByUs)
  const end = (): void => {
    hasEnded = true
    slices.cancel(reading)
    reportEnd()
  }
  socket.once("close", () => {
    isClosed = true
    // A server with a lower id closes directly after its handshake, which may still wait for a time slice.
    if (closedByUs || !reading.isWaiting) end()
  })
  // The TLS handshake or the login may have paused the socket.
  socket.resume()
  return {
    remote,
    host,
    isEncrypted: "encrypted" in socket,
    enter: (next) => {
      phase = next
      if (hasEnded) reportEnd()
    },
    idle: () => socket.writable && socket.writableLength === 0,
    write: (bytes, written) =>
      void socket.write(bytes, () => {
        written()
        phase?.written?.()
      }),
    close: () => {
      closedByUs = true
      socket.destroy()
    },
  }
}
