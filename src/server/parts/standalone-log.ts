/**
 * The transaction log of a standalone server: gives each transaction its zxid, logs it, and applies it when it is durable. (Apache:
 * ZooKeeperServer with SyncRequestProcessor.)
 */
import { firstCounter, type Zxid } from "../../base/zxid.ts"
import type { Applied } from "../../store/tree/apply.ts"
import type { Txn } from "../../protocol/zookeeper/zab/packet.ts"
import type { DiskResult } from "../../protocol/zookeeper/zab/disk-task.ts"
import type { Database } from "../disk/database.ts"

export type StandaloneLog = {
  /** Creates a transaction with the next zxid, and logs it. */
  readonly propose: (make: (zxid: Zxid) => Uint8Array) => void
  /** Must be called for each completed disk task. */
  readonly done: (done: DiskResult) => void
}

const counterMax = 0xffff_ffff

/** The next zxid. No transaction has the counter 0. */
const next = ({ epoch, counter }: Zxid): Zxid =>
  counter === counterMax ? { epoch: epoch + 1, counter: firstCounter } : { epoch, counter: counter + 1 }

/** Continues the log of a recovered database. Calls `applied` after each transaction has been applied to the tree. */
export const standaloneLog = (
  database: Pick<Database, "recovered" | "submit" | "deliver">,
  applied: (result: Applied) => void,
): StandaloneLog => {
  let last = database.recovered.lastZxid
  /** Transactions that are not durable yet. */
  let waiting: Txn[] = []
  return {
    propose: (make) => {
      last = next(last)
      const payload = make(last)
      const txn = { zxid: last, payload }
      waiting.push(txn)
      database.submit({ _tag: "Append", txn })
    },
    done: (done) => {
      if (done._tag !== "Logged") return
      const { length } = done.zxids
      const durable = waiting.slice(0, length)
      waiting = waiting.slice(length)
      for (const txn of durable) applied(database.deliver(txn, true))
    },
  }
}
