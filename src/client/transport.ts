/** Sockets, clock and timers of a session in a Node.js process. */
import { connect as connectPlain, isIP, type LookupFunction, Socket } from "node:net"
import { checkServerIdentity, connect as connectTls, type ConnectionOptions, createSecureContext } from "node:tls"
import { type ClientSizes, usualClientSizes } from "../base/sizes.ts"
import { receiveBuffer } from "../platform/receive-buffer.ts"
import { findAddresses, withoutFinalDot } from "../platform/host-addresses.ts"
import { type Clock, processClock } from "./clock.ts"
import { lengthBytes } from "./protocol/requests.ts"
import type { Endpoint, Session, SessionDependencies } from "./protocol/session-types.ts"

/** Parses keys and certificates once for all connections. @throws the error of Node.js for invalid ones */
const checkedOptions = (tls: ConnectionOptions): ConnectionOptions => ({
  ...tls,
  secureContext: tls.secureContext ?? createSecureContext(tls),
})

/**
 * Adds the name that the server's certificate must contain: `servername`, or else the host of the connect string. A host name is
 * also sent to the server (SNI). IP addresses must not be sent (RFC 6066), and Node.js 26 throws an error for them.
 */
const namedOptions = (host: string, tls: ConnectionOptions): ConnectionOptions => {
  const { servername = withoutFinalDot(host), checkServerIdentity: check = checkServerIdentity } = tls
  if (isIP(servername) === 0) return { ...tls, servername }
  // Certificates contain an address without its network interface, such as %eth0 in fe80::1%eth0.
  const [address = servername] = servername.split("%")
  return { ...tls, servername: "", checkServerIdentity: (_host, certificate) => check(address, certificate) }
}

/** The connections of a session, and its clock. */
export type Transport = Omit<SessionDependencies, "changed" | "orphaned"> &
  Partial<Pick<Clock, "after">> & {
    /** Sets the session that gets the frames and events of the connections. */
    readonly attach: (session: Session) => void
    /**
     * Creates another transport with the same TLS options, which does not keep the process running. The client uses it to close its session
     * in the background if no server has confirmed that the session is closed.
     */
    readonly background?: (() => Transport) | undefined
  }

type CloseUnused = NonNullable<Parameters<SessionDependencies["hangUp"]>[0]>

/** Limit of a received frame. A list of a million children fits. */
const frameBytesMax = 256 * 1024 * 1024
/** The buffer of a connection that sends nothing, so that idle clients need little memory. */
const noBatch = Buffer.alloc(0)
/** Timeout of `isro`. */
const isroTimeoutMs = 1000
/** Timeout of `sendLast`. */
const sendLastTimeoutMs = 60_000

/** The reason for the end of a connection. The messages of OpenSSL have internal numbers and several lines. */
const reasonOf = (error: Error & { readonly library?: string; readonly reason?: string }): string =>
  error.library === undefined || error.reason === undefined ? error.message : `TLS: ${error.reason}`

/**
 * Opens a socket. Options that Node.js refuses are reported like a failed connection. If the address of the host is known, Node.js gets it as
 * the result of a lookup. With the address as the host, Node.js would call `process.nextTick`, which does nothing in tests with fake timers.
 */
export const openSocket = ({ host, port, ip }: Endpoint, tls: ConnectionOptions | undefined): Socket => {
  const lookup: LookupFunction = (_host, _options, found) => found(null, ip ?? host, isIP(ip ?? host))
  const target = { host, port, ...(ip === undefined ? {} : { lookup, autoSelectFamily: false }) }
  try {
    return tls === undefined
      ? connectPlain({ ...target, noDelay: true })
      : connectTls({ ...namedOptions(host, tls), ...target }).setNoDelay(true)
  } catch (error) {
    return new Socket().destroy(error as Error)
  }
}

/**
 * Closes a session that the server creates after the client has given up the connection attempt. Waits for the server's first reply, sends
 * the frame that `closeUnused` returns for it, and closes the connection after the next reply.
 */
const sendLast = (socket: Socket, closeUnused: CloseUnused): void => {
  socket.removeAllListeners("data").removeAllListeners("close")
  socket.once("data", (reply) => {
    const lastFrame = closeUnused(reply.subarray(lengthBytes))
    if (lastFrame === undefined) return void socket.destroy()
    socket.write(lastFrame)
    socket.once("data", () => socket.destroy())
  })
  socket.setTimeout(sendLastTimeoutMs, () => socket.destroy())
  socket.unref()
}

/** One connection. The session receives complete frames. Frames that are sent in the same turn of the event loop are written together. */
const connectionOf = (socket: Socket, session: Session, isTls: boolean, { batchBytesMax }: ClientSizes) => {
  const buffer = receiveBuffer()
  let out = noBatch
  /** The size of the last batch, which is the first size of the next buffer. */
  let usual = 0
  let filled = 0
  let isLive = true
  let hasReceived = false
  const flush = (): void => {
    if (filled > 0 && !socket.destroyed) socket.write(out.subarray(0, filled))
    out = noBatch
    usual = Math.min(filled, batchBytesMax)
    filled = 0
  }
  const hangUp = (closeUnused?: CloseUnused): void => {
    if (!isLive) return
    isLive = false
    if (closeUnused === undefined) socket.destroy()
    else sendLast(socket, closeUnused)
  }
  const end = (reason: string, isInvalidReply = false): undefined => {
    if (!isLive) return
    hangUp()
    session.ended(reason, isInvalidReply)
  }
  /** The next complete frame, without its length. */
  const nextFrame = (): Uint8Array | undefined => {
    const pending = buffer.pending()
    if (!isLive || pending.length < lengthBytes) return undefined
    const length = new DataView(pending.buffer, pending.byteOffset).getInt32(0)
    if (length < 0 || length > frameBytesMax) return end(`invalid frame length: ${length} bytes`, true)
    if (pending.length < lengthBytes + length) return undefined
    buffer.drop(lengthBytes + length)
    return pending.subarray(lengthBytes, lengthBytes + length)
  }
  socket.on(isTls ? "secureConnect" : "connect", () => {
    if (isLive) session.opened()
  })
  socket.on("data", (bytes) => {
    hasReceived = true
    buffer.append(bytes)
    for (let frame = nextFrame(); frame !== undefined; frame = nextFrame()) session.received(frame)
  })
  socket.on("error", (error) => end(reasonOf(error)))
  // With TLS 1.3, this is how a server refuses the certificate of the client.
  const afterHandshake = (): string => (isTls && !hasReceived ? " after the TLS handshake" : "")
  socket.on("close", () => end(`the server closed the connection${afterHandshake()}`))
  return {
    hangUp,
    send: (frame: Uint8Array): void => {
      // Uses a promise, because fake timers in tests replace process.nextTick.
      if (filled === 0) void Promise.resolve().then(flush)
      if (filled + frame.length > out.length) {
        const grown = Buffer.allocUnsafe(Math.max(2 * out.length, filled + frame.length, usual))
        out.copy(grown, 0, 0, filled)
        out = grown
      }
      out.set(frame, filled)
      filled += frame.length
    },
  }
}

/** True if a server has a quorum and accepts writes. Asks with the four-letter word `isro`. */
const canWrite = (endpoint: Endpoint, tls: ConnectionOptions | undefined): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = openSocket(endpoint, tls)
    let answer = ""
    socket.setTimeout(isroTimeoutMs, () => socket.destroy())
    socket.on("error", () => undefined)
    socket.on("data", (bytes) => void (answer += bytes.toString("latin1")))
    socket.on("close", () => resolve(answer === "rw"))
    socket.write("isro")
  })

/** Settings of a transport. */
type TransportOptions = {
  /** False if sockets and timers must not keep the process running. */
  readonly holdsProcess?: boolean
  /** Finds the addresses of a host. The default is the option `lookup` of the TLS options, or else `dns.lookup`. */
  readonly lookup?: LookupFunction | undefined
  readonly sizes?: ClientSizes
}

/**
 * Creates a transport that uses sockets and the clock of this process. The connections use TLS if `given` contains TLS options.
 * @throws the error of Node.js for invalid keys, certificates or TLS versions
 */
export const nodeTransport = (
  given: ConnectionOptions | undefined,
  { holdsProcess = true, lookup = given?.lookup, sizes = usualClientSizes }: TransportOptions = {},
): Transport => {
  const tls = given === undefined ? undefined : checkedOptions(given)
  const { elapsedMs, after } = processClock({ holdsProcess })
  let session: Session | undefined
  let connection: ReturnType<typeof connectionOf> | undefined
  let cancel = (): void => undefined
  let wakesAtMs = Number.POSITIVE_INFINITY
  /** The hosts whose addresses are being looked up. */
  const lookups = new Set<string>()
  return {
    attach: (attached) => void (session = attached),
    sizes,
    elapsedMs,
    after,
    random: Math.random,
    resolve: (host) => {
      // A slow lookup continues after the time limit of the attempt, and its result serves a later attempt.
      if (lookups.has(host)) return
      lookups.add(host)
      findAddresses(host, lookup, (addresses, reason) => {
        lookups.delete(host)
        session?.resolved(host, addresses, reason)
      })
    },
    dial: (endpoint) => {
      connection?.hangUp()
      if (session === undefined) return
      const socket = openSocket(endpoint, tls)
      if (!holdsProcess) socket.unref()
      connection = connectionOf(socket, session, tls !== undefined, sizes)
    },
    send: (frame) => connection?.send(frame),
    hangUp: (closeUnused) => {
      connection?.hangUp(closeUnused)
      connection = undefined
    },
    wakeAt: (atMs) => {
      // An earlier timer can stay, because the session checks the clock when it wakes, and sets the next timer.
      if (wakesAtMs <= atMs && atMs !== Number.POSITIVE_INFINITY) return
      cancel()
      wakesAtMs = atMs
      if (atMs === Number.POSITIVE_INFINITY) return
      cancel = after(Math.max(0, atMs - elapsedMs()), () => {
        wakesAtMs = Number.POSITIVE_INFINITY
        session?.wake()
      })
    },
    checkWritable: ({ host, port }) =>
      findAddresses(host, lookup, (addresses) => {
        for (const ip of addresses) {
          const endpoint = { host, port, ip }
          void canWrite(endpoint, tls).then((can) => (can ? session?.foundWritable(endpoint) : undefined))
        }
      }),
    background: () => nodeTransport(tls, { holdsProcess: false, lookup, sizes }),
  }
}
