/**
 * Runs the TLS of Node.js over simulated sockets. OpenSSL performs the real handshakes with random numbers of its own, but the sizes and the order of all messages
 * stay the same, so a repeated run is the same.
 */
import { constants } from "node:crypto"
import type { Duplex } from "node:stream"
import type { ConnectionOptions, SecureContext, TlsOptions, TLSSocket } from "node:tls"
import { phases } from "./event-queue.ts"
import type { Endpoint, Network } from "./network.ts"
import type { World } from "./world.ts"

type Tls = typeof import("node:tls")
type Done = (error?: Error | null) => void
type Chunk = { readonly chunk: Buffer; readonly encoding: BufferEncoding }

/**
 * The group for the exchange of keys. The default depends on the version of OpenSSL, which changes the sizes of messages, and a handshake takes up to twice as
 * long with the default of OpenSSL 3.5.
 */
const ecdhCurve = "X25519"

/** The encoding with which streams mark a chunk that is no string. */
const asBytes = "buffer" as BufferEncoding

const bytesOf = (chunk: Buffer | string, encoding: BufferEncoding): Buffer =>
  typeof chunk === "string" ? Buffer.from(chunk, encoding) : chunk

/** The simulated socket below a TLS socket. */
export type LowerSocket = {
  readonly _handle: Endpoint | null
  readonly setTimeout: (ms: number) => unknown
  readonly on: (event: "timeout", listener: () => void) => unknown
}

type Scene = {
  readonly world: World
  readonly network: Network
  readonly sockets: { readonly connect: (options: { readonly host: string; readonly port: number }) => Duplex }
}

export type SimulatedTls = ReturnType<typeof simulateTls>

/** The methods of a TLS socket that are replaced. `_init` is called by the constructor. */
type Methods = {
  readonly _init: (lower: unknown, ...rest: readonly unknown[]) => void
  readonly setTimeout: (ms: number, callback?: () => void) => TLSSocket
  readonly push: (bytes: Buffer | null, ...rest: readonly unknown[]) => boolean
  readonly _write: (bytes: Buffer, encoding: BufferEncoding, done: Done) => void
  readonly _writev: (chunks: readonly Chunk[], done: Done) => void
}

/**
 * Replaces the functions that would use real connections, timers and addresses. `isSimulated` recognizes the sockets of the simulation, and
 * `scene` returns the current world. Also reports the plain text of all connections to the network, so that the checks can read it.
 */
export const simulateTls = (tls: Tls, isSimulated: (socket: unknown) => socket is LowerSocket, scene: () => Scene | undefined) => {
  const lowerOf = new WeakMap<TLSSocket, LowerSocket>()
  const prototype = tls.TLSSocket.prototype as unknown as Methods
  const { _init, setTimeout, push, _write, _writev } = prototype

  /** The bytes that are sent instead of these ones. */
  const passed = (socket: TLSSocket, bytes: Buffer): Buffer => {
    const [now, endpoint] = [scene(), lowerOf.get(socket)?._handle]
    if (now === undefined || endpoint === undefined || endpoint === null) return bytes
    return now.network.sentPlain(endpoint, Buffer.from(bytes), (more, afterMs) => {
      now.world.schedule(endpoint.process, afterMs, phases.arrival, () => {
        if (!endpoint.isClosed && !endpoint.isShut) socket.write(more)
      })
    }) as Buffer
  }
  const methods: Methods = {
    _init(this: TLSSocket, lower, ...rest) {
      if (isSimulated(lower)) {
        lowerOf.set(this, lower)
        if (lower._handle !== null) lower._handle.isEncrypted = true
        lower.on("timeout", () => void this.emit("timeout"))
      }
      _init.call(this, lower, ...rest)
    },
    setTimeout(this: TLSSocket, ms, callback) {
      const lower = lowerOf.get(this)
      if (lower === undefined) return setTimeout.call(this, ms, callback)
      if (callback !== undefined) {
        if (ms === 0) this.off("timeout", callback)
        else this.once("timeout", callback)
      }
      lower.setTimeout(ms)
      return this
    },
    push(this: TLSSocket, bytes, ...rest) {
      const endpoint = lowerOf.get(this)?._handle
      if (bytes !== null && endpoint?.peer !== undefined) scene()?.network.arrivedPlain(endpoint.peer, bytes)
      return push.call(this, bytes, ...rest)
    },
    _write(this: TLSSocket, bytes, encoding, done) {
      const now = passed(this, bytesOf(bytes, encoding))
      if (now.length === 0) process.nextTick(done)
      else _write.call(this, now, asBytes, done)
    },
    _writev(this: TLSSocket, chunks, done) {
      const now = chunks
        .map(({ chunk, encoding }) => ({ chunk: passed(this, bytesOf(chunk, encoding)), encoding: asBytes }))
        .filter(({ chunk }) => chunk.length > 0)
      if (now.length === 0) process.nextTick(done)
      else _writev.call(this, now, done)
    },
  }
  for (const [name, value] of Object.entries(methods)) Object.defineProperty(prototype, name, { value, configurable: true, writable: true })

  const usual = Object.getPrototypeOf(prototype) as object
  for (const [name, part] of [
    ["remoteAddress", "address"],
    ["remotePort", "port"],
  ] as const) {
    Object.defineProperty(prototype, name, {
      configurable: true,
      get(this: TLSSocket) {
        const lower = lowerOf.get(this)
        return lower === undefined ? (Reflect.get(usual, name, this) as unknown) : lower._handle?.remote[part]
      },
    })
  }

  const { connect, createServer, createSecureContext } = tls
  /** The contexts of callers, by their certificate and their trusted authorities. A new context for each connection would take longer. */
  const contexts = new Map<string, SecureContext>()
  const contextOf = (options: ConnectionOptions): SecureContext => {
    const key = `${String(options.cert)} ${String(options.ca)}`
    const context = contexts.get(key) ?? createSecureContext({ ...options, ecdhCurve })
    contexts.set(key, context)
    return context
  }
  return {
    connect: (options: ConnectionOptions) => {
      const { host = "", port = 0, socket = scene()?.sockets.connect({ host, port }) } = options
      return connect({ ...options, socket, secureContext: contextOf(options) })
    },
    // Tickets for later sessions have different sizes, and the servers do not use them.
    createServer: (options: TlsOptions) => createServer({ ...options, ecdhCurve, secureOptions: constants.SSL_OP_NO_TICKET }),
  }
}
