/** Chooses random events of a state. A list of possible events is calculated again only if a part of the state that it depends on has changed. */
import type { Lens, Place, Reader } from "../../engine/explorer/cached.ts"
import type { Event, Listing } from "../../worlds/machine/events.ts"
import { allListings } from "../../worlds/machine/running.ts"
import type { Stage, World } from "../../worlds/machine/world.ts"

/** A list with its events. `isOutdated` is true if the list would read other values now. */
type Known = { readonly list: Listing; readonly at: number; events: readonly Event[]; isOutdated: boolean }

/** A value that lists read from a part of the state. */
type Cell = { readonly lens: (part: never) => unknown; value: unknown; readonly readers: Known[] }

type Fields = Readonly<Record<string, unknown>>

/** True for equal values. Objects are equal if their fields are, because some values are new objects each time. */
const isSame = (one: unknown, other: unknown): boolean => {
  if (one === other) return true
  if (typeof one !== "object" || typeof other !== "object" || one === null || other === null) return false
  for (const name in one) if ((one as Fields)[name] !== (other as Fields)[name]) return false
  return true
}

export class Choice {
  readonly #weight: (event: Event) => number
  readonly #known: readonly Known[]
  /** For each list, the sum of the weights of its events. */
  readonly #sums: Float64Array
  #outdated: Known[]
  /** The values that lists have read, by place. */
  readonly #cells: readonly Cell[][]
  #parts: readonly unknown[] = []
  /** The list that is being updated. */
  #reading: Known | undefined
  readonly #reader: Reader = { read: (place, lens) => this.#read(place, lens) }

  constructor(stage: Stage, weight: (event: Event) => number) {
    this.#weight = weight
    this.#known = allListings(stage).map((list, at) => ({ list, at, events: [], isOutdated: true }))
    this.#sums = new Float64Array(this.#known.length)
    this.#outdated = [...this.#known]
    this.#cells = Array.from({ length: stage.layout.width }, () => [])
  }

  /** A possible event, by a number in [0, 1). Its probability is proportional to its weight. Undefined if no event with a weight is possible. */
  draw(choice: number, { parts }: World): Event | undefined {
    this.#follow(parts)
    for (const known of this.#outdated) this.#update(known)
    this.#outdated.length = 0
    const sums = this.#sums
    let sum = 0
    for (let at = 0; at < sums.length; at++) sum += sums[at]!
    let left = choice * sum
    for (let list = 0; list < sums.length; list++) {
      if (left >= sums[list]!) {
        left -= sums[list]!
        continue
      }
      const { events } = this.#known[list]!
      for (let at = 0; at < events.length; at++) if ((left -= this.#weight(events[at]!)) < 0) return events[at]
    }
    return undefined
  }

  /** Reads the changed parts of the state. */
  #follow(parts: readonly unknown[]): void {
    const before = this.#parts
    this.#parts = parts
    for (let place = 0; place < parts.length; place++) {
      const part = parts[place]
      if (part === before[place]) continue
      for (const cell of this.#cells[place] as Cell[]) {
        const value = cell.lens(part as never)
        if (isSame(value, cell.value)) continue
        cell.value = value
        for (const known of cell.readers) {
          if (known.isOutdated) continue
          known.isOutdated = true
          this.#outdated.push(known)
        }
      }
    }
  }

  #update(known: Known): void {
    this.#reading = known
    known.events = known.list(this.#reader)
    let sum = 0
    for (const event of known.events) sum += this.#weight(event)
    this.#sums[known.at] = sum
    known.isOutdated = false
  }

  #read<P, V>(place: Place<P>, lens: Lens<P, V>): V {
    const cells = this.#cells[place] as Cell[]
    let at = 0
    while (at < cells.length && cells[at]?.lens !== lens) at += 1
    let cell = cells[at]
    if (cell === undefined) cells.push((cell = { lens, value: lens(this.#parts[place] as P), readers: [] }))
    if (this.#reading !== undefined && !cell.readers.includes(this.#reading)) cell.readers.push(this.#reading)
    return cell.value as V
  }
}
