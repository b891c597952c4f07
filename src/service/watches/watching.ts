/**
 * Watches. The events of a transaction are sent as soon as it is applied, before any response that
 * shows the change. If they are many, the rest follows through the backlog. (Apache: DataTree's watch managers, NIOServerCnxn.process.)
 */
import { intAt } from "../../base/int-bytes.ts"
import { advance } from "../../base/progress.ts"
import type { Sizes } from "../../base/sizes.ts"
import type { Zxid } from "../../base/zxid.ts"
import { hasPermission, hasPermissionAt, permission } from "../../request/prepare/access.ts"
import { eventType, writeReplyHeader, writeWatchEvent } from "../../request/reply.ts"
import type { ReadRequest } from "../../request/request.ts"
import { type Applied, type Change, forEachPath, pathIn } from "../../store/tree/apply.ts"
import { clientRefusal, type Need } from "../../store/tree/pool.ts"
import { findText } from "../../store/tree/reading.ts"
import * as Row from "../../store/tree/row.ts"
import type { Tree } from "../../store/tree/tree.ts"
import { writeBytes, writerOf } from "../../wire/jute-writer.ts"
import { hasBacklog, postpone, postponeFor } from "../backlog.ts"
import type { Connection } from "../connection.ts"
import { closeConnection, type Connections } from "../connections.ts"
import type { ServiceDependencies, Settings } from "../dependencies.ts"
import { beginFrame, type LastZxid, type Output, send } from "../output.ts"
import { ageKept, dropKept, keptBytes, type Renewals, useKept } from "./renewals.ts"
import { watchBytesMax } from "./table.ts"
import { type OneTimeList, oneTimeLists, type Watches, type WatchKind } from "./watches.ts"

export type Watching = {
  readonly watches: Watches<Connection>
  readonly renewals: Renewals

  readonly settings: Settings
  readonly sizes: Sizes["service"]
  readonly dependencies: ServiceDependencies
  readonly output: Readonly<Output>
  readonly connections: Readonly<Connections>
}

/** KeeperState.SyncConnected, the only state in events from a server. */
const connected = 3

/** The xid of watch events. */
const eventXid = -1

/**
 * Sends an event. The zxid is that of the transaction that caused it, or -1 (both halves) if it is
 * unknown.
 */
const sendEvent = (
  watching: Watching,
  connection: Connection,
  type: number,
  path: string,
  zxidHigh = -1,
  zxidLow = -1,
): void => {
  const writer = beginFrame(watching.output)
  writeReplyHeader(writer, eventXid, zxidHigh, zxidLow, 0)
  writeWatchEvent(writer, { type, state: connected, path })
  send(watching.output, connection, false)
}

/**
 * Fires the watches of one change. A client that may not read a node gets no event for it, as in
 * ZooKeeper since 3.8.4.
 */
const fireWatches = (watching: Watching, change: Change, changed: string, { zxidHigh, zxidLow }: LastZxid): void =>
  watching.watches[change.type](changed, (connection, type, path) => {
    const acl = (type === eventType.childrenChanged ? change.parentAcl : undefined) ?? change.acl
    if (!hasPermission(acl, permission.read, connection.identities, watching.settings.prepare)) return
    sendEvent(watching, connection, type, path, zxidHigh, zxidLow)
  })

/** The work for a path without watches, in events. */
const searchWork = 1 / 16

const lengthBytes = 4

/** Fires the watches of a change until the slice is over. Returns the rest of the change, if there is one. */
const fireSlice = (watching: Watching, change: Change, zxid: LastZxid): Change | undefined => {
  const { watches, output } = watching
  const { backlog, counters } = output
  for (let from = change.pathFrom, to = change.pathTo; !watches.isEmpty;) {
    if (backlog.workLeft <= 0) {
      if (backlog.extraPaths === 0) return { ...change, pathFrom: from, pathTo: to }
      backlog.extraPaths -= 1
    }
    advance(output.progress)
    backlog.workLeft -= searchWork
    if (watches.mayFire(change.bytes, from, to)) {
      const { bytes } = watches
      const { sent } = counters
      fireWatches(watching, change, pathIn(change, from, to), zxid)
      watching.renewals.recentBytes += bytes - watches.bytes
      backlog.workLeft -= Math.max(counters.sent - sent, 1)
    }
    if (to === change.pathsTo) break
    from = to + lengthBytes
    to = from + intAt(change.bytes, to)
  }
  return undefined
}

/** The memory of a change without its paths. */
const changeBytes = 100

/** Leaves changes to the backlog. It gets copies, because the next transaction reuses the originals. */
const fireLater = (watching: Watching, changes: readonly Change[], { txn, bytes: txnBytes }: Applied): void => {
  const lengthOf = ({ pathFrom, pathsTo }: Change): number => pathsTo - pathFrom
  const paths = writerOf(changes.reduce((sum, change) => (change.bytes === txnBytes ? sum + lengthOf(change) : sum), 0))
  const copies = changes.map((change): Change => {
    const { bytes, pathFrom, pathTo, pathsTo } = change
    advance(watching.output.progress)
    if (bytes !== txnBytes) return { ...change }
    const shift = paths.at - pathFrom
    writeBytes(paths, bytes, pathFrom, pathsTo)
    return {
      ...change,
      bytes: paths.bytes,
      pathFrom: pathFrom + shift,
      pathTo: pathTo + shift,
      pathsTo: pathsTo + shift,
    }
  })
  const arrays = [...new Set(copies.map(({ bytes }) => bytes))]
  const memoryBytes = arrays.reduce((sum, { length }) => sum + length, changeBytes * copies.length)
  const zxid = { zxidHigh: txn.zxidHigh, zxidLow: txn.zxidLow }
  const { backlog } = watching.output
  // The paths that a transaction does not list can be millions, so they do not count.
  if (backlog.first !== undefined)
    for (const change of changes) if (change.bytes === txnBytes) forEachPath(change, () => (backlog.extraPaths += 1))
  let next = 0
  postpone(backlog, undefined, memoryBytes, () => {
    for (; next < copies.length; next += 1) {
      const rest = fireSlice(watching, copies[next] as Change, zxid)
      if (rest === undefined) continue
      copies[next] = rest
      return false
    }
    return true
  })
}

/** Sends the watch events for the changes of a transaction, now or through the backlog. */
export const sendEvents = (watching: Watching, applied: Applied): void => {
  const { txn, changes, changeCount } = applied
  const { backlog } = watching.output
  if (hasBacklog(backlog))
    return changeCount === 0 ? undefined : fireLater(watching, changes.slice(0, changeCount), applied)
  backlog.workLeft =
    watching.dependencies.nextTurn === undefined ? Number.POSITIVE_INFINITY : watching.sizes.turnEventsMax
  for (let index = 0; index < changeCount && !watching.watches.isEmpty; index += 1) {
    const rest = fireSlice(watching, changes[index] as Change, txn)
    if (rest !== undefined) return fireLater(watching, [rest].concat(changes.slice(index + 1, changeCount)), applied)
  }
}

/**
 * Closes the connections with the most watches, while the pool is overfull. That happens on a
 * learner, because it cannot refuse the growth of its tree. Must be called at each tick.
 */
export const limitWatches = (watching: Watching): void => {
  const { watches, settings, sizes } = watching
  const { pool } = settings.prepare
  ageKept(watching.renewals)
  if (clientRefusal(pool, "survival") === undefined) return
  dropKept(watching.renewals)
  for (const watcher of watches.largestFirst()) {
    const why = clientRefusal(pool, "survival")
    if (why === undefined || watches.bytesFor(watcher) <= sizes.fewWatchesBytes) return
    closeConnection(watching.connections, watcher, "too_many_watches", why)
  }
}

/** A client must leave this share of its watches' memory free, so that a single one cannot fill the pool. */
const leftShare = 1 / 8

const watchRefusal = ({ watches, settings }: Watching, connection: Connection, need: Need): string | undefined =>
  clientRefusal(settings.prepare.pool, need, leftShare * watches.bytesFor(connection))

/** True if a client with watches of `bytes` has had room for one more at this path before. */
const isRenewal = (connection: Connection, bytes: number, path: string): boolean =>
  bytes + path.length < connection.watchBytesMax

/** True if the pool has no room for this watch. Its request must then fail. Logs the reason. */
export const refusesWatch = (watching: Watching, connection: Connection, path: string, kind: WatchKind): boolean => {
  const { watches, settings, sizes } = watching
  const bytes = watches.bytesFor(connection)
  // Without kept memory, a renewal makes the pool grow, and must leave room for new sessions.
  const renewal = keptBytes(watching.renewals) > 0 ? "renewal" : "lock"
  if (isRenewal(connection, bytes, path) && clientRefusal(settings.prepare.pool, renewal) === undefined) return false
  // A client that waits for a lock needs a watch.
  const why = watchRefusal(watching, connection, bytes + path.length <= sizes.fewWatchesBytes ? "return" : "growth")
  if (why === undefined || watches.has(connection, path, kind)) return false
  settings.prepare.refused(
    `too_many_watches: a client at ${connection.stats.address} has watches of ${bytes} bytes, and ${why}`,
  )
  return true
}

const addWatchLater = (watching: Watching, connection: Connection, path: string, kind: WatchKind): void =>
  postponeFor(watching.output.backlog, connection, watchBytesMax(path), () =>
    addWatch(watching, connection, path, kind),
  )

/** Adds a watch. */
export const addWatch = (watching: Watching, connection: Connection, path: string, kind: WatchKind): void => {
  // The answer or an event can have ended the connection.
  if (connection.phase === "closed" && !watching.output.backlog.endings.has(connection)) return
  if (hasBacklog(watching.output.backlog)) return addWatchLater(watching, connection, path, kind)
  const { watches, renewals } = watching
  if (isRenewal(connection, watches.bytesFor(connection), path)) {
    const bytes = watches.bytes
    watches.add(connection, path, kind)
    return useKept(renewals, watches.bytes - bytes)
  }
  watches.add(connection, path, kind)
  connection.watchBytesMax = Math.max(connection.watchBytesMax, watches.bytesFor(connection))
}

const isAfter = (rows: Int32Array, at: number, { epoch, counter }: Zxid): boolean =>
  (rows[at] as number) > epoch || (rows[at] === epoch && (rows[at + 1] as number) >>> 0 > counter)

/** The event for a change that a watch has missed, if the node exists. */
const missedEvents = {
  data: eventType.dataChanged,
  exist: eventType.created,
  child: eventType.childrenChanged,
} as const

/**
 * Restores a one-time watch, or fires it if it has missed a change after `since`. Without `since`,
 * it has missed one. A missing node has no access control list, and `exists` shows every client
 * that it is missing. So every client gets the event for its deletion.
 */
const restore = (
  watching: Watching,
  connection: Connection,
  tree: Tree,
  list: OneTimeList,
  path: string,
  since?: Zxid,
): void => {
  if (connection.phase === "closed") return
  const row = findText(tree, path)
  if (row === Row.none)
    return list === "exist"
      ? addWatch(watching, connection, path, "data")
      : sendEvent(watching, connection, eventType.deleted, path)
  if (
    list !== "exist" &&
    since !== undefined &&
    !isAfter(tree.table.rows, row + (list === "data" ? Row.mzxid : Row.pzxid), since)
  )
    return addWatch(watching, connection, path, list)
  if (hasPermissionAt(tree, row, permission.read, connection.identities, watching.settings.prepare))
    return sendEvent(watching, connection, missedEvents[list], path)
  watching.watches.withhold(connection, path, list)
}

/**
 * Restores the watches of a client's earlier connection. (Apache: DataTree.setWatches, which checks
 * permissions since 3.9.6.)
 */
export const setWatches = (
  watching: Watching,
  connection: Connection,
  tree: Tree,
  request: Extract<ReadRequest, { readonly _tag: "setWatches" }>,
): void => {
  // The client also renews the watches that fire at once.
  const bytesMax = oneTimeLists.reduce(
    (sum, list) => request[list].reduce((bytes, path) => bytes + watchBytesMax(path), sum),
    connection.watchBytesMax,
  )
  for (const list of oneTimeLists)
    for (const path of request[list]) restore(watching, connection, tree, list, path, request.relativeZxid)
  for (const path of request.persistent) addWatch(watching, connection, path, "persistent")
  for (const path of request.persistentRecursive) addWatch(watching, connection, path, "recursive")
  connection.watchBytesMax = Math.max(connection.watchBytesMax, bytesMax)
  // Clients ignore an error of this request, and would wait for their events in vain.
  const why = watchRefusal(watching, connection, "return")
  if (why !== undefined) closeConnection(watching.connections, connection, "too_many_watches", why)
}

/**
 * Sends the events that setWatches has withheld, if a new identity permits them. A client may send
 * its credentials after its watches. ZooKeeper handles the two requests in different threads, so
 * such a client can get the events there, too.
 */
export const sendWithheldEvents = (watching: Watching, connection: Connection): void => {
  for (const [list, path] of watching.watches.takeWithheld(connection))
    restore(watching, connection, watching.dependencies.tree(), list, path)
}
