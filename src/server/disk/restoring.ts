/**
 * Removes the members of a backup from a server's data, before the server contacts any other. The logs would bring them back at the next
 * start, or pass them on to a learner, so a snapshot replaces all files.
 */
import * as Zxid from "../../base/zxid.ts"
import { removeEpochs } from "../../store/storage/loss.ts"
import type { Recovered } from "../../store/storage/recovery.ts"
import { type ReplayedTree, treeReplica } from "../../store/storage/replica.ts"
import { install } from "../../store/storage/snapshot-writing.ts"
import { setConfiguration } from "../../store/tree/tree.ts"
import { keeperOf, type KeeperOptions } from "./setting-aside.ts"
import { freeTree } from "./tree-memory.ts"

/** True unless the epoch files are missing or do not fit the data, as after a restore. */
export const hasValidEpochs = ({ loss, epochs }: Recovered<ReplayedTree>): boolean =>
  loss === undefined || (loss.hasEpochFiles && loss.epochDefect === undefined && epochs.accepted > 0)

/**
 * Rewrites the files, and frees the tree, so the caller must recover them again. The epoch files go first: the next start then repeats
 * these steps after a crash, and a server that is no restored one after all does not vote with other members than it has known.
 */
export const dropMembers = async (options: KeeperOptions, { state, last, steps, loss }: Recovered<ReplayedTree>): Promise<void> => {
  const { system, disk, names } = options
  const sizes = system.sizes.store
  await disk.run(steps)
  await disk.run(removeEpochs(await names(), loss?.epochDefect !== undefined))
  await keeperOf(options, Zxid.zero).keepAll()
  setConfiguration(state.tree, new Uint8Array(0), Zxid.zero, 0n)
  await disk.run(install(await names(), last, treeReplica({ sizes }).save(state).body, sizes.storage))
  freeTree(state.tree, system)
}
