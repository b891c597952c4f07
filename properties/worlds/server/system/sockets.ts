/** The part of `node:net` that servers and clients use, on a simulated network. */
import { EventEmitter } from "node:events"
import { Duplex } from "node:stream"
import { phases } from "./event-queue.ts"
import { systemError } from "./file-tree.ts"
import type { Endpoint, Network } from "./network.ts"
import { SimulatedTimer } from "./timers.ts"
import type { World } from "./world.ts"

type Done = (error?: Error | null) => void

/** Reads into one buffer, as the option `onread` of Node.js. The callback returns false to pause. */
type OnRead = { readonly buffer: () => Uint8Array; readonly callback: (count: number, buffer: Uint8Array) => boolean }

type SocketOptions = {
  readonly handle?: Endpoint
  readonly onread?: OnRead
  readonly allowHalfOpen?: boolean
  readonly pauseOnCreate?: boolean
}
type ConnectOptions = SocketOptions & { readonly host?: string; readonly port: number }
type ListenOptions = { readonly host?: string; readonly port: number }
type ServerOptions = { readonly allowHalfOpen?: boolean; readonly pauseOnConnect?: boolean }

const portMax = 65_535

/** The simulated world of a socket. */
type Scene = { readonly world: World; readonly network: Network }

/**
 * A socket. All worlds share this class and `SimulatedServer`: with new classes for each run, Node.js would have to optimize its code for
 * streams again.
 */
class SimulatedSocket extends Duplex {
  /** The connection. The server moves it from one socket to another, see `src/server/client-port/client-port.ts`. */
  _handle: Endpoint | null = null
  connecting = false
  /** Called once when the socket is destroyed. */
  left: () => void = () => undefined
  readonly #scene: Scene
  readonly #onread: OnRead | undefined
  #giveUp = (): void => undefined
  #idle: SimulatedTimer | undefined
  #unsent: { readonly rest: Uint8Array; readonly done: Done } | undefined

  constructor(scene: Scene, { handle, onread, allowHalfOpen = false, pauseOnCreate = false }: SocketOptions = {}) {
    super({ allowHalfOpen, emitClose: false })
    this.#scene = scene
    this.#onread = onread
    if (handle === undefined) return
    this.#attach(handle)
    if (pauseOnCreate) this.pause()
    else this.read(0)
  }

  get remoteAddress(): string | undefined {
    return this._handle?.remote.address
  }

  get remotePort(): number | undefined {
    return this._handle?.remote.port
  }

  #attach(handle: Endpoint): void {
    this._handle = handle
    handle.receiver = {
      data: (bytes) => {
        this.#idle?.refresh()
        if (this.#onread === undefined) {
          if (!this.push(bytes)) handle.isReading = false
        } else this.#fill(this.#onread, bytes)
      },
      ended: () => {
        this.push(null)
        this.read(0)
      },
      drained: () => {
        const { rest, done } = this.#unsent ?? {}
        this.#unsent = undefined
        if (rest !== undefined && done !== undefined) this.#send(rest, done)
      },
      failed: (code) => void this.destroy(systemError(code, "read")),
    }
  }

  /**
   * Passes bytes to the callback through the shared buffer. If the bytes do not fit, a real system keeps the rest until the next read.
   * Here, the rest follows at once.
   */
  #fill({ buffer: nextBuffer, callback }: OnRead, bytes: Uint8Array): void {
    for (let from = 0; from < bytes.length && !this.destroyed;) {
      const buffer = nextBuffer()
      const piece = bytes.subarray(from, from + buffer.length)
      from += piece.length
      buffer.set(piece)
      if (!callback(piece.length, buffer) && this._handle !== null) this._handle.isReading = false
    }
  }

  #send(bytes: Uint8Array, done: Done): void {
    this.#idle?.refresh()
    const handle = this._handle
    const taken = handle === null ? -1 : this.#scene.network.send(handle, bytes)
    if (taken < 0) done(systemError("EPIPE", "write"))
    else if (taken === bytes.length) done()
    else this.#unsent = { rest: bytes.subarray(taken), done }
  }

  connect({ host = "127.0.0.1", port }: ConnectOptions): this {
    const process = this.#scene.world.enterCall()
    if (!(port >= 0 && port <= portMax)) throw new RangeError(`options.port should be >= 0 and < 65536. Received ${port}.`)
    this.connecting = true
    this.#giveUp = this.#scene.network.connect(process, host, port, (result) => {
      if (this.destroyed) return
      this.connecting = false
      if (typeof result === "string") return void this.destroy(systemError(result, "connect"))
      this.#attach(result)
      this.emit("connect")
      this.emit("ready")
      if (!this.isPaused()) this.read(0)
    })
    return this
  }

  override _read(): void {
    if (this.connecting) this.once("connect", () => this._read())
    else if (this._handle !== null && !this._handle.isReading) this.#scene.network.startReading(this._handle)
  }

  override _write(bytes: Uint8Array, _encoding: string, done: Done): void {
    if (this.connecting) this.once("connect", () => this.#send(bytes, done))
    else this.#send(bytes, done)
  }

  override _final(done: Done): void {
    if (this.connecting) return void this.once("connect", () => this._final(done))
    if (this._handle === null) return done()
    this.#scene.network.shutdown(this._handle)
    this.#scene.world.schedule(this._handle.process, 0, phases.arrival, () => done())
  }

  override _destroy(error: Error | null, done: Done): void {
    this.connecting = false
    this.#idle?.close()
    this.#giveUp()
    const handle = this._handle
    this._handle = null
    if (handle !== null) this.#scene.network.close(handle)
    this.left()
    const process = this.#scene.world.current()
    const closed = (): void => void this.emit("close", error !== null)
    if (process !== undefined) this.#scene.world.schedule(process, 0, phases.closing, closed)
    done(error)
  }

  override pause(): this {
    if (this.#onread !== undefined && this._handle !== null) this._handle.isReading = false
    return super.pause()
  }

  override resume(): this {
    if (this.#onread !== undefined && this._handle !== null && !this._handle.isReading) this.#scene.network.startReading(this._handle)
    return super.resume()
  }

  setTimeout(ms: number, callback?: () => void): this {
    this.#idle?.close()
    this.#idle = undefined
    if (callback !== undefined) {
      if (ms === 0) this.off("timeout", callback)
      else this.once("timeout", callback)
    }
    if (ms > 0) this.#idle = new SimulatedTimer(this.#scene.world, this.#scene.world.enterCall(), ms, true, () => void this.emit("timeout"))
    return this
  }

  destroySoon(): void {
    this.end(() => this.destroy())
  }

  unref(): this {
    return this
  }
}

class SimulatedServer extends EventEmitter {
  readonly #scene: Scene
  readonly #options: ServerOptions
  #stop: (() => void) | undefined
  #port = 0
  #connections = 0
  #closed: (() => void)[] | undefined

  constructor(scene: Scene, options: ServerOptions) {
    super()
    this.#scene = scene
    this.#options = options
  }

  #accept(handle: Endpoint): void {
    const { allowHalfOpen = false, pauseOnConnect = false } = this.#options
    this.#connections += 1
    const socket = new SimulatedSocket(this.#scene, { handle, allowHalfOpen, pauseOnCreate: pauseOnConnect })
    socket.left = () => {
      this.#connections -= 1
      this.#checkClosed()
    }
    this.emit("connection", socket)
  }

  #checkClosed(): void {
    if (this.#closed === undefined || this.#connections > 0) return
    const waiting = this.#closed
    this.#closed = undefined
    process.nextTick(() => {
      this.emit("close")
      for (const closed of waiting) closed()
    })
  }

  listen({ port }: ListenOptions, listening: () => void = () => undefined): this {
    const owner = this.#scene.world.enterCall()
    this.#port = port
    this.#stop = this.#scene.network.listen(owner, port, (handle) => this.#accept(handle))
    const isBound = this.#stop !== undefined
    if (isBound) this.once("listening", listening)
    this.#scene.world.schedule(owner, 0, phases.arrival, () => {
      if (isBound) this.emit("listening")
      else this.emit("error", systemError("EADDRINUSE", "listen"))
    })
    return this
  }

  address() {
    return { address: "0.0.0.0", family: "IPv4", port: this.#port }
  }

  close(closed: () => void = () => undefined): this {
    this.#stop?.()
    this.#stop = undefined
    this.#closed = [...(this.#closed ?? []), closed]
    this.#checkClosed()
    return this
  }
}

/** True for a socket of a simulated process. */
export const isSimulated = (socket: unknown): socket is SimulatedSocket => socket instanceof SimulatedSocket

/** Creates the functions that replace those of `node:net` in a simulated world. */
export const socketsOf = (world: World, network: Network) => {
  const scene: Scene = { world, network }
  const connect = (options: ConnectOptions): SimulatedSocket => new SimulatedSocket(scene, options).connect(options)
  return {
    Socket: function (this: void, options?: SocketOptions) {
      return new SimulatedSocket(scene, options)
    },
    connect,
    createConnection: connect,
    createServer: (options: ServerOptions, accepted?: (socket: SimulatedSocket) => void): SimulatedServer => {
      world.enterCall()
      const server = new SimulatedServer(scene, options)
      return accepted === undefined ? server : server.on("connection", accepted)
    },
  }
}
