/** The launcher of local ensembles. `zoocheck/testing`, `zoocheck ensemble`, tests, benchmarks and campaigns all start their servers with it. */
import { rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { deferred } from "../base/deferred.ts"
import { processClock } from "../client/clock.ts"
import { leads, parseSrvr, type Srvr } from "../server/administration/srvr.ts"
import { askWord } from "../server/administration/word-client.ts"
import { nodeSystem } from "../server/system/system.ts"
import type { Address } from "../wire/address.ts"
import { pidFile } from "./cleanup.ts"
import { type EnsemblePlan, type ServerFiles, writeEnsembleFiles } from "./ensemble-files.ts"
import { launch, type Launched, type LaunchOptions } from "./launch.ts"

export type StartOptions = LaunchOptions & {
  /** Replaces the server's own `zoo.cfg`. */
  readonly config?: string | undefined
}

/** A server that can be restarted, each time with any program. */
export type LocalServer = ServerFiles & {
  /** The usual value for the option `logFile`. */
  readonly logFile: string
  /** Starts the server unless it runs, and returns its process. */
  readonly start: (options?: StartOptions) => Launched
  /** The process of the last start, even if it has ended. */
  readonly process: () => Launched | undefined
  readonly isRunning: () => boolean
  /** Sends SIGKILL, and waits until the clients of this process can have noticed the end. */
  readonly kill: () => Promise<void>
  /** The response to `srvr`; undefined while the server does not serve clients. */
  readonly status: () => Promise<Srvr | undefined>
}

export type Wait = {
  /** The awaited event in error messages, such as "a leader". */
  readonly goal: string
  readonly withinMs: number
  /** The servers that must run during the wait. */
  readonly needed: () => readonly LocalServer[]
  readonly intervalMs?: number
}

export type Launcher = {
  readonly servers: readonly LocalServer[]
  /** @throws RangeError for an unknown id */
  readonly server: (id: number) => LocalServer
  readonly running: () => readonly LocalServer[]
  readonly killAll: () => Promise<void>
}

const statusTimeoutMs = 2000

/** The turns of the event loop in which Node.js reads the end of a connection, ends its own direction, and closes the socket. */
const closingTurns = 3

/** This clock has real timers, even if a test installs fake ones. */
const clock = processClock()
const pause = (ms: number): Promise<void> => new Promise((resolve) => void clock.after(ms, resolve))

/** The response of any server to `srvr`; undefined while it does not serve clients. */
export const statusAt = async (address: Address): Promise<Srvr | undefined> => {
  const { promise: response, resolve } = deferred<string>()
  // With fake timers, the timeout of `askWord` never fires.
  const cancel = clock.after(statusTimeoutMs, () => resolve(""))
  askWord("srvr", address, statusTimeoutMs, nodeSystem).then(resolve, () => resolve(""))
  return parseSrvr(await response.finally(cancel))
}

/**
 * Calls `poll` until it returns a result.
 *
 * @throws an error if a needed server ends, with its exit reason, or after the time limit, with the last lines of all needed servers
 */
export const until = async <A>({ goal, withinMs, needed, intervalMs = 20 }: Wait, poll: () => Promise<A | undefined>): Promise<A> => {
  const deadline = clock.elapsedMs() + withinMs
  const reasonOf = ({ process }: LocalServer): string => process()?.exitReason() ?? "it was not started\n"
  for (; ; await pause(intervalMs)) {
    const result = await poll()
    if (result !== undefined) return result
    const servers = needed()
    const ended = servers.find(({ isRunning }) => !isRunning())
    if (ended !== undefined) throw new Error(`waiting for ${goal}: server ${ended.id} has ended: ${reasonOf(ended)}`)
    if (clock.elapsedMs() > deadline) {
      const logs = servers.map((server) => `server ${server.id}:\n${reasonOf(server)}`)
      throw new Error(`timeout after ${withinMs} ms, waiting for ${goal}\n${logs.join("")}`)
    }
  }
}

/** The id of the only leader, if all these servers serve clients. */
export const servingLeader = async (servers: readonly LocalServer[]): Promise<number | undefined> => {
  const statuses = await Promise.all(servers.map(({ status }) => status()))
  const leaders = servers.filter((_, index) => leads(statuses[index]))
  return leaders.length === 1 && !statuses.includes(undefined) ? leaders[0]?.id : undefined
}

const createServer = (files: ServerFiles): LocalServer => {
  let last: Launched | undefined
  const isRunning = (): boolean => last?.outcome() === null
  return {
    ...files,
    logFile: join(files.folder, "log"),
    start: ({ config = files.config, ...options } = {}) => {
      if (last !== undefined && isRunning()) return last
      last = launch(config, { name: `server ${files.id}`, ...options })
      if (options.detached !== true && last.pid !== undefined) {
        // The watchdog of a temporary folder kills the server if this process is killed.
        const file = join(files.folder, pidFile)
        writeFileSync(file, String(last.pid))
        void last.ended.then(() => rmSync(file, { force: true }))
      }
      return last
    },
    process: () => last,
    isRunning,
    kill: async () => {
      await last?.end("SIGKILL")
      // A socket reports its end some turns of the event loop later. Until then, a client of this process would send its next request there.
      for (let turn = 0; turn < closingTurns; turn += 1) await pause(1)
    },
    status: () => statusAt(files.address),
  }
}

/** Writes the files of an ensemble. No server runs yet. */
export const createLauncher = (plan: EnsemblePlan): Launcher => {
  const servers = writeEnsembleFiles(plan).map(createServer)
  return {
    servers,
    server: (id) => {
      const found = servers.find((server) => server.id === id)
      if (found === undefined) throw new RangeError(`unknown server ${id}: the servers have the ids 1 to ${servers.length}`)
      return found
    },
    running: () => servers.filter(({ isRunning }) => isRunning()),
    killAll: async () => void (await Promise.all(servers.map(({ process }) => process()?.end("SIGKILL") ?? Promise.resolve()))),
  }
}
