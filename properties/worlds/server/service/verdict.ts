/** Checks a run of the campaign `service`: the histories of its clients, the logs of the servers, and the final tree. */
import { existsSync, readdirSync, readFileSync } from "node:fs"
import { join } from "node:path"
import type { History } from "../../../../src/audit/live/clients/history.ts"
import type { LastTree } from "../../../../src/audit/live/judging/evidence.ts"
import { judge } from "../../../../src/audit/live/judging/verdict.ts"
import { firstOfEach } from "../../../../src/audit/live/judging/violation.ts"
import { compare, zero } from "../../../../src/base/zxid.ts"
import { logsIn, snapshotName } from "../../../../src/store/storage/directory.ts"
import { scanLog } from "../../../../src/store/storage/log-scan.ts"
import type { TxnRecord } from "../../../../src/store/tree/txn.ts"
import { decodeTxn } from "../../../../src/store/tree/txn-codec.ts"
import { isMalformed } from "../../../../src/wire/jute.ts"
import { pointsIn } from "./coverage-points.ts"
import { type Violation, violation } from "../../../engine/violation.ts"
import { countRareReplies } from "./rare-replies.ts"
import { namedIn } from "../../../rounds/named.ts"

/** The transactions in the logs of a server. */
const transactionsIn = (folder: string): readonly TxnRecord[] => {
  const records: TxnRecord[] = []
  for (const { name } of logsIn(readdirSync(folder)))
    scanLog(new Uint8Array(readFileSync(join(folder, name))), (_high, _low, from, to, bytes) => {
      const record = decodeTxn(bytes.slice(from, to))
      if (isMalformed(record))
        throw new Error(`${join(folder, name)} has a transaction that cannot be read: ${record.field}: ${record.what}`)
      records.push(record)
      return true
    })
  return records.toSorted((one, other) => compare(one.header.zxid, other.header.zxid))
}

/** True if the logs have all transactions of the ensemble: a synchronization by a snapshot would have removed snapshot.0. */
const hasAll = ({ folder }: { readonly folder: string }): boolean => existsSync(join(folder, snapshotName(zero)))

/**
 * A server reports its active sessions to the leader. If the reports no longer arrive, the server still answers its clients for up to this
 * time, in ms: `syncLimit`, and some time since the last report. So the leader can end a session this long before its timeout.
 */
export const silenceMsOf = (tickMs: number): number => 6.5 * tickMs

export type ServiceVerdict = { readonly wrong: readonly Violation[]; readonly seen: Readonly<Record<string, number>> }

/**
 * Checks a run, and counts the coverage points in it. A server that was synchronized by a snapshot lacks the earlier transactions in its logs. If this applies to
 * all servers, only the checks that need no transactions are made.
 */
export const checkRun = (
  histories: readonly History[],
  members: readonly { readonly folder: string; readonly logFolder?: string }[],
  last: LastTree,
  hasLocalSessions: boolean,
  isStrict: boolean,
  silenceMs: number,
): ServiceVerdict => {
  const complete = members.find(hasAll)
  const records = complete && transactionsIn(complete.logFolder ?? complete.folder)
  if (records !== undefined) countRareReplies(histories, records)
  const { violations } = judge(histories, last, {
    transactions: records ?? "incomplete",
    silenceMs,
    hasLocalSessions,
    linearizableSync: isStrict,
    hasLeases: isStrict,
  })
  return {
    wrong: firstOfEach(violations).map(({ guarantee, what, evidence, atEnd }) =>
      violation(guarantee, what, { ...namedIn(what, histories), evidence, ...(atEnd !== undefined && { atEnd }) }),
    ),
    seen: records === undefined ? { "run without a complete log": 1 } : pointsIn(histories, records),
  }
}
