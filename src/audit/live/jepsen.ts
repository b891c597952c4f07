/** Judges histories of Jepsen with registers (`:read`, `:write`, `:cas`) or sets (`:add`, `:read`). */
import { counted } from "../../base/plural.ts"
import { NotAudited } from "../not-audited.ts"
import { type Edn, textOf } from "./edn.ts"
import { type Exercise, notForJepsen } from "./exercise.ts"
import type { JepsenOperation } from "./jepsen-operations.ts"
import { shrink } from "./judging/contradiction.ts"
import { defaultSteps, findOrder, type Operation } from "./judging/linearizability.ts"
import { register, type RegisterAction } from "./judging/register.ts"
import type { Guarantee, Judgement, Violation } from "./judging/violation.ts"

const pair = (value: Edn): readonly [Edn, Edn] | undefined => {
  if (typeof value === "string" || value.kind !== "vector") return undefined
  const [first, second] = value.items
  return first === undefined || second === undefined || value.items.length > 2 ? undefined : [first, second]
}

const unchanged = "nil"
const readAtEnd = "end the test with a read, and retry it until it succeeds"

/** Divides operations on several objects (`jepsen.independent`), whose values are `[key value]`. Reads show this: they begin with `[key nil]`. */
const byKey = (path: string, operations: readonly JepsenOperation[]): ReadonlyMap<string, readonly JepsenOperation[]> => {
  const isIndependent = operations.some(({ f, invoked }) => f === "read" && pair(invoked)?.[1] === unchanged)
  const keyed = (value: Edn): readonly [Edn, Edn] | undefined => (isIndependent ? pair(value) : ["", value])
  const divided = new Map<string, JepsenOperation[]>()
  for (const operation of operations) {
    const { f, line, process } = operation
    const refusal = (remedy: string): NotAudited => {
      const [first, last] = [operation.invoked, operation.value].map((one) => textOf(one).slice(0, 40))
      const values = first === last ? `has the :value ${first}` : `begins with the :value ${first}, but ends with ${last}`
      return new NotAudited(`${path}:${line}: the :${f} of process ${process} ${values}; ${remedy}`)
    }
    const [invoked, completed] = [keyed(operation.invoked), keyed(operation.value)]
    if (invoked === undefined || completed === undefined || textOf(invoked[0]) !== textOf(completed[0]))
      throw refusal("with independent keys, record [key value] with the same key in the invocation and the completion")
    const [key, value] = completed
    // Otherwise the server's response would decide what the client has written. An invocation with nil leaves the choice to the client.
    if (f !== "read" && invoked[1] !== unchanged && textOf(invoked[1]) !== textOf(value))
      throw refusal("repeat the value of the invocation in the completion")
    const some = divided.get(textOf(key)) ?? []
    divided.set(textOf(key), some)
    some.push({ ...operation, value })
  }
  return divided
}

const evidenceOf = (operations: readonly JepsenOperation[]): Violation["evidence"] =>
  operations.map(({ process, line }) => ({ client: process, index: line }))

const hasSucceeded = ({ to, hasFailed }: JepsenOperation): boolean => !hasFailed && Number.isFinite(to)

/**
 * Counts the operations on one object that can reveal a violation: reads (also by `:cas`) that begin after an acknowledged write, and the
 * writes whose effect they must show. A register shows only its newest write.
 */
const checkedIn = (all: readonly JepsenOperation[]): number => {
  const succeeded = all.filter(hasSucceeded)
  // A register begins with nil, so no read reveals the loss of such writes.
  if (succeeded.every(({ f, value }) => f === "read" || value === unchanged)) return 0
  const writtenAt = succeeded.reduce((first, { f, to }) => (f === "read" ? first : Math.min(first, to)), Number.POSITIVE_INFINITY)
  const checked = new Set<JepsenOperation>()
  let unread: JepsenOperation[] = []
  for (const one of succeeded) {
    if ((one.f === "read" || one.f === "cas") && one.from > writtenAt) {
      checked.add(one)
      for (const write of unread) if (write.to < one.from) checked.add(write)
      unread = unread.filter((write) => !checked.has(write))
    }
    if (one.f === "add") unread.push(one)
    else if (one.f !== "read") unread = [one]
  }
  return checked.size
}

/** A random mix of operations usually ends with a few unread writes. This many show that the reads have stopped or keep failing. */
const unreadWritesLimit = 100

/** The gap of a history that ends with many acknowledged writes, whose loss no read or `:cas` can reveal. */
const unreadEnd = (name: string, all: readonly JepsenOperation[]): readonly string[] => {
  const succeeded = all.filter(hasSucceeded)
  const readAt = succeeded.findLast(({ f }) => f !== "write")?.from ?? -1
  const unread = succeeded.filter(({ f, to }) => f === "write" && to > readAt).length
  return unread < unreadWritesLimit ? [] : [`no successful read follows the last ${unread} acknowledged writes to ${name}; ${readAtEnd}`]
}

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
  if (found._tag === "ordered") return { violations: [], undecided: unreadEnd(name, all) }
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
  /** For each element, all attempts to add it, because a client can retry. */
  const additions = new Map<string, readonly JepsenOperation[]>()
  for (const one of all) if (one.f === "add") additions.set(textOf(one.value), [...(additions.get(textOf(one.value)) ?? []), one])
  const reads = all.filter((one) => one.f === "read" && hasSucceeded(one))
  const last = reads.at(-1)
  if (last === undefined) return { violations: [], undecided: [`${name} was never read successfully`] }
  const violations: Violation[] = []
  const report = (guarantee: Violation["guarantee"], what: string, ...evidence: readonly (JepsenOperation | undefined)[]): void =>
    void violations.push({ guarantee, what: `${name}: ${what}`, evidence: evidenceOf(evidence.filter((one) => one !== undefined)) })
  /** For each element, the read that ended first. */
  const seen = new Map<string, JepsenOperation>()
  for (const read of reads.toSorted((one, other) => one.to - other.to)) {
    const counts = new Map<string, number>()
    for (const element of elementsOf(path, read)) {
      const count = (counts.get(element) ?? 0) + 1
      counts.set(element, count)
      if (count === 1 && seen.has(element)) continue
      const begun = additions.get(element)?.filter(({ from }) => from < read.to) ?? []
      const possible = begun.filter(({ hasFailed }) => !hasFailed)
      if (count === 1) seen.set(element, read)
      // In a list, each attempt can add the element once.
      if (count <= possible.length) continue
      if (count > 1) report("WrittenOnce", `${element} is in the set ${count === 2 ? "twice" : `${count} times`}`, ...possible, read)
      else if (begun.length === 0) report("ReadsReturnWrites", `${element} was read, but not added`, read)
      else report("WrittenOnce", `${element} was read, although its addition has failed`, ...begun, read)
    }
  }
  const left = new Set(elementsOf(path, last))
  // A read at the same time as the last one can have the later state.
  const wasRead = (element: string): boolean => (seen.get(element)?.to ?? Number.POSITIVE_INFINITY) < last.from
  /** The number of acknowledged elements whose loss no read can reveal, for example because the final read has failed. */
  let unread = 0
  for (const [element, attempts] of additions) {
    if (left.has(element)) continue
    const possible = attempts.filter(({ hasFailed }) => !hasFailed)
    const added = possible.find(({ to }) => to < last.from)
    if (added !== undefined) report("AcknowledgedIsKept", `${element} was added, but is missing in the last read`, added, last)
    else if (possible.length > 0 && wasRead(element))
      report("AcknowledgedIsKept", `${element} was read, but is missing in the last read`, possible[0], last)
    else if (possible.some(hasSucceeded) && !seen.has(element)) unread += 1
  }
  const gap = `${name} was not read successfully after ${counted(unread, "acknowledged addition")}; ${readAtEnd}`
  return { violations, undecided: unread > 0 ? [gap] : [] }
}

type JepsenJudgement = Judgement & { readonly exercised: Exercise; readonly inapplicable: readonly Guarantee[] }

/** Judges the operations of a history. @throws NotAudited for other kinds of operations */
export const judgeJepsen = (path: string, operations: readonly JepsenOperation[], steps = defaultSteps): JepsenJudgement => {
  const functions = new Set(operations.map(({ f }) => f))
  const consistsOf = (...known: readonly string[]): boolean => [...functions].every((f) => known.includes(f))
  const isSet = consistsOf("add", "read") && functions.has("add")
  if (!isSet && !consistsOf("read", "write", "cas")) {
    const other = operations.find(({ f }) => !["read", "write", "cas", "add"].includes(f)) ?? operations[0]
    throw new NotAudited(
      `${path}:${other?.line}: :f :${other?.f} cannot be checked; a history can have :read, :write and :cas, or :add and :read`,
    )
  }
  const objects = byKey(path, operations)
  const results = Array.from(objects, ([key, some]) => {
    const name = `the ${isSet ? "set" : "register"}${key === "" ? "" : ` ${key}`}`
    return isSet ? judgeSet(path, name, some) : judgeRegister(path, name, some, steps)
  })
  return {
    violations: results.flatMap(({ violations }) => violations),
    // A test that moves from key to key spreads its unread writes over many registers.
    undecided: [...results.flatMap(({ undecided }) => undecided), ...(objects.size > 1 ? unreadEnd("the registers", operations) : [])],
    exercised: { "checked operations": [...objects.values()].reduce((sum, some) => sum + checkedIn(some), 0) },
    // The check of a set searches for no order.
    inapplicable: isSet ? [...notForJepsen, "LinearizableWrites"] : notForJepsen,
  }
}
