/** Settings of test servers, which start and react quickly, and listen only on the loopback interface. */
import { randomInt } from "node:crypto"
import { resolve } from "node:path"
import { type EnsemblePlan, folderKeys } from "./ensemble-files.ts"
import { assignPorts, freePortsFrom, idsUpTo, loopback, type ServerPorts } from "./ports.ts"
import type { Links } from "./proxy/links.ts"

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
  clientPortAddress: loopback,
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

/** Finds free ports for `size` servers. */
export const choosePorts = (size: number): Promise<readonly ServerPorts[]> =>
  assignPorts(idsUpTo(size), (count) => freePortsFrom(randomInt(ports.first, ports.last), count))

/** The plan of the servers below a folder. A single server is standalone. With `links`, the servers call its proxies. */
export const planOf = (folder: string, free: readonly ServerPorts[], config: Configuration, links?: Links): EnsemblePlan => {
  const givenTo = (id: number): Configuration => settingsOf(id, free.length, config)
  const clientPortOf = ({ id, clientPort }: ServerPorts): Configuration[string] => {
    const given = givenTo(id)["clientPort"] ?? 0
    // Port 0 means any free port.
    return Number(given) === 0 ? clientPort : given
  }
  return {
    folder,
    ports: free.map((own) => ({ ...own, clientPort: Number(clientPortOf(own)) })),
    settings: (own) => ({ ...defaults, ...givenTo(own.id), clientPort: clientPortOf(own) }),
    isStandalone: free.length === 1,
    route: links?.portsOf,
  }
}
