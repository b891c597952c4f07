/** The watches of one client, as its history shows them. */
import type { Entry } from "../clients/history.ts"
import { firstIndex } from "./evidence.ts"
import type { Place } from "./violation.ts"
import type { WatchEvent, WatchEvents, WatchMode } from "./watch-events.ts"

export type Told = Extract<Entry, { readonly _tag: "told" }>

export type Watch = {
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

export const isOnce = (mode: WatchMode): boolean => mode === "data" || mode === "child"

export const isSame = (one: Pick<Told, "event" | "path">, other: Pick<Told, "event" | "path">): boolean =>
  one.event === other.event && one.path === other.path

export type WatchTable = {
  /** The watches in the order in which they were set. */
  readonly all: () => IterableIterator<Watch>
  /** Sets a watch at the zxid `since`, unless it is set already. */
  readonly set: (mode: WatchMode, path: string, since: number, place: Place, isOfAbsent?: boolean) => void
  /** Replaces the watch with the same mode and path. */
  readonly put: (watch: Watch) => void
  readonly end: (watch: Watch) => void
}

/** Creates an empty table. */
export const watchTableOf = (known: WatchEvents): WatchTable => {
  const watches = new Map<string, Watch>()
  const put = (watch: Watch): void => void watches.set(`${watch.mode} ${watch.path}`, watch)
  const end = ({ mode, path }: Watch): void => void watches.delete(`${mode} ${path}`)

  const set = (mode: WatchMode, path: string, since: number, place: Place, isOfAbsent = false): void => {
    const former = watches.get(`${mode} ${path}`)
    if (former?.state === "set") return
    const hasOlder = former?.state === "spent" && (former.isOfAbsent !== isOfAbsent || former.hasOlder)
    const events = known.of(mode, path)
    const next = firstIndex(events, ({ zxid }) => zxid > since)
    put({ mode, path, isOfAbsent, place, events, since, next, state: "set", hasOlder, returned: undefined })
  }

  return { all: () => watches.values(), set, put, end }
}
