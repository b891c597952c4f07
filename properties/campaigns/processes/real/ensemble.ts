/**
 * An ensemble of server processes. Each pair of servers is connected through its own proxies, unless the ensemble is reconfigured. Clients
 * are divided into groups, and each group has its own proxy to each server.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { memberLine } from "../../../../src/testing/ensemble-files.ts"
import { createLauncher, servingLeader, until } from "../../../../src/testing/launcher.ts"
import { assignPorts, idsUpTo, peerPortsOf } from "../../../../src/testing/ports.ts"
import { apacheWith, type Installation } from "../../../../src/testing/programs.ts"
import { openLinks } from "../../../../src/testing/proxy/links.ts"
import { openProxy } from "../../../../src/testing/proxy/proxy.ts"
import { findApache } from "../tools/installation.ts"
import { UsageError } from "../../../engine/options.ts"
import { freePorts } from "./ports.ts"
import { losePower } from "./power-loss.ts"
import { serverProcess } from "./server-process.ts"
import { type Ensemble, type EnsembleOptions, type Member, noFaults, type OtherProgram, type Proxy } from "../../../rounds/ensemble.ts"

/** Options for a faster start and less memory than with Java's defaults, because campaigns restart the servers often. */
const javaOptions = ["-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"] as const

/** The program of an Apache server, with these Java system properties. */
export const apacheProgram = (installation: Installation, ...properties: readonly string[]): OtherProgram =>
  apacheWith(installation, [...javaOptions, ...properties.map((property) => `-D${property}`)])

/** The program of Apache's server for each of these server ids. @throws UsageError if it is not installed */
export const apacheServers = (ids: readonly number[]): ReadonlyMap<number, OtherProgram> => {
  if (ids.length === 0) return new Map()
  const found = findApache()
  if (typeof found === "string") throw new UsageError(found)
  return new Map(ids.map((id) => [id, apacheProgram(found)]))
}

const defaults = {
  // Short ticks let servers notice faults quickly. A machine under load needs at least this length.
  tickTime: 400,
  initLimit: 10,
  syncLimit: 5,
  snapCount: 400,
  preAllocSize: 64,
  clientPortAddress: "127.0.0.1",
  maxClientCnxns: 0,
  "admin.enableServer": false,
  "4lw.commands.whitelist": "srvr,mntr",
}

export type ProcessEnsemble = Awaited<ReturnType<typeof openEnsemble>>

/** The time limit of `untilServing`. On a busy machine, a start of Apache's servers can take minutes. */
const servingMaxMs = 300_000

export type ProcessOptions = {
  /** Settings of `zoo.cfg` for all servers, which replace the defaults. */
  readonly settings?: Readonly<Record<string, string | number | boolean>>
  /** False if no server loses power. Flushes are then not recorded, so that the servers are as fast as usual. */
  readonly recordsFlushes?: boolean
  /** True for servers without proxies between them. A proxy accepts connections even if its server does not run. */
  readonly isDirect?: boolean
  /** Further environment variables of a server. */
  readonly environmentOf?: ((id: number) => NodeJS.ProcessEnv) | undefined
}

/**
 * Prepares an ensemble without starting it. Server ids start at 1, and observers have the highest ones. Each start of a server runs the
 * program that `others` contains at that time.
 */
export const openEnsemble = async (
  { participants, observers, skipsFlushes, others, clientGroups, reconfigures = false }: EnsembleOptions,
  { settings, recordsFlushes = true, isDirect = reconfigures, environmentOf }: ProcessOptions = {},
) => {
  const folder = mkdtempSync(join(tmpdir(), "zoocheck-real-"))
  const removeFolder = (): void => rmSync(folder, { recursive: true, force: true, maxRetries: 10, retryDelay: 20 })
  // An interrupted campaign does not call `close`.
  process.once("exit", removeFolder)
  const ids = idsUpTo(participants + observers)
  const log: string[] = []
  const unexpectedEnds: string[] = []
  const ports = await assignPorts(ids, freePorts)
  const links = await openLinks(peerPortsOf(isDirect ? [] : ports), (id) => others?.has(id) === true)
  const clientProxies: (readonly Proxy[])[] = []
  for (let place = 0; place < clientGroups; place += 1) {
    const proxies: Proxy[] = []
    for (const { clientPort } of ports) proxies.push(await openProxy(clientPort))
    clientProxies.push(proxies)
  }
  const all = (): readonly Proxy[] => [links.proxies, ...clientProxies].flat()
  const { between } = links

  const { servers, server } = createLauncher({
    folder,
    ports,
    settings: () => ({ ...defaults, ...settings, ...(reconfigures && { reconfigEnabled: true, skipACL: "yes" }) }),
    observers: ids.slice(participants),
    isDynamic: reconfigures,
    route: links.portsOf,
  })

  const members = servers.map((local): Member => {
    const { id, clientPort } = local
    const journal = join(local.folder, "flushed")
    const isOurs = others?.has(id) !== true
    const process = serverProcess(local, {
      other: () => others?.get(id),
      journal: recordsFlushes ? journal : undefined,
      skipsFlushes,
      environment: environmentOf?.(id),
      onLine: (line) => void log.push(`${id}: ${line}`),
      onUnexpectedEnd: (code) => {
        const what = `server ${id} has ended with ${code}`
        log.push(`${id}: ${what}`)
        // A server of Apache ZooKeeper can end when it loses its role. Only exit codes 12 and 13 are errors: they report that its leader
        // violates the protocol.
        if (isOurs || code === 12 || code === 13) unexpectedEnds.push(what)
      },
    })
    const logs = join(local.dataDir, "version-2")
    return { id, process, isOurs, clientPort, folder: logs, losePower: (random) => losePower(random, logs, journal) }
  })

  /**
   * Waits until all of these servers serve clients, and returns the id of the leader or of the standalone server.
   * @throws Error with the end of the log if one of them ends, or after five minutes
   */
  const untilServing = (needed: readonly number[]): Promise<number> => {
    const waiting = needed.map(server)
    const wait = { goal: "all servers to serve clients", withinMs: servingMaxMs, needed: () => waiting, intervalMs: 100 }
    return until(wait, () => servingLeader(waiting))
  }

  /** Writes the configuration of a server again, with only these members. */
  const configure = (id: number, known: readonly number[]): void => server(id).configure(known)

  const ensemble: Ensemble = {
    folder,
    members,
    lineOf: (id, role) => memberLine(server(id), role),
    setLink: (from, to, state) => {
      for (const proxy of between(from, to)) proxy.set(state)
    },
    cut: (one, other) => {
      for (const proxy of [...between(one, other), ...between(other, one)]) proxy.cut()
    },
    clientProxies: (place) => clientProxies[place] ?? [],
    endLinkFaults: () => {
      for (const proxy of all()) proxy.set(noFaults)
    },
    log,
    unexpectedEnds,
    close: async (keeps) => {
      await Promise.all(members.map((member) => member.process.kill()))
      await Promise.all(all().map((proxy) => proxy.close()))
      process.off("exit", removeFolder)
      if (keeps) writeFileSync(join(folder, "log"), `${log.join("\n")}\n`)
      else removeFolder()
    },
  }
  return { ...ensemble, configure, untilServing, drop: links.drop, addToLog: (line: string): void => void log.push(line) }
}
