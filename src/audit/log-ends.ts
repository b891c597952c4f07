/** Finds out if damaged or unreadable logs can contain more transactions. */
import * as Zxid from "../base/zxid.ts"
import { isNextInEpoch } from "../storage/log-entry.ts"
import type { LogFacts } from "./log-facts.ts"

/**
 * True if a log cannot contain transactions after `last`, because the following log, `next`, begins at or before `last`, or with the next
 * counter of the same epoch. A log that begins with a new epoch does not show how many transactions the previous epoch had.
 */
export const endsBefore = (last: Zxid.Zxid, next: LogFacts | undefined): boolean =>
  next !== undefined && (Zxid.compare(next.label, last) <= 0 || isNextInEpoch(last, next.label))

/** True if a log has no unreadable transactions after `last`. */
const isReadableAfter = (last: Zxid.Zxid, { unreadable, end, afterDamage }: LogFacts): boolean => {
  if (unreadable !== undefined || end.why._tag !== "Damaged") return unreadable === undefined
  const run = afterDamage.at(-1)
  return run?.isAtEnd === true && Zxid.compare(run.last, last) <= 0
}

/** True if none of these logs, in the order of their names, can contain unreadable transactions after `last`. */
export const areReadableAfter = (last: Zxid.Zxid, logs: readonly LogFacts[], next: LogFacts | undefined): boolean =>
  logs.every((log, index) => endsBefore(last, logs[index + 1] ?? next) || isReadableAfter(last, log))
