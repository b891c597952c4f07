/**
 * Replaces the functions of Node.js for files, sockets, clocks, timers and random numbers. The effect depends on the caller:
 *
 * - A simulated **server** gets all of these from its services (layer.ts). For it, the replaced functions are only a guard: a call throws, and
 *   ends the run, because the server has bypassed a service.
 * - **Other simulated processes** have no services: workloads, faults, checks, the client library and the audit. They get the simulated
 *   functions here, and an error for a function that is not simulated.
 * - Code outside of the simulation, such as the module loader, gets the real functions, except for clocks.
 *
 * `install` must run before the server is imported.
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
import type { FileTree } from "./file-tree.ts"
import type { Network } from "./network.ts"
import { beganMs, type Scene, sceneOf } from "./scene.ts"
import { isSimulated } from "./sockets.ts"
import { simulateTls } from "./tls-sockets.ts"
import { Aborted, type World } from "./world.ts"

type AnyFunction = (this: unknown, ...args: unknown[]) => unknown

/** The simulated functions of a module, by name. */
type Functions = Readonly<Record<string, unknown>>

/** Replaces the world in which simulated processes run, and returns its functions. */
export type EnterWorld = (world: World, tree: FileTree, network: Network) => Scene

/**
 * The one function that a server reaches without a service: Node's TLS calls it for a socket that has no handle of the operating system,
 * and no option replaces it.
 */
const calledByNode = "timers.setImmediate"

/** True if Effect wants a random hash for an object, as it does to compare two errors. The value has no effect on a run. */
const isHashing = (): boolean => /effect.dist.Hash\./.test(new Error("caller").stack ?? "")

const replace = (object: object, name: string, value: unknown): void => {
  Object.defineProperty(object, name, { value, configurable: true, enumerable: true, writable: true })
}

/** The names of a module's functions. Classes and internal functions, whose names begin with a capital letter or "_", are not system calls. */
const functionsIn = (module: object): readonly string[] =>
  Object.entries(module).flatMap(([key, value]) => (typeof value === "function" && !/^[A-Z_]/.test(key) ? [key] : []))

/** Installs the functions for the rest of this thread. */
export const install = (): EnterWorld => {
  let scene: Scene | undefined
  /** The scene if a simulated process is running. */
  const inside = (): Scene | undefined => (scene?.world.current() === undefined ? undefined : scene)

  /** Throws if a server is running. Also ends the run, because the server handles many errors of system calls. */
  const guard = (name: string): void => {
    if (scene?.world.current()?.isServer !== true || name === calledByNode) return
    const error = new Aborted(`a simulated server calls ${name} of Node.js instead of its services`)
    scene.world.abort(error)
    throw error
  }

  /** Replaces functions of a module for simulated processes. Their calls of functions without a replacement throw an error. */
  const replaceIn = (name: string, module: object, simulated: (scene: Scene) => Functions, keys = functionsIn(module)): void => {
    for (const key of keys) {
      const original = Reflect.get(module, key) as AnyFunction
      const fullName = `${name}.${key}`
      let replaced: Scene | undefined
      let replacement: unknown
      replace(module, key, function (this: unknown, ...args: unknown[]) {
        const now = inside()
        if (now === undefined) return original.apply(this, args)
        guard(fullName)
        if (replaced !== now) replacement = simulated(now)[key]
        replaced = now
        if (replacement === undefined) throw new Error(`${fullName} is not simulated`)
        return (replacement as AnyFunction).apply(this, args)
      })
    }
  }
  const none = (): Functions => ({})

  // Node.js creates these streams on first use. Without this line, the first use could be in a simulated process, and the streams would get
  // simulated sockets.
  for (const stream of [process.stdout, process.stderr]) stream.uncork()
  replaceIn("fs", fs, ({ files }) => files.sync)
  replaceIn("fs.promises", fs.promises, ({ files }) => files.promises)
  replaceIn("net", net, ({ sockets }) => sockets, ["connect", "createConnection", "createServer"])
  replaceIn("dns", dns, ({ lookup }) => ({ lookup }))
  for (const [name, module] of Object.entries({ childProcess, dgram, "dns.promises": dns.promises })) replaceIn(name, module, none)
  const timerNames = ["setTimeout", "setInterval", "setImmediate", "clearTimeout", "clearInterval", "clearImmediate"]
  replaceIn("globalThis", globalThis, (now) => now.timers, [...timerNames, "fetch"])
  replaceIn("timers", timers, (now) => now.timers)
  replaceIn("timers.promises", timersPromises, (now) => now.timers.promises)
  // The TLS module stores references to timers when it is loaded.
  const tls = process.getBuiltinModule("node:tls")
  const simulatedTls = simulateTls(tls, isSimulated, inside)
  replaceIn("tls", tls, () => simulatedTls, ["connect", "createServer"])
  const { random: realRandom } = Math
  replaceIn("Math", Math, ({ world }) => ({ random: () => world.random.fraction() }), ["random"])
  const { random: guardedRandom } = Math
  replace(Math, "random", () => (scene?.world.current()?.isServer === true && isHashing() ? realRandom() : guardedRandom()))
  replaceIn("crypto", crypto, (now) => now, ["randomBytes", "randomUUID"])
  replaceIn("os", os, ({ world }) => ({ hostname: () => world.current()?.machine.host }), ["hostname", "totalmem", "userInfo"])
  replaceIn("v8", v8, none, ["getHeapStatistics"])
  // The signals and other events of this process are not meant for simulated processes, so their handlers are ignored.
  const ignore = (): unknown => process
  replaceIn("process", process, () => ({ on: ignore, once: ignore, off: ignore }), ["on", "once", "off", "constrainedMemory"])
  // A server writes its process ID to its disk, where the number of digits would change the run.
  const { pid } = process
  Object.defineProperty(process, "pid", { get: () => (inside() === undefined ? pid : 10_000) })
  const getBuiltinModule = process.getBuiltinModule.bind(process)
  replace(process, "getBuiltinModule", (name: string) => {
    if (name !== "node:sqlite") return getBuiltinModule(name)
    guard(name)
    return inside()?.sqlite ?? getBuiltinModule(name)
  })

  /** Reads a simulated clock, also outside of the processes. Before the first run, the clock has the value `atFirst`. */
  const clock = (name: string, read: (scene: Scene) => number, atFirst: number) => (): number => {
    guard(name)
    return scene === undefined ? atFirst : read(scene)
  }
  const wallMs = clock("Date", (now) => now.wallMs(), beganMs)
  class SimulatedDate extends Date {
    constructor(...args: readonly unknown[]) {
      super(...((args.length === 0 ? [wallMs()] : args) as [number]))
    }

    static override now(): number {
      return wallMs()
    }
  }
  replace(globalThis, "Date", SimulatedDate)
  replace(
    performance,
    "now",
    clock("performance.now", ({ world }) => world.readClock(), 0),
  )
  const elapsedMs = clock("process.hrtime", ({ world }) => world.now(), 0)
  const hrtime = (): readonly [number, number] => [Math.floor(elapsedMs() / 1000), Math.floor((elapsedMs() % 1000) * 1e6)]
  replace(process, "hrtime", Object.assign(hrtime, { bigint: () => BigInt(Math.floor(elapsedMs() * 1e6)) }))
  syncBuiltinESMExports()

  const RealSocket = net.Socket
  return (world, tree, network) => {
    const entered = sceneOf(world, tree, network, simulatedTls)
    scene = entered
    // From here on, Node.js itself creates only TLS sockets, so the class can be replaced for all other code.
    function Socket(this: unknown, options?: object): unknown {
      if (new.target === undefined) return Reflect.apply(RealSocket, this, [options])
      guard("net.Socket")
      return entered.sockets.Socket(options)
    }
    // The HTTP server calls methods of the class on other streams.
    Socket.prototype = Object.create(RealSocket.prototype) as object
    replace(net, "Socket", Socket)
    syncBuiltinESMExports()
    return entered
  }
}
