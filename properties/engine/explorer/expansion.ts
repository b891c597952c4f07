/**
 * Expands the levels of a breadth-first search: calculates all steps from the states of a level, and collects the new states as the next
 * level. States are rows of numbers; see `state-space.ts`.
 */
import { type FailedExploration, isSubjectError } from "../subject/subject-error.ts"
import type { Counter, RowChecks, StepOfRows, StateSpace } from "./state-space.ts"
import { doubledArray } from "./tuples.ts"
import { visit, type VisitedMemory, visitTogether } from "./visited.ts"

/** The states of one level: their rows, both halves of their fingerprints, and their references, which `refBits` explains. */
export type Frontier = {
  rows: Int32Array<ArrayBuffer>
  lows: Int32Array<ArrayBuffer>
  highs: Int32Array<ArrayBuffer>
  refs: Int32Array<ArrayBuffer>
  size: number
}

/** Creates an empty frontier for this number of states. */
const frontierFor = (width: number, states: number): Frontier => ({
  rows: new Int32Array(width * states),
  lows: new Int32Array(states),
  highs: new Int32Array(states),
  refs: new Int32Array(states),
  size: 0,
})

/** Enlarges the frontier if it is full. */
export const makeRoom = (frontier: Frontier): void => {
  if (frontier.size < frontier.refs.length) return
  frontier.rows = doubledArray(frontier.rows)
  frontier.lows = doubledArray(frontier.lows)
  frontier.highs = doubledArray(frontier.highs)
  frontier.refs = doubledArray(frontier.refs)
}

/** The value of `Breach.code` if the state `ref` itself violates the properties, and not a step from it. */
export const stateItself = -1

/** A violation: the violated properties, the state `ref` before the step, and the code of the step's event. */
export type Breach = {
  readonly properties: readonly string[]
  readonly ref: number
  readonly code: number
  /** Both halves of the fingerprint of the state after the step, or of the state `ref` if `code` is `stateItself`. */
  readonly low: number
  readonly high: number
}

/**
 * Chooses the violation that the search reports. The chosen state and properties do not depend on the order in which threads find states.
 * Of several steps to the same state, the step with the most violated properties is chosen, because only steps that violate a step property
 * are reported in every run. Other steps are reported only if they find the state first, which depends on the threads.
 */
export const firstBreach = (a: Breach | undefined, b: Breach | undefined): Breach | undefined => {
  if (a === undefined || b === undefined) return a ?? b
  const order = a.high - b.high || a.low - b.low || b.properties.length - a.properties.length
  if (order !== 0) return order < 0 ? a : b
  const [ofA, ofB] = [a.properties.join(), b.properties.join()]
  return ofA < ofB || (ofA === ofB && a.code <= b.code) ? a : b
}

/**
 * The number of low bits in a reference to a state. They contain the number of the state within its thread and level, and the high bits
 * contain the number of the thread. `turn` checks that the low bits suffice.
 */
export const refBits = 26

const none: readonly string[] = []

/** Expands levels. A move is a possible event of the state space. */
export class Expansion<M extends { readonly code: number; readonly isFault?: boolean }> {
  readonly #space: StateSpace<M>
  readonly #width: number
  readonly #checks: RowChecks | undefined
  readonly #together: boolean
  readonly #firstRef: number
  readonly #step: StepOfRows = { low: 0, high: 0, changed: 0 }
  #frontier: Frontier
  #next: Frontier
  #at = 0
  /** For each state of the next level: the state from which it was found, and the event. */
  parents = new Int32Array(1024)
  codes = new Int32Array(1024)
  found = 0
  generated = 0
  breach: Breach | undefined
  /** True until an event that is not a fault changes the state that is being expanded. */
  #isAtRest = false

  constructor(space: StateSpace<M>, checks: RowChecks | undefined, thread: { readonly number: number; readonly together: boolean }) {
    this.#space = space
    this.#width = space.store.width
    this.#checks = checks
    this.#together = thread.together
    this.#firstRef = thread.number << refBits
    this.#frontier = frontierFor(this.#width, 1024)
    this.#next = frontierFor(this.#width, 1024)
  }

  /** The states of this level. States can be added and removed between levels. */
  get frontier(): Frontier {
    return this.#frontier
  }

  /** The number of states of this level that are not expanded yet. */
  get left(): number {
    return this.#frontier.size - this.#at
  }

  /** Begins with this state, and returns the names of the properties that it violates. */
  begin(first: Int32Array, visited: VisitedMemory): readonly string[] {
    const frontier = this.#frontier
    frontier.rows.set(first)
    let low = 0
    let high = 0
    for (const [place, part] of first.entries()) {
      low ^= this.#space.store.print(place, part, false)
      high ^= this.#space.store.print(place, part, true)
    }
    frontier.lows[0] = low
    frontier.highs[0] = high
    frontier.refs[0] = 0
    frontier.size = 1
    visit(visited, low, high)
    return this.meet(0)
  }

  /**
   * Checks the states of this level from the number `from` on, which this thread has not found itself, and returns the names of the
   * properties that they violate. Later checks can then omit all that a step from these states does not affect.
   */
  meet(from: number): readonly string[] {
    const { rows, size } = this.#frontier
    const violated = new Set<string>()
    for (let at = from; at < size; at++) {
      const offset = at * this.#width
      this.#space.meet?.(rows, offset)
      for (const name of this.#checks?.violated(rows, offset) ?? none) violated.add(name)
    }
    return [...violated]
  }

  /** Makes the found states the next level. */
  turn(): void {
    const { size } = this.#next
    const spent = this.#frontier
    this.#frontier = this.#next
    this.#next = spent
    this.#next.size = 0
    this.#at = 0
    this.found = 0
    this.breach = undefined
    if (size > 2 ** refBits) throw new RangeError(`one thread found ${size} states in one level, but the limit is ${2 ** refBits}`)
  }

  /** Expands states until the level ends, this call has found `quota` new states, or it has expanded `states` states. */
  expand(visited: VisitedMemory, quota: number, states: number): void {
    const until = Math.min(this.#frontier.size, this.#at + states)
    const enough = this.found + quota
    try {
      for (; this.#at < until && this.found < enough; this.#at++) this.#expandOne(visited)
    } catch (error) {
      if (isSubjectError(error)) (error as FailedExploration).ref = this.#frontier.refs[this.#at] as number
      throw error
    }
  }

  #expandOne(visited: VisitedMemory): void {
    const { rows } = this.#frontier
    const offset = this.#at * this.#width
    const lists = this.#space.moves(rows, offset)
    this.#isAtRest = true
    for (let list = 0; list < lists.length; list++) {
      const moves = lists[list] as readonly M[]
      for (let i = 0; i < moves.length; i++) this.#take(moves[i] as M, rows, offset, visited)
    }
    const properties = this.#isAtRest ? this.#checks?.violatedAtRest?.(rows, offset) : undefined
    if (properties === undefined || properties.length === 0) return
    this.#report(properties, stateItself, this.#frontier.lows[this.#at] as number, this.#frontier.highs[this.#at] as number)
  }

  #take(move: M, rows: Int32Array, offset: number, visited: VisitedMemory): void {
    makeRoom(this.#next)
    const next = this.#next.rows
    const base = this.#next.size * this.#width
    const step = this.#step
    this.generated++
    const counter: Counter | undefined = this.#space.take(move, rows, offset, next, base, step)
    if (counter === undefined || step.changed === 0) return
    counter.count++
    if (move.isFault !== true) this.#isAtRest = false
    const low = (this.#frontier.lows[this.#at] as number) ^ step.low
    const high = (this.#frontier.highs[this.#at] as number) ^ step.high
    const isNew = this.#together ? visitTogether(visited, low, high) : visit(visited, low, high)
    const checks = this.#checks
    if (checks !== undefined) {
      const broken = checks.violatedByStep?.(step.changed, next, base, rows, offset) ?? none
      // If the step violates a step property, the violations of the state after it are reported, too, even if that state is not new.
      const found = isNew || broken.length > 0 ? checks.violatedAfter(step.changed, next, base, rows, offset) : none
      if (broken.length > 0 || found.length > 0) this.#report([...new Set([...broken, ...found])], move.code, low, high)
    }
    if (isNew) this.#keep(move.code, low, high)
  }

  #report(properties: readonly string[], code: number, low: number, high: number): void {
    const breach: Breach = { properties, ref: this.#frontier.refs[this.#at] as number, code, low, high }
    this.breach = firstBreach(this.breach, breach)
  }

  #keep(code: number, low: number, high: number): void {
    const next = this.#next
    const { size } = next
    next.lows[size] = low
    next.highs[size] = high
    next.refs[size] = this.#firstRef + this.found
    next.size = size + 1
    if (this.found === this.parents.length) {
      this.parents = doubledArray(this.parents)
      this.codes = doubledArray(this.codes)
    }
    this.parents[this.found] = this.#frontier.refs[this.#at] as number
    this.codes[this.found] = code
    this.found++
  }
}
