/**
 * The watches of a client. A server removes them when the connection ends, so the client keeps all of them, and registers them at
 * the next server. (Apache: ZKWatchManager.)
 *
 * Servers before 3.9 keep only one data watch and one child watch for each connection and path, and a new watch replaces the old one. So a
 * read at a path with a persistent watch registers no one-shot watch at the server. Instead, the events of the persistent watch also
 * trigger the client's one-shot watches at this path. For recursive watches, the server sends events for created and deleted nodes, but no
 * childrenChanged. From these events, the client derives childrenChanged for its other watches at the parent. Newer servers send no event of a
 * child that the client may not read. But they keep several registrations, so watches of children are also registered beside a recursive one.
 */
import { PathMap } from "../../base/path-map.ts"
import { eventType } from "../../request/reply.ts"
import { parentOf } from "./path.ts"

/** A change of a node. "missed": the client may have missed changes, for example while the connection was lost, so read the nodes again. */
export type WatchEvent = {
  readonly type: "created" | "deleted" | "dataChanged" | "childrenChanged" | "missed"
  readonly path: string
}

/** A listener at a path. */
export type Watcher = {
  readonly notify: (event: WatchEvent) => void
  /** Reports that the session has ended or the watch was removed. No event follows. */
  readonly end: () => void
  /** Of several watchers with the same identity, only one is notified of an event. The identity is the application's function. */
  readonly identity?: unknown
}

/**
 * Kinds of watches. "data", "exist" and "child" are one-shot: for changes of the data, for the creation of a missing node, and for changes
 * of the list of children. "persistent" watches report every change of the node and of the list of its children. "recursive" watches report
 * every change of the node and everything below it.
 */
export type WatchKind = "data" | "exist" | "child" | PersistentKind
export type PersistentKind = "persistent" | "recursive"

/** The watches of one client. */
export type Watches = {
  readonly add: (kind: WatchKind, path: string, watcher: Watcher) => void
  /** False if the watcher was not there, for example because it has been notified. */
  readonly remove: (kind: WatchKind, path: string, watcher: Watcher) => boolean
  readonly has: (kind: WatchKind, path: string) => boolean
  /** Notifies the watchers of an event. `type` is the number in the protocol. */
  readonly fire: (type: number, path: string) => void
  /** The watched paths of a kind. */
  readonly paths: (kind: WatchKind) => readonly string[]
  /** Notifies persistent watches of "missed", after a reconnection or an event that cannot be decoded. */
  readonly missed: () => void
  /** Removes and ends all watchers of a kind at a path. False if there were none. */
  readonly end: (kind: WatchKind, path: string) => boolean
  readonly endAll: () => void
}

export const kinds: readonly WatchKind[] = ["data", "exist", "child", "persistent", "recursive"]

export const isPersistent = (kind: WatchKind): boolean => kind === "persistent" || kind === "recursive"

const typeNames = new Map<number, WatchEvent["type"]>(Object.entries(eventType).map(([name, type]) => [type, name as WatchEvent["type"]]))

/** The one-shot watches that an event at their path triggers. */
const oneShots: Readonly<Record<WatchEvent["type"], readonly WatchKind[]>> = {
  created: ["data", "exist"],
  dataChanged: ["data", "exist"],
  deleted: ["data", "exist", "child"],
  childrenChanged: ["child"],
  missed: [],
}

/** Creates an empty set of watches. */
export const watchesOf = (): Watches => {
  const recursive = new PathMap<Map<unknown, Watcher>>()
  const tables = new Map(kinds.map((kind) => [kind, kind === "recursive" ? recursive : new Map<string, Map<unknown, Watcher>>()]))
  const table = (kind: WatchKind): Map<string, Map<unknown, Watcher>> => tables.get(kind) as Map<string, Map<unknown, Watcher>>
  /**
   * One-shot watchers with the same identity are kept once. Persistent ones are kept separately, because each can be stopped
   * separately.
   */
  const keyOf = (kind: WatchKind, watcher: Watcher): unknown => (isPersistent(kind) ? watcher : (watcher.identity ?? watcher))
  const at = (kind: WatchKind, path: string): readonly Watcher[] => [...(table(kind).get(path)?.values() ?? [])]
  const take = (kind: WatchKind, path: string): readonly Watcher[] => {
    const watchers = at(kind, path)
    table(kind).delete(path)
    return watchers
  }
  const notifyAll = (watchers: readonly Watcher[], event: WatchEvent): void => {
    const notified = new Set<unknown>()
    for (const watcher of watchers) {
      const { identity = watcher } = watcher
      if (notified.has(identity)) continue
      notified.add(identity)
      watcher.notify(event)
    }
  }
  /**
   * The node for which childrenChanged was derived from the last event. Since 3.9, a server keeps a persistent and a recursive
   * registration side by side. It then sends childrenChanged as well, directly after the event of the child, and the client must
   * ignore it.
   */
  let derivedFor: string | undefined
  return {
    add: (kind, path, watcher) => {
      const key = keyOf(kind, watcher)
      const watchers = table(kind).get(path)
      if (watchers === undefined) table(kind).set(path, new Map([[key, watcher]]))
      else if (!watchers.has(key)) watchers.set(key, watcher)
    },
    remove: (kind, path, watcher) => {
      const watchers = table(kind).get(path)
      const key = keyOf(kind, watcher)
      if (watchers?.get(key) !== watcher) return false
      watchers.delete(key)
      if (watchers.size === 0) table(kind).delete(path)
      return true
    },
    has: (kind, path) => table(kind).has(path),
    fire: (number, path) => {
      const type = typeNames.get(number)
      if (type === undefined) return
      const event = { type, path }
      const isRepeated = type === "childrenChanged" && derivedFor === path && table("recursive").has(path)
      derivedFor = undefined
      // All watchers are collected first, because a listener may set a new watch.
      const ofNode = [...oneShots[type].flatMap((kind) => take(kind, path)), ...(isRepeated ? [] : at("persistent", path))]
      if (type !== "childrenChanged" && table("recursive").size > 0)
        ofNode.push(...[...(path === "/" ? [] : recursive.keysAtOrAbove(path)), "/"].flatMap((above) => at("recursive", above)))
      const parent = parentOf(path)
      // Without a recursive watch at the parent, the server sends childrenChanged itself.
      const ofParent =
        (type === "created" || type === "deleted") && path !== "/" && table("recursive").has(parent)
          ? [...take("child", parent), ...at("persistent", parent)]
          : []
      if (ofParent.length > 0) derivedFor = parent
      notifyAll(ofNode, event)
      notifyAll(ofParent, { type: "childrenChanged", path: parent })
    },
    paths: (kind) => [...table(kind).keys()],
    missed: () => {
      for (const kind of ["persistent", "recursive"] as const)
        for (const path of table(kind).keys()) notifyAll(at(kind, path), { type: "missed", path })
    },
    end: (kind, path) => {
      const watchers = take(kind, path)
      for (const watcher of watchers) watcher.end()
      return watchers.length > 0
    },
    endAll: () => {
      const watchers = kinds.flatMap((kind) => [...table(kind).values()].flatMap((found) => [...found.values()]))
      for (const kind of kinds) table(kind).clear()
      for (const watcher of watchers) watcher.end()
    },
  }
}
