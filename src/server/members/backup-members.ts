/**
 * A backup brings data, not members. A server usually prefers the last configuration in its log to its files, because it may have crashed
 * before it wrote them, or a container may have reset them. But the configuration in a backup is that of another time, or of other machines.
 * (Apache: reads only its files.)
 */
import { crc32 } from "node:zlib"
import { isInitial } from "../../protocol/zookeeper/reconfiguration/membership.ts"
import type { ServerConfig } from "../config/load.ts"
import { configurationText, type Membership } from "../config/membership.ts"
import type { BackupMembers } from "../disk/restoring.ts"
import { membershipOfTree } from "./members.ts"

type Settings = ServerConfig["settings"]

const addressesOf = ({ servers }: Membership): readonly string[] =>
  servers.map(({ id, host, electionPort }) => `${id} ${host.toLowerCase()} ${electionPort}`).toSorted()

/**
 * Creates the decision for a server with these settings. A backup has no valid epoch files. A copy of a whole volume has them, and shows
 * itself only on other machines: none of its members has an address that the files list. That alone is no proof, because a reconfiguration
 * can rename all members. So the volume must also have run with other lines, or never under zoocheck.
 */
export const backupMembersOf = (settings: Settings): BackupMembers => ({
  lines: crc32(addressesOf(settings).join()),
  recordsLines: settings.reconfigEnabled,
  areGenerated: !isInitial(settings),
  judge: (tree, volume) => {
    const stored = membershipOfTree(tree)
    if (stored === undefined || isInitial(stored) || configurationText(stored) === configurationText(settings)) return undefined
    const members = stored.servers.map(({ id, host }) => `${id} at ${host}`).join(", ")
    const text = `the data looks like a restored backup, so this server takes its members from ${settings.file}, and ignores those in the data: ${members}`
    if (volume === "without epochs") return { drops: true, text }
    const isElsewhere = !addressesOf(stored).some((address) => addressesOf(settings).includes(address))
    // Other versions come from reconfigurations of this server, which can also have changed the lines since its last start.
    if (!isElsewhere || volume === "same lines" || !(isInitial(settings) || settings.version === stored.version)) return undefined
    if (volume === "other lines") return { drops: true, text }
    if (!settings.reconfigEnabled) return undefined
    if (volume === "of Apache") return { drops: true, text }
    const remedy = "if the data is a copy from other machines, stop this server, and delete its files acceptedEpoch and currentEpoch"
    return { drops: false, text: `the members in the data, ${members}, replace all those in ${settings.file}; ${remedy}` }
  },
})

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
