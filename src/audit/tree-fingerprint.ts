/** Lets an audit compare the trees of many servers without keeping them in memory. */
import { hash } from "node:crypto"
import { parsedAt } from "../store/tree/acl-cache.ts"
import { isOwn } from "../store/tree/difference.ts"
import { nextBelow } from "../store/tree/reading.ts"
import * as Row from "../store/tree/row.ts"
import { dataView, pathView, type Tree } from "../store/tree/tree.ts"

/** The stat, the lengths of path and data, and the hash of the access control list. */
const headerInts = Row.statEnd + 2 + 8

/**
 * A text that is equal exactly for trees with equal nodes, access control lists and sessions. The nodes that every server writes for itself
 * do not count. ZooKeeper's digest is not enough: it is a sum of CRCs, and omits these lists, sessions and the nodes below /zookeeper.
 */
export const fingerprintOf = (tree: Tree): string => {
  const { rows } = tree.table
  // The hashes are added, because the order of the children differs between servers.
  const sum = new Uint32Array(8)
  const add = (content: Uint8Array | string): void => {
    const digest = hash("sha256", content, "binary")
    for (let at = 0; at < digest.length; at += 1) sum[at >> 2]! += digest.charCodeAt(at) << (8 * (at & 3))
  }
  const lists = new Map<number, Uint8Array>()
  let [bytes, ints] = [new Uint8Array(), new Int32Array()]
  for (let row = tree.root; row !== Row.none; row = nextBelow(rows, tree.root, row)) {
    const [path, data, acl] = [pathView(tree, row), dataView(tree, row), rows[row + Row.acl]!]
    if (isOwn(tree, row, path)) continue
    const length = 4 * headerInts + path.length + (data?.length ?? 0)
    if (length > bytes.length) {
      bytes = new Uint8Array(2 * length)
      ints = new Int32Array(bytes.buffer, 0, headerInts)
    }
    if (!lists.has(acl)) lists.set(acl, hash("sha256", JSON.stringify(parsedAt(tree.acls, acl).list), "buffer"))
    for (let at = 0; at < Row.statEnd; at += 1) ints[at] = rows[row + at]!
    ints[Row.statEnd] = path.length
    ints[Row.statEnd + 1] = data?.length ?? -1
    bytes.set(lists.get(acl)!, 4 * (Row.statEnd + 2))
    bytes.set(path, 4 * headerInts)
    if (data !== null) bytes.set(data, 4 * headerInts + path.length)
    add(bytes.subarray(0, length))
  }
  for (const [id, timeout] of tree.sessions) add(`${id} ${timeout}`)
  return Buffer.from(sum.buffer).toString("hex")
}
