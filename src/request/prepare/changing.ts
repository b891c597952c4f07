/** Prepares requests that change or delete a node, or check its version. (Apache: PrepRequestProcessor.pRequest2Txn.) */
import { advance } from "../../base/progress.ts"
import { errorCode } from "../error-code.ts"
import type { Operation, WriteRequest } from "../request.ts"
import { writeAcl } from "../../store/tree/acl.ts"
import { crcOfBytes } from "../../store/tree/crc32.ts"
import type { NodeState } from "../../store/tree/node-state.ts"
import { pathTextAt } from "../../store/tree/reading.ts"
import { isMalformedQuota } from "../../store/tree/quota.ts"
import { writeBuffer, writeInt, writeText, writeVector } from "../../wire/jute-writer.ts"
import { permission, requestedAcl } from "./access.ts"
import { changeNode, type Draft, isListTooLong, isPermitted, isTooLong, nodeAt } from "./draft.ts"
import { exceedsHeapLimits, exceedsNodeLimits, exceedsQuota } from "./limits.ts"
import { closingPathBytes, ephemeralsAhead, ownerlessAhead, removeUntouched } from "./outstanding.ts"
import { isBuiltIn, isFatalToApache, isPath, parentPath } from "./path.ts"

type Request<Tag extends string> = Extract<Operation | WriteRequest, { readonly _tag: Tag }>

/** The next version. Skips -1, because a client that expects -1 accepts any version. (Apache: checkAndIncVersion, ZOOKEEPER-4743.) */
const versionAfter = (version: number): number => (version === -2 ? 0 : (version + 1) | 0)

/** True if the node does not have the expected version; -1 accepts every version. */
const isBadVersion = (expected: number, actual: number): boolean => expected !== -1 && expected !== actual

/** Records the deletion of a node, and the change of its parent. */
const removeNode = (draft: Draft, parent: NodeState, node: NodeState): void => {
  const { zxidHigh, zxidLow } = draft
  changeNode(draft, parent, { ...parent, childCount: parent.childCount - 1, pzxidHigh: zxidHigh, pzxidLow: zxidLow })
  changeNode(draft, node, undefined)
}

/** Writes a delete record. Returns an error code if the request fails. */
export const remove = (draft: Draft, { path, version }: Request<"delete">): number => {
  const above = parentPath(path)
  if (above === undefined || isBuiltIn(path) || isFatalToApache(path)) return errorCode.badArguments
  const parent = nodeAt(draft, above)
  if (parent === undefined) return errorCode.noNode
  if (!isPermitted(draft, parent.acl, permission.delete)) return errorCode.noAuth
  const node = nodeAt(draft, path)
  if (node === undefined) return errorCode.noNode
  if (isBadVersion(version, node.version)) return errorCode.badVersion
  if (node.childCount > 0) return errorCode.notEmpty
  writeText(draft.writer, path)
  removeNode(draft, parent, node)
  return errorCode.ok
}

/**
 * Writes the record that deletes an empty container or TTL node. Fails if a client has changed or replaced the node since the search.
 * (Spec: MayRemove in module Removal. Apache deletes the new node: ZOOKEEPER-5129.)
 */
export const removeContainer = (draft: Draft, { path, mzxid }: Request<"deleteContainer">): number => {
  const above = parentPath(path)
  if (above === undefined || isBuiltIn(path)) return errorCode.badArguments
  const node = nodeAt(draft, path)
  const parent = nodeAt(draft, above)
  if (node === undefined || parent === undefined) return errorCode.noNode
  if (node.childCount > 0) return errorCode.notEmpty
  if (node.mzxidHigh !== mzxid.epoch || node.mzxidLow >>> 0 !== mzxid.counter) return errorCode.badVersion
  writeText(draft.writer, path)
  removeNode(draft, parent, node)
  return errorCode.ok
}

/** Writes a setData record. Returns an error code if the request fails. */
export const setData = (draft: Draft, { path, data, version, newVersion }: Request<"setData">): number => {
  if (!isPath(path)) return errorCode.badArguments
  const node = nodeAt(draft, path)
  if (node === undefined) return errorCode.noNode
  if (!isPermitted(draft, node.acl, permission.write)) return errorCode.noAuth
  if (isMalformedQuota(path, data)) return errorCode.badArguments
  const dataLength = data?.length ?? 0
  if (exceedsQuota(draft, path, 0, dataLength - node.dataLength)) return errorCode.quotaExceeded
  if (isBadVersion(version, node.version)) return errorCode.badVersion
  const { writer, zxidHigh, zxidLow, timeHigh, timeLow } = draft
  const after = newVersion ?? versionAfter(node.version)
  writeText(writer, path)
  writeBuffer(writer, data)
  const dataCrc = crcOfBytes(node.pathCrc, writer.bytes, writer.at - dataLength, writer.at)
  writeInt(writer, after)
  if (isTooLong(draft)) return errorCode.marshallingError
  const bytes = dataLength - node.dataLength
  if (bytes > 0 && exceedsNodeLimits(draft, { nodes: 0, bytes })) return errorCode.marshallingError
  changeNode(draft, node, {
    ...node,
    version: after,
    mzxidHigh: zxidHigh,
    mzxidLow: zxidLow,
    mtimeHigh: timeHigh,
    mtimeLow: timeLow,
    dataLength,
    dataCrc,
  })
  return errorCode.ok
}

/** Writes a setACL record. Returns an error code if the request fails. */
export const setAcl = (draft: Draft, { path, acl: requested, version }: Request<"setACL">): number => {
  if (!isPath(path)) return errorCode.badArguments
  const acl = requestedAcl(requested, draft.identities, draft.settings)
  if (acl === undefined) return errorCode.invalidACL
  const node = nodeAt(draft, path)
  if (node === undefined) return errorCode.noNode
  if (!isPermitted(draft, node.acl, permission.admin)) return errorCode.noAuth
  if (isBadVersion(version, node.aversion)) return errorCode.badVersion
  if (isListTooLong(draft, acl)) return errorCode.marshallingError
  const aversion = versionAfter(node.aversion)
  writeText(draft.writer, path)
  writeAcl(draft.writer, acl.list)
  writeInt(draft.writer, aversion)
  if (isTooLong(draft)) return errorCode.marshallingError
  const replaced = node.acl
  if (exceedsNodeLimits(draft, { nodes: 0, bytes: 0, acl, replaced }) || exceedsHeapLimits(draft, path, acl, replaced))
    return errorCode.marshallingError
  changeNode(draft, node, { ...node, acl, aversion })
  return errorCode.ok
}

/** Writes a check record, which is only valid in a multi. Returns an error code if the check fails. */
export const check = (draft: Draft, { path, version }: Request<"check">): number => {
  if (!isPath(path)) return errorCode.badArguments
  const node = nodeAt(draft, path)
  if (node === undefined) return errorCode.noNode
  if (!isPermitted(draft, node.acl, permission.read)) return errorCode.noAuth
  if (isBadVersion(version, node.version)) return errorCode.badVersion
  writeText(draft.writer, path)
  writeInt(draft.writer, versionAfter(node.version))
  return errorCode.ok
}

/**
 * The size of a closeSession transaction without its paths, in bytes: 48 for the header, the number of paths and the digest, and 4 for the
 * length field of one more path, because the leader also checks the size before it creates an ephemeral node.
 */
export const closingOverheadBytes = 52

/** The first paths, as many as fit into a transaction. */
const pathsThatFit = (paths: readonly string[], { settings }: Draft): readonly string[] => {
  let left = settings.txnBytesMax - closingOverheadBytes
  const end = paths.findIndex((path) => (left -= closingPathBytes(path)) < 0)
  return end === -1 ? paths : paths.slice(0, end)
}

/** Records that a node loses this number of children. */
const removeChildren = (draft: Draft, path: string, children: number): void => {
  advance(draft.tree.progress)
  const parent = nodeAt(draft, path)
  if (parent === undefined) return
  changeNode(draft, parent, { ...parent, childCount: parent.childCount - children, pzxidHigh: draft.zxidHigh, pzxidLow: draft.zxidLow })
}

/** Records the deletion of existing nodes. */
const removeNodes = (draft: Draft, paths: readonly string[]): void => {
  for (const path of paths) {
    changeNode(draft, nodeAt(draft, path), undefined)
    removeChildren(draft, parentPath(path) ?? "/", 1)
  }
}

/**
 * Writes a closeSession record. The record lists the session's ephemeral nodes. It is empty if `closeSessionTxnEnabled` is false, except
 * for session 0. Servers also delete nodes of the session that are not listed. The list is incomplete if the paths do not fit into a
 * transaction. This is only possible with data from a server with higher limits. (Apache: PrepRequestProcessor.pRequest2Txn for
 * closeSession.)
 */
export const closeSession = (draft: Draft): void => {
  const { outstanding, tree, session, settings, writer } = draft
  outstanding.closingBytes.delete(session)
  // Session 0 exists only in data of earlier versions of zoocheck (`noteSession`).
  if (session === 0n) {
    const named = pathsThatFit(ownerlessAhead(outstanding, tree), draft)
    removeNodes(draft, named)
    return writeVector(writer, named, writeText)
  }
  if (settings.closeSessionTxnEnabled) writeVector(writer, pathsThatFit(ephemeralsAhead(outstanding, tree, session), draft), writeText)
  for (const [parent, children] of removeUntouched(outstanding, tree, session, draft.zxidHigh, draft.zxidLow))
    removeChildren(draft, pathTextAt(tree, parent), children)
  removeNodes(draft, [...(outstanding.ephemerals.get(session) ?? [])])
}
