/** Reads EDN, the data format of Clojure. (https://github.com/edn-format/edn) */

/** An atom is its text, such as `:ok`, `3`, `"a"` or `nil`. Tags are left out, so `#jepsen.history.Op{:f :read}` is a map. */
export type Edn = string | { readonly items: readonly Edn[]; readonly kind: "list" | "vector" | "set" } | EdnMap

export type EdnMap = { readonly kind: "map"; readonly fields: ReadonlyMap<string, Edn> }

/** A form at the top level, and its line. */
type EdnForm = { readonly value: Edn; readonly line: number }

/** An error in the text. */
type EdnProblem = { readonly line: number; readonly what: string }

/** An open collection. `left` has the brackets that close it. */
type Open = {
  readonly kind: "list" | "vector" | "set" | "map" | "discard" | "tag"
  readonly items: Edn[]
  readonly line: number
  readonly end: string
}

const token = /[\s,]+|;[^\n]*|"[^"\\]*(?:\\[^][^"\\]*)*"|#\{|#_|#[^\s,;"()[\]{}#]+|[()[\]{}^]|\\(?:[^\s,;"()[\]{}]+|[^])|[^\s,;"()[\]{}]+/y

export const begins = {
  "(": { kind: "list", end: ")" },
  "[": { kind: "vector", end: "]" },
  "{": { kind: "map", end: "}" },
  "#{": { kind: "set", end: "}" },
} as const

/** Formats a value. Equal values have equal texts. */
export const textOf = (value: Edn): string => {
  if (typeof value === "string") return value
  if (value.kind === "map") {
    const fields = Array.from(value.fields, ([key, one]) => `${key} ${textOf(one)}`)
    return `{${fields.toSorted().join(", ")}}`
  }
  const texts = value.items.map(textOf)
  return value.kind === "set" ? `#{${texts.toSorted().join(" ")}}` : `[${texts.join(" ")}]`
}

/** Numbers can have a suffix for their precision, as in `3N`. */
const atomOf = (text: string): string => text.replace(/^([+-]?\d[\d.]*)[NM]$/, "$1").replace(/^\+(?=\d)/, "")

/** Creates the value of a closed collection; undefined if a map has a key without a value. */
const collected = (kind: Exclude<Open["kind"], "discard" | "tag">, items: readonly Edn[]): Edn | undefined => {
  if (kind !== "map") return { kind, items }
  if (items.length % 2 === 1) return undefined
  const fields = new Map<string, Edn>()
  for (let at = 0; at < items.length; at += 2) fields.set(textOf(items[at] as Edn), items[at + 1] as Edn)
  return { kind, fields }
}

/** The maximum depth of collections. */
const depthMax = 1000

/** Reads all forms of a text. */
export const readEdn = (text: string): readonly EdnForm[] | EdnProblem => {
  const forms: EdnForm[] = []
  const open: Open[] = []
  let line = 1
  /** Adds a value to the innermost collection. A value also completes the tags before it. */
  const add = (value: Edn, begunAt: number): void => {
    let begun = begunAt
    for (let around = open.at(-1); around !== undefined; around = open.at(-1)) {
      if (around.kind !== "discard" && around.kind !== "tag") return void around.items.push(value)
      open.pop()
      if (around.kind === "discard") return
      begun = around.line
    }
    forms.push({ value, line: begun })
  }
  token.lastIndex = 0
  while (token.lastIndex < text.length) {
    const found = token.exec(text)?.[0]
    if (found === undefined) return { line, what: "this text has no end, or is not EDN" }
    const begunAt = line
    for (let at = found.indexOf("\n"); at !== -1; at = found.indexOf("\n", at + 1)) line += 1
    if (/^[\s,;]/.test(found)) continue
    const around = open.at(-1)
    if (found in begins) open.push({ ...begins[found as keyof typeof begins], items: [], line })
    else if (found === "#_" || found === "^") open.push({ kind: "discard", items: [], line, end: "" })
    else if (/^#[A-Za-z]/.test(found)) open.push({ kind: "tag", items: [], line, end: "" })
    else if (/^[)\]}]$/.test(found)) {
      if (around === undefined || around.end !== found || around.kind === "discard" || around.kind === "tag")
        return { line, what: `${found} closes nothing` }
      open.pop()
      const value = collected(around.kind, around.items)
      if (value === undefined) return { line: around.line, what: "a key of this map has no value" }
      add(value, around.line)
    } else add(atomOf(found), begunAt)
    if (open.length > depthMax) return { line, what: `more than ${depthMax} collections are inside each other` }
  }
  const [first] = open
  return first === undefined ? forms : { line: first.line, what: `the ${first.kind} that begins here has no end` }
}
