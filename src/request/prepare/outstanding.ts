/**
 * The state of nodes after all transactions that are proposed but not applied yet. New requests are checked against this state,
 * not against the tree. (Apache: ZooKeeperServer.outstandingChanges, outstandingChangesForPath.)
 */
import { PathMap } from "../../base/path-map.ts"
import { advance, type Progress } from "../../base/progress.ts"
import { digestAt, digestOfNode, type NodeState, stateAt } from "../../store/tree/node-state.ts"
import { findText, ownerlessPathsOf, pathTextAt } from "../../store/tree/reading.ts"
import { kind } from "../../store/tree/owner.ts"
import * as Row from "../../store/tree/row.ts"
import { bytesIn } from "./path.ts"
import type { Tree, Usage } from "../../store/tree/tree.ts"
import { nodeBytes } from "../../store/tree/limits.ts"

/** The state of a node after an outstanding transaction; undefined if the transaction deletes it. */
type Change = {
  readonly path: string
  readonly node: NodeState | undefined
  readonly zxidHigh: number
  readonly zxidLow: number
  /** The memory by which the change enlarges the tree, in bytes. */
  readonly growthBytes: number
}

/** A change, the previous outstanding change of the same node, and the state of the node before the change. */
type Replaced = { readonly change: Change; readonly last: Change | undefined; readonly before: NodeState | undefined }

/** The changes of all outstanding transactions. */
export type Outstanding = {
  /** The last change of each node. */
  readonly latest: Map<string, Change>
  /** All changes in order. The first `done` of them are applied. */
  changes: Change[]
  done: number
  /** The sum for the changes that are not applied. */
  growthBytes: number
  /** The paths of the ephemeral nodes in `latest`, by session. */
  readonly ephemerals: Map<bigint, Set<string>>
  /**
   * The sessions that outstanding transactions close, in their order. Their nodes in the tree count as deleted unless `latest` has the path,
   * because a change for each of a million nodes would take seconds.
   */
  readonly closed: Map<bigint, Pick<Change, "zxidHigh" | "zxidLow">>
  /** The total size of the paths in a session's closeSession transaction, for sessions where it was computed. */
  readonly closingBytes: Map<bigint, number>
  /** The usage of a quota after all outstanding changes, for quotas where it was computed. */
  readonly usages: PathMap<Usage>
  /** The changes that the running call of `attempt` has recorded, so that they can be undone. Null if no call is running. */
  replaced: Replaced[] | null
  /** The digest of the tree after all outstanding transactions: a signed high half and an unsigned low half. */
  digestHigh: number
  digestLow: number
}

/** No outstanding changes. */
export const nothingOutstanding = (): Outstanding => ({
  latest: new Map(),
  changes: [],
  done: 0,
  growthBytes: 0,
  ephemerals: new Map(),
  closed: new Map(),
  closingBytes: new Map(),
  usages: new PathMap(),
  replaced: null,
  digestHigh: 0,
  digestLow: 0,
})

/** True for an ephemeral node, but not for an ownerless one, which session 0 has created. */
export const isEphemeral = (node: NodeState): boolean => node.kind === kind.ephemeral

const ownerOf = ({ ownerHigh, ownerLow }: NodeState): bigint => (BigInt(ownerHigh) << 32n) | BigInt(ownerLow >>> 0)

const removeEphemeral = ({ ephemerals }: Outstanding, node: NodeState): void => {
  const session = ownerOf(node)
  const paths = ephemerals.get(session)
  paths?.delete(node.path)
  if (paths?.size === 0) ephemerals.delete(session)
}

const addEphemeral = ({ ephemerals }: Outstanding, node: NodeState): void => {
  const session = ownerOf(node)
  const paths = ephemerals.get(session)
  if (paths === undefined) ephemerals.set(session, new Set([node.path]))
  else paths.add(node.path)
}

/** Replaces or removes the last change of a node. */
const replace = (outstanding: Outstanding, path: string, before: Change | undefined, change: Change | undefined): void => {
  if (before?.node !== undefined && isEphemeral(before.node)) removeEphemeral(outstanding, before.node)
  if (change === undefined) outstanding.latest.delete(path)
  else outstanding.latest.set(path, change)
  if (change?.node !== undefined && isEphemeral(change.node)) addEphemeral(outstanding, change.node)
}

/** The state of a node after all outstanding changes; undefined if it does not exist. The path of the root is "/". */
export const nodeAhead = ({ latest, closed }: Outstanding, tree: Tree, path: string): NodeState | undefined => {
  const change = latest.size === 0 ? undefined : latest.get(path)
  if (change !== undefined) return change.node
  const node = stateAt(tree, path)
  return closed.size > 0 && node !== undefined && isEphemeral(node) && closed.has(ownerOf(node)) ? undefined : node
}

/** Visits the rows of a session's ephemeral nodes in the tree whose paths are not in `latest`. */
const forEachUntouched = ({ latest }: Outstanding, tree: Tree, session: bigint, visit: (row: number) => void): void => {
  const owned = tree.ephemerals.get(session)
  if (owned === undefined) return
  // The conversion between paths and rows is slow, so the smaller side is converted.
  const touched = latest.size < owned.size ? new Set(Array.from(latest.keys(), (path) => findText(tree, path))) : undefined
  for (const row of owned) {
    advance(tree.progress)
    if (!(touched?.has(row) ?? latest.has(pathTextAt(tree, row)))) visit(row)
  }
}

/** The sorted paths of a session's ephemeral nodes after all outstanding changes. */
export const ephemeralsAhead = (outstanding: Outstanding, tree: Tree, session: bigint): readonly string[] => {
  const paths = [...(outstanding.ephemerals.get(session) ?? [])]
  if (!outstanding.closed.has(session)) forEachUntouched(outstanding, tree, session, (row) => paths.push(pathTextAt(tree, row)))
  return paths.sort((one, other) => {
    advance(tree.progress)
    return one < other ? -1 : 1
  })
}

/** The paths of the ownerless nodes (ephemeral nodes that session 0 has created) that have neither children nor an outstanding change. */
export const ownerlessAhead = ({ latest }: Outstanding, tree: Tree): readonly string[] =>
  ownerlessPathsOf(tree).filter((path) => !latest.has(path))

/** The size of a path in a closeSession transaction: its length field and its bytes. */
export const closingPathBytes = (path: string): number => 4 + bytesIn(path)

/** The total size of the paths in a session's closeSession transaction, after all outstanding changes. */
export const closingBytesAhead = (outstanding: Outstanding, tree: Tree, session: bigint): number => {
  const known = outstanding.closingBytes.get(session)
  if (known !== undefined) return known
  const bytes = ephemeralsAhead(outstanding, tree, session).reduce((sum, path) => sum + closingPathBytes(path), 0)
  outstanding.closingBytes.set(session, bytes)
  return bytes
}

/** Updates the size of the session's closeSession transaction for a new or deleted ephemeral node. */
const updateClosingBytes = ({ closingBytes }: Outstanding, before: NodeState | undefined, after: NodeState | undefined): void => {
  const node = after ?? before
  if (closingBytes.size === 0 || node === undefined || (before !== undefined && after !== undefined) || !isEphemeral(node)) return
  const session = ownerOf(node)
  const known = closingBytes.get(session)
  if (known !== undefined) closingBytes.set(session, known + (after === undefined ? -1 : 1) * closingPathBytes(node.path))
}

const addUsage = (usage: Usage, before: NodeState | undefined, after: NodeState | undefined): void => {
  usage.count += (after === undefined ? 0 : 1) - (before === undefined ? 0 : 1)
  usage.bytes += (after?.dataLength ?? 0) - (before?.dataLength ?? 0)
}

/** The usage of a quota after all outstanding changes. It is kept up to date, or each operation of a multi would read all earlier ones. */
export const usageAhead = (outstanding: Outstanding, tree: Tree, prefix: string): Usage => {
  const { latest, closed, usages } = outstanding
  const known = usages.get(prefix)
  if (known !== undefined) return known
  // A full cache that lacks this quota must contain deleted ones, so it is cleared.
  if (usages.size >= tree.quotas.size) usages.clear()
  const usage = { count: 0, bytes: 0, ...tree.quotas.get(prefix) }
  const add = (path: string, node: NodeState | undefined): void => {
    advance(tree.progress)
    if (path === prefix || path.startsWith(`${prefix}/`)) addUsage(usage, stateAt(tree, path), node)
  }
  for (const { path, node } of latest.values()) add(path, node)
  for (const session of closed.keys()) forEachUntouched(outstanding, tree, session, (row) => add(pathTextAt(tree, row), undefined))
  usages.set(prefix, usage)
  return usage
}

const updateUsages = ({ usages }: Outstanding, path: string, before: NodeState | undefined, after: NodeState | undefined): void => {
  if (usages.size > 0) for (const prefix of usages.keysAtOrAbove(path)) addUsage(usages.get(prefix) as Usage, before, after)
}

const carry = 2 ** 32

const addDigest = (outstanding: Outstanding, difference: number): void => {
  const low = outstanding.digestLow + difference
  const over = low < 0 ? -1 : low >= carry ? 1 : 0
  outstanding.digestLow = low - over * carry
  outstanding.digestHigh = (outstanding.digestHigh + over) | 0
}

/** Called before each transaction. If there are no outstanding changes, copies the digest of the tree, and forgets the usages. */
export const beginChanges = (outstanding: Outstanding, tree: Tree): void => {
  if (outstanding.changes.length > outstanding.done) return
  if (outstanding.usages.size > 0) outstanding.usages.clear()
  outstanding.digestHigh = tree.digestHigh
  outstanding.digestLow = tree.digestLow
}

const memoryOf = (node: NodeState | undefined): number => (node === undefined ? 0 : nodeBytes + node.path.length + node.dataLength)

/** Records that a transaction changes a node from `before` to `after`. Undefined means that the node does not exist. */
export const recordChange = (
  outstanding: Outstanding,
  before: NodeState | undefined,
  after: NodeState | undefined,
  zxidHigh: number,
  zxidLow: number,
): void => {
  const path = (after ?? before)?.path ?? "/"
  const made = { path, node: after, zxidHigh, zxidLow, growthBytes: memoryOf(after) - memoryOf(before) }
  outstanding.growthBytes += made.growthBytes
  addDigest(outstanding, (after === undefined ? 0 : digestOfNode(after)) - (before === undefined ? 0 : digestOfNode(before)))
  const last = outstanding.latest.get(path)
  outstanding.replaced?.push({ change: made, last, before })
  updateClosingBytes(outstanding, before, after)
  updateUsages(outstanding, path, before, after)
  replace(outstanding, path, last, made)
  outstanding.changes.push(made)
}

/**
 * Records the deletion of a session's ephemeral nodes that have no outstanding changes. Returns their number by the row of their parent,
 * whose change the caller must record.
 */
export const removeUntouched = (
  outstanding: Outstanding,
  tree: Tree,
  session: bigint,
  zxidHigh: number,
  zxidLow: number,
): ReadonlyMap<number, number> => {
  const lost = new Map<number, number>()
  if (outstanding.closed.has(session)) return lost
  outstanding.closed.set(session, { zxidHigh, zxidLow })
  forEachUntouched(outstanding, tree, session, (row) => {
    addDigest(outstanding, -digestAt(tree, row))
    if (outstanding.usages.size > 0) {
      const path = pathTextAt(tree, row)
      updateUsages(outstanding, path, stateAt(tree, path), undefined)
    }
    const parent = tree.table.rows[row + Row.parent] as number
    lost.set(parent, (lost.get(parent) ?? 0) + 1)
  })
  return lost
}

/** Records several changes of one transaction. If `make` returns false, all of them are undone. */
export const attempt = (outstanding: Outstanding, make: () => boolean): void => {
  const { digestHigh, digestLow } = outstanding
  const replaced: Replaced[] = []
  outstanding.replaced = replaced
  const isDone = make()
  outstanding.replaced = null
  if (isDone) return
  for (const { change: made, last, before } of replaced.reverse()) {
    replace(outstanding, made.path, made, last)
    outstanding.growthBytes -= made.growthBytes
    updateClosingBytes(outstanding, made.node, before)
    updateUsages(outstanding, made.path, made.node, before)
  }
  outstanding.changes.length -= replaced.length
  outstanding.digestHigh = digestHigh
  outstanding.digestLow = digestLow
}

/** Takes the place of an applied change, whose path and access control list can need megabytes. */
const applied: Change = { path: "", node: undefined, zxidHigh: 0, zxidLow: 0, growthBytes: 0 }

const isAfter = (one: Pick<Change, "zxidHigh" | "zxidLow">, zxidHigh: number, zxidLow: number): boolean =>
  one.zxidHigh > zxidHigh || (one.zxidHigh === zxidHigh && one.zxidLow >>> 0 > zxidLow >>> 0)

/** Removes the changes of transactions up to this zxid, which are now applied to the tree. Compacts the list after `appliedMax` of them. */
export const removeApplied = (
  outstanding: Outstanding,
  zxidHigh: number,
  zxidLow: number,
  appliedMax: number,
  progress: Progress,
): void => {
  const { changes, latest, closed } = outstanding
  if (closed.size > 0)
    for (const [session, end] of closed) {
      if (isAfter(end, zxidHigh, zxidLow)) break
      closed.delete(session)
    }
  while (outstanding.done < changes.length) {
    const oldest = changes[outstanding.done] as Change
    if (isAfter(oldest, zxidHigh, zxidLow)) break
    advance(progress)
    if (latest.get(oldest.path) === oldest) replace(outstanding, oldest.path, oldest, undefined)
    changes[outstanding.done] = applied
    outstanding.done += 1
    outstanding.growthBytes -= oldest.growthBytes
  }
  if (outstanding.done === changes.length) changes.length = 0
  else if (outstanding.done >= appliedMax) outstanding.changes = changes.slice(outstanding.done)
  else return
  outstanding.done = 0
}
