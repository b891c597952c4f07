/** The folder, the ports and the settings of the servers of `zoocheck ensemble`. */
import { existsSync, readdirSync, statSync } from "node:fs"
import { ownershipFiles } from "../../server/disk/folder-owner.ts"
import { createLauncher, type LocalServer } from "../../testing/launcher.ts"
import { freePortsFrom, idsUpTo, loopback } from "../../testing/ports.ts"

export type ServerLayout = LocalServer & { readonly adminPort: number }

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
  const portOf = (id: number, index: number): number => otherPorts[3 * (id - 1) + index] ?? 0
  const { servers } = createLauncher({
    folder,
    ports: idsUpTo(size).map((id) => ({
      id,
      clientPort: clientPorts[id - 1] ?? 0,
      quorumPort: portOf(id, 0),
      electionPort: portOf(id, 1),
    })),
    settings: ({ id }) => ({
      clientPortAddress: loopback,
      tickTime: 2000,
      initLimit: 10,
      syncLimit: 5,
      standaloneEnabled: false,
      "4lw.commands.whitelist": "*",
      "admin.serverAddress": loopback,
      "admin.serverPort": portOf(id, 2),
      "autopurge.purgeInterval": 1,
    }),
  })
  return servers.map((server) => ({ ...server, adminPort: portOf(server.id, 2) }))
}
