/** Finds the node with the most data. */
import { nextBelow, pathTextAt } from "../tree/reading.ts"
import * as Row from "../tree/row.ts"
import type { Tree } from "../tree/tree.ts"

/** A node, and the length of its data. */
export type NodeSize = { readonly path: string; readonly bytes: number }

/** The node with the most data. */
export const largestNode = (tree: Tree): NodeSize => {
  const { rows } = tree.table
  let largest = tree.root
  for (let row = tree.root; row !== Row.none; row = nextBelow(rows, tree.root, row))
    if ((rows[row + Row.dataLength] as number) > (rows[largest + Row.dataLength] as number)) largest = row
  return { path: pathTextAt(tree, largest), bytes: Math.max(0, rows[largest + Row.dataLength] as number) }
}
