/** Responses to reads, from this server's current tree. (Apache: FinalRequestProcessor.) */
import { errorCode } from "../../request/error-code.ts"
import {
  type AccessSettings,
  hasPermissionAt,
  type Identity,
  maskedAcl,
  permission,
  userOf,
} from "../../request/prepare/access.ts"
import { readRequest } from "../../request/reading.ts"
import { opCode, type ReadRequest, writePartHeader, writePartsEnd } from "../../request/request.ts"
import { writeAcl } from "../../store/tree/acl.ts"
import { freeBytes } from "../../store/tree/pool.ts"
import {
  aclAt,
  childrenBytesAt,
  descendantsAt,
  findPath,
  findText,
  parsedAclAt,
  pathTextAt,
  writeChildrenAt,
  writeDataAt,
  writeEphemeralsOf,
  writeStatAt,
} from "../../store/tree/reading.ts"
import * as Row from "../../store/tree/row.ts"
import type { Tree } from "../../store/tree/tree.ts"
import * as Jute from "../../wire/jute.ts"
import { makeRoom, writeInt, type Writer, writeText, writeVector } from "../../wire/jute-writer.ts"
import { encodeUtf8 } from "../../wire/utf8.ts"
import { mustWait, postponeFor } from "../backlog.ts"
import type { Connection } from "../connection.ts"
import { beginReply, type LastZxid, send } from "../output.ts"
import { countTraffic } from "../statistics/counters.ts"
import type { WatchSelection } from "../watches/watches.ts"
import { addWatch, refusesWatch, setWatches } from "../watches/watching.ts"
import type { Requests } from "./state.ts"

/** Sends a response that consists only of a header. */
const answerError = (requests: Requests, connection: Connection, tree: LastZxid, xid: number, err: number): void => {
  beginReply(requests.output, tree, xid, err)
  send(requests.output, connection)
}

const access = ({ settings }: Requests): AccessSettings => settings.prepare

const textBetween = (bytes: Uint8Array, from: number, to: number): string => {
  const text = Jute.textOf(bytes, from, to)
  return typeof text === "string" ? text : ""
}

const watchTable = {
  [opCode.exists]: "data",
  [opCode.getData]: "data",
  [opCode.getChildren]: "child",
  [opCode.getChildren2]: "child",
} as const

type PathRead = keyof typeof watchTable

const isPathRead = (type: number): type is PathRead => type in watchTable

const writeNode = (writer: Writer, tree: Tree, row: number, type: PathRead): void => {
  switch (type) {
    case opCode.exists:
      return writeStatAt(writer, tree, row)
    case opCode.getData:
      writeDataAt(writer, tree, row)
      return writeStatAt(writer, tree, row)
    case opCode.getChildren:
      return writeChildrenAt(writer, tree, row)
    case opCode.getChildren2:
      writeChildrenAt(writer, tree, row)
      return writeStatAt(writer, tree, row)
  }
}

/** The most bytes of an answer beside its list or data: its header and a stat. */
const besideContentBytes = 100

/**
 * Prepares the writer for the names of a node's children, because a long list must not be copied
 * while it grows. Returns false if the list exceeds the free memory, and logs that.
 */
const makeRoomForList = ({ settings, sizes }: Requests, writer: Writer, tree: Tree, row: number): boolean => {
  const { pool, refused } = settings.prepare
  const bytes = childrenBytesAt(tree, row) + besideContentBytes
  if (bytes > sizes.firstFrameBytes && writer.at + bytes > freeBytes(pool)) {
    const sizesText = `${bytes} bytes, but only ${Math.floor(freeBytes(pool))} are free`
    refused(
      `the list of the children of ${pathTextAt(tree, row)} needs ${sizesText}; delete other nodes, or give the server more memory`,
    )
    return false
  }
  makeRoom(writer, bytes)
  return true
}

/**
 * Answers exists, getData, getChildren and getChildren2. Most requests are of these types, so the
 * path is read directly from the request's bytes, without an intermediate object.
 */
const answerPathRead = (
  requests: Requests,
  connection: Connection,
  tree: Tree,
  xid: number,
  type: PathRead,
  reader: Jute.Reader,
  identities: readonly Identity[],
): void => {
  const length = Jute.skipBuffer(reader, "path")
  const to = reader.at
  const from = to - Math.max(length, 0)
  const watch = Jute.readBoolean(reader, "watch")
  if (reader.failure !== null) return answerError(requests, connection, tree, xid, errorCode.marshallingError)
  if (type === opCode.exists && (length === -1 || reader.bytes.subarray(from, to).includes(0)))
    return answerError(requests, connection, tree, xid, errorCode.badArguments)
  const row = findPath(tree, reader.bytes, from, to)
  if (row !== Row.none && !hasPermissionAt(tree, row, permission.read, identities, access(requests)))
    return answerError(requests, connection, tree, xid, errorCode.noAuth)
  // An exists request can set a watch on a missing node.
  const isWatched = row === Row.none ? watch && type === opCode.exists : watch
  const path = isWatched ? textBetween(reader.bytes, from, to) : ""
  if (isWatched && refusesWatch(requests.watching, connection, path, watchTable[type]))
    return answerError(requests, connection, tree, xid, errorCode.marshallingError)
  if (row === Row.none) {
    if (isWatched) addWatch(requests.watching, connection, path, "data")
    return answerError(requests, connection, tree, xid, errorCode.noNode)
  }
  const writer = beginReply(requests.output, tree, xid)
  const begin = writer.at
  if ((type === opCode.getChildren || type === opCode.getChildren2) && !makeRoomForList(requests, writer, tree, row))
    return answerError(requests, connection, tree, xid, errorCode.marshallingError)
  writeNode(writer, tree, row, type)
  countTraffic(requests.counters.readTraffic, reader.bytes, from, to, writer.at - begin, parsedAclAt(tree, row))
  send(requests.output, connection)
  // Only a successful request sets a watch, except for exists on a missing node. No change can be
  // applied between the answer and this line, so the watch does not miss one.
  if (watch) addWatch(requests.watching, connection, path, watchTable[type])
}

const lengthBytes = 4

/** The bytes of a node's data, or of its children's names; and those of its whole result in a multiRead. */
const resultSizes = (tree: Tree, row: number, type: PathRead): readonly [content: number, result: number] => {
  const { rows } = tree.table
  const dataBytes = Math.max(rows[row + Row.dataLength] as number, 0)
  if (type === opCode.getData) return [dataBytes, dataBytes + besideContentBytes]
  const bytes = childrenBytesAt(tree, row)
  return [bytes - lengthBytes * (1 + (rows[row + Row.childCount] as number)), bytes + besideContentBytes]
}

/**
 * Writes the results of a multiRead. Each part succeeds or fails separately, and none sets a watch.
 * Returns an error code if the request exceeds a limit. Without these limits, a short request that
 * reads the same data many times could create a huge response.
 */
const writeMultiRead = (
  requests: Requests,
  identities: readonly Identity[],
  tree: Tree,
  writer: Writer,
  { operations }: Extract<ReadRequest, { readonly _tag: "multiRead" }>,
): number => {
  const { multiRead, prepare } = requests.settings
  // Unlike a list, the request can be divided, so it leaves room for others.
  const answerBytesMax = Math.floor(freeBytes(prepare.pool) / 4)
  const refuse = (what: string, key: string): number => {
    prepare.refused(`a multiRead has more than ${what}; divide it into several requests, or raise multiRead.${key}`)
    return errorCode.badArguments
  }
  if (multiRead.operationsMax > 0 && operations.length > multiRead.operationsMax)
    return refuse(`${multiRead.operationsMax} operations`, "maxOps")
  // The sizes come first, so that a refused request takes no memory, and the buffer grows only once.
  let [content, answerBytes] = [0, 0]
  const parts = []
  for (const { _tag, path } of operations) {
    const row = findText(tree, path)
    const err =
      row === Row.none
        ? errorCode.noNode
        : hasPermissionAt(tree, row, permission.read, identities, access(requests))
          ? errorCode.ok
          : errorCode.noAuth
    const [contentBytes, resultBytes] =
      err === errorCode.ok ? resultSizes(tree, row, opCode[_tag]) : [0, besideContentBytes]
    content += contentBytes
    answerBytes += resultBytes
    if (multiRead.bytesMax > 0 && content > multiRead.bytesMax)
      return refuse(`${multiRead.bytesMax} bytes of results`, "maxResponseBytes")
    if (answerBytes > answerBytesMax) {
      prepare.refused(
        `a multiRead exceeds ${answerBytesMax} bytes, a quarter of the free memory; divide it into several requests`,
      )
      return errorCode.marshallingError
    }
    parts.push({ _tag, path, row, err })
  }
  makeRoom(writer, answerBytes)
  for (const { _tag, path, row, err } of parts) {
    writePartHeader(writer, err === errorCode.ok ? opCode[_tag] : opCode.error, err)
    const begin = writer.at
    if (err === errorCode.ok) {
      writeNode(writer, tree, row, opCode[_tag])
      const bytes = encodeUtf8(path)
      countTraffic(requests.counters.readTraffic, bytes, 0, bytes.length, writer.at - begin, parsedAclAt(tree, row))
    } else writeInt(writer, err)
  }
  writePartsEnd(writer)
  return errorCode.ok
}

/**
 * The watch types in removeWatches and checkWatches requests. Clients of ZooKeeper 3.8 and earlier
 * use only the first three.
 */
const watchKinds: Readonly<Record<number, WatchSelection>> = {
  1: "child",
  2: "data",
  3: "any",
  4: "persistent",
  5: "recursive",
}
const watchModes = ["persistent", "recursive"] as const

/**
 * Writes the response to a read that `answerPathRead` does not handle. These requests are rare, so
 * they are parsed into objects. Returns an error code, or 0 if the response was written.
 */
const writeRead = (
  requests: Requests,
  connection: Connection,
  tree: Tree,
  request: ReadRequest,
  identities: readonly Identity[],
  begin: () => Writer,
): number => {
  const { watches } = requests.watching
  const may = (row: number, perms: number): boolean => hasPermissionAt(tree, row, perms, identities, access(requests))
  switch (request._tag) {
    case "getACL": {
      const row = findText(tree, request.path)
      if (row === Row.none) return errorCode.noNode
      if (!may(row, permission.read | permission.admin)) return errorCode.noAuth
      const acl = aclAt(tree, row)
      const writer = begin()
      writeAcl(writer, may(row, permission.admin) ? acl : maskedAcl(acl))
      writeStatAt(writer, tree, row)
      return errorCode.ok
    }
    case "getAllChildrenNumber": {
      const row = findText(tree, request.path)
      if (row === Row.none) return errorCode.noNode
      if (!may(row, permission.read)) return errorCode.noAuth
      writeInt(begin(), descendantsAt(tree, row))
      return errorCode.ok
    }
    case "getEphemerals": {
      const prefix = request.path.trim() === "" ? "/" : request.path
      writeEphemeralsOf(begin(), tree, connection.session, encodeUtf8(prefix))
      return errorCode.ok
    }
    case "multiRead":
      return writeMultiRead(requests, identities, tree, begin(), request)
    case "checkWatches":
    case "removeWatches": {
      const kind = watchKinds[request.type]
      if (kind === undefined) return errorCode.marshallingError
      const found =
        request._tag === "checkWatches"
          ? watches.has(connection, request.path, kind)
          : watches.remove(connection, request.path, kind)
      if (!found) return errorCode.noWatcher
      begin()
      return errorCode.ok
    }
    case "addWatch": {
      const mode = watchModes[request.mode]
      if (mode === undefined || refusesWatch(requests.watching, connection, request.path, mode))
        return errorCode.marshallingError
      addWatch(requests.watching, connection, request.path, mode)
      // An ErrorResponse with code 0.
      writeInt(begin(), errorCode.ok)
      return errorCode.ok
    }
    case "setWatches":
      setWatches(requests.watching, connection, tree, request)
      begin()
      return errorCode.ok
    case "whoAmI":
      writeVector(begin(), connection.identities, (writer, identity) => {
        writeText(writer, identity.scheme)
        writeText(writer, userOf(identity))
      })
      return errorCode.ok
    default:
      return errorCode.unimplemented
  }
}

/**
 * Answers a read with the permissions of these identities. The reader is at the start of the
 * request's body.
 */
export const answerRead = (
  requests: Requests,
  connection: Connection,
  tree: Tree,
  xid: number,
  type: number,
  reader: Jute.Reader,
  identities: readonly Identity[],
): void => {
  if (isPathRead(type)) return answerPathRead(requests, connection, tree, xid, type, reader, identities)
  const request = readRequest(reader, type)
  if (request === undefined || Jute.isMalformed(request))
    return answerError(requests, connection, tree, xid, errorCode.marshallingError)
  const { output } = requests
  const last = { zxidHigh: tree.zxidHigh, zxidLow: tree.zxidLow }
  const answer = (): void => {
    const err = writeRead(requests, connection, tree, request as ReadRequest, identities, () =>
      beginReply(output, last, xid),
    )
    if (err !== errorCode.ok) return answerError(requests, connection, last, xid, err)
    send(output, connection)
  }
  // These two read only the watches, which can lag behind the tree.
  if ((request._tag === "checkWatches" || request._tag === "removeWatches") && mustWait(output.backlog, connection))
    return postponeFor(output.backlog, connection, 2 * request.path.length, answer)
  answer()
}
