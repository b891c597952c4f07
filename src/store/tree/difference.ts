/** Compares two trees node by node. */
import type { Zxid } from "../../base/zxid.ts"
import type { Acl } from "./acl.ts"
import { type AclCache, bytesAt, parsedAt } from "./acl-cache.ts"
import { find } from "./node-table.ts"
import { nextBelow, pathTextAt } from "./reading.ts"
import * as Row from "./row.ts"
import { dataView, pathView, type Tree } from "./tree.ts"

/** The fields that are compared as numbers: the name of each field, its index in a row, and its length in 32-bit numbers. */
const fieldsInRow = [
  ["czxid", Row.czxid, 2],
  ["mzxid", Row.mzxid, 2],
  ["pzxid", Row.pzxid, 2],
  ["ctime", Row.ctime, 2],
  ["mtime", Row.mtime, 2],
  ["version", Row.version, 1],
  ["cversion", Row.cversion, 1],
  ["aversion", Row.aversion, 1],
  ["ephemeralOwner", Row.owner, 2],
] as const

/** The parts of a node that are compared. `children` is the child list or its length, as a running server reports it. */
export type NodeField = (typeof fieldsInRow)[number][0] | "data" | "acl" | "children"

/** A node that is not the same in both trees. */
export type NodeDifference = {
  readonly path: string
  /** `removed`: only the first tree has the node; `added`: only the second one. */
  readonly kind: "removed" | "added" | "changed"
  /** The fields of a changed node that differ. */
  readonly fields: readonly NodeField[]
}

const bytesOf = (text: string): Uint8Array => Uint8Array.from(text, (character) => character.charCodeAt(0))

const configPath = bytesOf("/zookeeper/config")
const statsName = bytesOf("/zookeeper_stats")

const endsWith = (path: Uint8Array, ending: Uint8Array): boolean =>
  path.length >= ending.length && ending.every((byte, index) => byte === path[path.length - ending.length + index])

/** True for the nodes that every server writes for itself, without transactions: the configuration, and the usage of quotas. */
export const isOwn = ({ table: { rows } }: Tree, row: number, path: Uint8Array): boolean =>
  rows[row + Row.isOutsideDigest] === 1 && (endsWith(path, statsName) || (path.length === configPath.length && endsWith(path, configPath)))

/** Compares two access control lists. */
export type AclComparison = (one: readonly Acl[], other: readonly Acl[]) => boolean

/** True if two lists have the same entries in the same order. */
export const isEqualAcl: AclComparison = (one, other) => JSON.stringify(one) === JSON.stringify(other)

type DifferenceOptions = {
  readonly isSameList?: AclComparison
  /** Called for a node whose list a snapshot uses without defining it. Such a list is no difference. */
  readonly onUnknownAcl?: (path: string) => void
}

export const isSameBytes = (one: Uint8Array | null, other: Uint8Array | null): boolean => {
  if (one === null || other === null || one.length !== other.length) return one === other
  for (let at = 0; at < one.length; at += 1) if (one[at] !== other[at]) return false
  return true
}

const isUndefinedAt = (cache: AclCache, index: number): boolean =>
  parsedAt(cache, index).list === null && cache.entries[index]?.length === 0

/**
 * Compares the access control lists of two trees, and remembers the results, because many nodes use the same list. The result is null if the
 * lists cannot be compared.
 */
const aclComparison = (
  one: AclCache,
  other: AclCache,
  isSameList: AclComparison,
): ((index: number, otherIndex: number) => boolean | null) => {
  const known = new Map<string, boolean | null>()
  const compare = (index: number, otherIndex: number): boolean | null => {
    const [list, otherList] = [parsedAt(one, index).list, parsedAt(other, otherIndex).list]
    if (list !== null && otherList !== null) return isSameList(list, otherList)
    // A list is null if a snapshot uses it without defining it, or if it contains text that is not UTF-8.
    if (isUndefinedAt(one, index) || isUndefinedAt(other, otherIndex)) return null
    return list === otherList && isSameBytes(bytesAt(one, index), bytesAt(other, otherIndex))
  }
  return (index, otherIndex) => {
    const key = `${index} ${otherIndex}`
    const found = known.get(key)
    if (found !== undefined) return found
    const isSame = compare(index, otherIndex)
    known.set(key, isSame)
    return isSame
  }
}

/** The row of the same path in another tree. */
const counterpart = (tree: Tree, path: Uint8Array, other: Tree, row: number): number =>
  path.length === 0 ? other.root : find(other.table, other.heap, tree.table.rows[row + Row.pathCrc] as number, path, 0, path.length)

/** The nodes that differ. Parents come before their children; otherwise the order is arbitrary. */
export function* differencesOf(
  one: Tree,
  other: Tree,
  { isSameList = isEqualAcl, onUnknownAcl }: DifferenceOptions = {},
): Generator<NodeDifference, void, undefined> {
  const sameAcl = aclComparison(one.acls, other.acls, isSameList)
  const { rows } = one.table
  for (let row = one.root; row !== Row.none; row = nextBelow(rows, one.root, row)) {
    const path = pathView(one, row)
    if (isOwn(one, row, path)) continue
    const found = counterpart(one, path, other, row)
    if (found === Row.none) {
      yield { path: pathTextAt(one, row), kind: "removed", fields: [] }
      continue
    }
    const { rows: others } = other.table
    const fields = new Set<NodeField>()
    for (const [name, at, count] of fieldsInRow)
      for (let index = at; index < at + count; index += 1) if (rows[row + index] !== others[found + index]) fields.add(name)
    if (!isSameBytes(dataView(one, row), dataView(other, found))) fields.add("data")
    const isSameAcl = sameAcl(rows[row + Row.acl] as number, others[found + Row.acl] as number)
    if (isSameAcl === false) fields.add("acl")
    else if (isSameAcl === null) onUnknownAcl?.(pathTextAt(one, row))
    if (fields.size > 0) yield { path: pathTextAt(one, row), kind: "changed", fields: [...fields] }
  }
  const { rows: others } = other.table
  for (let row = other.root; row !== Row.none; row = nextBelow(others, other.root, row)) {
    const path = pathView(other, row)
    if (!isOwn(other, row, path) && counterpart(other, path, one, row) === Row.none)
      yield { path: pathTextAt(other, row), kind: "added", fields: [] }
  }
}

/** The sessions that only one of the trees has, or whose timeouts differ. */
export const sessionDifferences = ({ sessions: ones }: Tree, { sessions: others }: Tree): readonly bigint[] => [
  ...[...ones].flatMap(([id, timeout]) => (others.get(id) === timeout ? [] : [id])),
  ...[...others.keys()].filter((id) => !ones.has(id)),
]

/** The newest zxid in the stats of all nodes. */
export const newestZxid = (tree: Tree): Zxid => {
  const { rows } = tree.table
  let [high, low] = [0, 0]
  for (let row = tree.root; row !== Row.none; row = nextBelow(rows, tree.root, row))
    for (const at of [Row.czxid, Row.mzxid, Row.pzxid]) {
      const [epoch, counter] = [rows[row + at] as number, (rows[row + at + 1] as number) >>> 0]
      if (epoch > high || (epoch === high && counter > low)) [high, low] = [epoch, counter]
    }
  return { epoch: high, counter: low }
}
