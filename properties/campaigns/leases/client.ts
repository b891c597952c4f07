/**
 * A client that only notes what it sends and receives. Unlike the library, it never leaves a silent server by itself and repeats no request,
 * so it hides no fault of a server. It numbers the requests of each connection from 0, as some libraries do.
 */
import * as Zxid from "../../../src/base/zxid.ts"
import { type ConnectResponse, readConnectResponse } from "../../../src/request/connect.ts"
import { errorCode } from "../../../src/request/error-code.ts"
import { eventType, readReply, readReplyHeader, readWatchEvent } from "../../../src/request/reply.ts"
import type { Request } from "../../../src/request/request.ts"
import { openAcl } from "../../../src/store/tree/acl.ts"
import { createSplitter, eventXid, type FrameSplitter, handshakeFrame, pingXid, requestFrame } from "../../../src/testing/frames.ts"
import * as Jute from "../../../src/wire/jute.ts"
import type { Simulation } from "../../worlds/server/ensemble.ts"
import type { Endpoint } from "../../worlds/server/system/network.ts"
import type { Operation } from "./scenarios.ts"

export type Exchange = {
  readonly operation: Operation | "ping" | "watch"
  readonly xid: number
  /** The number of the client's writes up to this request. A write has it as its data. */
  readonly turn: number
  readonly sentAt: number
  /** `version` is that of the root in the reply to a read. `events` counts the changes that the connection has reported before. */
  reply?: { readonly at: number; readonly zxid: Zxid.Zxid; readonly err: number; readonly version: number; readonly events: number }
}

/** The notes about one connection. Times are in ms. */
export type Conversation = {
  readonly client: number
  readonly server: number
  readonly sentAt: number
  /** 0 until a server has created the session. */
  session: bigint
  acceptedAt?: number
  ending?: { readonly at: number; readonly by: "client" | "server" | "refusal" }
  readonly exchanges: Exchange[]
  /** The number of frames that are malformed, or that answer no request in its turn. */
  strayFrames: number
}

const reconnectMs = 100

const requestOf = ({ operation, turn }: Exchange): Request => {
  const data = Buffer.from(String(turn))
  switch (operation) {
    case "set":
      return { _tag: "setData", path: "/", data, version: -1 }
    case "lock":
      return { _tag: "create", path: "/lock", data, acl: openAcl, flags: 1, ttl: -1n }
    case "read":
      return { _tag: "exists", path: "/", watch: false }
    case "sync":
      return { _tag: "sync", path: "/" }
    case "watch":
      return { _tag: "addWatch", path: "/", mode: 0 }
    case "close":
      return { _tag: "closeSession" }
    case "ping":
      return { _tag: "ping" }
  }
}

type Options = {
  readonly number: number
  /** The client ports of all servers, and the position of the first one to try. */
  readonly ports: readonly number[]
  readonly first: number
  readonly timeoutMs: number
  readonly conversations: Conversation[]
}

type Line = { readonly endpoint: Endpoint; readonly notes: Conversation; readonly unread: FrameSplitter; xid: number; events: number }

export type Client = ReturnType<typeof startClient>

/** Connects a client in the current simulated process. After the end of its session, it begins another one. */
export const startClient = ({ world, network }: Simulation, { number, ports, first, timeoutMs, conversations }: Options) => {
  const process = world.current()!
  let position = first % ports.length
  let session: ConnectResponse | undefined
  let line: Line | undefined
  let lastZxidSeen = Zxid.zero
  let [turn, silentUntil] = [0, 0]
  let cancel = (): void => undefined

  const write = ({ endpoint }: Line, frame: Uint8Array): void => void network.send(endpoint, frame)

  const send = (operations: readonly Exchange["operation"][]): void => {
    if (line?.notes.acceptedAt === undefined || world.now() < silentUntil) return
    const { exchanges } = line.notes
    for (const operation of operations) {
      if (exchanges.at(-1)?.operation === "close") return
      if (operation === "set" || operation === "lock") turn += 1
      const exchange = { operation, xid: operation === "ping" ? pingXid : line.xid++, turn, sentAt: world.now() }
      exchanges.push(exchange)
      write(line, requestFrame(exchange.xid, requestOf(exchange)))
    }
  }

  /** Leaves the connection, and tries the server that is `distance` further. */
  const reconnect = (by: NonNullable<Conversation["ending"]>["by"], distance: number, closes = true): void => {
    cancel()
    if (line !== undefined) {
      line.notes.ending = { at: world.now(), by }
      if (closes) network.close(line.endpoint)
    }
    line = undefined
    position = (position + distance) % ports.length
    const timer = setTimeout(dial, Math.max(by === "server" ? reconnectMs : 0, silentUntil - world.now()))
    cancel = () => clearTimeout(timer)
  }

  const greeted = ({ notes }: Line, reader: Jute.Reader): void => {
    const response = readConnectResponse(reader)
    if (Jute.isMalformed(response)) return void (notes.strayFrames += 1)
    session = response.timeOut > 0 ? response : undefined
    if (session === undefined) return reconnect("refusal", 0)
    notes.session = session.sessionId
    notes.acceptedAt = world.now()
    send(["lock", "watch"])
  }

  const answered = (own: Line, reader: Jute.Reader): void => {
    const { notes, events } = own
    const header = readReplyHeader(reader)
    if (Jute.isMalformed(header)) return void (notes.strayFrames += 1)
    const { xid, zxid, err } = header
    if (xid === eventXid) {
      const event = readWatchEvent(reader)
      if (!Jute.isMalformed(event) && event.type === eventType.dataChanged) own.events += 1
      return
    }
    // The reply to a ping can overtake others.
    const exchange = notes.exchanges.find((one) => one.reply === undefined && (one.xid === pingXid) === (xid === pingXid))
    if (exchange?.xid !== xid) return void (notes.strayFrames += 1)
    const body = err === errorCode.ok ? readReply(reader, requestOf(exchange)) : undefined
    if (reader.failure !== null) notes.strayFrames += 1
    exchange.reply = { at: world.now(), zxid, err, version: body?._tag === "exists" ? body.stat.version : -1, events }
    if (Zxid.compare(zxid, lastZxidSeen) > 0) lastZxidSeen = zxid
  }

  const received = (own: Line, bytes: Buffer): void => {
    own.unread.add(bytes)
    while (own.notes.ending === undefined) {
      const frame = own.unread.take()
      if (frame === undefined) return
      const reader = Jute.readerOf(frame)
      if (own.notes.acceptedAt === undefined) greeted(own, reader)
      else answered(own, reader)
    }
  }

  const opened = (endpoint: Endpoint): void => {
    const { sessionId = 0n, passwd = new Uint8Array(16) } = session ?? {}
    const notes = { client: number, server: position + 1, sentAt: world.now(), session: sessionId, exchanges: [], strayFrames: 0 }
    const own: Line = { endpoint, notes, unread: createSplitter(), xid: 0, events: 0 }
    const ended = (): void => (line === own ? reconnect("server", 1) : undefined)
    line = own
    conversations.push(notes)
    // So no request has to wait in the client.
    endpoint.unreadMax = Number.POSITIVE_INFINITY
    endpoint.receiver = { data: (bytes) => received(own, bytes), ended, failed: ended, drained: () => undefined }
    network.startReading(endpoint)
    write(own, handshakeFrame({ lastZxidSeen, timeOut: timeoutMs, sessionId, passwd }))
  }

  const dial = (): void => {
    cancel = network.connect(process, "127.0.0.1", ports[position]!, (result) =>
      typeof result === "string" ? reconnect("server", 1) : opened(result),
    )
  }

  dial()
  return {
    send,
    server: (): number => position + 1,
    /** True if the client has a session, and the replies to all its requests. */
    isIdle: (): boolean => line?.notes.acceptedAt !== undefined && line.notes.exchanges.every(({ reply }) => reply !== undefined),
    move: (distance: number, closes: boolean): void => reconnect("client", distance, closes),
    keepSilent: (ms: number): void => void (silentUntil = world.now() + ms),
    crash: (): void => {
      session = undefined
      reconnect("client", 1, false)
    },
  }
}
