/** Collects the known facts about writes and sessions, from the histories of all clients and the final tree. */
import type { Asked, Change, History, Node, Sight } from "../clients/history.ts"
import type { Place } from "./violation.ts"

/** The final tree of all servers. */
export type LastTree = {
  /** The zxid of its last transaction. */
  readonly zxid: number
  /** The nodes by path, without the root and /zookeeper. */
  readonly nodes: ReadonlyMap<string, Node>
  readonly sessions: ReadonlySet<string>
}

/** A write of data, and its result. */
export type Write = {
  readonly client: string
  /** The entry with the reply, or with the loss of the connection. */
  readonly place: Place
  readonly change: Extract<Change, { readonly data: string }>
  /** Its request, which can be a multi with other changes. */
  readonly asked: Asked
  /** The zxid of the write; undefined if it was refused, -1 if its result is unknown. */
  zxid: number | undefined
  /** The zxid in the reply if the write was refused. */
  readonly refusedAt: number | undefined
}

/** A session, as far as its client knows. */
type Session = {
  readonly client: string
  readonly opened: Place
  /** The zxid of its last acknowledged change. */
  lastDone: number
  /** The zxid of its closeSession transaction; undefined if the client has not received the reply to this request. */
  endedBy: number | undefined
  /** The reply to closeSession. */
  closed: Place | undefined
}

/** The owner of persistent nodes. It never ends. */
export const noSession: Session = { client: "", opened: { client: "", index: 0 }, lastDone: 0, endedBy: undefined, closed: undefined }

/** The known facts. */
export type Known = {
  /** Undefined if the final tree could not be read. */
  readonly last: LastTree | undefined
  /** The replies to changes and closeSession requests, by the zxid of their transaction. */
  readonly causes: ReadonlyMap<number, Place>
  /** The writes by their data, which are unique. */
  readonly writes: ReadonlyMap<string, Write>
  /** Paths with at least one request for a deletion, and paths of nodes that servers may delete. */
  readonly deletions: ReadonlySet<string>
  /** The paths in all requests for creations. For sequential nodes, they have no number. */
  readonly creations: ReadonlySet<string>
  /** The data of refused creations by their path. */
  readonly refusedCreations: ReadonlyMap<string, readonly string[]>
  /** The paths in `creations` that end like that of a sequential node, without the number. */
  readonly numbered: ReadonlySet<string>
  /** Paths with changes of unknown result. */
  readonly unsureDeletions: ReadonlySet<string>
  readonly unsureCreations: ReadonlySet<string>
  readonly unsureSets: ReadonlySet<string>
  /** For each path with a creation of unknown result: the sessions that can own the node. `noSession` stands for persistent nodes. */
  readonly unsureOwners: ReadonlyMap<string, ReadonlySet<Session>>
  readonly sessions: ReadonlyMap<string, Session>
}

/** The zxid of a write with an unknown result. */
export const unsure = -1

/** The path of a sequential node without its number. */
export const withoutNumber = (path: string): string => path.replace(/\d{10}$/, "")

/** Collects the facts from the histories. */
export const knownFrom = (histories: readonly History[], last: LastTree | undefined): Known => {
  const writes = new Map<string, Write>()
  const causes = new Map<number, Place>()
  const deletions = new Set<string>()
  const creations = new Set<string>()
  const refusedCreations = new Map<string, string[]>()
  const numbered = new Set<string>()
  const unsureDeletions = new Set<string>()
  const unsureCreations = new Set<string>()
  const unsureSets = new Set<string>()
  const unsureOwners = new Map<string, Set<Session>>()
  const sessions = new Map<string, Session>()
  const mayGo = (path: string): void => {
    deletions.add(path)
    unsureDeletions.add(path)
  }
  const take = (place: Place, asked: Asked, zxid: number | undefined, sights: readonly Sight[] = [], refusedAt?: number): void => {
    if (asked._tag !== "change") return
    for (const change of asked.changes) {
      if ("data" in change) writes.set(change.data, { client: place.client, place, change, asked, zxid, refusedAt })
      if (change._tag === "create" && refusedAt !== undefined)
        refusedCreations.set(change.path, [...(refusedCreations.get(change.path) ?? []), change.data])
      if (change._tag === "create") creations.add(change.path)
      if (change._tag === "create" && withoutNumber(change.path) !== change.path) numbered.add(withoutNumber(change.path))
      if (change._tag === "create" && change.mayVanish === true) for (const { path } of [change, ...sights]) mayGo(path)
      if (change._tag === "create" && zxid === unsure) unsureCreations.add(change.path)
      if (change._tag === "set" && zxid === unsure) unsureSets.add(change.path)
      if (change._tag !== "delete") continue
      deletions.add(change.path)
      if (zxid === unsure) unsureDeletions.add(change.path)
    }
  }
  for (const { client, entries } of histories) {
    let session: Session | undefined
    for (const [index, entry] of entries.entries()) {
      const place = { client, index }
      if (entry._tag === "opened") {
        session = sessions.get(entry.session) ?? { client, opened: place, lastDone: 0, endedBy: undefined, closed: undefined }
        sessions.set(entry.session, session)
      } else if (entry._tag === "lost" || entry._tag === "unclear")
        for (const asked of entry._tag === "lost" ? entry.unanswered : [entry.asked]) {
          take(place, asked, unsure)
          if (asked._tag !== "change" || session === undefined) continue
          for (const change of asked.changes)
            if (change._tag === "create") {
              const owners = unsureOwners.get(change.path) ?? new Set()
              unsureOwners.set(change.path, owners.add(change.isEphemeral ? session : noSession))
            }
        }
      else if (entry._tag === "answered") {
        const { asked, err, zxid } = entry
        take(place, asked, err === 0 ? zxid : undefined, entry.sights, err === 0 ? undefined : zxid)
        if (err !== 0) continue
        if (asked._tag === "change" || asked._tag === "close") causes.set(zxid, place)
        if (session === undefined) continue
        if (asked._tag === "change") session.lastDone = zxid
        if (asked._tag !== "close") continue
        session.endedBy = zxid
        session.closed = place
      }
    }
  }
  return {
    last,
    causes,
    writes,
    deletions,
    creations,
    refusedCreations,
    numbered,
    unsureDeletions,
    unsureCreations,
    unsureSets,
    unsureOwners,
    sessions,
  }
}

/** The index of the first element of a sorted list for which the condition is true. It must be true for all later ones, too. */
export const firstIndex = <A>(sorted: readonly A[], isReached: (one: A) => boolean): number => {
  let [low, high] = [0, sorted.length]
  while (low < high) {
    const middle = (low + high) >> 1
    if (isReached(sorted[middle] as A)) high = middle
    else low = middle + 1
  }
  return low
}

/** Everything that `judge` needs. */
export type Recorded = {
  readonly histories: readonly History[]
  readonly last: LastTree | undefined
  /** The sessions of the clients that were active at the end; undefined if they are unknown. */
  readonly living: ReadonlySet<string> | undefined
}
