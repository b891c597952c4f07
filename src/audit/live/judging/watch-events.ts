/**
 * Derives the watch events that servers must send: from the known changes of nodes, or from the replies of all clients. In the second
 * case, changes without a reply can cause further events.
 */
import { parentOf } from "../../../client/protocol/path.ts"
import type { Acl } from "../../../store/tree/acl.ts"
import { type EventName } from "../clients/history.ts"
import { firstIndex, type Known, noSession, unsure, withoutNumber } from "./evidence.ts"
import type { Stories } from "./nodes.ts"
import { type Place } from "./violation.ts"
import { statesAround } from "./write-conditions.ts"

/** A change of a node. The access control lists of the node and of its parent decide which clients receive the events. */
export type TreeChange = {
  readonly zxid: number
  readonly event: Exclude<EventName, "childrenChanged">
  readonly path: string
  readonly acl?: readonly Acl[]
  readonly aclAbove?: readonly Acl[]
  /** A reply that shows the change. */
  readonly place?: Place | undefined
}

/** An event. Clients receive it only if `acl` allows them to read the node. */
export type WatchEvent = Pick<TreeChange, "zxid" | "path" | "acl" | "place"> & { readonly event: EventName }

/** Watches for one event of the data or of the children, and watches that stay. */
export type WatchMode = "data" | "child" | "persistent" | "recursive"

/** The known facts about changes. */
export type WatchEvents = {
  /** The events of a watch, in the order of their zxids. */
  readonly of: (mode: WatchMode, path: string) => readonly WatchEvent[]
  /** True if there are no other events of this kind; with `since`, if the first one after this zxid is known. */
  readonly isComplete: (event: EventName, path: string, since?: number) => boolean
  /** True if the node exists after a transaction. Undefined if this is unknown. */
  readonly isThere: (path: string, zxid: number) => boolean | undefined
}

const isAtOrBelow = (path: string, above: string): boolean => path === above || above === "/" || path.startsWith(`${above}/`)

/** True if a watch can cause the event. */
export const concerns = (mode: WatchMode, watched: string, event: EventName, path: string): boolean => {
  if (mode === "recursive") return event !== "childrenChanged" && isAtOrBelow(path, watched)
  if (path !== watched) return false
  return mode === "persistent" || event === "deleted" || (event === "childrenChanged") === (mode === "child")
}

const push = (into: Map<string, WatchEvent[]>, event: WatchEvent): void => {
  const some = into.get(event.path)
  if (some === undefined) into.set(event.path, [event])
  else some.push(event)
}

/** Finds the events of each watch. `changes` must be in the order of their zxids. */
export const eventsOf = (changes: readonly TreeChange[]): WatchEvents["of"] => {
  const byPath = new Map<string, WatchEvent[]>()
  for (const change of changes) {
    const { zxid, event, path, aclAbove, place } = change
    push(byPath, change)
    if (event !== "dataChanged")
      push(byPath, { zxid, event: "childrenChanged", path: parentOf(path), place, ...(aclAbove && { acl: aclAbove }) })
  }
  const found = new Map<string, readonly WatchEvent[]>()
  return (mode, path) => {
    const key = `${mode} ${path}`
    const known = found.get(key)
    if (known !== undefined) return known
    const near = mode === "recursive" ? [...byPath].flatMap(([at, some]) => (isAtOrBelow(at, path) ? some : [])) : (byPath.get(path) ?? [])
    const events = near.filter((one) => concerns(mode, path, one.event, one.path)).toSorted((one, other) => one.zxid - other.zxid)
    found.set(key, events)
    return events
  }
}

/** Finds the events of all watches. */
export const shownEvents = (known: Known, stories: Stories): WatchEvents => {
  const { writes, unsureCreations, unsureDeletions, unsureOwners, deletions, last } = known
  const { lives, sightings, doubtful, changes } = stories
  const of = eventsOf(changes)

  /** The paths that can have been created or deleted without a reply, or several times in one multi. */
  const unclear = new Set([...unsureDeletions, ...doubtful])
  for (const [path, some] of lives) if (some.some(({ owner }) => owner !== "")) unclear.add(path)
  for (const [path, some] of sightings) if (some.some((one) => one.changes > 1)) unclear.add(path)
  const unclearParents = new Set([...unclear, ...unsureCreations].map(parentOf))
  for (const { change, zxid } of writes.values()) if (zxid === unsure) unclear.add(change.path)

  /** True if a node can have existed although no reply and no final tree describes it. */
  const isHidden = (path: string): boolean =>
    [path, withoutNumber(path)].some(
      (asked) =>
        unsureCreations.has(asked) &&
        (last === undefined || deletions.has(asked) || [...(unsureOwners.get(asked) ?? [])].some((owner) => owner !== noSession)),
    )

  /** True if the first change after `since` has made the next version, so that there was no other change in between. */
  const isNextVersion = (path: string, since: number): boolean => {
    const events = of("data", path)
    const due = events[firstIndex(events, ({ zxid }) => zxid > since)]?.zxid ?? 0
    const was = statesAround(stories, path, since)[0]?.node
    const [, change] = statesAround(stories, path, due - 1)
    const is = change?.at === due && change.changes === 1 ? change.node : undefined
    return was?.czxid === is?.czxid && was?.version === (is?.version ?? 0) - 1
  }

  return {
    of,
    isComplete: (event, path, since) => {
      if (event === "childrenChanged") return !unclearParents.has(path)
      if (unsureDeletions.has(withoutNumber(path))) return false
      if (!lives.has(path)) return !unclear.has(path) && !isHidden(path)
      return !unclear.has(path) || (since !== undefined && isNextVersion(path, since))
    },
    isThere: (path, zxid) => (lives.get(path)?.some(({ czxid, until }) => czxid <= zxid && zxid <= until) === true ? true : undefined),
  }
}
