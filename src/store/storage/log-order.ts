/**
 * Finds the order in which the transactions in several logs follow each other. zoocheck writes logs in the order of their names, but
 * Apache ZooKeeper does not always do so. (Apache: FileTxnLog, Learner.syncWithLeader.)
 *
 * A follower of Apache ZooKeeper can have logged more transactions than it has applied. If it then reconnects to a leader, it gets
 * the transactions after the last applied one again, and logs them a second time. If the follower begins a new log meanwhile, the name of
 * this log can be lower than the names of older logs. When an Apache server starts, it selects the logs to read by their names, and can
 * miss this log.
 */
import * as Zxid from "../../base/zxid.ts"
import { fileInput, type FileReading, type LogName, logsAfter, restoreAdvice, Unreadable } from "./directory.ts"
import { inLog } from "./file-step.ts"
import {
  adjacent,
  entryHeadBytes,
  headerBytes,
  isFailedRequest,
  linkOf,
  readMark,
  txnHeaderBytes,
  zxidHighAt,
  zxidLowAt,
} from "./log-entry.ts"
import { scanEntries } from "./log-scan.ts"
import { firstOf, lastOf, LoggedTxns, type Run } from "./logged-txns.ts"
import { txnHasher } from "./txn-hash.ts"

/** The logs that a replay can use. */
export type Logs = {
  /** The lowest name first. */
  readonly logs: readonly LogName[]
  /** The last transaction that is needed. By default all are needed. */
  readonly until?: Zxid.Zxid | undefined
  /** True to apply the transactions that `LogOrder.skipped` describes. */
  readonly appliesSkipped?: boolean | undefined
}

/** A transaction whose zxid also belongs to a different transaction: its position, and the log with the other transaction. */
export type Conflict = {
  readonly zxid: Zxid.Zxid
  readonly log: LogName
  readonly offset: number
  readonly record: number
  readonly other: LogName
}

export type LogOrder = {
  /** The logs to read, in this order. A log occurs several times if it contains older transactions after newer ones. */
  readonly visits: readonly LogName[]
  /** The transactions to apply, in order. Undefined if every transaction in these logs follows the one before it. */
  readonly runs: readonly Run[] | undefined
  /** For each log, by name: the number of its transactions that were already read before, from this log or from another one. */
  readonly repeated: ReadonlyMap<string, number>
  /** The conflict with the lowest zxid. */
  readonly conflict: Conflict | undefined
  /**
   * The first of the doubtful transactions at the end of an epoch. `runs` contains these transactions only if `appliesSkipped` is true.
   * Either a truncation should have removed these transactions, or they belong to the history with which the next epoch began. Zxids cannot
   * distinguish the two cases, but digests can.
   */
  readonly skipped: Zxid.Zxid | undefined
  /** True if the logs must not be read in the order of their names. */
  readonly isReordered: boolean
}

/**
 * The maximum number of logs that are searched although their names suggest that they are not needed. It can be low, because a follower of
 * Apache ZooKeeper gets only recent transactions again.
 */
export const searchedMax = 10

/** A zxid that no transaction exceeds. */
export const latest: Zxid.Zxid = { epoch: 0x7fff_ffff, counter: 0xffff_ffff }

/**
 * Limits for hostile logs whose transactions are in random order: the number of runs, and the total number of times that logs are read
 * again.
 */
const runsMax = 10_000
const revisitsMax = 100

/**
 * The origin of a log:
 *
 * - "zoocheck": the header refers to the transaction before the log.
 * - "recovered": a log of Apache ZooKeeper that zoocheck has read at an earlier start. If the logs were not in order, that start also wrote
 * a snapshot. The first log of a new server looks the same, because there is no transaction before it.
 * - "renamed": like "zoocheck" or "recovered", but the first transaction does not match the name.
 * - "unknown": a log of Apache ZooKeeper, or an unreadable one.
 */
function* originOf({ name, zxid }: LogName): FileReading<"zoocheck" | "recovered" | "renamed" | "unknown"> {
  const input = fileInput(inLog(name))
  const from = headerBytes + entryHeadBytes
  try {
    yield* input.load(0, from + txnHeaderBytes)
  } catch (error) {
    if (!(error instanceof Unreadable)) throw error
    return "unknown"
  }
  const { bytes, view } = input
  if (bytes.length < headerBytes) return "unknown"
  const { link, isOwn } = readMark(view)
  if (!isOwn) return "unknown"
  const isEmpty = bytes.length < from + txnHeaderBytes || view.getInt32(from - 4) === 0
  return isEmpty || (zxidHighAt(view, from) === zxid.epoch && zxidLowAt(view, from) === zxid.counter)
    ? link === 0
      ? "recovered"
      : "zoocheck"
    : "renamed"
}

/** True if the header proves that zoocheck has written the log, and nobody has renamed the file. */
export function* isOrdered(log: LogName): FileReading<boolean> {
  return (yield* originOf(log)) === "zoocheck"
}

/**
 * True if a log contains a transaction before `from`, or a transaction at or after `to`. Also true if the log is unreadable, or if this
 * check must read more than `left.bytes` bytes of it. Reduces `left.bytes` by the number of bytes that this check has read.
 */
export function* exceeds({ name }: LogName, from: Zxid.Zxid, to: Zxid.Zxid, left = { bytes: Infinity }): FileReading<boolean> {
  const input = fileInput(inLog(name))
  const bytesMax = left.bytes
  let isOutside = false
  try {
    yield* scanEntries(
      input,
      (high, low, _, end) => {
        left.bytes = bytesMax - input.offset - end
        isOutside =
          left.bytes < 0 ||
          high < from.epoch ||
          (high === from.epoch && low < from.counter) ||
          high > to.epoch ||
          (high === to.epoch && low >= to.counter)
        return !isOutside
      },
      { readsPadding: false },
    )
  } catch (error) {
    if (!(error instanceof Unreadable)) throw error
    return true
  }
  return isOutside
}

/**
 * The maximum total length of the logs of Apache's servers that are read before a truncation, in bytes. The leader waits meanwhile, and
 * closes the connection after initLimit.
 */
const separateBytesMax = 2 ** 30

/**
 * True if each log contains only transactions from the zxid in its name up to the zxid in the name of the next log, exclusive. Checks the
 * logs after the snapshot with the zxid `label`, and up to `searchedMax` logs before them. Also returns false if more than `bytesMax` bytes
 * would have to be read.
 */
export function* areSeparate(logs: readonly LogName[], label: Zxid.Zxid, bytesMax = separateBytesMax): FileReading<boolean> {
  const first = Math.max(0, logs.length - logsAfter(label, logs).length - searchedMax)
  const left = { bytes: bytesMax }
  for (const [index, log] of logs.entries()) {
    if (index < first || (yield* isOrdered(log))) continue
    if (yield* exceeds(log, log.zxid, logs[index + 1]?.zxid ?? latest, left)) return false
  }
  return true
}

/** A search for the transactions after `label`. */
class Search {
  readonly txns = new LoggedTxns()
  readonly repeated = new Map<string, number>()
  conflict: Conflict | undefined
  skipped: Zxid.Zxid | undefined
  readonly #links = new Map<LogName, number>()
  readonly #label: Zxid.Zxid
  readonly #firstCounter: number
  readonly #hash = txnHasher()

  constructor(label: Zxid.Zxid, firstCounter: number) {
    this.#firstCounter = firstCounter
    this.#label = label
  }

  /** Adds the transactions of a log. Returns the reason if the log cannot be read. */
  *add(log: LogName): FileReading<string | undefined> {
    const { txns } = this
    const { epoch, counter } = this.#label
    const input = fileInput(inLog(log.name))
    let record = 0
    let repeated = 0
    try {
      yield* input.load(0, headerBytes)
      if (input.bytes.length >= headerBytes) this.#links.set(log, readMark(input.view).link)
      yield* scanEntries(input, (high, low, from, to, bytes) => {
        record += 1
        if (high < epoch || (high === epoch && low <= counter)) return true
        const hash = this.#hash(bytes, from, to)
        const known = txns.hashAt(high, low)
        if (known === undefined) txns.add(log, high, low, hash)
        else if (known === hash) repeated += 1
        // Apache ZooKeeper 3.9 logs an unreadable request as a failed one, with the zxid of the previous transaction.
        else if (!isFailedRequest(bytes, from))
          this.#differs({ zxid: { epoch: high, counter: low }, log, offset: input.offset + from, record })
        return txns.runs.length <= runsMax
      })
    } catch (error) {
      if (!(error instanceof Unreadable)) throw error
      return error.message
    }
    if (repeated > 0) this.repeated.set(log.name, repeated)
    return undefined
  }

  #differs(found: Omit<Conflict, "other">): void {
    if (this.conflict !== undefined && Zxid.compare(this.conflict.zxid, found.zxid) <= 0) return
    const other = this.txns.runs.findLast((run) => Zxid.compare(firstOf(run), found.zxid) <= 0)?.log ?? found.log
    this.conflict = { ...found, other }
  }

  /** True if the header of the run's log has a link to the transaction before this log. */
  #hasLink({ log }: Run): boolean {
    return (this.#links.get(log) ?? 0) !== 0
  }

  /** True if a run can directly follow the transaction `last`. */
  #follows(last: Zxid.Zxid, run: Run): boolean {
    const link = Zxid.equal(firstOf(run), run.log.zxid) ? (this.#links.get(run.log) ?? 0) : 0
    return adjacent(last, firstOf(run), this.#firstCounter) && (link === 0 || Zxid.isMarker(last) || link === linkOf(last))
  }

  /**
   * True if zoocheck has written transactions to this log. Such transactions are newer than all transactions that the other files contained
   * at that time.
   */
  isProven(log: LogName | undefined): boolean {
    return log !== undefined && this.#links.get(log) !== 0 && this.txns.runs.some((run) => run.log === log)
  }

  /**
   * Selects the transactions to apply. Uses the transactions of the logs in `others` only to fill gaps between the transactions of the
   * remaining logs, and after the last of them. A truncation may have failed to remove the transactions of `others`, because Apache's
   * servers select the logs to truncate by their names.
   */
  selected(others: ReadonlySet<LogName>, appliesSkipped: boolean): readonly Run[] {
    this.skipped = undefined
    const needed = this.txns.runs.filter(({ log }) => !others.has(log))
    const found: Run[] = []
    let last = this.#label
    let next = 0
    for (const run of this.txns.runs) {
      const following = needed[next]
      if (run === following) next += 1
      else if (following !== undefined && this.#follows(last, following)) {
        const isDoubtful = following.high !== last.epoch && run.high === last.epoch && !Zxid.isMarker(last) && !this.#hasLink(following)
        if (isDoubtful) this.skipped ??= firstOf(run)
        if (!isDoubtful || !appliesSkipped) continue
      }
      found.push(run)
      last = lastOf(run)
    }
    return found
  }

  /** True if `runs` contain all transactions after the snapshot up to `until`. If `until` is undefined, true if there is no gap. */
  isWhole(runs: readonly Run[], until: Zxid.Zxid | undefined): boolean {
    let last = this.#label
    for (const run of runs) {
      if (until !== undefined && Zxid.compare(last, until) >= 0) return true
      if (!this.#follows(last, run)) return false
      last = lastOf(run)
    }
    return until === undefined || Zxid.isMarker(until) || Zxid.compare(last, until) >= 0
  }
}

/**
 * The order in which the logs must be read to get the transactions of `runs` in order. `needed` can also contain logs without such
 * transactions.
 */
const visitsOf = (needed: readonly LogName[], runs: readonly Run[]): readonly LogName[] => {
  const used = new Set(runs.map(({ log }) => log))
  const unused = needed.filter((log) => !used.has(log))
  const visits: LogName[] = []
  let before: Run | undefined
  for (const run of runs) {
    while (unused[0] !== undefined && Zxid.compare(unused[0].zxid, firstOf(run)) < 0) visits.push(...unused.splice(0, 1))
    if (before?.log !== run.log || run.at < before.at) visits.push(run.log)
    before = run
  }
  return [...visits, ...unused]
}

/** A log that prevents the search: it is unreadable, or has too much disorder. `what` is the reason as a clause. */
type Obstacle = { readonly log: LogName; readonly what: string; readonly remedy: string }

/** Finds the order of the transactions after `label`, the zxid of a snapshot. */
export function* orderOf(
  { logs, until, appliesSkipped = false }: Logs,
  label: Zxid.Zxid,
  firstCounter = Zxid.firstCounter,
): FileReading<LogOrder | Obstacle> {
  const candidates = logsAfter(label, logs)
  const isNeeded = ({ zxid }: LogName): boolean => until === undefined || Zxid.compare(zxid, until) <= 0
  const needed = candidates.filter(isNeeded)
  let areOrdered = true
  for (const log of needed) areOrdered &&= ["zoocheck", "recovered"].includes(yield* originOf(log))
  // Logs with lower names can contain transactions that the needed logs lack, or transactions that are newer than those in the needed logs.
  const earlier = logs
    .slice(0, logs.length - candidates.length)
    .toReversed()
    .slice(0, searchedMax)
  const renamed: LogName[] = []
  if (areOrdered && until === undefined) for (const log of earlier) if ((yield* originOf(log)) === "renamed") renamed.push(log)
  const ordered: LogOrder = {
    visits: needed,
    runs: undefined,
    repeated: new Map(),
    conflict: undefined,
    skipped: undefined,
    isReordered: false,
  }
  if (areOrdered && renamed.length === 0) return ordered

  const search = new Search(label, firstCounter)
  // An unreadable log can contain the newest transactions, also if its name is low. Without this error, the server would start without them.
  const obstacle = (log: LogName, what: string): Obstacle => ({ log, what, remedy: "repair the disk" })
  for (const log of needed) {
    const what = yield* search.add(log)
    if (what !== undefined) return obstacle(log, what)
  }
  const { repeated, conflict } = search
  // If zoocheck has written the newest log, no log of Apache's servers contains newer transactions.
  const lower = areOrdered ? renamed : earlier
  const recent = until !== undefined || (!areOrdered && search.isProven(needed.at(-1))) ? 0 : lower.length
  const others = new Set<LogName>()
  let runs = search.selected(others, appliesSkipped)
  for (const [index, log] of [...lower, ...candidates.filter((one) => !isNeeded(one)).slice(0, searchedMax)].entries()) {
    if (index >= recent && search.isWhole(runs, until)) break
    others.add(log)
    const what = yield* search.add(log)
    if (what !== undefined) return obstacle(log, what)
    runs = search.selected(others, appliesSkipped)
  }
  // A conflict shows that the server has already started without the renamed log, and has written other transactions since. So the renamed
  // log is ignored.
  if (areOrdered && search.conflict !== undefined) return ordered
  const visits = visitsOf(needed, runs)
  const isReordered = visits.length !== needed.length || visits.some((one, index) => one !== needed[index])
  const isRandom = search.txns.runs.length > runsMax || visits.length > needed.length + others.size + revisitsMax
  const [log] = visits
  return isRandom && log !== undefined
    ? { log, what: "its transactions are in random order", remedy: restoreAdvice }
    : { visits, runs, repeated, conflict, skipped: search.skipped, isReordered }
}

/** Selects the transactions of a `LogOrder`, one after the other. */
export class Selection {
  readonly #runs: readonly Run[]
  #index = 0
  /** The number of selected transactions of the current run. */
  #count = 0

  constructor(runs: readonly Run[]) {
    this.#runs = runs
  }

  /** The log with the next transaction to apply; undefined after the last one. */
  get next(): LogName | undefined {
    return this.#runs[this.#index]?.log
  }

  /** True if this transaction is the next one to apply. */
  takes(log: LogName, high: number, low: number): boolean {
    const run = this.#runs[this.#index]
    if (run?.log !== log || run.high !== high || run.low + this.#count !== low) return false
    this.#count += 1
    if (this.#count === run.count) {
      this.#index += 1
      this.#count = 0
    }
    return true
  }
}
