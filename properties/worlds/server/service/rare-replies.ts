/** Coverage points in the replies to clients. Each is the situation of a past bug, and the witness of a stored run. */
import { type History, numberOf } from "../../../../src/audit/live/clients/history.ts"
import { errorCode } from "../../../../src/request/error-code.ts"
import type { TxnRecord } from "../../../../src/store/tree/txn.ts"
import { reach } from "../points.ts"

export const countRareReplies = (histories: readonly History[], records: readonly TxnRecord[]): void => {
  const committed = new Map(records.map((record) => [numberOf(record.header.zxid), record]))
  for (const { entries, identities = [] } of histories) {
    const lostXids = new Set<number>()
    let hasChildEvent = false
    for (const entry of entries) {
      if (entry._tag === "lost") for (const { xid } of entry.sent ?? []) lostXids.add(xid)
      if (entry._tag === "told") hasChildEvent ||= entry.event === "childrenChanged"
      if (entry._tag !== "answered") continue
      const { asked, err, zxid, sent, isReadOnly } = entry
      const record = committed.get(zxid)
      if (asked._tag === "watches" && hasChildEvent && identities.length > 0) reach("missed child events for a client with a login")
      hasChildEvent = false
      if (isReadOnly === true || sent === undefined) continue
      if (err === errorCode.ephemeralOnLocalSession && lostXids.has(sent.xid)) reach("local refusals with the xid of a lost request")
      const isRefusedMulti = record?.txn._tag === "multi" && record.txn.txns.some(({ _tag }) => _tag === "error")
      if (isRefusedMulti && asked._tag === "change" && record.header.cxid !== sent.xid)
        reach("writes answered with the zxid of a refused multi")
    }
  }
}
