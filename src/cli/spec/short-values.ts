/** Writes the values of a run in the words of campaigns, such as `PROPOSAL 2.1` for a packet with the zxid 33. */
import type { Step } from "../../../packages/tla/report/steps.ts"
import { elementsOf, partsOf } from "../../../packages/tla/report/value-text.ts"
import { type Spec, TlaError } from "../../../packages/tla/src/index.ts"

/** Converts the TLA+ text of a value. */
export type Short = (text: string) => string

/** The modules use this number for a missing value, such as an unreadable epoch. */
const missing = "99"

/** Modules write a zxid as this number times the epoch, plus the counter. Their other numbers are lower, or `missing`. */
export const usualCounterLimit = 16

/** Undefined for a specification that does not write zxids in this way. */
export const counterLimitOf = (spec: Spec): number | undefined => {
  const evaluated = (name: string, args: readonly number[] = []): unknown => {
    try {
      return spec.evaluate(name, args)
    } catch (error) {
      if (error instanceof TlaError) return undefined
      throw error
    }
  }
  const replacement = spec.config.overrides.find(({ name }) => name === "CounterLimit")?.definition
  const limit = evaluated(replacement ?? "CounterLimit") ?? evaluated("Zxid", [1, 0])
  return typeof limit === "number" && limit >= usualCounterLimit ? limit : undefined
}

/** Like `counterLimitOf`, from the texts of a model that perhaps only TLC can evaluate. */
export const counterLimitIn = (modules: readonly string[], configuration: string): number | undefined =>
  modules.some((text) => /^(?:CounterLimit|Zxid\(.*\)) == 16\b/m.test(text)) && !/\bCounterLimit\b/.test(configuration)
    ? usualCounterLimit
    : undefined

/** The fields that name the kind of a message or of a task. */
const kindFields = ["type", "task", "kind", "state", "do"]

/** True if two transactions of a run have the same zxid, so that only their proposers tell them apart. */
const reusesZxids = (trace: readonly Step[]): boolean => {
  const records = trace.flatMap(({ state }) => state.flatMap(([, text]) => text.match(/\[[^[\]]*\bby \|->[^[\]]*\]/g) ?? []))
  const txns = Array.from(new Set(records), (text) => new Map(partsOf(text)?.entries))
  return txns.some((one) => txns.some((other) => one.get("zxid") === other.get("zxid") && one.get("by") !== other.get("by")))
}

export const shortValues = (trace: readonly Step[], counterLimit = Number.POSITIVE_INFINITY): Short => {
  const zxidText = (text = ""): string =>
    Number(text) >= counterLimit ? `${Math.floor(Number(text) / counterLimit)}.${Number(text) % counterLimit}` : text
  const showsProposers = reusesZxids(trace)
  const record = (fields: ReadonlyMap<string, string>): string => {
    const of = (name: string): string => short(fields.get(name) ?? "")
    // The engines print fields in different orders.
    const names = [...fields.keys()].toSorted()
    if (names.join() === "by,zxid") return zxidText(fields.get("zxid")) + (showsProposers ? ` by ${of("by")}` : "")
    const kind = kindFields.find((name) => fields.get(name)?.startsWith('"'))
    const others = names.filter((name) => name !== kind)
    const listed = (some: readonly string[]): string => `(${some.map((name) => `${name} ${of(name)}`).join(", ")})`
    if (kind === undefined) return listed(others)
    if (others.length <= 1) return [kind, ...others].map(of).join(" ")
    const used = others.filter((name) => !["0", "FALSE", '""'].includes(of(name)))
    return used.length === 0 ? of(kind) : `${of(kind)} ${listed(used)}`
  }
  const short: Short = (text) => {
    if (text !== missing && Number(text) >= counterLimit) return zxidText(text)
    const elements = elementsOf(text)
    if (elements !== null) return `{${elements.map(short).join(", ")}}`
    const parts = partsOf(text)
    if (parts === null) return text.replace(/^"([a-z]\w*)"$/i, "$1")
    if (parts.kind === "record") return record(new Map(parts.entries))
    return `[${parts.entries.map(([key, value]) => (parts.kind === "tuple" ? short(value) : `${short(key)}: ${short(value)}`)).join(", ")}]`
  }
  return short
}
