/** Steps as functions that read and change parts of a state. Their effects are reused like the results of `Cached`. */
import { assert } from "../../../src/base/assert.ts"
import { Cached, type Place, type Reader, type Store } from "./cached.ts"
import type { Parts } from "./parts.ts"
import { Queues } from "./queues.ts"
import { compareRows, copyRow, Counters, type StateSpace } from "./state-space.ts"

/** The next state, as a step describes it. A step must not read a place that it has already changed. */
export type Draft = Reader & {
  readonly write: <P>(place: Place<P>, part: P) => void
  /** Appends elements to a queue. */
  readonly append: <T>(place: Place<readonly T[]>, elements: readonly T[]) => void
  /** Removes the first element of a queue. */
  readonly removeFirst: (place: Place<readonly unknown[]>) => void
}

/** A step: changes the draft, and returns the name of its action; undefined if the event is impossible. */
export type Step = (draft: Draft) => string | undefined

/** A change of the part at `place`. Without `queues`, the part `number` replaces it. */
type Change = {
  readonly place: number
  readonly number: number
  /** For changes of a queue: if `number` is -1, removes the first element, and otherwise appends the queue `number`. */
  readonly queues: Queues<unknown> | undefined
}

/** The changes of a step in their order. `changed` has their places as bits; places above 31 share bits with lower ones. */
type Effect = { readonly action: string | undefined; readonly changes: readonly Change[]; readonly changed: number }

/** A possible event, with its known effects. */
export type Move = { readonly code: number; readonly isFault: boolean; readonly effects: Cached<Effect> }

/** Applies the event to the state at `offset`, and returns its effect. */
export const apply = ({ effects }: Move, row: Int32Array, offset: number): Effect => {
  const effect = effects.of(row, offset)
  const { changes } = effect
  for (let i = 0; i < changes.length; i++) {
    const { place, number, queues } = changes[i] as Change
    const at = offset + place
    if (queues === undefined) row[at] = number
    else row[at] = number < 0 ? queues.tail(row[at] as number) : queues.join(row[at] as number, number)
  }
  return effect
}

/** The events of a state space. Their codes must be equal in all threads, because a path is a list of codes. */
export type Events<Event> = {
  readonly codeOf: (event: Event) => number
  readonly isFault: (event: Event) => boolean
  readonly stepOf: (event: Event) => Step
}

/**
 * The steps of a state space: the function that finds the move of an event, and the parts of `StateSpace` that execute moves. `settle` can change the state
 * after a move further; it gets the changed places as bits, and returns all of them.
 */
export const stepsIn = <Event>(
  store: Store,
  { codeOf, isFault, stepOf }: Events<Event>,
  settle = (_row: Int32Array, _offset: number, changed: number): number => changed,
): { readonly moveOf: (event: Event) => Move; readonly steps: Pick<StateSpace<Move>, "store" | "take" | "counters"> } => {
  const { width } = store
  const moves = new Map<number, Move>()
  const queues = new Map(store.parts.map((parts) => [parts, new Queues(parts as Parts<readonly unknown[]>)]))
  const counters = new Counters()
  return {
    moveOf: (event) => {
      const code = codeOf(event)
      let move = moves.get(code)
      if (move === undefined) {
        const step = stepOf(event)
        move = { code, isFault: isFault(event), effects: new Cached(store, (reader) => effectOf(store, queues, reader, step)) }
        moves.set(code, move)
      }
      return move
    },
    steps: {
      store,
      take: (move, rows, offset, next, base, step) => {
        copyRow(width, rows, offset, next, base)
        const { action, changed } = apply(move, next, base)
        if (action === undefined) return undefined
        compareRows(store, rows, offset, next, base, step, settle(next, base, changed))
        return counters.of(action)
      },
      counters: () => counters.all(),
    },
  }
}

const effectOf = (store: Store, all: ReadonlyMap<Parts<unknown>, Queues<unknown>>, reader: Reader, step: Step): Effect => {
  const changes: Change[] = []
  const partsAt = (place: number): Parts<unknown> => store.parts[place] as Parts<unknown>
  const action = step({
    read: (place, lens) => {
      assert(
        !changes.some((change) => change.place === place),
        `a step must not read a place that it has already changed, but it reads place ${place}`,
      )
      return reader.read(place, lens)
    },
    write: (place, part) => void changes.push({ place, number: partsAt(place).numberOf(part), queues: undefined }),
    append: (place, elements) => {
      const parts = partsAt(place)
      if (elements.length > 0) changes.push({ place, number: parts.numberOf(elements), queues: all.get(parts) })
    },
    removeFirst: (place) => void changes.push({ place, number: -1, queues: all.get(partsAt(place)) }),
  })
  if (action === undefined) return { action, changes: [], changed: 0 }
  return { action, changes, changed: changes.reduce((bits, { place }) => bits | (1 << place), 0) }
}
