/**
 * Replaces the functions of Node.js through which the server uses the operating system: those for files, sockets, clocks, timers and random
 * numbers. Simulated processes call the simulated functions. If they call a function of these modules that is not simulated, the call
 * throws an error. Other code, such as the module loader, still uses the real functions, except for clocks and memory sizes. `install` must
 * run before the server is imported.
 */
import childProcess from "node:child_process"
import crypto from "node:crypto"
import dgram from "node:dgram"
import dns from "node:dns"
import fs from "node:fs"
import { syncBuiltinESMExports } from "node:module"
import net from "node:net"
import os from "node:os"
import timers from "node:timers"
import timersPromises from "node:timers/promises"
import v8 from "node:v8"
import { withTraceDevice } from "../checks/core-steps.ts"
import type { FileTree } from "./file-tree.ts"
import { filesOf } from "./files.ts"
import { sqliteOf } from "./locks.ts"
import type { Network } from "./network.ts"
import { isSimulated, socketsOf } from "./sockets.ts"
import { timersOf } from "./timers.ts"
import { simulateTls } from "./tls-sockets.ts"
import type { World } from "./world.ts"

type AnyFunction = (this: unknown, ...args: unknown[]) => unknown

/** The simulated functions of a module, by name. */
type Functions = Readonly<Record<string, unknown>>

/** The simulated world with its functions. */
type Scene = {
  readonly world: World
  readonly files: ReturnType<typeof withTraceDevice>
  readonly sockets: ReturnType<typeof socketsOf>
  readonly timers: ReturnType<typeof timersOf>
  readonly sqlite: ReturnType<typeof sqliteOf>
  readonly network: Network
}

/** Replaces the world in which simulated processes run. */
export type EnterWorld = (world: World, tree: FileTree, network: Network) => void

/** The wall clock at the beginning of a run, in ms since 1970. */
const beganMs = Date.UTC(2026, 0, 1)

/** Fixed properties of the simulated machines, so that a run does not depend on the real machine. */
const memoryBytes = 8 * 2 ** 30
const heapBytes = 4 * 2 ** 30

const replace = (object: object, name: string, value: unknown): void => {
  Object.defineProperty(object, name, { value, configurable: true, enumerable: true, writable: true })
}

/** Installs the functions for the rest of this thread. */
export const install = (): EnterWorld => {
  let scene: Scene | undefined
  /** The scene if a simulated process is running. */
  const inside = (): Scene | undefined => (scene?.world.current() === undefined ? undefined : scene)

  /** Replaces the functions of a module for simulated processes. Their calls of functions without a replacement throw an error. */
  const replaceAll = (name: string, module: object, simulated: (scene: Scene) => Functions): void => {
    for (const [key, original] of Object.entries(module)) {
      // Classes and internal functions, whose names begin with a capital letter or "_", are not system calls.
      if (typeof original !== "function" || /^[A-Z_]/.test(key)) continue
      let replaced: Scene | undefined
      let replacement: unknown
      replace(module, key, function (this: unknown, ...args: unknown[]) {
        const now = inside()
        if (now === undefined) return (original as AnyFunction).apply(this, args)
        if (replaced !== now) replacement = simulated(now)[key]
        replaced = now
        if (replacement === undefined) throw new Error(`${name}.${key} is not simulated`)
        return (replacement as AnyFunction).apply(this, args)
      })
    }
  }

  // Node.js creates these streams on first use. Without this line, the first use could be in a simulated process, and the streams would get
  // simulated sockets.
  for (const stream of [process.stdout, process.stderr]) stream.uncork()
  const { isIP, isIPv4, isIPv6, Socket: RealSocket } = net
  replaceAll("fs", fs, ({ files }) => files.sync)
  replaceAll("fs.promises", fs.promises, ({ files }) => files.promises)
  replaceAll("net", net, ({ sockets }) => ({ ...sockets, isIP, isIPv4, isIPv6 }))
  for (const [name, module] of Object.entries({ childProcess, dgram })) replaceAll(name, module, () => ({}))
  // The client looks up every host. Simulated hosts have no names, so the result is the address itself.
  const lookup = (now: Scene) => (address: string, _options: object, done: (error: null, found: readonly object[]) => void) =>
    void now.timers.setImmediate(() => done(null, [{ address, family: isIP(address) }]))
  replaceAll("dns", dns, (now) => ({ lookup: lookup(now) }))
  replaceAll("timers", timers, (now) => now.timers)
  replaceAll("timers.promises", timersPromises, (now) => now.timers.promises)
  // The TLS module stores references to timers when it is loaded.
  const tls = process.getBuiltinModule("node:tls")
  const simulatedTls = simulateTls(tls, isSimulated, inside)
  replaceAll("tls", tls, () => simulatedTls)
  for (const name of ["setTimeout", "setInterval", "setImmediate", "clearTimeout", "clearInterval", "clearImmediate"] as const)
    replace(globalThis, name, timers[name])

  const now = (): number => scene?.world.now() ?? 0
  const wallMs = (): number => Math.floor(beganMs + now() + (scene?.world.current()?.machine.wallOffsetMs ?? 0))
  const realRandom = Math.random
  const fraction = (): number => inside()?.world.random.fraction() ?? realRandom()
  const randomBytes = (count: number): Buffer => Buffer.from(Uint8Array.from({ length: count }, () => 256 * fraction()))
  replace(Math, "random", fraction)
  replace(crypto, "randomBytes", randomBytes)
  replace(crypto, "randomUUID", () =>
    randomBytes(16)
      .toString("hex")
      .replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-"),
  )
  const RealDate = Date
  class SimulatedDate extends RealDate {
    constructor(...args: readonly unknown[]) {
      super(...((args.length === 0 ? [wallMs()] : args) as [number]))
    }

    static override now(): number {
      return wallMs()
    }
  }
  replace(globalThis, "Date", SimulatedDate)
  replace(performance, "now", () => scene?.world.readClock() ?? 0)
  const hrtime = (): readonly [number, number] => [Math.floor(now() / 1000), Math.floor((now() % 1000) * 1e6)]
  replace(process, "hrtime", Object.assign(hrtime, { bigint: () => BigInt(Math.floor(now() * 1e6)) }))

  const { hostname } = os
  replace(os, "hostname", () => inside()?.world.current()?.machine.host ?? hostname())
  replace(os, "totalmem", () => memoryBytes)
  replace(v8, "getHeapStatistics", () => ({ heap_size_limit: heapBytes, total_heap_size: 0, used_heap_size: 0 }))
  replace(process, "constrainedMemory", () => memoryBytes)
  const getBuiltinModule = process.getBuiltinModule.bind(process)
  replace(process, "getBuiltinModule", (name: string) => (name === "node:sqlite" && inside()?.sqlite) || getBuiltinModule(name))
  // Ignores the handlers that simulated processes register, because the signals and other events of this process are not meant for them.
  for (const name of ["on", "once", "off"] as const) {
    const original = process[name].bind(process) as AnyFunction
    replace(process, name, (...args: unknown[]) => (inside() === undefined ? original(...args) : process))
  }
  syncBuiltinESMExports()

  return (world, tree, network) => {
    const sockets = socketsOf(world, network)
    scene = {
      world,
      files: withTraceDevice(world, filesOf(world, tree)),
      sockets,
      timers: timersOf(world),
      sqlite: sqliteOf(world, tree),
      network,
    }
    // From here on, Node.js itself creates only TLS sockets, so the class can be replaced for all other code.
    function Socket(this: unknown, options?: object): unknown {
      return new.target === undefined ? Reflect.apply(RealSocket, this, [options]) : sockets.Socket(options)
    }
    // The HTTP server calls methods of the class on other streams.
    Socket.prototype = Object.create(RealSocket.prototype) as object
    replace(net, "Socket", Socket)
    syncBuiltinESMExports()
  }
}
