/**
 * Replies to requests. A reply consists of a header, and a body that depends on the operation. (zookeeper.jute: ReplyHeader, Stat, the
 * records named …Response.)
 */
import type { Zxid } from "../base/zxid.ts"
import { type Acl, readAcl, writeAcl } from "../store/tree/acl.ts"
import * as Jute from "../wire/jute.ts"
import * as Write from "../wire/jute-writer.ts"
import { opCode, readParts, type Request, writePartHeader, writePartsEnd } from "./request.ts"

/** The header of a reply. If it contains an error, no body follows, except in a reply to sasl. */
export type ReplyHeader = {
  /** The xid of the request; -1 for an event. */
  readonly xid: number
  /** The last transaction that the server has applied. Events and some replies, such as those to auth, contain -1 or 0 instead. */
  readonly zxid: Zxid
  readonly err: number
}

/** The stat of a node as clients see it. Times are in ms since 1970. */
export type ClientStat = {
  /** The transactions that created the node and that last changed its data. */
  readonly czxid: Zxid
  readonly mzxid: Zxid
  readonly ctime: bigint
  readonly mtime: bigint
  /** The numbers of changes to the data, the children and the access control list. */
  readonly version: number
  readonly cversion: number
  readonly aversion: number
  /** The session that owns an ephemeral node; 0 for other nodes. */
  readonly ephemeralOwner: bigint
  readonly dataLength: number
  readonly numChildren: number
  /** The transaction that last created or deleted a child. */
  readonly pzxid: Zxid
}

type Nothing = { readonly [field in never]: never }
type Path = { readonly path: string }
type Stat = { readonly stat: ClientStat }
type Data = Stat & { readonly data: Uint8Array | null }
type Children = { readonly children: readonly string[] }
type Results = { readonly results: readonly OperationResult[] }

/** The reply body for each request. */
type ReplyBodies = {
  readonly create: Path
  readonly create2: Path & Stat
  readonly createContainer: Path & Stat
  readonly createTTL: Path & Stat
  readonly delete: Nothing
  readonly exists: Stat
  readonly getData: Data
  readonly setData: Stat
  readonly getACL: Stat & { readonly acl: readonly Acl[] }
  readonly setACL: Stat
  readonly getChildren: Children
  readonly getChildren2: Children & Stat
  readonly getAllChildrenNumber: { readonly totalNumber: number }
  readonly getEphemerals: { readonly ephemerals: readonly string[] }
  readonly sync: Path
  readonly multi: Results
  readonly multiRead: Results
  /** The new configuration as text, and the stat of its node. */
  readonly reconfig: Data
  readonly checkWatches: Nothing
  readonly removeWatches: Nothing
  readonly addWatch: Nothing
  readonly setWatches: Nothing
  readonly whoAmI: { readonly clientInfo: readonly { readonly authScheme: string; readonly user: string }[] }
  readonly ping: Nothing
  readonly auth: Nothing
  /** The token is null if the server accepts the client without SASL authentication. */
  readonly sasl: { readonly token: Uint8Array | null }
  readonly createSession: Nothing
  readonly closeSession: Nothing
}

type Tagged<Tags extends keyof ReplyBodies> = { readonly [Tag in Tags]: { readonly _tag: Tag } & ReplyBodies[Tag] }[Tags]

/** The reply to a successful request, with the tag of the request. */
export type Reply = Tagged<Request["_tag"]>

/** The reply to a request of this type. */
export type ReplyTo<A extends Request> = Tagged<A["_tag"]>

/** The result of one part of a multi or multiRead. The results of createContainer and createTTL have the tag create2. */
export type OperationResult =
  | Tagged<"create" | "create2" | "delete" | "setData" | "getData" | "getChildren">
  | { readonly _tag: "check" }
  /**
   * If a part of a multi fails, the multi changes nothing, and the results of all its parts are errors: 0 for the parts before the failed
   * part, and RUNTIMEINCONSISTENCY for the parts after it.
   */
  | { readonly _tag: "error"; readonly err: number }

/** Writes the header of a reply, with the zxid as two 32-bit halves. */
export const writeReplyHeader = (writer: Write.Writer, xid: number, zxidHigh: number, zxidLow: number, err: number): void => {
  Write.writeInt(writer, xid)
  Write.writeHalves(writer, zxidHigh, zxidLow)
  Write.writeInt(writer, err)
}

/** Reads the header of a reply, or returns the reason why it is invalid. */
export const readReplyHeader = (reader: Jute.Reader): ReplyHeader | Jute.Malformed => {
  const header = { xid: Jute.readInt(reader, "xid"), zxid: Jute.readZxid(reader, "zxid"), err: Jute.readInt(reader, "err") }
  return reader.failure ?? header
}

/** Writes a stat, which has 68 bytes. */
const writeClientStat = (writer: Write.Writer, stat: ClientStat): void => {
  Write.writeZxid(writer, stat.czxid)
  Write.writeZxid(writer, stat.mzxid)
  Write.writeLong(writer, stat.ctime)
  Write.writeLong(writer, stat.mtime)
  Write.writeInt(writer, stat.version)
  Write.writeInt(writer, stat.cversion)
  Write.writeInt(writer, stat.aversion)
  Write.writeLong(writer, stat.ephemeralOwner)
  Write.writeInt(writer, stat.dataLength)
  Write.writeInt(writer, stat.numChildren)
  Write.writeZxid(writer, stat.pzxid)
}

/** Reads a stat. If bytes are missing, `reader.failure` contains the error. */
export const readClientStat = (reader: Jute.Reader): ClientStat => ({
  czxid: Jute.readZxid(reader, "czxid"),
  mzxid: Jute.readZxid(reader, "mzxid"),
  ctime: Jute.readLong(reader, "ctime"),
  mtime: Jute.readLong(reader, "mtime"),
  version: Jute.readInt(reader, "version"),
  cversion: Jute.readInt(reader, "cversion"),
  aversion: Jute.readInt(reader, "aversion"),
  ephemeralOwner: Jute.readLong(reader, "ephemeralOwner"),
  dataLength: Jute.readInt(reader, "dataLength"),
  numChildren: Jute.readInt(reader, "numChildren"),
  pzxid: Jute.readZxid(reader, "pzxid"),
})

const path = (reader: Jute.Reader): string => Jute.readPresentText(reader, "path")

const texts = (reader: Jute.Reader, field: string): readonly string[] =>
  Jute.readVector(reader, field, 4, (element) => Jute.readPresentText(element, field)) ?? []

const readResult = (reader: Jute.Reader, type: number): OperationResult | undefined => {
  switch (type) {
    case opCode.create:
      return { _tag: "create", path: path(reader) }
    case opCode.create2:
      return { _tag: "create2", path: path(reader), stat: readClientStat(reader) }
    case opCode.delete:
      return { _tag: "delete" }
    case opCode.check:
      return { _tag: "check" }
    case opCode.setData:
      return { _tag: "setData", stat: readClientStat(reader) }
    case opCode.getData:
      return { _tag: "getData", data: Jute.readBuffer(reader, "data"), stat: readClientStat(reader) }
    case opCode.getChildren:
      return { _tag: "getChildren", children: texts(reader, "children") }
    case opCode.error:
      return { _tag: "error", err: Jute.readInt(reader, "err") }
    default:
      return undefined
  }
}

const readBody = (reader: Jute.Reader, _tag: Request["_tag"]): Reply => {
  switch (_tag) {
    case "create":
    case "sync":
      return { _tag, path: path(reader) }
    case "create2":
    case "createContainer":
    case "createTTL":
      return { _tag, path: path(reader), stat: readClientStat(reader) }
    case "exists":
    case "setData":
    case "setACL":
      return { _tag, stat: readClientStat(reader) }
    case "getData":
    case "reconfig":
      return { _tag, data: Jute.readBuffer(reader, "data"), stat: readClientStat(reader) }
    case "getACL":
      return { _tag, acl: readAcl(reader) ?? [], stat: readClientStat(reader) }
    case "getChildren":
      return { _tag, children: texts(reader, "children") }
    case "getChildren2":
      return { _tag, children: texts(reader, "children"), stat: readClientStat(reader) }
    case "getAllChildrenNumber":
      return { _tag, totalNumber: Jute.readInt(reader, "totalNumber") }
    case "getEphemerals":
      return { _tag, ephemerals: texts(reader, "ephemerals") }
    case "multi":
    case "multiRead":
      return { _tag, results: readParts(reader, readResult) }
    case "whoAmI": {
      const clientInfo = Jute.readVector(reader, "clientInfo", 8, (element) => ({
        authScheme: Jute.readPresentText(element, "authScheme"),
        user: Jute.readPresentText(element, "user"),
      }))
      return { _tag, clientInfo: clientInfo ?? [] }
    }
    case "sasl":
      return { _tag, token: Jute.readBuffer(reader, "token") }
    case "addWatch":
      // An ErrorResponse, which repeats the error code of the header.
      Jute.readInt(reader, "err")
      return { _tag }
    default:
      return { _tag }
  }
}

/** Reads the body of a successful reply, or returns the reason why it is invalid. */
export const readReply = <A extends Request>(reader: Jute.Reader, request: A): ReplyTo<A> | Jute.Malformed => {
  const reply = readBody(reader, request._tag)
  return reader.failure ?? (reply as ReplyTo<A>)
}

const writeResult = (writer: Write.Writer, result: OperationResult): void => {
  if (result._tag === "error") {
    writePartHeader(writer, opCode.error, result.err)
    return Write.writeInt(writer, result.err)
  }
  writePartHeader(writer, opCode[result._tag], 0)
  if (result._tag !== "check") writeReply(writer, result)
}

/** Writes the body of a reply, without its header. */
export const writeReply = (writer: Write.Writer, reply: Reply): void => {
  switch (reply._tag) {
    case "multi":
    case "multiRead":
      for (const result of reply.results) writeResult(writer, result)
      return writePartsEnd(writer)
    case "getAllChildrenNumber":
      return Write.writeInt(writer, reply.totalNumber)
    case "getEphemerals":
      return Write.writeVector(writer, reply.ephemerals, Write.writeText)
    case "whoAmI":
      return Write.writeVector(writer, reply.clientInfo, (_, { authScheme, user }) => {
        Write.writeText(writer, authScheme)
        Write.writeText(writer, user)
      })
    case "sasl":
      return Write.writeBuffer(writer, reply.token)
    case "addWatch":
      return Write.writeInt(writer, 0)
    default:
      // All other replies contain some of these fields, always in this order.
      if ("path" in reply) Write.writeText(writer, reply.path)
      if ("data" in reply) Write.writeBuffer(writer, reply.data)
      if ("acl" in reply) writeAcl(writer, reply.acl)
      if ("children" in reply) Write.writeVector(writer, reply.children, Write.writeText)
      if ("stat" in reply) writeClientStat(writer, reply.stat)
  }
}

/** The event types that servers send. */
export const eventType = { created: 1, deleted: 2, dataChanged: 3, childrenChanged: 4 } as const

/** An event. `state` is always 3 (SyncConnected) in events from servers. (zookeeper.jute: WatcherEvent. Apache: Watcher.Event.) */
export type WatchEvent = { readonly type: number; readonly state: number; readonly path: string }

/** Writes the body of an event. The caller must write the header first: a reply header with xid -1. */
export const writeWatchEvent = (writer: Write.Writer, event: WatchEvent): void => {
  Write.writeInt(writer, event.type)
  Write.writeInt(writer, event.state)
  Write.writeText(writer, event.path)
}

/** Reads an event, or returns the reason why it is invalid. */
export const readWatchEvent = (reader: Jute.Reader): WatchEvent | Jute.Malformed => {
  const event = {
    type: Jute.readInt(reader, "type"),
    state: Jute.readInt(reader, "state"),
    path: Jute.readPresentText(reader, "path"),
  }
  return reader.failure ?? event
}
