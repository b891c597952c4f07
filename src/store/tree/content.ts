/** The content of a tree as immutable values, for tests and tools. */
import { type Zxid } from "../../base/zxid.ts"
import { encodeUtf8 } from "../../wire/utf8.ts"
import type { Acl } from "./acl.ts"
import { parsedAt } from "./acl-cache.ts"
import { digestOf, lastZxid } from "./apply.ts"
import { kind, kindOf } from "./owner.ts"
import { pathText, pathTextAt } from "./reading.ts"
import * as Row from "./row.ts"
import { dataView, pathView, rowAt, type Tree } from "./tree.ts"

/** A node's stat as it is stored (StatPersisted). */
type Stat = {
  readonly czxid: Zxid
  readonly mzxid: Zxid
  readonly ctime: bigint
  readonly mtime: bigint
  readonly version: number
  /** The number of children that were ever created. */
  readonly cversion: number
  readonly aversion: number
  readonly ephemeralOwner: bigint
  readonly pzxid: Zxid
}

export type Znode = {
  /** The path; "/" for the root. */
  readonly path: string
  readonly data: Uint8Array | null
  /**
   * Null if the list contains text that is not UTF-8. Also null if a snapshot uses the list without defining it, until a transaction
   * defines it.
   */
  readonly acl: readonly Acl[] | null
  readonly stat: Stat
  readonly numChildren: number
}

/** All replicated state of a tree. Sessions and nodes are sorted. */
type Content = {
  readonly zxid: Zxid
  readonly digest: bigint
  /** Session ids with their timeouts in ms. */
  readonly sessions: readonly (readonly [bigint, number])[]
  readonly nodes: readonly Znode[]
}

const zxidAt = (rows: Int32Array, at: number): Zxid => ({ epoch: rows[at] as number, counter: (rows[at + 1] as number) >>> 0 })

const longAt = (rows: Int32Array, at: number): bigint => (BigInt(rows[at] as number) << 32n) | BigInt((rows[at + 1] as number) >>> 0)

/** The node in a row. */
export const znodeOf = (tree: Tree, row: number): Znode => {
  const { rows } = tree.table
  return {
    path: pathTextAt(tree, row),
    data: dataView(tree, row)?.slice() ?? null,
    acl: parsedAt(tree.acls, rows[row + Row.acl] as number).list,
    stat: {
      czxid: zxidAt(rows, row + Row.czxid),
      mzxid: zxidAt(rows, row + Row.mzxid),
      ctime: longAt(rows, row + Row.ctime),
      mtime: longAt(rows, row + Row.mtime),
      version: rows[row + Row.version] as number,
      cversion: rows[row + Row.cversion] as number,
      aversion: rows[row + Row.aversion] as number,
      ephemeralOwner: longAt(rows, row + Row.owner),
      pzxid: zxidAt(rows, row + Row.pzxid),
    },
    numChildren: rows[row + Row.childCount] as number,
  }
}

/** The node at a path; undefined if it does not exist. */
export const znodeAt = (tree: Tree, path: string): Znode | undefined => {
  const bytes = encodeUtf8(path)
  const row = rowAt(tree, bytes, 0, bytes.length)
  return row === Row.none ? undefined : znodeOf(tree, row)
}

/** The sorted names of a node's children; undefined if the node does not exist. */
export const childrenOf = (tree: Tree, path: string): readonly string[] | undefined => {
  const bytes = encodeUtf8(path)
  const row = rowAt(tree, bytes, 0, bytes.length)
  if (row === Row.none) return undefined
  const { rows } = tree.table
  const names: string[] = []
  for (let child = rows[row + Row.firstChild] as number; child !== Row.none; child = rows[child + Row.nextSibling] as number) {
    const view = pathView(tree, child)
    names.push(pathText(view.subarray((rows[row + Row.pathLength] as number) + 1)))
  }
  return names.sort()
}

/** The number of nodes. */
export const nodeCount = (tree: Tree): number => tree.table.count

/** The whole content of a tree. Two trees have the same state if and only if their contents are equal. */
export const contentOf = (tree: Tree): Content => {
  const nodes: Znode[] = []
  const stack = [tree.root]
  for (let row = stack.pop(); row !== undefined; row = stack.pop()) {
    nodes.push(znodeOf(tree, row))
    const { rows } = tree.table
    for (let child = rows[row + Row.firstChild] as number; child !== Row.none; child = rows[child + Row.nextSibling] as number)
      stack.push(child)
  }
  return {
    zxid: lastZxid(tree),
    digest: digestOf(tree),
    sessions: [...tree.sessions].sort(([a], [b]) => (a < b ? -1 : 1)),
    nodes: nodes.sort((a, b) => (a.path < b.path ? -1 : 1)),
  }
}

/**
 * The stat as clients see it (Stat): cversion counts created and deleted children (the row counts only created ones), and containers and
 * TTL nodes have no owner. (Apache: DataNode.copyStat.)
 */
export const clientStat = ({ data, numChildren, stat }: Znode): Stat & { readonly dataLength: number; readonly numChildren: number } => {
  const { cversion, ephemeralOwner } = stat
  const isOwned = kindOf(Number(ephemeralOwner >> 32n), Number(BigInt.asIntN(32, ephemeralOwner))) === kind.ephemeral
  return {
    ...stat,
    cversion: (2 * cversion - numChildren) | 0,
    ephemeralOwner: isOwned ? ephemeralOwner : 0n,
    dataLength: data?.length ?? 0,
    numChildren,
  }
}
