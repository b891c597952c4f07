/** The content of a tree as text, with one line for each node. */
import { createHash } from "node:crypto"
import { contentOf } from "../../../src/store/tree/content.ts"
import type { Tree } from "../../../src/store/tree/tree.ts"

/** Longer data are represented by their hash. */
const shownBytesMax = 64

const dataText = (data: Uint8Array): string =>
  data.length > shownBytesMax
    ? `${data.length} bytes, ${createHash("sha256").update(data).digest("hex")}`
    : Buffer.from(data).toString("hex")

const plain = (_: string, value: unknown): unknown => {
  if (typeof value === "bigint") return `${value}`
  return value instanceof Uint8Array ? dataText(value) : value
}

/** The replicated content of a tree, with one line for each node. */
export const contentText = (tree: Tree): string => {
  const { nodes, ...rest } = contentOf(tree)
  return [rest, ...nodes].map((part) => JSON.stringify(part, plain)).join("\n")
}
