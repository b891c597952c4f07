/** Configurations of test servers, which start and react quickly, and listen only on the loopback interface. */
import { randomInt } from "node:crypto"
import { writeFileSync } from "node:fs"
import { join, resolve } from "node:path"
import { freePortsFrom, loopback } from "../cli/ensemble/layout.ts"
import { reachableAddress } from "../runtime/administration/word-client.ts"
import { knownKeys, suggestedKey, supportOf } from "../runtime/config/keys.ts"
import { isMembershipKey } from "../runtime/config/membership.ts"
import { parseProperties } from "../runtime/config/properties.ts"
import { makeFolder } from "../runtime/disk/folders.ts"
import type { Address } from "../wire/address.ts"

export type TestServerLayout = { readonly id: number; readonly folder: string; readonly configFile: string; readonly client: Address }

/** Keys and values of `zoo.cfg`. */
export type Configuration = Readonly<Record<string, string | number | boolean>>

/**
 * The first port of an ensemble is chosen at random from this range. The other ports are the next free ones. All of them are below the
 * ephemeral ports, so that no outgoing connection takes a port before the server binds it. The other tests of this project use higher ports
 * (properties/processes/real/ports.ts).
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

/** Writes the configurations of `size` servers below a folder. A single server is standalone. */
export const writeConfigurations = async (root: string, size: number, config: Configuration): Promise<readonly TestServerLayout[]> => {
  const portsPerServer = 3
  const free = await freePortsFrom(randomInt(ports.first, ports.last), portsPerServer * size)
  const port = (id: number, at: number): number => free[portsPerServer * (id - 1) + at] ?? 0
  const ids = Array.from({ length: size }, (_, index) => index + 1)
  const members = size === 1 ? {} : Object.fromEntries(ids.map((id) => [`server.${id}`, `${loopback}:${port(id, 1)}:${port(id, 2)}`]))
  return ids.map((id) => {
    const folder = join(root, `server-${id}`)
    const given = settingsOf(id, size, config)
    // Port 0 means any free port.
    const clientPort = given["clientPort"] === undefined || Number(given["clientPort"]) === 0 ? port(id, 0) : given["clientPort"]
    const [dataDir, host] = [String(given["dataDir"] ?? join(folder, "data")), String(given["clientPortAddress"] ?? loopback)]
    const settings = { ...defaults, ...members, ...given, dataDir, clientPort, clientPortAddress: host }
    makeFolder(folder)
    makeFolder(dataDir)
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

// Checks the keys of a test's configuration. A server only logs a warning about an unknown key, and tests do not show that log.

/** The key that a server reads from the line `key=value`. It can be shorter, because blanks around it do not count. */
const writtenKey = (key: string): string => parseProperties(`${key}=1`).entries[0]?.key ?? ""

/**
 * Emits a warning for each key that ZooKeeper does not have.
 * @throws a TypeError if such a key is similar to a known one, and therefore probably misspelt
 */
export const checkKeys = (keys: readonly string[]): void => {
  const unknown = keys.filter((key) => supportOf(writtenKey(key)) === null && !isMembershipKey(writtenKey(key)))
  for (const key of unknown) {
    const suggested = suggestedKey(key, knownKeys)
    const text = `config: ${JSON.stringify(key)} is not a key of ZooKeeper`
    if (suggested !== null) throw new TypeError(`${text}; did you mean ${JSON.stringify(suggested)}?`)
    process.emitWarning(`${text}, and has no effect`)
  }
}
