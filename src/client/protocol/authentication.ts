/** Authenticates a client at each server that it connects to, with credentials or by SASL. */
import { errorCode } from "../../request/error-code.ts"
import { readReply, readReplyHeader } from "../../request/reply.ts"
import type { Request } from "../../request/request.ts"
import * as Jute from "../../wire/jute.ts"
import { fifoOf } from "./fifo.ts"
import type { Outcome } from "./requests.ts"
import type { Endpoint, Login, LoginAnswer } from "./session-types.ts"

type AuthRequest = Extract<Request, { readonly _tag: "auth" }>
/**
 * `settle` is called with the first reply or failure, and is undefined afterwards. `isRepeated` is true if the last connection has ended
 * without a reply. The wait then continues, because the server may have closed the connection for this credential.
 */
type Credential = {
  readonly request: AuthRequest
  waitsSinceMs: number
  isRepeated: boolean
  settle: ((outcome: Outcome) => void) | undefined
}

/** Credentials of a client. The client sends them to each server that it connects to. */
export type Credentials = {
  /** Adds a credential, and sends it if there is a connection. Replaces an equal credential if no caller waits for its reply. */
  readonly add: (request: AuthRequest, nowMs: number, isConnected: boolean, settle: (outcome: Outcome) => void) => void
  /** Sends all credentials to a new server. */
  readonly sendAll: () => void
  /** True if the server has not replied to all credentials yet. */
  readonly areUnanswered: () => boolean
  /** Handles the next reply. False if no reply was expected. */
  readonly handleReply: (outcome: Outcome) => boolean
  /** Handles the loss of the connection: no replies will follow. */
  readonly disconnect: (nowMs: number) => void
  /** The time at which the oldest credential without a reply began to wait for a connection; infinity if there is none. */
  readonly waitingSinceMs: () => number
  /** Reports an outcome to all callers that have been waiting since this time or longer. */
  readonly settle: (outcome: Outcome, sinceMs: number) => void
}

const isSame = (a: AuthRequest, b: AuthRequest): boolean =>
  a.scheme === b.scheme && a.auth.length === b.auth.length && a.auth.every((byte, index) => byte === b.auth[index])

/** Creates an empty list of credentials. `allAnswered` is called when the server has replied to all of them. */
export const credentialsOf = (send: (request: AuthRequest) => void, allAnswered: () => void): Credentials => {
  const all: Credential[] = []
  const sent = fifoOf<Credential>()

  const settle = (credential: Credential, outcome: Outcome): void => {
    const { settle: callback } = credential
    credential.settle = undefined
    callback?.(outcome)
  }
  const sendOne = (credential: Credential): void => {
    sent.push(credential)
    send(credential.request)
  }
  return {
    add: (request, nowMs, isConnected, callback) => {
      const credential: Credential = { request, waitsSinceMs: nowMs, isRepeated: false, settle: callback }
      const same = all.findIndex((other) => other.settle === undefined && isSame(other.request, request))
      if (same === -1) all.push(credential)
      else all[same] = credential
      if (isConnected) sendOne(credential)
    },
    sendAll: () => {
      for (const credential of all) sendOne(credential)
    },
    areUnanswered: () => sent.length() > 0,
    handleReply: (outcome) => {
      const credential = sent.shift()
      if (credential === undefined) return false
      credential.isRepeated = false
      settle(credential, outcome)
      if (sent.length() === 0) allAnswered()
      return true
    },
    disconnect: (nowMs) => {
      for (const credential of sent.takeAll()) {
        if (!credential.isRepeated) credential.waitsSinceMs = nowMs
        credential.isRepeated = true
      }
    },
    waitingSinceMs: () =>
      all.reduce((least, one) => (one.settle === undefined ? least : Math.min(least, one.waitsSinceMs)), Number.POSITIVE_INFINITY),
    settle: (outcome, sinceMs) => {
      for (const credential of all) if (credential.waitsSinceMs <= sinceMs) settle(credential, outcome)
    },
  }
}

/** The login at the present server. */
type SaslLogin = {
  /** Begins the login at a server. */
  readonly begin: (server: Endpoint) => void
  /** Handles the end of the connection. An answer that is still pending has no effect. */
  readonly disconnect: () => void
  /** True while the server waits for the client's next token. */
  readonly isPending: () => boolean
  /** Handles the reply to the last token. */
  readonly handleReply: (reader: Jute.Reader) => void
}

/** Exactly one of these functions is called after the login has begun, unless the connection is lost before. */
type LoginResult = {
  readonly accepted: () => void
  /** The server refuses the client, or the client refuses the server. */
  readonly refused: (reason: string) => void
  /** The reply cannot be read, or another attempt can succeed. */
  readonly invalid: (reason: string) => void
}

/** Creates the login of a client. `xid` is the number of all its requests. (Apache: client.ZooKeeperSaslClient.) */
export const saslLoginOf = (
  create: (server: Endpoint) => Login,
  xid: number,
  send: (request: Request) => void,
  { accepted, refused, invalid }: LoginResult,
): SaslLogin => {
  let login: Login | undefined
  let isPending = false
  const handle = (next: LoginAnswer): void => {
    isPending = false
    if (next === undefined) accepted()
    else if (typeof next === "string") refused(next)
    else if ("retry" in next) invalid(next.retry)
    else send({ _tag: "sasl", token: next })
  }
  const answer = (current: Login, token: Uint8Array | null): void => {
    const next = current.answer(token)
    if (typeof next !== "function") return handle(next)
    isPending = true
    next((later) => (login === current ? handle(later) : undefined))
  }
  return {
    begin: (server) => {
      login = create(server)
      answer(login, null)
    },
    disconnect: () => {
      login = undefined
      isPending = false
    },
    isPending: () => isPending,
    handleReply: (reader) => {
      const header = readReplyHeader(reader)
      if (login === undefined || isPending || Jute.isMalformed(header) || header.xid !== xid) return invalid("invalid reply to the login")
      if (header.err === errorCode.authFailed || header.err === errorCode.sessionClosedRequireSaslAuth) return handle(login.refused())
      if (header.err !== errorCode.ok) return invalid(`the server refused the login: error ${header.err}`)
      const reply = readReply(reader, { _tag: "sasl", token: new Uint8Array(0) })
      if (Jute.isMalformed(reply)) invalid("invalid reply to the login")
      else answer(login, reply.token)
    },
  }
}
