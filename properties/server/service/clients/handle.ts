/** One connection of a client library, for clients that know the correct answer to each request. It numbers its requests from 1, as kazoo does. */
import { zero } from "../../../../src/base/zxid.ts"
import { readConnectResponse } from "../../../../src/store/request/connect.ts"
import { errorCode } from "../../../../src/store/request/error-code.ts"
import { readReply, readReplyHeader, type Reply } from "../../../../src/store/request/reply.ts"
import type { Request } from "../../../../src/store/request/request.ts"
import * as Jute from "../../../../src/store/wire/jute.ts"
import { encodeUtf8 } from "../../../../src/store/wire/utf8.ts"
import { connectFrame, type Identity, openConnection, requestFrame } from "./connection.ts"
import type { Credentials } from "./users.ts"

/** The reserved xids. (Apache: ClientCnxn.) */
const [pingXid, authXid] = [-2, -4]

/** `reply` is undefined if the request has failed, or if the body does not fit the request. */
export type Answer = { readonly err: number; readonly reply: Reply | undefined }

export type Handle = {
  readonly session: Identity
  /** Sends a request. Resolves to undefined if the connection ends first. */
  readonly ask: (request: Request) => Promise<Answer | undefined>
  /** Adds an identity, without waiting for earlier requests. */
  readonly logIn: (user: Credentials) => void
  readonly ping: () => void
  /** Sends no more pings, and leaves the connection open, as a machine without power does. */
  readonly die: () => void
  readonly isOpen: () => boolean
  readonly close: () => void
}

/**
 * Asks a server for a new session, or for this one. Resolves to undefined if the connection ends first. The handle sends a ping in each third
 * of the timeout, and gives up a server that is silent for two thirds.
 */
export const openHandle = (port: number, timeoutMs: number, session?: Identity): Promise<Handle | "expired" | undefined> =>
  new Promise((resolve) => {
    const waiting = new Map<number, { readonly request: Request; readonly done: (answer: Answer | undefined) => void }>()
    let phase: "connecting" | "open" | "closed" = "connecting"
    let lastXid = 0
    let receivedAtMs = performance.now()

    const ping = (): void => connection.send(requestFrame(pingXid, { _tag: "ping" }))
    const timer = setInterval(() => {
      if (performance.now() - receivedAtMs > (2 * timeoutMs) / 3) close()
      else if (phase === "open") ping()
    }, timeoutMs / 3)
    const close = (): void => {
      phase = "closed"
      clearInterval(timer)
      connection.close()
      for (const { done } of waiting.values()) done(undefined)
      resolve(undefined)
    }
    const ask: Handle["ask"] = (request) =>
      new Promise((done) => {
        if (phase === "closed") return done(undefined)
        lastXid += 1
        waiting.set(lastXid, { request, done })
        connection.send(requestFrame(lastXid, request))
      })

    const connected = (reader: Jute.Reader): void => {
      const response = readConnectResponse(reader)
      if (Jute.isMalformed(response)) throw new Error(`a connect response cannot be read: ${response.what}`)
      if (response.timeOut <= 0) {
        resolve("expired")
        return close()
      }
      phase = "open"
      resolve({
        session: { sessionId: response.sessionId, passwd: response.passwd },
        ask,
        logIn: (user) => connection.send(requestFrame(authXid, { _tag: "auth", scheme: "digest", auth: encodeUtf8(user) })),
        ping,
        die: () => clearInterval(timer),
        isOpen: () => phase === "open",
        close,
      })
    }
    const answered = (reader: Jute.Reader): void => {
      const header = readReplyHeader(reader)
      if (Jute.isMalformed(header)) throw new Error(`a reply cannot be read: ${header.what}`)
      const asked = waiting.get(header.xid)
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
