/**
 * Removes the members of a backup from a server's data, before the server contacts any other. The logs would bring them back at the next
 * start, or pass them on to a learner, so a snapshot replaces all files.
 *
 * A server prefers the last configuration in its log to its files. A restored server must not, and must still know this after a restart.
 * Removing the configuration from the data also suits earlier versions and Apache ZooKeeper. Versions of configurations are zxids, so a
 * leader also chooses a later epoch than the version in its files has.
 *
 * The empty file `lines-CRC` records the addresses in the last `server.N` lines that an operator has written. It tells a volume that was
 * copied to other machines from one whose container has returned to these lines.
 */
import * as Zxid from "../../base/zxid.ts"
import { durably, renewRecord } from "../../store/storage/file-step.ts"
import { removeEpochs } from "../../store/storage/loss.ts"
import type { Recovered } from "../../store/storage/recovery.ts"
import { type ReplayedTree, treeReplica } from "../../store/storage/replica.ts"
import { install } from "../../store/storage/snapshot-writing.ts"
import { setConfiguration, type Tree } from "../../store/tree/tree.ts"
import { keeperOf, type KeeperOptions } from "./setting-aside.ts"
import { freeTree } from "./tree-memory.ts"

/** The past of a volume, as its files show it. Versions up to 0.4.0 record no lines, and neither does a server without `reconfigEnabled`. */
export type Volume = { readonly hasValidEpochs: boolean; readonly lines: "same" | "other" | "unknown" | "of Apache" }

/** The decision about the members in a tree, with a line for the log. */
type Verdict = { readonly drops: boolean; readonly text: string }

export type BackupMembers = {
  /** The checksum of the addresses in the server's files. */
  readonly lines: number
  readonly recordsLines: boolean
  /** True if a reconfiguration has written the lines. They replace no record. */
  readonly areGenerated: boolean
  /** Returns undefined if the members in the tree are those of the server's own ensemble. */
  readonly judge: (tree: Tree, volume: Volume) => Verdict | undefined
}

const isRecord = (name: string): boolean => /^lines-[\da-f]{8}$/.test(name)

const volumeOf = ({ loss, epochs }: Recovered<ReplayedTree>, names: readonly string[], record: string): Volume => {
  const hasValidEpochs = loss === undefined || (loss.hasEpochFiles && loss.epochDefect === undefined && epochs.accepted > 0)
  const records = names.filter(isRecord)
  if (records.length > 0) return { hasValidEpochs, lines: records.every((one) => one === record) ? "same" : "other" }
  return { hasValidEpochs, lines: names.some((name) => name.startsWith("voters-")) ? "unknown" : "of Apache" }
}

/**
 * The epoch files go first: the next start then repeats these steps after a crash, and a server that is no restored one after all needs a
 * repair before it votes.
 */
const dropMembers = async (options: KeeperOptions, { state, last, steps, loss }: Recovered<ReplayedTree>): Promise<void> => {
  const { system, disk, names } = options
  const sizes = system.sizes.store
  await disk.run(steps)
  await disk.run(removeEpochs(await names(), loss?.epochDefect !== undefined))
  await keeperOf(options, Zxid.zero).keepAll()
  setConfiguration(state.tree, new Uint8Array(0), Zxid.zero, 0n)
  await disk.run(install(await names(), last, treeReplica({ sizes }).save(state).body, sizes.storage))
  freeTree(state.tree, system)
}

/** Judges the members in recovered data, and records the lines. After a verdict that `drops`, the caller must recover the files again. */
export const settleMembers = async (
  options: KeeperOptions,
  { lines, recordsLines, areGenerated, judge }: BackupMembers,
  found: Recovered<ReplayedTree>,
): Promise<Verdict | undefined> => {
  const record = `lines-${lines.toString(16).padStart(8, "0")}`
  const { names } = (await options.names()).data
  const verdict = judge(found.state.tree, volumeOf(found, names, record))
  if (verdict?.drops === true) await dropMembers(options, found)
  const records = names.filter(isRecord)
  if (!areGenerated || records.length === 0 || verdict?.drops === true)
    await options.disk.run(durably(renewRecord(records, recordsLines ? record : undefined)))
  return verdict
}
