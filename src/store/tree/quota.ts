/**
 * Quotas limit the number of nodes at and below a path, and the bytes of their data. The node `/zookeeper/quota<path>/zookeeper_limits`
 * defines a quota, and `zookeeper_stats` beside it contains the usage. Every server counts the usage itself, without transactions,
 * so the digest excludes these nodes. (Apache: Quotas, StatsTrack, DataTree.updateQuotaStat, setupQuota.)
 */
import { advance } from "../../base/progress.ts"
import { findText, nextBelow, pathTextAt } from "./reading.ts"
import * as Row from "./row.ts"
import { dataView, putData, type Tree, type Usage } from "./tree.ts"

const top = "/zookeeper/quota"
const quotas = `${top}/`
const limitsName = "/zookeeper_limits"
const statsName = "/zookeeper_stats"

/**
 * The path to which a quota node applies: `/a` for `/zookeeper/quota/a/zookeeper_limits`. Undefined if the node is not a quota node
 * with this name. The root and /zookeeper cannot have a quota.
 */
const quotaPath = (path: string, name: string): string | undefined => {
  if (!path.startsWith(quotas) || !path.endsWith(name)) return undefined
  const prefix = path.slice(top.length, -name.length)
  return prefix === "" || `${prefix}/`.startsWith("/zookeeper/") ? undefined : prefix
}

/** The maximum number of bytes that are read from `zookeeper_limits` or `zookeeper_stats`. */
const limitsBytesMax = 256

/** An entry of a quota node. ZooKeeper's own commands write a further `=` after one number. */
const entryPattern = /^[^=]+=([+-]?\d+)=*$/

const isEntry = (text: string): boolean => {
  const number = entryPattern.exec(text)?.[1]
  return number !== undefined && BigInt.asIntN(64, BigInt(number)) === BigInt(number)
}

/**
 * True for a quota node that has no path to limit, or whose data is not a list of `name=integer`. Apache's servers up to 3.9.6 can fail to apply such
 * a transaction, and then to restart. Data that is too long to be read counts too. (Apache: PrepRequestProcessor.validateQuotaData.)
 */
export const isMalformedQuota = (path: string, data: Uint8Array | null): boolean => {
  if (!path.startsWith(quotas) || !(path.endsWith(limitsName) || path.endsWith(statsName))) return false
  if (data === null || data.length > limitsBytesMax || path.lastIndexOf("/") === top.length) return true
  const entries = String.fromCharCode(...data).replace(/[,;]+$/, "")
  return entries !== "" && !entries.split(/[,;]+/).every(isEntry)
}

const bytesAt = (rows: Int32Array, row: number): number => Math.max(rows[row + Row.dataLength] as number, 0)

/** The usage of a node and its descendants. */
const usageAt = (tree: Tree, row: number): Usage => {
  const { rows } = tree.table
  const usage = { count: 0, bytes: 0 }
  for (let at = row; at !== Row.none; at = nextBelow(rows, row, at)) {
    advance(tree.progress)
    usage.count += 1
    usage.bytes += bytesAt(rows, at)
  }
  return usage
}

/** The usage of the node at a path and its descendants. */
const usageOf = (tree: Tree, path: string): Usage => {
  const row = findText(tree, path)
  return row === Row.none ? { count: 0, bytes: 0 } : usageAt(tree, row)
}

const usageText = ({ count, bytes }: Usage): string => `count=${count},bytes=${bytes}`

/** Writes the usage into `zookeeper_stats`, without changing the node's stat. */
const writeStats = (tree: Tree, prefix: string, usage: Usage): void => {
  const row = findText(tree, `${top}${prefix}${statsName}`)
  if (row === Row.none) return
  const text = Uint8Array.from(usageText(usage), (character) => character.charCodeAt(0))
  putData(tree, row, text, 0, text.length)
}

const startQuota = (tree: Tree, prefix: string): void => {
  const usage = usageOf(tree, prefix)
  if (!tree.quotas.has(prefix)) tree.quotaPathsLength += prefix.length
  tree.quotas.set(prefix, usage)
  writeStats(tree, prefix, usage)
}

const count = (tree: Tree, path: string, nodes: number, bytes: number): void => {
  for (const over of tree.quotas.keysAtOrAbove(path)) {
    const usage = tree.quotas.get(over) as Usage
    usage.count += nodes
    usage.bytes += bytes
    writeStats(tree, over, usage)
  }
}

/** Restores the counted usage in `zookeeper_stats` after a client has written to it. */
const restoreStats = (tree: Tree, path: string): void => {
  const prefix = quotaPath(path, statsName)
  const usage = prefix === undefined ? undefined : tree.quotas.get(prefix)
  if (prefix !== undefined && usage !== undefined) writeStats(tree, prefix, usage)
}

/** True if a change of the node can affect a quota. */
const affectsQuota = (tree: Tree, row: number): boolean => tree.quotas.size > 0 || tree.table.rows[row + Row.isOutsideDigest] === 1

/** Updates the usage after the creation of a node. */
export const countCreated = (tree: Tree, row: number): void => {
  if (!affectsQuota(tree, row)) return
  const path = pathTextAt(tree, row)
  count(tree, path, 1, bytesAt(tree.table.rows, row))
  const limited = quotaPath(path, limitsName)
  if (limited === undefined) restoreStats(tree, path)
  else startQuota(tree, limited)
}

/** Updates the usage after the length of a node's data has changed by `bytes`. */
export const countChanged = (tree: Tree, row: number, bytes: number): void => {
  if (!affectsQuota(tree, row)) return
  const path = pathTextAt(tree, row)
  count(tree, path, 0, bytes)
  restoreStats(tree, path)
}

/** Updates the usage before the deletion of a node without children. */
export const countDeleted = (tree: Tree, row: number): void => {
  if (!affectsQuota(tree, row)) return
  const path = pathTextAt(tree, row)
  count(tree, path, -1, -bytesAt(tree.table.rows, row))
  const limited = quotaPath(path, limitsName)
  if (limited !== undefined && tree.quotas.delete(limited)) tree.quotaPathsLength -= limited.length
}

/** The paths with a quota. */
function* limitedPaths(tree: Tree): Generator<string, void, undefined> {
  const { rows } = tree.table
  const first = findText(tree, top)
  for (let at = first; at !== Row.none; at = nextBelow(rows, first, at)) {
    const limited = quotaPath(pathTextAt(tree, at), limitsName)
    if (limited !== undefined) yield limited
  }
}

/** Counts the usage of all quotas from the beginning. */
export const countQuotas = (tree: Tree): void => {
  tree.quotas.clear()
  tree.quotaPathsLength = 0
  for (const path of limitedPaths(tree)) startQuota(tree, path)
}

/** A quota whose stored usage differs from the counted usage. */
export type WrongUsage = { readonly path: string; readonly stored: string; readonly counted: string }

/** Compares the usage in `zookeeper_stats` with the nodes. Must be called before `countQuotas`, which overwrites the stored usage. */
export const wrongUsages = (tree: Tree): readonly WrongUsage[] =>
  [...limitedPaths(tree)].flatMap((path) => {
    const row = findText(tree, `${top}${path}${statsName}`)
    const stored = row === Row.none ? "" : String.fromCharCode(...(dataView(tree, row) ?? []).slice(0, limitsBytesMax))
    const counted = usageText(usageOf(tree, path))
    return stored === "" || stored === counted ? [] : [{ path, stored, counted }]
  })

/** The hard limits in `zookeeper_limits`, which are enforced only with `enforceQuota=true`. -1 means no limit. */
export type HardLimits = { readonly count: number; readonly bytes: number }

/** The limits of a quota by their names in `zookeeper_limits`. The function returns -1 for a missing or unreadable limit. */
const limitsOf = (tree: Tree, prefix: string): ((name: string) => number) => {
  const row = findText(tree, `${top}${prefix}${limitsName}`)
  const text = row === Row.none ? "" : String.fromCharCode(...(dataView(tree, row) ?? []).slice(0, limitsBytesMax))
  return (name) => Number(new RegExp(`(?:^|[,;])${name}=\\+?(\\d+)`).exec(text)?.[1] ?? -1)
}

/** The hard limits of a quota. Unreadable limits are ignored. */
export const hardLimitsOf = (tree: Tree, prefix: string): HardLimits => {
  const limitNamed = limitsOf(tree, prefix)
  return { count: limitNamed("countHardLimit"), bytes: limitNamed("byteHardLimit") }
}

/** The first name of a path, such as `a` for `/a/b`. */
export const topNameOf = (path: string): string => path.split("/", 2)[1] ?? ""

/** Limits and usage of all quotas at and below a child of the root. */
export type QuotaTotals = { countLimit: number; bytesLimit: number; countUsage: number; bytesUsage: number }

/**
 * Adds up the readable quotas for each child of the root, by its name. A hard limit replaces the soft one. As in ZooKeeper, a missing limit counts as -1.
 * (Apache: QuotaMetricsUtils.)
 */
export const quotaTotals = (tree: Tree, mayRead: (path: string) => boolean): ReadonlyMap<string, QuotaTotals> => {
  const totals = new Map<string, QuotaTotals>()
  for (const [path, usage] of tree.quotas) {
    advance(tree.progress)
    const folders = path.split("/").map((_, at, names) => `${top}${names.slice(0, at + 1).join("/")}`)
    const nodes = [...folders, ...[limitsName, statsName].map((name) => `${top}${path}${name}`)]
    if (nodes.some((node) => findText(tree, node) !== Row.none && !mayRead(node))) continue
    const limitNamed = limitsOf(tree, path)
    const limit = (hard: string, soft: string): number => (limitNamed(hard) === -1 ? limitNamed(soft) : limitNamed(hard))
    const name = topNameOf(path)
    const total = totals.get(name) ?? { countLimit: 0, bytesLimit: 0, countUsage: 0, bytesUsage: 0 }
    total.countLimit += limit("countHardLimit", "count")
    total.bytesLimit += limit("byteHardLimit", "bytes")
    total.countUsage += usage.count
    total.bytesUsage += usage.bytes
    totals.set(name, total)
  }
  return totals
}
