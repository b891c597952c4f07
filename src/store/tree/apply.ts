/**
 * Applies transactions to the tree, directly from their bytes, and reports their changes. A running server and the replay of a log use the
 * same function. During a replay, the tree can already contain a transaction in whole or in part. (Apache: DataTree.processTxn,
 * ZKDatabase.processTxn.)
 *
 * A replay can apply transactions to a snapshot that already contains later changes. This is safe, because these rules make the result
 * exact:
 *
 * 1. A transaction contains results, such as new versions and the names of deleted ephemeral nodes, and never an instruction to compute them.
 *    The exception is a closeSession without these names; see `hasUnlistedDeletions`.
 * 2. It sets the version and times of its node, even to lower values. Later transactions set them again.
 * 3. The cversion and pzxid of a parent never decrease. A deletion raises pzxid even if the child is already gone, because the stored parent may be
 *    older than the deletion.
 * 4. Apart from rule 3, a transaction whose node or parent does not exist has no effect, because a later one has deleted that node.
 * 5. If a deleted node has children, they are deleted as well. Later transactions have created them, and will be replayed.
 * 6. The last zxid changes only after the complete transaction. A failed multi changes nothing.
 *
 * (Apache: DataTree.createNode, deleteNode, setData, setACL. Replayed deletions there leave children without a parent.)
 */
import { intAt } from "../../base/int-bytes.ts"
import { advance, itemsFor } from "../../base/progress.ts"
import type { Zxid } from "../../base/zxid.ts"
import * as Jute from "../../wire/jute.ts"
import { clear, writeBytes, writeInt, type Writer, writerOf } from "../../wire/jute-writer.ts"
import * as Acl from "./acl-cache.ts"
import { chunkAt, isCompacting, needsCompaction, none, offsetOf } from "./byte-heap.ts"
import { crcBegin, crcOfBytes } from "./crc32.ts"
import { find } from "./node-table.ts"
import { containerHigh, type Kind, kind, setKind, ttlOwnerHigh } from "./owner.ts"
import { countChanged, countCreated, countDeleted, countQuotas } from "./quota.ts"
import { parsedAclAt, pathText, writeStatAt } from "./reading.ts"
import * as Row from "./row.ts"
import { exemptXid, readTxnKey, useKey } from "./session-key.ts"
import { addNode, beforeChange, moveBlock, parentEnd, putData, removeNode, rowAt, type Tree, updateDigest } from "./tree.ts"
import { digestVersion, txnType } from "./txn.ts"
import { type Body, emptyBody, emptyLayout, type Layout, locate, locateSub } from "./txn-layout.ts"

/**
 * The result of comparing the digest in a transaction with the tree's. `absent`: the transaction has no digest, or one of another
 * version. `awaited`: the tree comes from a snapshot that was written while transactions were applied, and the snapshot's digest can be
 * compared only after a later transaction.
 */
type DigestVerdict = "matches" | "differs" | "absent" | "awaited"

/** A change of a node that can fire watches. It has the permissions of that moment, because the node may be gone after the transaction. */
export type Change = {
  type: "created" | "deleted" | "dataChanged"
  /** The path is `bytes.subarray(pathFrom, pathTo)`. The array is that of the transaction, or one that only has paths and never changes. */
  bytes: Uint8Array
  pathFrom: number
  pathTo: number
  /**
   * The end of the last path. Consecutive deletions with equal permissions share one change, because a session can have a million nodes.
   * Their paths follow each other in `bytes`, each after its length.
   */
  pathsTo: number
  acl: Acl.ParsedAcl
  /** Undefined for a change of the data, which does not concern the parent. */
  parentAcl: Acl.ParsedAcl | undefined
}

const lengthBytes = 4

/** Visits the offsets of each path of a change in its `bytes`. */
export const forEachPath = ({ bytes, pathFrom, pathTo, pathsTo }: Change, visit: (from: number, to: number) => void): void => {
  visit(pathFrom, pathTo)
  for (let to = pathTo; to < pathsTo;) {
    const from = to + lengthBytes
    to = from + intAt(bytes, to)
    visit(from, to)
  }
}

/** The text of such a path. */
export const pathIn = ({ bytes }: Change, from: number, to: number): string => pathText(bytes.subarray(from, to))

/**
 * An applied transaction and its effects. A caller that applies many transactions gives the same object to each call of `apply`, so that no
 * memory is allocated. The content is valid until the next such call.
 */
export type Applied = {
  readonly _tag: "Applied"
  /** The bytes to which the offsets in `txn` refer. */
  bytes: Uint8Array
  readonly txn: Layout
  /**
   * 0, or a KeeperException code if the transaction failed. For a multi, this is the code of the first part that failed. NONODE and
   * NODEEXISTS are normal during a replay, because the snapshot can already contain later changes. On a running server they mean that the
   * tree differs from the leader's, unless the transaction itself contains this error.
   */
  error: number
  digest: DigestVerdict
  /** The node that the transaction has created, or whose data or access control list it has set; else `none`. Not for a multi. */
  row: number
  /** False if the next three fields stay empty. A replay has no clients, and saves the time to fill them. */
  readonly listsChanges: boolean
  /** The changes in their order. Only the first `changeCount` belong to this transaction; the others wait for reuse. */
  readonly changes: Change[]
  changeCount: number
  /**
   * For a multi: a stat for each part that has created a node or set its data, in the format of replies. The tree no longer has them if a
   * later part has changed the node again.
   */
  readonly partStats: Writer
}

const noBytes = new Uint8Array(0)

/** A result that `apply` can fill. */
export const emptyApplied = ({ listsChanges } = { listsChanges: true }): Applied => ({
  _tag: "Applied",
  bytes: noBytes,
  txn: emptyLayout(),
  error: 0,
  digest: "absent",
  row: Row.none,
  listsChanges,
  changes: [],
  changeCount: 0,
  partStats: writerOf(0),
})

const forgetChanges = (applied: Applied, reusedChangesMax: number): void => {
  // These changes can keep the paths of a million nodes in memory.
  if (applied.txn.body.type === txnType.closeSession) applied.changes.length = 0
  else if (applied.changeCount > reusedChangesMax) applied.changes.length = reusedChangesMax
  applied.changeCount = 0
  applied.row = Row.none
  clear(applied.partStats)
}

/** Lists a change: after a creation or a change of the data, and before a deletion. */
const listChange = (
  tree: Tree,
  applied: Applied,
  type: Change["type"],
  row: number,
  bytes: Uint8Array,
  pathFrom: number,
  pathTo: number,
): void => {
  if (!applied.listsChanges) return
  if (type !== "deleted" && applied.txn.body.type === txnType.multi) writeStatAt(applied.partStats, tree, row)
  const acl = parsedAclAt(tree, row)
  const parentAcl = type === "dataChanged" ? undefined : parsedAclAt(tree, tree.table.rows[row + Row.parent] as number)
  if (applied.changeCount > 0 && applied.txn.body.type === txnType.closeSession) {
    const last = applied.changes[applied.changeCount - 1] as Change
    if (last.bytes === bytes && last.pathsTo + lengthBytes === pathFrom && last.acl === acl && last.parentAcl === parentAcl) {
      last.pathsTo = pathTo
      return
    }
  }
  const change = (applied.changes[applied.changeCount] ??= { type, bytes, pathFrom, pathTo, pathsTo: pathTo, acl, parentAcl })
  applied.changeCount += 1
  change.type = type
  change.bytes = bytes
  change.pathFrom = pathFrom
  change.pathTo = pathTo
  change.pathsTo = pathTo
  change.acl = acl
  change.parentAcl = parentAcl
}

/** Results of a transaction (KeeperException.Code). */
export const errorCode = { ok: 0, noNode: -101, nodeExists: -110 } as const

/** True if the zxid at index `at` is below the given one. */
const precedes = (rows: Int32Array, at: number, high: number, low: number): boolean => {
  const there = rows[at] as number
  return there < high || (there === high && (rows[at + 1] as number) >>> 0 < low >>> 0)
}

const put = (rows: Int32Array, at: number, high: number, low: number): void => {
  rows[at] = high
  rows[at + 1] = low
}

/** True if this transaction created the node. Otherwise another transaction has created a node with the same path. */
const isCreatedBy = (rows: Int32Array, row: number, { zxidHigh, zxidLow }: Layout): boolean =>
  rows[row + Row.czxid] === zxidHigh && rows[row + Row.czxid + 1] === zxidLow

/**
 * Updates the cversion and pzxid of a node after one of its children was created. cversion never decreases. If `parentCVersion` is -1,
 * cversion increases by 1. (Apache: setCversionPzxid.)
 */
const raiseParent = (tree: Tree, parent: number, parentCVersion: number, { zxidHigh, zxidLow }: Layout): void => {
  const { rows } = tree.table
  const now = rows[parent + Row.cversion] as number
  const next = parentCVersion === -1 ? (now + 1) | 0 : parentCVersion
  if (next <= now) return
  beforeChange(tree, parent)
  rows[parent + Row.cversion] = next
  put(rows, parent + Row.pzxid, zxidHigh, zxidLow)
  updateDigest(tree, parent)
}

/** Sets the ephemeralOwner of a new node. */
const putOwner = (rows: Int32Array, row: number, body: Body, layout: Layout): void => {
  if (body.type === txnType.createContainer) put(rows, row + Row.owner, containerHigh, 0)
  else if (body.type === txnType.createTTL) put(rows, row + Row.owner, ttlOwnerHigh(body.ttlHigh), body.ttlLow)
  else if (body.ephemeral) put(rows, row + Row.owner, layout.clientHigh, layout.clientLow)
}

const kindIn = ({ type, ephemeral }: Body, { clientHigh, clientLow }: Layout): Kind => {
  if (type === txnType.createContainer) return kind.container
  if (type === txnType.createTTL) return kind.timed
  if (!ephemeral) return kind.persistent
  return clientHigh === 0 && clientLow === 0 ? kind.ownerless : kind.ephemeral
}

/**
 * Creates a node.
 *
 * If the node exists, it comes from a snapshot that was still being written after this transaction. Two corrections can then be needed. The
 * snapshot can lack the definition of the node's access control list (ZOOKEEPER-4846). And the stat of the parent can be older than the
 * node, if the snapshot did not store the parent's stat and the list of its children at the same moment. ZooKeeper 3.8 corrects the parent
 * only after transactions of the type `create`, not after the other types that create a node.
 */
const create = (tree: Tree, body: Body, applied: Applied): number => {
  const { bytes, txn: layout } = applied
  const { pathFrom, pathTo } = body
  const nameFrom = parentEnd(bytes, pathFrom, pathTo)
  const parentCrc = crcOfBytes(crcBegin, bytes, pathFrom, nameFrom)
  const parent = nameFrom === pathFrom ? tree.root : find(tree.table, tree.heap, parentCrc, bytes, pathFrom, nameFrom)
  if (parent === Row.none) return errorCode.noNode
  const pathCrc = crcOfBytes(parentCrc, bytes, nameFrom, pathTo)
  const existing = pathTo - pathFrom === 1 ? tree.root : find(tree.table, tree.heap, pathCrc, bytes, pathFrom, pathTo)
  raiseParent(tree, parent, body.parentCVersion, layout)
  if (existing !== Row.none) {
    beforeChange(tree, existing)
    const before = tree.table.rows[existing + Row.acl] as number
    tree.table.rows[existing + Row.acl] = Acl.use(tree.acls, bytes, body.aclFrom, body.aclTo)
    Acl.drop(tree.acls, before)
    // Only the transaction contains the exact kind of the node. Snapshots store some kinds in the same way.
    if (isCreatedBy(tree.table.rows, existing, layout)) setKind(tree, existing, kindIn(body, layout))
    applied.row = existing
    return errorCode.nodeExists
  }
  const acl = Acl.use(tree.acls, bytes, body.aclFrom, body.aclTo)
  const row = addNode(tree, parent, bytes, pathFrom, pathTo, pathCrc, acl, body.dataFrom < 0 ? 0 : body.dataTo - body.dataFrom)
  const { rows } = tree.table
  const { zxidHigh, zxidLow, timeHigh, timeLow } = layout
  put(rows, row + Row.czxid, zxidHigh, zxidLow)
  put(rows, row + Row.mzxid, zxidHigh, zxidLow)
  put(rows, row + Row.pzxid, zxidHigh, zxidLow)
  put(rows, row + Row.ctime, timeHigh, timeLow)
  put(rows, row + Row.mtime, timeHigh, timeLow)
  putOwner(rows, row, body, layout)
  setKind(tree, row, kindIn(body, layout))
  putData(tree, row, bytes, body.dataFrom, body.dataTo)
  updateDigest(tree, row)
  countCreated(tree, row)
  applied.row = row
  listChange(tree, applied, "created", row, bytes, pathFrom, pathTo)
  return errorCode.ok
}

/** Updates the pzxid of a node for the deletion of a child. */
const raisePzxid = (tree: Tree, parent: number, { zxidHigh, zxidLow }: Layout): void => {
  const { rows } = tree.table
  if (precedes(rows, parent + Row.pzxid, zxidHigh, zxidLow)) {
    beforeChange(tree, parent)
    put(rows, parent + Row.pzxid, zxidHigh, zxidLow)
    updateDigest(tree, parent)
  }
}

/** Deletes the node in a row, which has this path. */
const removeAt = (tree: Tree, row: number, bytes: Uint8Array, pathFrom: number, pathTo: number, applied: Applied): void => {
  beforeChange(tree, row)
  listChange(tree, applied, "deleted", row, bytes, pathFrom, pathTo)
  const isLeaf = tree.table.rows[row + Row.childCount] === 0
  if (isLeaf) countDeleted(tree, row)
  removeNode(tree, row)
  // A node with children is deleted only during the replay after a snapshot that was written while transactions were applied.
  if (!isLeaf) countQuotas(tree)
}

/**
 * Deletes a node. Updates the parent even if the node does not exist: a snapshot can lack the deleted node, and still contain the parent's
 * stat from before the deletion.
 */
const remove = (tree: Tree, bytes: Uint8Array, pathFrom: number, pathTo: number, applied: Applied): number => {
  const parent = rowAt(tree, bytes, pathFrom, parentEnd(bytes, pathFrom, pathTo))
  if (parent === Row.none) return errorCode.noNode
  raisePzxid(tree, parent, applied.txn)
  const row = rowAt(tree, bytes, pathFrom, pathTo)
  if (row === Row.none) return errorCode.noNode
  removeAt(tree, row, bytes, pathFrom, pathTo, applied)
  return errorCode.ok
}

/** Sets a node's data, version and modification time. */
const setData = (tree: Tree, body: Body, applied: Applied): number => {
  const { bytes, txn: layout } = applied
  const row = rowAt(tree, bytes, body.pathFrom, body.pathTo)
  if (row === Row.none) return errorCode.noNode
  const { rows } = tree.table
  const { bytes: before } = tree
  putData(tree, row, bytes, body.dataFrom, body.dataTo)
  const { bytes: after } = tree
  rows[row + Row.version] = body.version
  put(rows, row + Row.mzxid, layout.zxidHigh, layout.zxidLow)
  put(rows, row + Row.mtime, layout.timeHigh, layout.timeLow)
  updateDigest(tree, row)
  countChanged(tree, row, after - before)
  applied.row = row
  listChange(tree, applied, "dataChanged", row, bytes, body.pathFrom, body.pathTo)
  return errorCode.ok
}

/**
 * Sets a node's access control list and its version. The old list is released before the new one is added, as in ZooKeeper. If the new list
 * is equal to the old one, and no other node uses this list, the list therefore gets a new id.
 */
const setAcl = (tree: Tree, body: Body, applied: Applied): number => {
  const { bytes } = applied
  const row = rowAt(tree, bytes, body.pathFrom, body.pathTo)
  if (row === Row.none) return errorCode.noNode
  beforeChange(tree, row)
  const { rows } = tree.table
  Acl.drop(tree.acls, rows[row + Row.acl] as number)
  rows[row + Row.acl] = Acl.use(tree.acls, bytes, body.aclFrom, body.aclTo)
  rows[row + Row.aversion] = body.version
  updateDigest(tree, row)
  applied.row = row
  return errorCode.ok
}

/**
 * True for session ids below 2^28. Only earlier versions of zoocheck allocated them, on servers whose id has bit 7 set: after each start,
 * these servers began again with the session ids 0, 1, 2 and so on.
 */
const isSmall = (session: bigint): boolean => session >= 0n && session < 2n ** 28n

/** Records a new session with a small id. If the id is already in use, two clients share the session from then on. */
export const noteSession = (tree: Tree, session: bigint): void => {
  if (!isSmall(session)) return
  tree.hasSmallSessions = true
  if (session !== 0n && tree.sessions.has(session)) tree.shared.add(session)
}

const creates = new Set<number>([txnType.create, txnType.create2])

const earlier = emptyLayout()
const earlierPart = emptyBody()

/**
 * Finds ephemeral nodes of session 0 in a snapshot, which stores them like persistent nodes. `reader` contains a transaction from before
 * the snapshot. If this transaction created such a node, the kind of the node is corrected.
 */
export const findOwnerless = (tree: Tree, reader: Jute.Reader): void => {
  const { bytes, at } = reader
  if (Jute.left(reader) < 8 || intAt(bytes, at) !== 0 || intAt(bytes, at + 4) !== 0 || !locate(reader, earlier) || earlier.failed) return
  const look = (body: Body): void => {
    if (!creates.has(body.type) || !body.ephemeral) return
    const row = rowAt(tree, bytes, body.pathFrom, body.pathTo)
    if (row !== Row.none && isCreatedBy(tree.table.rows, row, earlier)) setKind(tree, row, kind.ownerless)
  }
  const { body } = earlier
  if (body.type !== txnType.multi) return look(body)
  Jute.rewind(reader, body.listFrom, reader.end)
  for (let index = 0; index < body.listCount; index += 1) {
    locateSub(reader, earlierPart)
    look(earlierPart)
  }
}

/**
 * Compacts the byte heap step by step, so that no transaction takes long. The step grows with the bytes that the transaction has added or
 * freed, or large changes would outrun it. Without a transaction, it is the largest one.
 */
export const compactChunks = (tree: Tree, changedBytes = Number.POSITIVE_INFINITY): void => {
  const { heap, table, sizes } = tree
  const { rows } = table
  const moreBytes = Math.min((100 * heap.eagerness * changedBytes) / sizes.sparsePercentMin, sizes.sparseBytesMin / 2)
  const [rowsMax, bytesMax] = [sizes.compactedRowsMax + moreBytes / 16, sizes.compactedBytesMax + moreBytes]
  let bytes = 0
  for (let looked = 0; looked < rowsMax && bytes < bytesMax && needsCompaction(heap); looked += 1) {
    const row = tree.compactionRow < table.used ? tree.compactionRow : 0
    tree.compactionRow = row + Row.width
    advance(tree.progress)
    const block = rows[row + Row.block] as number
    if (block === none || !isCompacting(heap, block)) continue
    const length = (rows[row + Row.pathLength] as number) + Math.max(rows[row + Row.dataLength] as number, 0)
    moveBlock(tree, row, length)
    bytes += length
  }
}

/** The session of a transaction. */
export const sessionOf = ({ clientHigh, clientLow }: Layout): bigint => (BigInt(clientHigh) << 32n) | BigInt(clientLow >>> 0)

/** The zxid of a transaction. */
export const zxidOf = ({ zxidHigh, zxidLow }: Layout): Zxid => ({ epoch: zxidHigh, counter: zxidLow >>> 0 })

/** Deletes the ephemeral nodes of a session. The zxid of the closing transaction becomes the pzxid of their parents. */
const removeOwned = (tree: Tree, session: bigint, applied: Applied): void => {
  const owned = tree.ephemerals.get(session)
  if (owned === undefined) return
  tree.hasUnlistedDeletions = true
  // A session can have a million nodes. So its index is dropped as a whole, and the paths for the changes share a buffer.
  tree.ephemerals.delete(session)
  const { rows } = tree.table
  // A growing buffer would allocate three times as much, and start a garbage collection.
  let pathBytes = 0
  for (const row of owned) pathBytes += lengthBytes + (rows[row + Row.pathLength] as number)
  const paths = writerOf(pathBytes)
  for (const row of owned) {
    advance(tree.progress)
    const block = rows[row + Row.block] as number
    // During a replay, the node can have gone with its parent.
    if (block === none) continue
    const length = rows[row + Row.pathLength] as number
    writeInt(paths, length)
    writeBytes(paths, chunkAt(tree.heap, block), offsetOf(block), offsetOf(block) + length)
    raisePzxid(tree, rows[row + Row.parent] as number, applied.txn)
    // No index has the node any more.
    beforeChange(tree, row)
    rows[row + Row.kind] = kind.persistent
    removeAt(tree, row, paths.bytes, paths.at - length, paths.at, applied)
  }
}

/** Deletes the nodes that the transaction names, then all others that the session still owns. */
const closeSession = (tree: Tree, reader: Jute.Reader, applied: Applied): number => {
  const { listFrom, listCount } = applied.txn.body
  const session = sessionOf(applied.txn)
  tree.sessions.delete(session)
  tree.shared.delete(session)
  tree.sessionKey?.exempt?.delete(session)
  const { at, end } = reader
  if (listCount > 0) Jute.rewind(reader, listFrom, end)
  for (let index = 0; index < listCount; index += 1) {
    advance(tree.progress)
    const length = Jute.skipBuffer(reader, "paths2Delete")
    remove(tree, reader.bytes, reader.at - length, reader.at, applied)
  }
  Jute.rewind(reader, at, end)
  removeOwned(tree, session, applied)
  return errorCode.ok
}

const applyBody = (tree: Tree, reader: Jute.Reader, body: Body, applied: Applied): number => {
  switch (body.type) {
    case txnType.setData:
    case txnType.reconfig:
      return setData(tree, body, applied)
    case txnType.create:
    case txnType.create2:
    case txnType.createContainer:
    case txnType.createTTL:
      return create(tree, body, applied)
    case txnType.delete:
    case txnType.deleteContainer:
      return remove(tree, reader.bytes, body.pathFrom, body.pathTo, applied)
    case txnType.setACL:
      return setAcl(tree, body, applied)
    case txnType.createSession:
      noteSession(tree, sessionOf(applied.txn))
      tree.sessions.set(sessionOf(applied.txn), body.timeOut)
      return errorCode.ok
    case txnType.closeSession:
      return closeSession(tree, reader, applied)
    case txnType.multi:
      return applyMulti(tree, reader, applied)
    case txnType.error:
      return body.err
    default:
      // A check in a multi changes nothing. The leader evaluated the check before it created the transaction.
      return errorCode.ok
  }
}

const part = emptyBody()

/** Applies all parts of a multi, or none if one of them is an error. Returns the error code of the first part that failed, or 0. */
const applyMulti = (tree: Tree, reader: Jute.Reader, applied: Applied): number => {
  const { at, end } = reader
  const { listFrom, listCount } = applied.txn.body
  let first: number = errorCode.ok
  Jute.rewind(reader, listFrom, end)
  for (let index = 0; index < listCount; index += 1) {
    advance(tree.progress)
    locateSub(reader, part)
    if (applied.txn.failed && (part.type !== txnType.error || part.wasFrom < part.wasTo)) continue
    const error = applyBody(tree, reader, part, applied)
    if (first === errorCode.ok) first = error
  }
  Jute.rewind(reader, at, end)
  return first
}

/** Applies the session key at the end of a transaction. A session without one shows that the leader uses no key, as with Apache's. */
const applyKey = (tree: Tree, { bytes, end }: Jute.Reader, txn: Layout): void => {
  const key = readTxnKey(Jute.readerOf(bytes, txn.restFrom, end))
  const isNewSession = txn.body.type === txnType.createSession
  if (isNewSession || key !== undefined) useKey(tree, key ?? null)
  if (isNewSession && txn.cxid === exemptXid) tree.sessionKey?.exempt?.add(sessionOf(txn))
}

const hasDigest = (tree: Tree, high: number, low: number): boolean => tree.digestHigh === high && tree.digestLow === low >>> 0

const ownVerdict = (tree: Tree, layout: Layout): DigestVerdict => {
  if (!layout.hasDigest || layout.digestVersion !== digestVersion) return "absent"
  return hasDigest(tree, layout.digestHigh, layout.digestLow) ? "matches" : "differs"
}

/**
 * Compares the tree's digest with the awaited digest of a snapshot, or with the transaction's digest if none is awaited.
 *
 * The digests must be equal after the transaction with the awaited zxid. If they differ, the digest of the next transaction decides,
 * because Apache's servers update the stored digest only after they have applied a transaction. A snapshot that is completed between these
 * two steps contains the nodes of that transaction, but the digest of the previous one.
 */
const judge = (tree: Tree, layout: Layout): DigestVerdict => {
  const { awaited } = tree
  if (awaited === null) return ownVerdict(tree, layout)
  const order = tree.zxidHigh - awaited.zxid.epoch || (tree.zxidLow >>> 0) - awaited.zxid.counter
  if (order < 0) return "awaited"
  if (order === 0 && digestOf(tree) !== awaited.treeDigest) {
    tree.awaited = { ...awaited, hasDiffered: true }
    return "awaited"
  }
  tree.awaited = null
  const own = ownVerdict(tree, layout)
  return awaited.hasDiffered && own !== "matches" ? "differs" : own
}

/**
 * Called after the last transaction of a log. Returns true if the tree did not have the digest of its snapshot, and the log contains no
 * later transaction whose digest could show that the tree is correct.
 */
export const missesAwaitedDigest = (tree: Tree): boolean => {
  if (tree.awaited?.hasDiffered !== true) return false
  tree.awaited = null
  return true
}

/**
 * Applies the transaction between the reader's position and its end, and returns its effects in `applied`. Invalid bytes change nothing.
 * The last zxid is updated only after the whole transaction is applied, so that a snapshot with this zxid contains the whole transaction.
 * (Spec: Apply in module Recovery.)
 */
export const apply = (tree: Tree, reader: Jute.Reader, applied = emptyApplied()): Applied | Jute.Malformed => {
  const { txn } = applied
  advance(tree.progress, itemsFor(Jute.left(reader)))
  forgetChanges(applied, tree.sizes.reusedChangesMax)
  if (!locate(reader, txn)) return reader.failure as Jute.Malformed
  applied.bytes = reader.bytes
  if (tree.frozen.size > 0) for (const { begins } of tree.frozen) begins?.(zxidOf(txn))
  const { usedBytes } = tree.heap
  if (txn.restFrom < reader.end || txn.body.type === txnType.createSession) applyKey(tree, reader, txn)
  applied.error = applyBody(tree, reader, txn.body, applied)
  if (needsCompaction(tree.heap)) compactChunks(tree, Math.abs(tree.heap.usedBytes - usedBytes))
  const { zxidHigh, zxidLow } = txn
  if (zxidHigh > tree.zxidHigh || (zxidHigh === tree.zxidHigh && zxidLow >>> 0 > tree.zxidLow >>> 0)) {
    tree.zxidHigh = zxidHigh
    tree.zxidLow = zxidLow
  }
  applied.digest = judge(tree, txn)
  return applied
}

/** Applies the transaction that `bytes` contains. */
export const applyBytes = (tree: Tree, bytes: Uint8Array): Applied | Jute.Malformed => apply(tree, Jute.readerOf(bytes))

/** The zxid of the last applied transaction. */
export const lastZxid = (tree: Tree): Zxid => ({ epoch: tree.zxidHigh, counter: tree.zxidLow >>> 0 })

/** The digest of the tree (version 2): the sum of the nodes' digests modulo 2^64, as a signed number. */
export const digestOf = (tree: Tree): bigint => (BigInt(tree.digestHigh) << 32n) | BigInt(tree.digestLow)

/**
 * Stores the digest from the snapshot of this tree, so that `apply` can compare it with the tree's digest. The tree must have this digest
 * after the transaction `zxid`. The digests of earlier transactions are not compared. Has no effect if the zxid is 0 or below the tree's
 * zxid, or if the digest has another version. (Apache: DataTree.deserializeZxidDigest, compareSnapshotDigests.)
 */
export const expectDigest = (tree: Tree, zxid: Zxid, version: number, treeDigest: bigint): void => {
  const order = zxid.epoch - tree.zxidHigh || zxid.counter - (tree.zxidLow >>> 0)
  if (order < 0 || version !== digestVersion || (zxid.epoch === 0 && zxid.counter === 0)) return
  const hasDiffered = order === 0 && digestOf(tree) !== treeDigest
  if (order > 0 || hasDiffered) tree.awaited = { zxid, treeDigest, hasDiffered }
}
