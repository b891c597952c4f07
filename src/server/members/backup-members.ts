/**
 * A backup brings data, not members. A server usually prefers the last configuration in its log to its files, because it may have crashed
 * before it wrote them. But the configuration in a backup is that of another time, or of other machines. (Apache: reads only its files.)
 */
import { isInitial } from "../../protocol/zookeeper/reconfiguration/membership.ts"
import type { Tree } from "../../store/tree/tree.ts"
import type { ServerConfig } from "../config/load.ts"
import { configurationText, type Membership } from "../config/membership.ts"
import { membershipOfTree } from "./members.ts"

type Settings = ServerConfig["settings"]

const addressesOf = ({ servers }: Membership): readonly string[] =>
  servers.map(({ id, host, electionPort }) => `${id} ${host.toLowerCase()} ${electionPort}`)

/**
 * Returns a line for the log if the tree has the members of a backup, and otherwise undefined. A backup has no valid epoch files. A copy
 * of a whole volume has them, and shows itself only on other machines: none of its members has an address that the server's files list.
 */
export const backupMembersIn = (tree: Tree, settings: Settings, hasValidEpochs: boolean): string | undefined => {
  const stored = membershipOfTree(tree)
  if (stored === undefined || isInitial(stored) || configurationText(stored) === configurationText(settings)) return undefined
  const wouldWin = settings.reconfigEnabled && (isInitial(settings) || stored.version >= settings.version)
  const isElsewhere = !addressesOf(stored).some((address) => addressesOf(settings).includes(address))
  if (hasValidEpochs && !(wouldWin && isElsewhere)) return undefined
  const members = stored.servers.map(({ id, host }) => `${id} at ${host}`).join(", ")
  return `the data looks like a restored backup, so this server takes its members from ${settings.file}, and ignores those in the data: ${members}`
}

/** The highest epoch that a version can raise. The name of a dynamic file can also end with a date, or with any other number. */
const usedEpochMax = 2 ** 30

/**
 * The epoch of the reconfiguration that the server's files name; 0 if there is none. After a restore, the data can be older than that. A
 * leader must choose a later epoch, or its reconfigurations would get lower versions than the files, and have no effect.
 */
export const usedEpochOf = (settings: Settings): number => {
  const epoch = settings.reconfigEnabled && !isInitial(settings) ? Number(settings.version >> 32n) : 0
  return epoch <= usedEpochMax ? epoch : 0
}
