/** The number of nodes and the size of the data in each subtree of a snapshot. */
import { nextBelow } from "../../tree/reading.ts"
import * as Row from "../../tree/row.ts"
import type { Tree } from "../../tree/tree.ts"

export type SubtreeTotals = {
  /** The number of descendants of the node in a row. */
  readonly descendantsAt: (row: number) => number
  /** The size of the data of the node and its descendants, in bytes. */
  readonly bytesAt: (row: number) => number
  /** The rows of each level of the tree. The first level contains only the root. */
  readonly levels: readonly (readonly number[])[]
}

/** Computes the totals of all nodes. */
export const subtreeTotals = (tree: Tree): SubtreeTotals => {
  const { rows, used } = tree.table
  const descendants = new Float64Array(used / Row.width)
  const bytes = new Float64Array(used / Row.width)
  const depths = new Int32Array(used / Row.width)
  const levels: number[][] = []
  const order: number[] = []
  for (let row = tree.root; row !== Row.none; row = nextBelow(rows, tree.root, row)) {
    const parent = rows[row + Row.parent] as number
    const depth = parent === Row.none ? 0 : (depths[parent / Row.width] as number) + 1
    depths[row / Row.width] = depth
    bytes[row / Row.width] = Math.max(rows[row + Row.dataLength] as number, 0)
    ;(levels[depth] ??= []).push(row)
    order.push(row)
  }
  // In `order`, children come after their parents. This loop runs backwards, so the totals of a node are complete before they are added to
  // the totals of its parent.
  for (let index = order.length - 1; index > 0; index -= 1) {
    const at = (order[index] as number) / Row.width
    const parent = (rows[(order[index] as number) + Row.parent] as number) / Row.width
    descendants[parent] = (descendants[parent] as number) + (descendants[at] as number) + 1
    bytes[parent] = (bytes[parent] as number) + (bytes[at] as number)
  }
  return {
    descendantsAt: (row) => descendants[row / Row.width] as number,
    bytesAt: (row) => bytes[row / Row.width] as number,
    levels,
  }
}
