// Explores the states again if the configuration has a VIEW or SYMMETRY, because the liveness check then needs other states and steps than
// the search for safety violations.
import { checkFor, compiledValue, holds, type Check } from "../explore/checks.ts"
import type { Model } from "../model/model.ts"
import type { StateSet } from "../store/state-set.ts"
import { StateStore } from "../store/state-store.ts"
import type { Value } from "../value/value.ts"
import { StateGraph } from "./state-graph.ts"

/** States and their steps. The first `initialCount` states are the initial ones. */
export type Exploration = { readonly store: StateSet; readonly graph: StateGraph; readonly initialCount: number }

/**
 * Explores all states and steps. SYMMETRY is not used, because a set of symmetric states can hide that one process never makes progress. As
 * in TLC, states with the same VIEW are one state, but each step keeps the state to which it really leads.
 */
export class FullExploration implements Exploration {
  readonly #model: Model
  readonly #view: (() => Value) | null
  readonly store: StateStore
  readonly graph: StateGraph
  initialCount = 0
  readonly #constraints: readonly Check[]
  readonly #initialConstraints: readonly Check[]
  readonly #current: Int32Array
  readonly #row: Int32Array
  readonly #key = new Int32Array(1)
  readonly #values: Value[]

  constructor(model: Model) {
    const { roles, variables } = model
    this.#model = model
    this.#view = roles.view === null ? null : compiledValue(model, roles.view)
    this.store = new StateStore(variables.length, { keyWidth: this.#view === null ? 0 : 1 })
    this.graph = new StateGraph(this.#view === null ? null : new StateStore(variables.length))
    this.#initialConstraints = roles.constraints.map((key) => checkFor(model, key))
    this.#constraints = [...this.#initialConstraints, ...roles.actionConstraints.map((key) => checkFor(model, key))]
    this.#current = new Int32Array(variables.length)
    this.#row = new Int32Array(variables.length)
    this.#values = variables.map(() => false)
  }

  /**
   * Continues until the steps of `end` states are known, or of all states. `onState` is called for each expanded state, with the number of states
   * that are known.
   */
  advance(end: number, onState: (expanded: number, known: number) => void): void {
    const { store, graph } = this
    const { context, valueTable } = this.#model
    context.level = 0
    if (store.count === 0) {
      this.#current.fill(valueTable.encode(false))
      this.#run("Init", () => void this.#add(-1, this.#initialConstraints))
      this.initialCount = store.count
    }
    for (let index = graph.sources; index < Math.min(end, store.count); index++) {
      onState(index, store.count)
      store.row(index, this.#current)
      for (let i = 0; i < this.#values.length; i++) this.#values[i] = valueTable.decode(this.#current[i]!)
      this.#run("Next", () => {
        const next = this.#add(index, this.#constraints)
        if (next >= 0) graph.add(next, this.#row)
      })
      graph.close()
    }
  }

  #run(name: string, onNext: () => void): void {
    const { program } = this.#model
    program.setEmit(onNext)
    program.load(this.#values)
    program.generate.get(name)?.()
  }

  /** Adds the state that the program has generated. Returns its index, or -1 if it violates a constraint. */
  #add(predecessor: number, constraints: readonly Check[]): number {
    const { program, valueTable } = this.#model
    program.encodeNext(this.#row, this.#current)
    if (!constraints.every((check) => holds(this.#model, check))) return -1
    if (this.#view !== null) this.#key[0] = valueTable.encode(this.#view())
    const index = this.store.add(this.#row, predecessor, this.#view === null ? this.#row : this.#key)
    return index < 0 ? -1 - index : index
  }
}
