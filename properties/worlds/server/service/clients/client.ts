/**
 * Clients with the state of Apache's client: session, last zxid, outstanding requests, and watches. Unlike `src/client`, they can send any
 * request at any time, and they record everything. They use the codecs of `src/request`. (Apache: ClientCnxn.)
 */
import type { ClientSizes } from "../../../../../src/base/sizes.ts"
import * as Zxid from "../../../../../src/base/zxid.ts"
import { setWatchesOf } from "../../../../../src/client/protocol/watch-registrations.ts"
import { readConnectResponse } from "../../../../../src/request/connect.ts"
import { requestText } from "../../../../../src/audit/live/judging/model-text.ts"
import { errorCode, errorName } from "../../../../../src/request/error-code.ts"
import { readReply, readReplyHeader, readWatchEvent } from "../../../../../src/request/reply.ts"
import type { Request } from "../../../../../src/request/request.ts"
import * as Jute from "../../../../../src/wire/jute.ts"
import { encodeUtf8 } from "../../../../../src/wire/utf8.ts"
import type { Asked, Entry, Sent } from "../../../../../src/audit/live/clients/history.ts"
import { answerTo, askedOf, eventNames, sessionText } from "../../../../../src/audit/live/clients/recorder.ts"
import { connectFrame, type Connection, type Identity, openConnection, requestFrame } from "./connection.ts"
import { silenceOf } from "./silence.ts"
import type { Credentials } from "./users.ts"
import { aroundLogin, forgetTold, watchingNothing, watchLeftBy } from "./watching.ts"
import { reach } from "../../points.ts"

/** The reserved xids. (Apache: ClientCnxn.) */
const eventXid = -1
const pingXid = -2
const authXid = -4
const setWatchesXid = -8

/** A client ends a connection on which it has received nothing for this share of its session timeout. (Apache: ClientCnxn, readTimeout.) */
const silentShare = 2 / 3

export type ClientOptions = {
  readonly sizes?: ClientSizes
  readonly number: number
  readonly timeoutMs: number
  /** The users with which the client authenticates on each connection. */
  readonly users: readonly Credentials[]
  /** True if the client authenticates only after it has registered its one-time watches again. Apache's client does so before. */
  readonly logsInLate: boolean
  /** True if the xids start again on each connection, as in kazoo. Apache's client continues them. */
  readonly renumbers: boolean
  /** The xid of the first request. After the highest 32-bit number, the client continues with the lowest one, as old libraries do. */
  readonly firstXid: number
  /** True if the answers of a deposed leader and its learners must be as right as all others. */
  readonly isStrict: boolean
  /** True if the client accepts a server without a quorum, which is read-only. */
  readonly acceptsReadOnly: boolean
  /** Returns an id for a request. Later requests have higher ids. */
  readonly nextId: () => number
  /** For each epoch, the newest zxid that any client has received. */
  readonly newest: ReadonlyMap<number, number>
  /** Adds an entry to the history. `begin` begins another history, unless a new session has the watches of the former one. */
  readonly tell: (entry: Entry) => void
  readonly begin: () => void
}

export type Client = ReturnType<typeof clientOf>

const now = (): number => performance.now()

/** A request without a reply. `seen` has the newest zxid of each epoch that any client had received when the request was sent. */
type Waiting = { readonly sent: Sent; readonly asked: Asked; readonly sentMs: number; readonly seen: ReadonlyMap<number, number> }

export const clientOf = ({
  number,
  timeoutMs: wishedMs,
  users,
  logsInLate,
  renumbers,
  firstXid,
  isStrict,
  acceptsReadOnly,
  nextId,
  newest,
  tell,
  begin,
  sizes,
}: ClientOptions) => {
  let session: Identity | undefined
  /** The session timeout. Before the first session, the one that the client asks for. */
  let timeoutMs = wishedMs
  /** True if the current server is read-only. Its sessions exist only there. */
  let isReadOnly = false
  /** True if the next session has the watches of a session on a read-only server. */
  let keepsWatches = false
  let connection: Connection | undefined
  let isConnected = false
  let lastZxid = Zxid.zero
  /** The zxid after which events may be missing, until a server has answered all requests that register the watches again. */
  let restoringSince: Zxid.Zxid | undefined
  let lastXid = firstXid - 1
  let waiting: Waiting[] = []
  let watched = watchingNothing()
  let sentAtMs = 0
  let receivedAtMs = 0
  /** The times of the pings without a reply. */
  let pings: number[] = []
  let silence = silenceOf()
  /** Ends the current attempt to connect. */
  let settle: (hasSession: boolean) => void = () => undefined

  const disconnected = (): void => {
    connection = undefined
    if (isConnected)
      tell({
        _tag: "lost",
        unanswered: waiting.map(({ asked }) => asked),
        sentMs: waiting.map(({ sentMs }) => sentMs),
        sent: waiting.map(({ sent }) => sent),
      })
    if (isReadOnly && session === undefined) reach("sessions closed on a read-only server")
    // The client keeps its watches and its last zxid, unless it has closed its session. (Apache: ClientCnxn, seenRwServerBefore.)
    if (isReadOnly && session !== undefined) {
      session = undefined
      keepsWatches = true
      silence = silenceOf()
    }
    isReadOnly = false
    isConnected = false
    waiting = []
    pings = []
    settle(false)
  }
  const lose = (): void => {
    if (connection === undefined) return
    connection.close()
    disconnected()
  }
  const send = (xid: number, request: Request): void => {
    sentAtMs = now()
    if (xid === pingXid) pings.push(sentAtMs)
    else {
      const sent = { session: session?.sessionId ?? 0n, id: nextId(), xid, request }
      waiting.push({ sent, asked: askedOf(request), sentMs: sentAtMs, seen: new Map(newest) })
    }
    connection?.send(requestFrame(xid, request))
  }
  const wrong = (what: string): void => tell({ _tag: "wrong", what })
  const garbled = ({ field, what }: Jute.Malformed): void => wrong(`got an invalid frame: ${field}: ${what}`)
  const forgetSession = (): void => {
    session = undefined
    watched = watchingNothing()
    keepsWatches = false
    lastZxid = Zxid.zero
    restoringSince = undefined
    silence = silenceOf()
  }

  const connected = (server: number, reader: Jute.Reader): void => {
    const response = readConnectResponse(reader)
    if (Jute.isMalformed(response)) return garbled(response)
    if (response.timeOut <= 0) {
      const silentMs = silence.longestMs(now(), isStrict)
      if (session !== undefined) tell({ _tag: "expired", ...(silentMs !== undefined && { silentMs }) })
      return forgetSession()
    }
    if (session === undefined && !keepsWatches) begin()
    keepsWatches = false
    session = { sessionId: response.sessionId, passwd: response.passwd }
    timeoutMs = response.timeOut
    isReadOnly = response.readOnly === true
    isConnected = true
    if (isStrict) silence.contact(sentAtMs)
    const readOnly = isReadOnly ? ({ readOnly: acceptsReadOnly ? "accepted" : "refused" } as const) : {}
    tell({ _tag: "opened", session: sessionText(session.sessionId), timeoutMs, atMs: receivedAtMs, server, ...readOnly })
    restoringSince ??= lastZxid
    const restores = setWatchesOf({ paths: (kind) => [...watched[kind]] }, restoringSince, sizes)
    const { before, after } = logsInLate ? aroundLogin(restores) : { before: [], after: restores }
    for (const restore of before) send(setWatchesXid, restore)
    for (const user of users) connection?.send(requestFrame(authXid, { _tag: "auth", scheme: "digest", auth: encodeUtf8(user) }))
    for (const restore of after) send(setWatchesXid, restore)
    if (waiting.length === 0) restoringSince = undefined
    settle(true)
  }

  /**
   * The newest zxid that any client had received before the request. Without leases, a server can answer for a former leader. A
   * read-only server can have transactions that the ensemble does not commit.
   */
  const floorOf = ({ seen }: Waiting, epoch: number): number =>
    Math.max(0, ...Array.from(seen, ([of, zxid]) => (isReadOnly || (of > epoch && !isStrict) ? 0 : zxid)))

  const answered = (reader: Jute.Reader): void => {
    const header = readReplyHeader(reader)
    if (Jute.isMalformed(header)) return garbled(header)
    const { xid, zxid, err } = header
    if (xid === pingXid) {
      const pingedAtMs = pings.shift()
      // Before the client has received a zxid, a former leader without leases may refuse its session.
      if (pingedAtMs !== undefined && (isStrict || lastZxid.counter > 0)) silence.contact(pingedAtMs)
      return
    }
    if (xid === authXid) return err === errorCode.ok ? undefined : wrong(`got ${errorName(err)} for its authentication`)
    if (xid === eventXid) {
      const event = readWatchEvent(reader)
      if (Jute.isMalformed(event)) return garbled(event)
      forgetTold(watched, event)
      const name = eventNames.get(event.type)
      return name === undefined
        ? wrong(`got an event of type ${event.type}`)
        : tell({ _tag: "told", event: name, path: event.path, atMs: receivedAtMs })
    }
    const [oldest] = waiting
    const found = waiting.find(({ sent: { xid: expected } }) => expected === xid)
    if (found === undefined || found !== oldest)
      wrong(
        `got a reply to ${found === undefined ? "an unknown request" : `"${requestText(found.sent.request)}"`}; oldest outstanding request: ${oldest === undefined ? "none" : `"${requestText(oldest.sent.request)}"`}`,
      )
    if (found === undefined) return
    const { sent, asked, sentMs } = found
    const { request } = sent
    silence.contact(sentMs)
    waiting = waiting.filter((one) => one !== found)
    if (waiting[0]?.sent.xid !== setWatchesXid) restoringSince = undefined
    const reply = err === errorCode.ok ? readReply(reader, request) : undefined
    if (reply !== undefined && Jute.isMalformed(reply)) return garbled(reply)
    if (zxid.counter > 0 && !Zxid.equal(zxid, Zxid.uninitialized)) lastZxid = zxid
    const kind = watchLeftBy(request, err)
    if (kind !== undefined && "path" in request) watched[kind].add(request.path)
    tell({
      ...answerTo(asked, header, reply, { floor: floorOf(found, zxid.epoch), sentMs, receivedMs: receivedAtMs }),
      sent,
      reply,
      ...(isReadOnly && { isReadOnly }),
    })
    if (request._tag === "closeSession" && err === errorCode.ok) forgetSession()
  }

  return {
    number,
    acceptsReadOnly,
    timeoutMs: (): number => timeoutMs,
    session: (): bigint | undefined => session?.sessionId,
    /** True if the current connection has a session. */
    isConnected: (): boolean => isConnected,
    isReadOnly: (): boolean => isReadOnly,
    waiting: (): number => waiting.length,
    /** True while closeSession has no reply. A correct client sends no further requests then. */
    isClosing: (): boolean => waiting.some(({ sent }) => sent.request._tag === "closeSession"),
    /** The time since the last sent frame, in milliseconds. */
    idleMs: (): number => now() - sentAtMs,
    /** Connects to a server, and asks for the former session or for a new one. Resolves to false if the client gets no session. */
    connect: (server: number, port: number): Promise<boolean> => {
      lose()
      if (renumbers) lastXid = firstXid - 1
      sentAtMs = now()
      receivedAtMs = sentAtMs
      return new Promise((resolve) => {
        settle = resolve
        const own = openConnection(port, {
          opened: () => own.send(connectFrame(lastZxid, wishedMs, session, acceptsReadOnly)),
          frame: (frame) => {
            receivedAtMs = now()
            const reader = Jute.readerOf(frame)
            if (isConnected) answered(reader)
            else connected(server, reader)
          },
          ended: disconnected,
        })
        connection = own
      })
    },
    /** Sends a request. Must be called only while the client is connected. */
    ask: (request: Request): void => {
      if (request._tag !== "ping") lastXid = (lastXid + 1) | 0
      send(request._tag === "ping" ? pingXid : lastXid, request)
    },
    /** Ends the connection if nothing was received for too long. */
    checkSilence: (): void => {
      if (connection !== undefined && now() - receivedAtMs > timeoutMs * silentShare) lose()
    },
    lose,
    /** Leaves the session to expire, and starts again as a new client. */
    startAgain: (): void => {
      lose()
      forgetSession()
    },
  }
}
