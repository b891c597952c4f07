/** The simulated operating system of one run, with the interfaces of Node.js. */
import { isIP } from "node:net"
import { withTraceDevice } from "../checks/core-steps.ts"
import type { FileTree } from "./file-tree.ts"
import { filesOf } from "./files.ts"
import { sqliteOf } from "./locks.ts"
import type { Network } from "./network.ts"
import { socketsOf } from "./sockets.ts"
import { timersOf } from "./timers.ts"
import type { SimulatedTls } from "./tls-sockets.ts"
import type { World } from "./world.ts"

/** The wall clock at the beginning of a run, in ms since 1970. */
export const beganMs = Date.UTC(2026, 0, 1)

export type Scene = ReturnType<typeof sceneOf>

/** Creates the functions. Each of them acts for the process that is running. */
export const sceneOf = (world: World, tree: FileTree, network: Network, tls: SimulatedTls) => {
  const randomBytes = (count: number): Buffer => Buffer.from(Uint8Array.from({ length: count }, () => 256 * world.random.fraction()))
  const timers = timersOf(world)
  return {
    world,
    network,
    tls,
    timers,
    sockets: socketsOf(world, network),
    files: withTraceDevice(world, filesOf(world, tree)),
    sqlite: sqliteOf(world, tree),
    /** Simulated hosts have no names, so the result is the address itself. */
    lookup: (address: string, _options: object, done: (error: null, found: { address: string; family: number }[]) => void): void =>
      void timers.setImmediate(() => done(null, [{ address, family: isIP(address) }])),
    wallMs: (): number => Math.floor(beganMs + world.now() + (world.current()?.machine.wallOffsetMs ?? 0)),
    randomBytes,
    randomUUID: (): string =>
      randomBytes(16)
        .toString("hex")
        .replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-"),
  }
}
