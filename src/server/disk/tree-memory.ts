/** Frees a large tree before the next one is read. V8 would collect it only after the next one has taken much memory, too. */
import { type ReplayedTree, type Replica, treeReplica } from "../../store/storage/replica.ts"
import { treeBytesOf } from "../../store/tree/limits.ts"
import { clearTree, type Tree } from "../../store/tree/tree.ts"
import type { System } from "../system/system.ts"

/** True if no second tree may be in memory beside this one. */
export const isLarge = (tree: Tree, { sizes }: System): boolean => treeBytesOf(tree) > sizes.smallTreeBytesMax

/** Frees a tree that is no longer needed. A small one is not worth the pause of a collection. */
export const freeTree = (tree: Tree, system: System): void => {
  if (!isLarge(tree, system)) return
  clearTree(tree)
  system.machine.collectGarbage()
}

/** The state machine for one recovery. It frees the tree of each attempt that has failed. */
export const recoveringReplica = ({ sizes, machine }: System): Replica<ReplayedTree> => {
  let loaded: Tree | undefined
  let isFirst = true
  return {
    ...treeReplica({ sizes: sizes.store, inspect: (tree) => void (loaded = tree) }),
    beginAttempt: () => {
      if (loaded !== undefined) clearTree(loaded)
      // A damaged snapshot leaves a part of a tree, to which nothing refers.
      if (!isFirst) machine.collectGarbage()
      isFirst = false
    },
  }
}
