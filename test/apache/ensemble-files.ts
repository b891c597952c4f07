/** Writes the files of an ensemble on this machine: zoo.cfg, myid and a data directory for each server. */
import { mkdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { freePorts } from "../../properties/campaigns/processes/real/ports.ts"

/** The files and ports of one server. */
export type ServerFiles = {
  readonly id: number
  readonly folder: string
  /** The path of zoo.cfg, which both implementations read. */
  readonly config: string
  readonly dataDir: string
  readonly quorumPort: number
  readonly electionPort: number
  readonly clientPort: number
}

/** Additional lines of zoo.cfg, and the ids of the observers. */
export type Layout = { readonly more?: readonly string[]; readonly observers?: readonly number[] }

const portsPerServer = 3

/** The limits are long, so that servers on a busy machine keep their roles. With local sessions, a client that only reads causes no transaction. */
const shared = [
  "tickTime=2000",
  "initLimit=60",
  "syncLimit=50",
  "admin.enableServer=false",
  "4lw.commands.whitelist=*",
  "localSessionsEnabled=true",
  "localSessionsUpgradingEnabled=true",
  "extendedTypesEnabled=true",
  "maxSessionTimeout=3600000",
  // Apache's servers need not flush their logs, because the tests kill servers but simulate no power loss.
  "forceSync=no",
  // Logs grow by 64 KB instead of 64 MB, because the tests read them often.
  "preAllocSize=64",
]

/** Writes the files of servers with these ids, which listen on 127.0.0.1. */
export const writeEnsembleFiles = async (
  root: string,
  ids: readonly number[],
  { more = [], observers = [] }: Layout = {},
): Promise<ReadonlyMap<number, ServerFiles>> => {
  const ports = await freePorts(portsPerServer * ids.length)
  const places = ids.map((id, index): ServerFiles => {
    const [quorumPort = 0, electionPort = 0, clientPort = 0] = ports.slice(portsPerServer * index)
    const folder = join(root, `server-${id}`)
    const files = { folder, config: join(folder, "zoo.cfg"), dataDir: join(folder, "data") }
    return { id, ...files, quorumPort, electionPort, clientPort }
  })
  const servers = places.map(
    ({ id, quorumPort, electionPort }) =>
      `server.${id}=127.0.0.1:${quorumPort}:${electionPort}${observers.includes(id) ? ":observer" : ""}`,
  )
  for (const { id, config, dataDir, clientPort } of places) {
    mkdirSync(dataDir, { recursive: true })
    writeFileSync(join(dataDir, "myid"), `${id}\n`)
    const own = [`dataDir=${dataDir}`, `clientPort=${clientPort}`, "clientPortAddress=127.0.0.1"]
    const role = observers.includes(id) ? ["peerType=observer"] : []
    writeFileSync(config, [...shared, ...more, ...own, ...role, ...servers, ""].join("\n"))
  }
  return new Map(places.map((place) => [place.id, place]))
}
