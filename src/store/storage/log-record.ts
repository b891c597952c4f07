/**
 * The record of the newest log: an empty file in dataDir whose name contains the first zxid of this log. Without it, the files that remain
 * after the loss of the newest logs would look like a complete, shorter history. Apache ZooKeeper ignores the file.
 *
 * The record is raised after the first transactions of a new log are durable, and before they are acknowledged. It is lowered before logs
 * are removed. So a crash never leaves a record without its log.
 */
import * as Zxid from "../../base/zxid.ts"
import { digitsOf, type LogName, logName, type Refusal, zxidsIn } from "./directory.ts"
import { durably, type FileStep, inLog, renewRecord } from "./file-step.ts"
import type { ReadLog } from "./replay.ts"

const prefix = "newest-log-"

/** The name of the record for a log whose first transaction is `zxid`. */
export const recordName = (zxid: Zxid.Zxid): string => `${prefix}${digitsOf(zxid)}`

/** The recorded zxids among the file names of dataDir, the highest first. Only a folder that was copied over another one has several. */
export const recordsIn = (names: readonly string[]): readonly Zxid.Zxid[] => zxidsIn(names, prefix).toSorted((a, b) => Zxid.compare(b, a))

/** The steps that durably record the log that begins with `first`, or that there is no log. `names` are the files in dataDir. */
export const recordLog = (names: readonly string[], first: Zxid.Zxid | undefined): readonly FileStep[] =>
  durably(renewRecord(recordsIn(names).map(recordName), first && recordName(first)))

/** The steps that remove the record if its log begins at or before `last`. A snapshot must contain all transactions of that log. */
export const forgetLogs = (names: readonly string[], last: Zxid.Zxid): readonly FileStep[] =>
  recordsIn(names).every((first) => Zxid.compare(first, last) <= 0) ? recordLog(names, undefined) : []

/** The first zxid of the newest log that has transactions up to `last`. For logs that recovery has not read, the name counts. */
export const newestLogOf = (logs: readonly LogName[], read: readonly ReadLog[], last: Zxid.Zxid): Zxid.Zxid | undefined => {
  const firsts = new Map(read.map(({ name, first }) => [name, first]))
  return logs
    .flatMap(({ name, zxid }) => (firsts.has(name) ? (firsts.get(name) ?? []) : zxid))
    .filter((zxid) => Zxid.compare(zxid, last) <= 0)
    .toSorted(Zxid.compare)
    .at(-1)
}

/**
 * Refuses a history whose newest log begins before the recorded one. A newer snapshot is no replacement for that log, because the server
 * continues to append to a log after a snapshot.
 */
export const missingLog = (names: readonly string[], newest: Zxid.Zxid | undefined, last: Zxid.Zxid): Refusal | undefined => {
  const [recorded] = recordsIn(names)
  if (recorded === undefined || (newest !== undefined && Zxid.compare(newest, recorded) >= 0)) return undefined
  return {
    _tag: "Refused",
    file: inLog(logName(recorded)),
    offset: undefined,
    record: undefined,
    what: `the newest log is missing or empty, so acknowledged transactions after ${Zxid.format(last)} can be lost`,
    remedy: `bring the logs back, and check dataLogDir and its volume; if you have restored a backup on purpose, delete ${recordName(recorded)} in version-2 of dataDir`,
  }
}
