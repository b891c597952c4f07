/** Reads the transactions of a server that match a filter, in order. Does not keep them in memory. */
import { counted } from "../base/plural.ts"
import * as Zxid from "../base/zxid.ts"
import { fileInput, type FileReading, type LogName, logsAfter, Unreadable } from "../store/storage/directory.ts"
import { inLog } from "../store/storage/file-step.ts"
import { adjacent } from "../store/storage/log-entry.ts"
import { latest, orderOf, Selection } from "../store/storage/log-order.ts"
import { scanEntries } from "../store/storage/log-scan.ts"
import type { SubTxn, Txn, TxnRecord } from "../store/tree/txn.ts"
import { decodeTxn } from "../store/tree/txn-codec.ts"
import { skipsSnapshot } from "./epoch-gaps.ts"
import { unlistedDeletions } from "./unlisted-deletions.ts"

/** Formats the time of a transaction, such as `2026-11-22T21:24:02.076Z`. A damaged time can be outside the range of `Date`. */
export const timeText = (timeMs: number): string => (Math.abs(timeMs) <= 8.64e15 ? new Date(timeMs).toISOString() : `time ${timeMs}`)

/** One change that a transaction makes. A multi has one for each part, and a closeSession also has one for each deleted node. */
export type Change = {
  readonly type: Txn["_tag"] | SubTxn["_tag"]
  /** Null for sessions and errors. */
  readonly path: string | null
  /** A short description, such as `12 bytes, version 3`. */
  readonly detail: string
}

/** A transaction in the output of `zoocheck audit history`. Zxids and sessions are texts such as `0x100000003`. */
export type Transaction = {
  readonly zxid: string
  readonly timeMs: number
  readonly session: string
  readonly type: Txn["_tag"]
  readonly changes: readonly Change[]
  /** True for a multi that changed nothing, because one of its parts failed. */
  readonly hasFailed: boolean
  readonly file: string
  readonly offset: number
}

/** Selects the transactions that match all given fields. */
export type Filter = {
  /** The path of a node. Transactions that change a node below it also match, unless `isExact` is true. */
  readonly path?: string
  readonly isExact?: boolean
  readonly session?: bigint
  readonly from?: Zxid.Zxid
  readonly to?: Zxid.Zxid
  readonly sinceMs?: number
  readonly untilMs?: number
  readonly types?: ReadonlySet<string>
}

/** Describes a place in the logs where transactions are missing or unreadable. */
type Gap = string

const sizeText = (data: Uint8Array | null): string => (data === null ? "no data" : counted(data.length, "byte"))

const nodeKindTexts = { create: "", create2: "", createV0: "", createContainer: ", container", createTTL: ", with a time to live" } as const

const detailOf = (txn: Txn | SubTxn): string => {
  switch (txn._tag) {
    case "create":
    case "create2":
    case "createV0":
    case "createContainer":
    case "createTTL":
      return `${sizeText(txn.data)}${"ephemeral" in txn && txn.ephemeral ? ", ephemeral" : ""}${nodeKindTexts[txn._tag]}`
    case "setData":
    case "reconfig":
      return `${sizeText(txn.data)}, version ${txn.version}`
    case "setACL":
      return (txn.acl ?? []).map(({ scheme, id, perms }) => `${scheme}:${id}:${perms}`).join(", ")
    case "check":
      return `version ${txn.version}`
    case "createSession":
      return `timeout ${txn.timeOut} ms`
    case "error":
      return `error ${txn.err}`
    default:
      return ""
  }
}

const changeOf = (txn: Txn | SubTxn): Change => ({ type: txn._tag, path: "path" in txn ? txn.path : null, detail: detailOf(txn) })

/** `unlisted` are the nodes that a closeSession deletes without listing them. */
const changesOf = (txn: Txn, unlisted: readonly string[]): readonly Change[] => {
  if (txn._tag === "multi") return txn.txns.map(changeOf)
  if (txn._tag !== "closeSession") return [changeOf(txn)]
  const deleted = [...(txn.paths ?? []), ...unlisted]
  return [changeOf(txn), ...deleted.map((path): Change => ({ type: "delete", path, detail: "with its session" }))]
}

/** Formats a session id. */
export const sessionText = (session: bigint): string => `0x${BigInt.asUintN(64, session).toString(16)}`

/** Describes a transaction. `unlisted` are the nodes that a closeSession deletes without listing them. */
export const transactionOf = ({ header, txn }: TxnRecord, unlisted: readonly string[], file: string, offset: number): Transaction => ({
  zxid: Zxid.format(header.zxid),
  timeMs: Number(header.time),
  session: sessionText(header.clientId),
  type: txn._tag,
  changes: changesOf(txn, unlisted),
  hasFailed: txn._tag === "multi" && txn.txns.some(({ _tag }) => _tag === "error"),
  file,
  offset,
})

const touches = (path: string | null, wanted: string, isExact: boolean): boolean =>
  path !== null && (path === wanted || (!isExact && path.startsWith(wanted === "/" ? "/" : `${wanted}/`)))

const zxidOf = ({ zxid }: Transaction): Zxid.Zxid => Zxid.parse(zxid) ?? Zxid.zero

/** True if a transaction matches all fields of a filter. */
export const matches = (transaction: Transaction, filter: Filter): boolean => {
  const { type, session, changes, timeMs } = transaction
  const { path, isExact = false, types, from, to, sinceMs, untilMs } = filter
  return (
    (filter.session === undefined || session === sessionText(filter.session)) &&
    (sinceMs === undefined || timeMs >= sinceMs) &&
    (untilMs === undefined || timeMs <= untilMs) &&
    (types === undefined || types.has(type) || changes.some((change) => types.has(change.type))) &&
    (path === undefined || changes.some((change) => touches(change.path, path, isExact))) &&
    (from === undefined || Zxid.compare(zxidOf(transaction), from) >= 0) &&
    (to === undefined || Zxid.compare(zxidOf(transaction), to) <= 0)
  )
}

/**
 * Visits the transactions in these logs, beginning with the zxid `from` and ending before `to`. `visit` returns false to end the reading.
 */
function* readRecords(names: readonly LogName[], from: Zxid.Zxid, to: Zxid.Zxid, visit: (record: TxnRecord) => boolean): FileReading<void> {
  let isEnded = false
  for (const { name } of names) {
    if (isEnded) return
    try {
      yield* scanEntries(fileInput(inLog(name)), (epoch, counter, begin, end, bytes) => {
        const zxid = { epoch, counter }
        if (Zxid.compare(zxid, from) < 0 || Zxid.compare(zxid, to) >= 0) return true
        const record = decodeTxn(bytes, begin, end)
        isEnded = !("_tag" in record) && !visit(record)
        return !isEnded
      })
    } catch (error) {
      if (!(error instanceof Unreadable)) throw error
    }
  }
}

/**
 * Calls `add` with the transactions before `from` if the first closeSession after it does not list the deleted nodes. These nodes can have been
 * created before `from`.
 */
function* addEarlier(names: readonly LogName[], from: Zxid.Zxid, add: (record: TxnRecord) => unknown): FileReading<void> {
  let isListed = true
  yield* readRecords(logsAfter(from, names), from, latest, ({ txn }) => {
    if (txn._tag !== "closeSession") return true
    isListed = txn.paths !== null
    return false
  })
  if (isListed) return
  const earlier = names.filter(({ zxid }) => Zxid.compare(zxid, from) < 0)
  yield* readRecords(earlier, Zxid.zero, from, (record) => {
    add(record)
    return true
  })
}

/**
 * Calls `visit` with each matching transaction. `names` begins with the oldest log. A transaction that is in the logs twice is visited
 * once. The labels of `snapshots` can reveal a gap between two epochs.
 */
export function* readTransactions(
  names: readonly LogName[],
  filter: Filter,
  visit: (transaction: Transaction) => void,
  snapshots: readonly Zxid.Zxid[] = [],
): FileReading<{
  /** The places where transactions are missing or unreadable. */
  readonly gaps: readonly Gap[]
  /** The last transaction in the logs between `filter.from` and `filter.to`; undefined if there is none. */
  readonly last: Zxid.Zxid | undefined
  /** The last transaction in the logs, or zero, if they end before `filter.to`. */
  readonly end: Zxid.Zxid | undefined
}> {
  const { from = Zxid.zero, to } = filter
  const gaps: Gap[] = []
  const before = { ...from, counter: Math.max(0, from.counter - 1) }
  let order = yield* orderOf({ logs: names, until: to }, before)
  // Unreadable logs are left out, one after the other.
  for (let left = names; "what" in order; order = yield* orderOf({ logs: left, until: to }, before)) {
    const { log, what } = order
    gaps.push(`${log.name}: ${what}`)
    left = left.filter(({ name }) => name !== log.name)
  }
  const selection = order.runs && new Selection(order.runs)
  const unlistedBy = unlistedDeletions()
  if (filter.from !== undefined) yield* addEarlier(names, filter.from, unlistedBy)
  let last: Zxid.Zxid | undefined
  // The neighbours of the range show the gaps at its borders.
  let below = Zxid.zero
  let above = to && names.find(({ zxid }) => Zxid.compare(zxid, to) > 0)
  const follows = (previous: Zxid.Zxid, zxid: Zxid.Zxid): boolean => adjacent(previous, zxid) && !skipsSnapshot(snapshots, previous, zxid)
  const noteGap = ({ name, zxid }: LogName): void => {
    const previous = last ?? below
    const isAsked = Zxid.compare(zxid, from) > 0 && (to === undefined || Zxid.compare(previous, to) < 0)
    if (!isAsked || follows(previous, zxid)) return
    const between = `between ${Zxid.format(previous)} and`
    if (!Zxid.equal(previous, Zxid.zero)) gaps.push(`${name}: the transactions ${between} ${Zxid.format(zxid)} are not in the logs`)
    // Purged logs only matter to a user who asks for their transactions.
    else if (filter.from !== undefined || (to !== undefined && Zxid.compare(zxid, to) > 0))
      gaps.push(`${name}: the transactions before ${Zxid.format(zxid)} are not in the logs`)
  }
  for (const log of order.visits) {
    const { name } = log
    const input = fileInput(inLog(name))
    try {
      const { offset, why } = yield* scanEntries(input, (epoch, counter, begin, end, bytes) => {
        const zxid = { epoch, counter }
        if (to !== undefined && Zxid.compare(zxid, to) > 0) {
          if (above === undefined || Zxid.compare(zxid, above.zxid) < 0) above = { name, zxid }
          return selection !== undefined
        }
        if (Zxid.compare(zxid, from) < 0) {
          if (Zxid.compare(zxid, below) > 0) below = zxid
          return true
        }
        if (selection?.takes(log, epoch, counter) === false) return true
        if (last === undefined || !follows(last, zxid)) noteGap({ name, zxid })
        last = zxid
        const record = decodeTxn(bytes, begin, end)
        if ("_tag" in record) gaps.push(`${name}: ${Zxid.format(zxid)} cannot be read: the field ${record.field}: ${record.what}`)
        else {
          const transaction = transactionOf(record, unlistedBy(record), name, input.offset + begin)
          if (matches(transaction, filter)) visit(transaction)
        }
        return true
      })
      if (why._tag === "Damaged") gaps.push(`${name}, offset ${offset}: ${why.what}`)
    } catch (error) {
      if (!(error instanceof Unreadable)) throw error
      gaps.push(`${name}: ${error.message}`)
    }
  }
  if (above !== undefined) noteGap(above)
  const end = last ?? below
  const isReached = above !== undefined || (to !== undefined && Zxid.compare(end, to) >= 0)
  return { gaps: [...new Set(gaps)], last, end: isReached ? undefined : end }
}
