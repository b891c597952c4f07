/**
 * A backup brings data, not members. A server usually prefers the last configuration in its log to its files, because it may have crashed
 * before it wrote them, or a container may have reset them. But the configuration in a backup is that of another time, or of other machines.
 * (Apache: reads only its files.)
 */
import { crc32 } from "node:zlib"
import { votersOf } from "../../base/ensemble.ts"
import { isInitial } from "../../protocol/zookeeper/reconfiguration/membership.ts"
import type { ServerConfig } from "../config/load.ts"
import { configurationText, type Membership } from "../config/membership.ts"
import type { BackupMembers, Volume } from "../disk/restoring.ts"
import { membershipOfTree, whyTreeIsUnreadable } from "./members.ts"

type Settings = ServerConfig["settings"]

const addressesOf = ({ servers }: Membership): readonly string[] =>
  servers.map(({ id, host, electionPort }) => `${id} ${host.toLowerCase()} ${electionPort}`).toSorted()

/**
 * True if a volume is a backup, although it has valid epoch files, or has run with the server's lines. That is possible only if all its
 * members are elsewhere, and even that is no proof, because a reconfiguration can rename all members.
 */
const isForeign = (settings: Settings, stored: Membership, { hasValidEpochs, lines }: Volume): boolean => {
  // A script has replaced only ZooKeeper's files, or an epoch file is damaged.
  if (lines === "same") return !hasValidEpochs
  // Other versions come from reconfigurations of this server, which can also have changed its lines.
  if (!isInitial(settings) && settings.version !== stored.version) return false
  return lines === "other" || (lines === "of Apache" && settings.reconfigEnabled)
}

/** Creates the decision for a server with these settings. A backup has neither valid epoch files, nor the record of the server's lines. */
export const backupMembersOf = (settings: Settings): BackupMembers => ({
  lines: crc32(addressesOf(settings).join()),
  recordsLines: settings.reconfigEnabled,
  areGenerated: !isInitial(settings),
  judge: (tree, volume) => {
    const stored = membershipOfTree(tree)
    const isBackup = !volume.hasValidEpochs && volume.lines !== "same"
    // With zoocheck's records, it can still be the server's own volume. A single voter would then lead beside its ensemble.
    const mayDrop = volume.lines === "of Apache" || votersOf(settings.ensemble).length > 1
    const dropping = (members: string) => ({
      drops: true,
      text: `the data looks like a restored backup, so this server takes its members from ${settings.file}, and ignores those in the data: ${members}`,
    })
    if (isBackup && mayDrop && settings.reconfigEnabled && whyTreeIsUnreadable(tree, settings) !== undefined)
      return dropping("they cannot be read")
    if (stored === undefined || isInitial(stored) || configurationText(stored) === configurationText(settings)) return undefined
    const members = stored.servers.map(({ id, host }) => `${id} at ${host}`).join(", ")
    const isElsewhere = !addressesOf(stored).some((address) => addressesOf(settings).includes(address))
    if (mayDrop && (isBackup || (isElsewhere && isForeign(settings, stored, volume)))) return dropping(members)
    const isUsed = settings.reconfigEnabled && (isInitial(settings) || stored.version >= settings.version)
    if (!isElsewhere || !isUsed || (volume.lines === "same" && volume.hasValidEpochs)) return undefined
    const remedy = "if the data is a copy from other machines, stop this server, and keep only the files snapshot.* and log.* in version-2"
    return { drops: false, text: `the members in the data, ${members}, replace all those in ${settings.file}; ${remedy}` }
  },
})

/** The highest epoch that a version can raise. The name of a dynamic file can also end with a date, or with any other number. */
export const usedEpochMax = 2 ** 30

/**
 * The epoch of the reconfiguration that the server's files name; 0 if there is none. After a restore, the data can be older than that. A
 * leader must choose a later epoch, or its reconfigurations would get lower versions than the files, and have no effect.
 */
export const usedEpochOf = (settings: Settings): number => {
  const epoch = settings.reconfigEnabled && !isInitial(settings) ? Number(settings.version >> 32n) : 0
  return epoch <= usedEpochMax ? epoch : 0
}
