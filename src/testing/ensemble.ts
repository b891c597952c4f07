/** Ensembles for tests, whose servers can be killed, restarted, paused and isolated. (Curator: TestingCluster.) */
import { compare, zero } from "../base/zxid.ts"
import { leads } from "../server/administration/srvr.ts"
import { checkIsolation, checkKeys } from "./configuration-check.ts"
import { createLauncher, type Launcher, type LocalServer, until } from "./launcher.ts"
import { peerPortsOf } from "./ports.ts"
import { type Links, openLinks } from "./proxy/links.ts"
import { formatAddress } from "../wire/address.ts"
import { temporaryFolder } from "./cleanup.ts"
import { choosePorts, type Configuration, planOf } from "./settings.ts"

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

const startEnsemble = async (size: number, { config, startWithinMs, isolation }: Required<EnsembleOptions>): Promise<TestEnsemble> => {
  const { folder, removeFolder } = temporaryFolder()
  let links: Links | undefined
  let launcher: Launcher
  const release = async (): Promise<void> => {
    await links?.close()
    removeFolder()
  }
  try {
    const ports = await choosePorts(size)
    if (isolation) links = await openLinks(peerPortsOf(ports))
    launcher = createLauncher(planOf(folder, ports, config, links))
  } catch (error) {
    await release()
    throw error
  }
  const { servers, server, running } = launcher

  const stop = async (): Promise<void> => {
    await launcher.killAll()
    await release()
  }
  const isolated = new Set<number>()
  const dropPackets = (): void => links?.drop((from, to) => isolated.has(from) || isolated.has(to))
  const leader = (): Promise<number> => {
    const before = running()
    // If the test kills a server during this wait, that is not an error.
    const needed = (): readonly LocalServer[] => before.filter(({ process }) => process()?.wasEnded() === false)
    return until({ goal: "a leader", withinMs: startWithinMs, needed }, async () => {
      const statuses = await Promise.all(running().map(async ({ id, status }) => ({ id, status: await status() })))
      const leaders = statuses.filter(({ id, status }) => leads(status) && !isolated.has(id))
      // After `resume` or `rejoin`, a former leader can still believe that it leads.
      return leaders.toSorted((a, b) => compare(b.status?.zxid ?? zero, a.status?.zxid ?? zero))[0]?.id
    })
  }
  const idOf = async (selector: ServerSelector): Promise<number> => (selector === "leader" ? leader() : server(selector).id)
  const start = async (started: LocalServer): Promise<void> => {
    const child = started.start({ logFile: started.logFile })
    let isListening = false
    void child.listening.then(() => {
      isListening = true
      // A running server must not prevent the end of the tests.
      if (!child.wasEnded()) child.unref()
      return undefined
    })
    await until({ goal: `${child.name} to serve clients`, withinMs: startWithinMs, needed: () => [started] }, async () => {
      // Before the server listens, another process could answer on its port.
      if (isListening) return started.status()
      if (child.outcome() === null) return undefined
      throw new Error(`${child.name} does not run: ${child.exitReason()}`)
    })
  }
  const kill = async (selector: ServerSelector): Promise<number> => {
    const id = await idOf(selector)
    await server(id).kill()
    return id
  }

  try {
    await Promise.all(servers.map(start))
  } catch (error) {
    await stop()
    throw error
  }
  return {
    connectString: servers.map(({ address }) => formatAddress(address)).join(","),
    servers: servers.map(({ id, address }) => ({ id, connectString: formatAddress(address) })),
    leader,
    kill,
    start: (id) => start(server(id)),
    restart: async (selector) => {
      const id = await kill(selector)
      await start(server(id))
      return id
    },
    pause: async (selector) => {
      const id = await idOf(selector)
      server(id).process()?.signal("SIGSTOP")
      return id
    },
    resume: (id) => server(id).process()?.signal("SIGCONT"),
    isolate: async (selector) => {
      if (links === undefined) throw new Error("isolate needs an option: start the servers with ensemble(n, { isolation: true })")
      const id = await idOf(selector)
      isolated.add(id)
      dropPackets()
      return id
    },
    rejoin: (id) => {
      isolated.delete(server(id).id)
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
