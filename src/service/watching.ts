/**
 * Watches. The events of a transaction are sent as soon as it is applied, before any response that shows the change.
 * (Apache: DataTree's watch managers, NIOServerCnxn.process.)
 */
import { hasPermission, permission } from "../prepare/access.ts"
import { eventType, writeReplyHeader, writeWatchEvent } from "../request/reply.ts"
import type { ReadRequest } from "../request/request.ts"
import type { WatchKind } from "./watch/watches.ts"
import { type Applied, type Change, pathOf } from "../tree/apply.ts"
import { findText } from "../tree/reading.ts"
import * as Row from "../tree/row.ts"
import type { Tree } from "../tree/tree.ts"
import type { Layout } from "../tree/txn-layout.ts"
import { beginFrame, type Connection } from "./connection.ts"
import { closeConnection, type ServiceContext, send } from "./service-context.ts"

/** KeeperState.SyncConnected, the only state in events from a server. */
const connected = 3

/** The xid of watch events. */
const eventXid = -1

/** Sends an event. The zxid is that of the transaction that caused it, or -1 (both halves) if it is unknown. */
const sendEvent = (context: ServiceContext, connection: Connection, type: number, path: string, zxidHigh = -1, zxidLow = -1): void => {
  const writer = beginFrame()
  writeReplyHeader(writer, eventXid, zxidHigh, zxidLow, 0)
  writeWatchEvent(writer, { type, state: connected, path })
  send(context, connection)
}

/** Fires the watches of one change. A client that may not read a node gets no event for it, as in ZooKeeper since 3.8.4. */
const fireWatches = (context: ServiceContext, change: Change, { zxidHigh, zxidLow }: Layout): void =>
  context.watches[change.type](pathOf(change), (connection, type, path) => {
    const acl = (type === eventType.childrenChanged ? change.parentAcl : undefined) ?? change.acl
    if (!hasPermission(acl, permission.read, connection.identities, context.settings.prepare)) return
    sendEvent(context, connection, type, path, zxidHigh, zxidLow)
  })

/** Sends the watch events for the changes of a transaction. */
export const sendEvents = (context: ServiceContext, { txn, changes, changeCount }: Applied): void => {
  for (let index = 0; index < changeCount && !context.watches.isEmpty; index += 1) fireWatches(context, changes[index] as Change, txn)
}

/** Adds a watch. If all watches together use too much memory, the connection that uses the most is closed. */
export const addWatch = (context: ServiceContext, connection: Connection, path: string, kind: WatchKind): void => {
  const { watches, settings } = context
  // A setWatches request adds several watches. If one of them exceeds the memory limit, the connection can be closed before the next one is
  // added.
  if (connection.phase === "closed") return
  watches.add(connection, path, kind)
  if (watches.bytes <= settings.watchBytesMax) return
  const largestWatcher = watches.largestWatcher()
  if (largestWatcher !== undefined) closeConnection(context, largestWatcher, "too_many_watches")
}

const isAfter = (rows: Int32Array, at: number, { epoch, counter }: { readonly epoch: number; readonly counter: number }): boolean =>
  (rows[at] as number) > epoch || (rows[at] === epoch && (rows[at + 1] as number) >>> 0 > counter)

/**
 * Restores the watches of a client's earlier connection. One-time watches that missed a change fire immediately. (Apache:
 * DataTree.setWatches.)
 */
export const setWatches = (
  context: ServiceContext,
  connection: Connection,
  tree: Tree,
  request: Extract<ReadRequest, { readonly _tag: "setWatches" }>,
): void => {
  const { rows } = tree.table
  const { relativeZxid } = request
  for (const path of request.data) {
    const row = findText(tree, path)
    if (row === Row.none) sendEvent(context, connection, eventType.deleted, path)
    else if (isAfter(rows, row + Row.mzxid, relativeZxid)) sendEvent(context, connection, eventType.dataChanged, path)
    else addWatch(context, connection, path, "data")
  }
  for (const path of request.exist) {
    if (findText(tree, path) === Row.none) addWatch(context, connection, path, "data")
    else sendEvent(context, connection, eventType.created, path)
  }
  for (const path of request.child) {
    const row = findText(tree, path)
    if (row === Row.none) sendEvent(context, connection, eventType.deleted, path)
    else if (isAfter(rows, row + Row.pzxid, relativeZxid)) sendEvent(context, connection, eventType.childrenChanged, path)
    else addWatch(context, connection, path, "child")
  }
  for (const path of request.persistent) addWatch(context, connection, path, "persistent")
  for (const path of request.persistentRecursive) addWatch(context, connection, path, "recursive")
}
