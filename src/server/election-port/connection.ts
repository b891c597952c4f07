/**
 * A TCP connection of the election port. It has two phases: first the handshake, then notifications. Received bytes go to the handler of
 * the current phase.
 */
import { connect, isIP, type Socket } from "node:net"
import { type Address, formatAddress } from "../../store/wire/address.ts"
import { handshakeFailure } from "../client-port/secure-arrivals.ts"
import { findAddresses } from "../../platform/host-addresses.ts"
import type { PeerSecurity } from "../peer-security/peer-security.ts"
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
  /** Begins a phase. If the connection has already ended, calls `closed` of this phase at once. */
  readonly enter: (phase: Phase) => void
  /** True if the connection is open, and the operating system has taken all written bytes. */
  readonly idle: () => boolean
  /** Writes bytes. Calls `written` when the operating system has taken them. */
  readonly write: (bytes: Uint8Array, written: () => void) => void
  /** Writes the last bytes, and closes this side of the connection. The other side must then close it as well. */
  readonly finish: (bytes: Uint8Array) => void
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
  let hasEnded = false
  // Read now, because a closed socket has no address.
  const remote = formatAddress({ host: socket.remoteAddress ?? "unknown", port: socket.remotePort ?? 0 })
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
    socket.resume()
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
  socket.once("close", () => {
    hasEnded = true
    slices.cancel(reading)
    reportEnd()
  })
  // The TLS handshake or the login may have paused the socket.
  socket.resume()
  return {
    remote,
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
    finish: (bytes) => {
      closedByUs = true
      socket.end(bytes)
    },
    close: () => {
      closedByUs = true
      socket.destroy()
    },
  }
}

// Connects to a peer. Tries the peer's addresses one after the other, with one time limit for all, of which each gets an equal share.
// (By default, Node.js gives each address of a host 250 ms. Over a slow link, no connection would open in that time.)

/** An attempt to connect. */
export type Dialing = { readonly cancel: () => void }

type DialingOptions = {
  readonly addresses: readonly Address[]
  readonly timeoutMs: number
  readonly keepAlive: boolean
  /** Performs the TLS handshake; null without TLS. */
  readonly secure: PeerSecurity["dial"]
  /** The configured name or address of the peer, which its certificate must have. Undefined for a server that is not a member. */
  readonly name: string | undefined
  /** Called for each socket that is created. */
  readonly opened: (socket: Socket) => void
  /** Called if the attempt succeeds. Must add an error listener to the socket, which has none. `host` is the name of the peer. */
  readonly connected: (socket: Socket, host: string) => void
  /** Called if no address answers. */
  readonly failed: (why: string, isMistake: boolean) => void
}

const reasonOf = (error: unknown): string =>
  error instanceof Error ? ("code" in error && typeof error.code === "string" ? error.code : error.message) : String(error)

/** Starts an attempt. Calls the callbacks only after this function has returned, and none after `cancel`. */
export const dial = ({ addresses, timeoutMs, keepAlive, secure, name, opened, connected, failed }: DialingOptions): Dialing => {
  let current: Socket | null = null
  let why = "no address is known"
  /** True if the last attempt has failed because of an unknown host name, or in the TLS handshake. */
  let isMistake = false
  let over = false
  const deadlineMs = performance.now() + timeoutMs
  let shareEnds: NodeJS.Timeout | undefined
  const end = (): void => {
    over = true
    clearTimeout(deadline)
    clearTimeout(shareEnds)
    current?.destroy()
  }
  const fail = (): void => {
    end()
    failed(why, isMistake)
  }
  const deadline = setTimeout(() => {
    why = `no answer within ${timeoutMs} ms`
    fail()
  }, timeoutMs)
  /** Tries the first target, and then the others. Replaces the name of a host by its addresses. */
  const attempt = ([target, ...others]: readonly Address[]): void => {
    if (over) return
    if (target === undefined) return fail()
    const { host, port } = target
    if (isIP(host) === 0)
      return findAddresses(host, undefined, (found, reason) => {
        if (found.length === 0) [why, isMistake] = [`${formatAddress(target)}: ${reason}`, true]
        attempt([...found.map((address) => ({ host: address, port })), ...others])
      })
    let isPast = false
    const next = (error: unknown, refused = false): void => {
      if (over || isPast) return
      isPast = true
      isMistake = refused
      clearTimeout(shareEnds)
      why = `${formatAddress(target)}: ${reasonOf(error)}`
      setImmediate(attempt, others)
    }
    try {
      const socket = connect({ host, port, noDelay: true, keepAlive })
      if (others.length > 0) {
        const shareMs = (deadlineMs - performance.now()) / (others.length + 1)
        shareEnds = setTimeout(() => socket.destroy(new Error(`no answer within ${Math.round(shareMs)} ms`)), shareMs)
      }
      current = socket
      opened(socket)
      const broken = (error: Error): void => next(error)
      socket.on("error", broken)
      const succeed = (ready: Socket): void => {
        if (over || isPast) return
        over = true
        clearTimeout(deadline)
        clearTimeout(shareEnds)
        connected(ready, name ?? addresses[0]?.host ?? host)
        socket.off("error", broken)
      }
      socket.once("connect", () => {
        if (over) return
        if (secure === null) succeed(socket)
        else secure(socket, name ?? host, (result) => (typeof result === "string" ? next(new Error(result), true) : succeed(result)))
      })
    } catch (error) {
      // `connect` throws if the address is invalid. For an address from a handshake, only the format was checked.
      next(error)
    }
  }
  setImmediate(attempt, addresses)
  return { cancel: end }
}
