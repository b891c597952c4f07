/** Writes the values of state machines in the notation of diagrams. */
import { extensionOf } from "../../../src/protocol/extensions/messages.ts"
import type { Zxid } from "../../../src/base/zxid.ts"
import { withNobody } from "./nobody-text.ts"
import { zxidText } from "./zxid-text.ts"

export const isComposite = (value: unknown): value is Readonly<Record<string, unknown>> => typeof value === "object" && value !== null

/** The name and the number of an extension's message, which travels as a PING. Undefined for ZooKeeper's own PINGs. */
export const extensionText = (zxid: Zxid): string | undefined => {
  const extension = extensionOf(zxid)
  if (extension === undefined) return undefined
  return extension._tag === "Notice" ? `Notice (flushed up to counter ${extension.value})` : `${extension._tag} ${extension.value}`
}

/** A value in one line, such as `[Append 2.1, Flush]`. */
export const briefText = (value: unknown): string => {
  if (value === undefined) return "none"
  if (typeof value === "string") return value
  if (!isComposite(value)) return withNobody(typeof value === "bigint" || typeof value === "number" ? String(value) : JSON.stringify(value))
  if (Array.isArray(value)) return `[${value.map(briefText).join(", ")}]`
  if (value instanceof Uint8Array) return `${value.length} bytes`
  if (value instanceof Set || value instanceof Map) return briefText([...value])
  if ("counter" in value && "epoch" in value) return zxidText(value as Zxid)
  if ("electionEpoch" in value && "state" in value)
    return `${briefText(value["state"])} ${briefText(value["leader"])} in round ${briefText(value["electionEpoch"])}`
  if ("payload" in value && "zxid" in value) return briefText(value["zxid"])
  const { _tag, ...fields } = value
  const extension = _tag === "PING" && isComposite(fields["zxid"]) ? extensionText(fields["zxid"] as Zxid) : undefined
  if (extension !== undefined) return extension
  const entries = Object.entries(fields).filter(([, one]) => typeof one !== "function" && one !== undefined)
  const listed = `(${entries.map(([name, one]) => `${name} ${briefText(one)}`).join(", ")})`
  if (_tag === undefined) return listed
  return [briefText(_tag), ...(entries.length > 1 ? [listed] : entries.map(([, one]) => briefText(one)))].join(" ")
}
