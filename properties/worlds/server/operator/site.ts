/** The machines of an operator: several ensembles in one network, whose servers are configured, started and stopped one by one. */
import { mkdirSync } from "node:fs"
import { setTimeout as sleep } from "node:timers/promises"
import type { Random } from "../../../../src/base/random.ts"
import type { System } from "../../../../src/server/system/system.ts"
import { electionPort, quorumPort } from "../addresses.ts"
import { markLine } from "../checks/log.ts"
import { type LogEntry, noteIn } from "../log-entries.ts"
import type { Violation } from "../checks/properties.ts"
import { commonSettings, serverProcessOf, type SimulatedServer, type Simulation } from "../ensemble.ts"
import type { ServerEvent } from "../events.ts"
import { timeLimitsOf } from "../settings.ts"
import { nameOf, simulatedNames } from "../system/names.ts"
import type { Route } from "../system/network.ts"
import type { Machine, SimulatedProcess } from "../system/world.ts"
import { violation } from "../../../engine/violation.ts"

export type Server = {
  readonly id: number
  /** The number in reports: the id in the first ensemble, 100 more in the second one, and so on. */
  readonly number: number
  readonly machine: Machine
  readonly clientPort: number
  /** The folder with zoo.cfg, `data` and `datalog`. */
  readonly home: string
  readonly process: SimulatedServer
  readonly log: readonly string[]
  readonly events: readonly ServerEvent[]
  /** The host in its `server.N` line. */
  readonly host: string
  /** The further lines in the zoo.cfg of its ensemble. */
  readonly lines: readonly string[]
  /** The hosts to which it has tried to connect. */
  readonly called: ReadonlySet<string>
}

/** The nodes of a history. Each write of a run creates a node whose name no other one has. */
export type Nodes = {
  readonly acknowledged: Set<string>
  /** Also the nodes whose creation had no answer. */
  readonly requested: Set<string>
}

/** An ensemble, as the operator intends it. */
export type Installation = {
  /** The beginning of the names of its nodes. */
  readonly name: string
  members: readonly Server[]
  nodes: Nodes
  /** Returns the server with this id. The first call creates it, on a machine of its own unless `machine` is defined. */
  readonly serverOf: (id: number, machine?: Machine) => Server
}

/** The difference between the numbers of servers with the same id in two successive ensembles. */
const numbersEach = 100
const firstClientPort = 2180
const loopback = "127.0.0.1"

/** A start and a synchronization take about this number of system calls, and this time in ms. */
const [crashCallsMax, crashMaxMs] = [300, 1000]

/** Finds the target of an address. A port of the operator's machine leads to the server with this client port. */
export const routeAmong =
  (machineAt: (host: string) => Machine, servers: () => readonly Server[]) =>
  ({ machine: from }: SimulatedProcess, host: string, port: number): Route => {
    const machine = host === loopback ? servers().find(({ clientPort }) => clientPort === port)!.machine : machineAt(host)
    return { machine, port, link: `${from.host}-${machine.host}` }
  }

export const noNodes = (): Nodes => ({ acknowledged: new Set(), requested: new Set() })

export const numbersOf = (servers: readonly Server[]): readonly number[] => servers.map(({ number }) => number)

/** The servers in a sentence. */
export const namesOf = (servers: readonly Server[]): string =>
  `${servers.length === 1 ? "server" : "servers"} ${numbersOf(servers).join(", ")}`

export type SiteOptions = {
  readonly system: System
  readonly tickTimeMs: number
  /** Lines for every zoo.cfg. */
  readonly settings: readonly string[]
  /** True if dataLogDir is another folder than dataDir. */
  readonly hasLogDir: boolean
  readonly skipsSyncs: boolean
}

type InstallOptions = {
  /** The machines of servers that do not get a new one, by id. */
  readonly machines?: ReadonlyMap<number, Machine> | undefined
  readonly lines?: readonly string[]
  /** True if the `server.N` lines have host names instead of addresses. */
  readonly hasNames?: boolean
}

/** The `server.N` line of a server. */
export const lineOf = ({ id, host, clientPort }: Server, role = ""): string =>
  `server.${id}=${host}:${quorumPort}:${electionPort}${role};${clientPort}`

export type Site = ReturnType<typeof siteOf>

/** Creates a site without ensembles. Its functions must be called by the operator's process. */
export const siteOf = (simulation: Simulation, { system, tickTimeMs, settings, hasLogDir, skipsSyncs }: SiteOptions) => {
  const { world, tree } = simulation
  const servers: Server[] = []
  const entries: LogEntry[] = []
  const wrong: Violation[] = []
  let installations = 0
  const note = noteIn(entries, world.now)
  const names = simulatedNames(simulation, (number) => servers.find((one) => one.number === number)!.machine.host)

  const newServer = (name: string, id: number, number: number, machine: Machine, { lines = [], hasNames }: InstallOptions): Server => {
    const called = new Set<string>()
    const usual = hasNames === true ? names.within(system) : system
    const connect: System["network"]["connect"] = (options) => {
      called.add(options.host ?? "")
      return usual.network.connect(options)
    }
    const home = `/${machine.host}/${name}`
    const log: string[] = []
    const events: ServerEvent[] = []
    mkdirSync(`${home}/data`, { recursive: true })
    tree.replace(`${home}/data/myid`, `${id}\n`, world.now())
    tree.syncAll(machine.host)
    tree.diskOf(machine.host).skipsSyncs = skipsSyncs
    const process = serverProcessOf(
      simulation,
      { ...usual, network: { ...usual.network, connect } },
      machine,
      `${home}/zoo.cfg`,
      () => note(`server ${number} starts`, { servers: [number] }),
      (text) => {
        log.push(text)
        entries.push({ atMs: world.now(), server: number, text })
      },
      (event) => {
        events.push(event)
        markLine(entries, number, event)
      },
      (code) => void wrong.push(violation("Restartable", `server ${number} has ended with ${code}`, { servers: [number] })),
      (call, path) =>
        void wrong.push(
          violation("MainThreadIsFree", `server ${number} waits in its main thread for ${call} of ${path}`, { servers: [number] }),
        ),
      () => undefined,
    )
    const host = hasNames === true ? nameOf(number) : machine.host
    const server = { id, number, machine, clientPort: firstClientPort + number, home, process, log, events, host, lines, called }
    servers.push(server)
    return server
  }

  /** Concerns only the disk. The operator restarts a machine at once, and its half-open connections would keep other servers waiting for initLimit. */
  const losePower = ({ host }: Machine, random: Random): void => void tree.losePower(host, random)

  /** Writes the zoo.cfg for the next start of a server. */
  const configure = ({ home, lines: further }: Server, members: readonly Server[]): void => {
    const alone = members.length === 1 ? ["standaloneEnabled=false"] : []
    const lines = members.map((member) => lineOf(member))
    const folders = [`dataDir=${home}/data`, ...(hasLogDir ? [`dataLogDir=${home}/datalog`] : [])]
    tree.replace(
      `${home}/zoo.cfg`,
      [...commonSettings, `tickTime=${tickTimeMs}`, ...settings, ...further, ...folders, ...alone, ...lines, ""].join("\n"),
      world.now(),
    )
  }

  return {
    ...simulation,
    initLimitMs: timeLimitsOf(settings, tickTimeMs).initLimitMs,
    hasHeartbeats: !settings.includes("keepConnections=false"),
    servers: servers as readonly Server[],
    /** The log lines of all servers, and the operator's actions. */
    entries: entries as readonly LogEntry[],
    /** The violations that the processes of the servers show by themselves. */
    wrong: wrong as readonly Violation[],
    note,
    names,
    configure,
    /** Configures a new ensemble with the ids from 1 to `size`. */
    install: (size: number, options: InstallOptions = {}): Installation => {
      const index = installations
      installations += 1
      const name = index === 0 ? "main" : `other${index}`
      const serverOf = (id: number, machine = world.machineAt(`10.0.${index}.${id}`)): Server => {
        const number = index * numbersEach + id
        return servers.find((one) => one.number === number) ?? newServer(name, id, number, machine, options)
      }
      const members = Array.from({ length: size }, (_, at) => serverOf(at + 1, options.machines?.get(at + 1)))
      for (const member of members) configure(member, members)
      return { name, members, nodes: noNodes(), serverOf }
    },
    /** Starts a server, and kills it at one of its first system calls, sometimes with a power loss. Returns false if it makes too few of them. */
    startAndCrash: async ({ number, process, machine }: Server, random: Random): Promise<boolean> => {
      const endThreat = process.expectEnd()
      process.start()
      const running = process.running()!
      running.callsLeft = random.between(1, crashCallsMax)
      await Promise.race([process.ended(), sleep(crashMaxMs)])
      running.callsLeft = Number.POSITIVE_INFINITY
      endThreat()
      if (process.isRunning()) return false
      note(`server ${number} has crashed`, { servers: [number] })
      if (random.chance(0.5)) losePower(machine, random)
      return true
    },
    /** Stops a server. Sometimes kills it instead, or takes its power. */
    stop: async ({ number, process, machine }: Server, random: Random): Promise<void> => {
      if (!process.isRunning()) return
      const isKilled = !process.isLoaded() || random.chance(0.3)
      const losesPower = isKilled && random.chance(0.3)
      note(`server ${number} ${losesPower ? "loses power" : isKilled ? "is killed" : "is stopped"}`, { servers: [number] })
      await (isKilled ? process.kill() : process.stop())
      if (losesPower) losePower(machine, random)
    },
  }
}
