/** Runs servers of a product on the loopback interface, and measures their CPU time and memory. */
import { copyFileSync, linkSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { leads, parseSrvr } from "../../../../src/server/administration/srvr.ts"
import { initialize } from "../../../../src/server/config/data-folders.ts"
import type { EnsemblePlan } from "../../../../src/testing/ensemble-files.ts"
import { createLauncher, type Launcher, type LocalServer, until } from "../../../../src/testing/launcher.ts"
import { assignPorts, idsUpTo } from "../../../../src/testing/ports.ts"
import { freePorts } from "../real/ports.ts"
import { closeSession, sendWord, type Session, tryToOpenSession } from "./connection.ts"
import { type Pause, readPauses, writeObserver } from "./pauses.ts"
import type { Product } from "./product.ts"

/** A pause with the load that it interrupted, and the id of the server. */
export type LoadPause = Pause & { readonly load: string; readonly server: number }

export type Cluster = {
  /** The client ports of the servers. */
  readonly ports: readonly number[]
  /** The data directories of the servers, which are removed by `stop`. */
  readonly dataDirs: readonly string[]
  /** Milliseconds from the start of the processes until each server has opened a session. */
  readonly startedMs: number
  /** CPU time of all running servers, in seconds. */
  readonly cpuSeconds: () => number
  /** Resident memory in MiB, of all running servers or of one. */
  readonly residentMiB: (port?: number) => number
  /** The client port of the leader or of the standalone server. */
  readonly leader: () => Promise<number>
  /** Sends SIGKILL to the server with this client port. */
  readonly kill: (port: number) => void
  /** Starts the server with this client port, if it does not run. Returns the milliseconds until its first session. */
  readonly start: (port: number) => Promise<number>
  /** Names the load from now on, for the report of pauses. */
  readonly during: (load: string) => void
  /** The pauses of all servers that have run, except those during the start of an ensemble without data. Empty for Apache ZooKeeper. */
  readonly pauses: () => Promise<readonly LoadPause[]>
  readonly stop: () => Promise<void>
}

/** The servers by the folder of their cluster. They are killed and the folders removed when this process ends. */
const clusters = new Map<string, Launcher>()

/** Kills the servers of all clusters, and removes their folders. */
export const killAll = (): void => {
  for (const [folder, launcher] of clusters) {
    void launcher.killAll()
    rmSync(folder, { recursive: true, force: true })
  }
  clusters.clear()
}
process.once("exit", killAll)

const ticksPerSecond = 100
/** Apache's server needs minutes for ten million znodes. */
const startTimeoutMs = 300_000

/**
 * CPU time in seconds, from the fields 14 and 15 of /proc/PID/stat. Splits the text after field 2, the name, which can contain
 * spaces.
 */
const cpuOf = (pid: number): number => {
  const fields = readFileSync(`/proc/${pid}/stat`, "latin1").split(") ")[1]?.split(" ") ?? []
  return (Number(fields[11]) + Number(fields[12])) / ticksPerSecond
}

const residentOf = (pid: number): number => Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "latin1"))?.[1]) / 1024

/** Waits until a server opens a session. */
const firstSession = (server: LocalServer): Promise<Session> => {
  const began = performance.now()
  return until({ goal: "a session", withinMs: startTimeoutMs, needed: () => [server], intervalMs: 2 }, () => {
    // Apache's server sometimes does not answer a connection that was opened during its start.
    const answerMs = Math.max(100, (performance.now() - began) / 4)
    return tryToOpenSession(server.clientPort, answerMs).catch(() => undefined)
  })
}

export type ClusterOptions = Partial<Pick<EnsemblePlan, "settings" | "observers">> & {
  /** A folder with data, of which each server gets a copy. */
  readonly data?: string | undefined
  /** Replaces the configuration files of all servers, in the order of their ids. */
  readonly reconfigure?: ((configs: readonly string[]) => Promise<readonly string[]>) | undefined
  /** Puts relays between the servers. */
  readonly route?: (ports: EnsemblePlan["ports"]) => Promise<EnsemblePlan["route"]>
  /** Further environment variables of each server. */
  readonly environmentOf?: ((id: number) => NodeJS.ProcessEnv) | undefined
  /** The number of servers at the end of the list that get no data, and only run after `start`. */
  readonly absent?: number
}

const defaults = { tickTime: 2000, initLimit: 10, syncLimit: 5, maxClientCnxns: 0, "admin.enableServer": false }

/** Starts `count` servers. A single server is standalone. If `data` is given, each server starts with a copy of this folder. */
export const startCluster = (product: Product, count: number, data?: string): Promise<Cluster> =>
  startMixed(
    Array.from({ length: count }, () => product),
    { data },
  )

/** Copies a folder with data. Snapshots become links, because no server changes them, and a copy would keep the disk busy for a while. */
const copyData = (data: string, dataDir: string): void => {
  const version = "version-2"
  mkdirSync(join(dataDir, version))
  for (const name of readdirSync(join(data, version))) {
    const copy = name.startsWith("snapshot.") ? linkSync : copyFileSync
    copy(join(data, version, name), join(dataDir, version, name))
  }
}

/** Starts one server of each of these products. Usually the last server leads, because it has the highest id. */
export const startMixed = async (products: readonly Product[], options: ClusterOptions = {}): Promise<Cluster> => {
  const { data, settings, observers = [], reconfigure, absent = 0 } = options
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-bench-"))
  const assigned = await assignPorts(idsUpTo(products.length), freePorts)
  const launcher = createLauncher({
    folder,
    ports: assigned,
    route: await options.route?.(assigned),
    settings: (own) => ({ ...defaults, ...(observers.includes(own.id) && { peerType: "observer" }), ...settings?.(own) }),
    observers,
    isStandalone: products.length === 1,
  })
  clusters.set(folder, launcher)
  const { servers } = launcher
  const ports = servers.map(({ clientPort }) => clientPort)
  const serverAt = (port: number): LocalServer => launcher.server(ports.indexOf(port) + 1)
  const present = servers.slice(0, servers.length - absent)
  if (data !== undefined) for (const { dataDir } of present) copyData(data, dataDir)
  if (absent > 0) for (const { dataDir } of present) writeFileSync(join(dataDir, initialize), "")
  const configs = await reconfigure?.(servers.map(({ config }) => config))
  /** The files with the pauses of the servers. */
  const pauseFiles: { readonly server: number; readonly pauses: string }[] = []
  const loads: { readonly load: string; readonly since: number }[] = []
  const startOne = async (server: LocalServer): Promise<Session> => {
    // `kill` does not wait for the end of the process.
    const previous = server.process()
    if (previous?.wasEnded() === true) await previous.ended
    const product = products[server.id - 1] as Product
    const env = { ...process.env, ...options.environmentOf?.(server.id) }
    if (product.pauses !== undefined) {
      const { module, output: pauses } = writeObserver(folder, `pauses-${pauseFiles.length + 1}`, product.pauses === "profiled")
      pauseFiles.push({ server: server.id, pauses })
      env["NODE_OPTIONS"] = `--require ${module}`
    }
    server.start({ program: product, env, config: configs?.[server.id - 1] })
    return firstSession(server)
  }
  const stop = async (): Promise<void> => {
    await launcher.killAll()
    rmSync(folder, { recursive: true, force: true })
    clusters.delete(folder)
  }
  const start = async (started: readonly LocalServer[]): Promise<number> => {
    const began = performance.now()
    const sessions = await Promise.all(started.map(startOne))
    const elapsedMs = performance.now() - began
    await Promise.all(sessions.map(closeSession))
    return elapsedMs
  }
  let startedMs = 0
  try {
    startedMs = await start(present)
  } catch (error) {
    await stop()
    throw error
  }
  const alive = (): readonly LocalServer[] => servers.filter(({ process }) => process()?.wasEnded() === false)
  const pidOf = ({ process }: LocalServer): number => process()?.pid ?? 0
  const sum = (of: (pid: number) => number): number => alive().reduce((total, server) => total + of(pidOf(server)), 0)
  return {
    ports,
    dataDirs: servers.map(({ dataDir }) => dataDir),
    startedMs,
    cpuSeconds: () => sum(cpuOf),
    residentMiB: (port) => (port === undefined ? sum(residentOf) : residentOf(pidOf(serverAt(port)))),
    leader: async () => {
      // `sendWord` also reaches a port with TLS.
      for (const { clientPort } of alive()) if (leads(parseSrvr(await sendWord(clientPort, "srvr")))) return clientPort
      throw new Error("there is no leader")
    },
    kill: (port) => void serverAt(port).kill(),
    start: (port) => start([serverAt(port)]),
    during: (load) => void loads.push({ load, since: Date.now() }),
    pauses: async () => {
      const starting = data === undefined ? undefined : "start"
      const perServer = pauseFiles.map(async ({ server, pauses }) =>
        (await readPauses(pauses)).flatMap((pause) => {
          const load = loads.findLast(({ since }) => since <= pause.at - pause.ms)?.load ?? starting
          return load === undefined ? [] : [{ ...pause, server, load }]
        }),
      )
      return (await Promise.all(perServer)).flat()
    },
    stop,
  }
}
