/** Files and ports of an ensemble on this machine. Each server has a folder with a `zoo.cfg`, which Apache's server can read as well. */
import { existsSync, readdirSync, statSync, writeFileSync } from "node:fs"
import { createServer } from "node:net"
import { join } from "node:path"
import { nodeFiles } from "../platform/files.ts"
import { ownershipFiles } from "../server/disk/folder-owner.ts"
import { makeFolder } from "../server/disk/folders.ts"

/** Files and ports of one server. */
export type ServerLayout = {
  readonly id: number
  readonly folder: string
  readonly configFile: string
  readonly clientPort: number
  readonly adminPort: number
}

/** The address on which all servers listen. */
export const loopback = "127.0.0.1"

const portMax = 65_535

const isFree = (port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const server = createServer()
    server.once("error", () => resolve(false))
    server.listen(port, loopback, () => server.close(() => resolve(true)))
  })

/** Finds `count` free ports that are not in `taken`. Tries `first` and the numbers after it. */
export const freePortsFrom = async (first: number, count: number, taken: readonly number[] = []): Promise<readonly number[]> => {
  const found: number[] = []
  for (let port = first; found.length < count; port += 1) {
    if (port > portMax) throw new Error(`fewer than ${count} ports are free from ${first} on; choose another port with --port`)
    if (!taken.includes(port) && (await isFree(port))) found.push(port)
  }
  return found
}

/**
 * The first port to try for elections, quorum and administration. It is below the ephemeral ports, so that no outgoing connection can take
 * a free port before the server listens on it. It depends on the process id, because several ensembles may look for free ports at the same
 * time.
 */
const peerPortsFrom = (process: number): number => 10_240 + ((process * 97) % 15_000)

/** The reason why a folder cannot be used for an ensemble of this size, such as the data of a larger ensemble; null if it can be used. */
export const reuseError = (folder: string, size: number): string | null => {
  if (!existsSync(folder)) return null
  if (!statSync(folder).isDirectory()) return `${folder}: is not a folder; choose a folder`
  // An ensemble that was killed before it wrote its configurations leaves only the files that lock the folder.
  const names = readdirSync(folder).filter((name) => !ownershipFiles.includes(name))
  const servers = names.filter((name) => /^server-\d+$/.test(name)).length
  if (names.length === 0 || servers === size) return null
  if (servers === 0) return `${folder}: contains files that do not belong to an ensemble; choose a new folder`
  return `${folder}: holds an ensemble of ${servers} ${servers === 1 ? "server" : "servers"}; run zoocheck ensemble ${servers}, or choose a new folder`
}

/**
 * Writes the configurations of `size` servers below a folder. Existing data is kept, and the ensemble continues with it. The ports for
 * clients are the first free ones from `clientPort` on.
 */
export const writeLayout = async (folder: string, size: number, clientPort: number): Promise<readonly ServerLayout[]> => {
  const clientPorts = await freePortsFrom(clientPort, size)
  const otherPorts = await freePortsFrom(peerPortsFrom(process.pid), 3 * size, clientPorts)
  const ids = Array.from({ length: size }, (_, index) => index + 1)
  const peers = ids.map((id, index) => `server.${id}=${loopback}:${otherPorts[3 * index]}:${otherPorts[3 * index + 1]}`)
  return ids.map((id, index) => {
    const serverFolder = join(folder, `server-${id}`)
    const dataDir = join(serverFolder, "data")
    const configFile = join(serverFolder, "zoo.cfg")
    const adminPort = otherPorts[3 * index + 2] ?? 0
    makeFolder(dataDir, nodeFiles)
    writeFileSync(join(dataDir, "myid"), `${id}\n`)
    const lines = [
      "tickTime=2000",
      "initLimit=10",
      "syncLimit=5",
      `dataDir=${escaped(dataDir)}`,
      `clientPort=${clientPorts[index]}`,
      `clientPortAddress=${loopback}`,
      "standaloneEnabled=false",
      "4lw.commands.whitelist=*",
      `admin.serverAddress=${loopback}`,
      `admin.serverPort=${adminPort}`,
      "autopurge.purgeInterval=1",
      ...peers,
    ]
    writeFileSync(configFile, lines.map((line) => `${line}\n`).join(""))
    return { id, folder: serverFolder, configFile, clientPort: clientPorts[index] ?? 0, adminPort }
  })
}

/** Escapes a path for a Java properties file, which contains only ASCII. */
const escaped = (path: string): string =>
  Array.from(path.replaceAll("\\", "\\\\"))
    .flatMap((character) => (/[ -~]/.test(character) ? [character] : character.split("")))
    .map((unit) => (/[ -~]/.test(unit) ? unit : `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`))
    .join("")
