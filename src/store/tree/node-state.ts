/**
 * The state of a node without its data, as an immutable value. The leader uses it to compute the results of outstanding requests before
 * they are applied. (Apache: PrepRequestProcessor's ChangeRecord, StatPersisted.)
 */
import { type ParsedAcl } from "./acl-cache.ts"
import { crcBegin, crcEnd, crcOfBytes, crcOfInts } from "./crc32.ts"
import { type Kind } from "./owner.ts"
import { findText, parsedAclAt } from "./reading.ts"
import * as Row from "./row.ts"
import { type Tree } from "./tree.ts"

/**
 * A node. 64-bit numbers are split into two signed halves. The stat has the values that are stored. Clients see other values for `cversion`
 * and the owner.
 */
export type NodeState = {
  readonly path: string
  readonly czxidHigh: number
  readonly czxidLow: number
  readonly mzxidHigh: number
  readonly mzxidLow: number
  readonly pzxidHigh: number
  readonly pzxidLow: number
  readonly ctimeHigh: number
  readonly ctimeLow: number
  readonly mtimeHigh: number
  readonly mtimeLow: number
  readonly version: number
  readonly cversion: number
  readonly aversion: number
  readonly ownerHigh: number
  readonly ownerLow: number
  readonly kind: Kind
  readonly childCount: number
  readonly acl: ParsedAcl
  /** The length of the data in bytes; 0 if the data is null. */
  readonly dataLength: number
  /** The CRC state after the path. */
  readonly pathCrc: number
  /** The CRC state after path and data. */
  readonly dataCrc: number
}

/** The current state of the node at a path; undefined if it does not exist. */
export const stateAt = (tree: Tree, path: string): NodeState | undefined => {
  const row = findText(tree, path)
  if (row === Row.none) return undefined
  const { rows } = tree.table
  return {
    path,
    czxidHigh: rows[row + Row.czxid] as number,
    czxidLow: rows[row + Row.czxid + 1] as number,
    mzxidHigh: rows[row + Row.mzxid] as number,
    mzxidLow: rows[row + Row.mzxid + 1] as number,
    pzxidHigh: rows[row + Row.pzxid] as number,
    pzxidLow: rows[row + Row.pzxid + 1] as number,
    ctimeHigh: rows[row + Row.ctime] as number,
    ctimeLow: rows[row + Row.ctime + 1] as number,
    mtimeHigh: rows[row + Row.mtime] as number,
    mtimeLow: rows[row + Row.mtime + 1] as number,
    version: rows[row + Row.version] as number,
    cversion: rows[row + Row.cversion] as number,
    aversion: rows[row + Row.aversion] as number,
    ownerHigh: rows[row + Row.owner] as number,
    ownerLow: rows[row + Row.owner + 1] as number,
    kind: rows[row + Row.kind] as Kind,
    childCount: rows[row + Row.childCount] as number,
    acl: parsedAclAt(tree, row),
    dataLength: Math.max(rows[row + Row.dataLength] as number, 0),
    pathCrc: rows[row + Row.pathCrc] as number,
    dataCrc: rows[row + Row.dataCrc] as number,
  }
}

/** The CRC state after a path. The root counts as an empty path. */
export const crcOfPath = (bytes: Uint8Array, from: number, to: number): number =>
  to - from === 1 ? crcBegin : crcOfBytes(crcBegin, bytes, from, to)

/** A node's part of the tree's digest, as stored in its row. Equal to `digestOfNode(stateAt(…))`. */
export const digestAt = ({ table: { rows } }: Tree, row: number): number =>
  rows[row + Row.isOutsideDigest] === 1 ? 0 : (rows[row + Row.digest] as number) >>> 0

const stat = new Int32Array(Row.statEnd)

/** Computes a node's part of the tree's digest, an unsigned 32-bit number. Nodes below /zookeeper do not count. */
export const digestOfNode = (node: NodeState): number => {
  if (node.path.startsWith("/zookeeper/")) return 0
  stat[Row.czxid] = node.czxidHigh
  stat[Row.czxid + 1] = node.czxidLow
  stat[Row.mzxid] = node.mzxidHigh
  stat[Row.mzxid + 1] = node.mzxidLow
  stat[Row.pzxid] = node.pzxidHigh
  stat[Row.pzxid + 1] = node.pzxidLow
  stat[Row.ctime] = node.ctimeHigh
  stat[Row.ctime + 1] = node.ctimeLow
  stat[Row.mtime] = node.mtimeHigh
  stat[Row.mtime + 1] = node.mtimeLow
  stat[Row.version] = node.version
  stat[Row.cversion] = node.cversion
  stat[Row.aversion] = node.aversion
  stat[Row.owner] = node.ownerHigh
  stat[Row.owner + 1] = node.ownerLow
  return crcEnd(crcOfInts(node.dataCrc, stat, 0, Row.statEnd))
}
