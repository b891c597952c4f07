/** Configurations of test servers, which start and react quickly, and listen only on the loopback interface. */
import { randomInt } from "node:crypto"
import { writeFileSync } from "node:fs"
import { join, resolve } from "node:path"
import { nodeFiles } from "../platform/files.ts"
import { freePortsFrom, loopback } from "./local-layout.ts"
import type { Links, PeerPorts } from "./proxy/links.ts"
import { reachableAddress } from "../server/administration/word-client.ts"
import { makeFolder } from "../server/disk/folders.ts"
import type { Address } from "../wire/address.ts"

export type TestServerLayout = { readonly id: number; readonly folder: string; readonly configFile: string; readonly client: Address }

/** Keys and values of `zoo.cfg`. */
export type Configuration = Readonly<Record<string, string | number | boolean>>

/**
 * The first port of an ensemble is chosen at random from this range. The other ports are the next free ones. All of them are below the
 * ephemeral ports, so that no outgoing connection takes a port before the server binds it. The other tests of this project use higher ports
 * (properties/campaigns/processes/real/ports.ts).
 */
const ports = { first: 10_240, last: 25_000 } as const

/**
 * Settings that a test can override. Ticks are short, to allow short session timeouts. Servers do not flush their writes, because
 * a flush protects only against a power loss, and not against the end of a process.
 */
const defaults: Configuration = {
  tickTime: 500,
  initLimit: 40,
  syncLimit: 20,
  minSessionTimeout: 500,
  maxSessionTimeout: 600_000,
  maxClientCnxns: 0,
  forceSync: "no",
  extendedTypesEnabled: true,
  "admin.enableServer": false,
  "4lw.commands.whitelist": "*",
}

/** Settings that servers on one machine cannot share: each server gets the next port, or its own folder. */
const portKeys = new Set(["clientPort", "secureClientPort", "admin.serverPort", "metricsProvider.httpPort"])
const folderKeys = new Set(["dataDir", "dataLogDir"])

/** The settings of one server, derived from those for all servers. */
const settingsOf = (id: number, size: number, config: Configuration): Configuration =>
  Object.fromEntries(
    Object.entries(config).map(([key, value]) => {
      if (portKeys.has(key) && Number(value) > 0) return [key, Number(value) + id - 1]
      if (folderKeys.has(key)) return [key, size === 1 ? resolve(String(value)) : resolve(String(value), `server-${id}`)]
      // The ensemble queries its servers with srvr.
      if (key === "4lw.commands.whitelist" && value !== "*") return [key, `${value}, srvr`]
      return [key, value]
    }),
  )

/** The ports of each server, by its id. */
export type ServerPorts = ReadonlyMap<number, PeerPorts & { readonly client: number }>

/** Finds free ports for `size` servers. */
export const choosePorts = async (size: number): Promise<ServerPorts> => {
  const portsPerServer = 3
  const free = await freePortsFrom(randomInt(ports.first, ports.last), portsPerServer * size)
  return new Map(
    Array.from({ length: size }, (_, index) => {
      const [client = 0, quorum = 0, election = 0] = free.slice(portsPerServer * index)
      return [index + 1, { client, quorum, election }]
    }),
  )
}

/** Writes the configurations of the servers below a folder. A single server is standalone. With `links`, the servers call its proxies. */
export const writeConfigurations = (
  root: string,
  servers: ServerPorts,
  config: Configuration,
  links?: Links,
): readonly TestServerLayout[] => {
  const { size } = servers
  return Array.from(servers, ([id, { client }]) => {
    const lines = Array.from(servers, ([to, direct]) => {
      const { quorum, election } = links?.portsOf(id, to) ?? direct
      return [`server.${to}`, `${loopback}:${quorum}:${election}`] as const
    })
    const members = size === 1 ? {} : Object.fromEntries(lines)
    const folder = join(root, `server-${id}`)
    const given = settingsOf(id, size, config)
    // Port 0 means any free port.
    const clientPort = given["clientPort"] === undefined || Number(given["clientPort"]) === 0 ? client : given["clientPort"]
    const [dataDir, host] = [String(given["dataDir"] ?? join(folder, "data")), String(given["clientPortAddress"] ?? loopback)]
    const settings = { ...defaults, ...members, ...given, dataDir, clientPort, clientPortAddress: host }
    makeFolder(folder, nodeFiles)
    makeFolder(dataDir, nodeFiles)
    if (size > 1) writeFileSync(join(dataDir, "myid"), `${id}\n`)
    const configFile = join(folder, "zoo.cfg")
    writeFileSync(
      configFile,
      Object.entries(settings)
        .map(([key, value]) => `${key}=${value}\n`)
        .join(""),
    )
    return { id, folder, configFile, client: reachableAddress({ host, port: Number(clientPort) }) }
  })
}
