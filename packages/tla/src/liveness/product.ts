// The arena for patterns with an automaton. Each node is a state of the specification, combined with a state of the automaton.
import type { Arena } from "./arena.ts"
import { automatonOf } from "./automaton.ts"
import type { Automaton } from "./automaton.ts"
import { stuttering } from "./evaluator.ts"
import type { Evaluator } from "./evaluator.ts"
import { joined, modal } from "./formula.ts"
import type { TemporalFormula } from "./formula.ts"
import type { Clause, Pattern } from "./pattern.ts"
import { satisfies } from "./region.ts"
import type { StateGraph } from "./state-graph.ts"

const blockBits = 12
const blockMask = (1 << blockBits) - 1

/** The nodes, with their numbers. Memory is only used for the combinations that occur. */
class Nodes {
  readonly #blocks = new Map<number, Int32Array>()
  readonly #width: number
  readonly states = new Numbers(Int32Array)
  readonly positions = new Numbers(Int32Array)

  constructor(automaton: Automaton) {
    this.#width = automaton.transitions.length
  }

  /** The number of a node, or -1 for a new one. */
  find(state: number, position: number): number {
    return (this.#blocks.get((state >>> blockBits) * this.#width + position)?.[state & blockMask] ?? 0) - 1
  }

  add(state: number, position: number): number {
    const key = (state >>> blockBits) * this.#width + position
    let block = this.#blocks.get(key)
    if (block === undefined) {
      block = new Int32Array(1 << blockBits)
      this.#blocks.set(key, block)
    }
    const node = this.states.length
    this.states.push(state)
    this.positions.push(position)
    block[state & blockMask] = node + 1
    return node
  }
}

/** A growing array of numbers. */
class Numbers<T extends Int32Array | Uint32Array> {
  readonly #create: new (length: number) => T
  #items: T
  length = 0

  constructor(create: new (length: number) => T) {
    this.#create = create
    this.#items = new create(1 << 10)
  }

  push(value: number): void {
    if (this.length === this.#items.length) {
      const larger = new this.#create(this.length * 2)
      larger.set(this.#items)
      this.#items = larger
    }
    this.#items[this.length++] = value
  }

  get(index: number): number {
    return this.#items[index]!
  }

  get items(): T {
    return this.#items.subarray(0, this.length) as T
  }
}

const all = (clauses: readonly Clause[]): readonly TemporalFormula[] => clauses.map((clause) => joined("or", clause))

/** Creates the arena. The first `initialCount` states are the initial ones. */
export const productOf = (pattern: Pattern, graph: StateGraph, evaluator: Evaluator, initialCount: number): Arena => {
  const { first, throughout, rest, fromAnywhere } = pattern
  const always = all(throughout).map((clause) => modal("always", clause))
  const automaton = automatonOf(joined("and", [...all(first), ...always, ...(rest === null ? [] : [rest])]))
  const nodes = new Nodes(automaton)
  const offsets = new Numbers(Uint32Array)
  const targets = new Numbers(Int32Array)
  const steps = new Numbers(Int32Array)
  const kept = new Numbers(Uint32Array)
  /** The number of the node, or -1 if the automaton accepts no behaviour that continues there. */
  const nodeAt = (state: number, position: number): number => {
    const known = nodes.find(state, position)
    if (known !== -1) return known
    const isPossible = automaton.transitions[position]!.some(({ guard }) => satisfies(evaluator, guard, state))
    return isPossible ? nodes.add(state, position) : -1
  }
  const starts: number[] = []
  const candidates = fromAnywhere ? graph.sources : Math.min(initialCount, graph.sources)
  for (let state = 0; state < candidates; state++) {
    const node = nodeAt(state, 0)
    if (node !== -1) starts.push(node)
  }
  for (let node = 0; node < nodes.states.length; node++) {
    evaluator.work()
    offsets.push(targets.length)
    const state = nodes.states.get(node)
    for (const transition of automaton.transitions[nodes.positions.get(node)]!) {
      if (!satisfies(evaluator, transition.guard, state)) continue
      const add = (next: number, step: number): void => {
        const target = next < graph.sources ? nodeAt(next, transition.next) : -1
        if (target === -1) return
        targets.push(target)
        steps.push(step)
        kept.push(transition.kept)
      }
      add(state, stuttering)
      for (let step = graph.offsets[state]!; step < graph.offsets[state + 1]!; step++) add(graph.targets[step]!, step)
    }
  }
  offsets.push(targets.length)
  const count = nodes.states.length
  return {
    count,
    offsets: offsets.items,
    targets: targets.items,
    states: nodes.states.items,
    steps: steps.items,
    kept: kept.items,
    promises: automaton.promises,
    component: new Int32Array(count),
    starts: () => starts,
  }
}
