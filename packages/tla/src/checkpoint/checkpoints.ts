// Saves a search from time to time, so that it can continue after its process has ended. States, values and steps are never changed, so each
// checkpoint only writes the new ones, and a short description of the search.
import type { SourceLocation } from "../error.ts"
import type { Expansion } from "../explore/expansion.ts"
import type { Violation } from "../explore/state-checks.ts"
import type { StateGraph } from "../liveness/state-graph.ts"
import type { ModelContext } from "../model/context.ts"
import type { Model } from "../model/model.ts"
import type { Atom } from "../value/value-table.ts"
import type { CheckpointStore } from "./checkpoint-store.ts"
import { SavedList, type Segments } from "./saved-list.ts"

/** A search between two states: the next state to expand, the end of its level, the number of this level, and everything that changes later. */
export type Position = {
  readonly index: number
  readonly levelEnd: number
  readonly depth: number
  readonly states: number
  readonly levels: number
  readonly generated: Float64Array
  readonly distinct: Float64Array
  readonly registers: ModelContext["registers"]
  readonly random: number
}

/** The initial states: the number of generated and of distinct ones. */
export type InitialStates = { readonly generated: number; readonly distinct: number }

const listNames = ["states", "positions", "contents", "offsets", "targets"] as const
type ListName = (typeof listNames)[number]

type Description = Omit<Position, "registers" | "generated" | "distinct"> & {
  readonly generated: readonly number[]
  readonly distinct: readonly number[]
  readonly initial: InitialStates
  readonly lists: { readonly [Name in ListName]: Segments }
  readonly atoms: readonly Atom[]
  readonly registers: readonly (readonly [key: number | string, value: number])[]
  readonly reported: readonly (readonly [
    key: string,
    violation: Omit<Violation, "successor"> & { readonly successor: readonly number[] | null },
  ])[]
  readonly warnings: readonly (readonly [key: string, warning: { readonly at: SourceLocation; readonly text: string }])[]
}

/** After a checkpoint, the search continues for at least this number of times as long. */
const pauseFactor = 20

/** The number of states that are written at once. */
const statesAtOnce = 1 << 14

/** The checkpoints of one search. */
export class Checkpoints {
  readonly #model: Model
  readonly #store: CheckpointStore
  readonly #recovered: Description | null
  readonly #lists: { readonly [Name in ListName]: SavedList }
  #nextMs: number

  /** Continues with the values of the last checkpoint if there is one. No value must be in use yet, except those of the model. */
  constructor(model: Model, store: CheckpointStore) {
    this.#model = model
    this.#store = store
    this.#nextMs = store.everyMs
    this.#recovered = store.recovered === null ? null : (JSON.parse(store.recovered) as Description)
    const listOf = (name: ListName): SavedList => new SavedList(store.disk, this.#recovered?.lists[name] ?? [])
    this.#lists = {
      states: listOf("states"),
      positions: listOf("positions"),
      contents: listOf("contents"),
      offsets: listOf("offsets"),
      targets: listOf("targets"),
    }
    if (this.#recovered !== null) model.valueTable.restore(this.#lists.positions, this.#lists.contents, this.#recovered.atoms)
  }

  /** The number of states in the checkpoint with which the search continues. */
  get recoveredStates(): number {
    return this.#recovered?.states ?? 0
  }

  /** Restores the states, the steps and the counts. Returns null if there is no checkpoint. */
  restore(expansion: Expansion, graph: StateGraph | null): Description | null {
    const recovered = this.#recovered
    if (recovered === null) return null
    const { context, valueTable, variables, warnings } = this.#model
    const { states, offsets, targets } = this.#lists
    const width = variables.length
    const unit = width + expansion.keys.width + 1
    for (const portion of states.portions(unit)) {
      for (let at = 0; at < portion.length; at += unit) {
        const row = portion.subarray(at, at + width)
        const key = expansion.keys.width === 0 ? row : portion.subarray(at + width, at + unit - 1)
        expansion.states.add(row, portion[at + unit - 1]!, key, -1)
      }
    }
    graph?.restore(offsets, targets)
    expansion.levels = recovered.levels
    expansion.counts.restore(recovered.generated, recovered.distinct)
    context.restore(
      recovered.registers.map(([key, number]) => [key, valueTable.decode(number)]),
      recovered.random,
    )
    for (const [key, warning] of recovered.warnings) warnings.set(key, warning)
    const { checks } = expansion
    for (const check of [...checks.invariants, ...checks.properties, ...checks.initially, ...checks.steps]) {
      const violation = recovered.reported.find(([key]) => key === check.name)?.[1]
      if (violation === undefined) continue
      const successor = violation.successor?.map((number) => valueTable.decode(number)) ?? null
      checks.reported.set(check, { ...violation, successor })
    }
    return recovered
  }

  /** True if it is time for a checkpoint. */
  isDue(elapsedMs: number): boolean {
    return elapsedMs >= this.#nextMs
  }

  /** True if a search that ends early needs a checkpoint. */
  isWorthwhile(elapsedMs: number): boolean {
    return this.#recovered !== null || elapsedMs >= this.#store.leastMs
  }

  /** The position of a search that is between two states. */
  position({ states, counts, levels, depth }: Expansion, index: number, levelEnd: number): Position {
    const { registers, randomState } = this.#model.context
    return { index, levelEnd, depth, states: states.count, levels, ...counts.saved(), registers, random: randomState }
  }

  /**
   * Writes a checkpoint. The search can have continued after the position, and can even have been interrupted in the middle of a state. `nowMs`
   * returns the duration of the search.
   */
  save(expansion: Expansion, graph: StateGraph | null, position: Position, initial: InitialStates, nowMs: () => number): void {
    const started = nowMs()
    const before = listNames.map((name) => [name, this.#lists[name].segments] as const)
    try {
      // This can create numbers for further values.
      const { registers, reported } = this.#encoded(expansion, position)
      this.#saveStates(expansion, position.states)
      this.#model.valueTable.save(this.#lists.positions, this.#lists.contents)
      graph?.save(this.#lists.offsets, this.#lists.targets, position.index)
      const description: Description = {
        ...position,
        generated: [...position.generated],
        distinct: [...position.distinct],
        initial,
        lists: Object.fromEntries(listNames.map((name) => [name, this.#lists[name].segments])) as Description["lists"],
        atoms: this.#model.valueTable.atoms,
        registers,
        reported,
        warnings: [...this.#model.warnings],
      }
      this.#store.commit(JSON.stringify(description))
    } catch (error) {
      for (const [name, segments] of before) this.#lists[name].returnTo(segments)
      this.#store.onFailure(error)
    }
    const finished = nowMs()
    this.#nextMs = finished + Math.max(this.#store.everyMs, pauseFactor * (finished - started))
  }

  #saveStates({ states, keys }: Expansion, count: number): void {
    const width = this.#model.variables.length
    const unit = width + keys.width + 1
    const portion = new Int32Array(statesAtOnce * unit)
    const row = new Int32Array(width)
    const key = new Int32Array(keys.width)
    for (let index = this.#lists.states.length / unit; index < count;) {
      const end = Math.min(index + statesAtOnce, count)
      let at = 0
      for (; index < end; index++, at += unit) {
        states.row(index, row)
        portion.set(row, at)
        if (keys.width > 0) {
          states.key(index, key)
          portion.set(key, at + width)
        }
        portion[at + unit - 1] = states.predecessor(index)
      }
      this.#lists.states.append(portion.subarray(0, at))
    }
  }

  /** The values outside of the states, with their numbers. */
  #encoded({ checks }: Expansion, position: Position): Pick<Description, "registers" | "reported"> {
    const { valueTable } = this.#model
    return {
      registers: position.registers.map(([key, value]) => [key, valueTable.encode(value)]),
      reported: [...checks.reported].map(([{ name }, violation]) => [
        name,
        { ...violation, successor: violation.successor?.map((value) => valueTable.encode(value)) ?? null },
      ]),
    }
  }
}
