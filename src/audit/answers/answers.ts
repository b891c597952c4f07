/** Converts the replies and events of a server to a form that can be compared between servers. */
import { isDeepStrictEqual } from "node:util"
import { equal, zero, type Zxid } from "../../base/zxid.ts"
import { errorCode } from "../../request/error-code.ts"
import { readReply, readReplyHeader, readWatchEvent } from "../../request/reply.ts"
import type { Request } from "../../request/request.ts"
import { openAcl } from "../../tree/acl.ts"
import * as Jute from "../../wire/jute.ts"
import { undecodableReply } from "../undecodable-reply.ts"
import { asItIs, ofQuota } from "./cases.ts"

/** The values that differ although both servers behave in the same way: the zxid at the beginning of the run, and the session ids. */
export type Origin = { readonly began: Zxid; readonly sessions: readonly bigint[] }

/** A reply or a watch event. `to` is the index of the session that received it, and `said` is the content as text. */
export type Answer = {
  readonly to: number
  readonly isEvent: boolean
  readonly request: Request["_tag"] | undefined
  /** True for a `multi` that creates a node with null as its access control list. */
  readonly hasNullAcl?: boolean
  readonly err: number
  readonly said: string
  /** The transaction that caused a watch event. Absent if the server does not report it, like Apache's servers before 3.9. */
  readonly cause?: string
  /** The number of the request and the zxid, which `said` begins with. */
  readonly header?: { readonly xid: number; readonly zxid: string }
  /** The content of a reply, as far as it can be compared. */
  readonly body?: unknown
}

const eventXid = -1
const pingXid = -2
/** The zxid of an event whose cause the server does not report. */
const unknownZxid: Zxid = { epoch: -1, counter: 0xffff_ffff }
/** The fields that contain lists whose order has no meaning. */
const unordered: ReadonlySet<string> = new Set(["children", "ephemerals", "clientInfo"])
const isZxid = (value: object): value is Zxid => "epoch" in value && "counter" in value

/** Replaces zxids and session ids by values that do not depend on the server. Leaves times out, and sorts unordered lists. */
const words = (value: unknown, name: string, of: Origin): unknown => {
  if (name === "ctime" || name === "mtime") return "time"
  if (typeof value === "bigint") {
    const session = of.sessions.indexOf(value)
    return session === -1 ? `${value}` : `session ${session}`
  }
  if (value instanceof Uint8Array) return Buffer.from(value).toString("latin1")
  if (Array.isArray(value)) {
    const all = value.map((element) => words(element, "", of))
    return unordered.has(name) ? all.map((element) => JSON.stringify(element)).toSorted() : all
  }
  if (typeof value !== "object" || value === null) return value
  if (isZxid(value) && equal(value, zero)) return "none"
  if (isZxid(value)) return value.epoch === of.began.epoch ? `+${value.counter - of.began.counter}` : `epoch ${value.epoch}`
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, words(inner, key, of)]))
}

const hasNullAcl = (request: Request | undefined): boolean =>
  request?._tag === "multi" && request.operations.some((operation) => "acl" in operation && operation.acl === null)

/** Decodes a frame received by a session. `asked` has the requests by xid. */
export const answerOf = (bytes: Uint8Array, to: number, asked: ReadonlyMap<number, Request>, of: Origin): Answer => {
  const reader = Jute.readerOf(bytes)
  const header = readReplyHeader(reader)
  if (Jute.isMalformed(header)) return { to, isEvent: false, request: undefined, err: 0, said: `unreadable: ${header.what}` }
  const { xid, zxid, err } = header
  if (xid === eventXid) {
    const event = { to, isEvent: true, request: undefined, err, said: `event ${JSON.stringify(readWatchEvent(reader))}` }
    return equal(zxid, unknownZxid) ? event : { ...event, cause: String(words(zxid, "", of)) }
  }
  const request = asked.get(xid)
  const body = err !== errorCode.ok || request === undefined ? undefined : readReply(reader, request)
  if (request !== undefined && body !== undefined && Jute.isMalformed(body))
    return { to, isEvent: false, request: request._tag, err, said: undecodableReply(bytes, request._tag, body) }
  const rest = reader.end - reader.at
  const shown = { header: { xid, zxid: String(words(zxid, "", of)) }, body: words(body, "", of) }
  const said = `${xid} at ${shown.header.zxid}: ${JSON.stringify(shown.body)}${rest === 0 ? "" : ` and ${rest} bytes`}`
  return { to, isEvent: false, request: isPing(shown) ? "ping" : request?._tag, hasNullAcl: hasNullAcl(request), err, said, ...shown }
}

/** True for the reply to a ping. */
export const isPing = ({ header }: Pick<Answer, "header">): boolean => header?.xid === pingXid

/** The name of a difference that docs/apache.md explains; undefined for any other difference. */
const known = (apache: Answer, zoocheck: Answer): string | undefined => {
  if (apache.request === "exists" && apache.err === errorCode.ok && zoocheck.err === errorCode.noAuth)
    return "exists without the permission to read"
  if (apache.request === "multi" && apache.err === errorCode.marshallingError && apache.hasNullAcl)
    return "a multi with a node whose access control list is null"
  const isElse = apache.err === errorCode.ok || apache.err === errorCode.marshallingError
  if (apache.request === "checkWatches" && isElse && zoocheck.err === errorCode.noWatcher)
    return "checkWatches for watches of other clients or another type, or with an invalid path"
  return undefined
}

/** True if both answers are equal. The expected answer may name the cause of an event when the other one does not. */
const isSameAnswer = (apache: Answer | undefined, zoocheck: Answer | undefined): boolean => {
  if (apache?.isEvent !== true || apache.cause !== undefined || zoocheck?.isEvent !== true) return isDeepStrictEqual(apache, zoocheck)
  const { cause: _, ...rest } = zoocheck
  return isDeepStrictEqual(apache, rest)
}

/** Finds the first difference; undefined if there is none. `known` is its name if docs/apache.md explains it. */
export const difference = (
  apache: readonly Answer[],
  zoocheck: readonly Answer[],
): { readonly at: number; readonly known: string | undefined } | undefined => {
  const length = Math.max(apache.length, zoocheck.length)
  for (let at = 0; at < length; at += 1) {
    const [one, other] = [apache[at], zoocheck[at]]
    if (!isSameAnswer(one, other)) return { at, known: one && other && known(one, other) }
  }
  return undefined
}

// Describes requests, and what is different in two replies.

const errorNames = new Map<number, string>(Object.entries(errorCode).map(([name, code]) => [code, name]))

const valueText = (value: unknown): string =>
  JSON.stringify(value, (_, inner: unknown) =>
    typeof inner === "bigint" ? Number(inner) : inner instanceof Uint8Array ? Buffer.from(inner).toString("latin1") : inner,
  )

/** The usual values of fields, which are left out. */
const usual: Readonly<Record<string, string>> = { acl: valueText(openAcl), flags: "0", ttl: "-1", version: "-1", watch: "false" }

/** The path without the root node of the run. */
const pathText = (path: string): string => {
  if (path.startsWith(asItIs)) return path.slice(asItIs.length)
  return path.startsWith(ofQuota) ? `/zookeeper/quota${path.slice(ofQuota.length)}` : path === "" ? "/" : path
}

/** Describes a request in one line, for example `create /a data="1" flags=1`. */
export const requestLine = ({ _tag, ...fields }: Request): string => {
  const { path, operations, ...others } = fields as Readonly<Record<string, unknown>>
  const parts = Array.isArray(operations) ? operations.map((part) => requestLine(part as Request)).join("; ") : ""
  const rest = Object.entries(others).flatMap(([name, value]) => {
    const text = valueText(value)
    return text === undefined || text === usual[name] ? [] : [`${name}=${text}`]
  })
  return [`${_tag}${parts === "" ? "" : ":"}`, ...(typeof path === "string" ? [pathText(path)] : []), parts, ...rest]
    .filter((text) => text !== "")
    .join(" ")
}

/** The fields of a reply with their paths, for example `stat.version`. */
const fieldsOf = (value: unknown, name = ""): readonly (readonly [string, string])[] =>
  typeof value === "object" && value !== null && !Array.isArray(value)
    ? Object.entries(value).flatMap(([key, inner]) => fieldsOf(inner, name === "" ? key : `${name}.${key}`))
    : [[name, valueText(value)]]

const isReply = (answer: Answer): answer is Answer & Required<Pick<Answer, "header">> => answer.header !== undefined

/** The fields of a reply that differ from those of the other one. */
const differing = (answer: Answer, other: Answer): string | undefined => {
  const others = new Map(fieldsOf(other.body))
  const some = fieldsOf(answer.body).filter(([name, text]) => name !== "_tag" && others.get(name) !== text)
  return some.length === 0 ? undefined : some.map(([name, text]) => `${name} = ${text}`).join(", ")
}

/** Describes a reply or an event. If `other` is a reply to the same request, too, it only names the fields that differ. */
export const answerText = (answer: Answer | undefined, other: Answer | undefined): string => {
  if (answer === undefined) return "nothing"
  const { request, err, said, to, cause } = answer
  const receiver = other !== undefined && other.to === to ? "" : `, to session ${to}`
  if (!isReply(answer)) return `${said}${cause === undefined || said !== other?.said ? "" : ` with zxid ${cause}`}${receiver}`
  const isSame = other !== undefined && isReply(other) && other.request === request && other.err === err && other.to === to
  const zxid = `the reply has zxid ${answer.header.zxid}, counted from the beginning of the test`
  if (err !== errorCode.ok)
    return `${request} is refused with error ${err} (${errorNames.get(err) ?? "unknown"})${isSame ? `, and ${zxid}` : receiver}`
  const found = isSame ? differing(answer, other) : undefined
  if (found !== undefined) return `${request}: ${found}`
  if (isSame && other.header.zxid !== answer.header.zxid) return `${request}: ${zxid}`
  if (isSame) return `${request}: ${said}`
  return `${request} succeeds${receiver}`
}
