/** The ensemble of a round. Its servers are processes, or simulated. */
import type { Random } from "../../src/base/random.ts"
import type { Program } from "../../src/testing/programs.ts"
import type { LinkState, Proxy } from "../../src/testing/proxy/link-state.ts"

export { type LinkState, noFaults, type Proxy } from "../../src/testing/proxy/link-state.ts"

/** The command of another server than zoocheck, such as Apache ZooKeeper. */
export type OtherProgram = Program

export type ServerProcess = {
  readonly isRunning: () => boolean
  /** True after the first line of output. Before that, a signal ends the process with a different exit code. */
  readonly isLoaded: () => boolean
  readonly start: () => void
  readonly kill: () => Promise<void>
  /** Stops the process with SIGTERM, and returns its exit code. Kills it if it has not ended after `stopMaxMs`. */
  readonly stop: () => Promise<number | NodeJS.Signals | null>
  readonly pause: () => void
  readonly resume: () => void
  /** Limits the size of its files, like a full disk. It may then end. Returns false if the system does not support it. */
  readonly limitFiles: (bytes: number) => boolean
  readonly ended: () => Promise<number | NodeJS.Signals | null>
}

export type EnsembleOptions = {
  readonly participants: number
  readonly observers: number
  readonly skipsFlushes: boolean
  /** The programs of servers that do not run zoocheck, by server id. */
  readonly others?: ReadonlyMap<number, OtherProgram> | undefined
  readonly clientGroups: number
  /** True if members are added and removed. All servers then need the same configuration, so there are no proxies between them. */
  readonly reconfigures?: boolean
}

export type Member = {
  readonly id: number
  readonly process: ServerProcess
  /** True if the server runs zoocheck. Other servers record no flushes, and their exit codes are not checked. */
  readonly isOurs: boolean
  readonly clientPort: number
  /** The folder version-2 in its dataDir. */
  readonly folder: string
  /** The folder version-2 in its dataLogDir, if that is another one. */
  readonly logFolder?: string
  /** Removes some unflushed bytes of the stopped server. Returns the number of bytes that a power loss could take. */
  readonly losePower: (random: Random) => number
}

export type Ensemble = {
  readonly folder: string
  readonly members: readonly Member[]
  /** The line of a server in a reconfiguration request. */
  readonly lineOf: (id: number, role: "participant" | "observer") => string
  /** Sets the state of the links that `from` opens to `to`. */
  readonly setLink: (from: number, to: number, state: LinkState) => void
  readonly cut: (one: number, other: number) => void
  /** The proxies of a group of clients, in the order of the servers. */
  readonly clientProxies: (place: number) => readonly Proxy[]
  readonly endLinkFaults: () => void
  readonly log: readonly string[]
  /** Messages about servers that have ended unexpectedly. Servers of Apache ZooKeeper can end when they lose their role. */
  readonly unexpectedEnds: readonly string[]
  /** Kills all servers. Deletes the folder unless `keeps` is true. */
  readonly close: (keeps: boolean) => Promise<void>
}
