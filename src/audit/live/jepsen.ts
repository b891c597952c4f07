/** Judges histories of Jepsen with registers (`:read`, `:write`, `:cas`) or sets (`:add`, `:read`). */
import { NotAudited } from "../not-audited.ts"
import { defaultSteps, findOrder, type Operation, register, type RegisterAction, shrink } from "./judging/linearizability.ts"
import type { Judgement, Violation } from "./judging/violation.ts"

const pair = (value: Edn): readonly [Edn, Edn] | undefined => {
  if (typeof value === "string" || value.kind !== "vector") return undefined
  const [first, second] = value.items
  return first === undefined || second === undefined || value.items.length > 2 ? undefined : [first, second]
}

const unchanged = "nil"

/** Divides operations on several objects (`jepsen.independent`), whose values are `[key value]`. Reads show this: they begin with `[key nil]`. */
const byKey = (operations: readonly JepsenOperation[]): ReadonlyMap<string, readonly JepsenOperation[]> => {
  const isIndependent = operations.some(({ f, invoked }) => f === "read" && pair(invoked)?.[1] === unchanged)
  if (!isIndependent) return new Map([["", operations]])
  const divided = new Map<string, JepsenOperation[]>()
  for (const operation of operations) {
    const [key, value] = pair(operation.value) ?? [unchanged, operation.value]
    const some = divided.get(textOf(key)) ?? []
    divided.set(textOf(key), some)
    some.push({ ...operation, value })
  }
  return divided
}

const evidenceOf = (operations: readonly JepsenOperation[]): Violation["evidence"] =>
  operations.map(({ process, line }) => ({ client: process, index: line }))

const registerAction = (path: string, { f, value, line }: JepsenOperation): RegisterAction => {
  if (f === "read" || f === "write") return { _tag: f, value: textOf(value) }
  const [expected, next] = pair(value) ?? []
  if (expected === undefined || next === undefined) throw new NotAudited(`${path}:${line}: the :value of :cas must be [expected new]`)
  return { _tag: "compareAndSet", expected: textOf(expected), value: textOf(next) }
}

const judgeRegister = (path: string, name: string, all: readonly JepsenOperation[], steps: number): Judgement => {
  const operations = all.filter(({ f, to, hasFailed }) => !hasFailed && (f !== "read" || to !== Number.POSITIVE_INFINITY))
  const actions = operations.map((one): Operation<RegisterAction> => ({ action: registerAction(path, one), from: one.from, to: one.to }))
  const found = findOrder(register, actions, steps)
  if (found._tag === "ordered") return { violations: [], undecided: [] }
  if (found._tag === "undecided")
    return {
      violations: [],
      undecided: [`the search for an order of the ${actions.length} operations on ${name} was ended after ${found.steps} steps`],
    }
  const evidence = shrink(register, actions, found.until).flatMap((index) => operations[index] ?? [])
  const what = `${name}: no order of ${evidence.length} operations explains their results`
  return { violations: [{ guarantee: "LinearizableWrites", what, evidence: evidenceOf(evidence) }], undecided: [] }
}

const elementsOf = (path: string, { value, line }: JepsenOperation): readonly string[] => {
  if (typeof value === "string" || value.kind === "map")
    throw new NotAudited(`${path}:${line}: the :value of a read set must be a set, vector or list`)
  return value.items.map(textOf)
}

/** Compares the last read with all additions, and looks in all reads for elements that were not added. */
const judgeSet = (path: string, name: string, all: readonly JepsenOperation[]): Judgement => {
  const additions = new Map(all.filter(({ f }) => f === "add").map((one) => [textOf(one.value), one]))
  const reads = all.filter(({ f, to, hasFailed }) => f === "read" && !hasFailed && to !== Number.POSITIVE_INFINITY)
  const last = reads.at(-1)
  if (last === undefined) return { violations: [], undecided: [`${name} was never read successfully`] }
  const violations: Violation[] = []
  const report = (guarantee: Violation["guarantee"], what: string, ...evidence: readonly (JepsenOperation | undefined)[]): void =>
    void violations.push({ guarantee, what: `${name}: ${what}`, evidence: evidenceOf(evidence.filter((one) => one !== undefined)) })
  /** For each element, the read that ended first. */
  const seen = new Map<string, JepsenOperation>()
  for (const read of reads.toSorted((one, other) => one.to - other.to)) {
    const elements = elementsOf(path, read)
    const own = new Set<string>()
    for (const element of elements) {
      const addition = additions.get(element)
      if (own.has(element)) report("WrittenOnce", `${element} is in the set twice`, addition, read)
      own.add(element)
      if (seen.has(element)) continue
      seen.set(element, read)
      if (addition === undefined || addition.from > read.to) report("ReadsReturnWrites", `${element} was read, but not added`, read)
      else if (addition.hasFailed) report("WrittenOnce", `${element} was read, although its addition has failed`, addition, read)
    }
  }
  const left = new Set(elementsOf(path, last))
  // A read at the same time as the last one can have the later state.
  const wasRead = (element: string): boolean => (seen.get(element)?.to ?? Number.POSITIVE_INFINITY) < last.from
  for (const [element, addition] of additions)
    if (!left.has(element) && !addition.hasFailed && (addition.to < last.from || wasRead(element)))
      report(
        "AcknowledgedIsKept",
        `${element} was ${addition.to < last.from ? "added" : "read"}, but is missing in the last read`,
        addition,
        last,
      )
  return { violations, undecided: [] }
}

/** Judges the operations of a history. @throws NotAudited for other kinds of operations */
export const judgeJepsen = (path: string, operations: readonly JepsenOperation[], steps = defaultSteps): Judgement => {
  const functions = new Set(operations.map(({ f }) => f))
  const consistsOf = (...known: readonly string[]): boolean => [...functions].every((f) => known.includes(f))
  const isSet = consistsOf("add", "read") && functions.has("add")
  if (!isSet && !consistsOf("read", "write", "cas")) {
    const other = operations.find(({ f }) => !["read", "write", "cas", "add"].includes(f)) ?? operations[0]
    throw new NotAudited(
      `${path}:${other?.line}: :f :${other?.f} cannot be checked; a history can have :read, :write and :cas, or :add and :read`,
    )
  }
  const results = Array.from(byKey(operations), ([key, some]) => {
    const name = `the ${isSet ? "set" : "register"}${key === "" ? "" : ` ${key}`}`
    return isSet ? judgeSet(path, name, some) : judgeRegister(path, name, some, steps)
  })
  return { violations: results.flatMap(({ violations }) => violations), undecided: results.flatMap(({ undecided }) => undecided) }
}

// Reads EDN, the data format of Clojure. (https://github.com/edn-format/edn)

/** An atom is its text, such as `:ok`, `3`, `"a"` or `nil`. Tags are left out, so `#jepsen.history.Op{:f :read}` is a map. */
type Edn = string | { readonly items: readonly Edn[]; readonly kind: "list" | "vector" | "set" } | EdnMap

type EdnMap = { readonly kind: "map"; readonly fields: ReadonlyMap<string, Edn> }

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

const begins = {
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

// Reads the operations in a history of Jepsen: `{:process 0, :type :invoke, :f :write, :value 3}`, and so on.

/** An operation of a process. */
export type JepsenOperation = {
  readonly process: string
  /** The function, such as `read`. */
  readonly f: string
  /** The value of the completion, or of the invocation if there is no completion. */
  readonly value: Edn
  /** The positions of the invocation and of the completion in the history. Infinite if the result is unknown. */
  readonly from: number
  readonly to: number
  /** True for `:fail`: the operation has had no effect. */
  readonly hasFailed: boolean
  readonly invoked: Edn
  /** The lines in the file. */
  readonly line: number
}

const types: ReadonlySet<string> = new Set([":invoke", ":ok", ":fail", ":info"])

/** The maps at the top level, or in a list or vector there. */
const mapsIn = (path: string, text: string): readonly { readonly map: EdnMap; readonly line: number }[] => {
  const forms = readEdn(text)
  if ("what" in forms) throw new NotAudited(`${path}:${forms.line}: ${forms.what}`)
  return forms.flatMap(({ value, line }) => {
    const values = typeof value === "object" && value.kind !== "map" ? value.items : [value]
    return values.map((map) => {
      if (typeof map === "string" || map.kind !== "map")
        throw new NotAudited(`${path}:${line}: ${textOf(map).slice(0, 40)} is no operation of a Jepsen history`)
      return { map, line }
    })
  })
}

/** Reads the operations of clients, in the order of their invocations. Operations of the nemesis are left out. */
export const readOperations = (path: string, text: string): readonly JepsenOperation[] => {
  const operations: JepsenOperation[] = []
  /** The position in `operations` of the outstanding operation of each process. */
  const outstanding = new Map<string, number>()
  for (const [position, { map, line }] of mapsIn(path, text).entries()) {
    const field = (name: string): string | undefined => {
      const value = map.fields.get(`:${name}`)
      return value === undefined ? undefined : textOf(value)
    }
    const [type, f, process] = [field("type"), field("f"), field("process")]
    if (type === undefined || f === undefined || process === undefined || !types.has(type))
      throw new NotAudited(`${path}:${line}: an operation needs :process, :f, and a :type of ${[...types].join(", ")}`)
    if (!/^\d+$/.test(process)) continue
    const value = map.fields.get(":value") ?? "nil"
    const index = outstanding.get(process)
    const before = index === undefined ? undefined : operations[index]
    if (type === ":invoke") {
      if (before !== undefined)
        throw new NotAudited(`${path}:${line}: process ${process} begins an operation before the end of the one in line ${before.line}`)
      outstanding.set(process, operations.length)
      const to = Number.POSITIVE_INFINITY
      operations.push({ process, f: f.replace(/^:/, ""), value, from: position, to, hasFailed: false, invoked: value, line })
      continue
    }
    if (index === undefined || before === undefined || `:${before.f}` !== f)
      throw new NotAudited(`${path}:${line}: process ${process} has no outstanding operation with :f ${f}`)
    outstanding.delete(process)
    if (type !== ":info") operations[index] = { ...before, value, to: position, hasFailed: type === ":fail" }
  }
  if (operations.length === 0) throw new NotAudited(`${path} has no operations`)
  return operations
}
