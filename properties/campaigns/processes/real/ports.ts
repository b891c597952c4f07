/** Finds free ports for configurations. */
import { createServer, type Server } from "node:net"

/**
 * The first port that is given out. All these ports are below the ephemeral ports, so that no outgoing connection takes a port before its
 * server binds it. They are above the ports of test ensembles and of `zoocheck ensemble`, which could otherwise take the port of a server
 * that is about to start.
 */
const first = 26_000
const blockSize = 120
const blockCount = 50

/** Listens on a port. Returns undefined if another server has it. */
const listen = (port: number): Promise<Server | undefined> =>
  new Promise((resolve) => {
    // A stray connection would otherwise stay open, and keep `close` waiting.
    const server = createServer((socket) => socket.destroy()).unref()
    server.once("error", () => resolve(undefined))
    server.listen(port, "127.0.0.1", () => resolve(server))
  })

const isFree = async (port: number): Promise<boolean> => {
  const server = await listen(port)
  if (server !== undefined) await new Promise((resolve) => void server.close(resolve))
  return server !== undefined
}

/** The ports of the reserved block that were not given out yet. */
let left: readonly number[] = []

/**
 * Reserves a block of ports until this process ends, by listening on the first one. A port that is free now could otherwise be given to two
 * tests before either binds it.
 */
const reserveBlock = async (): Promise<void> => {
  for (let tries = 0; tries < blockCount; tries += 1) {
    const begin = first + ((process.pid + tries) % blockCount) * blockSize
    if ((await listen(begin)) === undefined) continue
    left = Array.from({ length: blockSize - 1 }, (_, index) => begin + 1 + index)
    return
  }
  throw new Error(`all ports from ${first} to ${first + blockCount * blockSize - 1} are reserved`)
}

/** Returns consecutive free ports of 127.0.0.1. Each call returns others. */
export const freePorts = async (wanted: number): Promise<readonly number[]> => {
  if (wanted >= blockSize) throw new RangeError(`at most ${blockSize - 1} ports at a time are possible, not ${wanted}`)
  for (;;) {
    // Another call can take ports of the new block first.
    while (left.length < wanted) await reserveBlock()
    const ports = left.slice(0, wanted)
    left = left.slice(wanted)
    const free = await Promise.all(ports.map(isFree))
    if (free.every(Boolean)) return ports
  }
}

/** Returns the first of `wanted` consecutive free ports. */
export const freePortsInRow = async (wanted: number): Promise<number> => (await freePorts(wanted))[0] ?? 0

export const freePort = (): Promise<number> => freePortsInRow(1)
