/** A table of watches, by path and by watcher. (Apache: WatchManager, WatcherModeManager.) */
import { PathMap } from "../../../base/path-map.ts"
import { TextMap } from "../../../base/text-map.ts"

/**
 * `once` ends with the first event. `persistent` receives all events of its path. `recursive`
 * receives all events of its path and its descendants, except childrenChanged.
 */
export const mode = { once: 1, persistent: 2, recursive: 4 } as const

/** The sum of all mode bits. */
export const allModes = mode.once | mode.persistent | mode.recursive

const modesOfChildren = mode.once | mode.persistent

/**
 * The watch of one watcher at one path. `modes` is the sum of its modes. Watches of the same path
 * form a linked list, the newest first.
 */
type Watch<W> = {
  readonly watcher: W
  readonly path: string
  /** The memory of the watch and its path. */
  readonly bytes: number
  modes: number
  newer: Watch<W> | undefined
  older: Watch<W> | undefined
}

class OwnWatches<W> extends TextMap<Watch<W>> {
  bytes = 0
}

/** A table of watches, which the functions of this file change in place. */
export type Table<W> = {
  /** The newest watch of each path. */
  readonly byPath: Map<string, Watch<W>>
  /** The watches of each watcher, by path. */
  readonly byWatcher: Map<W, OwnWatches<W>>
  /** The number of watches. */
  count: number
  /** The number of recursive watches at each path that has some. */
  readonly recursive: PathMap<number>
  /** An estimate of the memory of all watches, in bytes. */
  bytes: number
}

/**
 * The memory of a watch without the characters of its path, and the further memory of a path with
 * recursive watches, in bytes. Both are measured just after the maps have doubled their size.
 */
const watchBytes = 208
const recursiveBytes = 112

/** One such character makes V8 use two bytes for each character of a string. */
const wide = /[\u0100-\uffff]/

const bytesOf = (path: string): number => watchBytes + (wide.test(path) ? 2 : 1) * path.length

/** An empty table. */
export const emptyTable = <W>(): Table<W> => ({
  byPath: new TextMap(),
  byWatcher: new Map(),
  count: 0,
  recursive: new PathMap(),
  bytes: 0,
})

const countRecursive = <W>(table: Table<W>, path: string, change: number): void => {
  const { recursive } = table
  const { size } = recursive
  const count = (recursive.get(path) ?? 0) + change
  if (count === 0) recursive.delete(path)
  else recursive.set(path, count)
  table.bytes += (recursive.size - size) * recursiveBytes
}

/**
 * Adds a watch, or adds the modes to the watcher's existing watch at this path.
 * (Apache: WatchStats, since 3.9.)
 */
export const add = <W>(table: Table<W>, watcher: W, path: string, modes: number): void => {
  const { byPath, byWatcher } = table
  let watches = byWatcher.get(watcher)
  if (watches === undefined) byWatcher.set(watcher, (watches = new OwnWatches()))
  const present = watches.get(path)
  if ((modes & ~(present?.modes ?? 0) & mode.recursive) !== 0) countRecursive(table, path, 1)
  if (present !== undefined) {
    present.modes |= modes
    return
  }
  const older = byPath.get(path)
  // Watches of the same path share one string.
  const watch: Watch<W> = {
    watcher,
    path: older?.path ?? path,
    bytes: older?.bytes ?? bytesOf(path),
    modes,
    newer: undefined,
    older,
  }
  if (older !== undefined) older.newer = watch
  byPath.set(watch.path, watch)
  watches.set(watch.path, watch)
  watches.bytes += watch.bytes
  table.count += 1
  table.bytes += watch.bytes
}

const unlink = <W>(table: Table<W>, watch: Watch<W>): void => {
  const { path, newer, older } = watch
  if (older !== undefined) older.newer = newer
  if (newer !== undefined) newer.older = older
  else if (older !== undefined) table.byPath.set(path, older)
  else table.byPath.delete(path)
  table.count -= 1
  table.bytes -= watch.bytes
  if ((watch.modes & mode.recursive) !== 0) countRecursive(table, path, -1)
}

const removeWatch = <W>(table: Table<W>, watch: Watch<W>): void => {
  unlink(table, watch)
  const watches = table.byWatcher.get(watch.watcher)
  if (watches !== undefined) watches.bytes -= watch.bytes
  // Most watchers have one watch, and deleting the last entry of a map takes longer than creating a
  // new map.
  if (watches?.size === 1) table.byWatcher.delete(watch.watcher)
  else watches?.delete(watch.path)
}

/** Removes modes of a watch. Removes the watch if no mode is left. */
const removeModes = <W>(table: Table<W>, watch: Watch<W>, modes: number): void => {
  const left = watch.modes & ~modes
  if (left === 0) return removeWatch(table, watch)
  if ((watch.modes & modes & mode.recursive) !== 0) countRecursive(table, watch.path, -1)
  watch.modes = left
}

/** True if the watcher has a watch with one of these modes at exactly this path. */
export const has = <W>({ byWatcher }: Table<W>, watcher: W, path: string, modes: number): boolean =>
  ((byWatcher.get(watcher)?.get(path)?.modes ?? 0) & modes) !== 0

/** Removes modes of a watch. Returns false if the watch had none of them. */
export const remove = <W>(table: Table<W>, watcher: W, path: string, modes: number): boolean => {
  const watch = table.byWatcher.get(watcher)?.get(path)
  if (watch === undefined || (watch.modes & modes) === 0) return false
  removeModes(table, watch, modes)
  return true
}

/** Removes all watches of a watcher. */
export const forget = <W>(table: Table<W>, watcher: W): void => {
  for (const watch of table.byWatcher.get(watcher)?.values() ?? []) unlink(table, watch)
  table.byWatcher.delete(watcher)
}

/** The memory of a watcher's watches, in bytes. */
export const bytesFor = <W>({ byWatcher }: Table<W>, watcher: W): number => byWatcher.get(watcher)?.bytes ?? 0

/** The watchers of a path, the newest first. */
export const watchersAt = <W>({ byPath }: Table<W>, path: string): readonly W[] => {
  const watchers: W[] = []
  for (let watch = byPath.get(path); watch !== undefined; watch = watch.older) watchers.push(watch.watcher)
  return watchers
}

const noWatchers: ReadonlySet<never> = new Set<never>()

/**
 * Returns the watchers to notify of a change of a path's children, each once. Removes their
 * one-time watches.
 */
export const takeForChildren = <W>(table: Table<W>, path: string): ReadonlySet<W> => {
  const newest = table.byPath.get(path)
  if (newest === undefined) return noWatchers
  const found = new Set<W>()
  for (let watch: Watch<W> | undefined = newest; watch !== undefined; watch = watch.older) {
    if ((watch.modes & modesOfChildren) !== 0) found.add(watch.watcher)
    if ((watch.modes & mode.once) !== 0) removeModes(table, watch, mode.once)
  }
  return found
}

/**
 * Returns the watchers to notify when a node is created, deleted or changed, each once. Includes
 * the watchers with a recursive watch at an ancestor. Removes the one-time watches at this path.
 */
export const takeForNode = <W>(table: Table<W>, path: string): ReadonlySet<W> => {
  const newest = table.byPath.get(path)
  if (newest === undefined && table.recursive.size === 0) return noWatchers
  const found = new Set<W>()
  for (let watch = newest; watch !== undefined; watch = watch.older) {
    found.add(watch.watcher)
    if ((watch.modes & mode.once) !== 0) removeModes(table, watch, mode.once)
  }
  if (table.recursive.size === 0 || path === "/") return found
  const above = (ancestor: string): void => {
    for (let watch = table.byPath.get(ancestor); watch !== undefined; watch = watch.older)
      if ((watch.modes & mode.recursive) !== 0) found.add(watch.watcher)
  }
  for (const ancestor of table.recursive.keysAtOrAbove(path)) above(ancestor)
  above("/")
  return found
}
