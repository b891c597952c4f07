/**
 * Removes the transactions after a zxid, because the leader does not have them (TRUNC). (Apache: FileTxnLog.truncate,
 * ZKDatabase.truncateLog. Unlike Apache, removes all later entries and all snapshots that contain them.)
 */
import * as Zxid from "../../base/zxid.ts"
import {
  type Directories,
  fileInput,
  type FileNames,
  type FileReading,
  type Gunzip,
  type LogName,
  logsIn,
  readFiles,
  type Refusal,
  restoreAdvice,
  type SnapshotName,
  snapshotsIn,
  Unreadable,
} from "./directory.ts"
import { datasync, type FileStep, inData, inLog, syncDirectory, truncateTo, unlink } from "./file-step.ts"
import { headerBytes, linkOf, readMark } from "./log-entry.ts"
import { areSeparate, latest } from "./log-order.ts"
import { recordLog } from "./log-record.ts"
import { scanEntries, type Visit } from "./log-scan.ts"
import { reachOf } from "./snapshot-file.ts"

/**
 * The end of a log that a truncation cuts off: its first transaction, and the offsets between which its entries are. `end` excludes a torn
 * write, which would look like damage at another position in a sector. It is infinite if the tail is damaged.
 */
export type LogTail = { readonly name: string; readonly offset: number; readonly end: number; readonly first: Zxid.Zxid }

/** The steps of a truncation. `tail` is undefined if they only remove whole files. */
export type Removal = { readonly steps: readonly FileStep[]; readonly tail?: LogTail | undefined }

/** The steps of a truncation, or the reason why it is impossible. */
export type Truncation =
  | ({ readonly _tag: "Steps" } & Removal)
  /** The server cannot return to this zxid and must request a snapshot. */
  | { readonly _tag: "Unreachable"; readonly what: string }
  | Refusal

/** The position at which a log must be cut. */
type Cut = {
  /** The offset after the last transaction that stays. */
  readonly at: number
  /** The zxid of the last transaction that stays; undefined if none stays. */
  readonly last: Zxid.Zxid | undefined
  /** The later transactions, which must be removed; undefined if there are none. */
  readonly tail: LogTail | undefined
}

/** Finds the end of the last transaction up to `zxid` in a log. Accepts an incomplete last entry, because a crash can leave one. */
function* cutOf(
  name: string,
  zxid: Zxid.Zxid,
): FileReading<Cut | { readonly offset: number; readonly record: number; readonly what: string }> {
  const input = fileInput(inLog(name))
  let at = 0
  let last: Zxid.Zxid | undefined
  let first: Zxid.Zxid | undefined
  let end = Infinity
  const visit: Visit = (epoch, counter, _, to) => {
    if (Zxid.compare({ epoch, counter }, zxid) > 0) first ??= { epoch, counter }
    if (first === undefined) [last, at] = [{ epoch, counter }, input.offset + to + 1]
    return true
  }
  try {
    const { offset, records, why } = yield* scanEntries(input, visit, { readsPadding: false })
    if (why._tag !== "Damaged") end = offset
    else if (first === undefined) return { offset, record: records + 1, what: why.what }
  } catch (error) {
    // A defect in the part that is cut off does not prevent the truncation.
    if (first === undefined || !(error instanceof Unreadable)) throw error
  }
  return { at, last, tail: first && { name, offset: Math.max(at, headerBytes), end, first } }
}

/**
 * The steps that remove all transactions after `zxid` from the logs. Removes later files first, from the newest to the oldest,
 * and makes each removal durable before the next, so that a crash never leaves a gap. Then truncates the file that contains
 * `zxid`. Before all of this, records that file as the newest log.
 */
function* cutLogs({ data, log }: FileNames, zxid: Zxid.Zxid): FileReading<(Removal & { readonly last: Zxid.Zxid | undefined }) | Refusal> {
  const logs = logsIn(log.names)
  const later = logs.filter((one) => Zxid.compare(one.zxid, zxid) > 0).toReversed()
  const removal = later.flatMap(({ name }) => [unlink(inLog(name)), syncDirectory("log")])
  // Search the file that should contain `zxid`. If it has no entries, search older files.
  for (const { name, zxid: first } of logs.filter((one) => Zxid.compare(one.zxid, zxid) <= 0).toReversed()) {
    const file = inLog(name)
    let cut
    try {
      cut = yield* cutOf(name, zxid)
    } catch (error) {
      if (!(error instanceof Unreadable)) throw error
      return { _tag: "Refused", file, offset: undefined, record: undefined, what: error.message, remedy: "repair the disk" }
    }
    if ("what" in cut) return { _tag: "Refused", file, ...cut, remedy: `a crash cannot cause this; ${restoreAdvice}` }
    const { last, tail } = cut
    if (last === undefined && tail === undefined) continue
    const record = recordLog(data.names, last === undefined ? undefined : first)
    return { steps: [...record, ...removal, ...(tail === undefined ? [] : [truncateTo(file, cut.at), datasync(file)])], last, tail }
  }
  return { steps: [...recordLog(data.names, undefined), ...removal], last: undefined }
}

/** The link in the header of a log; 0 if it has none, or cannot be read. */
function* linkIn({ name }: LogName): FileReading<number> {
  const input = fileInput(inLog(name))
  try {
    yield* input.load(0, headerBytes)
  } catch (error) {
    if (!(error instanceof Unreadable)) throw error
    return 0
  }
  return input.bytes.length < headerBytes ? 0 : readMark(input.view).link
}

/**
 * True if the first log that zoocheck has begun after a snapshot proves that the snapshot contains nothing after `zxid`. This log begins
 * after all transactions that the server had until then. Unlike other snapshots, those of ZooKeeper 3.4 and 3.5 need this proof.
 */
function* isOlder(snapshot: SnapshotName, zxid: Zxid.Zxid, logs: readonly LogName[]): FileReading<boolean> {
  for (const log of logs.filter((one) => Zxid.compare(one.zxid, snapshot.zxid) > 0)) {
    const link = yield* linkIn(log)
    if (link !== 0) return Zxid.compare(log.zxid, zxid) <= 0 || link === linkOf(zxid)
  }
  return false
}

/**
 * The steps that make `zxid` the last transaction. Snapshots that contain later changes are removed first, because the next start
 * would restore them. Damaged ones are removed too, because their content is unknown. Snapshots are written one after the other, so an
 * older snapshot never contains later changes than a newer one. The search therefore ends at the newest snapshot without changes after
 * `zxid`. (Spec: Trunc in module Recovery.)
 */
export function* planTruncation(directories: FileNames, zxid: Zxid.Zxid): FileReading<Truncation> {
  const removed: string[] = []
  const logs = logsIn(directories.log.names)
  let base: SnapshotName | undefined
  /** The zxid in the name of the next newer snapshot. */
  let next = latest
  for (const snapshot of snapshotsIn(directories.data.names)) {
    if (Zxid.compare(snapshot.zxid, zxid) <= 0) {
      const reach = yield* reachOf(snapshot, (yield* isOlder(snapshot, zxid, logs)) ? zxid : next)
      if (reach !== undefined && Zxid.compare(reach, zxid) <= 0) {
        base = snapshot
        break
      }
      // An older snapshot is no replacement: a follower of Apache ZooKeeper can lack the logs between the two.
      if (reach === next)
        return { _tag: "Unreachable", what: `${snapshot.name} can contain later changes, because it does not name its last transaction` }
    }
    removed.push(snapshot.name)
    next = snapshot.zxid
  }
  if (base === undefined) return { _tag: "Unreachable", what: `there is no snapshot of ${Zxid.format(zxid)} or an earlier state` }
  // A truncation removes logs by their names. If the names of the logs are not in the order of their transactions, some of the later
  // transactions would remain, and the next start could apply them.
  if (!(yield* areSeparate(logs, base.zxid)))
    return {
      _tag: "Unreachable",
      what: "the names of the logs are not in the order of their transactions, or the logs are too long to check this",
    }
  const cut = yield* cutLogs(directories, zxid)
  if ("_tag" in cut) return cut
  const has = Zxid.isMarker(zxid) || Zxid.equal(base.zxid, zxid) || (cut.last !== undefined && Zxid.equal(cut.last, zxid))
  if (!has) {
    const before = cut.last === undefined ? "there is no transaction before it" : `the transaction before it is ${Zxid.format(cut.last)}`
    return { _tag: "Unreachable", what: `the log does not contain ${Zxid.format(zxid)}; ${before}` }
  }
  const removal = removed.map((name) => unlink(inData(name)))
  return { _tag: "Steps", steps: [...removal, ...(removal.length > 0 ? [syncDirectory("data")] : []), ...cut.steps], tail: cut.tail }
}

/** Plans a truncation of files in memory. */
export const truncate = (directories: Directories, zxid: Zxid.Zxid, gunzip: Gunzip): Truncation =>
  readFiles(directories, planTruncation(directories, zxid), gunzip)
