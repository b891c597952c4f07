// Leads the threads that expand a level together. The result is the same as with one thread: after each level, the states are sorted, and if a
// thread finds a violation, the leader repeats the level alone.
import type { StateGraph } from "../liveness/state-graph.ts"
import type { StateSet } from "../store/state-set.ts"
import { StateStore, type StateOverflow } from "../store/state-store.ts"
import { memoryFull } from "../value/content-table.ts"
import type { Assignment } from "./assisting.ts"
import { expandStates } from "./level.ts"
import { sortLevel } from "./level-order.ts"
import { control, createTables, stateBytes, stops, type Capacity, type Tables } from "./memory.ts"
import { SharedStates } from "./shared-states.ts"
import { collectSteps, SharedSteps } from "./shared-steps.ts"
import type { ThreadSearch } from "./thread-search.ts"

/** Threads that can help with a search. */
export type Helpers = {
  /** The number of threads that have loaded the specification, if it has this number of texts (see `ValueTable`). */
  readonly ready: (textCount: number) => number
  /** Gives each ready thread an assignment, with which it calls `help`. */
  readonly assign: (assignments: readonly Assignment[]) => void
  /** Ends the threads, which frees the memory that they have shared. */
  readonly dismiss?: () => void
}

/** The smallest level that several threads expand. For smaller ones, the coordination takes longer than the work. */
const levelMin = 64

/** A level that has this number of times as many states as the one before needs no larger tables. */
const growthMax = 4

/** The leader repeats this number of levels alone. Then it no longer shares the search. */
const repetitionsMax = 3

/** The largest table of values. */
const valuesMax = 2 ** 29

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
    if (tables === null) {
      const size = powerOfTwo(needed * growthMax)
      return ready === 0 ? null : this.#share({ states: size, values: size * 8, steps: graph === null ? 0 : size * 4 }, ready)
    }
    if (needed <= tables.capacity.states && ready === this.#counts.length) return tables
    return this.#replaced(tables, { ...tables.capacity, states: powerOfTwo(needed * growthMax) }, ready)
  }

  #enlarged(tables: Tables): Tables | null {
    const { states, values, steps } = tables.capacity
    return this.#replaced(tables, { states: states * 4, values: values * 4, steps: steps * 4 }, this.#counts.length)
  }

  #replaced(tables: Tables, capacity: Capacity, helperCount: number): Tables | null {
    end(tables)
    const larger = this.#share(capacity, helperCount)
    if (larger === null) this.#leave(tables)
    return larger
  }

  /** Copies all states to new tables, and gives these to the helpers. Returns null if there is not enough memory. */
  #share(capacity: Capacity, helperCount: number): Tables | null {
    const { model, states, counts, steps } = this.#search
    // If the thread continues alone, it copies the states.
    const bytesMax = this.#overflow === null ? Number.POSITIVE_INFINITY : this.#overflow.bytes * 0.6
    if (
      model.valueTable.isOnDisk ||
      capacity.values > valuesMax ||
      stateBytes(capacity.states, model.variables.length, this.#keyWidth) > bytesMax
    ) {
      this.#repetitions = repetitionsMax
      return null
    }
    const tables = createTables(capacity, model.variables.length, this.#keyWidth, model.valueTable.textCount)
    try {
      model.valueTable.share(tables.values)
    } catch (error) {
      if (error !== memoryFull) throw error
      return this.#share({ ...capacity, values: capacity.values * 4 }, helperCount)
    }
    const shared = new SharedStates(tables)
    this.#copy(states, shared)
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
      valueBytes: () => model.valueTable.byteEstimate,
    })
    this.#copy(states, own)
    this.#search.share(own, steps, false)
    end(tables)
    model.valueTable.leave()
    this.#tables = null
    if (this.#repetitions === repetitionsMax) this.#helpers.dismiss?.()
  }

  #copy(from: StateSet, to: StateSet): void {
    const row = new Int32Array(this.#search.model.variables.length)
    const key = this.#keyWidth === 0 ? row : new Int32Array(this.#keyWidth)
    for (let index = 0; index < from.count; index++) {
      from.row(index, row)
      if (key !== row) from.key(index, key)
      to.add(row, from.predecessor(index), key, -1)
    }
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
