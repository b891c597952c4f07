// Finds a short counterexample: a way from an initial state to a cycle, and the cycle, which contains a step for each condition.
import type { StateSet } from "../store/state-set.ts"
import { stateOf, stepOf } from "./arena.ts"
import type { Arena } from "./arena.ts"
import { allHold } from "./cycles.ts"
import type { FairComponent } from "./cycles.ts"
import { distancesIn } from "./distances.ts"
import type { Distances } from "./distances.ts"
import { stuttering } from "./evaluator.ts"
import type { Evaluator } from "./evaluator.ts"
import type { Literal } from "./formula.ts"
import type { Pattern, Recurrence } from "./pattern.ts"
import type { Lasso } from "./violation.ts"

/**
 * The number of visits after which the search for the shortest cycle ends. The counterexample is then the shortest one that was found, or
 * one with a cycle that may be longer than necessary.
 */
const visitsMax = 300_000

/** A cycle: its nodes, beginning and ending with the same one, and the number of its steps without stuttering. */
type Cycle = { readonly nodes: readonly number[]; readonly changes: number }

/** Returns the shortest lasso whose cycle is in one of the components. For very large components, it can be longer than necessary. */
export const shortestLasso = (
  arena: Arena,
  pattern: Pattern,
  components: readonly FairComponent[],
  evaluator: Evaluator,
  store: StateSet,
  stateCount: number,
): Lasso => {
  const distances = distancesIn(arena, store, stateCount)
  const searches = new Map(
    components.map((component) => [component.component, new FairCycles(arena, pattern, component, evaluator)] as const),
  )
  let best: { readonly cycle: Cycle; readonly length: number } | null = null
  let visits = 0
  for (const node of byDistance(components, distances)) {
    const distance = distances.steps[node]!
    // Each lasso has at least one state more than the way to its cycle has steps.
    if (best !== null && (distance + 1 >= best.length || visits > visitsMax)) break
    const search = searches.get(arena.component[node]!)
    if (search === undefined) continue
    const longest: number = best === null ? Number.POSITIVE_INFINITY : best.length - distance - 1
    const cycle: Cycle | null = search.shortest(node, longest, visitsMax - visits) ?? (best === null ? search.any(node) : null)
    visits += search.visits
    if (cycle === null) continue
    const length: number = distance + Math.max(1, cycle.changes)
    if (best === null || length < best.length) best = { cycle, length }
  }
  if (best === null) throw new Error("a fair component contains no fair cycle")
  return lassoOf(arena, best.cycle, distances, store)
}

/** The nodes of the components, the nearest ones first. */
const byDistance = (components: readonly FairComponent[], { steps }: Distances): Int32Array => {
  const ends: number[] = []
  let count = 0
  for (const { nodes } of components) {
    count += nodes.length
    for (const node of nodes) ends[steps[node]!] = (ends[steps[node]!] ?? 0) + 1
  }
  let end = 0
  for (let distance = 0; distance < ends.length; distance++) ends[distance] = end += ends[distance] ?? 0
  const sorted = new Int32Array(count)
  for (const { nodes } of components) for (const node of nodes) sorted[--ends[steps[node]!]!] = node
  return sorted
}

/** Converts nodes to states, without stuttering steps. */
const lassoOf = (arena: Arena, { nodes }: Cycle, { previous }: Distances, store: StateSet): Lasso => {
  const way: number[] = []
  let node = nodes[0]!
  for (; previous[node] !== -1; node = previous[node]!) way.push(stateOf(arena, node))
  for (let state = stateOf(arena, node); state >= 0; state = store.predecessor(state)) way.push(state)
  const states = way.reverse().filter((state, i) => state !== way[i - 1])
  let loopsTo = states.length - 1
  for (const next of nodes) if (stateOf(arena, next) !== states.at(-1)) states.push(stateOf(arena, next))
  // The cycle ends with the state in which it begins.
  if (states.length - 1 > loopsTo) states.pop()
  // If the way to the loop ends like the loop itself, the loop can begin earlier.
  while (loopsTo > 0 && states.length - 1 > loopsTo && states[loopsTo - 1] === states.at(-1)) {
    states.pop()
    loopsTo--
  }
  return { states, loopsTo }
}

/**
 * A node on the way of a cycle. `met` describes the steps before it, as a set of bits: the conditions that one of them satisfies, and above
 * them the conditions whose literals `unless` are false in one of them.
 */
type Visit = { readonly node: number; readonly met: bigint; readonly changes: number; readonly before: Visit | null }

/** Finds fair cycles in one component. */
class FairCycles {
  readonly #arena: Arena
  readonly #evaluator: Evaluator
  readonly #component: number
  readonly #persistent: readonly Literal[]
  readonly #conditions: readonly Recurrence[]
  /** The bits of all conditions and promises. */
  readonly #all: bigint
  /** The bits of the conditions with literals `unless`. */
  readonly #optional: bigint
  readonly #width: bigint
  visits = 0

  constructor(arena: Arena, pattern: Pattern, { component, persistent }: FairComponent, evaluator: Evaluator) {
    this.#arena = arena
    this.#evaluator = evaluator
    this.#component = component
    this.#persistent = persistent
    this.#conditions = pattern.recurring.filter(({ unless }) => unless === null || !unless.every((literal) => persistent.includes(literal)))
    this.#width = BigInt(this.#conditions.length + arena.promises)
    this.#all = (1n << this.#width) - 1n
    this.#optional = this.#conditions.reduce((bits, { unless }, i) => (unless === null ? bits : bits | (1n << BigInt(i))), 0n)
  }

  /**
   * The shortest fair cycle that begins at this node. Null if it has more than `changesMax` steps without stuttering, or if the search needs
   * more than `limit` visits.
   */
  shortest(node: number, changesMax: number, limit: number): Cycle | null {
    const start: Visit = { node, met: 0n, changes: 0, before: null }
    this.visits = 0
    const end = this.#search(start, changesMax, limit, (visit) => visit.node === node && this.#isFair(visit.met) && visit.before !== null)
    return end === null ? null : cycleTo(end)
  }

  /** A fair cycle that begins at this node. It always goes to the nearest step that satisfies another condition. */
  any(node: number): Cycle {
    let at: Visit = { node, met: 0n, changes: 0, before: null }
    const unlimited = Number.POSITIVE_INFINITY
    const missing = (visit: Visit): bigint => this.#all & ~visit.met
    while (missing(at) !== 0n || at.node !== node || at.before === null) {
      const before = missing(at)
      const next = this.#search(at, unlimited, unlimited, (visit) =>
        before === 0n ? visit.node === node && visit.before !== null : missing(visit) !== before,
      )
      if (next === null) throw new Error("the nodes of a fair component are not connected")
      at = next
    }
    return cycleTo(at)
  }

  /** Finds the nearest visit that is an end. */
  #search(start: Visit, changesMax: number, limit: number, isEnd: (visit: Visit) => boolean): Visit | null {
    const seen = new Set<string>()
    const levels: Visit[][] = []
    levels[start.changes] = [start]
    for (let changes = start.changes; changes < levels.length && changes <= changesMax; changes++) {
      const level = levels[changes] ?? []
      for (const visit of level) {
        if (isEnd(visit)) return visit
        const key = `${visit.node} ${visit.met}`
        if (seen.has(key)) continue
        seen.add(key)
        if (++this.visits > limit) return null
        this.#follow(visit, (next) => (next.changes === changes ? level : (levels[next.changes] ??= [])).push(next))
      }
    }
    return null
  }

  /** Reports each step that a cycle can take after `visit`. */
  #follow(visit: Visit, report: (next: Visit) => void): void {
    const { offsets, targets, component, steps, kept } = this.#arena
    const { node, met, changes } = visit
    const state = stateOf(this.#arena, node)
    const follow = (target: number, step: number, promises: number): void => {
      if (component[target] !== this.#component || !allHold(this.#evaluator, this.#persistent, state, step)) return
      report({
        node: target,
        met: this.#after(met, state, step, promises),
        changes: step === stuttering ? changes : changes + 1,
        before: visit,
      })
    }
    if (steps === null) follow(node, stuttering, 0)
    for (let edge = offsets[node]!; edge < offsets[node + 1]!; edge++)
      follow(targets[edge]!, stepOf(this.#arena, edge), kept === null ? 0 : kept[edge]!)
  }

  /** Adds a step to the bits of a visit. */
  #after(before: bigint, state: number, step: number, promises: number): bigint {
    const count = this.#conditions.length
    let met = before | (BigInt(promises) << BigInt(count))
    this.#conditions.forEach(({ anyOf, unless }, i) => {
      const bit = 1n << BigInt(i)
      if ((met & bit) !== 0n) return
      const broken = bit << this.#width
      if (anyOf.some((literal) => this.#evaluator.inStep(literal, state, step))) met = (met | bit) & ~broken
      else if (unless !== null && !allHold(this.#evaluator, unless, state, step)) met |= broken
    })
    return met
  }

  /** True if a cycle with these bits satisfies all conditions. */
  #isFair(met: bigint): boolean {
    return ((met | (this.#optional & ~(met >> this.#width))) & this.#all) === this.#all
  }
}

const cycleTo = (end: Visit): Cycle => {
  const nodes: number[] = []
  for (let visit: Visit | null = end; visit !== null; visit = visit.before) nodes.push(visit.node)
  return { nodes: nodes.reverse(), changes: end.changes }
}
