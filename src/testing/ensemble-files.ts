/** Writes the files of an ensemble on this machine: a folder for each server, with a `zoo.cfg` that Apache's server can read as well. */
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { nodeFiles } from "../platform/files.ts"
import { reachableAddress } from "../server/administration/word-client.ts"
import { makeFolder } from "../server/disk/folders.ts"
import type { Address } from "../wire/address.ts"
import { loopback, type ServerPorts } from "./ports.ts"
import type { PeerPorts } from "./proxy/links.ts"

/** Keys and values of `zoo.cfg`. A key with an undefined value is left out. */
export type Settings = Readonly<Record<string, string | number | boolean | undefined>>

export type EnsemblePlan = {
  /** The parent of the folders `server-1`, `server-2`, … Existing data in them is kept. */
  readonly folder: string
  readonly ports: readonly ServerPorts[]
  /** The settings of a server. They can replace `dataDir`, `clientPort` and the `server.N` lines. */
  readonly settings: (own: ServerPorts) => Settings
  readonly observers?: readonly number[]
  /** True for a single server without `myid` and `server.N` lines. */
  readonly isStandalone?: boolean
  /** True if the `server.N` lines have the role and the client address, which a reconfiguration needs. */
  readonly isDynamic?: boolean
  /** The ports at which one server reaches another one, if there are proxies between them. */
  readonly route?: ((from: number, to: number) => PeerPorts | undefined) | undefined
}

export type ServerFiles = ServerPorts & {
  readonly folder: string
  /** The path of `zoo.cfg`. */
  readonly config: string
  readonly dataDir: string
  /** The address to which clients connect. */
  readonly address: Address
  /** Writes `zoo.cfg` again, with only these members, given as ids or as `server.N` lines, and with further settings. */
  readonly configure: (members: readonly (number | string)[], more?: Settings) => void
}

/** The `server.N` line of a dynamic configuration, or of a request to add the server. */
export const memberLine = ({ id, quorumPort, electionPort, clientPort }: ServerPorts, role = "participant"): string =>
  `server.${id}=${loopback}:${quorumPort}:${electionPort}:${role};${loopback}:${clientPort}`

/** Escapes a path for a Java properties file, which contains only ASCII. */
const escaped = (path: string): string =>
  path.replaceAll("\\", "\\\\").replaceAll(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`)

/** The keys whose values are folders. */
export const folderKeys: ReadonlySet<string> = new Set(["dataDir", "dataLogDir"])

const settingLines = (settings: Settings): readonly string[] =>
  Object.entries(settings).flatMap(([key, value]) =>
    value === undefined ? [] : `${key}=${folderKeys.has(key) ? escaped(String(value)) : value}`,
  )

/** Writes the files of all servers. At first, each `zoo.cfg` lists all of them. */
export const writeEnsembleFiles = (plan: EnsemblePlan): readonly ServerFiles[] => {
  const { ports, observers = [], isStandalone = false, isDynamic = false, route } = plan
  const lineOf = (from: number, id: number): string => {
    const to = ports.find((one) => one.id === id)
    if (to === undefined) throw new RangeError(`server ${id} has no ports`)
    if (isDynamic) return memberLine(to, observers.includes(id) ? "observer" : "participant")
    const { quorum, election } = route?.(from, id) ?? { quorum: to.quorumPort, election: to.electionPort }
    return `server.${id}=${loopback}:${quorum}:${election}${observers.includes(id) ? ":observer" : ""}`
  }
  return ports.map((own) => {
    const folder = join(plan.folder, `server-${own.id}`)
    const config = join(folder, "zoo.cfg")
    const settings: Settings = { dataDir: join(folder, "data"), clientPort: own.clientPort, ...plan.settings(own) }
    const dataDir = String(settings["dataDir"])
    const configure: ServerFiles["configure"] = (members, more) => {
      const lines = members.flatMap((member) =>
        typeof member === "string" ? member : `server.${member}` in settings ? [] : lineOf(own.id, member),
      )
      writeFileSync(config, [...settingLines({ ...settings, ...more }), ...lines, ""].join("\n"))
    }
    makeFolder(folder, nodeFiles)
    makeFolder(dataDir, nodeFiles)
    if (!isStandalone) writeFileSync(join(dataDir, "myid"), `${own.id}\n`)
    configure(isStandalone ? [] : ports.map(({ id }) => id))
    const address = reachableAddress({ host: String(settings["clientPortAddress"] ?? loopback), port: own.clientPort })
    return { ...own, folder, config, dataDir, address, configure }
  })
}
