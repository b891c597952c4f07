/** Conversations: the steps of several clients, their descriptions, and their form in a command line. */
import { readRequest } from "../../store/request/reading.ts"
import type { Operation, ReadOperation, Request } from "../../store/request/request.ts"
import { opOf, writeRequest } from "../../store/request/writing.ts"
import { type Acl, openAcl } from "../../store/tree/acl.ts"
import * as Jute from "../../store/wire/jute.ts"
import { writeInt, writerOf, writtenView } from "../../store/wire/jute-writer.ts"
import { NotAudited } from "../not-audited.ts"

/** The steps that are no single request, with their descriptions. */
export const actions = {
  disconnect: "closes its connection, but not its session",
  resume: "connects again with the id and the password of its session",
  move: "connects to the next server with its session, and then writes on its former connection",
  "wrong-password": "connects again with the id of its session and another password",
  ahead: "asks for a session with a zxid that the server does not have yet",
  "short-timeout": "asks for a session with a timeout of 1 ms",
  "long-timeout": "asks for a session with a timeout of 24 days",
  "old-handshake": "asks for a session without the field readOnly",
  pause: "waits 20 ms",
  expire: "sends nothing for longer than its session timeout",
  "only-pings": "sends only pings for twice its session timeout",
  "only-reads": "sends only reads for twice its session timeout",
  quota: "sets a quota of 2 nodes for /",
} as const

export type Action = keyof typeof actions

/**
 * A step of a client. The client gets a session at its first step, and again after its session has ended. A pipelined request is sent together
 * with the preceding request of the same client. Paths are relative to a new node, the root of the conversation.
 */
export type Step =
  | { readonly client: number; readonly request: Request; readonly isPipelined?: boolean }
  | { readonly client: number; readonly action: Action }

export type Conversation = readonly Step[]

export const clientCount = 3

/** The prefix of paths that are sent without the root. */
export const asItIs = "!"
/** The prefix of paths below the quota node of the root, for example `/zookeeper/quota/r1`. */
export const ofQuota = "%"

/** The credentials for the scheme `digest` that conversations use, and their ids in access control lists. */
export const users = {
  bob: { auth: "bob:pw", id: "bob:ikIaKsbtGweaHnb/jKn7OHqbunM=" },
  eve: { auth: "eve:pw", id: "eve:tPVS62yQF/M0lNvU6mzotOuRJxo=" },
  impostor: { auth: "bob:wrong", id: "bob:7e5oQdf4IqOAJ9OLk9OTl5I4cwM=" },
} as const

/** True if the step lasts as long as a session timeout, or longer. */
export const isSlow = (step: Step): boolean =>
  "action" in step && (step.action === "expire" || step.action === "only-pings" || step.action === "only-reads")

/**
 * True if a step is sent before the reply to the preceding one. Servers handle `auth` out of order, need not answer after `closeSession`, and
 * Apache ZooKeeper uses the former list until a `setACL` is applied. So these requests end a pipeline.
 */
export const isInPipeline = (step: Step | undefined, before: Step | undefined): boolean =>
  step !== undefined &&
  before !== undefined &&
  "request" in step &&
  "request" in before &&
  step.isPipelined === true &&
  step.client === before.client &&
  !["auth", "ping"].includes(step.request._tag) &&
  !["auth", "ping", "closeSession", "setACL"].includes(before.request._tag)

/** Converts a path of a conversation to that on a server. */
export const pathBelow = (root: string, path: string): string => {
  if (path.startsWith(asItIs)) return path.slice(asItIs.length)
  return path.startsWith(ofQuota) ? `/zookeeper/quota${root}${path.slice(ofQuota.length)}` : root + path
}

/** Converts all paths of a request. */
export const withPaths = (request: Request, convert: (path: string) => string): Request => {
  if (request._tag === "multi" || request._tag === "multiRead")
    return { ...request, operations: request.operations.map((part) => ({ ...part, path: convert(part.path) })) } as Request
  if (request._tag !== "setWatches") return "path" in request ? { ...request, path: convert(request.path) } : request
  const lists = ["data", "exist", "child", "persistent", "persistentRecursive"] as const
  return { ...request, ...Object.fromEntries(lists.map((list) => [list, request[list].map(convert)])) }
}

// Descriptions for people.

/** The longest data that is shown completely, in bytes. */
const shownBytesMax = 24

/** Formats a value as JSON, with bytes as text. */
export const jsonText = (value: unknown): string =>
  JSON.stringify(value, (_, inner: unknown) =>
    typeof inner === "bigint" ? `${inner}` : inner instanceof Uint8Array ? Buffer.from(inner).toString("latin1") : inner,
  )

/** Formats the data of a node. Long data is cut. */
export const dataText = (data: Uint8Array | null): string =>
  data === null || data.length <= shownBytesMax ? jsonText(data) : `${jsonText(data.subarray(0, 4))}… (${data.length} bytes)`

/** Formats an entry of an access control list like Apache's shell. */
export const entryText = ({ scheme, id, perms }: Acl): string =>
  `${scheme}:${id}:${["r", "w", "c", "d", "a"].filter((_, bit) => (perms & (1 << bit)) !== 0).join("")}`

const valueText = (name: string, value: unknown): string => {
  if (value instanceof Uint8Array) return dataText(value)
  if (name === "acl" && Array.isArray(value)) return `[${(value as readonly Acl[]).map(entryText).join(", ")}]`
  return typeof value === "bigint" ? `${value}` : jsonText(value)
}

/** The usual values of fields, which are left out. */
const usual: Readonly<Record<string, string>> = { acl: valueText("acl", openAcl), flags: "0", ttl: "-1", version: "-1", watch: "false" }

const pathText = (path: string): string => {
  const shown = pathBelow("", path) || "/"
  return /^[!-~]+$/.test(shown)
    ? shown
    : jsonText(shown).replaceAll(/[^ -~]/g, (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, "0")}`)
}

/** Describes a request in one line, for example `create /a data="1" flags=1`. */
export const requestLine = (request: Request | Operation | ReadOperation): string => {
  if ("operations" in request) return `${request._tag}: ${request.operations.map(requestLine).join("; ") || "no operations"}`
  const fields = Object.entries(request).flatMap(([name, value]: [string, unknown]) => {
    if (name === "_tag" || name === "relativeZxid") return []
    if (name === "path") return [pathText(value as string)]
    if (request._tag === "setWatches") return (value as readonly string[]).map((path) => `${name}=${pathText(path)}`)
    const text = valueText(name, value)
    return text === usual[name] ? [] : [`${name}=${text}`]
  })
  return [request._tag, ...fields].join(" ")
}

/** Describes a step of a conversation. */
export const stepLine = (conversation: Conversation, index: number): string => {
  const step = conversation[index] as Step
  if ("action" in step) return `client ${step.client} ${actions[step.action]}`
  const early = isInPipeline(step, conversation[index - 1]) ? ", without waiting for the reply," : ""
  return `client ${step.client}${early} sends ${requestLine(step.request)}`
}

// The form for command lines and files. Steps are separated by commas. Each has its client, and then `:` and an action, or `=` and a request
// in ZooKeeper's format and in Base64. A pipelined request has `+` instead.

/** Encodes a conversation as one word that needs no quotes in a shell. */
export const encoded = (conversation: Conversation): string =>
  conversation
    .map((step) => {
      if ("action" in step) return `${step.client}:${step.action}`
      const writer = writerOf(256)
      writeInt(writer, opOf(step.request))
      writeRequest(writer, step.request)
      return `${step.client}${step.isPipelined === true ? "+" : "="}${Buffer.from(writtenView(writer)).toString("base64url")}`
    })
    .join(",")

/** Reads the result of `encoded`. @throws NotAudited for any other text */
export const decoded = (text: string): Conversation =>
  text.split(",").map((word, index): Step => {
    const invalid = new NotAudited(`step ${index + 1} of the conversation cannot be read; copy the whole text from the report`)
    const [, digit, sign, rest = ""] = /^(\d)([:=+])([\w-]+)$/.exec(word) ?? []
    const client = Number(digit)
    if (!(client < clientCount)) throw invalid
    if (sign === ":" && Object.hasOwn(actions, rest)) return { client, action: rest as Action }
    const reader = Jute.readerOf(new Uint8Array(Buffer.from(rest, "base64url")))
    const request = readRequest(reader, Jute.readInt(reader, "type"))
    if (sign === ":" || request === undefined || Jute.isMalformed(request) || reader.failure !== null) throw invalid
    return { client, request, isPipelined: sign === "+" }
  })
