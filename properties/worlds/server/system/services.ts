/** The values of the services (src/server/system/services.ts) that a simulated server gets. */
import { type Clock, readingsOf } from "../../../../src/platform/clock.ts"
import type { Files } from "../../../../src/platform/files.ts"
import type { Gss } from "../../../../src/platform/kerberos/gss.ts"
import type { Network } from "../../../../src/platform/network.ts"
import type { ServerSizes } from "../../../../src/server/system/sizes.ts"
import type { System } from "../../../../src/server/system/system.ts"
import type { Scene } from "./scene.ts"

/** Fixed properties of the simulated machines, so that a run does not depend on the real machine. */
const memoryBytes = 8 * 2 ** 30
const heap = { heap_size_limit: 4 * 2 ** 30, total_heap_size: 0, used_heap_size: 0 }

const noNames = (): Promise<never> => Promise.reject(new Error("simulated hosts have no names"))

/**
 * Creates the values. `gss` is the Kerberos of the run, if it has one. The simulated files, sockets and timers have only the options and
 * methods that servers use, so they need casts to the types of Node.js.
 */
export const simulatedSystem = (scene: Scene, sizes: ServerSizes, gss?: Gss): System => {
  const { world, files, sockets, tls, timers } = scene
  const { setTimeout, clearTimeout, setInterval, clearInterval, setImmediate, clearImmediate } = timers as unknown as Clock
  let keys = 0
  return {
    files: {
      fs: files.sync,
      promises: files.promises,
      startFlushThread: files.startFlushThread,
      loadSqlite: () => scene.sqlite,
    } as unknown as Files,
    network: {
      ...({ connect: sockets.connect, createServer: sockets.createServer, newSocket: sockets.Socket } as unknown as Pick<
        Network,
        "connect" | "createServer" | "newSocket"
      >),
      connectTls: tls.connect,
      createTlsServer: tls.createServer,
      lookup: scene.lookup,
      nameOf: noNames,
      addressesOf: noNames,
      fetch: () => Promise.reject(new Error("requests to authorities are not simulated")),
      openGss: () => {
        if (gss === undefined) throw new Error("this run has no Kerberos")
        return gss
      },
    },
    clock: {
      ...readingsOf(world.readClock),
      originMs: 0,
      wallMs: scene.wallMs,
      setTimeout,
      clearTimeout,
      setInterval,
      clearInterval,
      setImmediate,
      clearImmediate,
    },
    randomness: {
      fraction: () => world.random.fraction(),
      bytes: scene.randomBytes,
      uuid: scene.randomUUID,
      // Keys only have to differ, so they take nothing from the random stream that selects the run.
      key: () => `key-${(keys += 1)}`.padEnd(22, "-"),
    },
    machine: {
      hostName: () => world.current()?.machine.host ?? "",
      userName: () => "root",
      memoryBytes: () => world.current()?.machine.memoryBytes ?? memoryBytes,
      oldGenerationBytes: () => heap.heap_size_limit,
      heap: () => heap,
      noteTraffic: () => undefined,
      limitGarbage: () => () => undefined,
      collectGarbage: () => undefined,
      keepsFreedMemory: () => false,
      // Faults end and pause a process without signals.
      onSignal: () => () => undefined,
    },
    sizes,
  }
}
