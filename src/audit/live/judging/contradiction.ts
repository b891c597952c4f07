/** Reduces operations that have no order to the few that contradict each other. */
import { partsToOmit } from "../../../base/delta-debugging.ts"
import { findOrder, type Model, type Operation } from "./linearizability.ts"

/** An operation, with its index in the original list. */
type Numbered<Action> = { readonly index: number; readonly operation: Operation<Action> }

/** The limit of each search. After an undecided search, the operation is kept. */
const stepsMax = 100_000

const never = Number.POSITIVE_INFINITY

/**
 * Returns the indices of the operations that contradict each other, in the order of their requests. `until` is the result of the search that
 * found no order. The search is repeated without the results of some operations. If there is still no order, these operations are omitted. So
 * the remaining ones prove the contradiction alone.
 */
export const shrink = <State, Action>(
  model: Model<State, Action>,
  operations: readonly Operation<Action>[],
  until: number,
): readonly number[] => {
  const isContradictory = (some: readonly Numbered<Action>[]): boolean =>
    findOrder(
      model,
      some.map(({ operation }) => operation),
      stepsMax,
    )._tag === "contradictory"
  /** Removes the reply to an operation: a read is left out, and a write may take effect at any time after `from`, or never. */
  const withoutReply = ({ index, operation }: Numbered<Action>, from = operation.from): readonly Numbered<Action>[] =>
    model.isRead(operation.action) ? [] : [{ index, operation: { ...operation, from, to: never } }]

  const early = operations.flatMap((operation, index) => {
    if (operation.from > until) return []
    return operation.to > until ? withoutReply({ index, operation }) : [{ index, operation }]
  })
  /** The operations after a time. The state at this time is unknown. */
  const after = (time: number): readonly Numbered<Action>[] =>
    early.flatMap((one) => {
      const { from, to } = one.operation
      if (from >= time) return [one]
      return to < time ? [] : withoutReply(one)
    })
  const times = [...new Set(early.map(({ operation }) => operation.from))].toSorted((one, other) => one - other)
  let [low, high] = [0, times.length - 1]
  while (low < high) {
    const middle = (low + high + 1) >> 1
    if (isContradictory(after(times[middle] as number))) low = middle
    else high = middle - 1
  }
  let left = after(times[low] ?? 0)
  const isNeeded = ({ operation }: Numbered<Action>): boolean => operation.to !== never
  for (const [begin, end] of partsToOmit(() => left.length, left.length)) {
    const some = left.slice(begin, end)
    if (!some.some(isNeeded)) continue
    const fewer = [...left.slice(0, begin), ...some.flatMap((one) => withoutReply(one, 0)), ...left.slice(end)]
    if (isContradictory(fewer)) left = fewer
  }
  return left
    .filter(isNeeded)
    .toSorted((one, other) => one.operation.from - other.operation.from)
    .map(({ index }) => index)
}
