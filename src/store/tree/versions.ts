/** Keeps earlier versions of nodes, so that a node can be read as it was after an earlier transaction. */
import { compare, equal, zero, type Zxid } from "../../base/zxid.ts"
import { type Znode, znodeAt, znodeOf } from "./content.ts"
import { pathTextAt } from "./reading.ts"
import { type Tree } from "./tree.ts"

/** A node as it was before the transaction `until`; undefined if it did not exist. */
type Version = { readonly until: Zxid; readonly node: Znode | undefined }

/** The versions of all nodes since the call of `versionsOf`. */
export type Versions = {
  /**
   * The node as it was after the transaction `zxid`; undefined if it did not exist. For a transaction before the call of `versionsOf`, the
   * result is the node at that call.
   */
  readonly nodeAfter: (zxid: Zxid, path: string) => Znode | undefined
  /** Forgets all versions, and stops keeping them. */
  readonly end: () => void
}

/** Keeps the versions of nodes that change from now on. */
export const versionsOf = (tree: Tree): Versions => {
  const versions = new Map<string, Version[]>()
  /** The transaction that is being applied. */
  let current = zero
  /** Called before a transaction changes a node, and once more for each further change by the same transaction. */
  const keep = (row: number, node: () => Znode | undefined): void => {
    const path = pathTextAt(tree, row)
    const kept = versions.get(path)
    const last = kept?.at(-1)
    if (last !== undefined && equal(last.until, current)) return
    const version = { until: current, node: node() }
    if (kept === undefined) versions.set(path, [version])
    else kept.push(version)
  }
  const hook = {
    begins: (zxid: Zxid) => void (current = zxid),
    changes: (row: number) => keep(row, () => znodeOf(tree, row)),
    created: (row: number) => keep(row, () => undefined),
  }
  tree.frozen.add(hook)
  return {
    nodeAfter: (zxid, path) => {
      const version = versions.get(path)?.find(({ until }) => compare(until, zxid) > 0)
      return version === undefined ? znodeAt(tree, path) : version.node
    },
    end: () => {
      tree.frozen.delete(hook)
      versions.clear()
    },
  }
}
