/**
 * Checks that each client receives the events of its watches: once, in the order of the changes, before any reply that has the zxid of the
 * change or a later one, and no other events.
 */
import { type Answered, type Entry, type History, isBarePing, type Sight, zxidText } from "../clients/history.ts"
import { firstIndex } from "./evidence.ts"
import { type Guarantee, type Place, type Violation, violation } from "./violation.ts"
import { concerns, type WatchEvent, type WatchEvents, type WatchMode } from "./watch-events.ts"

type Told = Extract<Entry, { readonly _tag: "told" }>

type Watch = {
  readonly mode: WatchMode
  readonly path: string
  /** True if the node did not exist when the watch was set. */
  readonly isOfAbsent: boolean
  /** The request that has set the watch. */
  readonly place: Place
  events: readonly WatchEvent[]
  /** The zxid at which the watch was set, and the index of the first event after the last reply. */
  since: number
  next: number
  /**
   * `spent` if an event has ended the watch that the client may not receive. `lost` after the loss of a connection, until another server accepts
   * the watch. This also happens to spent watches, because the client does not know that they have ended.
   */
  state: "set" | "spent" | "lost"
  /**
   * True if the client also has an older watch of this node, which ended with an event that the client may not receive. One of the two is for the
   * creation, and one for the data. After a reconnection, one of them always has an event, and the server can keep the other.
   */
  readonly hasOlder: boolean
  /** The event for the changes that the client has missed meanwhile. */
  returned: Told | undefined
}

const isOnce = (mode: WatchMode): boolean => mode === "data" || mode === "child"

/** The mode of the watch that a request has set. */
const modeOf = ({ asked, err, sights }: Answered): WatchMode | undefined => {
  if (asked._tag === "follow" || asked._tag === "persist")
    return err !== 0 ? undefined : asked._tag === "follow" ? "recursive" : "persistent"
  if (!("watch" in asked) || !asked.watch || (err !== 0 && (asked._tag !== "exists" || sights.length === 0))) return undefined
  return asked._tag === "children" ? "child" : "data"
}

const isSame = (one: Pick<Told, "event" | "path">, other: Pick<Told, "event" | "path">): boolean =>
  one.event === other.event && one.path === other.path

const setsWatch = (entry: Entry | undefined, path: string): boolean =>
  entry?._tag === "answered" && "watch" in entry.asked && entry.asked.watch && entry.asked.path === path

/** True if the request after the reply `index` registers watches again. Clients divide many watches among several requests. */
const hasFurtherRenewal = (entries: readonly Entry[], index: number): boolean => {
  let at = index + 1
  while (entries[at]?._tag === "told") at += 1
  const next = entries[at]
  return (next?._tag === "answered" ? next.asked : next?._tag === "lost" ? next.unanswered[0] : undefined)?._tag === "watches"
}

/** True if the client receives the event after the reply `index`. The watch can have been set again by then, and have another event. */
const comesLater = (entries: readonly Entry[], index: number, due: WatchEvent, { mode, path, events }: Watch): boolean => {
  const reply = entries[index] as Answered
  const isRenewal = reply.asked._tag === "watches"
  const isEnd = (entry: Entry): boolean =>
    entry._tag === "lost" || (isOnce(mode) && (isRenewal ? entry._tag === "answered" && !isBarePing(entry) : setsWatch(entry, path)))
  const end = entries.findIndex((entry, at) => at > index && isEnd(entry))
  const last = entries[end]
  const until = isRenewal && last?._tag === "answered" ? last.zxid : Number.POSITIVE_INFINITY
  const isSetAgain = isOnce(mode) && (isRenewal || setsWatch(reply, path))
  const hasAnother = isSetAgain && events.some((other) => isSame(other, due) && other.zxid > reply.zxid && other.zxid <= until)
  const told = entries.slice(index + 1, end === -1 ? undefined : end).filter((entry) => entry._tag === "told" && isSame(entry, due))
  return told.length > Number(hasAnother)
}

type WatchChecks = {
  readonly events: WatchEvents
  /** True if the client may read a node with this event. */
  readonly mayRead?: (event: WatchEvent) => boolean
  /** True if the node exists after this transaction, and the client may not read it. */
  readonly isHidden?: (path: string, zxid: number) => boolean
  /** False if a reply shows transactions that the ensemble never commits, as that of a read-only server can. */
  readonly isCommitted?: (answer: Answered) => boolean
  /** The request with this zxid. */
  readonly causeOf?: (zxid: number) => Place | undefined
}

/** Checks all watch events of a client. */
export const watchProblems = (
  { client, entries }: History,
  { events: known, mayRead = () => true, isHidden = () => false, isCommitted = () => true, causeOf = () => undefined }: WatchChecks,
): readonly Violation[] => {
  const wrong: Violation[] = []
  const watches = new Map<string, Watch>()
  /** The known events that the client has received, or that were reported as missing. */
  const done = new Set<WatchEvent>()
  /** The events that will arrive too late. */
  const late: string[] = []
  /** The paths with an event on this connection, and the zxid at which their watch was set. */
  const told = new Map<string, { readonly since: number; readonly place: Place }>()
  /**
   * The nodes whose watch on this connection only the server still has: the event of the older watch of the same node made the client forget both.
   */
  const forgotten = new Map<string, Watch>()
  /** The last change with an event on this connection. */
  let newest: { readonly event: WatchEvent; readonly place: Place } | undefined
  let last = 0
  /** The zxid of the first reply to several requests that register the watches again, until the last reply. */
  let firstRenewal: number | undefined

  const report = (guarantee: Guarantee, what: string, ...evidence: readonly (Place | undefined)[]): void =>
    void wrong.push(violation(guarantee, `${client}: ${what}`, ...evidence))
  const placeOf = ({ zxid, place }: WatchEvent): Place | undefined => causeOf(zxid) ?? place
  const text = ({ path, zxid }: WatchEvent): string => `${path} by ${zxidText(zxid)}`
  const end = ({ mode, path }: Watch): void => void watches.delete(`${mode} ${path}`)

  const set = (mode: WatchMode, path: string, since: number, place: Place, isOfAbsent = false): void => {
    const former = watches.get(`${mode} ${path}`)
    if (former?.state === "set") return
    const hasOlder = former?.state === "spent" && (former.isOfAbsent !== isOfAbsent || former.hasOlder)
    const events = known.of(mode, path)
    const next = firstIndex(events, ({ zxid }) => zxid > since)
    watches.set(`${mode} ${path}`, { mode, path, isOfAbsent, place, events, since, next, state: "set", hasOlder, returned: undefined })
  }

  /** The next event that the client must receive because of a watch. Of a watch that stays, only events like `wanted` count. */
  const dueOf = ({ events, state, next, mode }: Watch, wanted?: Told): WatchEvent | undefined => {
    if (state !== "set") return undefined
    const first = events[next]
    if (isOnce(mode)) return first !== undefined && mayRead(first) ? first : undefined
    for (let at = next, event = first; event !== undefined; at += 1, event = events[at])
      if (mayRead(event) && !done.has(event) && (wanted === undefined || isSame(event, wanted))) return event
    return undefined
  }

  /** Checks that there was an event for each known change up to this zxid. */
  const checkDue = (watch: Watch, { asked, zxid }: Answered, place: Place): void => {
    const { events } = watch
    for (let event = events[watch.next]; event !== undefined && event.zxid <= zxid && watch.state !== "spent"; event = events[watch.next]) {
      // After a reconnection, the present list of the node counts, which `renew` has checked.
      if (watch.state !== "lost" && !mayRead(event)) watch.state = isOnce(watch.mode) ? "spent" : "set"
      else if (!done.has(event)) {
        const isLate = comesLater(entries, place.index, event, watch)
        const problem = isLate
          ? `the event for the change of ${text(event)} arrived later`
          : `there was no event for the change of ${text(event)}`
        report(
          isLate ? "WatchBeforeState" : "WatchesNotLost",
          `the reply to ${asked._tag} has zxid ${zxidText(zxid)}, but ${problem}`,
          watch.place,
          placeOf(event),
          place,
        )
        if (isLate) late.push(`${event.event} ${event.path}`)
        done.add(event)
        if (isOnce(watch.mode)) end(watch)
      }
      watch.next += 1
      if (isOnce(watch.mode)) return
    }
  }

  /** Continues a watch after a reconnection without an event, because the client may not read the node. The client also keeps an older watch. */
  const keepHidden = (watch: Watch, isChanged: boolean, zxid: number): void => {
    const { mode, path, isOfAbsent, hasOlder } = watch
    const events = known.of(mode, path)
    const next = firstIndex(events, (event) => event.zxid > zxid)
    // A later reconnection still reports a hidden creation, however old it is.
    const since = isOfAbsent && isChanged ? watch.since : zxid
    watches.set(`${mode} ${path}`, { ...watch, events, next, since, state: isChanged ? "spent" : "set" })
    // The server can have accepted the older watch, for the data.
    if (hasOlder && isOfAbsent) forgotten.set(path, watch)
  }

  /** Checks the events for the changes that the client has missed before another server has accepted all of its watches. */
  const renew = (answer: Answered, place: Place): void => {
    const { zxid } = answer
    // A watch in an earlier request can have had its event for any change up to now.
    const isExact = (firstRenewal ?? zxid) === zxid
    const renewed = [...watches.values()].filter(({ state }) => state === "lost")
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

  const answered = (answer: Answered, index: number): void => {
    const { asked, zxid, err } = answer
    const here = { client, index }
    const isEarly = newest !== undefined && zxid < newest.event.zxid
    if (newest !== undefined && isEarly) {
      const what = `the reply to ${asked._tag} has zxid ${zxidText(zxid)}, but arrived after the event for the change of ${text(newest.event)}`
      report("WatchesInOrder", what, placeOf(newest.event), newest.place, here)
      newest = undefined
    }
    for (const watch of watches.values()) if (watch.state !== "lost") checkDue(watch, answer, here)
    if (asked._tag === "watches" && err === 0) {
      if (hasFurtherRenewal(entries, index)) firstRenewal ??= zxid
      else renew(answer, here)
      for (const path of asked.followed) set("recursive", path, zxid, here)
      for (const path of asked.persisted ?? []) set("persistent", path, zxid, here)
    }
    last = Math.max(last, zxid)
    if (!("path" in asked)) return
    const [sight] = answer.sights as readonly (Sight | undefined)[]
    const event = told.get(asked.path)
    if (!isEarly && asked._tag !== "children" && event !== undefined && sight?.node && sight.node.mzxid <= event.since)
      report(
        "ReadsInOrder",
        `received an event for a change of ${asked.path} after ${zxidText(event.since)}, but then read the old node`,
        event.place,
        here,
      )
    const mode = modeOf(answer)
    if (mode !== undefined) set(mode, asked.path, zxid, here, sight?.node === null)
  }

  /** True for the event of a watch that only the server still has. */
  const isForgotten = (one: Told): boolean => {
    const watch = forgotten.get(one.path)
    if (watch === undefined) return false
    forgotten.delete(one.path)
    const { events, since } = watch
    return !known.isComplete(one.event, one.path, since) || events.some((other) => isSame(other, one) && other.zxid > since)
  }

  const heard = (one: Told, index: number): void => {
    const { event, path } = one
    const here = { client, index }
    const isLate = late.indexOf(`${event} ${path}`)
    if (isLate !== -1) return void late.splice(isLate, 1)
    const concerned = [...watches.values()].filter((watch) => concerns(watch.mode, watch.path, event, path))
    // The event of another watch. With it, the client also forgets the watches that have ended without its knowledge.
    for (const watch of concerned) if (watch.state === "spent") end(watch)
    const all = concerned.filter(({ state }) => state !== "spent")
    const present = all.filter(({ state }) => state === "set")
    const [first] = all
    if (first !== undefined && event !== "childrenChanged") told.set(path, { since: first.since, place: here })
    if (present.length === 0) {
      // A deleted node has one event for the data, and one for the children.
      const renewed = all.find(
        ({ returned, hasOlder }) => returned === undefined || (hasOlder && event === "created" && returned.event !== "created"),
      )
      if (renewed !== undefined) renewed.returned = one
      else if (!isForgotten(one)) report("WatchesNotRepeated", `received ${event} for ${path} without a watch`, here)
      return
    }
    const due = present.flatMap((watch) => dueOf(watch, one) ?? []).filter((other) => isSame(other, one))
    const [match] = due.toSorted((a, b) => a.zxid - b.zxid)
    const { since, place } = present.find(({ mode }) => isOnce(mode)) ?? present[0]!
    const isComplete = known.isComplete(event, path, present.some(({ mode }) => isOnce(mode)) ? since : undefined)
    for (const watch of present) if (isOnce(watch.mode)) end(watch)
    if (match !== undefined) done.add(match)
    if (!isComplete) return
    if (match === undefined) {
      report("WatchesNotRepeated", `received ${event} for ${path} after ${zxidText(since)}, but there was no such change`, place, here)
      return
    }
    const missed = [...watches.values()].flatMap((watch) => dueOf(watch) ?? []).find(({ zxid }) => zxid < match.zxid)
    if (missed === undefined) {
      if (match.zxid > (newest?.event.zxid ?? 0)) newest = { event: match, place: here }
    } else
      report(
        "WatchesInOrder",
        `received the event for the change of ${text(match)} before the event for the change of ${text(missed)}`,
        placeOf(missed),
        placeOf(match),
        here,
      )
  }

  /** Continues a spent watch after the last reply. The creation of its node then counts as a change of the children: the server compares pzxid. */
  const revive = (watch: Watch): void => {
    if (watch.mode === "child") watch.events = known.of("persistent", watch.path).filter(({ event }) => event !== "dataChanged")
    watch.next = firstIndex(watch.events, ({ zxid }) => zxid > last)
  }

  for (const [index, entry] of entries.entries())
    if (entry._tag === "answered" && !isBarePing(entry)) answered(entry, index)
    else if (entry._tag === "told") heard(entry, index)
    else if (entry._tag === "lost") {
      told.clear()
      forgotten.clear()
      late.length = 0
      newest = undefined
      firstRenewal = undefined
      for (const watch of watches.values())
        if (!isOnce(watch.mode) || watch.returned !== undefined) end(watch)
        else {
          if (watch.state === "spent") revive(watch)
          watch.state = "lost"
        }
    }
  return wrong
}
