/** Creates transactions from requests, on the leader. (Apache: PrepRequestProcessor.) */
import { advance, itemsFor } from "../../base/progress.ts"
import { type Sizes, usualSizes } from "../../base/sizes.ts"
import type { Zxid } from "../../base/zxid.ts"
import { errorCode } from "../error-code.ts"
import type { WriteRequest } from "../request.ts"
import { writeTxnKey } from "../../store/tree/session-key.ts"
import type { Tree } from "../../store/tree/tree.ts"
import { digestVersion, txnType } from "../../store/tree/txn.ts"
import { writeHalves, writeInt, writeLong, writerOf } from "../../wire/jute-writer.ts"
import { type Identity } from "./access.ts"
import { closeSession, removeContainer, setAcl } from "./changing.ts"
import { type Draft, type PrepareSettings } from "./draft.ts"
import { multi, writeOperation } from "./multi.ts"
import { beginChanges, nothingOutstanding, removeApplied } from "./outstanding.ts"
import { reconfigure } from "./reconfiguring.ts"

/** A request with its session and the client's identities. */
export type SubmittedRequest = {
  readonly session: bigint
  readonly cxid: number
  /**
   * The request, or an error code if the request has already failed because it is malformed, or because its session has expired or moved.
   */
  readonly request: WriteRequest | { readonly _tag: "refused"; readonly err: number }
  readonly identities: readonly Identity[]
  /** The key of the session passwords, which follows the digest. Null ends its use. */
  readonly sessionKey?: string | null | undefined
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
  const { at, bytes } = draft.writer
  // An array that has grown is not shared, or each long multi could double it again.
  if (at + expected > bytes.length || bytes.length > draft.sizes.sharedArrayBytes)
    draft.writer = writerOf(Math.max(expected, draft.sizes.sharedArrayBytes))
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

/** A view keeps its whole array in memory, so a transaction that leaves much of a large array unused is copied. */
const transactionIn = ({ writer: { bytes, at }, from, sizes }: Draft): Uint8Array =>
  bytes.length > sizes.sharedArrayBytes && at - from < 0.75 * bytes.length ? bytes.slice(from, at) : bytes.subarray(from, at)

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
        else if (settings.digestEnabled) {
          writeDigest(draft)
          if (submitted.sessionKey !== undefined) writeTxnKey(draft.writer, submitted.sessionKey)
        }
      }
      advance(now.progress, itemsFor(draft.writer.at - draft.from))
      return transactionIn(draft)
    },
    applied: ({ epoch, counter }) => {
      if (draft !== undefined) removeApplied(draft.outstanding, epoch, counter, sizes.appliedMax, draft.tree.progress)
    },
    forget: () => {
      draft = undefined
    },
  }
}
