// Finds the differences between two states, down to the part of a variable that changes, such as `log[s1][2]`.
import type { PlainData } from "../value/plain.ts"
import { dataText, shapeOf, type DataShape } from "./data-text.ts"

/** A changed part. `from` is null for a new key of a function, and `to` for a removed one. Sets have elements that are added and removed. */
export type Change =
  | { readonly path: string; readonly from: PlainData | null; readonly to: PlainData | null }
  | { readonly path: string; readonly added: readonly PlainData[]; readonly removed: readonly PlainData[] }

type Entries = ReadonlyMap<string, PlainData>

/** The values of a function by the text that follows its name, such as `[s1]` or `.term`. Null for other values. */
const entriesOf = (shape: DataShape): Entries | null => {
  if (shape.kind === "sequence") return new Map(shape.items.map((item, index) => [`[${index + 1}]`, item]))
  if (shape.kind === "record") return new Map(shape.fields.map(([name, value]) => [`.${name}`, value]))
  return shape.kind === "function" ? new Map(shape.pairs.map(([key, value]) => [`[${dataText(key)}]`, value])) : null
}

/** True if most keys are the same, so that the changed parts say more than the whole values. */
const isSimilar = (from: Entries, to: Entries): boolean => {
  const shared = [...to.keys()].filter((key) => from.has(key)).length
  return shared > 0 || from.size === 0 || to.size === 0 ? shared * 2 >= Math.min(from.size, to.size) && from.size + to.size > 0 : false
}

/** The differences between two values of the variable or part `path`. */
export const changesBetween = (path: string, from: PlainData, to: PlainData): readonly Change[] => {
  if (dataText(from) === dataText(to)) return []
  const [before, after] = [shapeOf(from), shapeOf(to)]
  if (before.kind === "set" && after.kind === "set") {
    const texts = (items: readonly PlainData[]): ReadonlySet<string> => new Set(items.map(dataText))
    const [old, now] = [texts(before.items), texts(after.items)]
    const added = after.items.filter((item) => !old.has(dataText(item)))
    return [{ path, added, removed: before.items.filter((item) => !now.has(dataText(item))) }]
  }
  const [old, now] = [entriesOf(before), entriesOf(after)]
  if (old === null || now === null || !isSimilar(old, now)) return [{ path, from, to }]
  return [...new Set([...old.keys(), ...now.keys()])].flatMap((key): readonly Change[] => {
    const [left, right] = [old.get(key), now.get(key)]
    return left === undefined || right === undefined
      ? [{ path: `${path}${key}`, from: left ?? null, to: right ?? null }]
      : changesBetween(`${path}${key}`, left, right)
  })
}

/** The differences between two states. */
export const stateChanges = (
  from: { readonly [variable: string]: PlainData },
  to: { readonly [variable: string]: PlainData },
): readonly Change[] =>
  Object.entries(to).flatMap(([name, value]) => {
    const before = from[name]
    return before === undefined ? [] : changesBetween(name, before, value)
  })
