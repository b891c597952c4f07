/**
 * Lets clients use servers that lack some requests, such as those before 3.5. Instead of create2, they get the request create. Its reply lacks
 * the stat of the new node, which is added here. Instead of getACL and sync, they get a read.
 */
import { requestFrames } from "../../client/protocol/requests.ts"
import type { Transport } from "../../client/transport.ts"
import { readConnectResponse } from "../../request/connect.ts"
import { errorCode } from "../../request/error-code.ts"
import { readRequest } from "../../request/reading.ts"
import {
  type ClientStat,
  readReply,
  readReplyHeader,
  type Reply,
  type ReplyHeader,
  writeReply,
  writeReplyHeader,
} from "../../request/reply.ts"
import type { Operation, Request } from "../../request/request.ts"
import { openAcl } from "../../store/tree/acl.ts"
import * as Jute from "../../wire/jute.ts"
import * as Write from "../../wire/jute-writer.ts"

const lengthBytes = 4
const ephemeralModes: readonly number[] = [1, 3]

/** The requests that others can replace. */
export type ReplacedRequest = "create2" | "getACL" | "sync"

const oldOperation = <A extends Operation | Request>(one: A): A => (one._tag === "create2" ? { ...one, _tag: "create" } : one)

/** The request for old servers; undefined if they know the original one. */
const oldRequest = (request: Request, unknown: ReadonlySet<ReplacedRequest>): Request | undefined => {
  if ((request._tag === "getACL" || request._tag === "sync") && unknown.has(request._tag))
    return { _tag: "exists", path: request.path, watch: false }
  if (!unknown.has("create2")) return undefined
  if (request._tag === "create2") return oldOperation(request)
  if (request._tag !== "multi" || !request.operations.some(({ _tag }) => _tag === "create2")) return undefined
  return { ...request, operations: request.operations.map(oldOperation) }
}

/** A request that was sent instead of another one. */
type Changed = { readonly request: Request; readonly original: Request }

/** The stat of a node that this transaction has created. */
export const newStat = (zxid: ReplyHeader["zxid"], ephemeralOwner: bigint, dataLength = 0): ClientStat => ({
  czxid: zxid,
  mzxid: zxid,
  pzxid: zxid,
  ctime: 0n,
  mtime: 0n,
  version: 0,
  cversion: 0,
  aversion: 0,
  ephemeralOwner,
  dataLength,
  numChildren: 0,
})

/** Converts a reply to that of the original request. Adds the stats of new nodes. */
const newReply = (reply: Reply, { request, original }: Changed, zxid: ReplyHeader["zxid"], session: bigint): Reply => {
  if (original._tag === "sync") return { _tag: "sync", path: original.path }
  if (original._tag === "getACL" && reply._tag === "exists") return { _tag: "getACL", acl: openAcl, stat: reply.stat }
  const statOf = (operation: Operation | Request | undefined): ClientStat =>
    newStat(zxid, operation !== undefined && "flags" in operation && ephemeralModes.includes(operation.flags) ? session : 0n)
  if (reply._tag === "create") return { _tag: "create2", path: reply.path, stat: statOf(request) }
  if (reply._tag !== "multi" || request._tag !== "multi") return reply
  const results = reply.results.map((result, index) =>
    result._tag === "create" ? { _tag: "create2" as const, path: result.path, stat: statOf(request.operations[index]) } : result,
  )
  return { ...reply, results }
}

/** Translates the requests and replies of a client. */
export const forOldServers = (place: Transport, unknown: ReadonlySet<ReplacedRequest>): Transport => {
  const frames = requestFrames(Number.POSITIVE_INFINITY)
  const changed = new Map<number, Changed>()
  let session = 0n
  let [isFirstRequest, isFirstReply] = [true, true]

  const received = (frame: Uint8Array): Uint8Array => {
    const reader = Jute.readerOf(frame)
    if (isFirstReply) {
      isFirstReply = false
      const response = readConnectResponse(reader)
      if (!Jute.isMalformed(response)) session = response.sessionId
      return frame
    }
    const header = readReplyHeader(reader)
    const one = Jute.isMalformed(header) ? undefined : changed.get(header.xid)
    if (Jute.isMalformed(header) || one === undefined) return frame
    changed.delete(header.xid)
    const reply = header.err === errorCode.ok ? readReply(reader, one.request) : undefined
    if (reply === undefined || Jute.isMalformed(reply)) return frame
    const writer = Write.writerOf(frame.length + 1024)
    writeReplyHeader(writer, header.xid, header.zxid.epoch, header.zxid.counter, header.err)
    writeReply(writer, newReply(reply, one, header.zxid, session))
    return Write.written(writer)
  }
  return {
    ...place,
    attach: (attached) => place.attach({ ...attached, received: (frame) => attached.received(received(frame)) }),
    dial: (address) => {
      changed.clear()
      isFirstRequest = true
      isFirstReply = true
      place.dial(address)
    },
    send: (frame) => {
      if (isFirstRequest) {
        isFirstRequest = false
        return place.send(frame)
      }
      const reader = Jute.readerOf(new Uint8Array(frame), lengthBytes)
      const xid = Jute.readInt(reader, "xid")
      const request = readRequest(reader, Jute.readInt(reader, "type"))
      if (request === undefined || Jute.isMalformed(request)) return place.send(frame)
      const other = oldRequest(request, unknown)
      if (other === undefined) return place.send(frame)
      changed.set(xid, { request: other, original: request })
      place.send(frames.request(xid, other))
    },
  }
}
