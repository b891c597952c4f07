/** A TCP proxy that can delay, block or close connections. */
import { type AddressInfo, createServer, type Socket } from "node:net"
import { type Readable, Transform, Writable } from "node:stream"
import { setTimeout as sleep } from "node:timers/promises"
import { deferred } from "../../base/deferred.ts"
import { open, withProxyAddress } from "./calls.ts"
import { noFaults, type Proxy } from "./link-state.ts"

export type ProxyOptions = {
  /** The number of attempts to connect to the target; 1 by default. */
  readonly attempts?: number
  /** For an election port: returns the port at which the target must call the caller back, instead of the port in the handshake. */
  readonly callBackPort?: () => number
}

type Direction = "forward" | "backward"

const host = "127.0.0.1"

/** Replaces the address in the handshake at the beginning of a stream. */
const handshakeFilter = (port: number): Transform => {
  /** The incomplete handshake; undefined after it. */
  let received: Buffer | undefined = Buffer.alloc(0)
  return new Transform({
    transform: (bytes: Buffer, _encoding, done) => {
      if (received === undefined) return done(null, bytes)
      received = Buffer.concat([received, bytes])
      const first = withProxyAddress(received, () => ({ host, port }))
      if (first !== undefined) received = undefined
      return done(null, first)
    },
  })
}

/**
 * Opens a proxy to a port on the loopback interface. A blocked direction behaves as if the network dropped its packets: bytes and the end of
 * a connection arrive only after the fault, and a new connection reaches the target only while both directions work. Unlike such a network,
 * the proxy accepts the caller at once. The proxy does not keep the process running.
 */
export const openProxy = async (target: number, { attempts = 1, callBackPort }: ProxyOptions = {}): Promise<Proxy> => {
  let state = noFaults
  let changed = deferred<void>()
  const isBlocked = (): boolean => !state.forward || !state.backward
  /** Resolves when the link has passed on the bytes that arrive now. */
  const passed = async (direction: Direction): Promise<void> => {
    if (state.delayMs > 0) await sleep(state.delayMs)
    while (!state[direction]) await changed.promise
  }
  /** Forwards the bytes and the end of a socket, in order, as the state of the link allows. Bytes that arrive during a delay are sent together. */
  const forward = (from: Socket, bytes: Readable, to: Promise<Socket | undefined>, direction: Direction): void => {
    const pass = async (send: (socket: Socket) => void, done: () => void): Promise<void> => {
      const socket = await to
      await passed(direction)
      if (socket !== undefined) send(socket)
      done()
    }
    const gate = new Writable({
      writev: (pieces, done) => void pass((socket) => pieces.forEach(({ chunk }) => void socket.write(chunk as Buffer)), done),
      final: (done) => void pass((socket) => void socket.end(), done),
    })
    bytes.pipe(gate)
    from.once("close", () => {
      bytes.unpipe(gate)
      gate.end(() => void to.then((socket) => socket?.destroySoon()))
    })
  }
  const sockets = new Set<Socket>()
  const add = (socket: Socket): void => {
    sockets.add(socket)
    socket.unref()
    socket.on("error", () => undefined)
    socket.once("close", () => sockets.delete(socket))
  }
  /** Connects to the target for a caller. Closes the caller's connection if that fails. */
  const call = async (caller: Socket): Promise<Socket | undefined> => {
    // The target never learns of a caller that gives up during a fault.
    const giveUp = (): void => void caller.destroy()
    caller.once("end", giveUp)
    while (isBlocked() && !caller.destroyed) await changed.promise
    caller.off("end", giveUp)
    const called = await open([{ host, port: target }], attempts, () => !caller.destroyed, add)
    if (called === undefined) caller.destroy()
    else forward(called, called, Promise.resolve(caller), "backward")
    return called
  }
  const server = createServer({ allowHalfOpen: true, noDelay: true }, (caller) => {
    if (state.refuses) return void caller.destroy()
    add(caller)
    return forward(caller, callBackPort === undefined ? caller : caller.pipe(handshakeFilter(callBackPort())), call(caller), "forward")
  })
  await new Promise<void>((resolve, reject) => void server.once("error", reject).listen(0, host, resolve).unref())
  const cut = (): void => {
    for (const socket of sockets) socket.destroy()
  }
  return {
    port: (server.address() as AddressInfo).port,
    set: (next) => {
      state = next
      changed.resolve()
      changed = deferred()
    },
    cut,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve())
        cut()
      }),
  }
}
