/** Splits the text of TLA+ values into their keys and parts, and finds the differences between two values. Reads only the notation that TLC and this checker print. */
import { TlaError } from "../src/error.ts"
import type { PlainData } from "../src/value/plain.ts"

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

/** The elements of a set; null for other values. */
export const elementsOf = (text: string): readonly string[] | null => {
  const [, low, high] = /^(-?\d+)\.\.(-?\d+)$/.exec(text) ?? []
  const length = Number(high) - Number(low) + 1
  if (length <= intervalMax) return Array.from({ length }, (_, at) => String(Number(low) + at))
  const body = /^\{(.*)\}$/s.exec(text.trim())?.[1]?.trim()
  return body === undefined ? null : body === "" ? [] : splitOutside(body, ",")
}

/** The size of the largest interval whose elements are listed. */
const intervalMax = 100

const escapes: Readonly<Record<string, string>> = { n: "\n", t: "\t", r: "\r", f: "\f" }

/** A value as plain data. @throws TlaError for a set that is not written as a list, such as `SUBSET S` */
export const dataOf = (text: string): PlainData => {
  const elements = elementsOf(text)
  if (elements !== null) return { "#set": elements.map(dataOf) }
  const parts = partsOf(text)
  if (parts?.kind === "tuple") return parts.entries.map(([, value]) => dataOf(value))
  if (parts?.kind === "record") return Object.fromEntries(parts.entries.map(([key, value]) => [key, dataOf(value)]))
  if (parts?.kind === "function") return { "#fn": parts.entries.map((pair) => pair.map(dataOf)) }
  if (text.startsWith('"')) return text.slice(1, -1).replaceAll(/\\(.)/g, (_, letter: string) => escapes[letter] ?? letter)
  if (text === "TRUE" || text === "FALSE") return text === "TRUE"
  if (/^-?\d+$/.test(text)) return Number(text)
  if (/^\w+$/.test(text)) return { "#model": text }
  throw new TlaError("evaluation", `cannot read the value ${text}`, null)
}

/** A part in which two values differ. `path` is an expression such as `vote[2].leader`. */
export type Difference = { readonly path: string; readonly before: string; readonly after: string }

/**
 * The parts in which two values differ. A value is one difference as a whole if its keys differ, for example because a queue has one more
 * message, if it is a sequence of one element, or if half of its fields have changed.
 */
export const differences = (path: string, before: string, after: string): readonly Difference[] => {
  if (before === after) return []
  const [was, is] = [partsOf(before), partsOf(after)]
  const old = new Map(was?.entries)
  const whole = [{ path, before, after }]
  if (is === null || was?.kind !== is.kind || old.size !== is.entries.length || is.entries.some(([key]) => !old.has(key))) return whole
  const changed = is.entries
    .map(([key, value]) => differences(is.kind === "record" ? `${path}.${key}` : `${path}[${key}]`, old.get(key) ?? "", value))
    .filter((found) => found.length > 0)
  const isRewritten = is.kind === "record" ? 2 * changed.length >= old.size : is.kind === "tuple" && old.size === 1 && changed.length === 1
  return isRewritten ? whole : changed.flat()
}
