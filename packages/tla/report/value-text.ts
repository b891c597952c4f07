/** Splits the text of TLA+ values into their keys and parts, and finds the differences between two values. Reads only the notation that TLC and this checker print. */

/** The parts of a structured value. The keys of a tuple are its positions, counted from 1. */
type Parts = {
  readonly kind: "function" | "record" | "tuple"
  readonly entries: readonly (readonly [key: string, value: string])[]
}

/** Splits `text` at every `separator` outside of brackets and strings. */
const splitOutside = (text: string, separator: string): readonly string[] => {
  const parts: string[] = []
  let depth = 0
  let start = 0
  let at = 0
  while (at < text.length) {
    const two = text.slice(at, at + 2)
    const one = text.charAt(at)
    if (one === '"') {
      at += 1
      while (at < text.length && text.charAt(at) !== '"') at += text.charAt(at) === "\\" ? 2 : 1
      at += 1
    } else if (depth === 0 && text.startsWith(separator, at)) {
      parts.push(text.slice(start, at).trim())
      at += separator.length
      start = at
    } else if (two === "<<" || two === ">>") {
      depth += two === "<<" ? 1 : -1
      at += 2
    } else {
      if ("([{".includes(one)) depth += 1
      else if (")]}".includes(one)) depth -= 1
      at += 1
    }
  }
  parts.push(text.slice(start).trim())
  return parts
}

const pairs = (body: string, separator: string, arrow: string): Parts["entries"] | null => {
  const entries: (readonly [string, string])[] = []
  for (const part of splitOutside(body, separator)) {
    const [key, value, ...rest] = splitOutside(part, arrow)
    if (key === undefined || value === undefined || rest.length > 0) return null
    entries.push([key, value])
  }
  return entries
}

/** The parts of a function, record or tuple; null for other values and for unreadable text. */
export const partsOf = (text: string): Parts | null => {
  const trimmed = text.trim()
  const inner = (open: string, close: string): string | null =>
    trimmed.startsWith(open) && trimmed.endsWith(close) && trimmed.length >= open.length + close.length
      ? trimmed.slice(open.length, -close.length).trim()
      : null
  const tuple = inner("<<", ">>")
  if (tuple !== null) {
    const items = tuple === "" ? [] : splitOutside(tuple, ",")
    return { kind: "tuple", entries: items.map((item, index) => [String(index + 1), item]) }
  }
  const record = inner("[", "]")
  if (record !== null) {
    const entries = pairs(record, ",", "|->")
    return entries === null ? null : { kind: "record", entries }
  }
  const body = inner("(", ")")
  if (body !== null) {
    const entries = pairs(body, "@@", ":>")
    return entries === null ? null : { kind: "function", entries }
  }
  return null
}

const pathTo = (kind: Parts["kind"], key: string): string => (kind === "record" ? `.${key}` : `[${key}]`)

/**
 * The entries of several values that have the same keys: for each key, the list of its values. Null if the keys differ, or if one of the
 * values has no parts.
 */
const alignedParts = (
  values: readonly string[],
): { readonly kind: Parts["kind"]; readonly entries: readonly (readonly [string, readonly string[]])[] } | null => {
  const all = values.map(partsOf)
  const first = all[0]
  if (first === undefined || first === null || first.entries.length === 0) return null
  for (const parts of all) {
    if (parts === null || parts.kind !== first.kind || parts.entries.length !== first.entries.length) return null
    if (!parts.entries.every(([key], index) => key === first.entries[index]?.[0])) return null
  }
  const entries = first.entries.map(([key], index) => [key, all.map((parts) => parts?.entries[index]?.[1] ?? "")] as const)
  return { kind: first.kind, entries }
}

/**
 * The differences between two values, as `path = value`. If several fields of a record have changed, and none of them can be compared part
 * by part, they share a line. If the keys differ, for example because a queue has one more message, the whole new value is shown.
 */
export const differences = (name: string, before: string, after: string): readonly string[] => {
  if (before === after) return []
  const parts = alignedParts([before, after])
  if (parts === null) return [`${name} = ${after}`]
  const changed = parts.entries.filter(([, [old, now]]) => old !== now)
  const plain = changed.every(([, values]) => alignedParts(values) === null)
  if (parts.kind === "record" && changed.length > 1 && plain)
    return [`${name}: ${changed.map(([key, [, now]]) => `${key} = ${now ?? ""}`).join(", ")}`]
  return changed.flatMap(([key, [old, now]]) => differences(name + pathTo(parts.kind, key), old ?? "", now ?? ""))
}

/** Maximal length of a value that is shown although it never changes. */
const constantCharactersMax = 48

/** Maximal length of an initial value that is shown completely although only some of its parts change. */
const initialCharactersMax = 48

/**
 * The lines that show the first value of a variable in a trace. If the value is long, they show only the parts that change later. Empty if
 * a long value never changes.
 */
export const initialLines = (name: string, values: readonly string[]): readonly string[] => {
  const first = values[0] ?? ""
  if (values.every((value) => value === first)) return first.length <= constantCharactersMax ? [`${name} = ${first}`] : []
  const parts = first.length <= initialCharactersMax ? null : alignedParts(values)
  if (parts === null) return [`${name} = ${first}`]
  const changing = parts.entries.filter(([, column]) => column.some((value) => value !== column[0]))
  if (parts.kind === "record" && changing.length > 1 && changing.every(([, column]) => alignedParts(column) === null))
    return [`${name}: ${changing.map(([key, column]) => `${key} = ${column[0] ?? ""}`).join(", ")}`]
  return changing.flatMap(([key, column]) => initialLines(name + pathTo(parts.kind, key), column))
}
