// Evaluates the predicates of temporal formulas in stored states and steps. A predicate is evaluated only when the search for cycles needs
// its value, and at most once for each state or step.
import { TlaError } from "../error.ts"
import type { Model } from "../model/model.ts"
import type { StateSet } from "../store/state-set.ts"
import { toText } from "../value/text.ts"
import type { Value } from "../value/value.ts"
import type { Exploration } from "./exploration.ts"
import type { Atom, Literal } from "./formula.ts"

/** The step from a state to itself (stuttering), which is not in the `StateGraph`. */
export const stuttering = -1

/** An array of truth values, four in each byte. A value is 0 if it is unknown, 2 for false and 3 for true. */
class Truths {
  #bytes = new Uint8Array(1 << 10)

  get(index: number): number {
    const byte = index >>> 2
    return byte < this.#bytes.length ? (this.#bytes[byte]! >>> ((index & 3) << 1)) & 3 : 0
  }

  set(index: number, value: boolean): void {
    const byte = index >>> 2
    if (byte >= this.#bytes.length) {
      const larger = new Uint8Array(Math.max(byte + 1, this.#bytes.length * 2))
      larger.set(this.#bytes)
      this.#bytes = larger
    }
    this.#bytes[byte]! |= (value ? 3 : 2) << ((index & 3) << 1)
  }
}

/** Evaluates atoms in the states of `store` and in the steps of `graph`. */
export class Evaluator {
  readonly #model: Model
  readonly exploration: Exploration
  readonly #known: readonly Truths[]
  readonly #row: Int32Array
  readonly #values: Value[]
  #onWork: (work: number) => void = () => undefined
  #work = 0
  #current = -1
  #next = -1

  constructor(model: Model, exploration: Exploration, atoms: readonly Atom[]) {
    this.#model = model
    this.exploration = exploration
    this.#known = atoms.map(() => new Truths())
    this.#row = new Int32Array(model.variables.length)
    this.#values = model.variables.map(() => false)
  }

  /** Must be called before each search for cycles. The exploration can have grown since the last one. See `Liveness.violationIn` for `onWork`. */
  begin(onWork: (work: number) => void): void {
    this.#onWork = onWork
    this.#work = 0
    this.#current = this.#next = -1
  }

  /** The state in which the last predicate was evaluated; -1 if there is none. */
  get current(): number {
    return this.#current
  }

  /** Reports a small amount of work, such as the visit of a node. Throws an exception if the check must stop. */
  work(): void {
    this.#onWork(++this.#work)
  }

  /** True if a literal without primes is true in a state. */
  inState({ atom, negated }: Literal, state: number): boolean {
    const known = this.#known[atom.index]!
    const value = known.get(state)
    if (value !== 0) return (value === 3) !== negated
    this.#load(state)
    const result = this.#run(atom)
    known.set(state, result)
    return result !== negated
  }

  /** True if a literal is true in a step. `step` is the index of the step in the graph, or `stuttering`. */
  inStep(literal: Literal, state: number, step: number): boolean {
    const { atom, negated } = literal
    if (!atom.isAction) return this.inState(literal, state)
    if (step === stuttering) {
      if (atom.changes) return negated
      this.#load(state)
      this.#loadNext(state)
      return this.#run(atom) !== negated
    }
    const known = this.#known[atom.index]!
    const value = known.get(step)
    if (value !== 0) return (value === 3) !== negated
    this.#load(state)
    const { successors, nexts, targets } = this.exploration.graph
    if (successors === null) this.#loadNext(targets[step]!)
    else this.#model.program.loadNext(this.#read(successors, nexts[step]!))
    const result = this.#run(atom)
    known.set(step, result)
    return result !== negated
  }

  #run(atom: Atom): boolean {
    this.work()
    const value = atom.run()
    if (typeof value === "boolean") return value
    throw new TlaError("evaluation", `a part of a temporal formula is not a boolean but ${toText(value)}`, atom.at)
  }

  #load(state: number): void {
    if (this.#current === state) return
    this.#current = state
    this.#model.program.load(this.#read(this.exploration.store, state))
  }

  #loadNext(state: number): void {
    if (this.#next === state) return
    this.#next = state
    this.#model.program.loadNext(this.#read(this.exploration.store, state))
  }

  #read(store: StateSet, state: number): readonly Value[] {
    const { valueTable } = this.#model
    store.row(state, this.#row)
    for (let i = 0; i < this.#row.length; i++) this.#values[i] = valueTable.decode(this.#row[i]!)
    return this.#values
  }
}
