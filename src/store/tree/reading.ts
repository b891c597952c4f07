/**
 * Reads the tree: finds nodes by the bytes of a path, writes their fields directly into responses, and lists them. A node's row, which is
 * its index in the tree's table, is valid until the tree changes. (Apache: DataTree.getNode, DataNode.copyStat.)
 */
import { advance } from "../../base/progress.ts"
import type { Zxid } from "../../base/zxid.ts"
import * as Jute from "../../wire/jute.ts"
import { clear, writeBytes, writeHalves, writeInt, type Writer, writerOf, writeText } from "../../wire/jute-writer.ts"
import type { Acl } from "./acl.ts"
import { type ParsedAcl, parsedAt } from "./acl-cache.ts"
import { chunkAt, offsetOf } from "./byte-heap.ts"
import { presentRow } from "./node-table.ts"
import { kind, ttlOf } from "./owner.ts"
import * as Row from "./row.ts"
import { pathView, rowAt, type Tree } from "./tree.ts"

const slash = 0x2f
const lengthBytes = 4

/** The row of the node at a path, or `Row.none`. An empty path means the root, as in ZooKeeper. */
export const findPath = (tree: Tree, bytes: Uint8Array, from: number, to: number): number =>
  to - from === 1 && bytes[from] !== slash ? Row.none : rowAt(tree, bytes, from, to)

/** A reused buffer for the encoded path. */
const pathBuffer = writerOf(256)

/** The row of the node at a path, or `Row.none`. */
export const findText = (tree: Tree, path: string): number => {
  clear(pathBuffer)
  writeText(pathBuffer, path)
  return findPath(tree, pathBuffer.bytes, lengthBytes, pathBuffer.at)
}

/** True if no client has ever created a node or changed the data of the root. The root's only child is then /zookeeper. */
export const hasAlwaysBeenEmpty = ({ root, table: { rows } }: Tree): boolean =>
  (rows[root + Row.childCount] as number) <= 1 && [Row.pzxid, Row.mzxid].every((at) => rows[root + at] === 0 && rows[root + at + 1] === 0)

/** Decodes a path. If the path is not valid UTF-8, all its bytes are shown as escape sequences. */
export const pathText = (bytes: Uint8Array): string => {
  const text = Jute.textOf(bytes, 0, bytes.length)
  return typeof text === "string" ? text : Array.from(bytes, (byte) => `\\x${byte.toString(16).padStart(2, "0")}`).join("")
}

/** The path of a node; "/" for the root. */
export const pathTextAt = (tree: Tree, row: number): string => (row === tree.root ? "/" : pathText(pathView(tree, row)))

/**
 * Writes the 68 bytes of the stat that clients get. It differs from the row: cversion counts created and deleted children (the row counts
 * only created ones), and the ephemeralOwner of containers and TTL nodes is 0. (zookeeper.jute: Stat.)
 */
export const writeStatAt = (writer: Writer, tree: Tree, row: number): void => {
  const { rows } = tree.table
  const children = rows[row + Row.childCount] as number
  const isOwned = rows[row + Row.kind] === kind.ephemeral
  writeHalves(writer, rows[row + Row.czxid] as number, rows[row + Row.czxid + 1] as number)
  writeHalves(writer, rows[row + Row.mzxid] as number, rows[row + Row.mzxid + 1] as number)
  writeHalves(writer, rows[row + Row.ctime] as number, rows[row + Row.ctime + 1] as number)
  writeHalves(writer, rows[row + Row.mtime] as number, rows[row + Row.mtime + 1] as number)
  writeHalves(writer, rows[row + Row.version] as number, 2 * (rows[row + Row.cversion] as number) - children)
  writeInt(writer, rows[row + Row.aversion] as number)
  writeHalves(writer, isOwned ? (rows[row + Row.owner] as number) : 0, isOwned ? (rows[row + Row.owner + 1] as number) : 0)
  writeHalves(writer, Math.max(rows[row + Row.dataLength] as number, 0), children)
  writeHalves(writer, rows[row + Row.pzxid] as number, rows[row + Row.pzxid + 1] as number)
}

/** Writes the data of a node as a buffer. Null and empty data are distinct. */
export const writeDataAt = (writer: Writer, tree: Tree, row: number): void => {
  const { rows } = tree.table
  const length = rows[row + Row.dataLength] as number
  writeInt(writer, length)
  if (length <= 0) return
  const address = rows[row + Row.block] as number
  const place = offsetOf(address) + (rows[row + Row.pathLength] as number)
  writeBytes(writer, chunkAt(tree.heap, address), place, place + length)
}

/** Writes the names of a node's children as a vector, in no particular order. */
export const writeChildrenAt = (writer: Writer, tree: Tree, row: number): void => {
  const { rows } = tree.table
  const prefix = (rows[row + Row.pathLength] as number) + 1
  writeInt(writer, rows[row + Row.childCount] as number)
  const first = rows[row + Row.firstChild] as number
  for (let child = first; child !== Row.none; child = rows[child + Row.nextSibling] as number) {
    advance(tree.progress)
    const address = rows[child + Row.block] as number
    const place = offsetOf(address)
    const length = rows[child + Row.pathLength] as number
    writeInt(writer, length - prefix)
    writeBytes(writer, chunkAt(tree.heap, address), place + prefix, place + length)
  }
}

/** The number of bytes that `writeChildrenAt` writes. */
export const childrenBytesAt = ({ table: { rows }, progress }: Tree, row: number): number => {
  const prefix = (rows[row + Row.pathLength] as number) + 1
  let bytes = 4
  for (let child = rows[row + Row.firstChild] as number; child !== Row.none; child = rows[child + Row.nextSibling] as number) {
    advance(progress)
    bytes += 4 + (rows[child + Row.pathLength] as number) - prefix
  }
  return bytes
}

/** The parsed access control list of a node. */
export const parsedAclAt = (tree: Tree, row: number): ParsedAcl => parsedAt(tree.acls, tree.table.rows[row + Row.acl] as number)

/** The access control list of a node; empty if the list is unreadable. An unreadable list gives no permissions. */
export const aclAt = (tree: Tree, row: number): readonly Acl[] => parsedAclAt(tree, row).list ?? []

/** The row after `row` in the subtree of `top`, or `none` after the last one. Parents precede their children. Needs no additional memory. */
export const nextBelow = (rows: Int32Array, top: number, row: number): number => {
  const child = rows[row + Row.firstChild] as number
  if (child !== Row.none) return child
  for (let at = row; at !== top; at = rows[at + Row.parent] as number) {
    const sibling = rows[at + Row.nextSibling] as number
    if (sibling !== Row.none) return sibling
  }
  return Row.none
}

/** The paths of a session's ephemeral nodes. */
export const ephemeralPathsOf = (tree: Tree, session: bigint): readonly string[] =>
  Array.from(tree.ephemerals.get(session) ?? [], (row) => pathTextAt(tree, row))

/** Writes the paths of a session's ephemeral nodes that begin with these bytes, as a vector. */
export const writeEphemeralsOf = (writer: Writer, tree: Tree, session: bigint, prefix: Uint8Array): void => {
  const { rows } = tree.table
  const countAt = writer.at
  writeInt(writer, 0)
  let count = 0
  for (const row of tree.ephemerals.get(session) ?? []) {
    advance(tree.progress)
    const address = rows[row + Row.block] as number
    const chunk = chunkAt(tree.heap, address)
    const place = offsetOf(address)
    const length = rows[row + Row.pathLength] as number
    let same = 0
    while (same < prefix.length && same < length && chunk[place + same] === prefix[same]) same += 1
    if (same < prefix.length) continue
    writeInt(writer, length)
    writeBytes(writer, chunk, place, place + length)
    count += 1
  }
  writer.view.setInt32(countAt, count)
}

/** The paths of the ephemeral nodes of session 0 that have no children. */
export const ownerlessPathsOf = (tree: Tree): readonly string[] =>
  tree.ownerless.filter((row) => tree.table.rows[row + Row.childCount] === 0).map((row) => pathTextAt(tree, row))

/** The paths of a session's ephemeral nodes, read one by one. Changes during the iteration may or may not be included. */
export function* ephemeralPaths(tree: Tree, session: bigint): Generator<string> {
  const { numbering } = tree.table
  for (const earlier of tree.ephemerals.get(session) ?? []) {
    const row = presentRow(numbering, earlier)
    if (tree.ephemerals.get(session)?.has(row) === true) yield pathTextAt(tree, row)
  }
}

/** The number of descendants of a node. */
export const descendantsAt = (tree: Tree, row: number): number => {
  if (row === tree.root) return tree.table.count - 1
  const { rows } = tree.table
  let count = -1
  for (let at = row; at !== Row.none; at = nextBelow(rows, row, at)) {
    advance(tree.progress)
    count += 1
  }
  return count
}

const modifiedAtMs = (rows: Int32Array, row: number): number =>
  (rows[row + Row.mtime] as number) * 2 ** 32 + ((rows[row + Row.mtime + 1] as number) >>> 0)

/**
 * True for an empty container that has had children, or whose data has not changed for more than `neverUsedMs`. If
 * `neverUsedMs` is 0, a container that never had children does not count as unused.
 */
const isUnused = (rows: Int32Array, row: number, nowMs: number, neverUsedMs: number): boolean =>
  (rows[row + Row.cversion] as number) !== 0 || (neverUsedMs !== 0 && nowMs - modifiedAtMs(rows, row) > neverUsedMs)

/** True for a TTL node whose data has not changed for longer than its time to live. */
const isExpired = (rows: Int32Array, row: number, nowMs: number): boolean =>
  nowMs - modifiedAtMs(rows, row) > ttlOf(rows[row + Row.owner] as number, rows[row + Row.owner + 1] as number)

type RemovableNode = { readonly path: string; readonly mzxid: Zxid }

/** The result of one step of the search for removable nodes. */
type Removable = {
  readonly nodes: readonly RemovableNode[]
  /** The start of the next step; undefined after the last one. */
  readonly next: number | undefined
}

/**
 * Finds unused containers and expired TTL nodes. Checks the next `rowsMax` candidates, and returns `pathsMax` paths at most. `nowMs`
 * is Unix time. (Apache: ContainerManager.getCandidates.)
 */
export const removableNodes = (
  tree: Tree,
  { nowMs, neverUsedMs }: { readonly nowMs: number; readonly neverUsedMs: number },
  { from, rowsMax, pathsMax }: { readonly from: number; readonly rowsMax: number; readonly pathsMax: number },
): Removable => {
  const { containers, timed } = tree
  const { rows } = tree.table
  const count = containers.length + timed.length
  const nodes: RemovableNode[] = []
  let at = from
  for (; at < count && at < from + rowsMax && nodes.length < pathsMax; at += 1) {
    advance(tree.progress)
    const isContainer = at < containers.length
    const row = (isContainer ? containers[at] : timed[at - containers.length]) as number
    if (rows[row + Row.childCount] !== 0) continue
    if (isContainer ? isUnused(rows, row, nowMs, neverUsedMs) : isExpired(rows, row, nowMs))
      nodes.push({ path: pathTextAt(tree, row), mzxid: { epoch: rows[row + Row.mzxid]!, counter: rows[row + Row.mzxid + 1]! >>> 0 } })
  }
  return { nodes, next: at < count ? at : undefined }
}

/** Totals of a tree, as `srvr` and `mntr` report them. */
type TreeCounts = { readonly znodes: number; readonly ephemerals: number; readonly dataBytes: number }

/**
 * Counts the nodes, the ephemeral nodes, and the bytes of paths and data. ZooKeeper stores the root under two names, "" and "/",
 * and counts both.
 */
export const countsOf = (tree: Tree): TreeCounts => {
  let ephemerals = 0
  for (const owned of tree.ephemerals.values()) ephemerals += owned.size
  return { znodes: tree.table.count + 1, ephemerals, dataBytes: tree.bytes + 1 }
}
