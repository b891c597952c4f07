/** Applies logged transactions to a state, and checks that none are missing. (Apache: FileTxnSnapLog.fastForwardFromEdits.) */
import * as Zxid from "../../base/zxid.ts"
import { fileInput, type FileReading, type LogName, logName, type Refusal, restoreAdvice, Unreadable } from "./directory.ts"
import { inLog } from "./file-step.ts"
import { headerBytes, isFailedRequest, linkOf, type LogMark, needsLink, noMark, readMark } from "./log-entry.ts"
import { type Conflict, latest, type LogOrder, type Logs, orderOf, Selection } from "./log-order.ts"
import { type LogEnd, scanEntries } from "./log-scan.ts"
import type { RecoveryRules } from "./recovery-rules.ts"
import type { Replica } from "./replica.ts"
import type { RecentTxns } from "./window.ts"

/** A problem that did not prevent the recovery, and its position. */
export type Note = {
  readonly file: string
  readonly offset: number | undefined
  readonly what: string
  /** True if a crash cannot explain the problem, and the server continues with an assumption that its files do not prove. */
  readonly isAssumption?: true
}

/**
 * A log that was read: its first transaction, the offset after its last entry, and its durable mark, which is the offset up to which the
 * file was flushed.
 */
export type ReadLog = {
  readonly name: string
  readonly first: Zxid.Zxid | undefined
  readonly end: number
  readonly durable: number
  /** True if the link in its header names the transaction that was applied before it. */
  readonly isLinked: boolean
}

/** The result of a successful replay. */
export type Replayed = {
  readonly _tag: "Replayed"
  readonly last: Zxid.Zxid
  /** The zxids of the last transaction of each epoch, in order. The first one can be the zxid of the snapshot. */
  readonly ends: readonly Zxid.Zxid[]
  readonly replayed: number
  readonly notes: readonly Note[]
  readonly read: readonly ReadLog[]
  /** The first transaction that may have been left out; see `LogOrder.skipped`. */
  readonly skipped: Zxid.Zxid | undefined
  /** True if the names of the logs do not show the order of their transactions. */
  readonly isReordered: boolean
}

export type Replaying<S> = Logs & {
  readonly replica: Pick<Replica<S>, "apply" | "noteLast">
  readonly rules: RecoveryRules
  readonly recent: RecentTxns
}

/**
 * Reads the link and the durable mark from the header of a log. The link identifies the transaction before the log. Both are 0 if the file
 * has no complete header.
 */
const markOf = (bytes: Uint8Array): LogMark =>
  bytes.length < headerBytes ? noMark : readMark(new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength))

type Wrong = Pick<Refusal, "offset" | "record" | "what" | "remedy" | "isMistake">

/** The progress of a replay across logs. */
type Progress = {
  last: Zxid.Zxid
  readonly ends: Zxid.Zxid[]
  replayed: number
  readonly order: LogOrder
  readonly selection: Selection | undefined
  readonly notes: Note[]
  readonly read: ReadLog[]
}

/** Applies those transactions of a log that come after `label`, the zxid of the snapshot. Returns the reason if the log cannot be used. */
function* replayLog<S>(
  { replica, rules, recent, until = latest }: Replaying<S>,
  state: S,
  label: Zxid.Zxid,
  log: LogName,
  progress: Progress,
): FileReading<Wrong | undefined> {
  const { last, selection, order, notes } = progress
  const isFirstVisit = !progress.read.some(({ name }) => name === log.name)
  const input = fileInput(inLog(log.name))
  yield* input.load(0, headerBytes)
  const { link } = markOf(input.bytes)
  /** The defect if this log, whose first zxid is `begin`, does not continue from the transaction `before`; undefined otherwise. */
  const lackBetween = (before: Zxid.Zxid, begin: Zxid.Zxid): Wrong | undefined => {
    const goesOn = needsLink(before, begin) ? rules.isLinked(link, before) : rules.follows(before, begin)
    if (!isFirstVisit || link === 0 || goesOn) return undefined
    const what = `it does not continue from ${Zxid.format(before)}; the log before it is missing`
    return { offset: 0, record: undefined, what, remedy: restoreAdvice }
  }
  /** The applied transaction to which the link must refer, if this log begins with `begin`; undefined if the link cannot be checked. */
  const linkedBy = (begin: Zxid.Zxid): Zxid.Zxid | undefined => {
    if (Zxid.compare(begin, label) <= 0) return undefined
    if (selection === undefined) return last
    if (Zxid.compare(begin, last) > 0) return selection.next === log ? last : undefined
    // Another log has a copy of this transaction, which may have overwritten earlier ones. Within an epoch, the counters would show that.
    return begin.counter === rules.firstCounter ? progress.ends.findLast(({ epoch }) => epoch < begin.epoch) : undefined
  }
  let wrong: Wrong | undefined
  let record = 0
  let isLinked = false
  let first: Zxid.Zxid | undefined
  // The visitor below runs for every transaction. So it compares the two halves of a zxid as numbers, and rarely creates an object for a
  // zxid.
  let { epoch: lastHigh, counter: lastLow } = last
  const refuse = (from: number, what: string): false => {
    wrong = { offset: input.offset + from, record, what, remedy: restoreAdvice }
    return false
  }
  const end: LogEnd = yield* scanEntries(input, (high, low, from, to, bytes) => {
    record += 1
    if (first === undefined) {
      first = { epoch: high, counter: low }
      const before = linkedBy(first)
      if (before !== undefined) wrong = lackBetween(before, first)
      isLinked = before !== undefined && link !== 0 && link === linkOf(before)
      if (wrong !== undefined) return false
    }
    if (high === label.epoch && low === label.counter) replica.noteLast?.(state, bytes.subarray(from, to))
    if (high < label.epoch || (high === label.epoch && low <= label.counter)) return true
    // Older transactions can follow in a log that is not in order.
    if (high > until.epoch || (high === until.epoch && low > until.counter)) return selection !== undefined
    if (selection?.takes(log, high, low) === false) return true
    // Apache ZooKeeper 3.9 logs an unreadable request as a failed one, with the zxid of the previous transaction.
    if (high === lastHigh && low === lastLow && isFailedRequest(bytes, from)) return true
    if (
      !(high === lastHigh && low === lastLow + 1) &&
      !rules.follows({ epoch: lastHigh, counter: lastLow }, { epoch: high, counter: low })
    ) {
      const [before, after] = [Zxid.format({ epoch: lastHigh, counter: lastLow }), Zxid.format({ epoch: high, counter: low })]
      return refuse(from, `after ${before} comes ${after}; the transactions between them are missing`)
    }
    const problem = replica.apply(state, bytes, from, to)
    if (problem !== undefined) return refuse(from, problem)
    if (high !== lastHigh) progress.ends.push({ epoch: lastHigh, counter: lastLow })
    lastHigh = high
    lastLow = low
    progress.replayed += 1
    recent.add(high, low, bytes, from, to)
    return true
  })
  progress.last = { epoch: lastHigh, counter: lastLow }
  if (isFirstVisit) progress.read.push({ name: log.name, first, end: end.offset, durable: end.mark.durable, isLinked })
  if (first === undefined && Zxid.compare(log.zxid, label) > 0) wrong = lackBetween(last, log.zxid)
  if (wrong === undefined && end.why._tag === "Damaged")
    wrong = { offset: end.offset, record: end.records + 1, what: end.why.what, remedy: `a crash cannot cause this; ${restoreAdvice}` }
  if (wrong !== undefined || !isFirstVisit) return wrong
  const repeated = order.repeated.get(log.name)
  if (repeated !== undefined)
    notes.push({ file: log.name, offset: undefined, what: `${repeated} of its transactions are in the logs more than once` })
  if (first !== undefined && !Zxid.equal(first, log.zxid))
    notes.push({
      file: log.name,
      offset: undefined,
      what: `it begins with transaction ${Zxid.format(first)}, which does not match its name`,
    })
  if (end.why._tag === "Torn")
    notes.push({
      file: log.name,
      offset: end.offset,
      what: `${end.why.what}: the rest was being written when the server crashed, and is ignored`,
    })
  return undefined
}

const refusedLog = (log: LogName, wrong: Wrong): Refusal => ({ _tag: "Refused", file: inLog(log.name), ...wrong })

const conflictIn = ({ zxid, log, other, offset, record }: Conflict): Refusal => {
  const place = log === other ? "it also contains" : `${other.name} contains`
  const what = `${place} a different transaction with the zxid ${Zxid.format(zxid)}`
  return refusedLog(log, { offset, record, what, remedy: restoreAdvice })
}

/** Applies every transaction after `label`, the zxid of the snapshot, to the snapshot's state. */
export function* replay<S>(replaying: Replaying<S>, state: S, label: Zxid.Zxid): FileReading<Replayed | Refusal> {
  const order = yield* orderOf(replaying, label, replaying.rules.firstCounter)
  if ("what" in order) return refusedLog(order.log, { offset: undefined, record: undefined, what: order.what, remedy: order.remedy })
  const conflict =
    replaying.until !== undefined && order.conflict !== undefined && Zxid.compare(order.conflict.zxid, replaying.until) > 0
      ? undefined
      : order.conflict
  const until = conflict === undefined ? replaying.until : { ...conflict.zxid, counter: conflict.zxid.counter - 1 }
  const selection = order.runs && new Selection(order.runs)
  const progress: Progress = { last: label, ends: [], replayed: 0, order, selection, notes: [], read: [] }
  for (const log of order.visits) {
    let wrong: Wrong | undefined
    try {
      wrong = yield* replayLog({ ...replaying, until }, state, label, log, progress)
    } catch (error) {
      if (!(error instanceof Unreadable)) throw error
      wrong = { offset: undefined, record: undefined, what: error.message, remedy: "repair the disk" }
    }
    if (wrong !== undefined) return refusedLog(log, wrong)
  }
  if (conflict !== undefined) return conflictIn(conflict)
  const changed = until === undefined ? selection?.next : undefined
  if (changed !== undefined)
    return refusedLog(changed, {
      offset: undefined,
      record: undefined,
      what: "the file has changed while it was read",
      remedy: "stop the program that writes to it",
      isMistake: true,
    })
  const { last, ends, replayed, notes, read } = progress
  const isReordered = order.isReordered || read.some(({ name, first }) => first !== undefined && name !== logName(first))
  return { _tag: "Replayed", last, ends: [...ends, last], replayed, notes, read, skipped: order.skipped, isReordered }
}
