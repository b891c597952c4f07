/** The ports of servers on this machine. */
import { createServer } from "node:net"
import type { PeerPorts } from "./proxy/links.ts"

/** The address on which all servers listen. */
export const loopback = "127.0.0.1"

const portMax = 65_535

const isFree = (port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const server = createServer()
    server.once("error", () => resolve(false))
    server.listen(port, loopback, () => server.close(() => resolve(true)))
  })

/** Finds `count` free ports that are not in `taken`. Tries `first` and the numbers after it. */
export const freePortsFrom = async (first: number, count: number, taken: readonly number[] = []): Promise<readonly number[]> => {
  const found: number[] = []
  for (let port = first; found.length < count; port += 1) {
    if (port > portMax) throw new Error(`fewer than ${count} ports are free from ${first} on; choose another port with --port`)
    if (!taken.includes(port) && (await isFree(port))) found.push(port)
  }
  return found
}

/** The ids 1 to `size`. */
export const idsUpTo = (size: number): readonly number[] => Array.from({ length: size }, (_, index) => index + 1)

export type ServerPorts = { readonly id: number; readonly clientPort: number; readonly quorumPort: number; readonly electionPort: number }

/** Gives each server three of the ports that `find` returns. */
export const assignPorts = async (
  ids: readonly number[],
  find: (count: number) => Promise<readonly number[]>,
): Promise<readonly ServerPorts[]> => {
  const ports = await find(3 * ids.length)
  return ids.map((id, index) => {
    const [clientPort = 0, quorumPort = 0, electionPort = 0] = ports.slice(3 * index)
    return { id, clientPort, quorumPort, electionPort }
  })
}

/** The ports between servers, for `openLinks`. */
export const peerPortsOf = (servers: readonly ServerPorts[]): ReadonlyMap<number, PeerPorts> =>
  new Map(servers.map(({ id, quorumPort, electionPort }) => [id, { quorum: quorumPort, election: electionPort }]))
