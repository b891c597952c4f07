/** The size of a tree, and the limits of its data structures. pool.ts has the limit of memory. */
import * as Row from "./row.ts"
import type { Tree } from "./tree.ts"

export type TreeLimits = {
  readonly nodesMax: number
  /** Memory for nodes with their paths, data and access control lists, in bytes. */
  readonly nodeBytesMax: number
  /**
   * Memory for sessions, quotas and the table of access control lists, in bytes. They are on the JavaScript heap, which is smaller than
   * the memory for nodes.
   */
  readonly heapBytesMax: number
}

/**
 * The largest tree that the data structures support. Half of the block addresses (`byte-heap.ts`) are a reserve, because a server with more
 * fragmented memory needs more of them for the same tree. A million rows are a reserve for the nodes that outstanding requests create,
 * because the limit counts only existing nodes.
 */
export const largestTree: TreeLimits = { nodesMax: 66_000_000, nodeBytesMax: 32 * 2 ** 30, heapBytesMax: 2 ** 30 }

/** Up to this number of nodes, the memory for rows grows without being copied (`growRows`). Half a million rows are a reserve. */
export const nodesInPlaceMax = 33_000_000

/** The memory of a row and its hash table entry, in bytes. */
export const nodeBytes = 160
const freeRowBytes = 144

/**
 * Estimated memory for one session, one access control list and one quota, in bytes. A session needs the most, because several tables
 * contain it.
 */
export const sessionBytes = 500
const listBytes = 150
const quotaBytes = 300

/** The memory for a character of a path with a quota, in bytes. The table of quotas contains these paths as strings. */
const characterBytes = 2

/** The total length of all paths, data and access control lists, in bytes. */
export const contentBytesOf = ({ bytes, acls }: Tree): number => bytes + acls.bytes

/** Estimates the memory of nodes with their content, in bytes. */
export const nodeBytesOf = (tree: Tree): number => nodeBytes * tree.table.count + contentBytesOf(tree)

/** The memory of the tables of access control lists and quotas, which are on the JavaScript heap, in bytes. */
export const aclAndQuotaBytesOf = ({ acls, quotas, quotaPathsLength }: Tree): number =>
  listBytes * (acls.entries.length - acls.free.length) + quotaBytes * quotas.size + characterBytes * quotaPathsLength

/** The memory of the rows of deleted nodes, in bytes. It stays until new nodes take it, or the table is packed. */
export const freeRowBytesOf = ({ table: { used, count } }: Tree): number => freeRowBytes * (used / Row.width - count)

/**
 * The memory of the tree without its sessions, in bytes. A freed block stays in memory until data of its size comes, or until a compaction
 * frees its chunk. It counts half, so that each deletion makes room.
 */
export const treeBytesOf = (tree: Tree): number => {
  const { usedBytes, freedBytes } = tree.heap
  const blockBytes = usedBytes + freedBytes / 2 + tree.acls.heap.usedBytes
  return nodeBytes * tree.table.count + freeRowBytesOf(tree) + blockBytes + aclAndQuotaBytesOf(tree)
}

const mebibyte = 2 ** 20

/** Rounds the two sizes in opposite directions, because they usually differ by less than 1 MiB. */
const exceeding = (bytes: number, limit: number): string =>
  `${Math.ceil(bytes / mebibyte)} MiB, but the limit of this server is ${Math.floor(limit / mebibyte)} MiB; delete some`

/** Describes the limit that `nodes` more nodes and `bytes` more content would exceed; undefined if there is enough memory. */
export const nodesExceed = (tree: Tree, limits: TreeLimits, nodes: number, bytes: number): string | undefined => {
  if (nodes > 0 && tree.table.count >= limits.nodesMax)
    return `the tree has ${tree.table.count} nodes, but the maximum is ${limits.nodesMax}; delete nodes`
  const needed = nodeBytesOf(tree) + bytes
  if (needed <= limits.nodeBytesMax) return undefined
  return `the nodes of the tree would need ${exceeding(needed, limits.nodeBytesMax)}`
}

/** Describes the exceeded limit for sessions, access control lists and quotas; undefined if there is enough memory. */
export const heapExceeds = (tree: Tree, limits: TreeLimits, localSessions = 0): string | undefined => {
  const used = aclAndQuotaBytesOf(tree) + sessionBytes * (tree.sessions.size + localSessions)
  if (used < limits.heapBytesMax) return undefined
  const lists = tree.acls.entries.length - tree.acls.free.length
  const counts = `${tree.sessions.size + localSessions} sessions, ${lists} access control lists and ${tree.quotas.size} quotas`
  return `${counts} need ${exceeding(used, limits.heapBytesMax)}`
}
