/** Prepares requests that create a node. (Apache: PrepRequestProcessor.pRequest2TxnCreate.) */
import { errorCode } from "../error-code.ts"
import type { CreateOp, Operation } from "../request.ts"
import { writeAcl } from "../../store/tree/acl.ts"
import type { ParsedAcl } from "../../store/tree/acl-cache.ts"
import { crcOfBytes } from "../../store/tree/crc32.ts"
import { crcOfPath, type NodeState } from "../../store/tree/node-state.ts"
import { containerHigh, type Kind, kind, ttlOwnerHigh } from "../../store/tree/owner.ts"
import { writeBoolean, writeBuffer, writeHalves, writeInt, writeText } from "../../wire/jute-writer.ts"
import { isMalformedQuota } from "../../store/tree/quota.ts"
import { permission, requestedAcl } from "./access.ts"
import { closingOverheadBytes } from "./changing.ts"
import { type Draft, exceedsTxnLimit, isListTooLong, isTooLong, isPermitted, nodeAt, changeNode } from "./draft.ts"
import { exceedsHeapLimits, exceedsNodeLimits, exceedsQuota } from "./limits.ts"
import { closingBytesAhead, isEphemeral } from "./outstanding.ts"
import { bytesIn, isFatalToApache, isPath, parentPath } from "./path.ts"

type Create = Extract<Operation, { readonly _tag: CreateOp }>

/** The flags of CreateMode. */
const mode = { persistent: 0, ephemeral: 1, sequential: 2, ephemeralSequential: 3, container: 4, timed: 5, timedSequential: 6 } as const

const isTimed = (flags: number): boolean => flags === mode.timed || flags === mode.timedSequential

const isSequential = (flags: number): boolean =>
  flags === mode.sequential || flags === mode.ephemeralSequential || flags === mode.timedSequential

const isOwned = (flags: number): boolean => flags === mode.ephemeral || flags === mode.ephemeralSequential

const ttlMax = 2n ** 40n - 1n

/**
 * Checks the flags and the time to live of a create request. Refuses createTTL without a time to live. ZooKeeper 3.8 accepts such a request
 * and then crashes. (Apache: CreateMode.fromFlag, EphemeralType.validateTTL.)
 */
const modeError = ({ _tag, flags, ttl }: Create, isExtended: boolean): number => {
  if (flags < mode.persistent || flags > mode.timedSequential) return errorCode.badArguments
  if (!isTimed(flags)) return _tag === "createTTL" || ttl >= 0n ? errorCode.badArguments : errorCode.ok
  if (!isExtended) return errorCode.unimplemented
  return _tag === "createTTL" && ttl >= 1n && ttl <= ttlMax ? errorCode.ok : errorCode.badArguments
}

/**
 * The suffix of a sequential node: the number of children that its parent has had, in Java's format `%010d`, which has at least ten
 * characters.
 */
const sequence = (cversion: number): string =>
  cversion < 0 ? `-${String(-cversion).padStart(9, "0")}` : String(cversion).padStart(10, "0")

/** The maximum of the parent's counter. Apache gives this number to every further node, so that two contenders can hold a lock. */
const counterMax = 2 ** 31 - 1

/** True if a parent cannot have more sequential nodes. Logs that. */
const isExhausted = ({ settings }: Draft, { path, cversion }: NodeState): boolean => {
  if (cversion !== counterMax) return false
  settings.refused(`the sequence numbers below ${path} are used up: use another parent, or delete this one when no client uses it`)
  return true
}

/** The parent with one more child. Its cversion never decreases, so it stays at 2147483647 after it has reached this maximum. */
const withChild = (parent: NodeState, parentCVersion: number, { zxidHigh, zxidLow }: Draft): NodeState => {
  const childCount = parent.childCount + 1
  if (parentCVersion <= parent.cversion) return { ...parent, childCount }
  return { ...parent, childCount, cversion: parentCVersion, pzxidHigh: zxidHigh, pzxidLow: zxidLow }
}

const ownerHighOf = ({ _tag, flags, ttl }: Create, { sessionHigh }: Draft): number => {
  if (_tag === "createContainer") return containerHigh
  if (_tag === "createTTL") return ttlOwnerHigh(Number(ttl >> 32n))
  return isOwned(flags) ? sessionHigh : 0
}

const ownerLowOf = ({ _tag, flags, ttl }: Create, { sessionLow }: Draft): number => {
  if (_tag === "createTTL") return Number(BigInt.asIntN(32, ttl))
  return _tag !== "createContainer" && isOwned(flags) ? sessionLow : 0
}

const kindIn = ({ _tag, flags }: Create, { session }: Draft): Kind => {
  if (_tag === "createContainer") return kind.container
  if (_tag === "createTTL") return kind.timed
  if (!isOwned(flags)) return kind.persistent
  return session === 0n ? kind.ownerless : kind.ephemeral
}

/** Writes the record of the transaction, and returns the node that it creates. */
const write = (draft: Draft, request: Create, path: string, acl: ParsedAcl, parentCVersion: number): NodeState => {
  const { writer, zxidHigh, zxidLow, timeHigh, timeLow } = draft
  const { _tag, data, flags } = request
  const pathFrom = writer.at + 4
  writeText(writer, path)
  const pathCrc = crcOfPath(writer.bytes, pathFrom, writer.at)
  writeBuffer(writer, data)
  const dataLength = data?.length ?? 0
  const dataCrc = crcOfBytes(pathCrc, writer.bytes, writer.at - dataLength, writer.at)
  writeAcl(writer, acl.list)
  if (_tag === "create" || _tag === "create2") writeBoolean(writer, isOwned(flags))
  writeInt(writer, parentCVersion)
  const ownerHigh = ownerHighOf(request, draft)
  const ownerLow = ownerLowOf(request, draft)
  if (_tag === "createTTL") writeHalves(writer, ownerHigh & 0xff, ownerLow)
  return {
    path,
    czxidHigh: zxidHigh,
    czxidLow: zxidLow,
    mzxidHigh: zxidHigh,
    mzxidLow: zxidLow,
    pzxidHigh: zxidHigh,
    pzxidLow: zxidLow,
    ctimeHigh: timeHigh,
    ctimeLow: timeLow,
    mtimeHigh: timeHigh,
    mtimeLow: timeLow,
    version: 0,
    cversion: 0,
    aversion: 0,
    ownerHigh,
    ownerLow,
    kind: kindIn(request, draft),
    childCount: 0,
    acl,
    dataLength,
    pathCrc,
    dataCrc,
  }
}

/** True if this node would make the session's closeSession transaction too long. */
const makesClosingTooLong = (draft: Draft, path: string): boolean => {
  const { outstanding, tree, session, settings } = draft
  if (!settings.closeSessionTxnEnabled) return false
  const bytes = closingBytesAhead(outstanding, tree, session) + bytesIn(path) + closingOverheadBytes
  return exceedsTxnLimit(draft, bytes, "the paths of the session's ephemeral nodes", "use more sessions, set closeSessionTxn.enabled=false")
}

/** Writes a create record. Returns an error code if the request fails. */
export const create = (draft: Draft, request: Create): number => {
  const { settings, identities } = draft
  const err = modeError(request, settings.extendedTypesEnabled)
  if (err !== errorCode.ok) return err
  const above = parentPath(request.path)
  if (above === undefined) return errorCode.badArguments
  const acl = requestedAcl(request.acl, identities, settings)
  if (acl === undefined) return errorCode.invalidACL
  const parent = nodeAt(draft, above)
  if (parent === undefined) return errorCode.noNode
  if (!isPermitted(draft, parent.acl, permission.create)) return errorCode.noAuth
  if (isSequential(request.flags) && isExhausted(draft, parent)) return errorCode.badArguments
  const path = isSequential(request.flags) ? request.path + sequence(parent.cversion) : request.path
  if (!isPath(path) || isFatalToApache(path) || isMalformedQuota(path, request.data)) return errorCode.badArguments
  if (nodeAt(draft, path) !== undefined) return errorCode.nodeExists
  if (isEphemeral(parent)) return errorCode.noChildrenForEphemerals
  if (exceedsQuota(draft, path, 1, request.data?.length ?? 0)) return errorCode.quotaExceeded
  if (isListTooLong(draft, acl)) return errorCode.marshallingError
  const next = (parent.cversion + 1) | 0
  const parentCVersion = request.parentCVersionMin === undefined ? next : Math.max(next, request.parentCVersionMin)
  const node = write(draft, request, path, acl, parentCVersion)
  if (isTooLong(draft) || (isEphemeral(node) && makesClosingTooLong(draft, path))) return errorCode.marshallingError
  const bytes = bytesIn(path) + node.dataLength
  // Curator does not retry a refused latch, and creates its parents as containers.
  const isLock = bytes <= draft.sizes.lockBytesMax && (isEphemeral(node) || node.kind === kind.container)
  const siblingBytes = parent.childCount * (4 + path.length - above.length)
  const growth = { nodes: 1, bytes, acl, need: isLock ? "lock" : "growth", siblingBytes } as const
  if (exceedsNodeLimits(draft, growth) || exceedsHeapLimits(draft, path, acl)) return errorCode.marshallingError
  changeNode(draft, parent, withChild(parent, parentCVersion, draft))
  changeNode(draft, undefined, node)
  return errorCode.ok
}
