// Finds the components of an arena that contain a cycle with all conditions of a pattern.
import type { Arena } from "./arena.ts"
import { inNoCycle, stateOf, stepOf } from "./arena.ts"
import { Components } from "./components.ts"
import type { EdgeFilter } from "./components.ts"
import { stuttering } from "./evaluator.ts"
import type { Evaluator } from "./evaluator.ts"
import type { Literal } from "./formula.ts"
import type { Pattern, Recurrence } from "./pattern.ts"

/** A set of nodes whose edges form a cycle with all conditions. `persistent` are literals that are true in every step of it. */
export type FairComponent = { readonly nodes: Int32Array; readonly component: number; readonly persistent: readonly Literal[] }

/** Nodes that are still to be divided into components, because some steps between them are not allowed in the cycle. */
type Pending = { readonly whole: number; readonly nodes: Int32Array; readonly persistent: readonly Literal[] }

/** True if all literals are true in a step from this state. */
export const allHold = (evaluator: Evaluator, literals: readonly Literal[], state: number, step: number): boolean => {
  for (const literal of literals) if (!evaluator.inStep(literal, state, step)) return false
  return true
}

/** The search for cycles in one arena. */
export class CycleSearch {
  readonly #arena: Arena
  readonly #evaluator: Evaluator
  readonly #components: Components
  /** The conditions, beginning with those that have most recently excluded a component. */
  readonly #recurring: Recurrence[]
  readonly #found: FairComponent[] = []

  constructor(arena: Arena, pattern: Pattern, evaluator: Evaluator) {
    this.#arena = arena
    this.#evaluator = evaluator
    this.#components = new Components(arena, () => evaluator.work())
    this.#recurring = [...pattern.recurring]
  }

  /** The components that contain a cycle in which the literals `persistent` are always true, and all other conditions of the pattern hold. */
  run(persistent: readonly Literal[]): readonly FairComponent[] {
    const pending: Pending[] = []
    this.#split(0, null, persistent, pending)
    for (let next = pending.pop(); next !== undefined; next = pending.pop()) this.#split(next.whole, next.nodes, next.persistent, pending)
    return this.#found
  }

  /** Excludes the nodes in which a literal without primes is false. */
  #exclude(whole: number, nodes: Int32Array | null, persistent: readonly Literal[]): void {
    const literals = persistent.filter(({ atom }) => !atom.isAction)
    if (literals.length === 0) return
    const { component, count } = this.#arena
    const total = nodes === null ? count : nodes.length
    for (let i = 0; i < total; i++) {
      const node = nodes === null ? i : nodes[i]!
      if (component[node] !== whole) continue
      if (!allHold(this.#evaluator, literals, stateOf(this.#arena, node), stuttering)) component[node] = inNoCycle
    }
  }

  #split(whole: number, nodes: Int32Array | null, persistent: readonly Literal[], pending: Pending[]): void {
    this.#exclude(whole, nodes, persistent)
    const actions = persistent.filter(({ atom }) => atom.isAction)
    const allows: EdgeFilter =
      actions.length === 0 ? null : (node, edge) => allHold(this.#evaluator, actions, stateOf(this.#arena, node), stepOf(this.#arena, edge))
    this.#components.split(whole, nodes, allows, (members, component) => this.#examine(members, component, persistent, allows, pending))
  }

  #examine(members: Int32Array, component: number, persistent: readonly Literal[], allows: EdgeFilter, pending: Pending[]): void {
    if (!this.#hasCycle(members, persistent, allows)) return
    const additional: Literal[] = []
    for (let i = 0; i < this.#recurring.length; i++) {
      const condition = this.#recurring[i]!
      if (this.#occurs(members, component, condition, persistent, allows)) continue
      if (condition.unless === null) {
        // Moves the condition to the front, because it will probably exclude other components, too.
        this.#recurring.copyWithin(1, 0, i)
        this.#recurring[0] = condition
        return
      }
      if (!condition.unless.every((literal) => persistent.includes(literal))) additional.push(...condition.unless)
    }
    for (let promise = 0; promise < this.#arena.promises; promise++) if (!this.#isKept(members, component, promise, allows)) return
    const nodes = members.slice()
    if (additional.length === 0) this.#found.push({ nodes, component, persistent })
    else pending.push({ whole: component, nodes, persistent: [...persistent, ...additional] })
  }

  /** False for a single node without an allowed step to itself. */
  #hasCycle(members: Int32Array, persistent: readonly Literal[], allows: EdgeFilter): boolean {
    if (members.length > 1) return true
    const node = members[0]!
    const { steps, offsets, targets } = this.#arena
    if (steps === null && allHold(this.#evaluator, persistent, node, stuttering)) return true
    for (let edge = offsets[node]!; edge < offsets[node + 1]!; edge++)
      if (targets[edge] === node && (allows === null || allows(node, edge))) return true
    return false
  }

  /** True if the component has a step in which a literal of `anyOf` is true. */
  #occurs(members: Int32Array, component: number, { anyOf }: Recurrence, persistent: readonly Literal[], allows: EdgeFilter): boolean {
    const evaluator = this.#evaluator
    const arena = this.#arena
    // Literals without primes are evaluated first, because they need fewer evaluations.
    for (const literal of anyOf) {
      if (literal.atom.isAction) continue
      for (let i = 0; i < members.length; i++) if (evaluator.inState(literal, stateOf(arena, members[i]!))) return true
    }
    for (const literal of anyOf) {
      if (!literal.atom.isAction) continue
      for (let i = 0; i < members.length; i++) {
        const node = members[i]!
        const state = stateOf(arena, node)
        if (arena.steps === null && evaluator.inStep(literal, state, stuttering) && allHold(evaluator, persistent, state, stuttering))
          return true
        for (let edge = arena.offsets[node]!; edge < arena.offsets[node + 1]!; edge++) {
          if (arena.component[arena.targets[edge]!] !== component || (allows !== null && !allows(node, edge))) continue
          if (evaluator.inStep(literal, state, stepOf(arena, edge))) return true
        }
      }
    }
    return false
  }

  #isKept(members: Int32Array, component: number, promise: number, allows: EdgeFilter): boolean {
    const { offsets, targets, kept, component: components } = this.#arena
    for (const node of members) {
      for (let edge = offsets[node]!; edge < offsets[node + 1]!; edge++) {
        if (components[targets[edge]!] !== component || (kept![edge]! & (1 << promise)) === 0) continue
        if (allows === null || allows(node, edge)) return true
      }
    }
    return false
  }
}
