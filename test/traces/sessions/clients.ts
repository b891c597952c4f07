/** Simulates the clients of the TLA+ module Sessions, which use ZooKeeper's real protocol. Each one has at most one watch. */
import * as Zxid from "../../../src/base/zxid.ts"
import { lengthBytes } from "../../../src/client/protocol/requests.ts"
import { readConnectResponse } from "../../../src/request/connect.ts"
import { errorCode } from "../../../src/request/error-code.ts"
import { readReplyHeader } from "../../../src/request/reply.ts"
import type { Request } from "../../../src/request/request.ts"
import type { Client as Served } from "../../../src/service/service.ts"
import { openAcl } from "../../../src/store/tree/acl.ts"
import * as Jute from "../../../src/wire/jute.ts"
import { connectFrame, type Identity, requestFrame } from "../../../properties/worlds/server/service/clients/connection.ts"
import type { TracedPacket } from "../../../properties/traces/sessions/trace-file.ts"
import { type Servers, sessionTimeoutMs } from "./servers.ts"

/** The parent of all ephemeral nodes. Clients read and watch its children. */
const parent = "/"

const eventXid = -1
const setWatchesXid = -8

export type Wish = { readonly op: "create" | "delete"; readonly path: string } | { readonly op: "close" | "read" | "watch" | "sync" }

/** A packet in the format of traces, with its zxid. */
type Heard = { readonly packet: TracedPacket; readonly zxid: Zxid.Zxid | undefined }

/** A client. The following functions change it in place. */
export type Client = {
  readonly name: string
  /** True if it restarts its request numbers on each connection, like kazoo. */
  readonly numbersAnew: boolean
  session: Identity | undefined
  /** The session id that a server has given to the client. It is known before the session has been created. */
  given: bigint | undefined
  phase: "NEW" | "OPEN" | "OVER"
  /** The index of the client's server in `Servers`; undefined without a connection. */
  at: number | undefined
  served: Served | undefined
  seen: Zxid.Zxid
  isWatching: boolean
  /** The outstanding requests of this connection, by xid. */
  waiting: Map<number, Wish["op"] | "setWatches">
  lastXid: number
  /** The packets that were sent to the client, and that it has not read. */
  line: Heard[]
  /**
   * True if the server has closed the connection although the session is alive. This happens after the client has moved from another
   * server. The leader refuses a late request that comes through the old server, and the new server mistakes this refusal for the answer to
   * a request with the same xid on this connection.
   */
  isDropped: boolean
}

export const newClient = (name: string, numbersAnew: boolean): Client => ({
  name,
  numbersAnew,
  session: undefined,
  given: undefined,
  phase: "NEW",
  at: undefined,
  served: undefined,
  seen: Zxid.zero,
  isWatching: false,
  waiting: new Map(),
  lastXid: 0,
  line: [],
  isDropped: false,
})

const requestOf = (wish: Wish): Request => {
  switch (wish.op) {
    case "create":
      return { _tag: "create", path: wish.path, data: new Uint8Array(0), acl: openAcl, flags: 1, ttl: -1n }
    case "delete":
      return { _tag: "delete", path: wish.path, version: -1 }
    case "close":
      return { _tag: "closeSession" }
    case "sync":
      return { _tag: "sync", path: parent }
    default:
      return { _tag: "getChildren", path: parent, watch: wish.op === "watch" }
  }
}

const send = (servers: Servers, client: Client, frame: Uint8Array): void => {
  const { at, served, session } = client
  if (at !== undefined) servers.hearing(at, session?.sessionId ?? 0n, () => served?.frame(frame, lengthBytes, frame.length))
}

export const ask = (servers: Servers, client: Client, wish: Wish): void => {
  client.lastXid += 1
  client.waiting.set(client.lastXid, wish.op)
  send(servers, client, requestFrame(client.lastXid, requestOf(wish)))
}

const refuse = (what: string): never => {
  throw new Error(`a server violates the client protocol: ${what}`)
}

const end: Heard = { packet: { type: "end" }, zxid: undefined }

const answerIn = (client: Client, reader: Jute.Reader): Heard => {
  const header = readReplyHeader(reader)
  if (Jute.isMalformed(header)) return refuse(header.what)
  const { xid, zxid, err } = header
  if (xid === eventXid) return { packet: { type: "event" }, zxid: undefined }
  const op = client.waiting.get(xid)
  client.waiting.delete(xid)
  const name = op === undefined ? "unasked" : err !== errorCode.ok ? "error" : op === "sync" ? "synced" : op === "watch" ? "read" : op
  return { packet: { type: name, zxid: Zxid.format(zxid) }, zxid }
}

/** Opens a connection, and sends a connect request. The reply, if any, is then in `client.line`. */
const open = (servers: Servers, client: Client, server: number): void => {
  let isFirst = true
  const line = {
    address: "127.0.0.1",
    port: 50_000,
    identities: [],
    send: (bytes: Uint8Array): void => {
      const reader = Jute.readerOf(bytes.slice(4))
      if (!isFirst) return void client.line.push(answerIn(client, reader))
      isFirst = false
      const response = readConnectResponse(reader)
      if (Jute.isMalformed(response)) return refuse(response.what)
      if (response.timeOut > 0) client.session = { sessionId: response.sessionId, passwd: response.passwd }
      client.line.push({ packet: { type: response.timeOut > 0 ? "begin" : "refused" }, zxid: undefined })
    },
    close: (reason: string): void => {
      // Ignores the end of an earlier connection.
      if (client.served !== served) return
      if (reason === "session_moved") client.isDropped = true
      else client.line.push(end)
    },
    pause: () => undefined,
    resume: () => undefined,
  }
  const served = servers.service(server).accept(line)
  if (served === undefined) return refuse("it refuses a connection although it serves clients")
  client.at = server
  client.served = served
  if (client.numbersAnew) client.lastXid = 0
  client.waiting = new Map()
  const { session, seen } = client
  send(servers, client, connectFrame(seen, sessionTimeoutMs, session))
  client.given ??= servers.service(server).status.connections().at(-1)?.session
}

/** Closes the connection, and discards its packets. */
export const disconnect = (client: Client): void => {
  const { served } = client
  client.served = undefined
  client.at = undefined
  client.line = []
  client.waiting = new Map()
  client.isDropped = false
  if (client.phase === "NEW") client.phase = "OVER"
  served?.ended()
}

/** Updates a client that has learned that its session has ended. */
const forget = (client: Client): void => {
  client.phase = "OVER"
  client.seen = Zxid.zero
  client.isWatching = false
}

/** Asks a server for a new session. The reply arrives only after the server has applied the transaction that creates the session. */
export const begin = (servers: Servers, client: Client, server: number): void => open(servers, client, server)

/** Tries to resume the session on a server. Returns the name of the specification's action. */
export const connect = (servers: Servers, client: Client, server: number): "Connect" | "LearnEnd" | "TurnAway" => {
  open(servers, client, server)
  const type = client.line.shift()?.packet.type
  if (type === "begin") {
    if (client.isWatching) {
      client.waiting.set(setWatchesXid, "setWatches")
      const lists = { data: [], exist: [], child: [parent], persistent: [], persistentRecursive: [] }
      send(servers, client, requestFrame(setWatchesXid, { _tag: "setWatches", relativeZxid: client.seen, ...lists }))
    }
    return "Connect"
  }
  disconnect(client)
  if (type === "refused") forget(client)
  return type === "refused" ? "LearnEnd" : "TurnAway"
}

/** Reads the children, with or without a watch, and returns the zxid of the reply. The client must have no outstanding requests. */
export const look = (servers: Servers, client: Client, op: "read" | "watch"): string | undefined => {
  ask(servers, client, { op })
  const { zxid } = hear(client)
  if (op === "watch") client.isWatching = true
  return zxid
}

export const hear = (client: Client): TracedPacket => {
  const heard = client.line.shift()
  if (heard === undefined) throw new RangeError("the client has no packet to read")
  const { packet, zxid } = heard
  if (zxid !== undefined) client.seen = zxid
  if (packet.type === "event") client.isWatching = false
  if (packet.type === "begin") client.phase = "OPEN"
  if (packet.type === "close") forget(client)
  if (packet.type === "end") disconnect(client)
  return packet
}
