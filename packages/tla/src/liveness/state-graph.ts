// The steps of a search: for each state, the states that follow it.
import type { SavedList } from "../checkpoint/saved-list.ts"
import type { StateStore } from "../store/state-store.ts"

const initialSize = 1 << 10

/**
 * The steps that a search has found, in compressed form: the successors of state `s` are `targets[offsets[s]]` to
 * `targets[offsets[s + 1] - 1]`. The step from a state to itself is always possible (stuttering), so it is not stored.
 */
export class StateGraph {
  targets: Int32Array<ArrayBuffer> = new Int32Array(initialSize)
  offsets: Uint32Array<ArrayBuffer> = new Uint32Array(initialSize)
  /**
   * With a VIEW, the states to which the steps really lead: step `i` leads to the state with the index `nexts[i]`. This state can differ from
   * the stored state with the same view, which is `targets[i]`.
   */
  readonly successors: StateStore | null
  nexts = new Int32Array(0)
  #steps = 0
  #sources = 0
  /** For each target, the last source with a step to it, plus 1. It finds repeated steps. */
  #lastSource = new Int32Array(initialSize)

  constructor(successors: StateStore | null = null) {
    this.successors = successors
  }

  /** The number of states whose steps are complete. */
  get sources(): number {
    return this.#sources
  }

  /** The memory in use, in bytes. */
  get bytes(): number {
    const { targets, offsets, nexts, successors } = this
    return targets.byteLength + offsets.byteLength + nexts.byteLength + this.#lastSource.byteLength + (successors?.bytes ?? 0)
  }

  /** Adds a step from the current source to a state. Ignores repeated steps. With a VIEW, `row` is the state to which the step leads. */
  add(target: number, row?: Int32Array): void {
    if (this.successors !== null && row !== undefined) return this.#addExact(target, this.successors.add(row, -1))
    if (target !== this.#sources && this.#isNew(target)) this.#push(target)
  }

  #addExact(target: number, added: number): void {
    const next = added < 0 ? -1 - added : added
    if (!this.#isNew(next)) return
    if (this.#steps >= this.nexts.length) this.nexts = grown(this.nexts, Math.max(this.#steps + 1, initialSize))
    this.nexts[this.#steps] = next
    this.#push(target)
  }

  #isNew(target: number): boolean {
    if (target >= this.#lastSource.length) this.#lastSource = grown(this.#lastSource, target + 1)
    if (this.#lastSource[target] === this.#sources + 1) return false
    this.#lastSource[target] = this.#sources + 1
    return true
  }

  #push(target: number): void {
    if (this.#steps === this.targets.length) this.targets = grown(this.targets, this.#steps + 1)
    this.targets[this.#steps++] = target
  }

  /** Adds the steps of the first `sources` states that are not in these lists yet. */
  save(offsets: SavedList, targets: SavedList, sources: number): void {
    offsets.append(new Int32Array(this.offsets.buffer, 4 * offsets.length, sources + 1 - offsets.length))
    targets.append(this.targets.subarray(targets.length, this.offsets[sources]))
  }

  /** Continues with the steps in these lists. */
  restore(offsets: SavedList, targets: SavedList): void {
    this.#sources = offsets.length - 1
    this.#steps = targets.length
    this.offsets = new Uint32Array(offsets.all(Math.max(initialSize, 2 * offsets.length)).buffer)
    this.targets = targets.all(Math.max(initialSize, targets.length))
  }

  /** Completes the current source. The next state becomes the source. */
  close(): void {
    this.#sources++
    if (this.#sources === this.offsets.length) {
      const larger = new Uint32Array(this.offsets.length * 2)
      larger.set(this.offsets)
      this.offsets = larger
    }
    this.offsets[this.#sources] = this.#steps
  }
}

const grown = (numbers: Int32Array<ArrayBuffer>, length: number): Int32Array<ArrayBuffer> => {
  const larger = new Int32Array(Math.max(length, numbers.length * 2))
  larger.set(numbers)
  return larger
}
