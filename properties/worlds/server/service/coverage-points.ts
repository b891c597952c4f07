/** Coverage points that the campaign `service` must reach. If one never occurs, the campaign no longer tests it, and fails. */
import { epochOf, type History, numberOf } from "../../../../src/audit/live/clients/history.ts"
import { errorCode } from "../../../../src/request/error-code.ts"
import type { TxnRecord } from "../../../../src/store/tree/txn.ts"

export const points = {
  "session moved": "a session continues on another server",
  "session expired": "a leader closes a session after its timeout",
  "session refused": "a client tries to resume a session that has ended",
  "moved session refused": "a request arrives from the former server of a session",
  "ending session refused": "a request arrives while its session is being closed",
  "write without its client": "a write is committed although its client has lost the connection",
  "write answered after a failover": "a session receives replies of two epochs",
  "event in time": "a client receives a watch event",
  "event on return": "a client receives a missed watch event after a reconnection",
  "ephemerals go": "ephemeral nodes are deleted with their session",
  "unused node removed": "a leader removes a container or a TTL node",
  "multi done": "a multi with several parts succeeds",
  "multi undone": "a multi fails after a valid part",
  "no permission": "a write fails with NoAuth",
  "read without a quorum": "a read-only server answers a read",
  "write without a quorum": "a read-only server refuses a write",
  "wrong version": "a write fails with BadVersion",
  "clock set back": "the wall clock of a leader goes back between two transactions",
} as const

export type PointName = keyof typeof points

export const pointNames = Object.keys(points) as readonly PointName[]

/** The points that the clients reach under all conditions. Each other one needs a fault or a setting that a condition can exclude. */
export const workloadPoints: readonly PointName[] = ["event in time", "multi done", "multi undone", "wrong version"]

/** The number of times that each coverage point has occurred in a run. */
export type Seen = { readonly [name in PointName]?: number }

/** Counts the coverage points in a run. */
export const pointsIn = (histories: readonly History[], records: readonly TxnRecord[]): Seen => {
  const counts: { [name in PointName]?: number } = {}
  const seen = (name: PointName): void => void (counts[name] = (counts[name] ?? 0) + 1)

  const zxids = new Set<number>()
  for (const { entries } of histories) {
    let server: number | undefined
    let epoch: number | undefined
    /** The number of events since the connection was opened or the last reply was received. */
    let events = 0
    for (const entry of entries)
      switch (entry._tag) {
        case "opened":
          if ((server ?? entry.server) !== entry.server) seen("session moved")
          server = entry.server
          events = 0
          break
        case "expired":
          seen("session refused")
          break
        case "told":
          events += 1
          break
        case "answered": {
          // The client has no other watches until the reply to its request for the former ones.
          for (; events > 0; events -= 1) seen(entry.asked._tag === "watches" ? "event on return" : "event in time")
          zxids.add(entry.zxid)
          if (entry.isReadOnly === true) seen(entry.err === errorCode.notReadOnly ? "write without a quorum" : "read without a quorum")
          const now = epochOf(entry.zxid)
          if (now > (epoch ?? now)) seen("write answered after a failover")
          epoch = now
          break
        }
        default:
      }
  }

  let before = 0n
  for (const { header, txn } of records) {
    if (header.time < before) seen("clock set back")
    before = header.time
    if (header.cxid > 0 && !zxids.has(numberOf(header.zxid))) seen("write without its client")
    if (txn._tag === "closeSession") {
      // The leader closes an expired session without a request of a client, so the transaction has the xid 0.
      if (header.cxid === 0) seen("session expired")
      if ((txn.paths?.length ?? 0) > 0) seen("ephemerals go")
    }
    if (txn._tag === "deleteContainer") seen("unused node removed")
    if (txn._tag === "multi") {
      const failed = txn.txns.findIndex((part) => part._tag === "error" && part.err !== errorCode.ok)
      if (failed === -1 && txn.txns.length > 1) seen("multi done")
      if (failed > 0) seen("multi undone")
    }
    if (txn._tag !== "error") continue
    if (txn.err === errorCode.sessionMoved) seen("moved session refused")
    if (txn.err === errorCode.sessionExpired) seen("ending session refused")
    if (txn.err === errorCode.badVersion) seen("wrong version")
    if (txn.err === errorCode.noAuth) seen("no permission")
  }
  return counts
}
