/**
 * Checks that each client receives the events of its watches: once, in the order of the changes, before any reply that has the zxid of the
 * change or a later one, and no other events.
 */
import { type Answered, type Entry, type History, isBarePing, type Sight, zxidText } from "../clients/history.ts"
import { firstIndex } from "./evidence.ts"
import { type Guarantee, type Place, type Violation, violation } from "./violation.ts"
import { concerns, type WatchEvent, type WatchEvents, type WatchMode } from "./watch-events.ts"
import { renewalOf } from "./watch-renewal.ts"
import { isOnce, isSame, type Told, type Watch, watchTableOf } from "./watch-table.ts"

/** The mode of the watch that a request has set. */
const modeOf = ({ asked, err, sights }: Answered): WatchMode | undefined => {
  if (asked._tag === "follow" || asked._tag === "persist")
    return err !== 0 ? undefined : asked._tag === "follow" ? "recursive" : "persistent"
  if (!("watch" in asked) || !asked.watch || (err !== 0 && (asked._tag !== "exists" || sights.length === 0))) return undefined
  return asked._tag === "children" ? "child" : "data"
}

const setsWatch = (entry: Entry | undefined, path: string): boolean =>
  entry?._tag === "answered" && "watch" in entry.asked && entry.asked.watch && entry.asked.path === path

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
  const watches = watchTableOf(known)
  const { set, end } = watches
  /** The known events that the client has received, or that were reported as missing. */
  const done = new Set<WatchEvent>()
  /** The events that will arrive too late. */
  const late: string[] = []
  /** The paths with an event on this connection, and the zxid at which their watch was set. */
  const told = new Map<string, { readonly since: number; readonly place: Place }>()
  /** The last change with an event on this connection. */
  let newest: { readonly event: WatchEvent; readonly place: Place } | undefined
  let last = 0

  const report = (guarantee: Guarantee, what: string, ...evidence: readonly (Place | undefined)[]): void =>
    void wrong.push(violation(guarantee, `${client}: ${what}`, ...evidence))
  const placeOf = ({ zxid, place }: WatchEvent): Place | undefined => causeOf(zxid) ?? place
  const text = ({ path, zxid }: WatchEvent): string => `${path} by ${zxidText(zxid)}`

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
      // After a reconnection, the present list of the node counts, which watch-renewal.ts has checked.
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

  const renewal = renewalOf({ entries, known, watches, isHidden, isCommitted, report, checkDue })

  const answered = (answer: Answered, index: number): void => {
    const { asked, zxid, err } = answer
    const here = { client, index }
    const isEarly = newest !== undefined && zxid < newest.event.zxid
    if (newest !== undefined && isEarly) {
      const what = `the reply to ${asked._tag} has zxid ${zxidText(zxid)}, but arrived after the event for the change of ${text(newest.event)}`
      report("WatchesInOrder", what, placeOf(newest.event), newest.place, here)
      newest = undefined
    }
    for (const watch of watches.all()) if (watch.state !== "lost") checkDue(watch, answer, here)
    if (asked._tag === "watches" && err === 0) {
      renewal.answered(answer, here)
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

  const heard = (one: Told, index: number): void => {
    const { event, path } = one
    const here = { client, index }
    const isLate = late.indexOf(`${event} ${path}`)
    if (isLate !== -1) return void late.splice(isLate, 1)
    const concerned = [...watches.all()].filter((watch) => concerns(watch.mode, watch.path, event, path))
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
      else if (!renewal.isForgotten(one)) report("WatchesNotRepeated", `received ${event} for ${path} without a watch`, here)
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
    const missed = [...watches.all()].flatMap((watch) => dueOf(watch) ?? []).find(({ zxid }) => zxid < match.zxid)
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
      renewal.connectionLost()
      late.length = 0
      newest = undefined
      for (const watch of watches.all())
        if (!isOnce(watch.mode) || watch.returned !== undefined) end(watch)
        else {
          if (watch.state === "spent") revive(watch)
          watch.state = "lost"
        }
    }
  return wrong
}
