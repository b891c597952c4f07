/**
 * Searches for an order of operations that explains all their results, in which each operation takes effect between its request and its
 * reply: the algorithm of Wing and Gong, with Lowe's table of known states. It uses only times and results, not zxids.
 *
 * J. Wing, C. Gong: Testing and Verifying Concurrent Objects. 1993.
 * G. Lowe: Testing for Linearizability. 2017.
 */

/** An operation on one object. */
export type Operation<Action> = {
  readonly action: Action
  /** The time of the request. */
  readonly from: number
  /** The time of the reply. Infinite without a reply: then the operation takes effect at any later time, or never. */
  readonly to: number
}

/** The sequential behaviour of an object. */
export type Model<State, Action> = {
  /** The state before the first operation. It can stand for an unknown state. */
  readonly initial: State
  /**
   * Returns the state after an action, or undefined if the result of the action is impossible. Must return the same object if the state does
   * not change.
   */
  readonly apply: (state: State, action: Action) => State | undefined
  /** True if the action never changes a state. */
  readonly isRead: (action: Action) => boolean
  /** Returns equal texts only for equal states. */
  readonly keyOf: (state: State) => string
  /** Returns equal texts only for actions with the same effect. Used for operations without a reply. */
  readonly effectOf: (action: Action) => string
}

type SearchResult = { readonly steps: number } &
  /** `order` has the indices of the operations. Operations without an effect are left out. */
  (
    | { readonly _tag: "ordered"; readonly order: readonly number[] }
    /** There is no order, even if only the operations that began up to the time `until` are considered. */
    | { readonly _tag: "contradictory"; readonly until: number }
    /** The search has reached its limit. */
    | { readonly _tag: "undecided" }
  )

/** A position in the search: the operations that can be next, and the number of those that were tried. */
type Position<State> = {
  readonly state: State
  readonly choices: readonly number[]
  tried: number
  /** The greatest index of an operation with a reply that has its place in the order. */
  readonly highest: number
}

/** The default limit: the number of operations that a search may apply to a state. It also limits the memory for known states. */
export const defaultSteps = 2_000_000

const byTime = (operations: readonly Operation<unknown>[], indices: readonly number[]): readonly number[] =>
  indices.toSorted((one, other) => (operations[one] as Operation<unknown>).from - (operations[other] as Operation<unknown>).from)

/** Groups the operations without a reply by their effect. Each group is sorted by time, so that the search only has to try its first element. */
const groupsOf = <State, Action>(
  { effectOf }: Model<State, Action>,
  operations: readonly Operation<Action>[],
  indices: readonly number[],
): readonly (readonly number[])[] => {
  const groups = new Map<string, number[]>()
  for (const index of byTime(operations, indices)) {
    const effect = effectOf((operations[index] as Operation<Action>).action)
    const group = groups.get(effect)
    if (group === undefined) groups.set(effect, [index])
    else group.push(index)
  }
  return [...groups.values()]
}

/** Searches for an order of the operations. */
export const findOrder = <State, Action>(
  model: Model<State, Action>,
  operations: readonly Operation<Action>[],
  steps = defaultSteps,
): SearchResult => {
  const { apply, isRead, keyOf } = model
  const all = [...operations.keys()]
  const isAnswered = (index: number): boolean => (operations[index] as Operation<Action>).to !== Number.POSITIVE_INFINITY
  const answered = byTime(operations, all.filter(isAnswered))
  const groups = groupsOf(
    model,
    operations,
    all.filter((index) => !isAnswered(index)),
  )
  const count = answered.length
  const used = groups.map(() => 0)
  const operationAt = (at: number): Operation<Action> => operations[answered[at] as number] as Operation<Action>

  // A doubly linked list of the operations with a reply that have no place in the order yet. Element `count` is its head and its end.
  const next = Int32Array.from({ length: count + 1 }, (_, at) => (at + 1) % (count + 1))
  const previous = Int32Array.from({ length: count + 1 }, (_, at) => (at + count) % (count + 1))
  const remove = (at: number): void => {
    next[previous[at] as number] = next[at] as number
    previous[next[at] as number] = previous[at] as number
  }
  const putBack = (at: number): void => {
    next[previous[at] as number] = at
    previous[next[at] as number] = at
  }

  let left = steps
  /** The search has only considered operations that began up to this time. */
  let until = Number.NEGATIVE_INFINITY
  /**
   * The operations that can be next, as positions in `answered`, followed by `count` plus the number of a group. An operation can be next if
   * it began before all others have ended.
   */
  const choicesIn = (state: State): readonly number[] => {
    const found: number[] = []
    let end = Number.POSITIVE_INFINITY
    for (let at = next[count] as number; at !== count; at = next[at] as number) {
      const { from, to } = operationAt(at)
      if (from > end) break
      if (to < end) end = to
      found.push(at)
    }
    if (end > until) until = end
    const possible: number[] = []
    for (const at of found) {
      const { action } = operationAt(at)
      const after = apply(state, action)
      left -= 1
      // The order of reads between the same writes does not matter, so there is no need to try another operation first.
      if (after === state && isRead(action)) return [at]
      if (after !== undefined) possible.push(at)
    }
    for (const [group, members] of groups.entries()) {
      const operation = operations[members[used[group] as number] ?? -1]
      if (operation === undefined || operation.from > end) continue
      const after = apply(state, operation.action)
      left -= 1
      if (after !== undefined && after !== state) possible.push(count + group)
    }
    return possible
  }

  const seen = new Set<string>()
  /** Notes a position. Returns false if it was already reached on another way. */
  const isNew = (state: State, highest: number): boolean => {
    let key = `${highest}`
    for (let at = next[count] as number; at < highest; at = next[at] as number) key += ` ${at}`
    for (const [group, some] of used.entries()) if (some > 0) key += `,${group}:${some}`
    key += `;${keyOf(state)}`
    if (seen.has(key)) return false
    seen.add(key)
    return true
  }

  const positions: Position<State>[] = []
  const enter = (state: State, highest: number): void => void positions.push({ state, choices: choicesIn(state), tried: 0, highest })
  /** The indices of the operations on the way to the last position. */
  const order = (): readonly number[] => {
    const taken = groups.map(() => 0)
    return positions.slice(0, -1).map(({ choices, tried }) => {
      const choice = choices[tried - 1] as number
      if (choice < count) return answered[choice] as number
      const group = choice - count
      taken[group] = (taken[group] as number) + 1
      return groups[group]?.[taken[group] - 1] as number
    })
  }

  enter(model.initial, -1)
  while (next[count] !== count) {
    if (left <= 0) return { _tag: "undecided", steps: steps - left }
    const position = positions.at(-1) as Position<State>
    const choice = position.choices[position.tried]
    if (choice === undefined) {
      positions.pop()
      const before = positions.at(-1)
      if (before === undefined) return { _tag: "contradictory", until, steps: steps - left }
      const taken = before.choices[before.tried - 1] as number
      if (taken < count) putBack(taken)
      else used[taken - count] = (used[taken - count] as number) - 1
      continue
    }
    position.tried += 1
    const isOptional = choice >= count
    const operation = isOptional ? operations[groups[choice - count]?.[used[choice - count] as number] as number] : operationAt(choice)
    const after = apply(position.state, (operation as Operation<Action>).action) as State
    const highest = isOptional ? position.highest : Math.max(position.highest, choice)
    if (isOptional) used[choice - count] = (used[choice - count] as number) + 1
    else remove(choice)
    if (isNew(after, highest)) enter(after, highest)
    else if (isOptional) used[choice - count] = (used[choice - count] as number) - 1
    else putBack(choice)
  }
  return { _tag: "ordered", order: order(), steps: steps - left }
}
