/** Writes the values of a run in the words of campaigns, such as `PROPOSAL 2.1` for a packet with the zxid 33. */
import type { Step } from "../../../packages/tla/report/steps.ts"
import { elementsOf, partsOf } from "../../../packages/tla/report/value-text.ts"

/** Converts the TLA+ text of a value. */
export type Short = (text: string) => string

const counterLimit = 16

/** The modules use this number for a missing value, such as an unreadable epoch. */
const missing = "99"

/** True if these modules write a zxid as 16 times the epoch, plus the counter. Their other numbers are below 16, or `missing`. */
export const packsZxids = (modules: readonly string[], configuration: string): boolean =>
  modules.some((text) => /^(?:CounterLimit|Zxid\(.*\)) == 16\b/m.test(text)) && !/\bCounterLimit\b/.test(configuration)

/** The fields that name the kind of a message or of a task. */
const kindFields = ["type", "task", "kind", "state"]

/** True if two transactions of a run have the same zxid, so that only their proposers tell them apart. */
const reusesZxids = (trace: readonly Step[]): boolean => {
  const records = trace.flatMap(({ state }) => state.flatMap(([, text]) => text.match(/\[[^[\]]*\bby \|->[^[\]]*\]/g) ?? []))
  const txns = Array.from(new Set(records), (text) => new Map(partsOf(text)?.entries))
  return txns.some((one) => txns.some((other) => one.get("zxid") === other.get("zxid") && one.get("by") !== other.get("by")))
}

export const shortValues = (trace: readonly Step[], hasPackedZxids: boolean): Short => {
  const showsProposers = reusesZxids(trace)
  const record = (fields: ReadonlyMap<string, string>): string => {
    const of = (name: string): string => short(fields.get(name) ?? "")
    // The engines print fields in different orders.
    const names = [...fields.keys()].toSorted()
    if (names.join() === "by,zxid") return showsProposers ? `${of("zxid")} by ${of("by")}` : of("zxid")
    const kind = kindFields.find((name) => fields.get(name)?.startsWith('"'))
    const others = names.filter((name) => name !== kind)
    const listed = (some: readonly string[]): string => `(${some.map((name) => `${name} ${of(name)}`).join(", ")})`
    if (kind === undefined) return listed(others)
    if (others.length <= 1) return [kind, ...others].map(of).join(" ")
    const used = others.filter((name) => !["0", "FALSE"].includes(of(name)))
    return used.length === 0 ? of(kind) : `${of(kind)} ${listed(used)}`
  }
  const short: Short = (text) => {
    if (hasPackedZxids && text !== missing && Number(text) >= counterLimit)
      return `${Math.floor(Number(text) / counterLimit)}.${Number(text) % counterLimit}`
    const elements = elementsOf(text)
    if (elements !== null) return `{${elements.map(short).join(", ")}}`
    const parts = partsOf(text)
    if (parts === null) return text.replace(/^"([a-z]\w*)"$/i, "$1")
    if (parts.kind === "record") return record(new Map(parts.entries))
    return `[${parts.entries.map(([key, value]) => (parts.kind === "tuple" ? short(value) : `${short(key)}: ${short(value)}`)).join(", ")}]`
  }
  return short
}
