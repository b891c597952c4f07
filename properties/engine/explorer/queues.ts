/** Operations on queues by their numbers: removing the first element, and appending elements. The empty queue has the number 0. */
import type { Parts } from "./parts.ts"
import { Memo } from "./memo.ts"
import { Tuples } from "./tuples.ts"

/** The queues of one kind in an exploration. */
export class Queues<T> {
  readonly #queues: Parts<readonly T[]>
  readonly #tails: Memo
  readonly #joins = new Tuples(2)
  readonly #joined: number[] = []
  readonly #pair = new Int32Array(2)

  constructor(queues: Parts<readonly T[]>) {
    this.#queues = queues
    this.#tails = new Memo((queue) => queues.numberOf(queues.part(queue).slice(1)))
  }

  /** The queue without its first element. */
  tail(queue: number): number {
    return this.#tails.of(queue)
  }

  /** A queue with the elements of another one appended. */
  join(queue: number, more: number): number {
    if (more === 0) return queue
    if (queue === 0) return more
    this.#pair[0] = queue
    this.#pair[1] = more
    const found = this.#joins.intern(this.#pair, 0)
    if (found === this.#joined.length) this.#joined.push(this.#queues.numberOf([...this.#queues.part(queue), ...this.#queues.part(more)]))
    return this.#joined[found] as number
  }
}
