/** Transfers states between threads. Numbers of parts are valid only within a thread, so new parts are sent together with the states. */
import type { Parts } from "./parts.ts"
import type { Store } from "./cached.ts"
import { type Frontier, makeRoom } from "./expansion.ts"

/** States, and for each kind of parts the new ones, with their numbers in the sending thread. */
export type StateTransfer = Frontier & { readonly giver: number; readonly parts: readonly ReadonlyMap<number, unknown>[] }

/** Copies a part, and replaces each field `settings` in it. */
const withSettings = (part: unknown, replace: (settings: unknown) => unknown): unknown => {
  if (typeof part !== "object" || part === null) return part
  if (Array.isArray(part)) return part.map((one) => withSettings(one, replace))
  return Object.fromEntries(
    Object.entries(part).map(([key, value]) => [key, key === "settings" ? replace(value) : withSettings(value, replace)]),
  )
}

/** Sends states to other threads, and receives states from them. */
export class Exchange {
  readonly #number: number
  readonly #settings: readonly unknown[]
  readonly #kinds: readonly Parts<unknown>[]
  /** For each place of a row: the index of its kind of parts. */
  readonly #kindAt: readonly number[]
  /** For each receiver and kind: the numbers of the parts that it already has. */
  readonly #sent = new Map<number, readonly Set<number>[]>()
  /** For each sender and kind: its numbers of parts, with those of this thread. */
  readonly #received = new Map<number, readonly Map<number, number>[]>()

  constructor({ parts }: Store, settings: readonly object[], number: number) {
    this.#number = number
    this.#settings = settings
    this.#kinds = [...new Set(parts)]
    this.#kindAt = parts.map((kind) => this.#kinds.indexOf(kind))
  }

  /** Removes the last `count` states of a level, and packs them for another thread. */
  give(frontier: Frontier, count: number, to: number): StateTransfer {
    const width = this.#kindAt.length
    const first = frontier.size - count
    frontier.size = first
    const taken = (all: Int32Array<ArrayBuffer>, each = 1): Int32Array<ArrayBuffer> => all.slice(first * each, (first + count) * each)
    const rows = taken(frontier.rows, width)
    const sent = this.#sent.get(to) ?? this.#kinds.map(() => new Set<number>())
    this.#sent.set(to, sent)
    const parts = this.#kinds.map(() => new Map<number, unknown>())
    for (const [at, number] of rows.entries()) {
      const kind = this.#kindAt[at % width] as number
      if (sent[kind]?.has(number) === true) continue
      sent[kind]?.add(number)
      parts[kind]?.set(
        number,
        withSettings(this.#kinds[kind]?.part(number), (settings) => {
          // Another implementation can have settings of its own in its states.
          const index = this.#settings.indexOf(settings)
          return index === -1 ? settings : index
        }),
      )
    }
    const [lows, highs, refs] = [taken(frontier.lows), taken(frontier.highs), taken(frontier.refs)]
    return { giver: this.#number, rows, lows, highs, refs, size: count, parts }
  }

  /** Unpacks states, and adds them to a level. */
  receive({ giver, rows, lows, highs, refs, size, parts }: StateTransfer, frontier: Frontier): void {
    const numbers = this.#received.get(giver) ?? this.#kinds.map(() => new Map<number, number>())
    this.#received.set(giver, numbers)
    for (const [kind, all] of parts.entries())
      for (const [number, part] of all) {
        const own = withSettings(part, (index) => (typeof index === "number" ? this.#settings[index] : index))
        numbers[kind]?.set(number, this.#kinds[kind]?.numberOf(own) ?? 0)
      }
    const width = this.#kindAt.length
    for (let i = 0; i < size; i++) {
      makeRoom(frontier)
      for (let place = 0; place < width; place++) {
        const own = numbers[this.#kindAt[place] as number]?.get(rows[i * width + place] as number)
        if (own === undefined) throw new RangeError(`a transfer of thread ${giver} lacks a part at place ${place}`)
        frontier.rows[frontier.size * width + place] = own
      }
      frontier.lows[frontier.size] = lows[i] as number
      frontier.highs[frontier.size] = highs[i] as number
      frontier.refs[frontier.size] = refs[i] as number
      frontier.size++
    }
  }
}
