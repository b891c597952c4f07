/** Lists the transactions that a rescue could not save. */
import { counted } from "../base/plural.ts"
import * as Zxid from "../base/zxid.ts"
import { mayServerLackLogs, type Server } from "./data-folders.ts"
import type { Facts } from "./facts.ts"
import { endsBefore } from "./history-comparison.ts"
import type { LogFacts } from "./log-facts.ts"
import { isCut } from "./rules/logs.ts"
import type { ServerFacts } from "./server-facts.ts"

/**
 * Clauses for the report: `lost` describes transactions that existed and are lost, `possible` names files that may have contained more
 * transactions.
 */
type Lost = { readonly lost: readonly string[]; readonly possible: readonly string[] }

/** Describes the transactions after `last` in a log with damage; undefined if there are none. */
const afterDamage = ({ name, end, last: lastInLog, label, afterDamage: runs }: LogFacts, last: Zxid.Zxid): string | undefined => {
  if (end.why._tag !== "Damaged") return undefined
  const records = runs.filter((run) => Zxid.compare(run.last, last) > 0).reduce((sum, run) => sum + run.records, 0)
  if (records > 0) return `${counted(records, "transaction")} after the damage in ${name}`
  // The damaged transaction itself comes after the last readable one. If the log has none, the damaged one is the first.
  const isLost = lastInLog === undefined ? Zxid.compare(label, last) > 0 : Zxid.compare(lastInLog.zxid, last) >= 0
  return isLost ? `a damaged transaction after ${Zxid.format(last)} in ${name}` : undefined
}

/** The snapshots after `last`. They are unusable: otherwise, the history would begin with one of them. */
const laterSnapshots = (snapshots: ServerFacts["snapshots"], last: Zxid.Zxid) =>
  snapshots
    .filter(({ label }) => Zxid.compare(label, last) > 0)
    .map(({ name, label }) => ({ label, text: `${name}, a later snapshot that cannot be used` }))

const missingText = ({ refusal }: NonNullable<ServerFacts["missingLog"]>): string => `lost its newest log, ${refusal.file.name}`

/** Describes the transactions after `last` in the files of one server. */
const lostIn = ({ logs, snapshots, missingLog }: ServerFacts, last: Zxid.Zxid): readonly string[] => {
  const isLater = (zxid: Zxid.Zxid): boolean => Zxid.compare(zxid, last) > 0
  return [
    ...logs.segments
      .filter((segment) => isLater(segment.last))
      .map((segment) =>
        isLater(segment.first)
          ? `the transactions from ${Zxid.format(segment.first)} to ${Zxid.format(segment.last)}, but no server has the transactions directly before them`
          : `the transactions after ${Zxid.format(last)} up to ${Zxid.format(segment.last)}, but its logs contradict each other there`,
      ),
    ...logs.logs.flatMap((log) => afterDamage(log, last) ?? []),
    ...laterSnapshots(snapshots, last).flatMap(({ label, text }) => (Zxid.isMarker(label) ? [] : [text])),
    ...(missingLog !== undefined && isLater(missingLog.first) ? [missingText(missingLog)] : []),
  ]
}

/** Lists the files of one server that may have contained transactions after `last`, and the reasons why this is unknown. */
const unknownIn = ({ logs, snapshots, missingLog }: ServerFacts, last: Zxid.Zxid): readonly string[] => [
  ...logs.logs.flatMap((log, index) => {
    if (endsBefore(last, logs.logs[index + 1])) return []
    if (log.unreadable !== undefined) return [`${log.name}, but ${log.unreadable}`]
    const isAtEnd = log.last === undefined || Zxid.compare(log.last.zxid, last) >= 0
    return isCut(log, logs) && isAtEnd ? [`${log.name}, but the file ends in the middle of a transaction`] : []
  }),
  // A server takes such a snapshot at the beginning of an epoch, before the first transaction.
  ...laterSnapshots(snapshots, last).flatMap(({ label, text }) => (Zxid.isMarker(label) ? [text] : [])),
  ...(missingLog !== undefined && Zxid.compare(missingLog.first, last) <= 0 ? [missingText(missingLog)] : []),
]

/** Describes the transactions after `last` that exist in the files, but could not be saved. */
export const lostAfter = ({ servers, ids }: Facts, last: Zxid.Zxid): Lost => {
  const forAll = (find: (server: Server) => readonly string[]): readonly string[] =>
    servers.flatMap((server, position) => find(server).map((text) => `server ${ids[position] ?? position + 1} has ${text}`))
  const unnamed = "no logs in its data directory (name its dataLogDir with --log)"
  return {
    lost: forAll(({ facts }) => lostIn(facts, last)),
    possible: forAll((server) => (mayServerLackLogs(server, servers) ? [unnamed] : unknownIn(server.facts, last))),
  }
}
