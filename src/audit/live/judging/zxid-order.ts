/** Checks that zxids never go back, neither for a client nor for the servers. */
import { type Answered, epochOf, type History, isBarePing, zxidText } from "../clients/history.ts"
import type { LastTree } from "./evidence.ts"
import { type Place, type Violation, violation } from "./violation.ts"

/** Finds the first reply with a zxid, in the histories of all clients. */
const repliesOf = (histories: readonly History[]): ((zxid: number) => Place | undefined) => {
  let replies: Map<number, Place & { readonly receivedMs: number }> | undefined
  return (wanted) => {
    if (replies === undefined) {
      replies = new Map()
      for (const { client, entries } of histories)
        for (const [index, entry] of entries.entries()) {
          if (entry._tag !== "answered") continue
          const { zxid, receivedMs } = entry
          if (receivedMs < (replies.get(zxid)?.receivedMs ?? Number.POSITIVE_INFINITY)) replies.set(zxid, { client, index, receivedMs })
        }
    }
    const found = replies.get(wanted)
    return found && { client: found.client, index: found.index }
  }
}

/** True for the last known transaction of an epoch that has ended. The next leader may have committed it, without the knowledge of the former one. */
const endsEpoch = (histories: readonly History[], wanted: number): boolean => {
  let next = Number.POSITIVE_INFINITY
  for (const { entries } of histories)
    for (const entry of entries)
      if (entry._tag === "answered" && entry.isReadOnly !== true && entry.zxid > wanted) next = Math.min(next, entry.zxid)
  return Number.isFinite(next) && epochOf(next) > epochOf(wanted)
}

/**
 * The last known transaction in the state with this zxid. The counter 0 marks the beginning of an epoch. Some servers report it, while others
 * with the same tree report their last transaction.
 */
const lastTransactionAt = (histories: readonly History[], zxid: number): number => {
  const isMarker = (one: number): boolean => epochOf(one - 1) < epochOf(one)
  if (!isMarker(zxid)) return zxid
  let last = 0
  for (const { entries } of histories)
    for (const entry of entries)
      if (entry._tag === "answered" && entry.isReadOnly !== true && entry.zxid < zxid && !isMarker(entry.zxid))
        last = Math.max(last, entry.zxid)
  return last
}

/**
 * Checks that the zxids of each client's replies never decrease, also after a change of the server (C1 in spec/properties.md), and that writes
 * and syncs follow all earlier replies.
 */
export const orderProblems = (histories: readonly History[], linearizableSync = false): readonly Violation[] => {
  const firstWith = repliesOf(histories)
  const ends = new Map<number, boolean>()
  const isLast = (zxid: number): boolean => {
    if (!ends.has(zxid)) ends.set(zxid, endsEpoch(histories, zxid))
    return ends.get(zxid) === true
  }
  const isStale = ({ zxid, err, floor }: Answered): boolean => {
    if (zxid >= floor) return false
    if (linearizableSync) return err === 0 && zxid < lastTransactionAt(histories, floor)
    // In Apache ZooKeeper, a former leader that has not noticed its replacement can answer with a zxid of its earlier epoch, because sync needs
    // no quorum. (ZOOKEEPER-2136.)
    return epochOf(zxid) === epochOf(floor) && !isLast(floor)
  }
  return histories.flatMap(({ client, entries }) => {
    const wrong: Violation[] = []
    let newest = 0
    let newestAt: Place | undefined
    for (const [index, entry] of entries.entries()) {
      const place = { client, index }
      if (entry._tag === "wrong") wrong.push(violation("ValidReplies", `${client}: ${entry.what}`, place))
      if (entry._tag !== "answered" || isBarePing(entry)) continue
      const { asked, zxid, err, floor } = entry
      const what = `${client}: the reply to ${asked._tag} has zxid ${zxidText(zxid)}`
      if (zxid < newest) wrong.push(violation("ZxidsNeverDecrease", `${what}, after a reply with ${zxidText(newest)}`, newestAt, place))
      else newestAt = place
      newest = Math.max(newest, zxid)
      const missed = `${what}, although ${zxidText(floor)} was acknowledged before the request`
      if (asked._tag === "change" && err === 0 && zxid <= floor)
        wrong.push(violation("LinearizableWrites", missed, firstWith(floor), place))
      if (asked._tag === "sync" && isStale(entry)) wrong.push(violation("ReadsAfterSync", missed, firstWith(floor), place))
    }
    return wrong
  })
}

/**
 * Finds servers that have lost all transactions after some point, for example because they keep their data only in memory. Returns a
 * violation if a client has received the reply to a write that is newer than the final tree. All other checks then find contradictions as
 * well, which only hide the cause.
 */
export const lostEndProblems = (histories: readonly History[], last: LastTree | undefined): readonly Violation[] => {
  if (last === undefined) return []
  let newest: { readonly zxid: number; readonly client: string; readonly index: number } | undefined
  for (const { client, entries } of histories)
    for (const [index, entry] of entries.entries())
      if (entry._tag === "answered" && entry.asked._tag === "change" && entry.err === 0 && entry.zxid > (newest?.zxid ?? last.zxid))
        newest = { zxid: entry.zxid, client, index }
  if (newest === undefined) return []
  const { zxid, client, index } = newest
  const what = `${client}: a write was acknowledged with zxid ${zxidText(zxid)}, but the servers end at ${zxidText(last.zxid)}: they have lost the transactions in between, and perhaps earlier ones`
  return [violation("AcknowledgedIsKept", what, { client, index })]
}
