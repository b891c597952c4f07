/** Decodes trees in snapshots. */
import type { Zxid } from "../../../src/base/zxid.ts"
import { readTree } from "../../../src/store/tree/snapshot-reading.ts"
import type { Tree } from "../../../src/store/tree/tree.ts"
import { readBytes } from "../../../src/wire/input.ts"

/** The tree whose bytes begin at an offset, and the offset of its end. */
export const treeIn = (bytes: Uint8Array, label: Zxid, at = 0): { readonly tree: Tree; readonly end: number } => {
  const found = readBytes(bytes, function* (input) {
    yield* input.load(0, at)
    return yield* readTree(input, at, label)
  })
  if (found._tag === "Malformed") throw new Error(`${found.field} at ${found.offset}: ${found.what}`)
  return found
}
