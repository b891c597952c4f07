// Leads the threads that expand a level together. The result is the same as with one thread: after each level, the states are sorted, and if a
// thread finds a violation, the leader repeats the level alone.
import type { StateGraph } from "../liveness/state-graph.ts"
import { StateStore, type StateOverflow } from "../store/state-store.ts"
import type { Helpers } from "./helpers.ts"
import { expandStates } from "./level.ts"
import { sortLevel } from "./level-order.ts"
import { control, createTables, stops, tableBytes, type Capacity, type Tables } from "./memory.ts"
import { SharedStates } from "./shared-states.ts"
import { collectSteps, SharedSteps } from "./shared-steps.ts"
import type { ThreadSearch } from "./thread-search.ts"

/** The smallest level that several threads expand. For smaller ones, the coordination takes longer than the work. */
const levelMin = 64

/** A level that has this number of times as many states as the one before needs no larger tables. */
const growthMax = 4

/** The leader repeats this number of levels alone. Then it no longer shares the search. */
const repetitionsMax = 3

/** The largest length of a table. */
const lengthMax = 2 ** 30

/** New tables are this number of times as large as their content; the smaller number is used if the memory does not suffice otherwise. */
const growths = [4, 2]

/** The number of states from which the size of new tables is computed, and their capacity for steps. */
type Needs = Pick<Capacity, "states" | "steps">

/** The leader of the threads. */
export class Team {
  readonly #search: ThreadSearch
  readonly #helpers: Helpers
  readonly #keyWidth: number
  readonly #overflow: StateOverflow | null
  #tables: Tables | null = null
  /** The numbers of generated states of each helper. */
  #counts: readonly Float64Array[] = []
  #repetitions = 0

  /** `overflow` limits the memory for the states. A larger search continues with one thread, which can use the disk. */
  constructor(search: ThreadSearch, helpers: Helpers, overflow: StateOverflow | null) {
    this.#search = search
    this.#overflow = overflow
    this.#helpers = helpers
    this.#keyWidth = search.model.roles.view === null ? 0 : 1
  }

  /**
   * Expands the states from `start` to `end - 1`, which are a complete level, and adds their steps to `graph`. Returns false if one thread must
   * expand them; nothing has changed then.
   */
  expandLevel(start: number, end: number, depth: number, graph: StateGraph | null): boolean {
    if (this.#repetitions === repetitionsMax || (this.#tables === null && end - start < levelMin)) return false
    for (let tables = this.#tablesFor(end - start, graph); tables !== null; tables = this.#enlarged(tables)) {
      const reason = this.#run(tables, start, end, depth, graph)
      if (reason === stops.none) return true
      if (reason === stops.full) continue
      this.#repetitions = reason === stops.alone ? repetitionsMax : this.#repetitions + 1
      this.#leave(tables)
      break
    }
    return false
  }

  /** Must be called after each checkpoint. */
  onCheckpoint(): void {
    if (this.#tables !== null) this.#tables.control[control.checkpoints]! += 1
  }

  /** The tables, with enough space for the next level. Null if no thread can help. */
  #tablesFor(levelSize: number, graph: StateGraph | null): Tables | null {
    const { model, states } = this.#search
    const ready = this.#helpers.ready(model.valueTable.textCount)
    const needed = states.count + levelSize * growthMax
    const tables = this.#tables
    if (tables === null)
      return ready === 0 ? null : this.#share({ states: needed, steps: graph === null ? 0 : powerOfTwo(needed * 16) }, ready)
    if (needed <= tables.capacity.states && ready === this.#counts.length) return tables
    return this.#replaced(tables, { states: needed, steps: tables.capacity.steps }, ready)
  }

  /** Replaces the tables after one of them was full. */
  #enlarged(tables: Tables): Tables | null {
    const { model, states } = this.#search
    const { capacity } = tables
    const areValuesFull = model.valueTable.count === capacity.values || model.valueTable.contentsLength === capacity.contents
    const needs = areValuesFull ? { states: states.count, steps: capacity.steps } : { states: capacity.states, steps: capacity.steps * 4 }
    return this.#replaced(tables, needs, this.#counts.length)
  }

  #replaced(tables: Tables, needs: Needs, helperCount: number): Tables | null {
    end(tables)
    const larger = this.#share(needs, helperCount)
    if (larger === null) this.#leave(tables)
    return larger
  }

  /** The size of new tables. All of them grow, because each replacement copies all of them. Undefined if there is not enough memory. */
  #capacityFor({ states, steps }: Needs): Capacity | undefined {
    const { valueTable, variables } = this.#search.model
    if (valueTable.isOnDisk) return undefined
    // If the thread continues alone, it copies the states.
    const bytesMax = this.#overflow === null ? Number.POSITIVE_INFINITY : this.#overflow.bytes * 0.6
    const former = this.#tables?.capacity
    return growths
      .map((growth) => ({
        // The states of a level that must be repeated are not counted, so the table could shrink otherwise.
        states: Math.max(former?.states ?? 0, powerOfTwo(states * growth)),
        // `share` gives each text a number as a string, and as a model value.
        values: powerOfTwo((former === undefined ? valueTable.count + 2 * valueTable.textCount : valueTable.count) * growth),
        contents: powerOfTwo(valueTable.contentsLength * growth),
        steps,
      }))
      .find(
        (one) =>
          Math.max(one.contents, 2 * one.values, steps) <= lengthMax && tableBytes(one, variables.length, this.#keyWidth) <= bytesMax,
      )
  }

  /** Copies all states to new tables, and gives these to the helpers. Returns null if there is not enough memory. */
  #share(needs: Needs, helperCount: number): Tables | null {
    const { model, states, counts, steps } = this.#search
    const capacity = this.#capacityFor(needs)
    if (capacity === undefined) {
      this.#repetitions = repetitionsMax
      return null
    }
    const tables = createTables(capacity, model.variables.length, this.#keyWidth, model.valueTable.textCount)
    model.valueTable.share(tables.values)
    const shared = new SharedStates(tables)
    shared.copyFrom(states)
    this.#tables = tables
    this.#counts = Array.from({ length: helperCount }, () => counts.sharedCopy())
    this.#search.share(shared, steps, false)
    this.#helpers.assign(this.#counts.map((each) => ({ tables, counts: each })))
    return tables
  }

  /** Copies the states to memory of this thread. */
  #leave(tables: Tables): void {
    const { model, states, steps } = this.#search
    const own = new StateStore(model.variables.length, {
      keyWidth: this.#keyWidth,
      overflow: this.#overflow,
      states: states.count,
      valueBytes: () => model.valueTable.byteEstimate,
    })
    const row = new Int32Array(model.variables.length)
    const key = this.#keyWidth === 0 ? row : new Int32Array(this.#keyWidth)
    for (let index = 0; index < states.count; index++) {
      states.row(index, row)
      if (key !== row) states.key(index, key)
      own.add(row, states.predecessor(index), key)
    }
    this.#search.share(own, steps, false)
    end(tables)
    model.valueTable.leave()
    this.#tables = null
    if (this.#repetitions === repetitionsMax) this.#helpers.dismiss?.()
  }

  /** Expands a level. Returns the reason to stop, or `stops.none` if the level is complete. */
  #run(tables: Tables, start: number, levelEnd: number, depth: number, graph: StateGraph | null): number {
    const { control: numbers, subactions } = tables
    const { counts, states, steps } = this.#search
    const helperCounts = levelEnd - start < levelMin ? [] : this.#counts
    const before = counts.sharedCopy()
    numbers[control.next] = start
    numbers[control.end] = levelEnd
    numbers[control.depth] = depth
    numbers[control.steps] = 0
    Atomics.store(numbers, control.stop, stops.none)
    Atomics.store(numbers, control.working, helperCounts.length)
    if (helperCounts.length > 0) {
      Atomics.add(numbers, control.order, 1)
      Atomics.notify(numbers, control.order)
    }
    this.#search.share(states, graph === null ? null : new SharedSteps(tables), true)
    try {
      expandStates(this.#search, tables, (first) => this.#search.pause(first))
      waitForHelpers(tables, () => this.#search.pause(levelEnd))
    } catch (error) {
      Atomics.store(numbers, control.stop, stops.alone)
      waitForHelpers(tables, () => undefined)
      throw error
    } finally {
      this.#search.share(states, steps, false)
    }
    const reason = Atomics.load(numbers, control.stop)
    if (reason !== stops.none) {
      counts.setTo([before])
      removeStates(tables, levelEnd)
      return reason
    }
    counts.setTo([counts.sharedCopy(), ...helperCounts])
    const places = sortLevel(tables, start, levelEnd)
    for (let state = levelEnd; state < states.count; state++) counts.distinct(subactions[state]!)
    if (graph !== null) collectSteps(tables, graph, start, levelEnd, places)
    return reason
  }
}

const waitForHelpers = ({ control: numbers }: Tables, onPause: () => void): void => {
  for (let working = Atomics.load(numbers, control.working); working > 0; working = Atomics.load(numbers, control.working)) {
    Atomics.wait(numbers, control.working, working, 100)
    onPause()
  }
}

/** Ends the work of the helpers with these tables. */
const end = ({ control: numbers }: Tables): void => {
  Atomics.store(numbers, control.stop, stops.end)
  Atomics.add(numbers, control.order, 1)
  Atomics.notify(numbers, control.order)
}

/** Removes the states of an incomplete level, which are those after `levelEnd`. Earlier states do not depend on their slots. */
const removeStates = ({ control: numbers, slotOfState, stateSlots }: Tables, levelEnd: number): void => {
  for (let state = levelEnd; state < numbers[control.states]!; state++) stateSlots[slotOfState[state]!] = 0
  numbers[control.states] = levelEnd
}

const powerOfTwo = (least: number): number => 2 ** Math.ceil(Math.log2(Math.max(least, 1 << 16)))
