/** Finds the values for which a property in TypeScript is false: the report calls it once more, and notes the fields that it reads. */
import { briefText, isComposite } from "./brief-text.ts"

/** Returns a value that behaves like the given one. */
export type Watch = <Value>(value: Value) => Value

/** A longer list is shown only by the elements that the property reads. */
const listLengthMax = 70

/** The last values say most, because a property returns at the first false condition. */
const valuesMax = 14

const isPlain = (value: unknown): value is object =>
  Array.isArray(value) || (isComposite(value) && Object.getPrototypeOf(value) === Object.prototype)

const isWhole = (value: unknown): boolean =>
  !isComposite(value) || (Array.isArray(value) ? briefText(value).length <= listLengthMax : "counter" in value || "payload" in value)

/** A field that a property has read. `keys` lead to it from the object `part`, which belongs to `owner`. */
export type Reading = { readonly owner: string; readonly part: unknown; readonly keys: readonly string[]; readonly text: string }

/** The text of a field in another state of its part. */
export const readingIn = (part: unknown, keys: readonly string[]): string =>
  `${keys.join(".")}=${briefText(keys.reduce((value, key) => (isComposite(value) ? value[key] : undefined), part))}`

/** The fields of these parts that `holds` reads. `owners` has the name of each part. Empty unless `holds` returns false. */
export const readingsOf = (holds: (watch: Watch) => boolean, owners: ReadonlyMap<unknown, string>): readonly Reading[] => {
  const readings = new Map<string, Reading>()
  const proxies = new Map<object, object>()
  const watched = (value: unknown, outer?: unknown, outerKeys: readonly string[] = []): unknown => {
    if (!isPlain(value)) return value
    const [part, path] = owners.has(value) ? [value, []] : [outer, outerKeys]
    const get = (_: object, key: string | symbol): unknown => {
      const inner: unknown = Reflect.get(value, key)
      // Settings are the same in the whole run.
      if (typeof key === "symbol" || typeof inner === "function" || key === "settings") return inner
      const [owner, keys] = [owners.get(part), [...path, key]]
      if (owner === undefined || owners.has(inner) || !isWhole(inner)) return watched(inner, part, keys)
      const text = readingIn(part, keys)
      readings.set(`${owner} ${text}`, { owner, part, keys, text })
      return inner
    }
    // A proxy of a frozen object may not return other values, so the target is a copy.
    if (!proxies.has(value)) proxies.set(value, new Proxy(Array.isArray(value) ? [...value] : { ...value }, { get }))
    return proxies.get(value)
  }
  try {
    return holds((value) => watched(value) as typeof value) ? [] : [...readings.values()]
  } catch {
    // A property can depend on the identity of an object. The report is still valid without its values.
    return []
  }
}

/** One line for each owner. Values that all of them share stand in a line of their own. */
export const readingLines = (readings: readonly Reading[]): readonly string[] => {
  const owners = [...new Set(readings.map(({ owner }) => owner))]
  const texts = owners.map((name) => readings.flatMap(({ owner, text }) => (owner === name ? text : [])))
  const common = owners.length < 2 ? [] : texts[0]!.filter((text) => texts.every((its) => its.includes(text)))
  return [...texts.map((its) => its.filter((text) => !common.includes(text))), common].flatMap((its, at) =>
    its.length === 0 ? [] : `  ${owners[at] ?? owners.join(", ")}: ${its.slice(-valuesMax).join(", ")}`,
  )
}
