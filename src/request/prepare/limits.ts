/**
 * Refuses requests that exceed a limit: the memory of the tree, or an enforced quota. The limits of memory refuse no request that frees
 * memory.
 */
import { writeAcl } from "../../store/tree/acl.ts"
import { indexOf, type ParsedAcl, usersAt } from "../../store/tree/acl-cache.ts"
import { heapExceeds, nodeBytes, nodesExceed } from "../../store/tree/limits.ts"
import { heapRefusal, type Need, treeRefusal } from "../../store/tree/pool.ts"
import { hardLimitsOf, topNameOf } from "../../store/tree/quota.ts"
import { findText } from "../../store/tree/reading.ts"
import * as Row from "../../store/tree/row.ts"
import { clear, writerOf } from "../../wire/jute-writer.ts"
import type { Draft } from "./draft.ts"
import { usageAhead } from "./outstanding.ts"

const allPermissions = 31

const scratch = writerOf()

/** True for the list that gives all permissions to every client. Its memory is not counted, because most nodes have it. */
const isOpen = ({ list, worldPerms }: ParsedAcl): boolean => list?.length === 1 && worldPerms === allPermissions

const isSame = ({ list: one }: ParsedAcl, { list: other }: ParsedAcl): boolean =>
  one === other ||
  (one?.length === other?.length &&
    one?.every(({ perms, scheme, id }, at) => perms === other?.[at]?.perms && scheme === other[at].scheme && id === other[at].id) === true)

/** The number of nodes that have the list `acl` after all outstanding changes. Also writes the encoding of this list to `scratch`. */
const usersAhead = ({ tree, outstanding }: Draft, acl: ParsedAcl): number => {
  clear(scratch)
  writeAcl(scratch, acl.list)
  const index = indexOf(tree.acls, scratch.bytes, 0, scratch.at)
  let users = usersAt(tree.acls, index)
  for (const { path, node } of outstanding.latest.values()) {
    const row = findText(tree, path)
    if (row !== Row.none && tree.table.rows[row + Row.acl] === index) users -= 1
    if (node !== undefined && isSame(node.acl, acl)) users += 1
  }
  return users
}

/** True if an outstanding change leaves a node with the list. The newest changes come first, because a multi mostly repeats one list. */
const isInChange = ({ outstanding: { changes, latest } }: Draft, acl: ParsedAcl): boolean =>
  changes.findLastIndex((change) => change.node !== undefined && isSame(change.node.acl, acl) && latest.get(change.path) === change) !== -1

/** The encoded size of a list, in bytes, if no node has it yet; otherwise 0. */
const newBytes = (draft: Draft, acl: ParsedAcl): number =>
  !isOpen(acl) && !isInChange(draft, acl) && usersAhead(draft, acl) === 0 ? scratch.at : 0

/**
 * The encoded size of a list, in bytes, if only one node has it; otherwise 0. The memory of such a list is freed when this node gets
 * another list.
 */
const freedBytes = (draft: Draft, acl: ParsedAcl): number =>
  acl.list !== null && !isOpen(acl) && usersAhead(draft, acl) === 1 ? scratch.at : 0

/** The additional memory that a request needs. */
type Growth = {
  readonly nodes: number
  /** The length of paths and data, in bytes. */
  readonly bytes: number
  /** An access control list, which needs memory if no node has it yet. */
  readonly acl?: ParsedAcl
  /** The access control list that `acl` replaces. */
  readonly replaced?: ParsedAcl
  readonly need?: Need
  /** The expected size of the list of the new node and its siblings. */
  readonly siblingBytes?: number
}

/** The reason why the tree cannot grow by these nodes, and by `bytes` of content; undefined if it can. */
const growthRefusal = ({ tree, settings, outstanding }: Draft, growth: Growth, bytes: number): string | undefined => {
  const { limits, pool } = settings
  const { nodes, need = "growth", siblingBytes = 0 } = growth
  const allBytes = nodes * nodeBytes + bytes + outstanding.growthBytes
  const why = nodesExceed(tree, limits, nodes, bytes) ?? treeRefusal(pool, need, allBytes)
  // Nobody can delete a queue that cannot be listed.
  const listBytes = Math.min(siblingBytes, tree.bytes) - pool.reserveBytes / 2
  if (why !== undefined || listBytes <= 0) return why
  const withList = treeRefusal(pool, need, allBytes + listBytes)
  return withList && `a node would have more children than the free memory can list, and ${withList}`
}

/** True if a request would exceed the limits for nodes and their content. Logs the reason. */
export const exceedsNodeLimits = (draft: Draft, growth: Growth): boolean => {
  const { nodes, bytes, acl, replaced } = growth
  const { settings, writer, from } = draft
  // The transaction is longer than the list in it. So if there is enough memory for a list as long as the transaction, the list need not be
  // looked up.
  const listBytesMax = acl === undefined ? 0 : writer.at - from
  if (growthRefusal(draft, growth, bytes + listBytesMax) === undefined) return false
  const added = acl === undefined ? 0 : newBytes(draft, acl)
  const total = bytes + added - (replaced === undefined ? 0 : freedBytes(draft, replaced))
  const why = nodes + total <= 0 ? undefined : growthRefusal(draft, growth, total)
  if (why !== undefined) settings.refused(why)
  return why !== undefined
}

const quotas = "/zookeeper/quota/"

/**
 * True if a new access control list or quota would exceed the limits of the tree. Logs the reason. `replaced` is the previous list of an
 * existing node.
 */
export const exceedsHeapLimits = (draft: Draft, path: string, acl: ParsedAcl, replaced?: ParsedAcl): boolean => {
  const { tree, settings } = draft
  const why = heapExceeds(tree, settings.limits) ?? heapRefusal(settings.pool, "growth")
  if (why === undefined) return false
  const isQuota = replaced === undefined && path.startsWith(quotas)
  if (!isQuota && (newBytes(draft, acl) === 0 || (replaced !== undefined && freedBytes(draft, replaced) > 0))) return false
  settings.refused(why)
  return true
}

/**
 * True if `count` more nodes or `bytes` more bytes of data at `path` would exceed a hard limit of the closest quota. This is the quota of
 * `path` itself, or of its closest ancestor that has a quota. Counts outstanding changes too, so that many simultaneous requests cannot
 * exceed the limits. (Apache: ZooKeeperServer.checkQuota.)
 */
export const exceedsQuota = (
  { settings, tree, outstanding, quotaErrors, session }: Draft,
  path: string,
  count: number,
  bytes: number,
): boolean => {
  // Session 0 restores a backup, which can exceed a quota that was set or lowered after its nodes were written.
  if (!settings.enforceQuota || tree.quotas.size === 0 || session === 0n) return false
  const [over] = tree.quotas.keysAtOrAbove(path)
  if (over === undefined) return false
  const limits = hardLimitsOf(tree, over)
  const isLimited = (count !== 0 && limits.count !== -1) || (bytes !== 0 && limits.bytes !== -1)
  if (!isLimited) return false
  const used = usageAhead(outstanding, tree, over)
  const isExceeded =
    (count !== 0 && limits.count !== -1 && used.count + count > limits.count) ||
    (bytes !== 0 && limits.bytes !== -1 && used.bytes + bytes > limits.bytes)
  if (isExceeded) quotaErrors.set(topNameOf(path), (quotaErrors.get(topNameOf(path)) ?? 0) + 1)
  return isExceeded
}
