/**
 * The replicated state: znodes with their stat and data, access control lists, sessions, and a digest. (Apache: DataTree,
 * DataNode, DigestCalculator, and the session map of ZKDatabase.)
 *
 * The tree is mutable, because copying it for each transaction would be too slow. To prevent errors, each tree belongs to one part of the code only,
 * and all results that it returns are copies.
 *
 * Unlike ZooKeeper's, it recognizes nodes with a time to live, and ephemeral nodes whose session ids look like one, whatever extendedTypesEnabled is. It
 * keeps the bytes of paths that are not valid UTF-8, and the unknown bytes at the end of a transaction.
 */
import { PathMap } from "../../base/path-map.ts"
import { type Progress, unreported } from "../../base/progress.ts"
import { type Sizes, usualSizes } from "../../base/sizes.ts"
import type { Zxid } from "../../base/zxid.ts"
import { writerOf, written } from "../../wire/jute-writer.ts"
import { readOnlyAcl, writeAcl } from "./acl.ts"
import * as Acl from "./acl-cache.ts"
import { allocate, type ByteHeap, chunkAt, emptyHeap, fill, none as noBlock, offsetOf, release, sizeAt, sizeFor } from "./byte-heap.ts"
import { crcBegin, crcEnd, crcOfBytes, crcOfInts } from "./crc32.ts"
import { allocateRow, emptyTable, enter, find, freeRow, type NodeTable, remove } from "./node-table.ts"
import { noOwnedRows, type OwnedRows, removeFromIndex } from "./owner.ts"
import * as Row from "./row.ts"
import type { SessionKey } from "./session-key.ts"

/**
 * The digest that a snapshot contains, and the transaction after which the tree must have it. Until then, the tree can contain some
 * transactions only in part.
 */
type Awaited = {
  readonly zxid: Zxid
  readonly treeDigest: bigint
  /**
   * True if the tree did not have this digest at `zxid`. A correct snapshot from an Apache server can cause this, so the digest in the next
   * transaction decides whether the tree is correct.
   */
  readonly hasDiffered: boolean
}

/** The number of nodes at and below a path, and the total length of their data in bytes. */
export type Usage = { count: number; bytes: number }

/** Keeps the state of nodes from before their changes. */
type Keeper = {
  /** Called before the changes of each transaction. */
  readonly begins?: (zxid: Zxid) => void
  /** Called before a node changes or is deleted. */
  readonly changes: (row: number) => void
  readonly created: (row: number) => void
  /** Called when the tree loses all nodes (`clearTree`). */
  readonly cleared?: () => void
  /** The size of the kept states. */
  readonly bytes?: () => number
  /** Drops these bytes, because the memory is short. The snapshot fails. */
  readonly overflowed?: () => void
}

/** The replicated state of one server. Only this folder changes it, except that recovery can set the last zxid. */
export type Tree = OwnedRows & {
  readonly sizes: Sizes["tree"]
  /** Counts the work on this tree. A member of an ensemble replaces it by its own counter. */
  progress: Progress
  readonly table: NodeTable
  readonly heap: ByteHeap
  readonly acls: Acl.AclCache
  /** The row of the root, whose path is empty. */
  root: number
  /** Negotiated timeouts in ms, by session. */
  readonly sessions: Map<bigint, number>
  /** Undefined until a leader has used one. */
  sessionKey: SessionKey | undefined
  /**
   * Sessions whose id was allocated twice. Two clients share each of these sessions. In earlier versions of zoocheck, some servers
   * allocated the ids 1, 2 and so on again after each start. Snapshots do not contain this set.
   */
  readonly shared: Set<bigint>
  /** True if the tree has had a session id that only earlier versions of zoocheck allocated (`noteSession`). */
  hasSmallSessions: boolean
  /** The next row to check during a compaction of the heap (`compactChunks`). */
  compactionRow: number
  /** The number of bytes of all paths and data. */
  bytes: number
  /** The usage of each path with a quota. */
  readonly quotas: PathMap<Usage>
  /** The total length of the paths in `quotas`, in characters. */
  quotaPathsLength: number
  /** The last zxid, as two signed halves. */
  zxidHigh: number
  zxidLow: number
  /** The digest: the sum of the nodes' parts modulo 2^64, as a signed high half and an unsigned low half. */
  digestHigh: number
  digestLow: number
  /** The digest from the tree's snapshot, until the check of this digest is complete; then null. */
  awaited: Awaited | null
  /** True since a closeSession has deleted a node that it does not list. Its replay is exact only over a snapshot without its effects. */
  hasUnlistedDeletions: boolean
  /** The consistent snapshots in progress (`freeze`), and the kept versions of nodes (`versionsOf`). */
  readonly frozen: Set<Keeper>
}

const carry = 2 ** 32

const addDigest = (tree: Tree, digest: number): void => {
  tree.digestLow += digest
  if (tree.digestLow < carry) return
  tree.digestLow -= carry
  tree.digestHigh = (tree.digestHigh + 1) | 0
}

const subtractDigest = (tree: Tree, digest: number): void => {
  tree.digestLow -= digest
  if (tree.digestLow >= 0) return
  tree.digestLow += carry
  tree.digestHigh = (tree.digestHigh - 1) | 0
}

/** Updates the digest after a node's stat or data has changed. */
export const updateDigest = (tree: Tree, row: number): void => {
  const { rows } = tree.table
  if (rows[row + Row.isOutsideDigest] === 1) return
  subtractDigest(tree, (rows[row + Row.digest] as number) >>> 0)
  const digest = crcEnd(crcOfInts(rows[row + Row.dataCrc] as number, rows, row, row + Row.statEnd))
  rows[row + Row.digest] = digest
  addDigest(tree, digest)
}

const slash = 0x2f

/** The prefix of all nodes that the digest excludes. */
const systemPrefix = Uint8Array.from("/zookeeper/", (character) => character.charCodeAt(0))

const isOutsideDigest = (bytes: Uint8Array, from: number, to: number): boolean => {
  if (to - from <= systemPrefix.length || bytes[from + 1] !== systemPrefix[1]) return false
  for (let index = 0; index < systemPrefix.length; index += 1) if (bytes[from + index] !== systemPrefix[index]) return false
  return true
}

/** The position of the last slash in a path, where the path of the parent ends. The path must begin with a slash. */
export const parentEnd = (bytes: Uint8Array, from: number, to: number): number => {
  let at = to - 1
  while (at > from && bytes[at] !== slash) at -= 1
  return at
}

/** The row of a path, or `none`. "/" and the empty path are the root. */
export const rowAt = (tree: Tree, bytes: Uint8Array, from: number, to: number): number =>
  to - from <= 1 ? tree.root : find(tree.table, tree.heap, crcOfBytes(crcBegin, bytes, from, to), bytes, from, to)

/** Notifies the snapshots in progress before a node changes or is deleted. */
export const beforeChange = ({ frozen }: Tree, row: number): void => {
  if (frozen.size > 0) for (const { changes } of frozen) changes(row)
}

/** Moves the path and data of a node to a new block of this length, and cuts off what does not fit. */
export const moveBlock = ({ table: { rows }, heap }: Tree, row: number, length: number): void => {
  const before = rows[row + Row.block] as number
  const place = offsetOf(before)
  const used = (rows[row + Row.pathLength] as number) + Math.max(rows[row + Row.dataLength] as number, 0)
  const after = allocate(heap, length)
  fill(heap, after, 0, chunkAt(heap, before), place, place + Math.min(used, length))
  release(heap, before)
  rows[row + Row.block] = after
}

/**
 * Prepares a node's block for `length` bytes of path and data. Moves them to another block if the present block is too short, or if it has
 * more than 128 bytes and a shorter one is enough.
 */
const fitBlock = (tree: Tree, row: number, length: number): void => {
  const size = sizeAt(tree.heap, tree.table.rows[row + Row.block] as number)
  if (length > size || (size > 128 && sizeFor(tree.heap, length) < size)) moveBlock(tree, row, length)
}

/** Sets the data of a node, without updating the digest. */
export const putData = (tree: Tree, row: number, bytes: Uint8Array, from: number, to: number): void => {
  beforeChange(tree, row)
  const { rows } = tree.table
  const isNull = from < 0
  const length = isNull ? 0 : to - from
  const before = Math.max(rows[row + Row.dataLength] as number, 0)
  const pathLength = rows[row + Row.pathLength] as number
  if (length !== before) {
    tree.bytes += length - before
    // The old data need not move.
    rows[row + Row.dataLength] = 0
    fitBlock(tree, row, pathLength + length)
  }
  if (length > 0) fill(tree.heap, rows[row + Row.block] as number, pathLength, bytes, from, to)
  rows[row + Row.dataLength] = isNull ? -1 : length
  rows[row + Row.dataCrc] = isNull ? (rows[row + Row.pathCrc] as number) : crcOfBytes(rows[row + Row.pathCrc] as number, bytes, from, to)
}

/**
 * Adds a node below `parent` (`none` for the root), with null data and a stat of zeros. The caller must then set the stat and
 * ephemeralOwner, and call `updateDigest` and `setKind`, before any other change of the tree. `dataLength` reserves memory for the data.
 */
export const addNode = (
  tree: Tree,
  parent: number,
  bytes: Uint8Array,
  from: number,
  to: number,
  pathCrc: number,
  acl: number,
  dataLength = 0,
): number => {
  const row = allocateRow(tree.table)
  const { rows } = tree.table
  if (isOutsideDigest(bytes, from, to)) rows[row + Row.isOutsideDigest] = 1
  rows[row + Row.pathCrc] = pathCrc
  rows[row + Row.dataCrc] = pathCrc
  rows[row + Row.pathLength] = to - from
  const block = allocate(tree.heap, to - from + dataLength)
  rows[row + Row.block] = block
  fill(tree.heap, block, 0, bytes, from, to)
  tree.bytes += to - from
  rows[row + Row.dataLength] = -1
  rows[row + Row.acl] = acl
  rows[row + Row.parent] = parent
  rows[row + Row.firstChild] = Row.none
  rows[row + Row.previousSibling] = Row.none
  rows[row + Row.nextSibling] = Row.none
  if (parent !== Row.none) {
    const next = rows[parent + Row.firstChild] as number
    rows[row + Row.nextSibling] = next
    if (next !== Row.none) rows[next + Row.previousSibling] = row
    rows[parent + Row.firstChild] = row
    rows[parent + Row.childCount] = (rows[parent + Row.childCount] as number) + 1
  }
  enter(tree.table, row)
  if (tree.frozen.size > 0) for (const { created } of tree.frozen) created(row)
  return row
}

const unlink = (tree: Tree, row: number): void => {
  const { rows } = tree.table
  const parent = rows[row + Row.parent] as number
  const previous = rows[row + Row.previousSibling] as number
  const next = rows[row + Row.nextSibling] as number
  if (previous === Row.none) rows[parent + Row.firstChild] = next
  else rows[previous + Row.nextSibling] = next
  if (next !== Row.none) rows[next + Row.previousSibling] = previous
  rows[parent + Row.childCount] = (rows[parent + Row.childCount] as number) - 1
}

const removeLeaf = (tree: Tree, row: number): void => {
  const { table, heap } = tree
  const { rows } = table
  unlink(tree, row)
  removeFromIndex(tree, table, row)
  Acl.drop(tree.acls, rows[row + Row.acl] as number)
  if (rows[row + Row.isOutsideDigest] === 0) subtractDigest(tree, (rows[row + Row.digest] as number) >>> 0)
  remove(table, row)
  tree.bytes -= (rows[row + Row.pathLength] as number) + Math.max(rows[row + Row.dataLength] as number, 0)
  release(heap, rows[row + Row.block] as number)
  rows[row + Row.block] = noBlock
  freeRow(table, row)
}

/**
 * Removes a node other than the root. It can have children only during the replay after a snapshot that was written while
 * transactions were applied. Later transactions in the log then create the node and its children again.
 */
export const removeNode = (tree: Tree, row: number): void => {
  const { rows } = tree.table
  let at = row
  while (true) {
    const child = rows[at + Row.firstChild] as number
    if (child !== Row.none) at = child
    else {
      const parent = rows[at + Row.parent] as number
      removeLeaf(tree, at)
      if (at === row) return
      at = parent
    }
  }
}

/** The bytes of a node's path, as a view that is valid until the tree changes. */
export const pathView = (tree: Tree, row: number): Uint8Array => {
  const { rows } = tree.table
  const address = rows[row + Row.block] as number
  const place = offsetOf(address)
  return chunkAt(tree.heap, address).subarray(place, place + (rows[row + Row.pathLength] as number))
}

/** The bytes of a node's data, as a view that is valid until the tree changes; null if the data is null. */
export const dataView = (tree: Tree, row: number): Uint8Array | null => {
  const { rows } = tree.table
  const length = rows[row + Row.dataLength] as number
  if (length === -1) return null
  if (length === 0) return new Uint8Array(0)
  const address = rows[row + Row.block] as number
  const place = offsetOf(address) + (rows[row + Row.pathLength] as number)
  return chunkAt(tree.heap, address).subarray(place, place + length)
}

/** A tree without any nodes, as the starting point for reading a snapshot. Transactions cannot be applied to it. */
export const bareTree = (sizes = usualSizes.tree): Tree => ({
  sizes,
  progress: unreported(),
  table: emptyTable(sizes),
  heap: emptyHeap(sizes),
  acls: Acl.emptyAclCache(sizes),
  root: Row.none,
  sessions: new Map(),
  sessionKey: undefined,
  shared: new Set(),
  hasSmallSessions: false,
  ...noOwnedRows(),
  compactionRow: 0,
  bytes: 0,
  quotas: new PathMap(),
  quotaPathsLength: 0,
  zxidHigh: 0,
  zxidLow: 0,
  digestHigh: 0,
  digestLow: 0,
  awaited: null,
  hasUnlistedDeletions: false,
  frozen: new Set(),
})

const bytesOf = (text: string): Uint8Array => Uint8Array.from(text, (character) => character.charCodeAt(0))

/** The node with the configuration of the ensemble. Every client may read it. */
const configPath = bytesOf("/zookeeper/config")

const nothing = new Uint8Array(0)

const addEmpty = (tree: Tree, path: Uint8Array, acl: number): number => {
  const end = path.length
  const parent = end === 0 ? Row.none : rowAt(tree, path, 0, parentEnd(path, 0, end))
  const row = addNode(tree, parent, path, 0, end, crcOfBytes(crcBegin, path, 0, end), acl)
  putData(tree, row, nothing, 0, 0)
  return row
}

/** Creates the tree of a new server, at zxid 0: the root and ZooKeeper's three system nodes. (Apache: DataTree's constructor.) */
export const emptyTree = (sizes = usualSizes.tree): Tree => {
  const tree = bareTree(sizes)
  tree.root = addEmpty(tree, nothing, Acl.openIndex)
  const system = addEmpty(tree, bytesOf("/zookeeper"), Acl.openIndex)
  addEmpty(tree, bytesOf("/zookeeper/quota"), Acl.openIndex)
  const writer = writerOf()
  writeAcl(writer, readOnlyAcl)
  const config = addEmpty(tree, configPath, Acl.use(tree.acls, written(writer), 0, writer.at))
  tree.table.rows[config + Row.aversion] = -1
  updateDigest(tree, tree.root)
  updateDigest(tree, system)
  return tree
}

/** Makes a tree empty, so that remaining references to it keep no memory. Its consistent snapshots in progress fail. */
export const clearTree = (tree: Tree): void => {
  for (const { cleared } of tree.frozen) cleared?.()
  Object.assign(tree, emptyTree(tree.sizes))
}

/**
 * Sets the configuration of the ensemble, as every server does at its start, without a transaction. `zxid` is the version of the
 * configuration. The node does not affect the digest. Returns false if the node does not exist. (Apache: initConfigInZKDatabase.)
 */
export const setConfiguration = (tree: Tree, text: Uint8Array, zxid: Zxid, time: bigint): boolean => {
  const row = rowAt(tree, configPath, 0, configPath.length)
  if (row === Row.none) return false
  const { rows } = tree.table
  putData(tree, row, text, 0, text.length)
  rows[row + Row.version] = -1
  rows[row + Row.mzxid] = zxid.epoch
  rows[row + Row.mzxid + 1] = zxid.counter
  rows[row + Row.mtime] = Number(time >> 32n)
  rows[row + Row.mtime + 1] = Number(time & 0xffff_ffffn)
  return true
}
