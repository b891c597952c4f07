/** Runs servers of a product on the loopback interface, and measures their processor time and memory. */
import { copyFileSync, linkSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { launch, type Launched } from "../real/launch.ts"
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
  /** Processor time of all running servers, in seconds. */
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

/** The running servers by the folder of their cluster. They are killed and the folders removed when this process ends. */
const running = new Map<string, ReadonlyMap<number, Launched>>()

/** Kills the servers of all clusters, and removes their folders. */
export const killAll = (): void => {
  for (const [folder, children] of running) {
    for (const child of children.values()) child.signal("SIGKILL")
    rmSync(folder, { recursive: true, force: true })
  }
  running.clear()
}
process.once("exit", killAll)

const ticksPerSecond = 100
/** Apache's server needs minutes for ten million znodes. */
const startTimeoutMs = 300_000

/**
 * Processor time in seconds, from the fields 14 and 15 of /proc/PID/stat. Splits the text after field 2, the name, which can contain
 * spaces.
 */
export const cpuOf = (pid: number): number => {
  const fields = readFileSync(`/proc/${pid}/stat`, "latin1").split(") ")[1]?.split(" ") ?? []
  return (Number(fields[11]) + Number(fields[12])) / ticksPerSecond
}

const residentOf = (pid: number): number => Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "latin1"))?.[1]) / 1024

/** Waits until a server opens a session. */
const firstSession = async (port: number, child: Launched, output: () => string): Promise<Session> => {
  const began = performance.now()
  const end = began + startTimeoutMs
  while (performance.now() < end) {
    if (child.outcome() !== null) throw new Error(`a server ended:\n${output()}`)
    // Apache's server sometimes does not answer a connection that was opened during its start.
    const answerMs = Math.max(100, (performance.now() - began) / 4)
    const session = await tryToOpenSession(port, answerMs).catch(() => undefined)
    if (session !== undefined) return session
    await new Promise((resolve) => void setTimeout(resolve, 2))
  }
  throw new Error(`no session within ${startTimeoutMs} ms:\n${output()}`)
}

/** Starts `count` servers. A single server is standalone. If `data` is given, each server starts with a copy of this folder. */
export const startCluster = (product: Product, count: number, data?: string): Promise<Cluster> =>
  startMixed(
    Array.from({ length: count }, () => product),
    data,
  )

/** Replaces the configuration files of all servers, in the order of their ids. */
export type Reconfigure = (configs: readonly string[]) => Promise<readonly string[]>

/** Copies a folder with data. Snapshots become links, because no server changes them, and a copy would keep the disk busy for a while. */
const copyData = (data: string, dataDir: string): void => {
  const version = "version-2"
  mkdirSync(join(dataDir, version))
  for (const name of readdirSync(join(data, version))) {
    const copy = name.startsWith("snapshot.") ? linkSync : copyFileSync
    copy(join(data, version, name), join(dataDir, version, name))
  }
}

/**
 * Starts one server of each of these products, except the last `absent` ones, which `start` can start without data. Usually the last server
 * leads, because it has the highest id.
 */
export const startMixed = async (
  products: readonly Product[],
  data?: string,
  reconfigure: Reconfigure = async (configs) => configs,
  absent = 0,
): Promise<Cluster> => {
  const count = products.length
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-bench-"))
  const allPorts = await freePorts(3 * count)
  const ports = allPorts.slice(0, count)
  const members = ports.map((_, index) => `server.${index + 1}=127.0.0.1:${allPorts[count + index]}:${allPorts[2 * count + index]}`)
  const dataDirs = ports.map((_, index) => join(folder, `${index + 1}`))
  const children = new Map<number, Launched>()
  /** All processes, also the killed ones. */
  const launched: Launched[] = []
  running.set(folder, children)
  let output = ""
  const written: string[] = []
  for (const [index, port] of ports.entries()) {
    const dataDir = dataDirs[index] as string
    mkdirSync(dataDir)
    if (data !== undefined && index < count - absent) copyData(data, dataDir)
    writeFileSync(join(dataDir, "myid"), `${index + 1}\n`)
    const config = join(dataDir, "zoo.cfg")
    const lines = [
      "tickTime=2000",
      "initLimit=10",
      "syncLimit=5",
      `dataDir=${dataDir}`,
      `clientPort=${port}`,
      "maxClientCnxns=0",
      "admin.enableServer=false",
      ...(count > 1 ? members : []),
    ]
    writeFileSync(config, `${lines.join("\n")}\n`)
    written.push(config)
  }
  const configs = await reconfigure(written)
  /** The files with the pauses of the servers. */
  const observers: { readonly server: number; readonly pauses: string }[] = []
  const loads: { readonly load: string; readonly since: number }[] = []
  const startOne = (port: number): Promise<Session> => {
    const index = ports.indexOf(port)
    const product = products[index] as Product
    const env = { ...process.env }
    if (product.pauses !== undefined) {
      const { module, output: pauses } = writeObserver(folder, `pauses-${observers.length + 1}`, product.pauses === "profiled")
      observers.push({ server: index + 1, pauses })
      env["NODE_OPTIONS"] = `--require ${module}`
    }
    const child = launch(configs[index] as string, { program: product, env }, (line) => void (output += `${line}\n`))
    children.set(port, child)
    launched.push(child)
    return firstSession(port, child, () => output)
  }
  const stop = async (): Promise<void> => {
    children.clear()
    await Promise.all(launched.map((child) => child.end("SIGKILL")))
    rmSync(folder, { recursive: true, force: true })
    running.delete(folder)
  }
  const start = async (started: readonly number[]): Promise<number> => {
    const began = performance.now()
    const sessions = await Promise.all(started.map(startOne))
    const elapsedMs = performance.now() - began
    await Promise.all(sessions.map(closeSession))
    return elapsedMs
  }
  let startedMs = 0
  try {
    startedMs = await start(ports.slice(0, count - absent))
  } catch (error) {
    await stop()
    throw error
  }
  const sum = (of: (pid: number) => number): number => [...children.values()].reduce((total, { pid }) => total + of(pid ?? 0), 0)
  return {
    ports,
    dataDirs,
    startedMs,
    cpuSeconds: () => sum(cpuOf),
    residentMiB: (port) => (port === undefined ? sum(residentOf) : residentOf(children.get(port)?.pid ?? 0)),
    leader: async () => {
      for (const port of children.keys()) if (/Mode: (leader|standalone)/.test(await sendWord(port, "srvr"))) return port
      throw new Error("there is no leader")
    },
    kill: (port) => {
      const child = children.get(port)
      children.delete(port)
      child?.signal("SIGKILL")
    },
    start: (port) => start([port]),
    during: (load) => void loads.push({ load, since: Date.now() }),
    pauses: async () => {
      const starting = data === undefined ? undefined : "start"
      const perServer = observers.map(async ({ server, pauses }) =>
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
