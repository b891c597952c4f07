/** A minimal client: it sends the given requests on one connection, and keeps the replies and watch events as they arrive. */
import { special } from "../../client/protocol/reply-handler.ts"
import { type ConnectRequest, type ConnectResponse, readConnectResponse } from "../../request/connect.ts"
import { errorCode } from "../../request/error-code.ts"
import { readReply, readReplyHeader, readWatchEvent, type Reply, type ReplyHeader, type WatchEvent } from "../../request/reply.ts"
import type { Request } from "../../request/request.ts"
import { eventXid, handshakeFrame, requestFrame } from "../../testing/frames.ts"
import * as Jute from "../../wire/jute.ts"
import { undecodableReply } from "../undecodable-reply.ts"

/** The reason why a connection is of no further use. Its message counts as the server's answer. */
export class Broken extends Error {}

/** The messages of `Broken` for a server that closes the connection, and for one that does not answer in time. */
export const closedText = "the server closes the connection"
export const silentText = "no reply"

/** The frames of a connection to a server. */
export type Line = {
  /** Sends frames together, each with its length field. */
  readonly send: (frames: readonly Uint8Array[]) => void
  /** Returns the next frame, without its length field. @throws Broken if none arrives */
  readonly next: () => Promise<Uint8Array>
  readonly close: () => void
}

/** The servers that hear a conversation, with their clock. */
export type Target = {
  readonly serverCount: number
  /** Connects to the server with this index. @throws Broken if that fails */
  readonly dial: (server: number) => Promise<Line>
  /** Logs in on a new connection, if the servers require that. */
  readonly login: (connection: Connection, server: number) => Promise<void>
  readonly nowMs: () => number
  readonly sleep: (ms: number) => Promise<void>
}

/** A reply. `body` is undefined after an error. */
export type Received = ReplyHeader & { readonly body: Reply | undefined }

export type Connection = {
  readonly session: ConnectResponse
  /** The watch events that have arrived. The caller removes them. */
  readonly events: (WatchEvent & Pick<ReplyHeader, "zxid">)[]
  /** Sends requests together. Returns a function for each of them that waits for its reply. They must be called in order. */
  readonly send: (requests: readonly Request[]) => readonly (() => Promise<Received>)[]
  /** Sends a request, and waits for its reply. @throws Broken */
  readonly ask: (request: Request) => Promise<Received>
  readonly close: () => void
}

/** The xids that all clients use for these requests. */
const fixedXids: Readonly<Partial<Record<Request["_tag"], number>>> = {
  ping: special.ping,
  auth: special.auth,
  setWatches: special.setWatches,
}

const connectionOn = (line: Line, session: ConnectResponse): Connection => {
  const events: Connection["events"] = []
  let lastXid = 0
  /** The frames that have overtaken a reply to `auth`, which has no place in the order of replies. */
  const early: Uint8Array[] = []
  const replyTo = async (xid: number, request: Request, mayBeOvertaken: boolean): Promise<Received> => {
    for (;;) {
      const frame = (mayBeOvertaken ? undefined : early.shift()) ?? (await line.next())
      const reader = Jute.readerOf(frame)
      const header = readReplyHeader(reader)
      if (Jute.isMalformed(header)) throw new Broken(`a frame of ${frame.length} bytes, which is too short for a reply`)
      if (mayBeOvertaken && header.xid !== xid && (header.xid !== eventXid || early.length > 0)) {
        early.push(frame.slice())
        continue
      }
      if (header.xid === eventXid) {
        const event = readWatchEvent(reader)
        if (Jute.isMalformed(event)) throw new Broken(`a watch event that cannot be read, because of ${event.field}: ${event.what}`)
        events.push({ ...event, zxid: header.zxid })
        continue
      }
      if (header.xid !== xid) throw new Broken("the reply to another request")
      const body = header.err === errorCode.ok ? readReply(reader, request) : undefined
      if (body !== undefined && Jute.isMalformed(body)) throw new Broken(undecodableReply(frame, request._tag, body))
      return { ...header, body }
    }
  }
  const send: Connection["send"] = (requests) => {
    const numbered = requests.map((request) => [fixedXids[request._tag] ?? (lastXid += 1), request] as const)
    line.send(numbered.map(([xid, request]) => requestFrame(xid, request)))
    return numbered.map(
      ([xid, request]) =>
        () =>
          replyTo(xid, request, request._tag === "auth" && requests.length > 1),
    )
  }
  return { session, events, send, ask: (request) => (send([request])[0] as () => Promise<Received>)(), close: line.close }
}

/** Opens or resumes a session, and logs in. Returns undefined if the server reports that the session has expired. @throws Broken */
export const connectTo = async (target: Target, server: number, given: Partial<ConnectRequest> = {}): Promise<Connection | undefined> => {
  const line = await target.dial(server % target.serverCount)
  try {
    line.send([handshakeFrame(given)])
    const session = readConnectResponse(Jute.readerOf(await line.next()))
    if (Jute.isMalformed(session)) throw new Broken(`an invalid reply to the connect request, because of ${session.field}: ${session.what}`)
    if (session.timeOut <= 0) {
      line.close()
      return undefined
    }
    const connection = connectionOn(line, session)
    await target.login(connection, server % target.serverCount)
    return connection
  } catch (error) {
    line.close()
    throw error
  }
}

/** Opens a new session. @throws Broken if the server refuses */
export const openSession = async (target: Target, server: number, given: Partial<ConnectRequest> = {}): Promise<Connection> => {
  const connection = await connectTo(target, server, given)
  if (connection === undefined) throw new Broken("the server refuses a new session")
  return connection
}

/** Ignores a broken connection, for requests whose result does not matter. */
export const unlessBroken = (error: unknown): undefined => {
  if (error instanceof Broken) return undefined
  throw error
}

/** Closes a session, and its connection, which some servers leave open. */
export const closeSession = (connection: Connection): Promise<unknown> =>
  connection.ask({ _tag: "closeSession" }).catch(unlessBroken).finally(connection.close)

/** The request that logs in with `user:password`. */
export const digestLogin = (auth: string): Request => ({ _tag: "auth", scheme: "digest", auth: new TextEncoder().encode(auth) })
