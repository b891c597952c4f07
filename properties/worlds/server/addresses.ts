/** The hosts, ports and folders of simulated servers. */
import type { Endpoint, Route } from "./system/network.ts"
import type { Machine, SimulatedProcess } from "./system/world.ts"

/** The ports between servers. */
export const quorumPort = 2888
export const electionPort = 3888
/** A moved server adds a multiple of this to both ports. The simulated machines have only one address each. */
const placeDistance = 10_000
export const placeCount = 4
export const firstClientPort = 2180
/** The ports of links between clients and servers: 100 for each group of clients. */
export const firstLinkPort = 10_000
export const linksPerGroup = 100

/** The address of a server. */
export const hostOf = (id: number): string => `10.0.0.${id}`

/** The `server.N` line of a server. `place` is below `placeCount`, and 0 before a move. */
export const lineAt = (id: number, role: "participant" | "observer", place = 0, host = hostOf(id)): string =>
  `server.${id}=${host}:${quorumPort + place * placeDistance}:${electionPort + place * placeDistance}:${role};${firstClientPort + id}`

/** The folder with the logs, snapshots and epochs of a server. */
export const folderOf = (host: string): string => `/${host}/data/version-2`

/** The folder with the logs of a server that has a separate dataLogDir. */
export const logFolderOf = (host: string): string => `/${host}/datalog/version-2`

/** True for the name of a link between two servers. */
export const isBetweenServers = (link: string): boolean => /^10\.\S+-10\./.test(link)

/** True for both sides of a connection between a leader and a learner. */
export const isQuorumPort = ({ isCaller, local, remote }: Endpoint): boolean =>
  (isCaller ? remote : local).port % placeDistance === quorumPort

/** True for both sides of a connection that carries notifications of elections. */
export const isElectionPort = ({ isCaller, local, remote }: Endpoint): boolean =>
  (isCaller ? remote : local).port % placeDistance === electionPort

/** True for the client's side of a connection to the plain client port of a server. */
export const isClientPort = ({ remote }: Endpoint): boolean => remote.address === loopback && remote.port > firstClientPort

const loopback = "127.0.0.1"

/**
 * Finds the target of an address. Clients connect to ports of their own machine, and each port leads to one server. In an ensemble of
 * processes, proxies do this.
 */
export const routeIn =
  (machineAt: (host: string) => Machine) =>
  (process: SimulatedProcess, host: string, port: number): Route => {
    const { host: from } = process.machine
    if (host !== loopback) return { machine: machineAt(host), port, link: `${from}-${host}` }
    const id = port >= firstLinkPort ? port % linksPerGroup : port - firstClientPort
    return { machine: machineAt(hostOf(id)), port: firstClientPort + id, link: `${from}-${port}` }
  }
