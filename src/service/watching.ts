/**
 * Watches. Events are sent while a transaction is applied, and therefore before any response that shows the change.
 * (Apache: DataTree's watch managers, NIOServerCnxn.process.)
 */
import { hasPermissionAt, permission } from "../prepare/access.ts"
import { eventType, writeReplyHeader, writeWatchEvent } from "../request/reply.ts"
import type { ReadRequest } from "../request/request.ts"
import type { WatchKind } from "./watch/watches.ts"
import { findText, pathTextAt } from "../tree/reading.ts"
import * as Row from "../tree/row.ts"
import type { Tree, TreeObserver } from "../tree/tree.ts"
import { txnType } from "../tree/txn.ts"
import { auditDeletion } from "./auditing.ts"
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

/**
 * Creates the tree observer that sends watch events. A client that may not read a node gets no event for it, as in ZooKeeper since 3.8.4.
 */
export const observerOf = (context: ServiceContext, tree: Tree): Omit<TreeObserver, "created" | "changed"> & Required<TreeObserver> => {
  const { watches } = context
  let changing = Row.none
  const notify = (connection: Connection, type: number, path: string): void => {
    const { rows } = tree.table
    const about = type === eventType.childrenChanged ? (rows[changing + Row.parent] as number) : changing
    if (!hasPermissionAt(tree, about, permission.read, connection.identities, context.settings.prepare)) return
    sendEvent(context, connection, type, path, tree.layout.zxidHigh, tree.layout.zxidLow)
  }
  return {
    created: (row) => {
      if (watches.isEmpty) return
      changing = row
      watches.created(pathTextAt(tree, row), notify)
    },
    deleted: (row) => {
      const { body, clientHigh, clientLow } = tree.layout
      if (context.dependencies.audit !== undefined && body.type === txnType.closeSession)
        auditDeletion(context, (BigInt(clientHigh) << 32n) | BigInt(clientLow >>> 0), pathTextAt(tree, row))
      if (watches.isEmpty) return
      changing = row
      watches.deleted(pathTextAt(tree, row), notify)
    },
    changed: (row) => {
      if (watches.isEmpty) return
      changing = row
      watches.dataChanged(pathTextAt(tree, row), notify)
    },
  }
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
