/**
 * Applies the transactions that Zab delivers to the tree. While the server holds its clients, those that may never be committed wait here
 * until the next role: the tail of the last role, and the transactions of a synchronization. A truncation then changes only the log, so no
 * answer or event must be taken back, and no tree must be read from the disk.
 */
import * as Zxid from "../../../base/zxid.ts"
import type { Txn } from "../../../protocol/zookeeper/zab/packet.ts"
import { above, upTo } from "../../../protocol/zookeeper/zab/state.ts"

export type DeliveriesOptions = {
  readonly apply: (txn: Txn, isCommitted: boolean) => void
  readonly isHolding: () => boolean
}

export type Deliveries = {
  readonly deliver: (txn: Txn, isCommitted: boolean) => void
  /** Applies the waiting transactions, because the tree must contain everything that Zab has delivered. */
  readonly applyAll: () => void
  /**
   * Applies the waiting transactions up to `zxid`, and drops the others. Does nothing, and returns false, unless these can be the
   * uncommitted tail of one epoch. `applied` is the last transaction in the tree.
   */
  readonly dropAfter: (zxid: Zxid.Zxid, applied: Zxid.Zxid) => boolean
}

/** Creates an empty queue. */
export const deliveriesOf = ({ apply, isHolding }: DeliveriesOptions): Deliveries => {
  const waiting: Txn[] = []
  const applyAll = (): void => {
    if (waiting.length > 0) for (const txn of waiting.splice(0)) apply(txn, false)
  }
  return {
    deliver: (txn, isCommitted) => {
      if (!isCommitted && isHolding()) return void waiting.push(txn)
      applyAll()
      apply(txn, isCommitted)
    },
    applyAll,
    dropAfter: (zxid, applied) => {
      const [kept, dropped] = [upTo(waiting, zxid), above(waiting, zxid)]
      const isTail = dropped.length > 0 && dropped[0]?.zxid.epoch === dropped.at(-1)?.zxid.epoch
      if (!isTail || !Zxid.equal(kept.at(-1)?.zxid ?? applied, zxid)) return false
      waiting.length = kept.length
      applyAll()
      return true
    },
  }
}
