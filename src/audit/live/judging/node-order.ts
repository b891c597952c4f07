/**
 * Checks without zxids that the requests for each node have an order that explains their results. This also finds errors of servers whose
 * zxids are wrong in the same way for all clients.
 */
import type { Change, History } from "../clients/history.ts"
import { shrink } from "./contradiction.ts"
import { type Known, withoutNumber } from "./evidence.ts"
import { defaultSteps, findOrder } from "./linearizability.ts"
import { nodeModel } from "./node-model.ts"
import { operationsByNode } from "./node-operations.ts"
import { type Judgement, type Place, type Violation, violation } from "./violation.ts"

/** A sequential node, and the times of the request and the reply. */
type Numbered = { readonly number: number; readonly from: number; readonly to: number; readonly place: Place }

const isSequential = (change: Change): boolean => change._tag === "create" && change.isSequential

/** Finds numbers that are not higher than one that a client had received before the request. */
const numberProblems = (histories: readonly History[]): readonly Violation[] => {
  const byPrefix = new Map<string, Numbered[]>()
  for (const { client, entries } of histories)
    for (const [index, entry] of entries.entries()) {
      if (entry._tag !== "answered" || entry.asked._tag !== "change" || entry.err !== 0 || !entry.asked.changes.some(isSequential)) continue
      const prefixes = new Set(entry.asked.changes.filter(isSequential).map(({ path }) => path))
      for (const { path } of entry.sights) {
        const prefix = withoutNumber(path)
        if (prefix === path || !prefixes.has(prefix)) continue
        const some = byPrefix.get(prefix) ?? []
        byPrefix.set(prefix, some)
        some.push({ number: Number(path.slice(prefix.length)), from: entry.sentMs, to: entry.receivedMs, place: { client, index } })
      }
    }
  return Array.from(byPrefix, ([prefix, some]) => {
    /** The first reply among those with higher numbers. */
    let first: Numbered | undefined
    return some
      .toSorted((one, other) => other.number - one.number)
      .flatMap((one) => {
        const higher = first
        if (first === undefined || one.to < first.to) first = one
        if (higher === undefined || higher.to >= one.from) return []
        const what = `${one.place.client}: ${prefix}… got number ${one.number}, although ${higher.place.client} had received number ${higher.number} before the request`
        return [violation("SequenceNumbersUnique", what, higher.place, one.place)]
      })
  }).flat()
}

type OrderOptions = {
  /** Paths that need no search, because other checks have found contradictions. */
  readonly doubtful: ReadonlySet<string>
  /** The limit of all searches together: the number of operations that they may apply to a state. */
  readonly steps: number
}

/** Returns the errors, and the paths for which the search has reached its limit. */
export const checkOrder = (histories: readonly History[], known: Known, { doubtful, steps }: OrderOptions): Judgement => {
  const violations: Violation[] = [...numberProblems(histories)]
  const undecided: string[] = []
  let left = steps
  for (const [path, operations] of operationsByNode(histories, known)) {
    if (operations.length < 2 || doubtful.has(path)) continue
    const found = findOrder(nodeModel, operations, Math.min(left, defaultSteps))
    left -= found.steps
    if (found._tag === "undecided")
      undecided.push(`the search for an order of the ${operations.length} requests for ${path} was ended after ${found.steps} steps`)
    if (found._tag !== "contradictory") continue
    const places = shrink(nodeModel, operations, found.until).flatMap((index) => operations[index]?.place ?? [])
    const clients = [...new Set(places.map(({ client }) => client))].join(", ")
    const what = `${path}: no order of ${places.length} requests of ${clients} explains their results`
    violations.push(violation("LinearizableWrites", what, ...places))
  }
  return { violations, undecided }
}
