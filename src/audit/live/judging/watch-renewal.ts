/** Checks the watches that a client registers again after a reconnection, and the events for the changes that it has missed. */
import type { Answered, Entry } from "../clients/history.ts"
import { firstIndex } from "./evidence.ts"
import type { Guarantee, Place } from "./violation.ts"
import type { WatchEvents } from "./watch-events.ts"
import { isSame, type Told, type Watch, type WatchTable } from "./watch-table.ts"

export type Renewal = {
  /** Handles a successful reply to a request that registers watches again. */
  readonly answered: (answer: Answered, place: Place) => void
  /** True for the event of a watch that only the server still has. */
  readonly isForgotten: (one: Told) => boolean
  readonly connectionLost: () => void
}

type RenewalOptions = {
  readonly entries: readonly Entry[]
  readonly known: WatchEvents
  readonly watches: WatchTable
  readonly isHidden: (path: string, zxid: number) => boolean
  readonly isCommitted: (answer: Answered) => boolean
  readonly report: (guarantee: Guarantee, what: string, ...evidence: readonly Place[]) => void
  /** Checks that a watch had an event for each known change up to the zxid of a reply. */
  readonly checkDue: (watch: Watch, answer: Answered, place: Place) => void
}

/** True if the request after the reply `index` registers watches again. Clients divide many watches among several requests. */
const hasFurtherRenewal = (entries: readonly Entry[], index: number): boolean => {
  let at = index + 1
  while (entries[at]?._tag === "told") at += 1
  const next = entries[at]
  return (next?._tag === "answered" ? next.asked : next?._tag === "lost" ? next.unanswered[0] : undefined)?._tag === "watches"
}

/** Creates the checks for one client. */
export const renewalOf = ({ entries, known, watches, isHidden, isCommitted, report, checkDue }: RenewalOptions): Renewal => {
  const { set, end } = watches
  /**
   * The nodes whose watch on this connection only the server still has: the event of the older watch of the same node made the client forget both.
   */
  const forgotten = new Map<string, Watch>()
  /** The zxid of the first reply to several requests that register the watches again, until the last reply. */
  let firstRenewal: number | undefined

  /** Continues a watch after a reconnection without an event, because the client may not read the node. The client also keeps an older watch. */
  const keepHidden = (watch: Watch, isChanged: boolean, zxid: number): void => {
    const { mode, path, isOfAbsent, hasOlder } = watch
    const events = known.of(mode, path)
    const next = firstIndex(events, (event) => event.zxid > zxid)
    // A later reconnection still reports a hidden creation, however old it is.
    const since = isOfAbsent && isChanged ? watch.since : zxid
    watches.put({ ...watch, events, next, since, state: isChanged ? "spent" : "set" })
    // The server can have accepted the older watch, for the data.
    if (hasOlder && isOfAbsent) forgotten.set(path, watch)
  }

  /** Checks the events for the changes that the client has missed before another server has accepted all of its watches. */
  const renew = (answer: Answered, place: Place): void => {
    const { zxid } = answer
    // A watch in an earlier request can have had its event for any change up to now.
    const isExact = (firstRenewal ?? zxid) === zxid
    const renewed = [...watches.all()].filter(({ state }) => state === "lost")
    for (const watch of renewed) {
      const { mode, path, events, next, returned, isOfAbsent, hasOlder, since } = watch
      const isThere = known.isThere(path, zxid)
      const missed = events[next]
      const isChanged = isOfAbsent ? isThere === true : isThere === false || (missed !== undefined && missed.zxid <= zxid)
      const event = isThere === false ? "deleted" : isOfAbsent ? "created" : mode === "child" ? "childrenChanged" : "dataChanged"
      end(watch)
      if (isCommitted(answer) && isHidden(path, zxid) && (isExact || returned === undefined)) {
        if (returned !== undefined)
          report(
            "WatchesNotRepeated",
            `received ${returned.event} for ${path} after a reconnection, but may not read it`,
            watch.place,
            place,
          )
        else keepHidden(watch, isChanged, zxid)
        continue
      }
      // The known changes do not describe the tree of this server. It has used the watch up, or keeps it.
      if (!isCommitted(answer)) {
        if (returned === undefined) set(mode, path, zxid, watch.place, isOfAbsent)
        continue
      }
      // The event for a deletion can also belong to the other watch of the node.
      const isDeleted = renewed.some((other) => other.path === path && other.returned?.event === "deleted")
      if (!isExact && (returned !== undefined || isChanged)) {
        // The change can have come between the request and the login that permits its event.
        if (returned === undefined && !isDeleted) keepHidden(watch, true, zxid)
        else if (hasOlder) forgotten.set(path, watch)
        continue
      }
      if (returned !== undefined) {
        if (hasOlder && isThere !== undefined && returned.event === (isThere ? "created" : "deleted")) {
          forgotten.set(path, watch)
          continue
        }
        if (isThere === undefined || !known.isComplete(event, path, since) || (isChanged && returned.event === event)) continue
        const expected = isChanged ? event : "no event"
        const what = `received ${returned.event} for ${path} after a reconnection, but expected ${expected}`
        report("WatchesNotRepeated", what, watch.place, place)
      } else if (!isChanged) set(mode, path, zxid, watch.place, isOfAbsent)
      else if (!isDeleted) checkDue(watch, answer, place)
    }
    firstRenewal = undefined
  }

  const isForgotten = (one: Told): boolean => {
    const watch = forgotten.get(one.path)
    if (watch === undefined) return false
    forgotten.delete(one.path)
    const { events, since } = watch
    return !known.isComplete(one.event, one.path, since) || events.some((other) => isSame(other, one) && other.zxid > since)
  }

  return {
    answered: (answer, place) => {
      if (hasFurtherRenewal(entries, place.index)) firstRenewal ??= answer.zxid
      else renew(answer, place)
    },
    isForgotten,
    connectionLost: () => {
      forgotten.clear()
      firstRenewal = undefined
    },
  }
}
