/**
 * Reuses the results of functions that read parts of a state. A function does not declare what it reads. Instead, each call records the
 * values that were read, and its result is reused for all states in which the function would read the same values. The functions must be
 * pure.
 */
import { contentOf, type Parts } from "./parts.ts"
import { Memo } from "./memo.ts"

/** The index of a part in a state. `P` is the type of this part. */
export type Place<P> = number & { readonly part?: P }

/** A function of one part. The cache identifies it by reference, so callers must pass the same function object each time. */
export type Lens<P, V> = (part: P) => V

/** Returns the part itself. */
export const whole = <P>(part: P): P => part

/** Gives a function access to a state. */
export type Reader = { readonly read: <P, V>(place: Place<P>, lens: Lens<P, V>) => V }

/** Assigns numbers to the values that one lens returns for the parts. Equal values have the same number. */
class Values {
  readonly #numbers: Memo | undefined
  readonly #parts: Parts<unknown>
  readonly #values: unknown[] = []

  constructor(parts: Parts<unknown>, lens: Lens<unknown, unknown>) {
    this.#parts = parts
    if (lens === whole) return
    const known = new Map<unknown, number>()
    this.#numbers = new Memo((part) => {
      const value = lens(parts.part(part))
      const key = typeof value === "object" ? contentOf(value) : value
      const number = known.get(key) ?? known.size
      if (number === known.size) this.#values.push(value)
      known.set(key, number)
      return number
    })
  }

  number(part: number): number {
    return this.#numbers === undefined ? part : this.#numbers.of(part)
  }

  value(number: number): unknown {
    return this.#numbers === undefined ? this.#parts.part(number) : this.#values[number]
  }
}

/** The parts of the states of one exploration, by place. */
export class Store {
  readonly parts: readonly Parts<unknown>[]
  /** The number of places in a row. */
  readonly width: number
  readonly #values = new Map<Parts<unknown>, Map<Lens<never, unknown>, Values>>()

  constructor(parts: readonly Parts<unknown>[]) {
    this.parts = parts
    this.width = parts.length
  }

  /** Encodes a state as a row: the number of the part at each place. */
  pack(state: readonly unknown[]): Int32Array {
    return Int32Array.from(state, (part, place) => this.parts[place]!.numberOf(part))
  }

  /** The parts of the state at `offset`. */
  unpack(row: Int32Array, offset: number): readonly unknown[] {
    return this.parts.map((parts, place) => parts.part(row[offset + place]!))
  }

  /** The contribution of a part to the fingerprint of its row; see `Parts.print`. */
  print(place: number, part: number, high: boolean): number {
    return this.parts[place]!.print(place, part, high)
  }

  valuesOf(place: number, lens: Lens<never, unknown>): Values {
    const parts = this.parts[place]
    if (parts === undefined) throw new RangeError(`a state has no place ${place}`)
    let all = this.#values.get(parts)
    if (all === undefined) this.#values.set(parts, (all = new Map()))
    let values = all.get(lens)
    if (values === undefined) all.set(lens, (values = new Values(parts, lens as Lens<unknown, unknown>)))
    return values
  }
}

/**
 * A node of the decision tree for known results. It stands for the next read of the function: a value from the part at `place`. The number
 * of this value in `values` selects the next node. If `values` is undefined, the node contains the result.
 */
type Node<R> = {
  readonly place: number
  readonly values: Values | undefined
  readonly next: Map<number, Node<R>>
  readonly result: R | undefined
  /** The last selection, because successive states often have equal parts. */
  lastNumber: number
  lastNode: Node<R> | undefined
}

/** The further reads of a node with a result. All such nodes share it, to save memory. */
const none = new Map<number, never>()

type Read = { readonly place: number; readonly values: Values; readonly number: number }

/** A function with its known results. */
export class Cached<R> {
  readonly #store: Store
  readonly #function: (reader: Reader) => R
  #root: Node<R> | undefined
  /** The places that the function has read so far, as bits; -1 before its first call. Places above 31 share bits with lower ones. */
  reads = -1

  constructor(store: Store, given: (reader: Reader) => R) {
    this.#store = store
    this.#function = given
  }

  /** The result for the state at `offset`. */
  of(row: Int32Array, offset: number): R {
    let node = this.#root
    while (node?.values !== undefined) {
      const number = node.values.number(row[offset + node.place] as number)
      if (number !== node.lastNumber) {
        node.lastNode = node.next.get(number)
        node.lastNumber = node.lastNode === undefined ? -1 : number
      }
      node = node.lastNode
    }
    return node === undefined ? this.#learn(row, offset) : (node.result as R)
  }

  /** True if the function reads no place above `limit` in a period of `width` places. Its result for the state at `offset` must be known. */
  readsOnlyBelow(limit: number, width: number, row: Int32Array, offset: number): boolean {
    let node = this.#root
    while (node?.values !== undefined) {
      if (node.place % width >= limit) return false
      node = node.next.get(node.values.number(row[offset + node.place] as number))
    }
    return true
  }

  #learn(row: Int32Array, offset: number): R {
    const reads: Read[] = []
    const result = this.#function({
      read: <P, V>(place: Place<P>, lens: Lens<P, V>): V => {
        const values = this.#store.valuesOf(place, lens)
        const number = values.number(row[offset + place] as number)
        if (!reads.some((read) => read.place === place && read.values === values)) reads.push({ place, values, number })
        return values.value(number) as V
      },
    })
    this.reads = reads.reduce((bits, { place }) => bits | (1 << place), this.#root === undefined ? 0 : this.reads)
    let put = (node: Node<R>): void => void (this.#root = node)
    let node = this.#root
    for (const { place, values, number } of reads) {
      if (node === undefined) put((node = { place, values, next: new Map(), result: undefined, lastNumber: -1, lastNode: undefined }))
      const { next } = node
      put = (after) => void next.set(number, after)
      node = next.get(number)
    }
    put({ place: -1, values: undefined, next: none, result, lastNumber: -1, lastNode: undefined })
    return result
  }
}
