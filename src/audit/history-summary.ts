/**
 * Summarizes the history of a node or session: the sessions that created the node and last changed or deleted it, or the times at which
 * the session began and ended.
 */
import * as Zxid from "../base/zxid.ts"
import { snapshotsIn } from "../store/storage/directory.ts"
import { treeReplica } from "../store/storage/replica.ts"
import { readSnapshotFile } from "../store/storage/snapshot-file.ts"
import { type Znode, znodeAt } from "../store/tree/content.ts"
import type { Source } from "./data-folders.ts"
import { timeText, type Transaction } from "./transactions.ts"

/** Receives the transactions in order, and then returns the summary. `isComplete` is false if transactions are missing in the logs. */
export type HistorySummary = {
  readonly add: (transaction: Transaction) => void
  readonly sentence: (isComplete: boolean) => Promise<string>
}

const when = ({ timeMs, zxid }: Pick<Transaction, "timeMs" | "zxid">): string => `at ${timeText(timeMs)} (${zxid})`

/** The author of a transaction. Servers delete empty containers and expired TTL nodes themselves, without a session. */
const authorOf = ({ session }: Transaction): string => (session === "0x0" ? "the server" : `session ${session}`)

/** Added to a statement that something is not in the logs. */
const unlessHidden = (isComplete: boolean): string => (isComplete ? "" : " But the logs are incomplete.")

/** A node in a snapshot; `node` is undefined if the snapshot does not have it. */
type InSnapshot = { readonly file: string; readonly at: Zxid.Zxid; readonly node: Znode | undefined }

/** Reads a node from the newest readable snapshot. */
const inSnapshot = async ({ list, read }: Source, path: string): Promise<InSnapshot | undefined> => {
  for (const name of snapshotsIn(list().data.names)) {
    const found = await read(readSnapshotFile(name, treeReplica().load))
    if (found._tag === "Snapshot") return { file: name.name, at: name.zxid, node: znodeAt(found.state.tree, path) }
  }
  return undefined
}

const fromStat = (path: string, { stat: { ctime, czxid, mtime, mzxid } }: Znode): string =>
  `${path} exists; it was created ${when({ timeMs: Number(ctime), zxid: Zxid.format(czxid) })} and last changed ${when({ timeMs: Number(mtime), zxid: Zxid.format(mzxid) })}`

/** Summarizes the history of a node. */
export const nodeSummary = (source: Source, path: string): HistorySummary => {
  /** The last creation. */
  let creation: Transaction | undefined
  let last: Transaction | undefined
  let exists = false

  const fromLogs = (change: Transaction): string => {
    if (!exists) return `${path} was deleted by ${authorOf(change)} ${when(change)}.`
    if (creation === change) return `${path} exists; ${authorOf(change)} created it ${when(change)}, and nothing has changed it since.`
    const begin = creation === undefined ? "" : ` It was created by ${authorOf(creation)} ${when(creation)}.`
    return `${path} exists; it was last changed by ${authorOf(change)} ${when(change)}.${begin}`
  }
  /**
   * Describes a later change that only the snapshot shows, or a contradiction between the logs and the snapshot. Undefined if there is
   * neither.
   */
  const fromLaterSnapshot = (change: Transaction, { file, at, node }: InSnapshot): string | undefined => {
    const changed = Zxid.parse(change.zxid) ?? Zxid.zero
    if (Zxid.compare(at, changed) < 0) return undefined
    if (node === undefined)
      return exists ? `${path} was deleted after ${change.zxid} and before ${file}, by a transaction that is not in the logs.` : undefined
    if (Zxid.compare(node.stat.mzxid, changed) > 0) return `${fromStat(path, node)}. The last change is not in the logs.`
    return exists ? undefined : `${fromLogs(change)} But ${file}, which is newer, still has the node.`
  }

  return {
    add: (transaction) => {
      if (transaction.hasFailed) return
      const types = transaction.changes.flatMap((change) => (change.path === path && change.type !== "check" ? [change.type] : []))
      const type = types.at(-1)
      if (type === undefined) return
      exists = type !== "delete" && type !== "deleteContainer"
      if (types.some((one) => one.startsWith("create"))) creation = transaction
      last = transaction
    },
    sentence: async (isComplete) => {
      if (last !== undefined && isComplete) return fromLogs(last)
      const found = await inSnapshot(source, path)
      if (last !== undefined) {
        const later = found === undefined ? undefined : fromLaterSnapshot(last, found)
        return later ?? `${fromLogs(last)} Later changes may be missing, because the logs are incomplete.`
      }
      if (found === undefined) return `${path} is not in the logs, and no snapshot can be read.`
      if (found.node === undefined) return `${path} is neither in the logs nor in ${found.file}.${unlessHidden(isComplete)}`
      return `${fromStat(path, found.node)}. These transactions are not in the logs.`
    },
  }
}

/** Summarizes the history of a session. `session` is its description, such as `0x100001a67170002 of server 1`. */
export const sessionSummary = (session: string): HistorySummary => {
  let count = 0
  let begin: Transaction | undefined
  let end: Transaction | undefined
  return {
    add: (transaction) => {
      count += 1
      if (transaction.type === "closeSession") end = transaction
      // Transactions after the end are failed requests of a client that does not know the end yet.
      if (transaction.type === "createSession") [begin, end] = [transaction, undefined]
    },
    sentence: (isComplete) => {
      if (count === 0) return Promise.resolve(`Session ${session} is not in the logs.${unlessHidden(isComplete)}`)
      const opened = begin === undefined ? "was opened by a transaction that is not in the logs" : `was opened ${when(begin)}`
      const notClosed = isComplete ? "has not ended" : "its end is not in the logs, which are incomplete"
      const closed = end === undefined ? notClosed : `ended ${when(end)}, closed by its client or expired`
      return Promise.resolve(`Session ${session} ${opened}, and ${closed}.`)
    },
  }
}
