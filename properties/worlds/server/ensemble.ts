/** An ensemble of simulated servers. It has the same interface as an ensemble of real server processes (`properties/rounds/ensemble.ts`). */
import { mkdirSync, writeFileSync } from "node:fs"
import * as Cause from "effect/Cause"
import * as Exit from "effect/Exit"
import { type Observer, type ServerOptions, startServer } from "../../../src/cli/zk-server/start.ts"
import type { Step } from "../../../src/protocol/server/state.ts"
import type { Environment } from "../../../src/server/config/java-properties.ts"
import type { System } from "../../../src/server/system/system.ts"
import type { Tree } from "../../../src/store/tree/tree.ts"
import { type Ensemble, type EnsembleOptions, type Member, noFaults, type Proxy, type ServerProcess } from "../../rounds/ensemble.ts"
import { firstClientPort, firstLinkPort, folderOf, hostOf, lineAt, linksPerGroup, logFolderOf } from "./addresses.ts"
import { failOverTraceFileIn, traceFileIn } from "./checks/core-steps.ts"
import { markLine } from "./checks/log.ts"
import { type LogEntry, type Note, noteIn } from "./log-entries.ts"
import type { Violation } from "./checks/properties.ts"
import { type Observed, type ServerEvent, stepObserver } from "./events.ts"
import { lastStep, tlsLines, writeStores } from "./faults/tls-steps.ts"
import { logFileLine, logFileLines, loginLine, loginLines, logins, usualLimits } from "./settings.ts"
import type { Shape } from "./shape.ts"
import { phases } from "./system/event-queue.ts"
import type { FileTree } from "./system/file-tree.ts"
import { runSimulated } from "./system/layer.ts"
import type { LateReset, Network } from "./system/network.ts"
import type { Machine, SimulatedProcess, World } from "./system/world.ts"
import { lateCause, type Troubles, troublesOf } from "./troubles.ts"
import { violation } from "../../engine/violation.ts"
import { reach } from "./points.ts"
import { handOverFile } from "../../../src/server/config/data-folders.ts"

/** The process of a simulated server, with functions that only simulations need. */
export type SimulatedServer = ServerProcess & {
  readonly running: () => SimulatedProcess | undefined
  /** The simulated time of the last start. */
  readonly startedAtMs: () => number
  /**
   * Until the returned function is called, no end of this server is reported as unexpected. This also applies after the server has been
   * restarted.
   */
  readonly expectEnd: () => () => void
  /** Ends the process because of an uncaught error. */
  readonly crash: (why: string) => void
}

export type SimulatedMember = Member & { readonly machine: Machine; readonly process: SimulatedServer; readonly logFolder: string }

/** Callbacks for the start of a server's process, and for each of its events. */
export type Listener = {
  readonly started?: (member: SimulatedMember) => void
  /** Gets the access to the present tree of a member that has loaded its data. */
  readonly opened?: (member: SimulatedMember, tree: () => Tree) => void
  readonly happened?: (member: SimulatedMember, event: Observed) => void
}

export type SimulatedEnsemble = Omit<Ensemble, "members"> & {
  readonly members: readonly SimulatedMember[]
  /** The log lines of all servers and the faults, with their simulated times. */
  readonly entries: readonly LogEntry[]
  readonly events: readonly Observed[]
  readonly listeners: Set<Listener>
  /** The faulty times of servers and links. Faults that do not use the functions of the ensemble must add theirs. */
  readonly troubles: Troubles
  /** The calls of the file system that running members have made in their main threads. */
  readonly blockingCalls: readonly Violation[]
  /** Loses all further data of the current connections between two servers. */
  readonly stall: (one: number, other: number) => void
  /** Lets a learner reconnect to its leader before the last data of its former connection has arrived. See `Network`. */
  readonly resetLate: (learner: number, leader: number, times: LateReset) => void
  /** Loses all data between two servers without informing them. Returns a function that lets later connections work. */
  readonly swallow: (one: number, other: number) => () => void
  readonly note: Note
}

export type Simulation = { readonly world: World; readonly tree: FileTree; readonly network: Network; readonly environment?: Environment }

/** The lines in the zoo.cfg of every server. */
export const commonSettings = [...usualLimits, "maxClientCnxns=0", "admin.enableServer=false", "4lw.commands.whitelist=srvr,mntr"]

/**
 * Starts a server in the current simulated process. Returns a function that stops the server as SIGTERM does. `ended` gets the exit code,
 * or a description of the error that has ended the server.
 */
const startProgram = (
  options: ServerOptions,
  environment: Environment,
  system: System,
  out: (text: string) => void,
  observer: Observer,
  ended: (code: number | string) => void,
): (() => void) => {
  const fiber = runSimulated(startServer(options, { out, err: out }, environment, observer), system)
  fiber.addObserver((exit) => ended(Exit.isSuccess(exit) ? exit.value : Cause.hasInterruptsOnly(exit.cause) ? 0 : Cause.pretty(exit.cause)))
  return () => fiber.interruptUnsafe()
}

/** Creates the process of a server without starting it. */
export const serverProcessOf = (
  { world, tree, environment = {} }: Simulation,
  system: System,
  machine: Machine,
  config: string,
  onStart: () => void,
  onLine: (line: string) => void,
  onEvent: (event: ServerEvent) => void,
  onUnexpectedEnd: (code: number | string) => void,
  onBlockingCall: (call: string, path: string) => void,
  setTrouble: (cause: "down" | "frozen", isActive: boolean) => void,
  onOpen: NonNullable<Observer["onOpen"]> = () => undefined,
  stepped?: (step: Step) => void,
): SimulatedServer => {
  const observer = world.current()
  let process: SimulatedProcess | undefined
  let stop = (): void => undefined
  let isExpected = false
  /** The number of faults that may end the server at any time. */
  let threats = 0
  let isLoaded = false
  let startedAtMs = 0
  let lastLine = ""
  let tellEnd: (code: number | string) => void = () => undefined
  let gone: Promise<number | string> = Promise.resolve(0)

  const happened = (event: ServerEvent): void => {
    // Before its first election and after its ports are closed, nobody depends on a member.
    if (process !== undefined && event._tag === "Started") process.atBlockingCall = onBlockingCall
    if (process !== undefined && event._tag === "Stopped") process.atBlockingCall = undefined
    onEvent(event)
  }
  const observe = stepObserver(happened)
  const onStep = (step: Step): void => {
    stepped?.(step)
    observe(step)
  }

  /** True if the last line of the log reports a failure of a file in which this process reads a wrong byte. */
  const namesFlippedFile = (reader: SimulatedProcess): boolean => {
    const file = tree.find(/disk operation failed: (\/[^\s,:]+)/.exec(lastLine)?.[1] ?? "/")
    return file?._tag === "File" && file.flipped?.reader === reader
  }

  const over = (code: number | string): void => {
    const ended = process
    if (ended === undefined) return
    process = undefined
    setTrouble("down", true)
    setTrouble("frozen", false)
    if (code === 0 && Number.isFinite(tree.diskOf(machine.host).fileBytesMax)) reach("regular stops on a full disk")
    if (!isExpected && threats === 0) {
      // A truncation reads the log, and may find a flipped byte before the scrubbing does. A service manager then restarts the server.
      if (code === 3 && namesFlippedFile(ended)) world.schedule(observer, 0, phases.arrival, () => server.start())
      else onUnexpectedEnd(code)
    }
    // The code that waits for this end runs in the clients' process, so `tell` is called there.
    const tell = tellEnd
    world.schedule(observer, 0, phases.arrival, () => tell(code))
    world.end(ended)
  }
  setTrouble("down", true)
  const server: SimulatedServer = {
    running: () => process,
    startedAtMs: () => startedAtMs,
    expectEnd: () => {
      threats += 1
      return () => {
        threats -= 1
      }
    },
    crash: over,
    isRunning: () => process !== undefined,
    isLoaded: () => process !== undefined && isLoaded,
    start: () => {
      if (process !== undefined) return
      isExpected = false
      isLoaded = false
      startedAtMs = world.now()
      if (tree.find(`/${machine.host}/data/${handOverFile}`) !== undefined) reach("starts with an old request to hand over")
      onStart()
      setTrouble("down", false)
      tree.diskOf(machine.host).fileBytesMax = Number.POSITIVE_INFINITY
      gone = new Promise((resolve) => {
        tellEnd = resolve
      })
      // A signal that arrives before the program has begun ends the process at once.
      stop = () => over("SIGTERM")
      const own = world.spawn(machine, () => {
        stop = startProgram(
          { config, trace: null, traceZab: traceFileIn(world), traceFailOver: failOverTraceFileIn(world) },
          environment,
          system,
          (text) => {
            isLoaded = true
            lastLine = text
            for (const line of text.split("\n")) if (line !== "") onLine(line)
          },
          { onStep, onEvent: happened, onOpen },
          (code) => {
            if (process === own) over(code)
          },
        )
      })
      own.isServer = true
      own.atLastCall = () => over("SIGKILL")
      process = own
    },
    kill: async () => {
      isExpected = true
      over("SIGKILL")
    },
    stop: async () => {
      isExpected = true
      if (process !== undefined) {
        setTrouble("down", true)
        world.resume(process)
        world.schedule(process, 0, phases.arrival, () => stop())
      }
      return gone as Promise<number>
    },
    pause: () => {
      setTrouble("frozen", process !== undefined)
      if (process !== undefined) world.pause(process)
    },
    resume: () => {
      setTrouble("frozen", false)
      if (process !== undefined) world.resume(process, world.random.chance(0.5))
    },
    limitFiles: (bytes) => {
      isExpected = true
      setTrouble("down", true)
      tree.diskOf(machine.host).fileBytesMax = bytes
      return true
    },
    ended: () => gone as Promise<number>,
  }
  return server
}

export type SimulatedOptions = EnsembleOptions & {
  readonly [name in "membersAtFirst" | "tls" | "hasLogDir" | "requestLimits"]?: Shape[name] | undefined
} & {
  /** The services of the servers. */
  readonly system: System
  /** Returns the host in the `server.N` line of a server; by default its address. */
  readonly configuredHost?: ((id: number) => string) | undefined
  /** Lines for zoo.cfg. */
  readonly settings: readonly string[]
  /** Gets each step of a state machine. */
  readonly stepped?: ((server: number, step: Step) => void) | undefined
}

/** Prepares an ensemble without starting it. Must be called by the process of the clients. */
export const openSimulated = (
  simulation: Simulation,
  {
    system,
    participants,
    observers,
    skipsFlushes,
    clientGroups,
    reconfigures = false,
    settings,
    requestLimits,
    membersAtFirst = Number.POSITIVE_INFINITY,
    tls,
    hasLogDir = false,
    configuredHost = hostOf,
    stepped,
  }: SimulatedOptions,
): SimulatedEnsemble => {
  const { world, tree, network } = simulation
  const own = world.current()?.machine.host ?? ""
  const ids = Array.from({ length: participants + observers }, (_, index) => index + 1)
  const log: string[] = []
  const entries: LogEntry[] = []
  const events: Observed[] = []
  const listeners = new Set<Listener>()
  const unexpectedEnds: string[] = []
  const blockingCalls: Violation[] = []
  const troubles = troublesOf(world.now)
  const lineOf: Ensemble["lineOf"] = (id, role) => lineAt(id, role, 0, configuredHost(id))
  const between = (from: number, to: number): string => `${hostOf(from)}-${hostOf(to)}`

  const members = ids.map((id): SimulatedMember => {
    const machine = world.machineAt(hostOf(id))
    const folder = `/${machine.host}`
    mkdirSync(`${folder}/data`, { recursive: true })
    writeFileSync(`${folder}/data/myid`, `${id}\n`)
    // As operators write it, the configuration of a new server contains the present members and the new server itself.
    const known = ids.filter((to) => to === id || to <= membersAtFirst)
    const lines = known.map((to) => lineOf(to, to > participants ? "observer" : "participant"))
    const ownLimit = requestLimits === undefined ? [] : [`jute.maxbuffer=${requestLimits[id - 1]}`]
    const changing = reconfigures ? ["reconfigEnabled=true", "skipACL=yes"] : []
    const secured = settings.includes(loginLine) ? [...loginLines(`${folder}/logins.conf`)] : []
    if (secured.length > 0) writeFileSync(`${folder}/logins.conf`, logins)
    if (tls !== undefined) writeStores(folder, machine.host)
    if (tls === "always") secured.push(...tlsLines(folder, lastStep))
    const logging = settings.includes(logFileLine) ? logFileLines(`${folder}/logs`) : []
    const folders = [`dataDir=${folder}/data`, ...(hasLogDir ? [`dataLogDir=${folder}/datalog`] : [])]
    writeFileSync(
      `${folder}/zoo.cfg`,
      [...commonSettings, ...settings, ...ownLimit, ...secured, ...logging, ...changing, ...folders, ...lines, ""].join("\n"),
    )
    tree.syncAll(machine.host)
    tree.diskOf(machine.host).skipsSyncs = skipsFlushes
    const process = serverProcessOf(
      simulation,
      system,
      machine,
      `${folder}/zoo.cfg`,
      () => {
        for (const { started } of listeners) started?.(member)
      },
      (line) => {
        log.push(`${id}: ${line}`)
        entries.push({ atMs: world.now(), server: id, text: line })
      },
      (event) => {
        const observed = { ...event, atMs: world.now(), server: id }
        events.push(observed)
        markLine(entries, id, event)
        for (const { happened } of listeners) happened?.(member, observed)
      },
      (code) => void unexpectedEnds.push(`server ${id} has ended with ${code}`),
      (call, path) =>
        void blockingCalls.push(
          violation("MainThreadIsFree", `server ${id} waits in its main thread for ${call} of ${path}`, { servers: [id] }),
        ),
      (cause, isActive) => troubles.set([id], cause, isActive),
      ({ database }) => {
        for (const { opened } of listeners) opened?.(member, () => database.state().tree)
      },
      stepped && ((step) => stepped(id, step)),
    )
    const member: SimulatedMember = {
      id,
      process,
      machine,
      isOurs: true,
      clientPort: firstClientPort + id,
      folder: folderOf(machine.host),
      logFolder: (hasLogDir ? logFolderOf : folderOf)(machine.host),
      losePower: (random) => {
        network.losePower(machine)
        return tree.losePower(machine.host, random)
      },
    }
    return member
  })

  const proxies = Array.from({ length: clientGroups }, (_, group) =>
    ids.map((id): Proxy => {
      const port = firstLinkPort + linksPerGroup * group + id
      const link = `${own}-${port}`
      return { port, set: (state) => network.setLink(link, state), cut: () => network.cut(link), close: async () => undefined }
    }),
  )
  const setLink: Ensemble["setLink"] = (from, to, state) => {
    // Delays are far below the time limits of servers.
    troubles.set([from, to], "link", !state.forward || !state.backward || state.refuses)
    network.setLink(between(from, to), state)
  }
  return {
    folder: "/",
    members,
    lineOf,
    setLink,
    cut: (one, other) => {
      troubles.add([one, other], 0, "reset")
      network.cut(between(one, other))
      network.cut(between(other, one))
    },
    resetLate: (learner, leader, times) => {
      troubles.add([learner, leader], times.lateMs, lateCause)
      network.resetLate(between(learner, leader), times)
    },
    swallow: (one, other) => {
      const ends = [network.swallow(between(one, other)), network.swallow(between(other, one))]
      troubles.set([one, other], "firewall", true)
      return () => {
        troubles.set([one, other], "firewall", false)
        for (const end of ends) end()
      }
    },
    stall: (one, other) => {
      troubles.add([one, other], 0, "stall")
      network.stall(between(one, other))
      network.stall(between(other, one))
    },
    clientProxies: (group) => proxies[group] ?? [],
    endLinkFaults: () => {
      for (const from of ids) for (const to of ids) setLink(from, to, noFaults)
      for (const proxy of proxies.flat()) proxy.set(noFaults)
    },
    log,
    entries,
    events,
    listeners,
    troubles,
    blockingCalls,
    note: noteIn(entries, world.now),
    unexpectedEnds,
    close: async () => {
      await Promise.all(members.map(({ process }) => process.kill()))
    },
  }
}
