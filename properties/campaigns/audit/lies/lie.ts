/**
 * A lie changes what clients hear from a healthy server, so that the answers contradict each other. No client of a correct server can observe
 * a lie, so the audit must find each of them.
 */
import type { Zxid } from "../../../../src/base/zxid.ts"
import type { ConnectResponse } from "../../../../src/request/connect.ts"
import type { Reply, WatchEvent } from "../../../../src/request/reply.ts"
import type { Request } from "../../../../src/request/request.ts"
import type { Guarantee } from "../../../../src/audit/live/judging/verdict.ts"
import type { Memory } from "./memory.ts"

/** A request. `newest` is the newest zxid that any client had received before it. */
export type Asked = { readonly xid: number; readonly request: Request; readonly newest: Zxid }

/** The reply to a request. `reply` is undefined if the request was refused. */
export type Answer = { readonly xid: number; readonly zxid: Zxid; readonly err: number; readonly reply: Reply | undefined }

/** A watch event. */
export type Told = { readonly zxid: Zxid; readonly event: WatchEvent }

/** The messages that a client gets instead of one from the server. With undefined, it gets the original message. */
export type Instead = readonly (Answer | Told)[] | undefined

export type Connection = {
  /** The session that the server has confirmed, and its timeout; 0 before. */
  readonly session: () => bigint
  readonly timeoutMs: () => number
  /** Sends a request to the server. Its answer goes to `heard` instead of the client. */
  readonly ask: (request: Request, heard?: (answer: Answer) => void) => void
  /** Sends an answer or an event to the client. */
  readonly say: (message: Answer | Told) => void
  /** True if the client waits for the answer to a request that is not a ping. */
  readonly isWaiting: () => boolean
  readonly close: () => void
}

/** Sees all messages of all connections. */
export type Liar = {
  /** Returns true if it has handled the request, which the server then does not get. */
  readonly asked?: (asked: Asked, connection: Connection) => boolean | undefined
  readonly answered?: (answer: Answer, asked: Asked, connection: Connection) => Instead
  readonly told?: (told: Told, connection: Connection) => Instead
  /** The client has closed its connection. Returns true if the connection to the server must stay open. */
  readonly left?: (connection: Connection) => boolean | undefined
  /** Returns the response that the client gets. With undefined, it gets the original one. */
  readonly greeted?: (response: ConnectResponse, connection: Connection) => ConnectResponse | undefined
  /** True if the liar also sees the messages after its lie. */
  readonly continues?: true
}

/**
 * Creates a liar. It must call `lied` as soon as clients can notice the lie. Then clients hear the truth, unless the liar `continues`. `lied`
 * returns its arguments, as the messages that a client gets.
 */
export type Lie = (memory: Memory, lied: (...messages: readonly (Answer | Told)[]) => Instead) => Liar

/** A lie that changes an answer. `change` returns undefined if this answer is no opportunity. */
export const changeAnswer =
  (change: (answer: Answer, asked: Asked, memory: Memory, connection: Connection) => Answer | undefined): Lie =>
  (memory, lied) => ({
    answered: (answer, asked, connection) => {
      const changed = change(answer, asked, memory, connection)
      return changed && lied(changed)
    },
  })

type Tagged<Tag, Of = Request> = Of extends { readonly _tag: infer Tags } ? (Tag extends Tags ? Of : never) : never

type Guard<Matched extends Request> = (request: Request) => request is Matched

/** Matches requests of this type that also have a property. */
export const requestOf =
  <Tag extends Request["_tag"]>(tag: Tag, has: (request: Tagged<Tag>) => boolean = () => true): Guard<Tagged<Tag>> =>
  (request): request is Tagged<Tag> =>
    request._tag === tag && has(request as Tagged<Tag>)

/** A lie that handles the first matching request itself. `tell` calls `lied` when it sends the answer. */
export const handleRequest =
  <Matched extends Request>(
    matches: Guard<Matched>,
    tell: (asked: Asked & { readonly request: Matched }, connection: Connection, lied: () => void) => void,
  ): Lie =>
  (_, lied) => {
    let isTold = false
    return {
      asked: (asked, connection) => {
        const { request } = asked
        if (isTold || !matches(request)) return false
        isTold = true
        tell({ ...asked, request }, connection, lied)
        return true
      },
    }
  }

/**
 * A lie that sends another request instead of the first matching one. `replyTo` returns the reply that the client gets; without it, the
 * client gets the real answer.
 */
export const replaceRequest = <Matched extends Request>(
  matches: Guard<Matched>,
  replacement: (request: Matched) => Request,
  replyTo?: (request: Matched, answer: Answer) => Reply,
): Lie =>
  handleRequest(matches, ({ xid, request }, connection, lied) =>
    connection.ask(replacement(request), (answer) => {
      connection.say({ ...answer, xid, reply: replyTo === undefined ? answer.reply : replyTo(request, answer) })
      lied()
    }),
  )

/** A transaction that changes nothing. Its zxid belongs to a write that is not made. */
export const nothing: Request = { _tag: "multi", operations: [{ _tag: "check", path: "/", version: -1 }] }

/** A lie that acknowledges the first matching request, and does not execute it. */
export const acknowledge = <Matched extends Request>(matches: Guard<Matched>, reply: (request: Matched, answer: Answer) => Reply): Lie =>
  replaceRequest(matches, () => nothing, reply)

type Violating<Names extends string> = { readonly [name in Names]: { readonly lie: Lie; readonly violates: Guarantee } }

/** Lies that violate the same guarantee. */
export const violating = <Names extends string>(violates: Guarantee, lies: Readonly<Record<Names, Lie>>): Violating<Names> =>
  Object.fromEntries(Object.entries<Lie>(lies).map(([name, lie]) => [name, { lie, violates }])) as Violating<Names>
