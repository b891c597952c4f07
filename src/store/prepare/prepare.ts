/** Creates transactions from requests, on the leader. (Apache: PrepRequestProcessor.) */
import { type Sizes, usualSizes } from "../../base/sizes.ts"
import type { Zxid } from "../../base/zxid.ts"
import { errorCode } from "../request/error-code.ts"
import type { Operation, WriteRequest } from "../request/request.ts"
import { crcOfBytes } from "../tree/crc32.ts"
import type { Tree } from "../tree/tree.ts"
import { digestVersion, txnType } from "../tree/txn.ts"
import { writeBuffer, writeHalves, writeInt, writeLong, type Writer, writerOf, writeText } from "../wire/jute-writer.ts"
import { type Identity, permission } from "./access.ts"
import { check, closeSession, remove, removeContainer, setAcl, setData } from "./changing.ts"
import { create } from "./creating.ts"
import { changeNode, type Draft, isPermitted, isTooLong, nodeAt, type PrepareSettings, type ReconfigRequest } from "./draft.ts"
import { attempt, beginChanges, nothingOutstanding, removeApplied } from "./outstanding.ts"

// Prepares a multi, which executes several operations in one transaction. Either all of them succeed, or none. (Apache:
// PrepRequestProcessor.pRequestHelper.)

/**
 * The type of an operation in a multi. Replaces create2 with create, which has the same record, because servers of ZooKeeper 3.8.0 and
 * 3.8.1 stop at a create2 in a multi.
 */
const typeOf = ({ _tag }: Operation): number => (_tag === "create2" ? txnType.create : txnType[_tag])

/** Writes the record of an operation. Returns an error code if it fails. */
const writeOperation = (draft: Draft, operation: Operation): number => {
  switch (operation._tag) {
    case "create":
    case "create2":
    case "createContainer":
    case "createTTL":
      return create(draft, operation)
    case "delete":
      return remove(draft, operation)
    case "setData":
      return setData(draft, operation)
    case "check":
      return check(draft, operation)
  }
}

/** Writes a part of a multi: its type, and its record as a buffer. */
const writePart = (draft: Draft, operation: Operation): number => {
  const { writer } = draft
  writeInt(writer, typeOf(operation))
  const { at } = writer
  writeInt(writer, 0)
  const err = writeOperation(draft, operation)
  writer.view.setInt32(at, writer.at - at - 4)
  // The whole multi can be too long although each part is short enough.
  return err === errorCode.ok && isTooLong(draft) ? errorCode.marshallingError : err
}

const writeError = (writer: Writer, err: number): void => {
  writeInt(writer, txnType.error)
  writeInt(writer, 4)
  writeInt(writer, err)
}

/**
 * Writes a multi record. If one part fails, the record contains an error code for each part: 0 before the failed part, and
 * RUNTIMEINCONSISTENCY after it.
 */
const multi = (draft: Draft, operations: readonly Operation[]): void => {
  const { writer, outstanding } = draft
  writeInt(writer, operations.length)
  const { at } = writer
  let failed = -1
  let err: number = errorCode.ok
  attempt(outstanding, () => {
    failed = operations.findIndex((operation) => {
      err = writePart(draft, operation)
      return err !== errorCode.ok
    })
    return failed === -1
  })
  if (failed === -1) return
  writer.at = at
  for (const index of operations.keys())
    writeError(writer, index < failed ? errorCode.ok : index === failed ? err : errorCode.runtimeInconsistency)
}

// The request that changes the members of the ensemble. (Apache: PrepRequestProcessor.pRequest2Txn, case reconfig.)

/** The size of the session and the xid at the beginning of a transaction, in bytes. */
const requesterBytes = 12

/**
 * True if the transaction of a reconfig request contains an intermediate configuration on the way to the requested members. The session and
 * xid of such a transaction are 0, so that no server mistakes it for the result of the client's request.
 */
export const isStep = (txn: Uint8Array): boolean => txn.subarray(0, requesterBytes).every((byte) => byte === 0)

/** The node with the configuration. Its version never changes. */
const configPath = "/zookeeper/config"
const configVersion = -1

/**
 * Writes the record of the transaction. Returns an error code if the request fails. Like ZooKeeper, checks the request before the
 * client's permission.
 */
const reconfigure = (draft: Draft, request: ReconfigRequest): number => {
  const { settings, writer, zxidHigh, zxidLow, timeHigh, timeLow } = draft
  if (settings.reconfigure === undefined) return errorCode.reconfigDisabled
  const node = nodeAt(draft, configPath)
  const mayWrite = node !== undefined && isPermitted(draft, node.acl, permission.write)
  const configuration = settings.reconfigure(request, { epoch: zxidHigh, counter: zxidLow >>> 0 }, mayWrite)
  if (typeof configuration === "number") return configuration
  if (node === undefined) return errorCode.noNode
  if (!mayWrite) return errorCode.noAuth
  const data = "step" in configuration ? configuration.step : configuration
  if (data !== configuration) writer.bytes.fill(0, draft.from, draft.from + requesterBytes)
  writeText(writer, configPath)
  writeBuffer(writer, data)
  const dataCrc = crcOfBytes(node.pathCrc, writer.bytes, writer.at - data.length, writer.at)
  writeInt(writer, configVersion)
  changeNode(draft, node, {
    ...node,
    version: configVersion,
    mzxidHigh: zxidHigh,
    mzxidLow: zxidLow,
    mtimeHigh: timeHigh,
    mtimeLow: timeLow,
    dataLength: data.length,
    dataCrc,
  })
  return errorCode.ok
}

// A request as a whole: its header, its record and its digest.

/** A request with its session and the client's identities. */
export type SubmittedRequest = {
  readonly session: bigint
  readonly cxid: number
  /**
   * The request, or an error code if the request has already failed because it is malformed, or because its session has expired or moved.
   */
  readonly request: WriteRequest | { readonly _tag: "refused"; readonly err: number }
  readonly identities: readonly Identity[]
}

/** Creates the transactions of one leader from requests, the tree and the outstanding changes. */
export type Preparation = {
  /**
   * Returns the bytes of the transaction, as they are logged and broadcast. A failed request becomes a transaction of type error, which
   * contains the error code.
   */
  readonly prepare: (submitted: SubmittedRequest, zxid: Zxid, timeMs: number) => Uint8Array
  /** Called after the outstanding transaction with this zxid was applied. Transactions are applied in order. */
  readonly applied: (zxid: Zxid) => void
  /** Discards all outstanding changes when the server stops leading. */
  readonly forget: () => void
}

/** The position of the type in a transaction. */
const typeAt = 28

const refuse = ({ writer, from }: Draft, err: number): void => {
  writer.at = from + typeAt
  writeInt(writer, txnType.error)
  writeInt(writer, err)
}

/** Writes the record of a transaction. Returns an error code if the request fails. */
const writeRecord = (draft: Draft, request: WriteRequest): number => {
  switch (request._tag) {
    case "deleteContainer":
      return removeContainer(draft, request)
    case "setACL":
      return setAcl(draft, request)
    case "multi":
      multi(draft, request.operations)
      return errorCode.ok
    case "createSession":
      writeInt(draft.writer, request.timeOut)
      return errorCode.ok
    case "closeSession":
      closeSession(draft)
      return errorCode.ok
    case "reconfig":
      return reconfigure(draft, request)
    default:
      return writeOperation(draft, request)
  }
}

/** Writes the digest of the tree after this transaction. */
const writeDigest = ({ writer, outstanding }: Draft): void => {
  writeInt(writer, digestVersion)
  writeHalves(writer, outstanding.digestHigh, outstanding.digestLow)
}

const bytesExpected = (request: SubmittedRequest["request"], { transactionBytesMin }: Sizes["prepare"]): number =>
  "data" in request && request.data !== null ? request.data.length + transactionBytesMin : transactionBytesMin

const begin = (draft: Draft, tree: Tree, { session, cxid, identities, request }: SubmittedRequest, zxid: Zxid, timeMs: number): void => {
  const expected = bytesExpected(request, draft.sizes)
  if (draft.writer.at + expected > draft.writer.bytes.length) draft.writer = writerOf(Math.max(expected, draft.sizes.sharedArrayBytes))
  const { writer } = draft
  const from = writer.at
  writeLong(writer, session)
  draft.from = from
  draft.tree = tree
  draft.session = session
  draft.sessionHigh = writer.view.getInt32(from)
  draft.sessionLow = writer.view.getInt32(from + 4)
  draft.identities = identities
  draft.zxidHigh = zxid.epoch
  draft.zxidLow = zxid.counter | 0
  draft.timeHigh = Math.floor(timeMs / 2 ** 32)
  draft.timeLow = timeMs | 0
  writeInt(writer, cxid)
  writeHalves(writer, draft.zxidHigh, draft.zxidLow)
  writeHalves(writer, draft.timeHigh, draft.timeLow)
  beginChanges(draft.outstanding, tree)
}

const newDraft = (tree: Tree, settings: PrepareSettings, quotaErrors: Map<string, number>, sizes: Sizes["prepare"]): Draft => ({
  settings,
  sizes,
  quotaErrors,
  outstanding: nothingOutstanding(),
  writer: writerOf(sizes.sharedArrayBytes),
  from: 0,
  tree,
  session: 0n,
  sessionHigh: 0,
  sessionLow: 0,
  identities: [],
  zxidHigh: 0,
  zxidLow: 0,
  timeHigh: 0,
  timeLow: 0,
})

/**
 * Creates the preparation for a leader with this tree. The new preparation has no outstanding changes. It counts the requests that exceed a quota in
 * `quotaErrors`, by the first name of their path.
 */
export const preparationOf = (
  tree: () => Tree,
  settings: PrepareSettings,
  quotaErrors = new Map<string, number>(),
  sizes = usualSizes.prepare,
): Preparation => {
  let draft: Draft | undefined
  return {
    prepare: (submitted, zxid, timeMs) => {
      const now = tree()
      draft ??= newDraft(now, settings, quotaErrors, sizes)
      begin(draft, now, submitted, zxid, timeMs)
      const { request } = submitted
      if (request._tag === "refused") refuse(draft, request.err)
      else {
        writeInt(draft.writer, txnType[request._tag])
        const err = writeRecord(draft, request)
        if (err !== errorCode.ok) refuse(draft, err)
        else if (settings.digestEnabled) writeDigest(draft)
      }
      return draft.writer.bytes.subarray(draft.from, draft.writer.at)
    },
    applied: ({ epoch, counter }) => {
      if (draft !== undefined) removeApplied(draft.outstanding, epoch, counter, sizes.appliedMax)
    },
    forget: () => {
      draft = undefined
    },
  }
}
