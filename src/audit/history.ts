/** `zoocheck audit history`: reads the transactions of a server that match a filter. */
import { counted } from "../base/plural.ts"
import * as Zxid from "../base/zxid.ts"
import { logsIn, snapshotsIn } from "../store/storage/directory.ts"
import { mayLackLogs } from "./data-folders.ts"
import { findServer } from "./find-servers.ts"
import { type HistorySummary, nodeSummary, sessionSummary } from "./history-summary.ts"
import { type Filter, matches, readTransactions, sessionText, type Transaction } from "./transactions.ts"

/** The last part of the output, after all transactions. */
export type HistoryEnd = {
  /** The number of transactions. */
  readonly transactions: number
  /** Places where the history is incomplete. */
  readonly missing: readonly string[]
  readonly summary: string
}

export type HistoryOptions = {
  /** The dataLogDir, if it differs from dataDir. */
  readonly logPath?: string | undefined
  readonly filter?: Filter
  /** Called with each matching transaction. */
  readonly visit: (transaction: Transaction) => void
  /**
   * Called between parts of the logs. Reading continues when the promise resolves, so that the caller can first output the transactions
   * that it has received.
   */
  readonly pause?: () => Promise<void>
  /** Called often, with a description of the current step. */
  readonly progress?: (step: string) => void
}

/**
 * Reads the transactions of the server with this data directory or zoo.cfg. The server may be running.
 * @throws NotAudited if the path contains no data of a server
 */
export const readHistory = async (path: string, { logPath, filter = {}, visit, pause, progress }: HistoryOptions): Promise<HistoryEnd> => {
  const { source } = findServer(path, logPath, progress)
  const { path: node, isExact, session } = filter
  const { data, log } = source.list()
  // Only members of an ensemble have epoch files.
  const isMember = data.names.includes("currentEpoch")
  let summary: HistorySummary | undefined
  // A summary needs all transactions of its node or session, including those that the other fields of the filter exclude.
  let summarized = filter
  if (node !== undefined && isExact === true) {
    summary = nodeSummary(source, node)
    summarized = { path: node, isExact }
  } else if (session !== undefined) {
    // The highest byte of a session id is the id of the server that opened the session.
    const serverId = BigInt.asUintN(64, session) >> 56n
    summary = sessionSummary(`${sessionText(session)}${isMember && serverId > 0n ? ` of server ${serverId}` : ""}`)
    summarized = { session }
  }
  let transactions = 0
  let isFound = false
  const receive = (transaction: Transaction): void => {
    isFound = true
    summary?.add(transaction)
    if (!matches(transaction, filter)) return
    transactions += 1
    visit(transaction)
  }
  const { gaps, last, end } = await source.read(
    readTransactions(
      logsIn(log.names),
      summarized,
      receive,
      snapshotsIn(data.names).map(({ zxid }) => zxid),
    ),
    pause,
  )
  const [newest] = snapshotsIn(data.names)
  const hasNone = end === undefined || Zxid.equal(end, Zxid.zero)
  const isBehind =
    end !== undefined &&
    (!hasNone || gaps.length === 0) &&
    newest !== undefined &&
    !Zxid.isMarker(newest.zxid) &&
    Zxid.compare(end, newest.zxid) < 0 &&
    Zxid.compare(summarized.from ?? Zxid.zero, newest.zxid) <= 0
  const behindText = hasNone
    ? `there are no transactions in the logs, but there is ${newest?.name}`
    : `the logs end with ${Zxid.format(end)}, and ${newest?.name} is newer`
  const unnamed = mayLackLogs(source, []) ? ["the data directory has no logs; name the dataLogDir with --log"] : []
  const missing = [...gaps, ...(isBehind ? [behindText] : unnamed)]
  const found = `${counted(transactions, "transaction")}.`
  const sentence = await summary?.sentence(missing.length === 0)
  const mayBeOutdated = isMember && !isFound && last !== undefined
  const newer = mayBeOutdated
    ? ` These logs end with ${Zxid.format(last)}. If another server has newer data, read the history of that server.`
    : ""
  return { transactions, missing, summary: sentence === undefined ? found : `${sentence}${newer}` }
}
