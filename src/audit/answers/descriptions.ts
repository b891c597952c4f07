/** Describes the steps of conversations for people. */
import type { Operation, ReadOperation, Request } from "../../request/request.ts"
import { type Acl, openAcl } from "../../store/tree/acl.ts"
import { actions, type Conversation, isInPipeline, pathBelow, type Step } from "./conversation.ts"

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
