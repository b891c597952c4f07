/** One connection of a client library, for clients that know the correct answer to each request. It numbers its requests from 1, as kazoo does. */
import { zero } from "../../../../../src/base/zxid.ts"
import { readConnectResponse } from "../../../../../src/request/connect.ts"
import { errorCode } from "../../../../../src/request/error-code.ts"
import { readReply, readReplyHeader, type Reply } from "../../../../../src/request/reply.ts"
import type { Request } from "../../../../../src/request/request.ts"
import * as Jute from "../../../../../src/wire/jute.ts"
import { encodeUtf8 } from "../../../../../src/wire/utf8.ts"
import { connectFrame, type Connection, type Identity, openConnection, requestFrame } from "./connection.ts"
import type { Credentials } from "./users.ts"

/** The reserved xids. (Apache: ClientCnxn.) */
const [eventXid, pingXid, authXid] = [-1, -2, -4]

/** A library pings after this share of the timeout without sending, or without traffic in either direction. */
export const libraries = {
  Java: { share: 1 / 3, countsReceived: false },
  "node-zookeeper-client": { share: 1 / 3, countsReceived: true },
  Rust: { share: 2 / 3, countsReceived: false },
} as const

export type Library = keyof typeof libraries

/** The time from a request to its answer. `untilMs` is undefined while the client waits. */
export type Wait = { readonly tag: Request["_tag"]; readonly fromMs: number; untilMs?: number }

/** `reply` is undefined if the request has failed, or if the body does not fit the request. */
export type Answer = { readonly err: number; readonly reply: Reply | undefined }

export type Handle = {
  readonly session: Identity
  /** Sends a request. Resolves to undefined if the connection ends first. */
  readonly ask: (request: Request) => Promise<Answer | undefined>
  /** Adds an identity, without waiting for earlier requests. */
  readonly logIn: (user: Credentials) => void
  readonly ping: () => void
  readonly pace: Connection["pace"]
  /** Sends no more pings, and leaves the connection open, as a machine without power does. */
  readonly die: () => void
  readonly isOpen: () => boolean
  readonly close: () => void
  /** Resolves with the time at which the connection has ended. */
  readonly ended: Promise<number>
  /** One entry for each request and ping so far. */
  readonly waits: readonly Wait[]
  /** The number of watch events so far. */
  readonly events: () => number
}

/**
 * Asks a server for a new session, or for this one. Resolves to undefined if the connection ends first. The handle sends a ping in each third
 * of the timeout, and gives up a server that is silent for two thirds. With `library`, it pings in that library's rhythm, and waits for
 * ever, so that only the server ends the connection. Until the end, `unclosed` has the function that closes it.
 */
export const openHandle = (
  port: number,
  timeoutMs: number,
  session?: Identity,
  library?: Library,
  unclosed?: Set<() => void>,
): Promise<Handle | "expired" | undefined> =>
  new Promise((resolve) => {
    const waiting = new Map<
      number,
      { readonly request: Request; readonly wait: Wait; readonly done: (answer: Answer | undefined) => void }
    >()
    let phase: "connecting" | "open" | "closed" = "connecting"
    let lastXid = 0
    let receivedAtMs = performance.now()
    let sentAtMs = receivedAtMs
    let events = 0
    const waits: Wait[] = []
    let tellEnd: (atMs: number) => void
    const ended = new Promise<number>((tell) => (tellEnd = tell))

    const send = (xid: number, request: Request): Wait => {
      sentAtMs = performance.now()
      const wait = { tag: request._tag, fromMs: sentAtMs }
      waits.push(wait)
      connection.send(requestFrame(xid, request))
      return wait
    }
    const pings: Wait[] = []
    const ping = (): void => void pings.push(send(pingXid, { _tag: "ping" }))
    const pingOrGiveUp = (): void => {
      if (performance.now() - receivedAtMs > (2 * timeoutMs) / 3) close()
      else if (phase === "open") ping()
    }
    let timer = library === undefined ? setInterval(pingOrGiveUp, timeoutMs / 3) : undefined
    const pingLike = (name: Library): void => {
      const { share, countsReceived } = libraries[name]
      const leftMs = (): number => Math.max(sentAtMs, countsReceived ? receivedAtMs : 0) + share * timeoutMs - performance.now()
      if (leftMs() < 1) ping()
      timer = setTimeout(() => pingLike(name), leftMs())
    }
    const close = (): void => {
      phase = "closed"
      unclosed?.delete(close)
      clearInterval(timer)
      connection.close()
      for (const { done } of waiting.values()) done(undefined)
      resolve(undefined)
      tellEnd(performance.now())
    }
    unclosed?.add(close)
    const ask: Handle["ask"] = (request) =>
      new Promise((done) => {
        if (phase === "closed") return done(undefined)
        lastXid += 1
        waiting.set(lastXid, { request, done, wait: send(lastXid, request) })
      })

    const connected = (reader: Jute.Reader): void => {
      const response = readConnectResponse(reader)
      if (Jute.isMalformed(response)) throw new Error(`a connect response cannot be read: ${response.what}`)
      if (response.timeOut <= 0) {
        resolve("expired")
        return close()
      }
      phase = "open"
      if (library !== undefined) pingLike(library)
      resolve({
        session: { sessionId: response.sessionId, passwd: response.passwd },
        ask,
        logIn: (user) => connection.send(requestFrame(authXid, { _tag: "auth", scheme: "digest", auth: encodeUtf8(user) })),
        ping,
        pace: connection.pace,
        die: () => clearInterval(timer),
        isOpen: () => phase === "open",
        close,
        ended,
        waits,
        events: () => events,
      })
    }
    const answered = (reader: Jute.Reader): void => {
      const header = readReplyHeader(reader)
      if (Jute.isMalformed(header)) throw new Error(`a reply cannot be read: ${header.what}`)
      const asked = waiting.get(header.xid)
      const wait = header.xid === pingXid ? pings.shift() : asked?.wait
      if (wait !== undefined) wait.untilMs = receivedAtMs
      if (header.xid === eventXid) events += 1
      if (asked === undefined) return
      waiting.delete(header.xid)
      const reply = header.err === errorCode.ok ? readReply(reader, asked.request) : undefined
      asked.done({ err: header.err, reply: reply === undefined || Jute.isMalformed(reply) ? undefined : reply })
    }
    const connection = openConnection(port, {
      opened: () => connection.send(connectFrame(zero, timeoutMs, session)),
      frame: (frame) => {
        receivedAtMs = performance.now()
        ;(phase === "connecting" ? connected : answered)(Jute.readerOf(frame))
      },
      ended: close,
    })
  })
