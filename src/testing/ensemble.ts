/** Ensembles for tests, whose servers can be killed, restarted, paused and isolated. (Curator: TestingCluster.) */
import { deferred } from "../base/deferred.ts"
import { askWord } from "../server/administration/word-client.ts"
import { processClock } from "../client/clock.ts"
import { nodeSystem } from "../server/system/system.ts"
import { checkIsolation, checkKeys } from "./configuration-check.ts"
import { type Links, openLinks } from "./proxy/links.ts"
import { formatAddress } from "../wire/address.ts"
import { temporaryFolder } from "./cleanup.ts"
import { choosePorts, type Configuration, type TestServerLayout, writeConfigurations } from "./layout.ts"
import { type ServerProcess, serverProcess } from "./server-process.ts"

export type EnsembleOptions = {
  /**
   * Settings of `zoo.cfg` for all servers. If you give a port, such as `clientPort`, the first server gets this port, and each further
   * server gets the next one. If you give a `dataDir`, its files are kept after the test. If there are several servers, each has its own
   * folder in `dataDir`.
   */
  readonly config?: Configuration
  /** Time limit for a started server to serve clients, and for `leader` to find a leader. The default is 60 s. */
  readonly startWithinMs?: number
  /**
   * Enables `isolate`. The servers then reach each other through proxies in this process, so a test that blocks its event loop interrupts
   * them. Does not work with `reconfigEnabled` or `sslQuorum`.
   */
  readonly isolation?: boolean
}

export type TestServer = {
  readonly id: number
  /** The address of this server. */
  readonly connectString: string
}

/** Selects a server by its id, or the current leader. */
export type ServerSelector = number | "leader"

/** Servers that run until `stop`. */
export type TestEnsemble = AsyncDisposable & {
  /** The addresses of all servers, for any ZooKeeper client. */
  readonly connectString: string
  readonly servers: readonly TestServer[]
  /** Waits for a leader that is not isolated, and returns its id. */
  readonly leader: () => Promise<number>
  /** Kills a server like `kill -9`, and returns its id. Its data is kept. */
  readonly kill: (which: ServerSelector) => Promise<number>
  /** Starts a killed server, and waits until it serves clients. */
  readonly start: (id: number) => Promise<void>
  /** Kills a server and starts it again. Returns its id when it serves clients. */
  readonly restart: (which: ServerSelector) => Promise<number>
  /** Suspends the process of a server, like a long garbage collection, until `resume`. Returns its id. */
  readonly pause: (which: ServerSelector) => Promise<number>
  readonly resume: (id: number) => void
  /**
   * Separates a server from all other servers until `rejoin`, like a network that drops their packets. No connection is closed, and clients
   * still reach the server. Needs the option `isolation`. Returns the server's id.
   */
  readonly isolate: (which: ServerSelector) => Promise<number>
  /** Ends the isolation of a server. `start` waits until the server serves clients again. */
  readonly rejoin: (id: number) => void
  /** Kills all servers and removes their files, except those in a configured `dataDir` or `dataLogDir`. */
  readonly stop: () => Promise<void>
}

const defaultStartWithinMs = 60_000
const pollIntervalMs = 20
const statusTimeoutMs = 2000

/** The turns of the event loop in which Node.js reads the end of a connection, ends its own direction, and closes the socket. */
const closingTurns = 3

const clock = processClock()
const pause = (ms: number): Promise<void> => new Promise((resolve) => void clock.after(ms, resolve))

type Status = { readonly id: number; readonly mode: string; readonly zxid: number }

/** The answer of a server to `srvr`; undefined while it does not serve clients. */
const statusOf = async ({ id, client }: TestServerLayout): Promise<Status | undefined> => {
  const { promise: answer, resolve } = deferred<string>()
  // If the test uses fake timers, the timeout of `askWord` never fires. `clock` uses real timers.
  const cancel = clock.after(statusTimeoutMs, () => resolve(""))
  askWord("srvr", client, statusTimeoutMs, nodeSystem).then(resolve, () => resolve(""))
  const text = await answer
  cancel()
  const mode = /^Mode: (.*)$/m.exec(text)?.[1]
  return mode === undefined ? undefined : { id, mode, zxid: Number(/^Zxid: (.*)$/m.exec(text)?.[1]) }
}

type Member = { readonly layout: TestServerLayout; readonly process: ServerProcess }

/**
 * Calls `poll` until it returns a result. `goal` names the awaited event in error messages. `needed` returns the servers that must run
 * during the wait.
 *
 * @throws an error if one of these servers ends, with its exit reason, or if the time limit is exceeded, with the last log lines of all
 * these servers
 */
const until = async <A>(
  goal: string,
  withinMs: number,
  needed: () => readonly Member[],
  poll: () => Promise<A | undefined>,
): Promise<A> => {
  const deadline = clock.elapsedMs() + withinMs
  while (true) {
    const result = await poll()
    if (result !== undefined) return result
    const members = needed()
    const ended = members.find(({ process }) => !process.isRunning())
    if (ended !== undefined) throw new Error(`waiting for ${goal}: server ${ended.layout.id} has ended: ${ended.process.exitReason()}`)
    if (clock.elapsedMs() > deadline) {
      const logs = members.map(({ layout, process }) => `server ${layout.id}:\n${process.exitReason()}`)
      throw new Error(`timeout after ${withinMs} ms, waiting for ${goal}\n${logs.join("")}`)
    }
    await pause(pollIntervalMs)
  }
}

const startEnsemble = async (size: number, { config, startWithinMs, isolation }: Required<EnsembleOptions>): Promise<TestEnsemble> => {
  const { folder, removeFolder } = temporaryFolder()
  let links: Links | undefined
  let layouts: readonly TestServerLayout[]
  const release = async (): Promise<void> => {
    await links?.close()
    removeFolder()
  }
  try {
    const ports = await choosePorts(size)
    if (isolation) links = await openLinks(ports)
    layouts = writeConfigurations(folder, ports, config, links)
  } catch (error) {
    await release()
    throw error
  }
  const members = layouts.map((layout) => ({ layout, process: serverProcess(`server ${layout.id}`, layout.configFile, layout.folder) }))

  const stop = async (): Promise<void> => {
    await Promise.all(members.map(({ process }) => process.kill()))
    await release()
  }
  const isolated = new Set<number>()
  const dropPackets = (): void => links?.drop((from, to) => isolated.has(from) || isolated.has(to))
  const member = (id: number): Member => {
    const found = members.find(({ layout }) => layout.id === id)
    if (found === undefined) throw new RangeError(`unknown server ${id}: the servers have the ids 1 to ${size}`)
    return found
  }
  const running = (): readonly Member[] => members.filter(({ process }) => process.isRunning())
  const leader = (): Promise<number> => {
    const before = running()
    // If the test kills a server during this wait, that is not an error.
    const needed = (): readonly Member[] => before.filter(({ process }) => !process.wasKilled())
    return until("a leader", startWithinMs, needed, async () => {
      const statuses = await Promise.all(running().map(({ layout }) => statusOf(layout)))
      const leaders = statuses
        .filter((status) => status !== undefined)
        .filter(({ id, mode }) => (mode === "leader" || mode === "standalone") && !isolated.has(id))
      // After `resume` or `rejoin`, a former leader can still believe that it leads.
      return leaders.toSorted((a, b) => b.zxid - a.zxid)[0]?.id
    })
  }
  const idOf = async (selector: ServerSelector): Promise<number> => (selector === "leader" ? leader() : member(selector).layout.id)
  const start = async (started: Member): Promise<void> => {
    const { layout, process } = started
    let isListening = false
    const listening = process.start().then(() => {
      isListening = true
    })
    const serving = until(
      `server ${layout.id} to serve clients`,
      startWithinMs,
      () => [started],
      async () => (isListening ? statusOf(layout) : undefined),
    )
    // If the server ends before it listens, `process.start` rejects before `serving`, and its error contains the exit reason.
    await Promise.race([serving, listening.then(() => serving)])
  }
  const kill = async (selector: ServerSelector): Promise<number> => {
    const id = await idOf(selector)
    await member(id).process.kill()
    // A socket reports its end some turns of the event loop later. Until then, a client of this process would send its next request there.
    for (let turn = 0; turn < closingTurns; turn += 1) await pause(1)
    return id
  }

  try {
    await Promise.all(members.map(start))
  } catch (error) {
    await stop()
    throw error
  }
  const addressOf = ({ client }: TestServerLayout): string => formatAddress(client)
  return {
    connectString: layouts.map(addressOf).join(","),
    servers: layouts.map((layout) => ({ id: layout.id, connectString: addressOf(layout) })),
    leader,
    kill,
    start: (id) => start(member(id)),
    restart: async (selector) => {
      const id = await kill(selector)
      await start(member(id))
      return id
    },
    pause: async (selector) => {
      const id = await idOf(selector)
      member(id).process.pause()
      return id
    },
    resume: (id) => member(id).process.resume(),
    isolate: async (selector) => {
      if (links === undefined) throw new Error("isolate needs an option: start the servers with ensemble(n, { isolation: true })")
      const id = await idOf(selector)
      isolated.add(id)
      dropPackets()
      return id
    },
    rejoin: (id) => {
      isolated.delete(member(id).layout.id)
      dropPackets()
    },
    stop,
    [Symbol.asyncDispose]: stop,
  }
}

/**
 * True if a server could not start because another process listens on one of its ports. The other process can take a port between the
 * choice of the port and the start of the server.
 */
const isPortInUse = (error: unknown): boolean => error instanceof Error && error.message.includes("another process listens there")
const attemptsMax = 3

/** Starts an ensemble of `size` servers. Resolves when all of them serve clients. A single server is standalone. */
export const ensemble = async (
  size = 3,
  { config = {}, startWithinMs = defaultStartWithinMs, isolation = false }: EnsembleOptions = {},
): Promise<TestEnsemble> => {
  if (!Number.isInteger(size) || size < 1) throw new RangeError(`the size of an ensemble must be a whole number above 0, not ${size}`)
  checkKeys(Object.keys(config))
  if (isolation) checkIsolation(size, config)
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await startEnsemble(size, { config, startWithinMs, isolation })
    } catch (error) {
      if (attempt === attemptsMax || !isPortInUse(error)) throw error
    }
  }
}

/** Starts a standalone server. */
export const standalone = (options: EnsembleOptions = {}): Promise<TestEnsemble> => ensemble(1, options)
