/** Reads the operations in a history of Jepsen: `{:process 0, :type :invoke, :f :write, :value 3}`, and so on. */
import { NotAudited } from "../not-audited.ts"
import { type Edn, type EdnMap, readEdn, textOf } from "./edn.ts"

/** An operation of a process. */
export type JepsenOperation = {
  readonly process: string
  /** The function, such as `read`. */
  readonly f: string
  /** The value of a successful completion, or else of the invocation. */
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
    if (!/^\d+$/.test(process)) {
      if (process === ":nemesis" || type === ":info") continue
      throw new NotAudited(`${path}:${line}: the operation of a client needs a number as its :process, not ${process}`)
    }
    const value = map.fields.get(":value") ?? "nil"
    const index = outstanding.get(process)
    const before = index === undefined ? undefined : operations[index]
    if (type === ":invoke") {
      if (before !== undefined)
        throw new NotAudited(`${path}:${line}: process ${process} begins an operation before the end of the one in line ${before.line}`)
      if ([":write", ":cas", ":add"].includes(f) && !map.fields.has(":value"))
        throw new NotAudited(`${path}:${line}: the invocation of ${f} has no :value; record the written data there`)
      outstanding.set(process, operations.length)
      const to = Number.POSITIVE_INFINITY
      operations.push({ process, f: f.replace(/^:/, ""), value, from: position, to, hasFailed: false, invoked: value, line })
      continue
    }
    if (index === undefined || before === undefined || `:${before.f}` !== f)
      throw new NotAudited(`${path}:${line}: process ${process} has no outstanding operation with :f ${f}`)
    outstanding.delete(process)
    // A failure often has its error as the value.
    const hasResult = type === ":ok" && (map.fields.has(":value") || f === ":read")
    if (type !== ":info")
      operations[index] = { ...before, value: hasResult ? value : before.value, to: position, hasFailed: type === ":fail" }
  }
  if (operations.length === 0) throw new NotAudited(`${path} has no operations`)
  return operations
}
